import type { ServiceArn } from '../../../base/common/index.ts';
import { countRunning, type EcsState, type TaskBounds } from '../model.ts';
import { computeTaskBounds } from './bounds.ts';

export interface RolloutTasks {
  /** RUNNING tasks, healthy or not. */
  readonly running: number;
  /** RUNNING tasks that have settled or passed their health checks. */
  readonly counting: number;
  readonly stopping: number;
}

export interface RolloutCounts {
  readonly bounds: TaskBounds;
  readonly deployments: { readonly [id: string]: RolloutTasks };
}

/** Returns undefined for an unknown service. */
export function getRolloutCounts(state: EcsState, arn: ServiceArn): RolloutCounts | undefined {
  const service = state.services[arn];
  if (service === undefined) return undefined;
  const deployments = service.deployments.map(({ id, counts }) => [
    id,
    {
      running: countRunning(counts),
      counting: counts.counting,
      stopping: counts.stopping,
    },
  ]);
  return {
    bounds: computeTaskBounds(service.desiredCount, service.configuration),
    deployments: Object.fromEntries(deployments),
  };
}
