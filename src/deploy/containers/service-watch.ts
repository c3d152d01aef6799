// Collects the evidence about one service in containers, and judges it.

import { createEcs } from '../../aws/ecs/index.ts';
import { SECOND_MS, toEnvironmentKey } from '../../base/common/index.ts';
import { type EventRecord, listEventsOfType } from '../../base/events/index.ts';
import { getWaitLimitMs } from '../../cloudformation/resources/providers.ts';
import type { Crash, TaskFailure } from '../../runtime/containers/index.ts';
import { isOfVersion } from '../../runtime/containers/task-plan.ts';
import { createEcsContext } from '../../runtime/world/index.ts';
import type { StackService } from '../outcomes/stack-services.ts';
import { findActiveService } from '../outcomes/stack-services.ts';
import {
  countWorkingTasks,
  judgeService,
  type ServiceEvidence,
  type ServiceJudgment,
  type TaskEvidence,
} from './judge-service.ts';
import {
  readServiceVersion,
  type ServiceVersion,
  type StartedDeployment,
} from './service-version.ts';
import type { StackWaiter } from './stack-waiter.ts';
import {
  getProvenMs,
  getTaskWait,
  NO_WATCH,
  outlastCrash,
  type TaskWait,
  type WatchAges,
} from './task-ages.ts';

/** How the routes differ. */
export interface WatchRules {
  readonly ages: WatchAges;
  /** Set for an edit or a start of `check`. A slow round of tasks then counts twice. */
  readonly started?: StartedDeployment;
  /** Set by `--no-fail-fast`. */
  readonly waitsForTimeout?: boolean;
  /** Set for a start of `check`. It gets a whole watch to become ready, and must not exit even on purpose. */
  readonly isTrial?: boolean;
  /** Set if the command leaves the service with an earlier version by design. */
  readonly isLeftAlone?: boolean;
}

/** The state of a service at one instant. */
export interface JudgedService {
  readonly service: StackService;
  readonly judgment: ServiceJudgment;
  readonly version: ServiceVersion;
  /** Whether the desired tasks are ready, however young they are. */
  readonly isReady: boolean;
  readonly workingCount: number;
  /** Set if the working tasks have the version from before a failed edit. */
  readonly hasReturned?: true;
  /** The longest wait that a ready task has left. */
  readonly wait: TaskWait | undefined;
  /** Those of the version. If it works, only the exits of an edit, and those after it was first ready. */
  readonly failures: readonly TaskFailure[];
  readonly end: ServiceEvidence['end'];
  /** Whether a local problem can explain a failure. */
  readonly isExcused: boolean;
  /** The crash of the version that an earlier command has left, or that happened since. */
  readonly earlierCrash: Crash | undefined;
  /** Has the events of the failures. */
  readonly record: EventRecord;
}

export interface ServiceWatch {
  readonly service: StackService;
  readonly rules: WatchRules;
  /** Set after Ctrl-C. The tasks then only need to be ready, unless their version has failed. */
  isCanceled: boolean;
  /** The result of the last wait. */
  latest?: JudgedService;
  judge(waiter: StackWaiter): JudgedService;
}

/** One failure proves little, because the scheduler replaces the task. */
const ROUNDS_MAX = 3;
const SLOW_ROUND_MS = 4 * SECOND_MS;

