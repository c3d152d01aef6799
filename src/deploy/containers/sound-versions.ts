// Remembers the version of each service that works, so that a failed deployment can return to it.

import { type ServiceArn, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { planTask } from '../../runtime/containers/task-plan.ts';
import { findServiceStack, isStackStopped, type World } from '../../runtime/world/index.ts';
import { listStackServices, type StackService } from '../outcomes/stack-services.ts';
import { findLatestDeployment, listLatestTasks } from './latest-deployment.ts';
import { compareServices } from './outdated-services.ts';
import { hasEverWorked } from './watch-results.ts';

/**
 * Records the images of each service that works. Call this before the stack gets its new settings.
 *
 * @returns the services that have such a version, also if their stack is stopped
 */
export function keepSoundVersions(world: World, root: Stack): readonly StackService[] {
  const state = world.docker[toEnvironmentKey(root.place)];
  for (const service of listStackServices(world, root)) {
    const { deployment, isComplete } = findLatestDeployment(world, service);
    const [task] = listLatestTasks(world, service);
    if (!state || !task || !isComplete) continue;
    const lacking = [
      ...(task.dependencies?.unavailable ?? []).map(({ name }) => name),
      ...Object.values(task.local ?? {}).flatMap(
        ({ addressSettings = [], serverVariables, servers = [] }) => [
          ...addressSettings.map(({ digest }) => digest),
          ...(serverVariables ? servers.map(({ host }) => host) : []),
        ],
      ),
    ];
    const version = {
      deployment,
      taskDefinition: task.spec.taskDefinition,
      images: planTask(task).images,
      lacking: hasEverWorked(world, service) === false ? [] : lacking,
    };
    state.soundVersions = { ...state.soundVersions, [service.arn]: version };
  }
  return listStackServices(world, root).filter(({ arn }) => state?.soundVersions?.[arn]);
}

/** Records what each service runs, before `stop` ends its tasks. */
export function keepLastTasks(world: World, root: Stack): void {
  const state = world.docker[toEnvironmentKey(root.place)];
  for (const service of listStackServices(world, root)) {
    const [task] = listLatestTasks(world, service);
    if (state && task) state.lastTasks = { ...state.lastTasks, [service.arn]: task };
  }
}

/** Forgets the versions that nothing can return to, so that the next build removes their images. */
export function releaseSoundVersions(world: World, root: Stack): void {
  const {
    soundVersions = {},
    lastTasks = {},
    watchResults = {},
    crashes = {},
  } = world.docker[toEnvironmentKey(root.place)] ?? {};
  for (const arn of Object.keys(lastTasks))
    if (!isStackStopped(world, findServiceStack(world, arn as ServiceArn))) delete lastTasks[arn];
  const outdated = compareServices(world, root).map(({ arn }) => arn);
  for (const service of listStackServices(world, root))
    if (findLatestDeployment(world, service).isComplete && !outdated.includes(service.arn))
      delete soundVersions[service.arn];
  for (const records of [soundVersions, watchResults, crashes])
    for (const arn of Object.keys(records))
      if (!findServiceStack(world, arn as ServiceArn)) delete records[arn];
}
