import {
  asNumber,
  asText,
  isObject,
  type JsonObject,
  type Path,
} from '../../../base/common/index.ts';
import {
  FARGATE_WINDOWS_CPU,
  listFargateCpuSizes,
  listFargateMemorySizes,
  parseCpuUnits,
  parseMemoryMebibytes,
} from './fargate-sizes.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  asStringList,
  getName,
  isSpecified,
  readNetworkMode,
} from './request-values.ts';

const EC2_CPU_UNITS = { min: 128, max: 196_608 };

export function validateTaskSize(request: JsonObject): readonly EcsRequestError[] {
  return requiresFargate(request) ? validateFargateSize(request) : validateEc2Cpu(request);
}

export function requiresFargate(request: JsonObject): boolean {
  return asStringList(request['requiresCompatibilities']).includes('FARGATE');
}

/** Fargate supports only certain combinations of CPU and memory (ECS rule 7.20). */
function validateFargateSize(request: JsonObject): readonly EcsRequestError[] {
  const mode = readNetworkMode(request);
  if (mode !== undefined && mode !== 'awsvpc') {
    const path = ['networkMode'];
    const hint = `The network mode is ${mode}. Set NetworkMode to awsvpc.`;
    const fixes = [[{ path, value: 'awsvpc' }]];
    return [{ message: 'Fargate only supports network mode ‘awsvpc’.', path, hint, fixes }];
  }
  const unset = ['cpu', 'memory'].find((member) => !isSpecified(request[member]));
  if (unset !== undefined) {
    const message = `Fargate requires that '${unset}' be defined at the task level.`;
    return [{ message, path: [unset], hint: 'Set both Cpu and Memory on the task definition.' }];
  }
  const [cpu, memory] = [asResolvedString(request['cpu']), asResolvedString(request['memory'])];
  if (cpu === undefined) return [];
  const cpuUnits = parseCpuUnits(cpu) ?? Number.NaN;
  const sizes = listFargateMemorySizes(cpuUnits);
  if (sizes.length === 0) {
    const message =
      "Invalid 'cpu' setting for task. For more information, see the Troubleshooting section of the Amazon ECS Developer Guide.";
    const offered = listFargateCpuSizes(parseMemoryMebibytes(memory ?? ''));
    const hint = `Set Cpu to a value that Fargate supports: ${listFargateCpuSizes().join(', ')} CPU units. Each has its own memory range.`;
    return [
      {
        message,
        path: ['cpu'],
        hint,
        fixes: offered.map((units) => [{ path: ['cpu'], value: String(units) }]),
      },
    ];
  }
  if (memory === undefined) return [];
  const requested = parseMemoryMebibytes(memory) ?? Number.NaN;
  const message = `No Fargate configuration exists for given values: ${cpuUnits} CPU, ${Number.isNaN(requested) ? memory : requested} memory. See the Amazon ECS documentation for the valid values.`;
  if (isWindows(request) && !FARGATE_WINDOWS_CPU.includes(cpuUnits)) {
    const hint = `Set Cpu to a value that Fargate supports for Windows: ${FARGATE_WINDOWS_CPU.join(', ')} CPU units.`;
    return [{ message, path: ['cpu'], hint }];
  }
  const isOffered = sizes.includes(requested);
  const nextSize = sizes.find((size) => size > requested) ?? sizes.at(-1);
  const fixes = [[{ path: ['memory'], value: String(nextSize) }]];
  const hint = `With ${cpuUnits} CPU units, Fargate supports ${formatSizes(sizes)} MiB. Set Memory to one of these values.`;
  return errorIf(!isOffered, message, ['memory'], hint, fixes);
}

/** Formats `512, 1024 or 2048`, or a long list as a range with a step. */
function formatSizes(sizes: readonly number[]): string {
  const [first = 0, second = 0] = sizes;
  const last = sizes.at(-1) ?? first;
  if (sizes.length > 4) return `${first} to ${last} in steps of ${second - first}`;
  return `${sizes.slice(0, -1).join(', ')} or ${last}`;
}

