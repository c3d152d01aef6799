import {
  asNumber,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  asStringList,
  getMember,
  getName,
  isSpecified,
  list,
  toPropertyName,
} from './request-values.ts';

const ALLOWED_CAPABILITIES = ['SYS_PTRACE'];

/**
 * Rejects features that need access to a host (ECS rule 1.83). The wording is from third-party
 * quotations and may be partial.
 */
export function validateFargateFeatures(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  return [
    ...rejectFields(request, [['ipcMode'], ['inferenceAccelerators']], []),
    ...errorIf(
      isSpecified(request['placementConstraints']),
      formatUnsupported('constraints'),
      ['placementConstraints'],
      formatRemovalHint('placementConstraints'),
    ),
    ...errorIf(
      request['pidMode'] === 'host',
      "Tasks using the Fargate launch type do not support pidMode 'host'",
      ['pidMode'],
      'Set PidMode to task, or run the task on EC2.',
      [[{ path: ['pidMode'], value: 'task' }]],
    ),
    ...validateEphemeralStorage(request),
    ...list(request['volumes']).flatMap((volume, index) =>
      validateVolume(volume, ['volumes', index]),
    ),
    ...containers.flatMap((container, index) =>
      validateContainer(container, ['containerDefinitions', index]),
    ),
  ];
}

function validateVolume(volume: JsonObject, at: Path): readonly EcsRequestError[] {
  const path = [...at, 'host', 'sourcePath'];
  return [
    ...errorIf(
      isSpecified(getMember(volume['host'], 'sourcePath')),
      'host.sourcePath should not be set for volumes in Fargate.',
      path,
      'Fargate tasks cannot mount host paths. Remove Host, or use an EFS volume.',
    ),
    ...rejectFields(
      volume,
      [['dockerVolumeConfiguration'], ['fsxWindowsFileServerVolumeConfiguration']],
      at,
    ),
  ];
}

const STORAGE_GIBIBYTES = { min: 21, max: 200 };

/** The default of 20 GiB cannot be requested explicitly (ECS rule 1.100). */
function validateEphemeralStorage({ ephemeralStorage }: JsonObject): readonly EcsRequestError[] {
  const size = asNumber(getMember(ephemeralStorage, 'sizeInGiB'));
  const { min, max } = STORAGE_GIBIBYTES;
  if (size === undefined || (size >= min && size <= max)) return [];
  const [word, value] = size < min ? ['least', min] : ['most', max];
  const message = `EphemeralStorage size should be at ${word} ${value}`;
  const path = ['ephemeralStorage', 'sizeInGiB'];
  const hint = `Request ${min} to ${max} GiB, or remove EphemeralStorage to get the default of 20 GiB.`;
  return errorIf(true, message, path, hint, [[{ path, value }]]);
}

const HOST_FIELDS = [
  ['dnsSearchDomains'],
  ['dockerSecurityOptions'],
  ['linuxParameters', 'devices'],
  ['linuxParameters', 'maxSwap'],
  ['linuxParameters', 'sharedMemorySize'],
] as const;

function validateContainer(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const capabilities = getMember(container['linuxParameters'], 'capabilities');
  const added = asStringList(getMember(capabilities, 'add')).flatMap(
    (name) => asResolvedString(name) ?? [],
  );
  const addPath = [...at, 'linuxParameters', 'capabilities', 'add'];
  const disallowed = added.find((name) => !ALLOWED_CAPABILITIES.includes(name));
  return [
    ...rejectFields(container, HOST_FIELDS, at),
    ...errorIf(
      list(container['resourceRequirements']).some(({ type }) => type === 'GPU'),
      'Tasks using the Fargate launch type do not support GPU resource requirements.',
      [...at, 'resourceRequirements'],
      formatRemovalHint('resourceRequirements'),
    ),
    ...errorIf(
      container['privileged'] === true,
      "Fargate requires that the 'privileged' setting be 'false'",
      [...at, 'privileged'],
      formatRemovalHint('privileged'),
      [[{ path: [...at, 'privileged'], value: false }]],
    ),
    ...errorIf(
      disallowed !== undefined,
      `${disallowed} is not allowed on Fargate.`,
      addPath,
      `Fargate can add only SYS_PTRACE. Remove ${disallowed}, or run the task on EC2.`,
    ),
    ...validateFirelensSource(container, at),
  ];
}

/** Fargate cannot load a FireLens configuration from S3 (ECS rule 1.102). */
function validateFirelensSource(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const steps = ['firelensConfiguration', 'options', 'config-file-type'];
  return errorIf(
    steps.reduce<JsonValue | undefined>(getMember, container) === 's3',
    "Fargate launch type does not support FirelensConfiguration config file from 's3'",
    [...at, ...steps],
    `Add the configuration file to the image of container ${getName(container)} and set config-file-type to file, or use the init image of AWS for Fluent Bit, which can read from S3.`,
  );
}

/** Reports each of the given paths that is set. */
function rejectFields(
  value: JsonObject,
  members: readonly (readonly string[])[],
  at: Path,
): readonly EcsRequestError[] {
  return members.flatMap((steps) => {
    const found = steps.reduce<JsonValue | undefined>(getMember, value);
    const member = steps.at(-1) ?? '';
    const path = [...at, ...steps];
    return errorIf(isSpecified(found), formatUnsupported(member), path, formatRemovalHint(member));
  });
}

function formatUnsupported(member: string): string {
  return `Fargate compatible task definitions do not support ${member}`;
}

function formatRemovalHint(member: string): string {
  return `Remove ${toPropertyName(member)}, or run the task on EC2.`;
}
