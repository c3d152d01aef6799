import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkProject } from '../../support/generated-project.ts';
import { createSession, deployText } from '../../support/world.ts';

// An external load balancer's settings are unknown, but the tasks' ingress rules can be checked
// (ECS rule 5.50).

const IN_STACK = `LoadBalancers: [{ ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Targets }]`;
const EXTERNAL = IN_STACK.replace(
  '!Ref Targets',
  'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/73e2d6bc24d8a067',
);

const template = (ingress: string, balancers: string) => `
Resources:
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: 'arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/shared/50dc6c495c0c9188', Port: 80, Protocol: HTTP, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Targets }] } }
  Targets: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { Port: 80, Protocol: HTTP, TargetType: ip, VpcId: vpc-0123456789abcdef0 } }
  OfDatabase: { Type: AWS::EC2::SecurityGroup, Properties: { VpcId: vpc-0123456789abcdef0, GroupDescription: database } }
  OfTasks: { Type: AWS::EC2::SecurityGroup, Properties: { VpcId: vpc-0123456789abcdef0, GroupDescription: tasks, SecurityGroupIngress: [${ingress}] } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { NetworkMode: awsvpc, Cpu: '256', Memory: '512', RequiresCompatibilities: [FARGATE], ContainerDefinitions: [{ Name: app, Image: 'web:1', PortMappings: [{ ContainerPort: 80 }] }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: Listener
    Properties: { LaunchType: FARGATE, TaskDefinition: !Ref Task, ${balancers}, NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0123456789abcdef0], SecurityGroups: [!Ref OfTasks] } } }
`;

const port = (from: string) => `{ IpProtocol: tcp, FromPort: 80, ToPort: 80, ${from} }`;
const rows: readonly (readonly [ingress: string, what: string, passes: boolean])[] = [
  [port('CidrIp: 10.0.0.0/16'), 'addresses', true],
  [port('SourceSecurityGroupId: sg-0123456789abcdef0'), 'an external security group', true],
  [port('SourceSecurityGroupId: !Ref OfDatabase'), 'only a security group in the stack', false],
  [port('CidrIp: 10.0.0.0/16').replaceAll('80', '8080'), 'addresses on another port', false],
  ['', 'no traffic', false],
];

const RULE = `Listener: { Type: AWS::ElasticLoadBalancingV2::ListenerRule, Properties: { ListenerArn: !ImportValue listener, Priority: 1, Conditions: [{ Field: path-pattern, Values: ['/*'] }], Actions`;

for (const [what, from, to] of [
  ['target group', '80, TargetGroupArn: !Ref Targets', '80, TargetGroupArn: !ImportValue targets'],
  ['load balancer', /'arn:[^']+'/, '!ImportValue balancer'],
  ['listener', /Listener: .+DefaultActions/, RULE],
] as const) {
  test(`5.50: an invented ${what} may use any security group, but needs an open port`, (t) => {
    const verdicts = [port('SourceSecurityGroupId: !Ref OfDatabase'), ''].map(
      (ingress) =>
        checkProject(t, { 'web.yml': template(ingress, IN_STACK).replace(from, to) }).result
          .verdict,
    );
    assert.deepEqual(verdicts, ['stable', 'would-hang']);
  });
}

for (const [ingress, what, passes] of rows) {
  for (const [origin, balancers] of Object.entries({ 'in-stack': IN_STACK, external: EXTERNAL })) {
    test(`5.50: tasks that allow ${what} ${passes ? 'pass' : 'fail'} the checks of an external load balancer (${origin} target group)`, async () => {
      const scenario = "images: { 'web:1': {} }";
      const text = template(ingress, balancers);
      const { result, findings } = await deployText(createSession(), text, { scenario });
      assert.equal(result.verdict, passes ? 'stable' : 'would-hang');
      const message = findings.map(({ title, hint }) => `${title}; ${hint}`).join('\n');
      const cause =
        /^The load balancer .+ cannot reach the tasks on port 80: security group OfTasks does not allow inbound TCP 80 from external sources\. In this security group, allow inbound traffic on port 80 from the load balancer's security group\.$/;
      assert.match(message, passes ? /^$/ : cause);
    });
  }
}
