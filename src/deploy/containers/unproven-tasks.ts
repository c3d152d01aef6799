/** Finds the containers of a completed stack whose failure would still fail the operation on AWS. */
import { type AppRunnerService, getAwsDeployMs } from '../../aws/apprunner/index.ts';
import { describeNewTarget } from '../../aws/elbv2/index.ts';
import {
  getRestedAgeMs,
  getWatchedAgeMs,
  MAX_CPU_WAIT_MS,
  STOP_TIMEOUT_SECONDS,
} from '../../aws/task-runtime/index.ts';
import {
  addMs,
  type EpochMs,
  isContainerServiceType,
  isEcsServiceType,
  SECOND_MS,
  type ServiceArn,
  type TaskId,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import { DEFAULTS } from '../requests/index.ts';
import { formatSeconds, readStartSigns } from './start-signs.ts';

export interface WatchAges {
  /** The age at which a task without health checks counts as healthy. 0 turns watching off. */
  readonly ageMs: number;
  /** The age until which any other task is watched. By default, for as long as AWS waits for it. */
  readonly checkedAgeMs?: number | undefined;
  /** Whether the watch goes on after that age, for as long as AWS waits. */
  readonly waitsForAws?: boolean;
}

/** A task that becomes healthy late is still watched for this share of the watch. */
const LATE_SHARE = 0.25;
/** The first scheduled health check is due a moment after a watch of the same length. */
const WATCH_TOLERANCE_MS = 3 * SECOND_MS;
const FIXED_WATCH = 'a task must keep running for';

export interface UnprovenTask {
  /** When AWS would stop waiting for it, if all goes well. */
  readonly provenAtMs: EpochMs;
  /** A clause that says what AWS waits for. */
  readonly why: string;
  readonly isTarget?: true;
  /** The part of the wait that a busy task or a busy machine has added. */
  readonly extraMs?: number;
}

/**
 * Ignores tasks and App Runner instances that started after `sinceMs`, and those of services other than `only`.
 */
export function listUnprovenTasks(
  world: World,
  stack: Stack,
  ages: WatchAges,
  sinceMs: EpochMs,
  only?: ServiceArn,
): readonly UnprovenTask[] {
  const all = ages.waitsForAws && ages.checkedAgeMs ? [ages, { ageMs: ages.ageMs }] : [ages];
  return [
    ...all.flatMap((one) => listYoungTasks(world, stack, one, sinceMs, only)),
    ...listExitingTasks(world, stack, sinceMs, only),
  ];
}

/** ECS learns that an essential container has exited only when the other containers have stopped. */
function listExitingTasks(
  world: World,
  stack: Stack,
  sinceMs: EpochMs,
  only?: ServiceArn,
): readonly UnprovenTask[] {
  const key = toEnvironmentKey(stack.place);
  const services = only === undefined ? listServiceArns(world, stack) : new Set([only]);
  return Object.values(getAccount(world, key).ecs.tasks).flatMap(({ id, service, startedAtMs }) => {
    const task = world.docker[key]?.tasks[id];
    if (task?.because?.kind !== 'essential-exited') return [];
    if (service === null || !services.has(service) || startedAtMs === null || startedAtMs > sinceMs)
      return [];
    const seconds = task.spec.containers.map(
      (one) => one.stopTimeoutSeconds ?? STOP_TIMEOUT_SECONDS,
    );
    const provenAtMs = addMs(task.endsAtMs ?? world.nowMs, Math.max(...seconds) * SECOND_MS);
    return [
      { provenAtMs, why: `a task is stopping after container ${task.because.container} exited` },
    ];
  });
}

function listYoungTasks(
  world: World,
  stack: Stack,
  { ageMs: settleMs, checkedAgeMs }: WatchAges,
  sinceMs: EpochMs,
  only?: ServiceArn,
): readonly UnprovenTask[] {
  const { nowMs } = world;
  const { balancing: state, other: store } = getAccount(world, toEnvironmentKey(stack.place));
  const waitForAge = (startedAtMs: EpochMs | null, ageMs: number, why: string, extraMs = 0) => {
    if (startedAtMs === null || startedAtMs > sinceMs) return [];
    const provenAtMs = addMs(startedAtMs, ageMs + extraMs);
    return provenAtMs > nowMs
      ? [{ provenAtMs, extraMs, why: `${why} ${ageMs / SECOND_MS} s` }]
      : [];
  };
  const isListed = (arn: ServiceArn | null) => only === undefined || arn === only;
  const tasks = listRunningTasks(world, stack).flatMap((task): readonly UnprovenTask[] => {
    const { id, health, startedAtMs, unconfirmed, lostMs = 0 } = task;
    if (!isListed(task.service)) return [];
    if (health === null)
      return waitForAge(
        startedAtMs,
        settleMs,
        'AWS counts a task without health checks as healthy after',
        getWatchedAgeMs(settleMs, lostMs, getBusyMs(world, stack, task)) - settleMs,
      );
    if (checkedAgeMs) {
      const signs = readStartSigns(world.docker[toEnvironmentKey(stack.place)]?.tasks[id], nowMs);
      if (signs?.hasRelapsed && (startedAtMs ?? nowMs) <= sinceMs)
        return [{ provenAtMs: nowMs, why: 'a task fails a health check that it has passed' }];
      const healthyAgeMs = signs && startedAtMs ? signs.settledAtMs - startedAtMs : 0;
      const lateMs = healthyAgeMs + LATE_SHARE * checkedAgeMs - checkedAgeMs;
      return waitForAge(startedAtMs, checkedAgeMs, FIXED_WATCH, Math.max(lostMs, lateMs));
    }
    if (unconfirmed === undefined || (startedAtMs ?? nowMs) > sinceMs) return [];
    const targets = Object.keys(health.targets).flatMap(
      (targetGroup) => describeNewTarget({ state, store, nowMs }, { task: id, targetGroup }) ?? [],
    );
    if (targets.length === 0)
      return [{ provenAtMs: nowMs, why: 'AWS waits until all health checks of a task pass' }];
    return targets.map(({ healthyAtMs, intervalMs }) => ({
      provenAtMs: healthyAtMs,
      isTarget: true,
      why: `AWS waits for the load balancer's health check, which runs every ${intervalMs / SECOND_MS} s`,
    }));
  });
  const instances = listDeployedServices(world, stack)
    .filter(({ arn }) => isListed(arn))
    .flatMap((service) =>
      listLiveInstances(service).flatMap(({ startedAtMs }) =>
        waitForAge(
          startedAtMs,
          checkedAgeMs || getAwsDeployMs(service),
          checkedAgeMs
            ? FIXED_WATCH
            : 'App Runner completes a deployment when its instances have run for about',
        ),
      ),
    );
  return [...tasks, ...instances];
}

/** Returns an assumption for each service whose watch has ended too early to prove it. */
export function describeUnprovenTasks(
  world: World,
  stack: Stack,
  { ageMs }: WatchAges,
  only?: ServiceArn,
): readonly string[] {
  const onAws = { ageMs: DEFAULTS.deploy.watchMs };
  const busy = listRunningTasks(world, stack).flatMap((task) => {
    const { service, health, startedAtMs, lostMs = 0 } = task;
    const ranMs = world.nowMs - (startedAtMs ?? world.nowMs);
    if (health !== null || ranMs < ageMs) return [];
    const hasRested = ranMs >= getRestedAgeMs(ageMs, getBusyMs(world, stack, task));
    return hasRested && lostMs < MAX_CPU_WAIT_MS ? [] : [service];
  });
  return listResources(world, stack).flatMap(({ logicalId, type, physicalId }) => {
    const arn = physicalId as ServiceArn;
    if (!isContainerServiceType(type) || arn !== (only ?? arn)) return [];
    if (busy.includes(arn))
      return `The task of ${logicalId} finishes starting and keeps running (it has no health check, and was still busy when the watch ended)`;
    const leftMs = getLeftMs(world, listYoungTasks(world, stack, onAws, world.nowMs, arn));
    if (leftMs <= WATCH_TOLERANCE_MS) return [];
    return `${logicalId} keeps running until AWS completes its deployment (the watch ended about ${formatSeconds(leftMs)} sooner; --start-watch extends it)`;
  });
}

export function getLeftMs({ nowMs }: World, tasks: readonly UnprovenTask[]): number {
  return Math.max(nowMs, ...tasks.map(({ provenAtMs }) => provenAtMs)) - nowMs;
}

/** A task stays busy until a reading shows otherwise, because a slow daemon delays the readings. */
function getBusyMs(
  { docker, nowMs }: World,
  { place }: Stack,
  { id, startedAtMs }: { readonly id: TaskId; readonly startedAtMs: EpochMs | null },
): number {
  const { busyMs = 0, isBusy } = docker[toEnvironmentKey(place)]?.tasks[id]?.cpuWait ?? {};
  return isBusy ? nowMs - (startedAtMs ?? nowMs) : busyMs;
}

/** Whether a service has yet to start the replacement of a task or instance. */
export function lacksTasks(world: World, stack: Stack): boolean {
  const running = listRunningTasks(world, stack);
  const { services } = getAccount(world, toEnvironmentKey(stack.place)).ecs;
  const lacksTask = (arn: ServiceArn) =>
    running.filter(({ service }) => service === arn).length < (services[arn]?.desiredCount ?? 0);
  return (
    [...listServiceArns(world, stack)].some(lacksTask) ||
    listDeployedServices(world, stack).some(
      (service) => service.startsAtMs > world.nowMs || listLiveInstances(service).length === 0,
    )
  );
}

function listRunningTasks(world: World, stack: Stack) {
  const services = listServiceArns(world, stack);
  return Object.values(getAccount(world, toEnvironmentKey(stack.place)).ecs.tasks).filter(
    ({ service, lastStatus }) =>
      service !== null && services.has(service) && lastStatus === 'RUNNING',
  );
}

function listServiceArns(world: World, stack: Stack): ReadonlySet<ServiceArn> {
  const services = listResources(world, stack).filter(({ type }) => isEcsServiceType(type));
  return new Set(services.map(({ physicalId }) => physicalId as ServiceArn));
}

/** Lists the App Runner services that the stack's latest operation deployed successfully. */
function listDeployedServices(world: World, stack: Stack): readonly AppRunnerService[] {
  const { services = {} } = getAccount(world, toEnvironmentKey(stack.place)).apprunner ?? {};
  const sinceMs = stack.operations.at(-1)?.startedAtMs ?? world.nowMs;
  return listResources(world, stack)
    .flatMap(({ physicalId }) => services[physicalId ?? ''] ?? [])
    .filter(
      ({ operations: [latest], instances, failures }) =>
        latest?.status === 'SUCCEEDED' &&
        latest.startedAtMs >= sinceMs &&
        instances.length + failures.length > 0,
    );
}

function listLiveInstances({ instances }: AppRunnerService) {
  return instances.filter(({ status }) => status === 'checking' || status === 'healthy');
}

/** Includes nested stacks. */
function listResources({ engine }: World, stack: Stack) {
  return listStackTree(engine, stack).flatMap(({ resources }) => Object.values(resources));
}
