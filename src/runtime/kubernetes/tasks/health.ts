import type { V1Pod } from '@kubernetes/client-node';
import type { HealthCheck } from '../../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../../base/common/index.ts';
import type { ContainerHealth } from '../../containers/index.ts';
import { type Cluster, ClusterError, type PodContainer } from '../client/cluster.ts';
import { readProbeCommand } from '../pods/process.ts';

/** The time that a command needs to get through the API server and the kubelet. */
const EXEC_ALLOWANCE_MS = 5 * SECOND_MS;
/** As with Docker. */
const OUTPUT_LENGTH = 4_096;

/** Returns when ECS gives up on a container that has never passed its check (ECS rule 6.72). */
export function getUnhealthyAfterMs({ startPeriodMs, retries, intervalMs }: HealthCheck): number {
  return startPeriodMs + retries * intervalMs;
}

/**
 * Runs a container's readiness probe once, because a pod's status has neither the probe's output nor
 * its count of failures. Returns undefined if the container cannot be reached.
 */
export async function runHealthCheck(
  cluster: Cluster,
  pod: V1Pod,
  of: PodContainer,
  { timeoutMs }: HealthCheck,
  signal: AbortSignal,
): Promise<(ContainerHealth & { readonly timedOut?: true }) | undefined> {
  const command = readProbeCommand(pod.spec?.containers.find(({ name }) => name === of.container));
  if (command === undefined) return undefined;
  const run = async (words: readonly string[], limitMs: number) => {
    const limit = AbortSignal.timeout(limitMs);
    try {
      return await cluster.run(of, words, { signal: AbortSignal.any([signal, limit]) });
    } catch (error) {
      if (limit.aborted) return 'timeout';
      if (signal.aborted || error instanceof ClusterError) return undefined; // The watch shows why.
      throw error;
    }
  };
  const startedMs = performance.now();
  const result = await run(command, timeoutMs + EXEC_ALLOWANCE_MS);
  if (result === undefined) return undefined;
  const tookMs = performance.now() - startedMs;
  if (result !== 'timeout') {
    const output = result.lines.join('\n').slice(0, OUTPUT_LENGTH);
    if (result.exitCode !== 0) return { status: 'UNHEALTHY', output };
    if (tookMs <= timeoutMs) return { status: 'HEALTHY', output };
  }
  // A slow or lost node looks like a slow check. A command that ends at once tells them apart.
  const controlMs = performance.now();
  if (typeof (await run(['true'], EXEC_ALLOWANCE_MS)) !== 'object') return undefined;
  if (result !== 'timeout' && tookMs - (performance.now() - controlMs) <= timeoutMs)
    return undefined;
  const output = `Health check exceeded timeout (${timeoutMs / SECOND_MS}s)`;
  return { status: 'UNHEALTHY', output, timedOut: true };
}
