import { existsSync, readFileSync } from 'node:fs';
import type { HostConfig } from 'dockerode';
import type { ContainerDefinition, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { getNetworkSysctls, MEBIBYTE } from '../settings.ts';

/** A setting that AWS has by default and Docker does not. Some daemons cannot apply it. */
export interface PlatformDefault {
  /** Adds the setting. */
  apply(config: HostConfig): HostConfig;
  /** Matches the error of a daemon that cannot apply it. */
  readonly refusal: RegExp;
  /** What the result assumes without it. Omitted if such a daemon already behaves like AWS. */
  readonly assumption?: string;
}

const PORT_SYSCTL = 'net.ipv4.ip_unprivileged_port_start';
const IPV6_SYSCTL = 'net.ipv6.conf.all.disable_ipv6';
const FARGATE_OPEN_FILES = 65_535;

/** Docker lets every user listen on any port, but Fargate keeps the kernel's default. */
const PRIVILEGED_PORTS: PlatformDefault = {
  apply: (config) => ({ ...config, Sysctls: { ...config.Sysctls, [PORT_SYSCTL]: '1024' } }),
  refusal: /ip_unprivileged_port_start/,
  assumption:
    'Only root listens on ports below 1024, as Fargate requires (the Docker daemon cannot enforce it)',
};

/**
 * Since Docker 26, `localhost` also resolves to `::1`, and BusyBox's wget tries only that address.
 * The hosts file of a task has only 127.0.0.1. A kernel without IPv6 lacks the parameter.
 */
const IPV4_LOCALHOST: PlatformDefault = {
  apply: (config) => ({ ...config, Sysctls: { ...config.Sysctls, [IPV6_SYSCTL]: '1' } }),
  refusal: /disable_ipv6/,
};

/** Depending on its version, Docker allows from 1,024 to a billion open files. */
const OPEN_FILES: PlatformDefault = {
  apply: (config) => ({
    ...config,
    Ulimits: [
      ...(config.Ulimits ?? []),
      { Name: 'nofile', Soft: FARGATE_OPEN_FILES, Hard: FARGATE_OPEN_FILES },
    ],
  }),
  refusal: /rlimit/i,
  assumption:
    "Containers behave the same with the Docker daemon's limit on open files (this machine cannot grant Fargate's 65,535)",
};

/** Lists the defaults of a task's network namespace that no container overrides. */
export function listNetworkDefaults(spec: WorkloadSpec): readonly PlatformDefault[] {
  if (spec.networkMode !== 'awsvpc') return [];
  const names = spec.containers.flatMap(({ settings }) => Object.keys(getNetworkSysctls(settings)));
  return [
    ...(spec.onFargate && !names.includes(PORT_SYSCTL) ? [PRIVILEGED_PORTS] : []),
    ...(names.some((name) => name.startsWith('net.ipv6.')) ? [] : [IPV4_LOCALHOST]),
  ];
}

export function listContainerDefaults(
  { onFargate }: WorkloadSpec,
  { settings }: ContainerDefinition,
): readonly PlatformDefault[] {
  return onFargate && !settings?.ulimits?.some(({ name }) => name === 'nofile') ? [OPEN_FILES] : [];
}

/**
 * On Fargate, /dev/shm can hold half the memory of a virtual machine that is larger than the task.
 * Docker allows 64 MiB.
 */
export function toSharedMemorySize({ onFargate, memoryMebibytes }: WorkloadSpec): HostConfig {
  return onFargate && memoryMebibytes ? { ShmSize: memoryMebibytes * MEBIBYTE } : {};
}

const refusedByDaemon = new WeakMap<DockerDaemon, Set<PlatformDefault>>();

/** Returns the defaults that are not worth trying on a daemon. Callers add those that it refuses. */
export function getRefusedDefaults(daemon: DockerDaemon): Set<PlatformDefault> {
  const refused = refusedByDaemon.get(daemon) ?? new Set(hasFewOpenFiles() ? [OPEN_FILES] : []);
  refusedByDaemon.set(daemon, refused);
  return refused;
}

/** Detects a sandbox, whose daemon has the same hard limit. A refused start takes half a second. */
function hasFewOpenFiles(path = '/proc/self/limits'): boolean {
  const limits = existsSync(path) ? readFileSync(path, 'utf8') : '';
  return Number(/^Max open files +\S+ +(\d+)/m.exec(limits)?.[1]) < FARGATE_OPEN_FILES;
}
