// A failure of this machine says nothing about AWS, so its rollback must not block the next try.

import { toEnvironmentKey } from '../../base/common/index.ts';
import { type ContainerView, isLocalProblem } from '../../base/events/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { findContainerKey } from '../../input/images/index.ts';
import type { World } from '../../runtime/world/index.ts';
import {
  getAccount,
  getAwsState,
  getStackSettings,
  toDockerfileKey,
} from '../../runtime/world/index.ts';

const ROLLING_BACK = /^(UPDATE_)?ROLLBACK_/;

/**
 * Whether a stack deletes what an operation has created, because a service failed for a local
 * problem, in its `preStart`, or with a Dockerfile that was only guessed. So does a stack whose
 * faults were waived, because its creation on AWS would not have come as far.
 */
export function hasFailedLocally(world: World, stack: Stack): boolean {
  const { home, engine, record } = world;
  const root = engine.stacks[stack.rootId ?? stack.stackId];
  if (home === null || !root?.operation || !ROLLING_BACK.test(root.status)) return false;
  const stackIds = listStackTree(engine, root).map(({ stackId }) => stackId);
  const settings = getStackSettings(world, root);
  if (getAwsState(settings)?.waived) return true;
  const { profiles, containers: { built } = {} } = settings ?? {};
  const isGuessed = ({ name, image }: ContainerView): boolean => {
    const key = findContainerKey(profiles, name, image);
    if (key === undefined) return false;
    return profiles?.[key]?.match === 'guessed' && built?.[toDockerfileKey(key)] !== undefined;
  };
  const { tasks, stoppedTasks } = getAccount(world, toEnvironmentKey(root.place)).ecs;
  const excused = Object.values({ ...tasks, ...stoppedTasks }).flatMap(({ service, containers }) =>
    containers.some((one) => one.isPreStart || isGuessed(one)) ? [String(service)] : [],
  );
  return record.entries.some(
    (event) =>
      event.type === 'stack-resource' &&
      event.cause !== undefined &&
      stackIds.includes(event.stackId) &&
      (isLocalProblem(record, event.physicalId, event.cause.reason) ||
        excused.includes(event.physicalId)),
  );
}
