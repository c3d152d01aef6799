import type { Ecs, Hang } from '../../../aws/ecs/index.ts';
import type { DeploymentId, JsonObject, ServiceArn } from '../../../base/common/index.ts';
import { parseWatchedRollout } from './service.ts';

/** A service or task set that a handler waits for. */
interface ServiceWait {
  readonly service: ServiceArn;
  /** Whether the wait has ended, although the handler has not polled yet. */
  readonly isOver: boolean;
  hang(): Hang | undefined;
}

const STABILIZING_TYPES: ReadonlySet<string> = new Set([
  'AWS::ECS::Daemon',
  'AWS::ECS::Service',
  'AWS::ECS::ExpressGatewayService',
  'AWS::ECS::TaskSet',
]);

/** Returns undefined unless the handler waits for a service or task set. */
export function findServiceWait(
  ecs: Ecs,
  type: string,
  callbackContext: JsonObject | null,
): ServiceWait | undefined {
  const watched = STABILIZING_TYPES.has(type) ? parseWatchedRollout(callbackContext) : undefined;
  if (watched === undefined) return undefined;
  const { service } = watched;
  const taskSet = callbackContext?.['taskSet'];
  const status =
    taskSet === undefined
      ? ecs.getRolloutStatus(watched)
      : ecs.getTaskSetStatus(service, String(taskSet) as DeploymentId);
  const isOver = status.state === 'steady' || status.state === 'failed';
  return { service, isOver, hang: () => status.hang() };
}
