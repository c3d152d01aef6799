import type { V1Pod } from '@kubernetes/client-node';
import type { HealthCheck } from '../../../aws/task-runtime/index.ts';
import {
  type ContainerTaskEvent,
  getContainerDefinition,
  getContainerState,
  type TaskTracker,
  type TrackedTask,
} from '../../containers/index.ts';
import type { EngineContext, KubernetesContext } from '../context.ts';
import { toPodName } from '../names.ts';
import { completeEvent, locate } from './exits.ts';
import { getUnhealthyAfterMs, runHealthCheck } from './health.ts';
import { listPodEvents } from './pod-events.ts';
import { findStatus, hasExited, waitForPod } from './pod-status.ts';

/** Emits the events of one task, each once and in order. */
export interface TaskMonitor {
  /** Reports what the watch, or a pod that was just read, adds to the task's state. */
  sync(read?: { readonly pod: V1Pod | undefined }): Promise<void>;
}

/** Call it when the task's pod is in the watch, or should be. */
export function monitorTask(
  context: EngineContext,
  tracker: TaskTracker<KubernetesContext>,
  tracked: TrackedTask,
): TaskMonitor {
  const { task, env } = tracked;
  const signal = AbortSignal.any([tracked.ending.signal, tracked.closing]);
  const name = toPodName(context.home, task.spec.task);
  const emitted = new Set<string>();
  const emit = (event: ContainerTaskEvent) => signal.aborted || context.emit(env, event);
  const observe = async (container: string, fromStart: boolean) => {
    const { healthCheck } = getContainerDefinition(task, container);
    if (healthCheck !== undefined)
      watchHealth(context, tracked, container, healthCheck, signal).catch((error: unknown) => {
        if (!signal.aborted) tracker.fail(error);
      });
    await followOutput(context, tracked, container, fromStart);
  };
  const report = async (pod: V1Pod | undefined) => {
    if (signal.aborted || task.phase !== 'up') return;
    const events = listPodEvents(task, pod).filter((event) => {
      const key = `${event.type} ${'container' in event ? event.container : ''}`;
      const isNew = event.type === 'container-health' || !emitted.has(key);
      emitted.add(key);
      return isNew;
    });
    for (const event of events) emit(await completeEvent(context, task, event));
    for (const event of events)
      if (event.type === 'container-started') await observe(event.container, true);
  };
  const running = Object.keys(task.containers).filter(
    (container) => task.containers[container]?.status === 'running',
  );
  for (const container of running) tracker.track(tracked, observe(container, false));
  let queue: Promise<void> = Promise.resolve();
  return {
    sync(read) {
      const next = () => report(read === undefined ? context.pods.find(name) : read.pod);
      queue = queue.then(next, next); // The earlier caller has received the error.
      return queue;
    },
  };
}

async function followOutput(
  context: EngineContext,
  { task, closing: signal }: TrackedTask,
  container: string,
  fromStart: boolean,
): Promise<void> {
  const { cluster, onOutput } = context;
  if (onOutput === undefined) return;
  const onLine = (text: string) => onOutput({ task: task.spec.task, container, text });
  await cluster.followLog(locate(context, task, container), { fromStart, signal, onLine });
}

/**
 * Reports UNHEALTHY if a container is not ready by the end of its start period and retries, or stops
 * being ready, which takes as many failed probes as it has retries.
 */
async function watchHealth(
  context: EngineContext,
  { task, env }: TrackedTask,
  container: string,
  check: HealthCheck,
  signal: AbortSignal,
): Promise<void> {
  const of = locate(context, task, container);
  const isReady = (pod: V1Pod | undefined) => findStatus(pod, container)?.ready === true;
  const { healthStatus, startedAtMs } = getContainerState(task, container);
  const usedMs = Math.max(0, Date.now() - (startedAtMs ?? Date.now())); // by an earlier command
  let waitMs = healthStatus === 'HEALTHY' ? 0 : getUnhealthyAfterMs(check) - usedMs;
  // ECS counts each interval from the end of a check, so checks that time out take longer to fail.
  let extraMs = check.retries * check.timeoutMs;
  for (;;) {
    await waitForPod(context.pods, of.pod, isReady, signal, Math.max(0, waitMs));
    await waitForPod(context.pods, of.pod, (pod) => !isReady(pod), signal);
    const pod = context.pods.find(of.pod);
    if (signal.aborted || pod === undefined || hasExited(pod, container)) return;
    const health = await runHealthCheck(context.cluster, pod, of, check, signal);
    if (signal.aborted) return;
    if (health?.timedOut && extraMs > 0) {
      [waitMs, extraMs] = [extraMs, 0];
      continue;
    }
    if (health !== undefined && !isReady(context.pods.find(of.pod))) {
      const { status, output } = health;
      context.emit(env, {
        type: 'container-health',
        task: task.spec.task,
        container,
        status,
        output,
      });
    }
    if (health?.status === 'UNHEALTHY') await waitForPod(context.pods, of.pod, isReady, signal);
    waitMs = check.intervalMs * (health === undefined ? 1 : check.retries);
  }
}
