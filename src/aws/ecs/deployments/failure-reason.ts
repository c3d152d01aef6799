import type { FailureDetail } from '../../../base/common/index.ts';
import type { DeploymentState, ServiceState } from '../model.ts';

const RANKS = [1, 2, 3, 4, 5] as const;

/**
 * Selects `failure.reason` for a deployment (decisions.md#failure-reason), in this order:
 *
 * 1. A pending or failed hook. The service event does not name the hook (ECS rule 5.31).
 * 2. The latest event of the best rank. A pull error explains more than the later "unable to
 * consistently start tasks".
 * 3. The `rolloutStateReason` of a FAILED deployment.
 * 4. The task counts.
 */
export function selectFailureReason(
  service: ServiceState,
  deployment: DeploymentState | undefined,
): FailureReason {
  const [pendingHook] = deployment?.lifecycle?.pending ?? [];
  if (deployment?.lifecycle && pendingHook !== undefined) {
    const hook =
      pendingHook.targetType === 'PAUSE' ? 'ContinueServiceDeployment' : pendingHook.targetArn;
    const reason = `service ${service.name} is waiting at ${deployment.lifecycle.stage} for ${hook}`;
    return { reason, source: 'handler' };
  }
  if (deployment?.endedBy === 'hook' && deployment.rolloutStateReason !== null) {
    return { reason: deployment.rolloutStateReason, source: 'rollout-state' };
  }
  for (const rank of RANKS) {
    const reason = deployment?.reasons[rank];
    const detail = deployment?.reasonDetails?.[rank];
    if (reason !== undefined) return { reason, source: 'service-event', ...(detail && { detail }) };
  }
  if (deployment?.rolloutState === 'FAILED' && deployment.rolloutStateReason !== null) {
    return { reason: deployment.rolloutStateReason, source: 'rollout-state' };
  }
  const { starting = 0, running = 0, counting = 0 } = deployment?.counts ?? {};
  const reason =
    `service ${service.name} has ${running + counting} of ${service.desiredCount} desired tasks ` +
    `running, ${starting} pending and ${deployment?.failedTasks ?? 0} failed`;
  return { reason, source: 'handler' };
}

export interface FailureReason {
  readonly reason: string;
  readonly source: 'service-event' | 'rollout-state' | 'handler';
  readonly detail?: FailureDetail;
}
