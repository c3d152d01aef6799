import { isDeferredValue, toKnownNumber, toKnownString } from '../../../aws/resources/index.ts';
import { getMember, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';

const NUMBERS = ['none', 'one', 'two', 'three'];
const DEFAULT_ZONES = 2; // With zone awareness enabled.

/**
 * A domain in a VPC needs one subnet per zone, and uses one zone by default.
 * Source: template reference, VPCOptions; messages from https://github.com/aws/aws-cdk/issues/29346
 * and https://github.com/cloudposse/terraform-aws-components/issues/232
 */
export function validateSearchDomain(domain: JsonObject): readonly RuleViolation[] {
  const key =
    domain['ClusterConfig'] === undefined ? 'ElasticsearchClusterConfig' : 'ClusterConfig';
  const isAware = getMember(domain[key], 'ZoneAwarenessEnabled') ?? false;
  const value = getMember(getMember(domain[key], 'ZoneAwarenessConfig'), 'AvailabilityZoneCount');
  const subnets = getMember(domain['VPCOptions'], 'SubnetIds');
  if (!Array.isArray(subnets) || isDeferredValue(isAware) || isDeferredValue(value)) return [];
  if (toKnownString(String(isAware)) !== 'true') {
    return rejectIf(
      subnets.length !== 1,
      'You must specify exactly one subnet.',
      ['VPCOptions', 'SubnetIds'],
      `Specify one subnet, or set ZoneAwarenessEnabled in ${key} (zoneAwareness in the CDK) to place a node in each.`,
      subnets.slice(0, 1),
    );
  }
  const zones = toKnownNumber(value) ?? DEFAULT_ZONES;
  const count = NUMBERS[zones] ?? String(zones);
  return rejectIf(
    subnets.length !== zones,
    `You must specify exactly ${count} subnets because you’ve set zone count to ${count}.`,
    ['VPCOptions', 'SubnetIds'],
    `Specify one subnet in each of ${zones} zones, or set AvailabilityZoneCount to the number of subnets.`,
  );
}

export const opensearchserviceDomain: ResourceDefinition = {
  type: 'AWS::OpenSearchService::Domain',
  requestRules: [validateSearchDomain],
};
