import type { JsonObject } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { isSpecified } from './request-values.ts';
import { runsOnFargate } from './service-rules-capacity.ts';

/**
 * ECS Exec on Fargate needs a task role; on EC2 it can use the instance role (ECS rule 1.101).
 * Permissions are checked only when a command runs.
 */
export function validateExecuteCommand(
  request: JsonObject,
  definition: JsonObject,
  verb: 'created' | 'updated',
): readonly EcsRequestError[] {
  const needsTaskRole =
    String(request['enableExecuteCommand']) === 'true' && runsOnFargate(request);
  return errorIf(
    needsTaskRole && !isSpecified(definition['taskRoleArn']),
    `The service couldn't be ${verb} because a valid taskRoleArn is not being used. Specify a valid task role in your task definition and try again.`,
    ['enableExecuteCommand'],
    'ECS Exec requires a task role. Set TaskRoleArn on the task definition to a role that allows ssmmessages:*.',
  );
}