export function createServiceWatch(
  { world, stabilizing }: StackWaiter,
  service: StackService,
  rules: WatchRules,
): ServiceWatch {
  const { stack, logicalId, arn } = service;
  const { ages, started, waitsForTimeout, isTrial, isLeftAlone } = rules;
  const key = toEnvironmentKey(stack.place);
  const ecs = createEcs(createEcsContext(world, key));
  const limitMs = getWaitLimitMs(stabilizing, stack.resources[logicalId]?.properties ?? {});
  const watchedLimitMs = Math.max(limitMs, ages.ageMs);
  const sinceMs = world.nowMs;
  let [firstReadyMs, lastReadyMs] = [Number.POSITIVE_INFINITY, sinceMs];

  const findEnd = (
    waiter: StackWaiter,
    isReady: boolean,
    isProven: boolean,
  ): ServiceEvidence['end'] => {
    if (waiter.isCutOff() || waiter.listBlocks().length > 0) return 'cut-off';
    if (watch.isCanceled && !(isReady && isProven)) return 'cut-off';
    if (isReady) return undefined;
    const allowedMs = isTrial || firstReadyMs <= lastReadyMs ? watchedLimitMs : limitMs;
    if (world.nowMs < lastReadyMs + allowedMs + ecs.getDelayMs(arn)) return undefined;
    return stabilizing.isSet ? 'timeout' : 'deadline';
  };
  const countRoundsMax = (failures: readonly TaskFailure[]): number => {
    if (waitsForTimeout) return Number.POSITIVE_INFINITY;
    const isSlow = failures.some(
      ({ kind, task, atMs, ranMs }) =>
        kind !== 'start' &&
        task.isRunning &&
        (kind === 'check' || world.nowMs - atMs + ranMs >= SLOW_ROUND_MS),
    );
    return ROUNDS_MAX - Number(started !== undefined && isSlow);
  };
  const findCrash = (): Crash | undefined => world.docker[key]?.crashes?.[arn];
  const savedCrash = findCrash();
  let earlierCrash: Crash | undefined;
  const listWaits = (version: ServiceVersion, hasFailedTask: boolean): readonly TaskWait[] => {
    const { proof } = world.docker[key]?.watchResults?.[arn] ?? {};
    const crash = findCrash();
    return version.ready.map((task) => {
      const isSuspect = hasFailedTask || (crash && isOfVersion(task.task, crash));
      const usual = getTaskWait(
        task,
        watch.isCanceled && !isSuspect ? NO_WATCH : ages,
        world.nowMs,
        watchedLimitMs,
      );
      const wait = outlastCrash(usual, task, crash);
      const isProven = (getProvenMs(proof, version, task) ?? -1) >= wait.ageMs;
      return isProven ? { ...wait, untilMs: task.startedAtMs } : wait;
    });
  };

  const watch: ServiceWatch = {
    service,
    rules,
    isCanceled: false,
    judge(waiter) {
      const { nowMs, record } = world;
      const version = readServiceVersion(world, service, started);
      const { deployment, desiredCount, state, hangs, ready } = version;
      const isReady = state === 'steady' && ready.length >= desiredCount;
      if (isReady) [firstReadyMs, lastReadyMs] = [Math.min(firstReadyMs, nowMs), nowMs];
      const failures = (waiter.tasks?.failures ?? []).filter(
        ({ task: { spec }, atMs }) =>
          spec.owner === arn && spec.labels['deployment'] === deployment && atMs >= sinceMs,
      );
      const crash = findCrash();
      if (crash && (crash.isMissed || crash === savedCrash)) earlierCrash ??= { ...crash };
      const hasProblem = listEventsOfType(record, 'only-here').some((one) => one.service === arn);
      const isExcused = (one: TaskFailure): boolean =>
        hasProblem && (one.kind !== 'exit' || one.exit.onlyHere !== undefined);
      const { excusedUntilMs = -1 } = findActiveService(world, service) ?? {};
      const isCounted = ({ attemptAtMs }: TaskFailure): boolean => attemptAtMs > excusedUntilMs;
      const waits = listWaits(
        version,
        failures.some((one) => isCounted(one) && !one.isOnPurpose),
      );
      const tasks: readonly TaskEvidence[] = [
        ...failures.filter(isCounted).map(
          (one): TaskEvidence => ({
            state: one.isOnPurpose && !isTrial ? 'finished' : 'failed',
            createdAtMs: one.attemptAtMs,
            endedAtMs: one.atMs,
            isExcused: isExcused(one),
          }),
        ),
        ...waits.map(({ untilMs }): TaskEvidence => ({ state: 'ready', provenAtMs: untilMs })),
      ];
      const hasFailed =
        state === 'failed' || state === 'rolling-back' || (hangs && !waitsForTimeout);
      const end = findEnd(waiter, isReady, countWorkingTasks(tasks, nowMs) >= desiredCount);
      const judgment = judgeService(
        {
          desiredCount: isLeftAlone ? 0 : desiredCount,
          tasks,
          rollout: hasFailed ? 'failed' : state === 'steady' ? state : 'in-progress',
          roundsMax: countRoundsMax(failures),
          end,
        },
        nowMs,
      );
      const [wait] = waits
        .filter(({ untilMs }) => untilMs > nowMs)
        .sort((a, b) => b.untilMs - a.untilMs);
      return {
        service,
        judgment,
        version,
        isReady,
        workingCount: countWorkingTasks(tasks, nowMs),
        wait: judgment === 'waiting' ? wait : undefined,
        failures: failures.filter(
          ({ kind, atMs }) =>
            judgment !== 'working' || atMs >= firstReadyMs || (started && kind === 'exit'),
        ),
        end,
        isExcused: failures.some(isExcused),
        earlierCrash: version.ready.some(
          ({ task }) => earlierCrash && isOfVersion(task, earlierCrash),
        )
          ? earlierCrash
          : undefined,
        record,
      };
    },
  };
  return watch;
}
