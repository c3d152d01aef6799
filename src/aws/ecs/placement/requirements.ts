import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { ContainerDefinition, PortMapping } from '../../task-runtime/index.ts';
import { parseCpuUnits, parseMemoryMebibytes } from '../requests/fargate-sizes.ts';
import { asResolvedString, list } from '../requests/request-values.ts';
import type { TaskDefinition } from '../task-definition.ts';
import { type MemberOfConstraint, parsePlacementConstraints } from './constraints.ts';
import { type TaskReservation, toVolumeDriverAttribute } from './instance.ts';

/**
 * Requirements on a container instance, derived from the task definition and not persisted.
 * Override `ports` with `[]` if the runtime detects port conflicts itself
 * (decisions.md#blocked-deployments).
 */
export interface TaskRequirements extends TaskReservation {
  readonly attributes: readonly RequiredAttribute[];
  readonly logDrivers: readonly string[];
  readonly constraints: readonly MemberOfConstraint[];
}

export interface RequiredAttribute {
  readonly name: string;
  readonly value?: string;
}

/**
 * Requires only attributes that a simulated instance can lack: operating system, architecture,
 * volume drivers and log drivers. Every agent is assumed to support all network modes.
 */
export function getTaskRequirements(definition: TaskDefinition): TaskRequirements {
  const { cpu, memory, networkMode, containerDefinitions: containers, request } = definition;
  const taskCpu = cpu === undefined ? undefined : parseCpuUnits(cpu);
  const taskMemory = memory === undefined ? undefined : parseMemoryMebibytes(memory);
  return {
    cpuUnits: taskCpu ?? sum(containers.map(({ cpuUnits }) => cpuUnits ?? 0)),
    memoryMebibytes: taskMemory ?? sum(containers.map(getReservedMebibytes)),
    ports: listHostPorts(definition),
    gpus: sum(list(request['containerDefinitions']).map(countGpus)),
    enis: networkMode === 'awsvpc' ? 1 : 0,
    attributes: [...listPlatformAttributes(request), ...listVolumeAttributes(request)],
    logDrivers: listLogDrivers(request),
    constraints: parsePlacementConstraints(request['placementConstraints']).filter(
      (constraint) => constraint.type === 'memberOf',
    ),
  };
}

/**
 * Placement uses the soft limit if there is one, otherwise the hard limit.
 *
 * Source: API reference, ContainerDefinition, `memoryReservation`.
 */
function getReservedMebibytes(container: ContainerDefinition): number {
  return container.memoryReservationMebibytes ?? container.memoryMebibytes ?? 0;
}

/** Containers do not share GPUs (ECS rule 7.26). */
function countGpus({ resourceRequirements }: JsonObject): number {
  const requested = list(resourceRequirements).filter(({ type }) => type === 'GPU');
  return sum(requested.map(({ value }) => Number(readSetting(value)) || 0));
}

/** Static host ports in bridge mode, all ports in host mode, otherwise none (ECS rule 7.10). */
function listHostPorts({ networkMode, containerDefinitions }: TaskDefinition): readonly string[] {
  if (networkMode !== 'bridge' && networkMode !== 'host') return [];
  const mappings = containerDefinitions.flatMap(({ portMappings }) => portMappings);
  const getHostPort = ({ hostPort, containerPort }: PortMapping) =>
    networkMode === 'host' ? containerPort : (hostPort ?? 0);
  const fixed = mappings.filter((mapping) => getHostPort(mapping) !== 0);
  return [...new Set(fixed.map((mapping) => `${getHostPort(mapping)}/${mapping.protocol}`))];
}

/** A task definition without a runtime platform can be placed on any instance. */
function listPlatformAttributes(request: JsonObject): readonly RequiredAttribute[] {
  const platform = request['runtimePlatform'];
  if (!isObject(platform)) return [];
  const family = readSetting(platform['operatingSystemFamily']);
  const architecture = readSetting(platform['cpuArchitecture']);
  const system = family?.startsWith('WINDOWS') ? 'windows' : 'linux';
  return [
    ...(family === undefined ? [] : [{ name: 'ecs.os-type', value: system }]),
    ...(architecture === undefined
      ? []
      : [{ name: 'ecs.cpu-architecture', value: architecture.toLowerCase() }]),
  ];
}

function listVolumeAttributes(request: JsonObject): readonly RequiredAttribute[] {
  const drivers = list(request['volumes']).flatMap(({ dockerVolumeConfiguration: docker }) => {
    const driver = isObject(docker) ? readSetting(docker['driver']) : undefined;
    return driver === undefined ? [] : [driver];
  });
  return [...new Set(drivers)].map((driver) => ({ name: toVolumeDriverAttribute(driver) }));
}

/** FireLens runs as a container of the task, so the instance needs no driver for it. */
function listLogDrivers(request: JsonObject): readonly string[] {
  const drivers = list(request['containerDefinitions']).flatMap(({ logConfiguration: logs }) =>
    isObject(logs) ? (readSetting(logs['logDriver']) ?? []) : [],
  );
  return [...new Set(drivers)].filter((driver) => driver !== 'awsfirelens');
}

function readSetting(value: JsonValue | undefined): string | undefined {
  return asResolvedString(value) || undefined;
}

function sum(amounts: readonly number[]): number {
  return amounts.reduce((total, amount) => total + amount, 0);
}
