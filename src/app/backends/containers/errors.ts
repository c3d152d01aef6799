import { UserError } from '../../../base/index.ts';
import type { ContainerReference } from '../backend.ts';

export function createStoppedError({ task, container }: ContainerReference): UserError {
  return new UserError('NotAvailable', `Container ${container} of task ${task} has stopped`, {
    hint: `Run "overcast-cfn logs ${task}" to see its output.`,
  });
}
