import type { V1Pod } from '@kubernetes/client-node';
import { SECOND_MS, type TaskId } from '../../base/common/index.ts';
import { LABEL, type TaskTracker } from '../containers/index.ts';
import type { PodWatch } from './client/cluster.ts';
import { type ClusterWait, findClusterProblem, findClusterWait } from './cluster-problems.ts';
import { readLabel } from './names.ts';

const CHECK_INTERVAL_MS = SECOND_MS;

/**
 * Emits `interrupted` for a task whose pod the cluster ends or does not start in time, and `delayed`
 * while a pod waits. It only reads the watch. Call it before anything else subscribes, so that an
 * interruption precedes the exits that it causes.
 */
export function watchClusterProblems(tracker: TaskTracker, pods: PodWatch): void {
  /** Waits count from when this command first saw them. The cluster's clock may differ. */
  const waits = new WeakMap<object, { stage: ClusterWait['stage']; sinceMs: number }>();
  const check = (pod: V1Pod, isDeleted: boolean, reportsDelay = false) => {
    const task = readLabel(pod, LABEL.task) as TaskId;
    const tracked = tracker.find(task);
    if (tracked === undefined || tracked.task.phase === 'ending') return;
    let problem = findClusterProblem(pod, isDeleted);
    const wait = findClusterWait(pod);
    if (problem === undefined && wait !== undefined) {
      const before = waits.get(tracked);
      const sinceMs = before?.stage === wait.stage ? before.sinceMs : Date.now();
      waits.set(tracked, { stage: wait.stage, sinceMs });
      if (Date.now() - sinceMs >= wait.limitMs) problem = wait.problem;
      else if (reportsDelay) tracker.context.emit(tracked.env, { type: 'delayed', task });
    }
    if (problem) tracker.context.emit(tracked.env, { type: 'interrupted', task, problem });
  };
  const unsubscribe = pods.subscribe(check);
  const timer = setInterval(() => {
    for (const pod of pods.all()) check(pod, false, true);
  }, CHECK_INTERVAL_MS).unref();
  tracker.closing.addEventListener('abort', () => {
    unsubscribe();
    clearInterval(timer);
  });
}
