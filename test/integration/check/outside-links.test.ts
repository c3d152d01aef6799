// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  checkProject,
  createChooser,
  type Files,
  listNewCodes,
} from '../../support/generated-project.ts';
import { listSeeds } from '../../support/seeds.ts';

/** What each stack takes from another one. */
const USES = [
  'groups Vpc',
  'balancer Vpc',
  'balancer Subnets',
  'balancer BalancerSecurityGroup',
  'web Subnets',
  'web TaskSecurityGroup',
  'web Repository',
] as const;

interface Layout {
  /** The uses whose value comes from outside the project, under another name. */
  readonly outside: readonly string[];
  readonly hasParameters?: boolean;
  readonly limitsEgress?: boolean;
  readonly hasSharedGroup?: boolean;
}

function createProject({ outside, hasParameters, limitsEgress, hasSharedGroup }: Layout): Files {
  const toStack = (
    stack: string,
    write: (use: (name: string) => string) => string,
    outputs = {},
  ) => {
    const parameters = new Set<string>();
    const resources = write((own) => {
      const name = outside.includes(`${stack} ${own}`) ? `Shared${own}` : own;
      if (hasParameters) parameters.add(`${name}: { Type: String }`);
      return hasParameters ? `{ Ref: ${name} }` : `{ 'Fn::ImportValue': ${name} }`;
    });
    const exports = Object.entries(outputs).map(
      ([name, value]) => `${name}: { Value: ${value}, Export: { Name: ${name} } }`,
    );
    return `Parameters: { ${[...parameters]} }\nResources:${resources}\nOutputs: { ${exports} }`;
  };
  const toSubnet = (index: number) => `
  Subnet${index}: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.4.${index}.0/24, AvailabilityZone: !Select [${index}, !GetAZs ''] } }
  Link${index}: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet${index}, RouteTableId: !Ref Table } }`;
  const rule = 'IpProtocol: tcp, FromPort: 80, ToPort: 80';
  const egress = `
  Out: { Type: AWS::EC2::SecurityGroupEgress, Properties: { GroupId: !Ref Front, ${rule}, DestinationSecurityGroupId: !Ref Back } }`;
  return {
    'network.yml': toStack(
      'network',
      () => `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.4.0.0/16 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Route: { Type: AWS::EC2::Route, DependsOn: Attachment, Properties: { RouteTableId: !Ref Table, GatewayId: !Ref Gateway, DestinationCidrBlock: 0.0.0.0/0 } }${toSubnet(0)}${toSubnet(1)}`,
      { Vpc: '!Ref Vpc', Subnets: `!Sub '$\{Subnet0},$\{Subnet1}'` },
    ),
    'groups.yml': toStack(
      'groups',
      (use) => `
  Front: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: front, VpcId: ${use('Vpc')}, SecurityGroupIngress: [{ ${rule}, CidrIp: 0.0.0.0/0 }] } }
  Back: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: back, VpcId: ${use('Vpc')}, SecurityGroupIngress: [{ ${rule}, SourceSecurityGroupId: !Ref Front }] } }${limitsEgress ? egress : ''}`,
      { BalancerSecurityGroup: '!Ref Front', TaskSecurityGroup: '!Ref Back' },
    ),
    'balancer.yml': toStack(
      'balancer',
      (use) => `
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Subnets: !Split [',', ${use('Subnets')}], SecurityGroups: [${use('BalancerSecurityGroup')}] } }
  Targets: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { VpcId: ${use('Vpc')}, Port: 80, Protocol: HTTP, TargetType: ip, HealthCheckPath: /ready } }
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: !Ref Balancer, Port: 80, Protocol: HTTP, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Targets }] } }`,
      { TargetGroup: '!Ref Targets' },
    ),
    'registry.yml': toStack('registry', () => '\n  Images: { Type: AWS::ECR::Repository }', {
      Repository: '!GetAtt Images.RepositoryUri',
    }),
    'web.yml': toStack(
      'web',
      (use) => `
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512', ContainerDefinitions: [{ Name: web, Image: 'shop/web:1', PortMappings: [{ ContainerPort: 80 }], Environment: [{ Name: IMAGES, Value: ${use('Repository')} }] }] }
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      DesiredCount: 1
      LoadBalancers: [{ ContainerName: web, ContainerPort: 80, TargetGroupArn: ${use('TargetGroup')} }]
      NetworkConfiguration: { AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: !Split [',', ${use('Subnets')}], SecurityGroups: [${use('TaskSecurityGroup')}, ${hasSharedGroup ? use('MonitoringSecurityGroup') : ''}] } }`,
    ),
    'sick.yml': "images: { 'shop/web:1': { paths: { /ready: 404 } } }",
    ...(hasParameters && { 'overcast-cfn.yml': CONFIGURATION }),
  };
}

const CONFIGURATION = `stacks:
  network: { template: network.yml }
  groups: { template: groups.yml, dependsOn: [network] }
  balancer: { template: balancer.yml, dependsOn: [network, groups] }
  web: { template: web.yml, dependsOn: [network, groups, balancer] }
`;

for (const seed of listSeeds(Number(process.env['SEEDS'] ?? USES.length))) {
  test(`values from outside the project remove no link and cause no failure (SEED=${seed})`, (t) => {
    const { one } = createChooser(seed);
    const layout = {
      outside: USES.filter(
        (_, index) => index === seed % USES.length || one([true, false, false, false]),
      ),
      hasParameters: seed % 3 === 0,
      limitsEgress: one([true, false]),
      hasSharedGroup: one([true, false, false]),
    };
    const files = createProject(layout);
    const { result } = checkProject(t, files);
    const message = JSON.stringify([layout, result.diagnosis.map(({ title }) => title)]);
    assert.deepEqual([result.verdict, listNewCodes(result)], ['stable', []], message);
    const invented = result.inventions.map(({ name }) => name);
    const unlinked = invented.filter((name) => !/^(Shared|Monitoring)/.test(name));
    assert.deepEqual(
      unlinked,
      layout.hasParameters ? unlinked.filter((name) => name === 'Repository') : [],
      message,
    );
    const sick = checkProject(t, files, '--scenario', 'sick.yml').result;
    assert.deepEqual(listNewCodes(sick), ['TARGET-UNHEALTHY'], message);
  });
}
