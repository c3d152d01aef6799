// A `preStart` belongs to the command that started it. Otherwise, it would write beside its successor.

import type { TaskState } from '../../../aws/ecs/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { type ContainerTask, haltTask } from '../../containers/index.ts';
import { type DockerContext, killPreStartContainers } from '../../docker/index.ts';
import { toPreStartStarter } from '../../loop/pre-start-tasks.ts';
import type { World } from '../../world/index.ts';
import { createStepContext } from '../containers/connection.ts';

/**
 * Ends every `preStart` that runs, and the tasks that wait for one. The next command that runs their
 * service starts both again, with its own settings.
 *
 * @returns whether the world has changed
 */
export async function endPreStarts(context: DockerContext, world: World): Promise<boolean> {
  const starters = listStarters(world);
  const isPreStartTask = (task: TaskState | undefined): boolean =>
    starters.includes(task?.standalone?.startedBy ?? '');
  const abandoned = (Object.keys(world.docker) as EnvironmentKey[]).flatMap((env) => {
    const step = createStepContext(world, env, () => undefined);
    const tasks = Object.values(step.state.tasks).filter(
      (task) =>
        awaitsPreStart(task) || isPreStartTask(world.accounts[env]?.ecs.tasks[task.spec.task]),
    );
    for (const task of tasks) haltTask(step, task, 'The command ended during its preStart');
    return tasks;
  });
  await killPreStartContainers(context, abandoned);
  return abandoned.length > 0;
}

function listStarters({ engine }: World): readonly string[] {
  return Object.values(engine.stacks).flatMap((stack) =>
    Object.values(stack.resources).flatMap(({ type, logicalId }) =>
      type === 'AWS::ECS::TaskDefinition' ? toPreStartStarter(stack, logicalId) : [],
    ),
  );
}

function awaitsPreStart({ spec, local, containers }: ContainerTask): boolean {
  return (
    spec.owner !== null &&
    Object.entries(containers).some(
      ([name, { startedAtMs }]) => startedAtMs === null && local?.[name]?.preStart !== undefined,
    )
  );
}
