import type { V1Pod } from '@kubernetes/client-node';
import { SECOND_MS } from '../../../base/common/index.ts';
import type { TrackedTask } from '../../containers/index.ts';
import { ClusterError } from '../client/cluster.ts';
import type { EngineContext } from '../context.ts';
import { locate } from './exits.ts';
import { hasExited, waitForPod } from './pod-status.ts';
import { toTaskSelector } from './stop.ts';

/** How late a busy kubelet can be in reporting an exit. */
const REPORT_DELAY_MS = 15 * SECOND_MS;

/**
 * Reads a task's pod, because a watch that has silently lost its connection would confirm any task.
 * The status of a new container also proves little, so a command must reach it first.
 */
export async function readCurrentPod(
  context: EngineContext,
  tracked: TrackedTask,
): Promise<V1Pod | undefined> {
  const { cluster, pods } = context;
  const { task } = tracked;
  const signal = AbortSignal.any([tracked.ending.signal, tracked.closing]);
  const recent = task.spec.containers.filter(({ name, essential }) => {
    const startedAtMs = task.containers[name]?.startedAtMs ?? 0;
    return essential && Date.now() - startedAtMs < REPORT_DELAY_MS;
  });
  const confirmations = recent.map(async ({ name }) => {
    const of = locate(context, task, name);
    const limit = AbortSignal.timeout(REPORT_DELAY_MS);
    try {
      // Any exit code will do: the image need not have the program.
      await cluster.run(of, ['true'], { signal: AbortSignal.any([signal, limit]) });
    } catch (error) {
      if (signal.aborted || limit.aborted) return;
      if (!(error instanceof ClusterError)) throw error;
      const isOver = (pod: V1Pod | undefined) => pod === undefined || hasExited(pod, name);
      await waitForPod(pods, of.pod, isOver, signal, REPORT_DELAY_MS);
    }
  });
  await Promise.all(confirmations);
  return (await cluster.list('pods', toTaskSelector(tracked)))[0];
}
