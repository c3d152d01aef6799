// Finds the newest version of an ECS or App Runner service, and the tasks that run it.

import { findNextDeployment } from '../../aws/ecs/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import type { ContainerTask } from '../../runtime/containers/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import type { StackService } from '../outcomes/stack-services.ts';

export function findLatestDeployment(
  world: World,
  { stack, arn }: StackService,
): { readonly deployment: string; readonly isComplete: boolean } {
  const { ecs, apprunner } = getAccount(world, toEnvironmentKey(stack.place));
  const appRunner = apprunner?.services[arn];
  if (appRunner)
    return { deployment: appRunner.active.id, isComplete: appRunner.status === 'RUNNING' };
  const service = ecs.services[arn];
  if (service?.controller === 'CODE_DEPLOY') {
    const isAlone = service.deployments.every(({ status }) => status !== 'ACTIVE');
    const deployment = findNextDeployment(service)?.id ?? '';
    return { deployment, isComplete: isAlone && service.steadyEdges > 0 };
  }
  const { id = '', rolloutState } = service?.deployments[0] ?? {};
  return { deployment: id, isComplete: rolloutState === 'COMPLETED' };
}

/** For a stopped stack, lists a task that it ran. */
export function listLatestTasks(world: World, service: StackService): readonly ContainerTask[] {
  const { deployment } = findLatestDeployment(world, service);
  const { tasks, lastTasks } = world.docker[toEnvironmentKey(service.stack.place)] ?? {};
  const all = Object.values<ContainerTask>({ ...tasks, ...lastTasks }).filter(
    ({ spec }) => spec.owner === service.arn && spec.labels['deployment'] === deployment,
  );
  const staying = all.filter(({ phase }) => phase !== 'ending');
  return staying.length > 0 ? staying : all;
}
