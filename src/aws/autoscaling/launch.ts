import {
  extractName,
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  splitNames,
  wrapInArray,
} from '../../base/common/index.ts';
import type { PropertyReference } from '../../base/events/index.ts';
import { findResource, listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import { findInstanceType, type InstanceType } from './instance-types.ts';

/** Launch settings of an Auto Scaling group or a standalone instance. */
export interface LaunchSource {
  readonly imageId: string | null;
  /** Null if the type is unknown or defined outside the stacks. */
  readonly instanceType: InstanceType | null;
  /** The instance type as written in the template. */
  readonly typeName: string | null;
  readonly userData: string;
  /** Without a profile the agent has no credentials and cannot register. */
  readonly instanceProfile: string | null;
  /** Null if routing is unknown because the instance uses an existing interface or a proxy. */
  readonly network: LaunchNetwork | null;
  readonly rootGibibytes: number | null;
  /** Capacity units that one instance contributes to its group. */
  readonly weight: number;
  /** Location of these settings; null if they are on the instance itself. */
  readonly definedAt: PropertyReference | null;
}

export interface LaunchNetwork {
  /** Empty for the region's default subnets. */
  readonly subnets: readonly string[];
  readonly securityGroups: readonly string[];
  /** Null to use the subnet's setting. */
  readonly publicIp: boolean | null;
}

/**
 * Reads a group's launch template, launch configuration, or first mixed instances override. Returns
 * undefined if that is defined outside the stacks.
 */
export function resolveGroupLaunchSource(
  store: ResourceStore,
  group: JsonObject,
): LaunchSource | undefined {
  const source = findGroupSource(store, group);
  const subnets = splitNames(group['VPCZoneIdentifier']);
  if (source?.network == null || subnets.length === 0) return source;
  return { ...source, network: { ...source.network, subnets } };
}

function findGroupSource(store: ResourceStore, group: JsonObject): LaunchSource | undefined {
  const configuration = group['LaunchConfigurationName'];
  if (configuration !== undefined) {
    const type = 'AWS::AutoScaling::LaunchConfiguration';
    const id = extractName(String(configuration));
    const found = findResource(store, type, id);
    return found && parseLaunchSource(found, { type, id, path: [] });
  }
  const mixed = getObject(group['MixedInstancesPolicy'], 'LaunchTemplate');
  if (mixed === undefined) return findTemplateSource(store, group['LaunchTemplate']);
  const [first = {}] = filterObjects(mixed['Overrides']);
  const specification =
    first['LaunchTemplateSpecification'] ?? mixed['LaunchTemplateSpecification'];
  return findTemplateSource(store, specification, first);
}

/** The instance's own properties override those of its launch template. */
export function resolveInstanceLaunchSource(
  store: ResourceStore,
  instance: JsonObject,
): LaunchSource {
  const template = findLaunchTemplate(store, instance['LaunchTemplate'])?.data;
  return parseLaunchSource({ ...template, ...instance }, null);
}

function findTemplateSource(
  store: ResourceStore,
  reference: JsonValue | undefined,
  overrides: JsonObject = {},
): LaunchSource | undefined {
  const found = findLaunchTemplate(store, reference);
  return found && parseLaunchSource({ ...found.data, ...overrides }, found.definedAt);
}

/** Looks up the current `LaunchTemplateData` by ID or name, ignoring the requested version. */
function findLaunchTemplate(
  store: ResourceStore,
  reference: JsonValue | undefined,
): { readonly data: JsonObject; readonly definedAt: PropertyReference } | undefined {
  if (!isObject(reference)) return undefined;
  const { LaunchTemplateId: id, LaunchTemplateName: name } = reference;
  const type = 'AWS::EC2::LaunchTemplate';
  const found = listResourcesOfType(store, type).find(
    ([identifier, model]) =>
      identifier === id || (name !== undefined && model['LaunchTemplateName'] === name),
  );
  if (found === undefined) return undefined;
  const [identifier, model] = found;
  const definedAt = { type, id: identifier, path: ['LaunchTemplateData'] };
  return { data: getObject(model, 'LaunchTemplateData') ?? {}, definedAt };
}

function parseLaunchSource(data: JsonObject, definedAt: PropertyReference | null): LaunchSource {
  const { ImageId, InstanceType: type, UserData, IamInstanceProfile, WeightedCapacity } = data;
  const profile = isObject(IamInstanceProfile)
    ? (IamInstanceProfile['Arn'] ?? IamInstanceProfile['Name'])
    : IamInstanceProfile;
  const typeName = type === undefined ? null : String(type);
  return {
    imageId: ImageId === undefined ? null : String(ImageId),
    instanceType:
      (typeName === null
        ? createMinimalType(data['InstanceRequirements'])
        : findInstanceType(typeName)) ?? null,
    typeName,
    userData: UserData === undefined ? '' : String(UserData),
    instanceProfile: profile === undefined ? null : String(profile),
    network: parseNetwork(data),
    rootGibibytes: readRootVolumeSize(data),
    weight: Number(WeightedCapacity ?? 1) || 1,
    definedAt,
  };
}

/** Amazon Linux AMIs boot from `/dev/xvda`. */
function readRootVolumeSize({ BlockDeviceMappings: devices }: JsonObject): number | null {
  const root = filterObjects(devices).find(({ DeviceName: name }) => name === '/dev/xvda');
  return Number(getObject(root, 'Ebs')?.['VolumeSize'] ?? 0) || null;
}

const PROXY = /https?_proxy/i;

function parseNetwork(data: JsonObject): LaunchNetwork | null {
  const [primary = {}] = filterObjects(data['NetworkInterfaces']);
  const isUnknown =
    primary['NetworkInterfaceId'] !== undefined || PROXY.test(`${data['UserData']}`);
  if (isUnknown) return null;
  const { SecurityGroupIds, SecurityGroups } = data;
  const groups = [SecurityGroupIds, SecurityGroups, primary['Groups'], primary['GroupSet']];
  const publicIp = data['AssociatePublicIpAddress'] ?? primary['AssociatePublicIpAddress'];
  return {
    subnets: [data['SubnetId'], primary['SubnetId']].flatMap(wrapInArray).map(String).slice(0, 1),
    securityGroups: groups.flatMap(wrapInArray).map(String),
    publicIp: publicIp === undefined ? null : String(publicIp) === 'true',
  };
}

/** Models the smallest instance that meets `InstanceRequirements`. */
function createMinimalType(requirements: JsonValue | undefined): InstanceType | undefined {
  const vcpus = Number(getObject(requirements, 'VCpuCount')?.['Min']);
  const memoryMebibytes = Number(getObject(requirements, 'MemoryMiB')?.['Min']);
  if (!(vcpus > 0 && memoryMebibytes > 0)) return undefined;
  const gpus = Number(getObject(requirements, 'AcceleratorCount')?.['Min'] ?? 0);
  const name = 'smallest matching instance type';
  return { name, vcpus, memoryMebibytes, interfaces: 3, gpus, architecture: 'x86_64' };
}

function getObject(value: JsonValue | undefined, member: string): JsonObject | undefined {
  const found = getMember(value, member);
  return isObject(found) ? found : undefined;
}
