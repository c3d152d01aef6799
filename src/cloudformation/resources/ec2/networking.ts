import { findSubnetZone } from '../../../aws/ec2/index.ts';
import {
  findResource,
  listResourcesOfType,
  type ResourceStore,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  collectAtPath,
  defineFailure,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type { HandlerRequest } from '../../schemas/index.ts';
import { IN_USE_HINT } from '../generic/rules.ts';

const ATTACHMENT = 'AWS::EC2::VPCGatewayAttachment';
export const VPC_MISMATCH_HINT =
  "A security group without a VpcId is in the account's default VPC. Set its VpcId to the VPC of the subnets.";
export const GATEWAY_HINT =
  'Attach an AWS::EC2::InternetGateway to the VPC, and make this resource depend on the AWS::EC2::VPCGatewayAttachment.';

export const HAS_DEPENDENCIES = defineFailure(
  'resource-in-use',
  "The {resource} '{id}' has dependencies and cannot be deleted.",
  { variants: /has dependencies and cannot be deleted/, hint: IN_USE_HINT },
);

/** Whether `VpcConfig` has a subnet. Placeholders do not count: the real list may be empty. */
export function hasVpcSubnets({ desired, placeholders = [] }: HandlerRequest): boolean {
  const config = desired['VpcConfig'];
  return ['SubnetIds', 'Subnets']
    .flatMap((name) => (isObject(config) ? collectAtPath(config, name) : []))
    .some(
      (subnet) => typeof subnet === 'string' && subnet !== '' && !placeholders.includes(subnet),
    );
}

/** Finds a subnet's VPC that has no internet gateway. Ignores external resources. */
export function findVpcWithoutGateway(
  store: ResourceStore,
  subnets: readonly (string | undefined)[],
): string | undefined {
  const vpcs = subnets.map((id) =>
    toKnownString(findResource(store, 'AWS::EC2::Subnet', id ?? '')?.['VpcId']),
  );
  return vpcs.find(
    (vpc) =>
      vpc !== undefined &&
      findResource(store, 'AWS::EC2::VPC', vpc) !== undefined &&
      !listGatewayAttachments(store).some(({ VpcId }) => VpcId === vpc),
  );
}

/** Excludes VPN gateways. */
export function listGatewayAttachments(store: ResourceStore): readonly JsonObject[] {
  return listResourcesOfType(store, ATTACHMENT).flatMap(([, model]) =>
    model['InternetGatewayId'] === undefined ? [] : [model],
  );
}

export function listSubnetZones(
  subnets: JsonValue | undefined,
  store: ResourceStore,
): readonly (string | undefined)[] {
  if (!Array.isArray(subnets)) return [];
  return subnets.map((id) => findSubnetZone(store, toKnownString(id) ?? ''));
}
