import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText } from '../../support/world.ts';

// In bridge mode, the instance's security group must allow health checks on the host port (ECS rule
// 5.50).

const rule = (more: string) => `SecurityGroupIngress: [{ IpProtocol: tcp, ${more} }]`;
const FROM_BALANCER = 'SourceSecurityGroupId: !Ref BalancerGroup';

interface TemplateOptions {
  readonly ingress?: string;
  readonly hostPort?: number;
  readonly type?: 'network';
  readonly checkPort?: number;
}

const template = ({ ingress = '', hostPort = 0, type, checkPort }: TemplateOptions) => `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24, MapPublicIpOnLaunch: true, AvailabilityZone: us-east-1a } }
  Other: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.2.0/24, AvailabilityZone: us-east-1b } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  OfSubnet: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Table } }
  Route: { Type: AWS::EC2::Route, DependsOn: Attachment, Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway } }
  BalancerGroup: { Type: AWS::EC2::SecurityGroup, Properties: { VpcId: !Ref Vpc, GroupDescription: balancer } }
  HostGroup: { Type: AWS::EC2::SecurityGroup, Properties: { VpcId: !Ref Vpc, GroupDescription: hosts, ${ingress} } }
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, DependsOn: Attachment, Properties: { Subnets: [!Ref Subnet, !Ref Other], ${type === undefined ? 'SecurityGroups: [!Ref BalancerGroup]' : `Type: ${type}`} } }
  Targets: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { Port: 80, Protocol: ${type === undefined ? 'HTTP' : 'TCP'}, VpcId: !Ref Vpc${checkPort === undefined ? '' : `, HealthCheckPort: ${checkPort}`} } }
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: !Ref Balancer, Port: 80, Protocol: ${type === undefined ? 'HTTP' : 'TCP'}, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Targets }] } }
  Cluster: { Type: AWS::ECS::Cluster }
  Host:
    Type: AWS::EC2::Instance
    Properties:
      { ImageId: ami-1, InstanceType: t3.small, IamInstanceProfile: host, SubnetId: !Ref Subnet, SecurityGroupIds: [!Ref HostGroup], UserData: { Fn::Base64: !Sub "#!/bin/sh\\necho ECS_CLUSTER=\${Cluster}" } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: app, Image: 'web:1', Memory: 128, PortMappings: [{ ContainerPort: 80, HostPort: ${hostPort} }] }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: Listener
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, LoadBalancers: [{ ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Targets }] }
`;

const rows: readonly { when: string; given: TemplateOptions; fails?: RegExp }[] = [
  {
    when: 'the hosts allow the dynamic port range',
    given: { ingress: rule(`FromPort: 32768, ToPort: 61000, ${FROM_BALANCER}`) },
  },
  {
    when: 'the hosts allow only the container port',
    given: { ingress: rule(`FromPort: 80, ToPort: 80, ${FROM_BALANCER}`) },
    fails:
      /Balancer cannot reach the tasks on ports 32768 to 65535: security group HostGroup does not allow .+ allow inbound traffic on ports 32768 to 65535 from the load balancer's security group\.$/,
  },
  {
    when: 'a fixed host port is allowed',
    given: { hostPort: 8080, ingress: rule(`FromPort: 8080, ToPort: 8080, ${FROM_BALANCER}`) },
  },
  {
    when: 'a fixed host port is not allowed',
    given: { hostPort: 8080 },
    fails: /Balancer cannot reach the tasks on port 8080/,
  },
  {
    when: 'the host port is allowed but the health check port is not',
    given: {
      hostPort: 8080,
      checkPort: 8081,
      ingress: rule(`FromPort: 8080, ToPort: 8080, ${FROM_BALANCER}`),
    },
    fails: /^Targets checks port 8081, which no container maps/,
  },
  {
    when: 'an NLB has no security group and the hosts allow the VPC',
    given: { type: 'network', ingress: rule('FromPort: 0, ToPort: 65535, CidrIp: 10.0.0.0/16') },
  },
  {
    when: 'an NLB has no security group and the hosts allow no traffic',
    given: { type: 'network' },
    fails: /from the VPC's CIDR block, because the load balancer has no security group/,
  },
];

for (const { when, given, fails } of rows) {
  test(`5.50: ${when}: checks ${fails === undefined ? 'pass' : 'time out'}`, async () => {
    const scenario = "images: { 'web:1': {} }";
    const { result, findings } = await deployText(createSession(), template(given), { scenario });
    assert.equal(result.verdict, fails === undefined ? 'stable' : 'would-hang');
    const [message] = findings.map(({ title, hint }) => `${title} ${hint}`);
    assert.match(message ?? '', fails ?? /^$/);
  });
}
