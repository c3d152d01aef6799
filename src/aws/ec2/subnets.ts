import { getOwnMember, isObject, type JsonValue } from '../../base/common/index.ts';
import {
  findResource,
  isZoneUnknown,
  listKnownStrings,
  listResourcesOfType,
  type ResourceStore,
  type ResourceView,
  toKnownString,
} from '../resources/index.ts';

interface VpcMismatch {
  readonly group: string;
  readonly subnet: string;
  readonly vpc: string;
}

const SUBNET = 'AWS::EC2::Subnet';

/**
 * Finds the first security group that is not in the subnets' VPC. A group without a `VpcId` is in
 * the default VPC, which no stack creates. External groups and VPCs are ignored unless a
 * scenario describes them.
 */
export function findGroupInOtherVpc(
  store: ResourceView,
  groups: JsonValue | undefined,
  subnets: JsonValue | undefined,
): VpcMismatch | undefined {
  const mismatches = listKnownStrings(subnets).flatMap((subnet) => {
    const { VpcId, SubnetId } = findResource(store, SUBNET, subnet) ?? {};
    const vpc = toKnownString(VpcId) ?? '';
    const isOwnVpc = findResource(store, 'AWS::EC2::VPC', vpc) !== undefined;
    // Only a subnet that a stack created has generated attributes.
    const isDescribed = vpc !== '' && SubnetId === undefined;
    if (!isOwnVpc && !isDescribed) return [];
    return listKnownStrings(groups)
      .filter((group) => {
        const model = findResource(store, 'AWS::EC2::SecurityGroup', group);
        const isKnown = isOwnVpc || toKnownString(model?.['VpcId']) !== undefined;
        return model !== undefined && isKnown && !mayBeUsedIn(store, group, vpc);
      })
      .map((group) => ({ group, subnet, vpc }));
  });
  return mismatches[0];
}

/** A group can be used in its own VPC, and in each one that it is associated with. */
function mayBeUsedIn(store: ResourceView, group: string, vpc: string): boolean {
  // Unlike `findResource`, this does not mask a placeholder.
  const own = store.resources['AWS::EC2::SecurityGroup']?.[group]?.['VpcId'];
  if (own === vpc || (typeof own === 'string' && store.mayStandFor?.(own, vpc))) return true;
  return listResourcesOfType(store, 'AWS::EC2::SecurityGroupVpcAssociation').some(
    ([, { GroupId, VpcId }]) => GroupId === group && VpcId === vpc,
  );
}

const NETWORK_PROPERTY = /subnet|securitygroup|^group(id|set|s)$/i;

/** Lists the IDs in the subnet and security group properties of a resource or request. */
export function listNetworkIds(value: JsonValue | undefined, key = ''): readonly string[] {
  if (typeof value === 'string')
    return NETWORK_PROPERTY.test(key) && /^(subnet|sg)-[0-9a-f]+$/.test(value) ? [value] : [];
  if (Array.isArray(value)) return value.flatMap((item) => listNetworkIds(item, key));
  if (!isObject(value)) return [];
  // EC2 does not list the group of another account, so its absence says nothing.
  if ('SourceSecurityGroupOwnerId' in value) return listNetworkIds(value['GroupId'], 'GroupId');
  return Object.entries(value).flatMap(([name, member]) => listNetworkIds(member, name));
}

/** Returns EC2's message for the first subnet or group that a scenario lists as missing. */
export function describeMissingNetworkId(
  store: ResourceStore,
  value: JsonValue | undefined,
): string | undefined {
  const { [SUBNET]: subnets = [], 'AWS::EC2::SecurityGroup': groups = [] } = store.deleted ?? {};
  if (subnets.length + groups.length === 0) return undefined;
  const id = listNetworkIds(value).find((id) => subnets.includes(id) || groups.includes(id));
  return (
    id && `The ${subnets.includes(id) ? 'subnet ID' : 'security group'} '${id}' does not exist`
  );
}

/** Returns undefined for outside subnets that nothing describes, and for subnets whose zone AWS chooses. */
export function findSubnetZone(store: ResourceStore, id: string): string | undefined {
  if (isZoneUnknown(store, id)) return undefined;
  const zone = toKnownString(
    findResource(store, SUBNET, id)?.['AvailabilityZone'] ?? getOwnMember(store.zones, id),
  );
  // Any other name is a placeholder, such as the attribute of a custom resource.
  return /^[a-z]+(-[a-z]+)+-\d/.test(zone ?? '') ? zone : undefined;
}

/** Source: the message of Elastic Load Balancing, in https://github.com/aws/aws-rfdk/pull/621 */
export const BALANCER_ADDRESSES = 8;
