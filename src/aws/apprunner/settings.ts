/** Reads and merges the configuration of a service, which has the shape of the API's requests. */
import {
  filterObjects,
  getAtPath,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import type { AppRunnerHealthCheck } from '../../base/events/index.ts';
import { toKnownNumber, toKnownString } from '../resources/index.ts';

export const IMAGE_REPOSITORY: Path = ['SourceConfiguration', 'ImageRepository'];
export const IMAGE_CONFIGURATION: Path = [...IMAGE_REPOSITORY, 'ImageConfiguration'];
export const ACCESS_ROLE: Path = [
  'SourceConfiguration',
  'AuthenticationConfiguration',
  'AccessRoleArn',
];
export const INSTANCE_ROLE: Path = ['InstanceConfiguration', 'InstanceRoleArn'];
export const EGRESS: Path = ['NetworkConfiguration', 'EgressConfiguration'];
export const VARIABLE_LISTS = ['RuntimeEnvironmentVariables', 'RuntimeEnvironmentSecrets'] as const;

const DEFAULT_PORT = 8080;

export const DEFAULT_SETTINGS: JsonObject = {
  InstanceConfiguration: { Cpu: '1024', Memory: '2048' },
  HealthCheckConfiguration: {
    Protocol: 'TCP',
    Path: '/',
    Interval: 5,
    Timeout: 2,
    HealthyThreshold: 1,
    UnhealthyThreshold: 5,
  },
  NetworkConfiguration: {
    EgressConfiguration: { EgressType: 'DEFAULT' },
    IngressConfiguration: { IsPubliclyAccessible: true },
    IpAddressType: 'IPV4',
  },
};

const REPLACED_MEMBERS = [
  'SourceConfiguration',
  'EncryptionConfiguration',
  'ObservabilityConfiguration',
  'AutoScalingConfigurationArn',
];

/** What a request omits keeps its value: a whole block, or a member of a block with defaults. */
export function mergeSettings(current: JsonObject, request: JsonObject): JsonObject {
  const merged = { ...current };
  for (const name of [...Object.keys(DEFAULT_SETTINGS), ...REPLACED_MEMBERS]) {
    const [before, value] = [current[name], request[name]];
    if (value === undefined) continue;
    const isMerged = name in DEFAULT_SETTINGS && isObject(before) && isObject(value);
    merged[name] = isMerged ? { ...before, ...value } : value;
  }
  return structuredClone(merged);
}

/** Converts the properties of `AWS::AppRunner::Service`, whose variables are lists, to a request. */
export function toServiceRequest(properties: JsonObject): JsonObject {
  const request = structuredClone(properties);
  const image = getAtPath(request, IMAGE_CONFIGURATION);
  if (!isObject(image)) return request;
  for (const list of VARIABLE_LISTS) {
    if (image[list] !== undefined) image[list] = Object.fromEntries(listVariables(request, list));
  }
  return request;
}

/** Returns names and values from a map, as in the API, or from a list, as in a template. */
export function listVariables(
  settings: JsonObject,
  list: (typeof VARIABLE_LISTS)[number],
): readonly (readonly [string, string])[] {
  const value = getAtPath(settings, [...IMAGE_CONFIGURATION, list]);
  const entries = isObject(value)
    ? Object.entries(value)
    : filterObjects(value).map(({ Name, Value }) => [Name, Value] as const);
  return entries.flatMap(([name, text = '']) =>
    typeof name === 'string' && typeof text !== 'object' ? [[name, String(text)] as const] : [],
  );
}

export function readString(settings: JsonObject, path: Path): string | undefined {
  return toKnownString(getAtPath(settings, path)) || undefined;
}

/** Returns undefined for a source code service, and if the image is unknown. */
export function readImage(settings: JsonObject): string | undefined {
  const image = getAtPath(settings, [...IMAGE_REPOSITORY, 'ImageIdentifier']);
  return typeof image === 'string' ? image : undefined;
}

export function readPort(settings: JsonObject): number {
  return toKnownNumber(getAtPath(settings, [...IMAGE_CONFIGURATION, 'Port'])) ?? DEFAULT_PORT;
}

/** Parses `1024`, `1 vCPU` or `2 GB` to CPU units or MB. */
export function parseSize(value: JsonValue | undefined): number | undefined {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)( vCPU| GB)?$/.exec(toKnownString(value) ?? '') ?? [];
  return amount === undefined ? undefined : Number(amount) * (unit === undefined ? 1 : 1024);
}

export function readSize({ InstanceConfiguration: instance }: JsonObject) {
  return {
    cpuUnits: parseSize(getMember(instance, 'Cpu')) ?? 1024,
    memoryMebibytes: parseSize(getMember(instance, 'Memory')) ?? 2048,
  };
}

export function readHealthCheck({
  HealthCheckConfiguration: check,
}: JsonObject): AppRunnerHealthCheck {
  const read = (name: string) =>
    toKnownNumber(getMember(check, name)) ??
    Number(getAtPath(DEFAULT_SETTINGS, ['HealthCheckConfiguration', name]));
  return {
    protocol: getMember(check, 'Protocol') === 'HTTP' ? 'HTTP' : 'TCP',
    path: toKnownString(getMember(check, 'Path')) ?? '/',
    intervalSeconds: read('Interval'),
    timeoutSeconds: read('Timeout'),
    healthyThreshold: read('HealthyThreshold'),
    unhealthyThreshold: read('UnhealthyThreshold'),
  };
}

/** Returns the ARN of the VPC connector that outbound traffic uses. */
export function readConnector(settings: JsonObject): string | undefined {
  const usesVpc = readString(settings, [...EGRESS, 'EgressType']) === 'VPC';
  return usesVpc ? readString(settings, [...EGRESS, 'VpcConnectorArn']) : undefined;
}
