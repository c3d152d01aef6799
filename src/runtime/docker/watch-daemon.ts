import type { TaskId } from '../../base/common/index.ts';
import { LABEL, type TaskTracker, type TrackedTask, toContainerName } from '../containers/index.ts';
import { inspectContainer } from './client/containers.ts';
import { watchContainers } from './client/events.ts';
import type { DockerContext } from './context.ts';
import { checkPauseContainer, emitExit, emitHealth, inspectHealth } from './tasks/events.ts';
import { findHalt } from './tasks/halts.ts';

/** Forwards container exits and health changes until the tracker closes. */
export async function watchDaemon(tracker: TaskTracker<DockerContext>): Promise<void> {
  const { context, closing } = tracker;
  const stop = await watchContainers(context.daemon, context.home.id, {
    onEnd(labels, end) {
      const tracked = tracker.find(labels[LABEL.task] as TaskId);
      const container = labels[LABEL.container] ?? '';
      if (tracked === undefined) return;
      if (container === '') tracker.track(tracked, checkPauseContainer(context, tracked));
      else tracker.track(tracked, emitExit(context, tracked, container, end));
    },
    onHealth(labels) {
      const tracked = tracker.find(labels[LABEL.task] as TaskId);
      const container = labels[LABEL.container] ?? '';
      if (tracked !== undefined) tracker.track(tracked, inspectHealth(context, tracked, container));
    },
    onClosed: () => void reconnect(tracker).catch(tracker.fail),
  });
  if (closing.aborted) return stop(); // closed while subscribing
  closing.addEventListener('abort', stop, { once: true });
}

/** Resubscribes after the event stream breaks, then catches up on missed events. */
async function reconnect(tracker: TaskTracker<DockerContext>): Promise<void> {
  if (!tracker.isOpen()) return;
  await tracker.context.daemon.docker.ping();
  await watchDaemon(tracker);
  for (const tracked of tracker.all()) await syncContainers(tracker, tracked);
}

/**
 * Reports missed exits and current health. A container exit takes precedence over the loss of the
 * pause container.
 */
export async function syncContainers(
  tracker: TaskTracker<DockerContext>,
  tracked: TrackedTask,
): Promise<void> {
  const { context } = tracker;
  const halt = tracked.task.phase === 'up' && (await findHalt(context, tracked.task));
  if (halt) return context.emit(tracked.env, halt);
  let hasExited = false;
  for (const [container, { status }] of Object.entries(tracked.task.containers)) {
    const isStarting = status === 'starting' && tracked.starts.has(container);
    if (isStarting) tracker.track(tracked, emitExit(context, tracked, container)); // awaits the start
    if (status !== 'running') continue;
    const name = toContainerName(context.home, tracked.task.spec.task, container);
    const inspected = await inspectContainer(context.daemon, name);
    if (inspected?.isRunning === true) {
      emitHealth(context, tracked, container, inspected);
      continue;
    }
    hasExited = true;
    tracker.track(tracked, emitExit(context, tracked, container));
  }
  if (!hasExited) tracker.track(tracked, checkPauseContainer(context, tracked));
}
