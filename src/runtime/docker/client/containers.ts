import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import {
  type ContainerHealth,
  type HostPort,
  hasPortConflict,
  isPauseName,
  LABEL,
  type Labels,
} from '../../containers/index.ts';
import type { CreateContainerRequest } from '../tasks/create-request.ts';
import type { DockerDaemon } from './daemon.ts';
import { createDaemonUnavailableError, parseDaemonError } from './errors.ts';
import { addDockerDefaults } from './podman.ts';
import { settleAll, withRetry } from './retry.ts';

export interface ListedContainer {
  readonly id: string;
  readonly name: string;
  readonly labels: Labels;
  readonly isRunning: boolean;
}

export interface InspectedContainer {
  readonly id: string;
  readonly image: string; // image ID
  readonly labels: Labels;
  /** Each has the form `NAME=value`. */
  readonly variables: readonly string[];
  readonly entryPoint: readonly string[];
  readonly command: readonly string[];
  /** IP addresses by network name. */
  readonly addresses: { readonly [network: string]: string };
  readonly isRunning: boolean;
  readonly isPaused?: true;
  readonly exitCode: number;
  readonly outOfMemory: boolean;
  /** For how long it ran. Omitted unless it has exited. */
  readonly ranMs?: number;
  /** Omitted if the container has no health check or no result yet. */
  readonly health?: ContainerHealth;
  /** Volume names by mount path. */
  readonly volumes: { readonly [path: string]: string };
  readonly ports: { readonly [port: string]: readonly { HostIp: string; HostPort: string }[] };
}

/** Lists this tool's containers, including stopped ones, optionally of one state directory. */
export async function listContainers(
  { docker, address }: DockerDaemon,
  home?: string,
): Promise<ListedContainer[]> {
  const label = home === undefined ? LABEL.home : `${LABEL.home}=${home}`;
  const listed = await docker.listContainers({ all: true, filters: { label: [label] } });
  if (!Array.isArray(listed))
    throw createDaemonUnavailableError(address, new Error('it returned no list of containers'));
  return listed.map(toListedContainer);
}

