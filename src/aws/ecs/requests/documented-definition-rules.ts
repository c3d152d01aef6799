// Task definition settings that the API reference or the AWS CDK forbids, but for which no
// rejection has been observed (ECS rules 1.204, 1.205). They are accepted and reported as warnings.

import { getAtPath, isObject, type JsonObject, type Path } from '../../../base/common/index.ts';
import { toKnownNumber } from '../../resources/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  asStringList,
  getMember,
  getName,
  isSpecified,
  isUnresolvedIntrinsic,
  list,
  readNetworkMode,
  toPropertyName,
} from './request-values.ts';
import { isWindows } from './task-size-rules.ts';

/** The members that each item of a container's list needs. */
const REQUIRED_IN_CONTAINER = {
  environment: ['name'],
  secrets: ['name'],
  mountPoints: ['sourceVolume', 'containerPath'],
  volumesFrom: ['sourceContainer'],
  extraHosts: ['hostname', 'ipAddress'],
};

const CONTAINER_RANGES: readonly (readonly [path: readonly string[], min: number, max?: number])[] =
  [
    [['linuxParameters', 'swappiness'], 0, 100],
    [['linuxParameters', 'sharedMemorySize'], 1],
    [['linuxParameters', 'maxSwap'], 0],
  ];

const DOUBTFUL_IMAGES: readonly (readonly [RegExp, problem: string, instruction: string])[] = [
  [
    /^[^@]+@(?!(sha256:([\da-fA-F]{64})?)?$)/,
    'has a malformed digest',
    'Write a digest as @sha256: and 64 hexadecimal digits, and a tag after a colon.',
  ],
  [/^sha256:[\da-f]{64}$/, 'is only a digest', 'Write it as repository@sha256:….'],
  [
    /^(?!\d{12}\.)\d+\.dkr\.ecr\./,
    'has a malformed account ID',
    'Use all 12 digits, with any leading zeros.',
  ],
];

export function findForbiddenDefinitionSettings(request: JsonObject): readonly EcsRequestError[] {
  const containers = list(request['containerDefinitions']);
  return [
    ...checkNetworkMode(request),
    ...checkUniqueContainers(containers),
    ...list(request['volumes']).flatMap((volume, index) => checkVolume(volume, ['volumes', index])),
    ...containers.flatMap((container, index) => {
      const at = ['containerDefinitions', index];
      return [
        ...checkEmptyValues(container, at),
        ...checkImage(container, at),
        ...checkLimits(container, at),
        ...checkPorts(container, at),
        ...checkLogDriver(request, container, at),
        ...(isWindows(request) ? [] : checkWorkingDirectory(container, at)),
      ];
    }),
  ];
}

function requireMembers(
  item: JsonObject,
  members: readonly string[],
  at: Path,
): readonly EcsRequestError[] {
  if (isUnresolvedIntrinsic(item)) return [];
  const owner = toPropertyName(String(at.findLast((step) => typeof step === 'string'))).replace(
    /^Efs/,
    'EFS',
  );
  return members.flatMap((member) =>
    errorIf(
      !isSpecified(item[member]),
      `${toPropertyName(member)} is empty or missing in ${owner}`,
      member in item ? [...at, member] : at,
      `ECS needs this value. Set ${toPropertyName(member)}, or use Fn::If with AWS::NoValue to omit what contains it.`,
    ),
  );
}

function checkEmptyValues(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const required = { healthCheck: 'command', repositoryCredentials: 'credentialsParameter' };
  const { command, entryPoint } = container;
  // A blank variable name is an error, so only a missing one is reported here.
  const isRejected = (member: string, item: JsonObject) =>
    member === 'environment' && 'name' in item;
  return [
    ...Object.entries(REQUIRED_IN_CONTAINER).flatMap(([member, names]) =>
      list(container[member]).flatMap((item, index) =>
        isRejected(member, item) ? [] : requireMembers(item, names, [...at, member, index]),
      ),
    ),
    ...Object.entries(required).flatMap(([member, name]) => {
      const settings = container[member];
      const isGiven = isObject(settings) && Object.keys(settings).length > 0;
      return isGiven ? requireMembers(settings, [name], [...at, member]) : [];
    }),
    ...errorIf(
      Array.isArray(command) && command[0] === '' && !isSpecified(entryPoint),
      `The Command of container ${getName(container)} starts with an empty string`,
      [...at, 'command'],
      "It replaces the image's command, so the container cannot start unless the image has an entry point that accepts it. Splitting an empty parameter gives such a list. Use Fn::If with AWS::NoValue to omit Command.",
    ),
  ];
}

function checkImage(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const image = asResolvedString(container['image']) ?? '';
  return DOUBTFUL_IMAGES.flatMap(([pattern, problem, instruction]) =>
    errorIf(
      pattern.test(image),
      `The image of container ${getName(container)} ${problem}`,
      [...at, 'image'],
      `Unless a pipeline replaces it, the image cannot be pulled. ${instruction}`,
    ),
  );
}

function checkWorkingDirectory(container: JsonObject, at: Path): readonly EcsRequestError[] {
  return errorIf(
    /^[^/]/.test(asResolvedString(container['workingDirectory']) ?? '/'),
    `The WorkingDirectory of container ${getName(container)} is not an absolute path`,
    [...at, 'workingDirectory'],
    'Docker does not create a container with a relative working directory. Start the path with /.',
  );
}

