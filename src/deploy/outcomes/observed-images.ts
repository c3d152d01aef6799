import { isDeepStrictEqual } from 'node:util';
import type { ResourceSnapshot } from '../../analysis/diagnosis/index.ts';
import {
  inferImageBehavior,
  readServiceEvents,
  readStringField,
} from '../../analysis/evidence/index.ts';
import {
  type EpochMs,
  HOUR_MS,
  type ServiceArn,
  type TaskDefinitionArn,
} from '../../base/common/index.ts';
import {
  type BlockedConnection,
  type ContainerDefinitionSummary,
  type DeploymentView,
  type EventRecord,
  findEssentialExit,
  getEndTimeMs,
  getUptimeMs,
  readUnhealthyTarget,
  type ServiceEvent,
  type ServiceView,
  type TaskView,
} from '../../base/events/index.ts';
import { maskNoEcho } from '../../input/language/index.ts';
import {
  type ImageBehavior,
  type ProcessBehavior,
  pickImageProperties,
  type Scenario,
} from '../../input/scenario/index.ts';
import type { ImageFacts } from '../../runtime/world/index.ts';

export interface ObservedDeployment {
  /** Identifies the service, because several services may use the same image. */
  readonly path?: string | undefined;
  readonly containers: readonly ContainerDefinitionSummary[];
  readonly tasks: readonly TaskView[]; // Newest first.
  /** Returns the container whose exit stopped a task. */
  findEssentialExit(task: TaskView): string | undefined;
  /** The response to the load balancer's health checks. */
  readonly healthCheck?: HealthCheckObservation | undefined;
  /** Facts about the images that the Docker runtime discovered. */
  readonly probes?: ImageFacts;
  /** The connections that the template prevented. */
  readonly blocked?: readonly BlockedConnection[];
}

interface HealthCheckObservation {
  readonly container: string;
  readonly responses: Partial<ProcessBehavior>;
}

interface ContainerObservation {
  readonly service: string | undefined;
  readonly container: ContainerDefinitionSummary;
  readonly behavior: ImageBehavior;
}

/** Builds a scenario's `images` from observed tasks, including images that ran without problems. */
export function inferImages(all: readonly ObservedDeployment[]): Scenario['images'] {
  const byImage = new Map<string, ContainerObservation[]>();
  for (const item of all.flatMap(observeContainers)) {
    const { image } = item.container;
    byImage.set(image, [...(byImage.get(image) ?? []), item]);
  }
  return Object.fromEntries(
    [...byImage].map(([image, observations]) => [image, mergeObservations(observations)]),
  );
}

function observeContainers(observed: ObservedDeployment): readonly ContainerObservation[] {
  const { path: service, containers, tasks, findEssentialExit, healthCheck, probes } = observed;
  return containers.flatMap((container) => {
    const { name, essential: isEssential, memoryMebibytes } = container;
    const observations = inferImageBehavior(tasks, {
      name,
      isEssential,
      memoryMebibytes: memoryMebibytes ?? undefined,
      endedTask: (task) =>
        task.stopCode === 'EssentialContainerExited' && findEssentialExit(task) === container.name,
    });
    const responses = healthCheck?.container === name ? healthCheck.responses : undefined;
    if (observations === undefined && responses === undefined) return [];
    const { platform } = probes?.[container.image] ?? {};
    // The simulation would let a container pass its checks until it exits.
    const { exits } = observations ?? {};
    const missed = exits && tasks[0]?.unconfirmed?.hasFailedCheck && container.ports.length > 0;
    const listens = missed && { listens: { afterMs: exits.afterMs } };
    const own = { output: [], ...observations, ...listens, ...responses };
    const behavior = platform ? applyPlatform(own, platform) : own;
    const needs = (observed.blocked ?? [])
      .filter((connection) => connection.container === name)
      .map(({ variable, kind }) => variable ?? kind);
    if (needs.length === 0 || !mayLackConnection(observed, { service, container, behavior }))
      return [{ service, container, behavior }];
    const connected = assumeConnected(tasks, container, behavior);
    return [{ service, container, behavior: { ...connected, needs } }];
  });
}

