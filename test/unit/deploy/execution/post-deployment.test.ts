import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy, diff } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { getFindingText } from '../../../support/finding-text.ts';
import { createSession, deployText } from '../../../support/world.ts';

// CloudFormation does not check a service that an update leaves unchanged, even if the update
// changes what the service depends on.

const TEMPLATE = `Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Front: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: front, VpcId: !Ref Vpc } }
  Back:
    Type: AWS::EC2::SecurityGroup
    Properties: { GroupDescription: back, VpcId: !Ref Vpc, SecurityGroupIngress: [{ IpProtocol: tcp, FromPort: 80, ToPort: 80, SourceSecurityGroupId: !GetAtt Front.GroupId }] }
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Subnets: [subnet-1, subnet-2], SecurityGroups: [!GetAtt Front.GroupId] } }
  Group: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { VpcId: !Ref Vpc, Port: 80, Protocol: HTTP, TargetType: ip, HealthCheckPath: /up } }
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: !Ref Balancer, Port: 80, Protocol: HTTP, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }] } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { Cpu: 256, Memory: 512, NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], ContainerDefinitions: [{ Name: app, Image: app, PortMappings: [{ ContainerPort: 80 }] }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: Listener
    Properties:
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      LoadBalancers: [{ ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Group }]
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1, subnet-2], SecurityGroups: [!GetAtt Back.GroupId], AssignPublicIp: ENABLED } }
`;

const rows = [
  {
    what: 'tags',
    from: 'GroupDescription: front',
    to: 'Tags: [{ Key: a, Value: b }], GroupDescription: front',
    expected: /^$/,
  },
  {
    what: 'the path of the health check',
    from: '/up',
    to: '/down',
    expected:
      /^warning Group Web fails after this update: Group health checks fail: \/down on port 80 returns 404/,
  },
  {
    what: 'the path of an infrequent health check',
    from: 'HealthCheckPath: /up',
    to: 'HealthCheckPath: /down, HealthCheckIntervalSeconds: 300, UnhealthyThresholdCount: 10',
    expected:
      /^warning Group Web fails after this update: Group health checks fail: \/down on port 80 returns 404/,
  },
  {
    what: 'the ingress ports of a security group',
    from: 'FromPort: 80, ToPort: 80',
    to: 'FromPort: 81, ToPort: 81',
    expected:
      /^warning Back Web fails after this update: The load balancer cannot reach the tasks on port 80/,
  },
];

test('diff warns that an update will break a service that it does not change', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const target = join(folder, 'web.yml');
  const scenario = join(folder, 'scenario.yml');
  writeFileSync(scenario, 'images: { app: { paths: { /up: 200, /down: 404 } } }');
  writeFileSync(target, TEMPLATE);
  await deploy({ target, stateDir, scenario, predict: false });
  writeFileSync(target, TEMPLATE.replace('/up', '/down'));
  const notes: string[] = [];
  await diff({ target, stateDir, note: (text) => notes.push(text) });
  assert.match(notes.join('\n'), /^warning: Web fails after this update: Group/m);
});

test('deleting an ingress resource also revokes an identical inline rule', async () => {
  const rule =
    'IpProtocol: tcp, FromPort: 80, ToPort: 80, SourceSecurityGroupId: !GetAtt Front.GroupId';
  const apart = `${TEMPLATE.replace(`, SecurityGroupIngress: [{ ${rule} }]`, '')}
  Rule: { Type: AWS::EC2::SecurityGroupIngress, Properties: { GroupId: !GetAtt Back.GroupId, ${rule} } }
`;
  const session = createSession();
  await deployText(session, apart.replace('DependsOn: Listener', 'DependsOn: [Listener, Rule]'));
  const { result, findings } = await deployText(session, TEMPLATE);
  assert.equal(result.verdict, 'stable');
  assert.match(
    getFindingText(findings[0]),
    /^Web fails after this update: .*deleting the identical rule Rule revoked it/s,
  );
  const changed = TEMPLATE.replace('ToPort: 80', 'ToPort: 81');
  assert.deepEqual((await deployText(session, changed)).findings, []);
});

for (const { what, from, to, expected } of rows) {
  test(`an update of ${what} is stable, and warns only if the unchanged service then fails`, async () => {
    const scenario = 'images: { app: { paths: { /up: 200, /down: 404 } } }';
    const session = createSession();
    await deployText(session, TEMPLATE, { scenario });
    const { result, findings } = await deployText(session, TEMPLATE.replace(from, to), {
      scenario,
    });
    assert.deepEqual([result.status, result.verdict], ['UPDATE_COMPLETE', 'stable']);
    const summaries = findings.map(
      ({ severity, logicalId, title }) => `${severity} ${logicalId} ${title}`,
    );
    assert.match(summaries.join('\n'), expected);
  });
}
