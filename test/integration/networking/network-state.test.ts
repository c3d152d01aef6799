import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkEgress, getNetworkTopology } from '../../../src/aws/ec2/index.ts';
import { assertDefined } from '../../../src/base/common/index.ts';
import { seedWorld } from '../../../src/deploy/seeding/seed-world.ts';
import { createSession, deployText, ENV_KEY } from '../../support/world.ts';

const TEMPLATE = `
Resources:
  Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: 10.0.0.0/16 } }
  Subnet:
    Type: AWS::EC2::Subnet
    Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 }
  Table: { Type: 'AWS::EC2::RouteTable', Properties: { VpcId: !Ref Vpc } }
  InTable:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Table }
  Group:
    Type: AWS::EC2::SecurityGroup
    Properties: { GroupDescription: tasks, VpcId: !Ref Vpc }
`;
const WITH_NAT = `${TEMPLATE}
  Out:
    Type: AWS::EC2::Route
    Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, NatGatewayId: nat-0aa1 }
`;

test('a subnet gains outbound access when its route is created', async () => {
  const session = createSession();
  const hasEgress = () => {
    const account = assertDefined(session.world.accounts[ENV_KEY], 'the account exists');
    const findId = (type: string) => Object.keys(account.other.resources[type] ?? {})[0] ?? '';
    const subnet = findId('AWS::EC2::Subnet');
    const securityGroups = [findId('AWS::EC2::SecurityGroup')];
    const topology = getNetworkTopology(account.other, account.ec2);
    return checkEgress(topology, { subnet, securityGroups, publicIp: false }, { internet: true })
      .reaches;
  };
  await deployText(session, TEMPLATE);
  assert.equal(hasEgress(), false);
  await deployText(session, WITH_NAT);
  assert.equal(hasEgress(), true);
});

test("stores the scenario's external subnets and VPC CIDR block", async () => {
  const session = createSession();
  const scenario = 'world: { subnets: { subnet-0aa1: isolated }, vpc_cidr: 10.20.0.0/16 }';
  await deployText(session, TEMPLATE, { scenario });
  const account = assertDefined(session.world.accounts[ENV_KEY], 'the account exists');
  assert.deepEqual(account.ec2, {
    subnets: { 'subnet-0aa1': 'isolated' },
    vpcCidr: '10.20.0.0/16',
  });
});

test('keeps the lookups of one app when another is deployed', () => {
  const { world } = createSession();
  seedWorld(world, ENV_KEY, undefined, { 'subnet-0aa1': { kind: 'public' }, 'subnet-0bb2': {} });
  seedWorld(world, ENV_KEY, undefined, { 'subnet-0bb2': { kind: 'isolated' } });
  assert.deepEqual(world.accounts[ENV_KEY]?.ec2.lookedUp, {
    'subnet-0aa1': { kind: 'public' },
    'subnet-0bb2': { kind: 'isolated' },
  });
});