/**
 * Assumes that a container works once it can connect, which lets a simulation try the fix. A
 * nonessential container without a health check is a job, such as a migration.
 */
function assumeConnected(
  tasks: readonly TaskView[],
  { name, essential }: ContainerDefinitionSummary,
  behavior: ImageBehavior,
): ImageBehavior {
  const views = tasks.flatMap(({ containers }) => containers).filter((one) => one.name === name);
  const isJob = !essential && views.every(({ healthStatus }) => healthStatus === undefined);
  const exits = { afterMs: 0, code: 0 };
  return { ...pickImageProperties(behavior), output: [], ...(isJob && { exits }) };
}

/** Lists the containers that fail in a way that a failed connection can explain. */
export function listFailingClients(observed: ObservedDeployment): readonly string[] {
  return observeContainers(observed)
    .filter((item) => mayLackConnection(observed, item))
    .map(({ container }) => container.name);
}

/** The exit codes of success, and of a program that is missing or not executable. */
const UNRELATED_EXIT_CODES = [0, 126, 127];

/** A missing program or page, a memory limit and a wrong listener fail with any connection. */
function mayLackConnection(
  { tasks }: ObservedDeployment,
  { container: { name, essential }, behavior }: ContainerObservation,
): boolean {
  const { exits, healthcheck, healthcheckOutput = '', listens, paths = {} } = behavior;
  if (exits) return exits.afterMs === NEVER_MS || !UNRELATED_EXIT_CODES.includes(exits.code);
  if (healthcheck === 'fail') return !/not found|no such file/i.test(healthcheckOutput);
  if (listens) return listens.afterMs === NEVER_MS && !listens.isLocal;
  const isAwaited = ({ lastStatus, containers }: TaskView) =>
    lastStatus === 'PENDING' &&
    containers.some((one) => one.name === name && one.lastStatus === 'RUNNING');
  return (
    Object.values(paths).some((code) => Number(code) >= 500) ||
    (!essential && tasks.some(isAwaited))
  );
}

/**
 * An image for another platform may still run locally, natively or under emulation. If it did not,
 * its exit says nothing about the program.
 */
function applyPlatform({ exits, ...behavior }: ImageBehavior, platform: string): ImageBehavior {
  const hasRun = !behavior.output.some((line) => /exec format error/i.test(line));
  return { ...behavior, platforms: [platform], ...(hasRun && exits && { exits }) };
}

/**
 * Merges the observations of one image. Differing behavior is keyed by command, or else by
 * container name, qualified by the service if there are several.
 */
function mergeObservations(observations: readonly ContainerObservation[]): ImageBehavior {
  const byCommand = new Map<string, ContainerObservation>();
  const containers: { [name: string]: ProcessBehavior } = {};
  const isShared = new Set(observations.map(({ service }) => service)).size > 1;
  const getName = ({ service, container: { name } }: ContainerObservation) =>
    isShared ? `${service}/${name}` : name;
  for (const item of observations.toSorted(compareRelevance)) {
    const command = maskNoEcho(item.container.command.join(' ')); // The mask acts as a wildcard.
    const first = byCommand.get(command);
    if (first === undefined) byCommand.set(command, item);
    else if (getName(first) !== getName(item) && !isSameBehavior(first.behavior, item.behavior))
      containers[getName(item)] ??= toProcessBehavior(item.behavior);
  }
  const perContainer = Object.keys(containers).length > 0 && { containers };
  const all = [...byCommand.values()].map(({ behavior }) => behavior);
  const [only] = all;
  if (only !== undefined && all.length === 1) return { ...only, ...perContainer };
  const { output, ...own } = byCommand.get('')?.behavior ?? { output: [] };
  const others = [...byCommand].filter(([command]) => command !== '');
  return {
    ...Object.assign({}, ...all.map(pickImageProperties)),
    ...own,
    output,
    commands: Object.fromEntries(
      others.map(([command, { behavior }]) => [command, toProcessBehavior(behavior)]),
    ),
    ...perContainer,
  };
}

