import { asText, type TaskId } from '../../../base/common/index.ts';
import { findProfileRole, getIamSnapshot } from '../../iam/index.ts';
import type { EcsContext } from '../context.ts';
import { findContainerInstance } from '../instances/task-placement.ts';
import { getEffectiveDefinition } from './task-overrides.ts';

/** Returns the task role, or else the role of the task's instance, as a name or an ARN. */
export function findCredentialsRole(
  { state, account, env }: EcsContext,
  id: TaskId,
): string | undefined {
  const task = state.tasks[id];
  if (task === undefined) return undefined;
  const role = asText(getEffectiveDefinition(state, task).request['taskRoleArn']);
  const instance = findContainerInstance(state, task.cluster, task.placement.instance);
  const profile = instance?.agentSide?.instanceProfile;
  return role ?? (profile ? findProfileRole(getIamSnapshot(account, env), profile) : undefined);
}
