/** Answers questions about a Docker task, which is an ECS task or an App Runner instance. */
import { findInstanceConnections, findInstanceRole } from '../../aws/apprunner/index.ts';
import {
  type EcsContext,
  findTaskConnections,
  indexEndpoints,
  listReferencedNames,
  listTaskNames,
  type TaskConnection,
  type TaskName,
} from '../../aws/ecs/index.ts';
import type { WorkloadSpec } from '../../aws/task-runtime/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import type { World } from '../world/index.ts';

/** Such a workload has no ECS task metadata. */
export function isAppRunnerInstance({ owner }: WorkloadSpec): boolean {
  return owner?.split(':')[2] === 'apprunner';
}

function getAppRunnerState({ accounts }: World, { env }: EcsContext) {
  return accounts[toEnvironmentKey(env)]?.apprunner;
}

export function findAppRunnerRole(
  world: World,
  ecs: EcsContext,
  { task }: WorkloadSpec,
): string | undefined {
  return findInstanceRole(getAppRunnerState(world, ecs), task);
}

export function listConnections(
  world: World,
  ecs: EcsContext,
  { task }: WorkloadSpec,
): readonly TaskConnection[] {
  return (
    findInstanceConnections(getAppRunnerState(world, ecs), ecs, task) ??
    findTaskConnections(ecs, task)
  );
}

export function listNames(
  world: World,
  ecs: EcsContext,
  spec: WorkloadSpec,
  index = indexEndpoints(ecs),
): readonly TaskName[] {
  return isAppRunnerInstance(spec)
    ? listReferencedNames(listConnections(world, ecs, spec))
    : listTaskNames(ecs, index, spec.task);
}
