/** The read operations that the CDK's context providers call. */

import {
  DEFAULT_VPC,
  describeAvailabilityZones,
  describeRouteTables,
  describeSecurityGroups,
  describeSubnets,
  describeVpcs,
  describeVpnGateways,
  getNetworkTopology,
  type NetworkTopology,
} from '../../aws/ec2/index.ts';
import {
  type Environment,
  filterObjects,
  type JsonObject,
  toArray,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import { applyFilters, type FilterPaths } from './ec2-filters.ts';
import type { LiveAccount } from './live-account.ts';
import { parsePageSize } from './page-size.ts';
import {
  ApiError,
  getPage,
  type OperationHandler,
  type ServiceHandlers,
} from './protocol/index.ts';

const MAX_PAGE_SIZE = 1000;

interface Listing {
  readonly describe: (topology: NetworkTopology, env: Environment) => readonly JsonObject[];
  /** The members that a request can list values for, such as `VpcId` in `VpcIds`. */
  readonly keys: readonly [id: string, ...others: string[]];
  readonly notFound: readonly [code: string, subject: string];
  readonly filters: FilterPaths;
}

const OWNED: FilterPaths = { 'owner-id': 'OwnerId', 'vpc-id': 'VpcId' };

/** By the name of the response's list. */
const LISTINGS: { readonly [name: string]: Listing } = {
  AvailabilityZones: {
    describe: (_topology, env) => describeAvailabilityZones(env),
    keys: ['ZoneName', 'ZoneId'],
    notFound: ['InvalidParameterValue', 'availability zone'],
    filters: {
      'opt-in-status': 'OptInStatus',
      'region-name': 'RegionName',
      state: 'State',
      'zone-id': 'ZoneId',
      'zone-name': 'ZoneName',
      'zone-type': 'ZoneType',
    },
  },
  RouteTables: {
    describe: describeRouteTables,
    keys: ['RouteTableId'],
    notFound: ['InvalidRouteTableID.NotFound', 'routeTable ID'],
    filters: {
      ...OWNED,
      'association.main': 'Associations.Main',
      'association.subnet-id': 'Associations.SubnetId',
      'route-table-id': 'RouteTableId',
    },
  },
  SecurityGroups: {
    describe: describeSecurityGroups,
    keys: ['GroupId', 'GroupName'],
    notFound: ['InvalidGroup.NotFound', 'security group'],
    filters: {
      ...OWNED,
      description: 'Description',
      'group-id': 'GroupId',
      'group-name': 'GroupName',
    },
  },
  Subnets: {
    describe: describeSubnets,
    keys: ['SubnetId'],
    notFound: ['InvalidSubnetID.NotFound', 'subnet ID'],
    filters: {
      ...OWNED,
      'availability-zone': 'AvailabilityZone',
      'availability-zone-id': 'AvailabilityZoneId',
      'cidr-block': 'CidrBlock',
      'default-for-az': 'DefaultForAz',
      'map-public-ip-on-launch': 'MapPublicIpOnLaunch',
      state: 'State',
      'subnet-id': 'SubnetId',
    },
  },
  Vpcs: {
    describe: describeVpcs,
    keys: ['VpcId'],
    notFound: ['InvalidVpcID.NotFound', 'vpc ID'],
    filters: {
      ...OWNED,
      cidr: 'CidrBlock',
      'cidr-block': 'CidrBlock',
      'cidr-block-association.cidr-block': 'CidrBlockAssociationSet.CidrBlock',
      'is-default': 'IsDefault',
      state: 'State',
    },
  },
  VpnGateways: {
    describe: describeVpnGateways,
    keys: ['VpnGatewayId'],
    notFound: ['InvalidVpnGatewayID.NotFound', 'vpnGateway ID'],
    filters: {
      'attachment.state': 'VpcAttachments.State',
      'attachment.vpc-id': 'VpcAttachments.VpcId',
      state: 'State',
      'vpn-gateway-id': 'VpnGatewayId',
    },
  },
};

export function createEc2Handlers(live: LiveAccount): ServiceHandlers {
  const handle =
    (name: string, listing: Listing): OperationHandler =>
    (input, request) => {
      const env = live.getEnvironment(request);
      const all = live.read(({ world }) => listResources(world, env, listing));
      const selected = applyFilters(selectNamed(all, input, listing), input, listing.filters);
      if (input['DryRun'] === true) {
        const message = 'Request would have succeeded, but DryRun flag is set.';
        throw new ApiError('DryRunOperation', message, 412);
      }
      const errorCode = 'InvalidParameterValue';
      const { MaxResults: max, NextToken: token } = input;
      const size =
        max === undefined ? selected.length : parsePageSize(max, MAX_PAGE_SIZE, errorCode);
      const { items, nextToken } = getPage(selected, { token, size, errorCode });
      return { [name]: items, NextToken: nextToken ?? null };
    };
  return Object.fromEntries(
    Object.entries(LISTINGS).map(([name, listing]) => [`Describe${name}`, handle(name, listing)]),
  );
}

function listResources(world: World, env: Environment, { describe, keys }: Listing): JsonObject[] {
  const { other, ec2 } = getAccount(world, toEnvironmentKey(env));
  const inherited = indexStackTags(world);
  return describe(getNetworkTopology(other, ec2), env).map((resource) => {
    const own = filterObjects(resource['Tags']).map(({ Key, Value = '' }) => [Key, Value]);
    const tags = { ...inherited.get(resource[keys[0]]), ...Object.fromEntries(own) };
    const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value: String(Value) }));
    return maskNoEchoDeep({ ...resource, OwnerId: env.accountId, Tags });
  });
}

/** Returns the tags that CloudFormation adds to each resource, by physical ID. */
function indexStackTags({ engine }: World): ReadonlyMap<unknown, JsonObject> {
  return new Map(
    Object.values(engine.stacks).flatMap(({ stackId, stackName, tags, resources }) =>
      Object.values(resources)
        .filter(({ type }) => type.startsWith('AWS::EC2::'))
        .map(({ logicalId, physicalId }) => [
          physicalId,
          {
            ...tags,
            'aws:cloudformation:logical-id': logicalId,
            'aws:cloudformation:stack-id': stackId,
            'aws:cloudformation:stack-name': stackName,
          },
        ]),
    ),
  );
}

function selectNamed(
  all: readonly JsonObject[],
  input: JsonObject,
  { keys, notFound: [code, subject] }: Listing,
): readonly JsonObject[] {
  const named = keys.flatMap((key) =>
    toArray(input[`${key}s`]).map((value) => {
      const found = all.find((resource) => resource[key] === value);
      if (found !== undefined) return found;
      const place = key === 'GroupName' ? ` in default VPC '${DEFAULT_VPC.id}'` : '';
      throw new ApiError(code, `The ${subject} '${value}' does not exist${place}`);
    }),
  );
  return named.length > 0 ? [...new Set(named)] : all;
}
