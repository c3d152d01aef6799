import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import { findSubnetZone, getNetworkTopology, isPublicSubnet } from '../../ec2/index.ts';
import { findResource, maskPlaceholders, toKnownString } from '../../resources/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { invalidParameter } from '../exception.ts';
import { asStringList, getMember } from '../requests/request-values.ts';

/** Where an Express service runs. */
export interface ExpressNetwork {
  readonly subnets: readonly string[];
  /** Undefined if no stack or scenario describes the subnets. */
  readonly vpc: string | undefined;
  readonly isPublic: boolean;
}

const DEFAULT_SUBNETS = ['subnet-0defa000000000001', 'subnet-0defa000000000002'];
const path = ['NetworkConfiguration', 'Subnets'];
const MIXED_SUBNETS = defineFailure(
  'express-mixed-subnets',
  'The request has mixed subnet types: public ({public}) and private ({private}).',
  {
    path,
    hint: 'An Express service takes the scheme of its load balancer from its subnets, so they must be all public or all private. Give each one a route to the internet gateway and make the service depend on the routes and their associations, or use only private subnets.',
  },
);
const SEVERAL_VPCS = defineFailure('vpc-mismatch', 'The subnets must belong to the same VPC.', {
  path,
  hint: 'Specify subnets of one VPC.',
});
const ONE_ZONE = defineFailure(
  'too-few-subnets',
  'At least two subnets in two different Availability Zones must be specified',
  { path, hint: 'Specify subnets in two Availability Zones, which the load balancer requires.' },
);

/** @throws EcsException if the subnets differ in their VPC or their route to the internet */
export function resolveExpressNetwork(context: EcsContext, request: JsonObject): ExpressNetwork {
  const { other, ec2 } = context.account;
  const subnets = asStringList(getMember(request['networkConfiguration'], 'subnets'));
  if (subnets.length === 0) {
    recordEcsAssumption(
      context,
      'The default VPC has public subnets in two Availability Zones',
      'network',
    );
    for (const subnet of DEFAULT_SUBNETS) ec2.subnets[subnet] = 'public';
    return { subnets: DEFAULT_SUBNETS, vpc: undefined, isPublic: true };
  }
  const vpcs = new Set(
    subnets.flatMap(
      (id) => toKnownString(findResource(other, 'AWS::EC2::Subnet', id)?.['VpcId']) ?? [],
    ),
  );
  if (vpcs.size > 1) throw invalidParameter(SEVERAL_VPCS.create());
  const topology = getNetworkTopology(other, ec2);
  const select = (isPublic: boolean | undefined) =>
    subnets.filter((id) => isPublicSubnet(topology, id) === isPublic).join(', ');
  const kinds = { public: select(true), private: select(false) };
  if (kinds.public && kinds.private) throw invalidParameter(MIXED_SUBNETS.create(kinds));
  if (select(undefined)) {
    recordEcsAssumption(
      context,
      `Subnets ${subnets.join(', ')} are all public or all private`,
      'network',
    );
  }
  return { subnets, vpc: [...vpcs][0], isPublic: !kinds.private };
}

/** A new load balancer needs two zones. A subnet whose zone is unknown may be in any. */
export function assertTwoZones({ account }: EcsContext, { subnets }: ExpressNetwork): void {
  const zones = subnets.map((id, index) => findSubnetZone(account.other, id) ?? index);
  // One unknown or generated value may stand for a whole list.
  const isKnown = (id: string) => toKnownString(maskPlaceholders(id, account.other.invented ?? []));
  if (new Set(zones).size < 2 && subnets.every(isKnown)) throw invalidParameter(ONE_ZONE.create());
}
