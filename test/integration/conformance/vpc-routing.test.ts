/** Routes between peered VPCs. Each title cites the test that verifies the answer. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkConnection } from '../../../src/aws/ec2/index.ts';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { createTopology, VPC } from '../../unit/aws/ec2/network.ts';

const PEERING = { VpcPeeringConnectionId: 'pcx-1' };
const INTERNET = { GatewayId: 'igw-1' };
const out = (DestinationCidrBlock: string, target: JsonObject = PEERING) => ({
  RouteTableId: 'rtb-public',
  DestinationCidrBlock,
  ...target,
});
const OUT = out('10.2.0.0/16');
const BACK = { RouteTableId: 'rtb-peer', DestinationCidrBlock: '10.0.0.0/16', ...PEERING };
const BOTH_SIDES = 'ec2/dpeer_bidirectional_traffic_needs_the_peer_route_on_both_sides';
const LONGEST = 'ec2/droute_longest_prefix_match_decides_between_overlapping_route_targets';

for (const [source, what, routes, reaches] of [
  [BOTH_SIDES, 'routes on both sides', [OUT, BACK], true],
  [BOTH_SIDES, 'only the outbound route', [OUT], false],
  [BOTH_SIDES, 'only the return route', [BACK], false],
  [LONGEST, 'a narrower route to the internet', [OUT, out('10.2.1.0/24', INTERNET), BACK], false],
  [LONGEST, 'a narrower route for another subnet', [OUT, out('10.2.2.0/24', INTERNET), BACK], true],
  [
    LONGEST,
    'a narrower route to the peer',
    [out('10.2.0.0/16', INTERNET), out('10.2.1.0/24'), BACK],
    true,
  ],
] as const) {
  test(`${source}: with ${what}, the peer is ${reaches ? 'reachable' : 'unreachable'}`, () => {
    const topology = createTopology({
      ...VPC,
      'VPC vpc-2': { CidrBlock: '10.2.0.0/16' },
      'Subnet subnet-peer': { VpcId: 'vpc-2', CidrBlock: '10.2.1.0/24' },
      'RouteTable rtb-peer': { VpcId: 'vpc-2' },
      'SubnetRouteTableAssociation peer': { SubnetId: 'subnet-peer', RouteTableId: 'rtb-peer' },
      ...Object.fromEntries(routes.map((route, index) => [`Route peer-${index}`, route])),
    });
    const at = (subnet: string) => ({ subnets: [subnet], securityGroups: null });
    assert.equal(
      checkConnection(topology, at('subnet-public'), at('subnet-peer'), 80).reaches,
      reaches,
    );
  });
}
