import { UserError } from '../../../base/common/index.ts';
import type { ContainerReference } from '../backend.ts';

export function createStoppedError(of: ContainerReference): UserError {
  if ('server' in of) {
    const hint = 'Deploy a stack that uses it again.';
    return new UserError('NotAvailable', 'The database or cache has stopped', { hint });
  }
  const { task, container } = of;
  return new UserError('NotAvailable', `Container ${container} of task ${task} has stopped`, {
    hint: `Run "overcast-cfn logs ${task}" to see its output.`,
  });
}
