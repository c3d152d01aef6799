import { snapshotInstances } from '../../aws/apprunner/index.ts';
import { snapshotTasks } from '../../aws/ecs/index.ts';
import type { EnvironmentKey } from '../../base/common/index.ts';
import { createRecord } from '../../base/events/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { createSimulationContext } from '../../runtime/backends/simulation/connection.ts';
import { adoptTask } from '../../runtime/simulated/index.ts';
import {
  createEcsContext,
  forkWorld,
  listRootStacks,
  type ObservedImages,
  setStackStopped,
  type World,
} from '../../runtime/world/index.ts';
import { addRunningInstances } from '../seeding/capacity-controller.ts';
import { ensureEnvironment } from '../workspace/environments.ts';

/**
 * Copies a world. The containers of a real-time world become simulated tasks.
 *
 * @param seen - How the images behaved in containers
 */
export function forkAsSimulatedWorld(world: World, seen?: ObservedImages): World {
  if (seen === undefined && !isRealTime(world)) return forkWorld(world);
  const { cluster, ...forked } = forkWorld(world);
  const copy: World = {
    ...forked,
    kind: 'simulation',
    home: null,
    docker: {},
    simulated: {},
    record: createRecord(),
    seen: seen ?? { byDefinition: {}, byStack: {} },
  };
  for (const key of Object.keys(copy.accounts) as EnvironmentKey[]) {
    const { apprunner, ecs } = ensureEnvironment(copy, key);
    for (const service of Object.values(ecs.services)) {
      delete service.awaitsService;
      delete service.excusedUntilMs;
    }
    if (isRealTime(world)) addRunningInstances(copy, key);
    const context = createSimulationContext(copy, key);
    const tasks = [...snapshotTasks(createEcsContext(copy, key)), ...snapshotInstances(apprunner)];
    for (const task of tasks) adoptTask(context, task);
  }
  for (const stack of listRootStacks(copy)) setStackStopped(copy, stack, false);
  return copy;
}
