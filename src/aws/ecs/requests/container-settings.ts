import {
  asNumber,
  asText,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type {
  ContainerDefinition,
  ContainerSettings,
  LinuxParameters,
  TaskVolume,
} from '../../task-runtime/index.ts';
import { asStringList, getMember, isSpecified, list } from './request-values.ts';

const readString = (value: JsonValue | undefined) => asText(value) ?? '';

const READERS: {
  readonly [Field in keyof ContainerSettings]-?: (
    value: JsonValue,
  ) => NonNullable<ContainerSettings[Field]>;
} = {
  privileged: (value) => value === true,
  readonlyRootFilesystem: (value) => value === true,
  interactive: (value) => value === true,
  hostname: readString,
  links: asStringList,
  extraHosts: (value) =>
    list(value).map((item) => ({
      hostname: readString(item['hostname']),
      ipAddress: readString(item['ipAddress']),
    })),
  dnsServers: asStringList,
  dnsSearchDomains: asStringList,
  systemControls: (value) =>
    list(value).map((item) => ({
      namespace: readString(item['namespace']),
      value: readString(item['value']),
    })),
  ulimits: (value) =>
    list(value).map((item) => ({
      name: readString(item['name']),
      softLimit: asNumber(item['softLimit']) ?? 0,
      hardLimit: asNumber(item['hardLimit']) ?? 0,
    })),
  mountPoints: (value) =>
    list(value).map((item) => ({
      sourceVolume: readString(item['sourceVolume']),
      containerPath: readString(item['containerPath']),
      readOnly: item['readOnly'] === true,
    })),
  volumesFrom: (value) =>
    list(value).map((item) => ({
      sourceContainer: readString(item['sourceContainer']),
      readOnly: item['readOnly'] === true,
    })),
  linuxParameters: parseLinuxParameters,
};

export const CONTAINER_SETTING_FIELDS: readonly string[] = Object.keys(READERS);

export function parseContainerSettings(request: JsonObject): Pick<ContainerDefinition, 'settings'> {
  const entries = Object.entries(READERS).flatMap(([field, reader]) => {
    const value = request[field];
    return value === undefined || value === false || !isSpecified(value)
      ? []
      : [[field, reader(value)]];
  });
  return entries.length === 0 ? {} : { settings: Object.fromEntries(entries) as ContainerSettings };
}

function parseLinuxParameters(value: JsonValue): LinuxParameters {
  const sharedMemoryMebibytes = asNumber(getMember(value, 'sharedMemorySize'));
  const capabilities = getMember(value, 'capabilities');
  return {
    initProcessEnabled: getMember(value, 'initProcessEnabled') === true,
    ...(sharedMemoryMebibytes === undefined ? {} : { sharedMemoryMebibytes }),
    addedCapabilities: asStringList(getMember(capabilities, 'add')),
    droppedCapabilities: asStringList(getMember(capabilities, 'drop')),
    devices: list(getMember(value, 'devices')).map(({ hostPath, containerPath, permissions }) => ({
      hostPath: readString(hostPath),
      containerPath: asText(containerPath) ?? readString(hostPath),
      permissions: isSpecified(permissions)
        ? asStringList(permissions)
        : ['read', 'write', 'mknod'],
    })),
    tmpfs: list(getMember(value, 'tmpfs')).map(({ containerPath, size, mountOptions }) => ({
      containerPath: readString(containerPath),
      sizeMebibytes: asNumber(size) ?? 0,
      mountOptions: asStringList(mountOptions),
    })),
  };
}

/** Each volume notes any contents that exist only on AWS. */
export function parseTaskVolumes(request: JsonObject): readonly TaskVolume[] {
  return list(request['volumes']).map((volume) => {
    const holds = describeContents(volume);
    const hostPath = getHostPath(volume);
    const { efsVolumeConfiguration: efs } = volume;
    const isDirectMount =
      isObject(efs) && !isSpecified(getMember(efs['authorizationConfig'], 'accessPointId'));
    return {
      name: readString(volume['name']),
      ...(holds !== undefined && { holds }),
      ...(hostPath !== '' && { hostPath }),
      ...(isDirectMount && { fileSystem: getFileSystemId(efs) }),
    };
  });
}

/** CloudFormation and the API capitalize this property differently. */
function getFileSystemId(efs: JsonObject): string {
  return readString(efs['fileSystemId'] ?? efs['filesystemId']);
}

function getHostPath(volume: JsonObject): string {
  return readString(getMember(volume['host'], 'sourcePath'));
}

function describeContents(volume: JsonObject): string | undefined {
  const path = getHostPath(volume);
  if (path !== '') return `${path} on the container instance`;
  const { efsVolumeConfiguration: efs, dockerVolumeConfiguration: docker } = volume;
  if (isObject(efs)) return `the file system ${getFileSystemId(efs)}`;
  if (isObject(volume['fsxWindowsFileServerVolumeConfiguration'])) return 'an FSx file system';
  return getMember(docker, 'scope') === 'shared' ? 'the data shared by other tasks' : undefined;
}
