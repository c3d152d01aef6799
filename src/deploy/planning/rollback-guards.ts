import { UserError } from '../../base/common/index.ts';
import { canRollBack, type Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { groupSkippedResources, type SkippedResources } from './skipped-resources.ts';

const CAN_ROLL_BACK = /^(CREATE|UPDATE)_FAILED$/;

/**
 * Returns the operation that RollbackStack starts. A stack whose creation and retry both failed is
 * deleted (CloudFormation rule L7).
 */
export function chooseRollback(stack: Stack): 'rollback' | 'delete' {
  if (CAN_ROLL_BACK.test(stack.status)) {
    return stack.status === 'CREATE_FAILED' || canRollBack(stack) ? 'rollback' : 'delete';
  }
  const message =
    'RollbackStack can only be called on any of the [UPDATE_FAILED, CREATE_FAILED] statuses.';
  throw createStatusError(message, stack);
}

export function validateContinueRollback(
  world: World,
  stack: Stack,
  skip: readonly string[],
): void {
  if (stack.status !== 'UPDATE_ROLLBACK_FAILED') {
    throw createStatusError(
      'RollbackUpdatedStack cannot be called from current stack status',
      stack,
    );
  }
  for (const skipped of groupSkippedResources(world, stack, skip)) validateSkipped(skipped);
}

/** CloudFormation's error for a stack in the wrong status (rule T47). */
function createStatusError(message: string, { stackName, status }: Stack): UserError {
  return new UserError('ValidationError', message, {
    hint: `Stack ${stackName} is in ${status}. ${suggestCommand(stackName, status)}`,
  });
}

function suggestCommand(stackName: string, status: Stack['status']): string {
  if (status === 'UPDATE_ROLLBACK_FAILED')
    return `Run "overcast-cfn continue-rollback ${stackName}".`;
  if (CAN_ROLL_BACK.test(status)) return `Run "overcast-cfn rollback ${stackName}".`;
  return 'There is nothing to roll back.';
}

/** Only resources that the rollback failed to restore can be skipped (CloudFormation rule L39). */
function validateSkipped({ stack: { resources }, logicalIds }: SkippedResources): void {
  const invalid = logicalIds.filter((id) => resources[id]?.status !== 'UPDATE_FAILED');
  if (invalid.length === 0) return;
  const failed = Object.values(resources).filter(({ status }) => status === 'UPDATE_FAILED');
  throw new UserError(
    'ValidationError',
    `The following resources to skip are not in the UPDATE_FAILED state: [${invalid.join(', ')}]`,
    {
      hint: `Choose from the failed resources: ${failed.map(({ logicalId }) => logicalId).join(', ') || 'none'}.`,
    },
  );
}
