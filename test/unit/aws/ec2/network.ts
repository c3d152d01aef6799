import {
  createEc2State,
  type Ec2State,
  getNetworkTopology,
  type NetworkTopology,
  type Reachability,
} from '../../../../src/aws/ec2/index.ts';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';

/** EC2 resources by `Type id`: `Subnet subnet-1`. */
export interface Network {
  readonly [typeAndId: string]: JsonObject;
}

export function createTopology(network: Network, given: Partial<Ec2State> = {}): NetworkTopology {
  const store = createResourceStore();
  for (const [key, model] of Object.entries(network)) {
    const [type, id = ''] = key.split(' ');
    putResource(store, `AWS::EC2::${type}`, id, model);
  }
  return getNetworkTopology(store, { ...createEc2State(), ...given });
}

/** Formats the route and its assumptions, or the blocker. */
export function formatReachability(result: Reachability): string {
  if (result.reaches) return [`by ${result.by}`, ...result.assumed].join('; assumed: ');
  const { text, resource, property } = result.blocker;
  const at = [resource === null ? 'the interface' : resource.id, ...(property ? [property] : [])];
  return `${text} (${at.join(': ')})`;
}

const VpcId = 'vpc-1';
const ANYWHERE = '0.0.0.0/0';

/** A VPC with a public subnet, a private subnet with NAT, and an isolated subnet. */
export const VPC: Network = {
  'VPC vpc-1': {
    CidrBlock: '10.0.0.0/16',
    EnableDnsHostnames: true,
    EnableDnsSupport: true,
    DefaultSecurityGroup: 'sg-default',
    DefaultNetworkAcl: 'acl-default',
  },
  'InternetGateway igw-1': {},
  'VPCGatewayAttachment attachment': { VpcId, InternetGatewayId: 'igw-1' },
  'Subnet subnet-public': { VpcId, CidrBlock: '10.0.0.0/24', MapPublicIpOnLaunch: true },
  'Subnet subnet-nat': { VpcId, CidrBlock: '10.0.1.0/24' },
  'Subnet subnet-isolated': { VpcId, CidrBlock: '10.0.2.0/24' },
  'RouteTable rtb-public': { VpcId },
  'RouteTable rtb-nat': { VpcId },
  'RouteTable rtb-isolated': { VpcId },
  'SubnetRouteTableAssociation 1': { SubnetId: 'subnet-public', RouteTableId: 'rtb-public' },
  'SubnetRouteTableAssociation 2': { SubnetId: 'subnet-nat', RouteTableId: 'rtb-nat' },
  'SubnetRouteTableAssociation 3': { SubnetId: 'subnet-isolated', RouteTableId: 'rtb-isolated' },
  'Route 1': { RouteTableId: 'rtb-public', DestinationCidrBlock: ANYWHERE, GatewayId: 'igw-1' },
  'Route 2': { RouteTableId: 'rtb-nat', DestinationCidrBlock: ANYWHERE, NatGatewayId: 'nat-1' },
  'NatGateway nat-1': { SubnetId: 'subnet-public' },
  'SecurityGroup sg-task': { VpcId },
};
