import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deployInTurn } from '../../support/deployed-text.ts';

const toTemplate = (requirements: string) => `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Provider:
    Type: AWS::ECS::CapacityProvider
    Properties:
      ClusterName: !Ref Cluster
      ManagedInstancesProvider:
        InfrastructureRoleArn: arn:aws:iam::000000000000:role/infrastructure
        InstanceLaunchTemplate:
          Ec2InstanceProfileArn: arn:aws:iam::000000000000:instance-profile/machine
          NetworkConfiguration: { Subnets: [subnet-0aa10bb2], SecurityGroups: [sg-0aa10bb2] }
          InstanceRequirements: { ${requirements} }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      NetworkMode: host
      Cpu: '4096'
      Memory: '8192'
      ContainerDefinitions: [{ Name: app, Image: 'app:1' }]
  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]
`;
const OPEN = 'VCpuCount: { Min: 1 }, MemoryMiB: { Min: 512 }';

for (const [requirements, hint] of [
  [
    'VCpuCount: { Min: 1 }, MemoryMiB: { Min: 512, Max: 2048 }',
    /8192 MiB.* 2048\. Raise MemoryMiB/,
  ],
  ['VCpuCount: { Min: 1, Max: 2 }, MemoryMiB: { Min: 512 }', /4096 CPU.* 2048\. Raise VCpuCount/],
  [`${OPEN}, AllowedInstanceTypes: [c5.large, t3.small]`, /larger type to AllowedInstanceTypes/],
  [`${OPEN}, AllowedInstanceTypes: [c5.large, 'm5.*']`, undefined],
  [`${OPEN}, AllowedInstanceTypes: [c5.large, m5.2xlarge]`, undefined],
  ['VCpuCount: { Min: 1, Max: 4 }, MemoryMiB: { Min: 512, Max: 16384 }', undefined],
  [OPEN, undefined],
] as const) {
  test(`7.52: a task of 4 vCPUs and 8 GiB ${hint ? 'has no room' : 'runs'} with ${requirements}`, async (t) => {
    const { findings } = await deployInTurn(t, [toTemplate(requirements)]);
    const error = findings.find(({ severity }) => severity === 'error');
    assert.equal(error?.code, hint && 'NO-ROOM');
    if (hint !== undefined) assert.match(error?.hint ?? '', hint);
  });
}

const toNetwork = (hasPublicIp: boolean, destination: string) => `    DependsOn: [Route, Link]
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.4.0.0/16 } }
  Hosts: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.4.1.0/24, MapPublicIpOnLaunch: ${hasPublicIp} } }
  Isolated: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.4.2.0/24 } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Link: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Hosts, RouteTableId: !Ref Table } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Route: { Type: AWS::EC2::Route, DependsOn: Attachment, Properties: { RouteTableId: !Ref Table, GatewayId: !Ref Gateway, DestinationCidrBlock: ${destination} } }`;

for (const [title, subnets, network, hint] of [
  ['a public subnet', '!Ref Hosts', toNetwork(true, '0.0.0.0/0'), undefined],
  ['one usable subnet', '!Ref Isolated, !Ref Hosts', toNetwork(true, '0.0.0.0/0'), undefined],
  ['no public address', '!Ref Hosts', toNetwork(false, '0.0.0.0/0'), /MapPublicIpOnLaunch/],
  ['no default route', '!Ref Hosts', toNetwork(true, '192.0.2.0/24'), /Add a route/],
] as const) {
  test(`7.53: managed instances with ${title} ${hint ? 'cannot' : 'can'} register`, async (t) => {
    const template = toTemplate(OPEN).replace('subnet-0aa10bb2', subnets) + network;
    const { findings } = await deployInTurn(t, [template]);
    const error = findings.find(({ severity }) => severity === 'error');
    assert.equal(error?.code, hint && 'TASK-CANNOT-REACH');
    if (hint !== undefined) assert.match(error?.hint ?? '', hint);
  });
}
