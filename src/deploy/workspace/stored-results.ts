import { MASK, type StackId } from '../../base/common/index.ts';
import {
  judgeResult,
  type ResultDocument,
  reviewChecklist,
  type StackResult,
} from '../../output/result/index.ts';
import { getLatestOperation, listAllStacks } from '../../runtime/world/index.ts';
import { maskForStorage } from '../masking/masked-call.ts';
import type { Outcome } from '../requests/index.ts';
import type { Transaction } from './transaction.ts';

/** Saves each stack's result for `explain`, which otherwise rebuilds it from the record. */
export function saveResults(
  tx: Transaction,
  outcome: Outcome,
  command?: readonly string[],
  undeclared: readonly string[] = [],
): Outcome {
  const result = {
    ...outcome.result,
    ...(outcome.result.checklist && { checklist: reviewChecklist(outcome.result) }),
  };
  // The proof describes the whole command, and its next step depends on the state at that time.
  const { proof: _, ...saved } = result;
  for (const member of result.stacks) {
    // Nested stacks are saved with their root. A forced deployment replaces the last operation's result.
    if (member.parent !== null || (member.startedAt === null && !member.forcedDeployments))
      continue;
    const stack = tx.worlds
      .map(({ engine }) => engine.stacks[member.stackId as StackId])
      .find((found) => found !== undefined);
    const operation = stack && getLatestOperation(stack);
    if (operation === undefined) continue;
    const args = command?.map((arg) => maskArgument(arg, tx, undeclared));
    const stored: StoredResult = {
      result: filterDocument(saved, member),
      ...(args && { command: args }),
    };
    tx.workspace.store.saveResult(operation.id, maskForStorage(stored));
  }
  return outcome;
}

export type StoredResult = Pick<Outcome, 'result' | 'command'>;

/** NoEcho values must not be persisted (CloudFormation rule P17). An undeclared value can be one in another stack. */
function maskArgument(
  arg: string,
  { worlds }: Pick<Transaction, 'worlds'>,
  undeclared: readonly string[],
): string {
  const [, prefix = '', name = ''] =
    /^((?:--parameter-overrides=)?(?:ParameterKey=)?([A-Za-z0-9]+)(?:,ParameterValue)?=)/.exec(
      arg,
    ) ?? [];
  const isHidden = listAllStacks(worlds).some(
    ({ model }) => model.parameters[name]?.noEcho === true,
  );
  return isHidden || undeclared.includes(name) ? `${prefix}${MASK}` : arg;
}

/** Reduces a document to one stack, its nested stacks and the stacks that it blocked. */
function filterDocument(result: ResultDocument, stack: StackResult): ResultDocument {
  const isOnlyRoot = result.stacks.every((member) => member === stack || member.parent !== null);
  if (isOnlyRoot) return result;
  const family = new Set([stack.stackId]);
  const stacks = result.stacks.filter((member) => {
    if (member !== stack && !family.has(member.parent)) return false;
    family.add(member.stackId);
    return true;
  });
  const names = new Set(stacks.map(({ stackName }) => stackName));
  const { skippedStacks: all = [], ...rest } = result;
  const blocking = new Set(names);
  const skippedStacks = all.filter(({ stackName, blockedBy }) => {
    if (blockedBy !== undefined && !blocking.has(blockedBy)) return false;
    blocking.add(stackName);
    return true;
  });
  return judgeResult({
    ...rest,
    ...(skippedStacks.length > 0 && { skippedStacks }),
    ...(result.checklist && {
      checklist: result.checklist.filter(({ stackName = '' }) => blocking.has(stackName)),
    }),
    stacks,
    diagnosis: result.diagnosis.filter(({ stackName }) => names.has(stackName)),
  });
}
