// Runs the tasks of custom resources before the services of their stacks start, as a deployment does.

import { findTaskDefinition } from '../../../aws/ecs/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import {
  type LocalSettings,
  type LogicalId,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import { findPreStartDefinition } from '../../../runtime/loop/pre-start-tasks.ts';
import type { World } from '../../../runtime/world/index.ts';
import { createEcsContext } from '../../../runtime/world/index.ts';
import { awaitStatedTask, startStatedTask } from '../../handlers/one-off-tasks.ts';
import { mayRunTask, readSdkCall } from '../../handlers/stated-runs.ts';
import type { StackService } from '../../outcomes/stack-services.ts';
import type { Session } from '../../workspace/transaction.ts';
import type { ContainerRunner } from '../stack-waiter.ts';
import type { PlannedStart, TaskStart } from '../task-start.ts';

export interface StatedStart {
  readonly service: Pick<StackService, 'stack' | 'logicalId'>;
  readonly task: Pick<TaskStart, 'containers' | 'taskDefinition'>;
  readonly request: JsonObject;
}

export function listStatedStarts(
  world: World,
  starts: readonly PlannedStart[],
): readonly StatedStart[] {
  return [...new Set(starts.map(({ service }) => service.stack))].flatMap((stack) =>
    Object.values(stack.resources)
      .filter(mayRunTask)
      .flatMap(({ logicalId, properties }) => {
        const request = readSdkCall(properties['Create']);
        const context = createEcsContext(world, toEnvironmentKey(stack.place));
        const definition =
          request && findTaskDefinition(context, String(request['taskDefinition']));
        if (!request || !definition || definition.assumed) return [];
        const task = {
          taskDefinition: definition.arn,
          containers: definition.containerDefinitions,
        };
        return { service: { stack, logicalId }, task, request };
      }),
  );
}

/** Lists the task definitions that the configuration runs before containers, which need their images too. */
export function listPreStartDefinitions(
  world: World,
  [first]: readonly PlannedStart[],
  local: LocalSettings | undefined,
): readonly StatedStart[] {
  return (local?.needs ?? []).flatMap(({ kind, resource }) => {
    const found =
      kind === 'task' &&
      first &&
      findPreStartDefinition(world, toEnvironmentKey(first.service.stack.place), resource, local);
    if (!found) return [];
    const { stack, logicalId, definition } = found;
    const task = { taskDefinition: definition.arn, containers: definition.containerDefinitions };
    return { service: { stack, logicalId: logicalId as LogicalId }, task, request: {} };
  });
}

export async function runStatedStarts(
  session: Session,
  starts: readonly StatedStart[],
  runner: ContainerRunner,
): Promise<void> {
  for (const {
    service: { stack, logicalId },
    request,
  } of starts) {
    const { world, until, note, isCutOff } = await runner.createWaiter(session, stack);
    if (isCutOff()) return;
    note?.(`Running the task of ${logicalId} in stack ${stack.stackName}`);
    await until(() => true); // The world's clock has stood still during the builds.
    const task = startStatedTask(world, stack, logicalId, request);
    const sinceMs = world.nowMs;
    if (task) await until(() => awaitStatedTask(task, world.nowMs - sinceMs));
  }
}
