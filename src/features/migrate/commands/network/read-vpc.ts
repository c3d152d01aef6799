import { asString, type JsonObject, pickMembers } from '../../../../base/common/index.ts';
import { type AccountReader, readAll, tryRead } from '../../../../base/sdk/index.ts';
import { addResource, createFacts, type Facts, readNetwork } from '../../../internal/index.ts';
import type { VpcNetwork } from '../../index.ts';

/**
 * Reads all subnets of a VPC with their routes. The network is absent if any read fails.
 *
 * @param ids - other subnets and security groups to describe
 */
export async function readVpcNetwork(
  reader: AccountReader,
  account: string,
  vpc: string,
  ids: readonly string[] = [],
): Promise<{ readonly network?: VpcNetwork; readonly gaps: readonly string[] }> {
  const scenario = { account, parameters: {}, images: {}, world: {}, notFollowed: [] };
  const facts = createFacts(reader, scenario);
  const gaps = facts.unread.resources;
  const network = await tryRead(`the network of ${vpc}`, gaps, async () => {
    const Filters = [{ Name: 'vpc-id', Values: [vpc] }];
    const [{ Subnets = [] }, { SecurityGroups = [] }] = await Promise.all([
      readAll(reader, 'ec2', 'DescribeSubnets', { Filters }),
      readAll(reader, 'ec2', 'DescribeSecurityGroups', { Filters }),
    ]);
    const subnets = Subnets.flatMap(({ SubnetId }) => SubnetId ?? []).sort();
    await readNetwork(facts, [...new Set([...subnets, ...ids])]);
    const unusableGateways = await readGateways(facts, vpc);
    const groupIds = Object.fromEntries(
      SecurityGroups.map(({ GroupName = '', GroupId = '' }) => [GroupName, GroupId]),
    );
    const resources = Object.fromEntries(
      [...facts.resources].map(([type, models]) => [type, Object.fromEntries(models)]),
    );
    return { vpc, subnets, groupIds, resources, unusableGateways };
  });
  return network && gaps.length === 0 ? { network, gaps } : { gaps };
}

/**
 * Records the usable gateways of a VPC, and drops the routes to any other.
 *
 * @returns the gateways whose routes were dropped
 */
async function readGateways(facts: Facts, vpc: string): Promise<readonly string[]> {
  const { reader } = facts;
  const [{ NatGateways = [] }, { InternetGateways = [] }] = await Promise.all([
    readAll(reader, 'ec2', 'DescribeNatGateways', { Filter: [{ Name: 'vpc-id', Values: [vpc] }] }),
    readAll(reader, 'ec2', 'DescribeInternetGateways', {
      Filters: [{ Name: 'attachment.vpc-id', Values: [vpc] }],
    }),
  ]);
  const available = NatGateways.filter(({ State }) => State === 'available');
  const routes = facts.resources.get('AWS::EC2::Route') ?? new Map<string, JsonObject>();
  const routed = [...routes.values()].map(({ NatGatewayId }) => NatGatewayId);
  for (const nat of available) {
    const id = nat.NatGatewayId ?? '';
    const model = pickMembers(nat, ['SubnetId', 'ConnectivityType']);
    if (routed.includes(id)) addResource(facts, 'AWS::EC2::NatGateway', id, model);
  }
  const usable = [
    ...available.map(({ NatGatewayId }) => NatGatewayId),
    ...InternetGateways.map(({ InternetGatewayId }) => InternetGatewayId),
  ];
  return [...routes].flatMap(([id, route]) => {
    const target = asString(route.NatGatewayId ?? route.GatewayId) ?? '';
    if (!/^(nat|igw)-/.test(target) || usable.includes(target)) return [];
    routes.delete(id);
    return [target];
  });
}
