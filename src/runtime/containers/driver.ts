import type { ProbeResponse, TargetCheck } from '../../aws/elbv2/index.ts';
import { assertNever, type EnvironmentKey, type TaskId } from '../../base/common/index.ts';
import { watchActivity } from './activity.ts';
import type { BackingCoordinator } from './backing/coordinator.ts';
import { runTargetCheck } from './check-target.ts';
import type { TrackedTask } from './context.ts';
import type { ContainerEngine } from './engine.ts';
import { createTargetExaminer } from './examine-targets.ts';
import { probeTask, probeUntilListening, repeatChecks, runCommandChecks } from './probes/loops.ts';
import type { ContainerEffect, ContainerTask, TargetAddress } from './state.ts';
import type { TaskTracker } from './task-tracker.ts';
import { startAfterPortRelease } from './tasks/port-holders.ts';

/** Performs effects with an engine and emits the resulting events. */
export interface ContainerDriver {
  readonly backing: Omit<BackingCoordinator, 'prepare' | 'drain' | 'sendCheck'>;
  perform(env: EnvironmentKey, effect: ContainerEffect, task: ContainerTask): void;
  /** Watches tasks left by an earlier command and reports exits that occurred in the meantime. */
  adopt(env: EnvironmentKey, tasks: readonly ContainerTask[]): Promise<void>;
  /** Runs the health checks of a task's containers now. Resolves when all about the task is reported. */
  probe?(env: EnvironmentKey, task: ContainerTask): Promise<void>;
  /** Sends a check whose result concerns only the caller. */
  send?(check: TargetCheck, at: TargetAddress): Promise<ProbeResponse>;
  /** Removes labeled and journaled containers that belong to none of `tasks`. */
  removeUnknown(tasks: ReadonlySet<TaskId>, journaled: readonly string[]): Promise<void>;
  /** Reports the error of work in the background, as a lost engine or as a defect. */
  fail(error: unknown): void;
  /** Whether any operation is pending. */
  isBusy(): boolean;
  /** Stops emitting events and leaves the containers running. */
  close(): void;
}

export function createContainerDriver(
  tracker: TaskTracker,
  engine: ContainerEngine,
  backing: BackingCoordinator,
): ContainerDriver {
  const { access, examineListeners } = createTargetExaminer(tracker, engine.targets, backing);
  /** Waits for pending operations first, so that no container is created after cleanup. */
  const stop = async (tracked: TrackedTask): Promise<void> => {
    const others = [...tracked.pending];
    tracked.ending.abort();
    await Promise.all(others); // never rejects: the tracker handles errors
    await examineListeners(tracked);
    await backing.sync(); // Load balancers stop sending requests first.
    await backing.drain(tracked);
    await engine.stopAndRemove(tracked);
    tracker.forget(tracked);
  };
  const measure = (tracked: TrackedTask): void =>
    void watchActivity(tracker.context, engine.targets, tracked).catch(tracker.fail);
  const performEffect = (tracked: TrackedTask, effect: ContainerEffect): Promise<void> => {
    switch (effect.type) {
      case 'prepare':
        return startAfterPortRelease(tracked, () => engine.prepare(tracked, effect.isRetry));
      case 'start-container': {
        const start = engine.startContainer(tracked, effect.container);
        const succeeds = start.then(
          () => true,
          () => false, // the tracker reports the error
        );
        if (tracked.starts.size === 0 && tracked.task.local && engine.probes)
          probeTask(tracker.context, access, engine.probes, tracked).catch(tracker.fail);
        tracked.starts.set(effect.container, succeeds);
        if (tracked.task.spec.containers.some(({ healthCheck }) => healthCheck)) measure(tracked);
        return start;
      }
      case 'look':
        return engine.checkLiveness(tracked);
      case 'check-target':
        if (effect.check.early !== undefined || tracked.task.isProbed) measure(tracked);
        return runTargetCheck(tracker.context, access, tracked, effect).then(() => {
          if (engine.probes)
            probeUntilListening(tracker.context, access, tracked, effect).catch(tracker.fail);
        });
      case 'end':
        return stop(tracked);
      default:
        return assertNever(effect);
    }
  };
  return {
    backing,
    perform(env, effect, task) {
      const tracked = tracker.getOrAdd(env, task);
      tracker.track(tracked, performEffect(tracked, effect));
    },
    async adopt(env, tasks) {
      for (const task of tasks) {
        const tracked = tracker.getOrAdd(env, task);
        tracked.isAdopting = true;
        await engine.adopt(tracked);
        void Promise.all(tracked.pending).then(() => {
          tracked.isAdopting = false;
        });
      }
    },
    async probe(env, task) {
      const tracked = tracker.getOrAdd(env, task);
      if (engine.probes && !tracked.isProbing) {
        const subject = [tracker.context, access, engine.probes, tracked] as const;
        tracker.track(tracked, runCommandChecks(...subject));
        repeatChecks(...subject).catch(tracker.fail);
      }
      tracker.track(tracked, engine.reportExits(tracked));
      await Promise.all(tracked.pending);
    },
    send: (check, at) => engine.targets.send(check, at, tracker.closing),
    removeUnknown: engine.removeUnknown,
    fail: tracker.fail,
    isBusy: () => tracker.all().some(({ pending }) => pending.size > 0),
    close: () => tracker.close(),
  };
}