export function isWindows({ runtimePlatform }: JsonObject): boolean {
  const family = isObject(runtimePlatform) ? runtimePlatform['operatingSystemFamily'] : undefined;
  return asText(family)?.startsWith('WINDOWS') === true;
}

/** See ECS rule 7.21. AWS's wording has not been observed. */
function validateEc2Cpu({ cpu }: JsonObject): readonly EcsRequestError[] {
  const units = parseCpuUnits(asResolvedString(cpu) ?? '');
  if (units === undefined) return [];
  const { min, max } = EC2_CPU_UNITS;
  const message = `Invalid 'cpu' setting for task: on EC2 it must be between ${min} and ${max} CPU units.`;
  return errorIf(units < min || units > max, message, ['cpu']);
}

/** The containers together cannot exceed the task's CPU (ECS rule 1.88). */
export function validateContainerCpu(
  { cpu }: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  const units = parseCpuUnits(asResolvedString(cpu) ?? '') ?? Number.POSITIVE_INFINITY;
  const total = containers.reduce((sum, container) => sum + (asNumber(container['cpu']) ?? 0), 0);
  const message =
    "The sum of all container 'cpu' values cannot be greater than the value of the task 'cpu'.";
  const hint = `The containers reserve ${total} CPU units and the task has ${units}. Lower their Cpu values, or use a larger task size.`;
  return errorIf(total > units, message, ['cpu'], hint);
}

/** Reservations add up, while each hard limit is compared on its own (ECS rule 1.133). */
function validateReservationSum(
  containers: readonly JsonObject[],
  taskMebibytes = Number.POSITIVE_INFINITY,
): readonly EcsRequestError[] {
  const total = containers.reduce(
    (sum, { memoryReservation }) => sum + (asNumber(memoryReservation) ?? 0),
    0,
  );
  return errorIf(
    total > taskMebibytes,
    "The sum of all container 'memoryReservation' values cannot be greater than the value of the task 'memory'.",
    ['memory'],
    `The containers reserve ${total} MiB and the task has ${taskMebibytes} MiB. Lower their MemoryReservation values, or use a larger task size.`,
  );
}

/** The wording is from third-party quotations and may be partial. */
export function validateContainerMemory(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  const taskMebibytes = parseMemoryMebibytes(asResolvedString(request['memory']) ?? '');
  const errors = containers.flatMap((container, index) => {
    const at = ['containerDefinitions', index];
    return [
      ...validateWithinTaskMemory(container, taskMebibytes, at),
      ...validateReservation(container, at),
      ...(isSpecified(request['memory']) || requiresFargate(request)
        ? []
        : validateMemoryPresent(container, at)),
    ];
  });
  return errors.length > 0 ? errors : validateReservationSum(containers, taskMebibytes);
}

function validateWithinTaskMemory(
  container: JsonObject,
  taskMebibytes: number | undefined,
  at: Path,
): readonly EcsRequestError[] {
  if (taskMebibytes === undefined) return [];
  return ['memory', 'memoryReservation'].flatMap((member) => {
    const mebibytes = asNumber(container[member]) ?? 0;
    const message = `The '${member}' setting for container '${getName(container)}' is greater than for the task`;
    return errorIf(mebibytes > taskMebibytes, message, [...at, member]);
  });
}

function validateReservation(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const [memory, reserved] = [
    asNumber(container['memory']),
    asNumber(container['memoryReservation']),
  ];
  const message = `Invalid setting for container '${getName(container)}'. 'memory' must be greater than or equal to 'memoryReservation'.`;
  const isBelow = memory !== undefined && reserved !== undefined && memory < reserved;
  return errorIf(
    isBelow,
    message,
    [...at, 'memoryReservation'],
    `Lower MemoryReservation to ${memory} or less, or raise the container's Memory.`,
  );
}

function validateMemoryPresent(container: JsonObject, at: Path): readonly EcsRequestError[] {
  const isSet = isSpecified(container['memory']) || isSpecified(container['memoryReservation']);
  const message = `Invalid setting for container '${getName(container)}'. At least one of 'memory' or 'memoryReservation' must be specified.`;
  return errorIf(
    !isSet,
    message,
    [...at, 'memory'],
    'Set Memory or MemoryReservation on the container, or Memory on the task definition.',
  );
}
