import { diagnosePostUpdateFailure } from '../../analysis/diagnosis/index.ts';
import { createEcs } from '../../aws/ecs/index.ts';
import { getTargetHealthCheck } from '../../aws/elbv2/index.ts';
import {
  addMs,
  isEcsServiceType,
  type LogicalId,
  MINUTE_MS,
  type ServiceArn,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { FailureCause } from '../../base/events/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { createEcsContext, forkWorld, type World } from '../../runtime/world/index.ts';
import { getCurrentServices } from '../outcomes/diagnosis-context.ts';
import { diagnoseOutages } from '../outcomes/findings.ts';
import { listLiveMembers, type StackMember } from '../outcomes/stack-results.ts';
import { createUnsavedSession } from '../workspace/transaction.ts';
import type { ControllerConfig } from './controllers.ts';
import { createForkContext, runWorld } from './run-world.ts';

/** Long enough for repeated task failures under typical health check intervals. */
const MIN_OBSERVATION_MS = 15 * MINUTE_MS;

/** Unhealthy cycles to allow for the slowest target group. Three identical failures are a hang. */
const ROUNDS = 4;

/** A service that goes down after the update and is not expected to recover. */
export interface LateOutage {
  readonly logicalId: LogicalId;
  readonly cause: FailureCause;
}

/**
 * Advances a forked world to find services that an update breaks later. CloudFormation does not
 * recheck a service when its health check, security group or instances change.
 */
export async function findPostDeploymentProblems(
  world: World,
  config: ControllerConfig,
  updated: Stack,
): Promise<readonly Finding[]> {
  const services = listLiveMembers(world, updated).flatMap((member) =>
    getCurrentServices(world, member.stack),
  );
  if (services.length === 0) return [];
  const forked = forkWorld(world);
  const stack = forked.engine.stacks[updated.stackId];
  const members = stack === undefined ? [] : listLiveMembers(forked, stack);
  await observeServices(forked, config, members);
  return members.flatMap((member) =>
    diagnoseOutages(
      member.stack,
      forked,
      findOutages(forked, member.stack),
      diagnosePostUpdateFailure,
    ),
  );
}

/** Advances a forked world until the failures of the stacks' services would have repeated. */
export async function observeServices(
  forked: World,
  config: ControllerConfig,
  members: readonly StackMember[],
): Promise<void> {
  const untilMs = addMs(
    forked.nowMs,
    Math.max(MIN_OBSERVATION_MS, ROUNDS * getSlowestCheckMs(forked, members)),
  );
  const stabilizing = { ...config.stabilizing, giveUpOn: 'likely' } as const;
  await runWorld(
    createUnsavedSession(forked),
    createForkContext({ ...config, stabilizing }),
    () => forked.nowMs >= untilMs,
    () => undefined,
    () => untilMs,
  );
}

/** Returns the longest time a target group needs to mark a task unhealthy. */
function getSlowestCheckMs({ accounts }: World, members: readonly StackMember[]): number {
  const durations = members.flatMap(({ stack: { resources, place } }) =>
    Object.values(resources).map(({ type, physicalId }) => {
      const store = accounts[toEnvironmentKey(place)]?.other;
      if (type !== TARGET_GROUP || physicalId === null || store === undefined) return 0;
      const { intervalMs, timeoutMs, unhealthyThreshold } = getTargetHealthCheck(store, physicalId);
      return unhealthyThreshold * (intervalMs + timeoutMs);
    }),
  );
  return Math.max(0, ...durations);
}

const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';

export function findOutages(forked: World, { resources, place }: Stack): readonly LateOutage[] {
  const ecs = createEcs(createEcsContext(forked, toEnvironmentKey(place)));
  return Object.values(resources).flatMap(({ type, logicalId, physicalId }) => {
    const service = physicalId as ServiceArn;
    const watched = isEcsServiceType(type) ? ecs.getCurrentRollout(service) : undefined;
    const rollout = watched && ecs.getRolloutStatus(watched);
    const hang = rollout?.hang();
    if (rollout === undefined || hang === undefined) return [];
    ecs.recordEnd(service);
    return [{ logicalId, cause: { ...rollout.reason(), limit: 'default' as const, hang } }];
  });
}
