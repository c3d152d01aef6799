// Finds the task definitions that run before the containers of a service.

import { LOCAL_STARTER, type TaskDefinition } from '../../aws/ecs/index.ts';
import type { LocalSettings } from '../../base/common/index.ts';
import {
  computeDigest,
  type EnvironmentKey,
  type TaskDefinitionArn,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { ContainerTask } from '../containers/state.ts';
import { planTask } from '../containers/task-plan.ts';
import { getAccount, type World } from '../world/index.ts';
import { listNamedResources } from './named-resources.ts';
import { getLatestOptions } from './task-images.ts';

export interface PreStartDefinition {
  readonly stack: Stack;
  readonly logicalId: string;
  readonly definition: TaskDefinition;
}

/** Returns undefined unless exactly one deployed task definition has the name. */
export function findPreStartDefinition(
  world: World,
  env: EnvironmentKey,
  resource: string,
  local: LocalSettings | undefined,
): PreStartDefinition | undefined {
  const [found, other] = listNamedResources(
    [world],
    env,
    { kind: 'task', resource },
    local?.templates,
  );
  const definition =
    found && getAccount(world, env).ecs.taskDefinitions[found.id as TaskDefinitionArn];
  return definition && !other ? { ...found, definition } : undefined;
}

/** Returns the `startedBy` of a `preStart` task. A task that has it ends with its stack. */
export function toPreStartStarter({ stackId }: Stack, logicalId: string): string {
  return `${LOCAL_STARTER}${stackId.slice(-12)}/${logicalId}`;
}

/** Identifies the revisions and images of the `preStart` tasks of a task. Empty if it has none. */
export function digestPreStartTasks(
  world: World,
  { spec, local: containers = {} }: Pick<ContainerTask, 'spec' | 'local'>,
  local: LocalSettings | undefined,
): string {
  const [, , , region, accountId] = spec.taskDefinition.split(':');
  const plans = Object.values(containers).flatMap(({ preStart }) => {
    const found =
      preStart?.task &&
      findPreStartDefinition(
        world,
        `${accountId}/${region}` as EnvironmentKey,
        preStart.task,
        local,
      );
    if (!found || spec.owner === null) return [];
    const { arn: taskDefinition, containerDefinitions } = found.definition;
    const own = { ...spec, owner: null, taskDefinition, containers: containerDefinitions };
    const { images } = planTask({ spec: own, owner: getLatestOptions(world, found.stack, own) });
    return { taskDefinition, images };
  });
  return plans.length === 0 ? '' : computeDigest('sha256', JSON.stringify(plans));
}
