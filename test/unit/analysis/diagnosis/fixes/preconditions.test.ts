import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../../../src/index.ts';
import { createTempDir } from '../../../../support/command.ts';

const listening = (name: string, port: number) => `
  ${name}: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { Port: ${port}, Protocol: TCP, TargetType: ip, VpcId: !Ref Vpc } }
  On${name}: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: !Ref Balancer, Port: ${port}, Protocol: TCP, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref ${name} }] } }`;

const template = (closed: 'BalancerGroup' | 'TaskGroup') => `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  BalancerGroup: { Type: AWS::EC2::SecurityGroup, Properties: { VpcId: !Ref Vpc, GroupDescription: balancer${closed === 'BalancerGroup' ? ', SecurityGroupEgress: [{ IpProtocol: icmp, FromPort: 0, ToPort: 0, CidrIp: 255.255.255.255/32 }]' : ''} } }
  TaskGroup:
    Type: AWS::EC2::SecurityGroup
    Properties: { VpcId: !Ref Vpc, GroupDescription: tasks${closed === 'BalancerGroup' ? ', SecurityGroupIngress: [{ IpProtocol: tcp, FromPort: 0, ToPort: 65535, CidrIp: 10.0.0.0/16 }]' : ''} }
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Type: network, Scheme: internal, Subnets: [subnet-0aa1, subnet-0bb2], SecurityGroups: [!Ref BalancerGroup] } }
${listening('Plain', 8080)}${listening('Secure', 8443)}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { Cpu: '256', Memory: '512', NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], ContainerDefinitions: [{ Name: app, Image: 'web:1', PortMappings: [{ ContainerPort: 8080 }, { ContainerPort: 8443 }] }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: [OnPlain, OnSecure]
    Properties:
      LaunchType: FARGATE
      TaskDefinition: !Ref Task
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1], SecurityGroups: [!Ref TaskGroup] } }
      LoadBalancers:
        - { ContainerName: app, ContainerPort: 8080, TargetGroupArn: !Ref Plain }
        - { ContainerName: app, ContainerPort: 8443, TargetGroupArn: !Ref Secure }
`;

for (const [closed, summary] of [
  [
    'TaskGroup',
    'Allow inbound TCP 8080 from BalancerGroup and TCP 8443 from BalancerGroup in TaskGroup',
  ],
  [
    'BalancerGroup',
    'Allow outbound TCP 8080 to TaskGroup in BalancerGroup and outbound TCP 8443 to TaskGroup in BalancerGroup',
  ],
] as const) {
  test(`5.50: one fix opens both ports that ${closed} blocks`, async (t) => {
    const folder = createTempDir(t);
    const target = join(folder, 'shop.yml');
    writeFileSync(target, template(closed));
    const stateDir = join(folder, 'state');
    const { result } = await deploy({ target, stateDir, runtime: 'simulation' });
    const fixes = result.diagnosis.flatMap((finding) => finding.fix ?? []);
    assert.deepEqual(
      fixes.map((fix) => [fix.summary, fix.tried.verdict]),
      [[summary, 'stable']],
    );
  });
}
