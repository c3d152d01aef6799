// CloudFormation cannot update a stack in ROLLBACK_COMPLETE. The CDK CLI deletes it and creates it
// again, whereas the AWS CLI and the SAM CLI fail.

import { type JsonObject, quoteShellWord, toStrings, UserError } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';

/** Returns CloudFormation's error if the command that deploys the stack is known to get it. */
export function checkRollback(stack: StackTarget, world: JsonObject): UserError | undefined {
  const { stackName, deployScript } = stack;
  if (!isBlocked(stack, world) || deployScript === undefined) return undefined;
  const message = `Stack:${stackName} is in ROLLBACK_COMPLETE state and can not be updated.`;
  return new UserError('ValidationError', message, {
    hint: `The command in ${deployScript} does not replace a stack whose creation failed. ${adviseDeletion(stack)}`,
  });
}

export function warnOfRollback(stack: StackTarget, world: JsonObject): StackTarget {
  if (!isBlocked(stack, world)) return stack;
  const { stackName, annotations = [] } = stack;
  const warning: Finding = {
    code: 'STACK-BLOCKED',
    severity: 'warning',
    stackName,
    logicalId: null,
    title: `Stack ${stackName} is in ROLLBACK_COMPLETE, and must be deleted before it is deployed`,
    where: null,
    evidence: [],
    hint: `It is checked as a new stack. The AWS CLI and the SAM CLI do not delete it. ${adviseDeletion(stack)}`,
  };
  return { ...stack, annotations: [...annotations, warning] };
}

function isBlocked({ stackName, fromAssembly }: StackTarget, world: JsonObject): boolean {
  return !fromAssembly && toStrings(world['rolled_back']).includes(stackName);
}

/** Another account can have a healthy stack of the same name. */
function adviseDeletion({ stackName, place }: StackTarget): string {
  return `The rollback has deleted its resources, except those that it retained. To delete the stack, run this with credentials for account ${place.accountId}: aws cloudformation delete-stack --stack-name ${quoteShellWord(stackName)} --region ${place.region}`;
}