function checkLimits(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const name = getName(container);
  const memory = toKnownNumber(container['memory']) ?? 0;
  return [
    ...CONTAINER_RANGES.flatMap(([path, min, max = Number.POSITIVE_INFINITY]) => {
      const value = toKnownNumber(getAtPath(container, path)) ?? min;
      return errorIf(
        value < min || value > max,
        `The ${toPropertyName(String(path.at(-1)))} of container ${name} is ${value}`,
        [...at, ...path],
        `Use ${value < min ? `${min} or more` : `${max} or less`}, or remove the property.`,
      );
    }),
    ...errorIf(
      memory > 0 && memory < 6,
      `The Memory of container ${name} is ${memory} MiB`,
      [...at, 'memory'],
      'Memory is in MiB, and Docker needs at least 6 MiB for a container. Increase it.',
    ),
    ...errorIf(
      asStringList(container['credentialSpecs']).length > 1,
      `Container ${name} has more than one credential specification`,
      [...at, 'credentialSpecs'],
      'The API reference allows one. Remove the others.',
    ),
    ...list(container['resourceRequirements']).flatMap(({ type, value }, index) =>
      errorIf(
        type === 'NeuronDevice' && (asResolvedString(value) ?? 'ALL') !== 'ALL',
        `Container ${name} requests a number of Neuron devices`,
        [...at, 'resourceRequirements', index, 'value'],
        'The API reference allows only ALL. Set Value to ALL.',
      ),
    ),
  ];
}

function checkPorts(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const ranges = list(container['portMappings']).map(({ containerPortRange, protocol = 'tcp' }) => {
    const [first = Number.NaN, last = Number.NaN] =
      asResolvedString(containerPortRange)?.split('-').map(Number) ?? [];
    return { first, last, protocol };
  });
  return ranges.flatMap(({ first, last, protocol }, index) =>
    errorIf(
      ranges
        .slice(0, index)
        .some((other) => other.protocol === protocol && other.first <= last && first <= other.last),
      `Container ${getName(container)} has overlapping port ranges`,
      [...at, 'portMappings', index, 'containerPortRange'],
      'The API reference allows a port in only one mapping. Merge the ranges.',
    ),
  );
}

function checkUniqueContainers(containers: readonly JsonObject[]): readonly EcsRequestError[] {
  const kinds: readonly (readonly [string, (container: JsonObject) => boolean])[] = [
    [
      'is a FireLens log router',
      ({ firelensConfiguration: router }) => isObject(router) && !isUnresolvedIntrinsic(router),
    ],
    [
      'requests Neuron devices',
      ({ resourceRequirements: all }) => list(all).some(({ type }) => type === 'NeuronDevice'),
    ],
  ];
  return kinds.flatMap(([predicate, matches]) => {
    const [, second] = containers.filter(matches);
    if (second === undefined) return [];
    const path = ['containerDefinitions', containers.indexOf(second)];
    return {
      message: `More than one container ${predicate}`,
      path,
      hint: 'A task can have only one such container. Remove the others.',
    };
  });
}

const MANAGED_INSTANCES_DRIVERS = ['awslogs', 'splunk', 'awsfirelens', 'json-file'];

function checkLogDriver(
  request: JsonObject,
  container: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  const driver = asResolvedString(getMember(container['logConfiguration'], 'logDriver'));
  return errorIf(
    driver !== undefined &&
      !MANAGED_INSTANCES_DRIVERS.includes(driver) &&
      asStringList(request['requiresCompatibilities']).includes('MANAGED_INSTANCES'),
    `A task for Managed Instances uses the ${driver} log driver`,
    [...at, 'logConfiguration', 'logDriver'],
    `The API reference lists only these: ${MANAGED_INSTANCES_DRIVERS.join(', ')}.`,
  );
}

function checkNetworkMode(request: JsonObject): readonly EcsRequestError[] {
  const mode = readNetworkMode(request);
  if (mode === undefined || mode === 'awsvpc' || mode === 'host') return [];
  const hint = 'It needs the awsvpc or host network mode. Change NetworkMode.';
  return [
    ...errorIf(
      String(request['enableFaultInjection']) === 'true',
      `Fault injection is enabled with the ${mode} network mode`,
      ['enableFaultInjection'],
      hint,
    ),
    ...errorIf(
      asStringList(request['requiresCompatibilities']).includes('MANAGED_INSTANCES'),
      `A task for Managed Instances uses the ${mode} network mode`,
      ['requiresCompatibilities'],
      hint,
    ),
  ];
}

function checkVolume(volume: JsonObject, at: Path): readonly EcsRequestError[] {
  const { efsVolumeConfiguration: efs, s3FilesVolumeConfiguration: files } = volume;
  const id = isObject(efs) && 'fileSystemId' in efs ? 'fileSystemId' : 'filesystemId';
  const port = toKnownNumber(getMember(efs, 'transitEncryptionPort')) ?? 0;
  return [
    ...requireMembers(volume, ['name'], at),
    ...errorIf(
      port < 0 || port > 65_535,
      `The TransitEncryptionPort of a volume is ${port}`,
      [...at, 'efsVolumeConfiguration', 'transitEncryptionPort'],
      'Use a port up to 65535, or remove the property to let ECS choose one.',
    ),
    ...(isObject(efs) ? requireMembers(efs, [id], [...at, 'efsVolumeConfiguration']) : []),
    ...errorIf(
      isSpecified(getMember(files, 'accessPointArn')) &&
        (asResolvedString(getMember(files, 'rootDirectory')) || '/') !== '/',
      'An S3 Files access point is used with a root directory',
      [...at, 's3FilesVolumeConfiguration', 'rootDirectory'],
      'The access point defines its own root directory. Remove RootDirectory.',
    ),
  ];
}
