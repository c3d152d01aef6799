import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLUSTER, deployInTurn, toFargateService } from '../../support/deployed-text.ts';

const network = (gateway: string) => `Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16, EnableDnsHostnames: true } }
  Left: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24, AvailabilityZone: us-east-1a } }
  Right: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.2.0/24, AvailabilityZone: us-east-1b } }
  Zone: { Type: AWS::Route53::HostedZone, Properties: { Name: example.com } }
  Gateway: { Type: AWS::EC2::InternetGateway, DependsOn: ${gateway} }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }`;

const NEEDS_GATEWAY = {
  'a NAT gateway': `
  Address: { Type: AWS::EC2::EIP }
  Early: { Type: AWS::EC2::NatGateway, Properties: { SubnetId: !Ref Left, AllocationId: !GetAtt Address.AllocationId } }`,
  'a load balancer': `
  Early: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Type: network, Subnets: [!Ref Left, !Ref Right] } }`,
  'a public database': `
  Subnets: { Type: AWS::RDS::DBSubnetGroup, Properties: { DBSubnetGroupDescription: all, SubnetIds: [!Ref Left, !Ref Right] } }
  Early: { Type: AWS::RDS::DBInstance, Properties: { Engine: postgres, AllocatedStorage: '20', DBInstanceClass: db.t4g.micro, MasterUsername: shop, ManageMasterUserPassword: true, PubliclyAccessible: true, DBSubnetGroupName: !Ref Subnets } }`,
};

for (const [what, resources] of Object.entries(NEEDS_GATEWAY)) {
  test(`${what} that AWS can create after the gateway attachment gets one warning`, async (t) => {
    const { result, findings } = await deployInTurn(t, [network('Vpc') + resources]);
    assert.equal(result.verdict, 'stable');
    assert.deepEqual(
      findings.map(({ severity, code, title }) => [severity, code, title]),
      [['warning', 'CREATED-TOO-EARLY', 'Early may be created before Attachment']],
    );
  });

  test(`${what} that AWS always creates before the gateway attachment fails`, async (t) => {
    const { result, findings } = await deployInTurn(t, [network('Zone') + resources]);
    assert.equal(result.verdict, 'failed');
    assert.equal(findings[0]?.logicalId, 'Early');
  });
}

test('a race that is won does not hide a later failure', async (t) => {
  const later = `
  Topic: { Type: AWS::SNS::Topic, DependsOn: Early, Properties: { TopicName: 'no spaces' } }`;
  const { result, findings } = await deployInTurn(t, [
    network('Vpc') + NEEDS_GATEWAY['a NAT gateway'] + later,
  ]);
  assert.equal(result.verdict, 'failed');
  assert.deepEqual(
    findings.map(({ severity, logicalId }) => `${severity} ${logicalId}`),
    ['error Topic', 'warning Early'],
  );
});

test('a duration from the scenario decides a race', async (t) => {
  const { result } = await deployInTurn(
    t,
    [network('Vpc') + NEEDS_GATEWAY['a NAT gateway']],
    'world: { create_times: { Gateway: 2m } }',
  );
  assert.equal(result.verdict, 'failed');
});

test('waiting for the attachment of another VPC does not excuse a missing one', async (t) => {
  const other = network('Vpc').replace(
    /VpcId: !Ref Vpc, InternetGatewayId/,
    'VpcId: vpc-0aa1, InternetGatewayId',
  );
  const { result, findings } = await deployInTurn(t, [other + NEEDS_GATEWAY['a NAT gateway']]);
  assert.equal(result.verdict, 'failed');
  assert.deepEqual(
    findings.map(({ severity }) => severity),
    ['error'],
  );
});

const breaker = (count: number) =>
  `DesiredCount: ${count}, DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } }`;

const PRIVATE_SUBNET = `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16, EnableDnsHostnames: true } }
  Left: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24 } }
  Right: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.2.0/24 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Address: { Type: AWS::EC2::EIP, DependsOn: Attachment }
  Nat: { Type: AWS::EC2::NatGateway, Properties: { SubnetId: !Ref Left, AllocationId: !GetAtt Address.AllocationId } }
  Public: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Private: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Out: { Type: AWS::EC2::Route, DependsOn: Attachment, Properties: { RouteTableId: !Ref Public, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway } }
  ToNat: { Type: AWS::EC2::Route, Properties: { RouteTableId: !Ref Private, DestinationCidrBlock: 0.0.0.0/0, NatGatewayId: !Ref Nat } }
  LeftRoutes: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Left, RouteTableId: !Ref Public } }
  RightRoutes: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Right, RouteTableId: !Ref Private } }`;

const FILE_SYSTEM = `
  Files: { Type: AWS::EFS::FileSystem }
  Mount: { Type: AWS::EFS::MountTarget, Properties: { FileSystemId: !Ref Files, SubnetId: subnet-0123456789abcdef0, SecurityGroups: [sg-0123456789abcdef0] } }`;

for (const count of [1, 2, 4]) {
  const service = breaker(count);
  const rows = {
    'the route to a NAT gateway':
      PRIVATE_SUBNET + toFargateService({ service, subnet: '!Ref Right' }),
    'a mount target':
      FILE_SYSTEM +
      toFargateService({
        service,
        subnet: 'subnet-0123456789abcdef0',
        task: 'Volumes: [{ Name: data, EFSVolumeConfiguration: { FilesystemId: !Ref Files } }]',
        container: 'Image: app:1, MountPoints: [{ SourceVolume: data, ContainerPath: /data }]',
      }),
  };
  for (const [what, resources] of Object.entries(rows)) {
    test(`a circuit breaker for ${count} tasks that races with ${what} does not fail the stack`, async (t) => {
      const { result, findings } = await deployInTurn(t, [CLUSTER + resources]);
      assert.equal(result.verdict, 'stable');
      if (count > 2)
        assert.deepEqual(
          findings.map(({ code }) => code),
          ['CREATED-TOO-EARLY'],
        );
    });
  }
}
