// CloudFormation refuses to update a stack in some statuses. The update is simulated nevertheless, for when it is free.

import { getMember, type JsonObject, UserError } from '../../base/common/index.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import type { Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import { findDeployedStack } from '../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { judgeResult } from '../../output/result/index.ts';
import { omitStacks } from './deploy-each-stack.ts';
import { checkRollback } from './rolled-back-stacks.ts';

const NOT_UPDATABLE = /_IN_PROGRESS$|^(DELETE|\w*ROLLBACK)_FAILED$/;

/** Gives each refused stack the outcome that it has now, and keeps the findings of its simulation. */
export function addRefusals(
  outcome: Outcome,
  targets: readonly StackTarget[],
  world: JsonObject,
  request: ResolvedDeploy,
): Outcome {
  const refusals = targets.flatMap((stack) => {
    const status = getMember(findDeployedStack(world, stack.stackName), 'status');
    const error = checkRollback(stack, world) ?? checkStatus(stack, String(status));
    return error ? buildRejectedOutcome(error, stack.stackName, request.seed ?? 0).result : [];
  });
  if (refusals.length === 0) return outcome;
  const { result } = outcome;
  const refused = refusals.flatMap(({ stacks }) => stacks);
  const isRefused = ({ stackName }: { readonly stackName: string }): boolean =>
    refused.some((one) => one.stackName === stackName);
  const judged = judgeResult({
    ...result,
    stacks: [...refused, ...omitStacks(result, result.stacks.filter(isRefused)).stacks],
    diagnosis: [
      ...refusals.flatMap(({ diagnosis }) => diagnosis),
      ...result.diagnosis.filter((one) => one.code !== 'STACK-BLOCKED' || !isRefused(one)),
    ],
  });
  return { ...outcome, result: judged };
}

function checkStatus({ stackName }: StackTarget, status: string): UserError | undefined {
  if (!NOT_UPDATABLE.test(status)) return undefined;
  const message = `Stack:${stackName} is in ${status} state and can not be updated.`;
  return new UserError('ValidationError', message, {
    hint: `Run "overcast-cfn explain ${stackName} --from-aws" for the cause and the command that frees the stack.`,
  });
}