function toListedContainer(info: Docker.ContainerInfo): ListedContainer {
  const name = info.Names[0]?.replace(/^\//, '') ?? info.Id;
  return { id: info.Id, name, labels: info.Labels, isRunning: info.State === 'running' };
}

/** Searches all running containers, including those of other tools. */
export async function findPortPublisher(
  { docker }: DockerDaemon,
  taken: HostPort,
): Promise<ListedContainer | undefined> {
  const listed = await docker.listContainers();
  const container = listed.find(
    ({ Ports }) => Ports?.some((port) => hasPortConflict(taken, toHostPort(port))), // null on Docker Desktop
  );
  return container === undefined ? undefined : toListedContainer(container);
}

function toHostPort({ IP, PublicPort, Type }: Docker.Port): HostPort {
  return { port: PublicPort, protocol: Type as 'tcp' | 'udp', ...(IP ? { address: IP } : {}) };
}

/** Returns undefined if the container does not exist. */
export async function inspectContainer(
  { docker }: DockerDaemon,
  name: string,
): Promise<InspectedContainer | undefined> {
  try {
    const info = await docker.getContainer(name).inspect();
    const { Id, Image, Config, State, Mounts, NetworkSettings } = info;
    const networks = Object.entries({ ...NetworkSettings.Networks }); // null before the first start
    const ranMs = Date.parse(State.FinishedAt) - Date.parse(State.StartedAt);
    return {
      id: Id,
      image: Image,
      labels: Config.Labels,
      variables: Config.Env ?? [],
      entryPoint: [Config.Entrypoint ?? []].flat(),
      command: Config.Cmd ?? [],
      addresses: Object.fromEntries(networks.map(([key, { IPAddress }]) => [key, IPAddress])),
      isRunning: State.Running,
      ...(State.Paused && { isPaused: true }),
      exitCode: State.ExitCode,
      outOfMemory: State.OOMKilled,
      ...(!State.Running && ranMs >= 0 && { ranMs }),
      ...parseHealth(State.Health),
      volumes: Object.fromEntries(Mounts.map(({ Destination, Name = '' }) => [Destination, Name])),
      ports: { ...NetworkSettings.Ports }, // null on Docker Desktop
    };
  } catch (error) {
    if (parseDaemonError(error).status === 404) return undefined;
    throw error;
  }
}

/** Ignores the statuses `starting` (no result yet) and `none` (no health check). */
function parseHealth(
  health: Docker.ContainerInspectInfo['State']['Health'],
): Pick<InspectedContainer, 'health'> {
  if (health?.Status !== 'healthy' && health?.Status !== 'unhealthy') return {};
  const status = health.Status === 'healthy' ? 'HEALTHY' : 'UNHEALTHY';
  return { health: { status, output: health.Log?.at(-1)?.Output?.trimEnd() ?? '' } };
}

/** Sends the options only in the request body, because query strings are logged. */
export async function createContainer(
  { docker, info }: DockerDaemon,
  { name, ...body }: CreateContainerRequest,
): Promise<void> {
  const defaults = info.isPodman && { HostConfig: addDockerDefaults(body.HostConfig) };
  const options = { _query: { name }, _body: { ...body, ...defaults } };
  await docker.createContainer(options as Docker.ContainerCreateOptions);
}

/** Sends SIGTERM, then SIGKILL after `seconds`. Ignores a missing or stopped container. */
export async function stopContainer(
  { docker }: DockerDaemon,
  name: string,
  seconds: number,
  closing: AbortSignal,
): Promise<{ readonly hadExited: boolean }> {
  const status = await runIdempotent(() => docker.getContainer(name).stop({ t: seconds }), closing);
  return { hadExited: status === NOT_MODIFIED };
}

/** Sends a signal. Without one, sends SIGKILL and waits for the exit. Ignores a missing or stopped container. */
export async function killContainer(
  { docker }: DockerDaemon,
  name: string,
  closing: AbortSignal,
  signal?: 'SIGTERM',
): Promise<void> {
  await runIdempotent(() => docker.getContainer(name).kill(signal && { signal }), closing);
}

/** Force-removes a container. If a removal is already in progress, waits for it. */
export async function removeContainer(
  daemon: DockerDaemon,
  name: string,
  closing: AbortSignal,
): Promise<void> {
  // Podman would send SIGTERM first, and wait for ten seconds.
  if (daemon.info.isPodman) await stopContainer(daemon, name, 0, closing);
  const remove = () =>
    daemon.limitRemovals(() => daemon.docker.getContainer(name).remove({ force: true, v: true }));
  if ((await runIdempotent(remove, closing)) !== REMOVAL_IN_PROGRESS) return;
  // If the container outlasts the wait, reusing its name fails later.
  for (const waitMs of REMOVAL_POLL_DELAYS_MS) {
    if ((await inspectContainer(daemon, name)) === undefined) return;
    await sleep(waitMs, undefined, { signal: closing });
  }
}

/** Removes pause containers last, because Podman keeps one while others share its namespaces. */
export async function removeContainers(
  daemon: DockerDaemon,
  names: readonly string[],
  closing: AbortSignal,
): Promise<void> {
  for (const wave of [names.filter((name) => !isPauseName(name)), names.filter(isPauseName)])
    await settleAll(wave.map((name) => removeContainer(daemon, name, closing)));
}

const REMOVAL_POLL_DELAYS_MS = [50, 100, 200, 400, 800, 1_600, 3_200];
const REMOVAL_IN_PROGRESS = 409;
const NOT_MODIFIED = 304;
const IGNORED_STATUSES = [NOT_MODIFIED, 404, REMOVAL_IN_PROGRESS];

/** Returns these statuses without throwing: 304 (no change), 404 (missing), 409 (being removed). */
function runIdempotent(
  operation: () => Promise<unknown>,
  closing: AbortSignal,
): Promise<number | undefined> {
  return withRetry(async () => {
    try {
      await operation();
      return undefined;
    } catch (error) {
      const { status } = parseDaemonError(error);
      if (status === undefined || !IGNORED_STATUSES.includes(status)) throw error;
      return status;
    }
  }, closing);
}