/** Output matters only if the container exits, because it may explain the exit. */
function isSameBehavior(item: ImageBehavior, other: ImageBehavior): boolean {
  const output = item.exits ? item.output : other.output;
  return isDeepStrictEqual({ ...item, output }, other);
}

/** Sorts essential containers first, then those with the most observed problems. */
function compareRelevance(item: ContainerObservation, other: ContainerObservation): number {
  const weight = ({ container, behavior }: ContainerObservation) =>
    (container.essential ? 100 : 0) + Object.keys(behavior).length;
  return weight(other) - weight(item);
}

function toProcessBehavior(behavior: ImageBehavior): ProcessBehavior {
  const { pull, platforms, executables, commands, containers, ...process } = behavior;
  return process;
}

export interface ObservedServiceDeployment extends ObservedDeployment {
  readonly service: ServiceArn;
  readonly definition: TaskDefinitionArn;
  readonly sinceMs: EpochMs;
}

/** Adds the actual listening address, or a path that returns 200, to a failed health check. */
export function applyProbeResults(observed: ObservedServiceDeployment): ObservedServiceDeployment {
  const { healthCheck, containers, probes = {} } = observed;
  const { paths } = healthCheck?.responses ?? {};
  const image = containers.find(({ name }) => name === healthCheck?.container)?.image ?? '';
  const { page, listens } = probes[image] ?? {};
  if (healthCheck?.responses.listens?.afterMs === NEVER_MS && listens)
    return { ...observed, healthCheck: { ...healthCheck, responses: { listens } } };
  if (healthCheck === undefined || paths === undefined || page === undefined) return observed;
  const responses = { ...healthCheck.responses, paths: { ...paths, [page]: 200 } };
  return { ...observed, healthCheck: { ...healthCheck, responses } };
}

/**
 * Groups a service's tasks by deployment, ignoring tasks that failed because of this machine.
 * @param resources - The stack's resources, used to look up health check paths.
 */
export function observeDeployments(
  view: ServiceView,
  record: EventRecord,
  resources: readonly ResourceSnapshot[],
): readonly ObservedServiceDeployment[] {
  const events = readServiceEvents(record, view.serviceArn);
  return Object.entries(view.definitions).map(([id, { arn, sinceMs, containers }]) => {
    const deployment = view.deployments.find((item) => item.id === id);
    const all = view.tasks.filter(
      (task) => task.deployment === id && task.stopCode !== 'TerminationNotice',
    );
    // A preStart command does not run on AWS, and its failure says nothing about the image.
    const own = all.some((task) => task.containers.some(({ isPreStart }) => isPreStart))
      ? []
      : all.filter((task) => !hasLocalProblem(record, view.serviceArn, task));
    const tasks = selectRepresentativeTasks(own, deployment, view.atMs);
    const areChecksRelevant =
      own.length === all.length && (!isCompleted(deployment) || tasks.some(failedUnconfirmed));
    const deploymentEvents = events.filter((event) => event.deployment === id);
    return {
      service: view.serviceArn,
      definition: arn,
      sinceMs,
      containers,
      tasks,
      findEssentialExit: ({ taskId }) => findEssentialExit(record, taskId),
      healthCheck: areChecksRelevant
        ? applyLateStart(observeHealthCheck(deploymentEvents, containers, resources), tasks)
        : undefined,
    };
  });
}

/** A target that began to pass too late is modeled as a port that opens at that time. */
function applyLateStart(
  observation: HealthCheckObservation | undefined,
  tasks: readonly TaskView[],
): HealthCheckObservation | undefined {
  const times = tasks.flatMap(({ lateStart }) => lateStart?.passedAfterMs ?? []);
  if (observation === undefined || times.length === 0) return observation;
  return { ...observation, responses: { listens: { afterMs: Math.max(...times) } } };
}

