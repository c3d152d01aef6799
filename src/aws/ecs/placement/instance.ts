import { assert, type EpochMs } from '../../../base/common/index.ts';
import type { NetworkInterface } from '../../ec2/index.ts';
import { getCount } from './counts.ts';

/** Resources that a task holds on its container instance. */
export interface TaskReservation {
  readonly cpuUnits: number;
  readonly memoryMebibytes: number;
  /** Distinct host ports, such as `8080/tcp`. */
  readonly ports: readonly string[];
  readonly gpus: number;
  readonly enis: 0 | 1;
}

/** Registered or remaining capacity. Null means unlimited. */
export interface InstanceResources {
  cpuUnits: number; // 1,024 per vCPU
  memoryMebibytes: number;
  gpus: number | null;
  enis: number | null; // task network interfaces
}

/** What may have given an instance volume plugins or custom attributes that are not listed. */
export interface UnknownSetup {
  readonly plugins?: string;
  readonly attributes?: string;
}

/** Lists of instances belong to one cluster and are in registration order, which breaks ties. */
export interface ContainerInstance {
  readonly id: string; // the 32 hex digits that end the ARN
  readonly arn: string;
  readonly cluster: string;
  readonly ec2InstanceId: string | null; // null: not an EC2 instance
  /** A deregistered instance is INACTIVE and no longer listed. */
  status: 'ACTIVE' | 'DRAINING' | 'INACTIVE';
  agentConnected: boolean;
  readonly agentVersion: string | null;
  readonly registeredAtMs: EpochMs;
  /** Built-in and custom attributes. An attribute without a value maps to ''. */
  readonly attributes: { [name: string]: string };
  /** Log drivers that the agent supports; all if absent. */
  readonly logDrivers?: readonly string[];
  unknownSetup?: UnknownSetup;
  /** The Auto Scaling group or capacity provider it belongs to. */
  readonly group: string | null;
  /** The agent's network interface and instance profile; null if the network is unknown. */
  readonly agentSide: AgentAccess | null;
  readonly registered: Readonly<InstanceResources>;
  readonly remaining: InstanceResources;
  /** Ports such as `8080/tcp` that are in use or permanently reserved (ECS rule 7.10). */
  readonly usedPorts: { [port: string]: true };
  /** Nonzero task counts by task group, such as `service:web`. */
  readonly tasksByGroup: { [group: string]: number };
  taskCount: number;
}

/** The network interface and credentials with which an agent fetches images and secrets. */
export interface AgentAccess {
  readonly interface: NetworkInterface;
  readonly instanceProfile: string | null; // name or ARN
}

export interface InstanceRegistration {
  readonly id: string;
  readonly arn: string;
  readonly cluster: string;
  readonly registeredAtMs: EpochMs;
  readonly cpuUnits: number;
  readonly memoryMebibytes: number;
  readonly gpus?: number; // absent: unlimited
  readonly enis?: number; // absent: unlimited
  readonly ec2InstanceId?: string;
  readonly agentVersion?: string;
  readonly group?: string;
  readonly agentSide?: AgentAccess;
  readonly attributes?: { readonly [name: string]: string };
  /** Docker volume drivers besides `local`: `rexray/ebs`. */
  readonly volumePlugins?: readonly string[];
  readonly logDrivers?: readonly string[]; // absent: all
  readonly unknownSetup?: UnknownSetup;
}

/** TCP ports of SSH, the Docker daemon and the agent (ECS rule 7.10). */
const RESERVED_PORTS = [22, 2375, 2376, 51678, 51679, 51680];
/** Maximum host ports in use per instance, including the reserved ones (ECS rule 7.10). */
export const PORTS_MAX = 100;

/** Creates an empty, ACTIVE container instance. The platform defaults to Linux on x86_64. */
export function registerInstance(registration: InstanceRegistration): ContainerInstance {
  const { id, arn, cluster, registeredAtMs, cpuUnits, memoryMebibytes } = registration;
  const { gpus = null, enis = null, logDrivers, unknownSetup } = registration;
  const resources = { cpuUnits, memoryMebibytes, gpus, enis };
  const drivers = ['local', ...(registration.volumePlugins ?? [])].map(toVolumeDriverAttribute);
  return {
    id,
    arn,
    cluster,
    ec2InstanceId: registration.ec2InstanceId ?? null,
    status: 'ACTIVE',
    agentConnected: true,
    agentVersion: registration.agentVersion ?? null,
    registeredAtMs,
    attributes: {
      'ecs.os-type': 'linux',
      'ecs.cpu-architecture': 'x86_64',
      ...Object.fromEntries(drivers.map((name) => [name, ''])),
      ...registration.attributes,
    },
    ...(logDrivers && { logDrivers }),
    ...(unknownSetup && { unknownSetup }),
    group: registration.group ?? null,
    agentSide: registration.agentSide ?? null,
    registered: resources,
    remaining: { ...resources },
    usedPorts: Object.fromEntries(RESERVED_PORTS.map((port) => [`${port}/tcp`, true] as const)),
    tasksByGroup: {},
    taskCount: 0,
  };
}

export function toVolumeDriverAttribute(driver: string): string {
  return `ecs.capability.docker-plugin.${driver.replaceAll(':', '.')}`;
}

export function getInstanceAttribute(
  { attributes }: ContainerInstance,
  name: string,
): string | undefined {
  return Object.hasOwn(attributes, name) ? attributes[name] : undefined;
}

export function countGroupTasks({ tasksByGroup }: ContainerInstance, group: string): number {
  return getCount(tasksByGroup, group);
}

/** The caller must have checked that the task fits. */
export function reserveResources(
  instance: ContainerInstance,
  requirements: TaskReservation,
  group: string,
): void {
  const { remaining, usedPorts, tasksByGroup } = instance;
  remaining.cpuUnits -= requirements.cpuUnits;
  remaining.memoryMebibytes -= requirements.memoryMebibytes;
  if (remaining.gpus !== null) remaining.gpus -= requirements.gpus;
  if (remaining.enis !== null) remaining.enis -= requirements.enis;
  const { cpuUnits, memoryMebibytes, gpus, enis } = remaining;
  const least = Math.min(cpuUnits, memoryMebibytes, gpus ?? 0, enis ?? 0);
  assert(least >= 0, 'The instance must have capacity for the task');
  for (const port of requirements.ports) {
    assert(!Object.hasOwn(usedPorts, port), 'The host ports of the task must be free');
    usedPorts[port] = true;
  }
  tasksByGroup[group] = countGroupTasks(instance, group) + 1;
  instance.taskCount += 1;
}

/** Undoes the reservation once the task is STOPPED. */
export function releaseResources(
  instance: ContainerInstance,
  requirements: TaskReservation,
  group: string,
): void {
  const { remaining, usedPorts, tasksByGroup } = instance;
  const left = countGroupTasks(instance, group) - 1;
  assert(left >= 0, 'A released task must have a reservation');
  remaining.cpuUnits += requirements.cpuUnits;
  remaining.memoryMebibytes += requirements.memoryMebibytes;
  if (remaining.gpus !== null) remaining.gpus += requirements.gpus;
  if (remaining.enis !== null) remaining.enis += requirements.enis;
  for (const port of requirements.ports) delete usedPorts[port];
  if (left === 0) delete tasksByGroup[group];
  else tasksByGroup[group] = left;
  instance.taskCount -= 1;
}
