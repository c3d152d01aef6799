import type { EcsState, SchedulerTimer, ServiceState } from '../../aws/ecs/index.ts';
import { delayTargetChecks } from '../../aws/elbv2/index.ts';
import {
  addMs,
  type DueEntry,
  delayDue,
  type EnvironmentKey,
  type EpochMs,
  type ServiceArn,
  type TaskId,
} from '../../base/common/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** Services whose tasks keep stopping and being replaced in the same way. */
export interface RestartCycles {
  /** A handler waits for these, so a task that counts as healthy can change the outcome. */
  readonly awaited: ReadonlySet<ServiceArn>;
  /** No handler waits for these. */
  readonly settled: ReadonlySet<ServiceArn>;
}

/** After this many identical stops, the next task is expected to stop too. */
const CYCLE_THRESHOLD = 3;

/** @param waiting - Services that a handler waits for */
export function findSettledCycles(
  { accounts }: World,
  waiting: ReadonlySet<ServiceArn>,
): ReadonlySet<ServiceArn> {
  const keepsRestarting = ({ arn, stopped, deployments }: ServiceState) =>
    !waiting.has(arn) &&
    (deployments.some(({ alikeFailures }) => alikeFailures.rounds >= CYCLE_THRESHOLD) ||
      Object.values(stopped).some(
        ({ count, first: [first] }) =>
          count >= CYCLE_THRESHOLD && first?.stopCode === 'EssentialContainerExited',
      ));
  const services = Object.values(accounts).flatMap(({ ecs }) => Object.values(ecs.services));
  return new Set(services.filter(keepsRestarting).map(({ arn }) => arn));
}

/** Returns `Infinity` if only restart cycles are scheduled. */
export function findNextNonCycleMs(world: World, cycles: RestartCycles): number {
  let next = Number.POSITIVE_INFINITY;
  const consider = ({ atMs }: DueEntry<unknown>, isRepeated: boolean) => {
    if (!isRepeated && atMs < next) next = atMs;
  };
  for (const key of Object.keys(world.accounts) as EnvironmentKey[]) {
    const { isTaskTimer, isSchedulerTimer } = createCycleFilters(world, key, cycles);
    for (const due of world.simulated[key]?.due.entries ?? []) consider(due, isTaskTimer(due));
    for (const due of world.accounts[key]?.ecs.due.entries ?? [])
      consider(due, isSchedulerTimer(due));
    for (const due of world.accounts[key]?.balancing.due.entries ?? [])
      consider(due, isTaskTimer(due));
  }
  return next;
}

/** Shifts the timers and timestamps of restart cycles, and nothing else, by `ms`. */
export function postponeCycles(world: World, cycles: RestartCycles, ms: number): void {
  const all = [...cycles.awaited, ...cycles.settled];
  if (all.length === 0) return;
  for (const key of Object.keys(world.accounts) as EnvironmentKey[]) {
    const runtime = world.simulated[key];
    const account = world.accounts[key];
    if (runtime === undefined || account === undefined) continue;
    const { ecs, balancing } = account;
    const { isTaskTimer, isSchedulerTimer, isRepeated } = createCycleFilters(world, key, cycles);
    delayDue(runtime.due, (due) => (isTaskTimer(due) ? ms : 0));
    delayDue(ecs.due, (due) => (isSchedulerTimer(due) ? ms : 0));
    delayTargetChecks(balancing, ms, isRepeated);
    for (const task of Object.values(ecs.tasks)) {
      if (!isRepeated(task.id)) continue;
      task.startedAtMs = shiftTime(task.startedAtMs, ms);
      task.stoppingAtMs = shiftTime(task.stoppingAtMs, ms);
      if (task.executionStoppedAtMs) {
        task.executionStoppedAtMs = addMs(task.executionStoppedAtMs, ms);
      }
      for (const container of Object.values(runtime.tasks[task.id]?.containers ?? {})) {
        container.startedAtMs = shiftTime(container.startedAtMs, ms);
        container.restartedAtMs = shiftTime(container.restartedAtMs, ms);
      }
    }
    for (const arn of all) {
      for (const deployment of ecs.services[arn]?.deployments ?? []) {
        deployment.blockedUntilMs = shiftTime(deployment.blockedUntilMs, ms);
      }
    }
  }
}

function shiftTime(atMs: EpochMs | null, ms: number): EpochMs | null {
  return atMs === null ? null : addMs(atMs, ms);
}

function createCycleFilters(
  { accounts, simulated }: World,
  key: EnvironmentKey,
  cycles: RestartCycles,
) {
  const ecs = accounts[key]?.ecs;
  const isRepeated = (id: TaskId) => {
    const task = simulated[key]?.tasks[id];
    if (task === undefined) return true; // Timers of a removed task have no effect.
    const { service } = task;
    if (service === null) return false;
    const counts = ecs?.tasks[id]?.phase === 'counting';
    return cycles.settled.has(service) || (cycles.awaited.has(service) && !counts);
  };
  return {
    isRepeated,
    isTaskTimer: ({ item }: DueEntry<{ readonly task: TaskId }>) => isRepeated(item.task),
    isSchedulerTimer: ({ atMs, item }: DueEntry<SchedulerTimer>) =>
      item.type === 'visit-service'
        ? (cycles.awaited.has(item.service) || cycles.settled.has(item.service)) &&
          atMs <= getBlockedUntilMs(ecs, item.service)
        : isRepeated(item.task),
  };
}

/** Scheduler visits after this time are not retries. */
function getBlockedUntilMs(ecs: EcsState | undefined, arn: ServiceArn): number {
  const deployments = ecs?.services[arn]?.deployments ?? [];
  return Math.max(...deployments.map((deployment) => deployment.blockedUntilMs ?? 0));
}