function hasLocalProblem(
  { entries }: EventRecord,
  service: ServiceArn,
  { stoppedReason, stopCode, startedAtMs }: TaskView,
): boolean {
  const hasNotRun = stoppedReason === null && startedAtMs === null;
  // A local problem of any service ends the operation, and a job may not have finished by then.
  const isCutShort = startedAtMs === null && stopCode === 'ServiceSchedulerInitiated';
  return entries.some(
    (item) =>
      item.type === 'only-here' &&
      (isCutShort || (item.service === service && (hasNotRun || item.reason === stoppedReason))),
  );
}

/**
 * Selects the tasks that best show how the images behave. In a completed deployment these are, in
 * order: failed tasks that no replacement has outlived yet, running tasks, or tasks stopped by a
 * rollback.
 * @param atMs - The time of the observation.
 */
export function selectRepresentativeTasks(
  tasks: readonly TaskView[],
  deployment: DeploymentView | undefined,
  atMs: EpochMs,
): readonly TaskView[] {
  if (!isCompleted(deployment)) return tasks;
  const running = tasks.filter(({ lastStatus }) => lastStatus === 'RUNNING');
  const replaced = tasks.filter(({ stoppedReason }) => stoppedReason?.startsWith('Scaling'));
  const isOutlived = (ended: TaskView) =>
    [...running, ...replaced].some((item) => {
      const startedAtMs = item.startedAtMs ?? atMs;
      const follows = startedAtMs >= (getEndTimeMs(ended) ?? atMs);
      if (follows && ended.unconfirmed && !item.unconfirmed) return true;
      const uptimeMs = (getEndTimeMs(item) ?? atMs) - startedAtMs - (item.lostMs ?? 0);
      return follows && uptimeMs >= getUptimeMs(ended);
    });
  const ended = tasks.filter((item) => hasFailed(item) && !isOutlived(item));
  return [ended, running].find(({ length }) => length > 0) ?? replaced;
}

/** Whether a task of a stable service has failed and no replacement has outlived it yet. */
export function isStillFailing({ deployments, tasks, atMs }: ServiceView): boolean {
  const [newest] = deployments;
  const own = tasks.filter(({ deployment }) => deployment === newest?.id);
  return selectRepresentativeTasks(own, newest, atMs).some(hasFailed);
}

function hasFailed(task: TaskView): boolean {
  return task.stopCode === 'EssentialContainerExited' || failedUnconfirmed(task);
}

/** Whether health checks stopped a task that AWS would never have counted as healthy. */
function failedUnconfirmed({ unconfirmed, stoppedReason }: TaskView): boolean {
  return unconfirmed !== undefined && stoppedReason?.startsWith('Task failed') === true;
}

function isCompleted(deployment: DeploymentView | undefined): boolean {
  return deployment?.rolloutState === 'COMPLETED';
}

/** A container that did not respond in time is assumed never to respond. */
export const NEVER_MS = 24 * HOUR_MS;

export function observeHealthCheck(
  events: readonly ServiceEvent[],
  containers: readonly ContainerDefinitionSummary[],
  resources: readonly ResourceSnapshot[],
): HealthCheckObservation | undefined {
  const newest = events.findLast(({ kind }) => kind === 'unhealthy-target');
  const { port, targetGroup, codes } = readUnhealthyTarget(newest?.detail);
  const container = containers.find(({ ports }) => ports.map(String).includes(port));
  if (container === undefined) return undefined;
  const { properties = {} } = resources.find(({ physicalId }) => physicalId === targetGroup) ?? {};
  const path = readStringField(properties, 'HealthCheckPath') || '/';
  return {
    container: container.name,
    responses:
      codes === undefined
        ? { listens: { port: Number(port), afterMs: NEVER_MS } }
        : { paths: { [path]: Number.parseInt(codes, 10) } },
  };
}
