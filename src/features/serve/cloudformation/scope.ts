import { type Environment, type JsonObject, toEnvironmentKey } from '../../../base/common/index.ts';
import { findStack, type OperationKind, type Stack } from '../../../cloudformation/engine/index.ts';
import type { TimeFormat } from '../../../deploy/documents/stack-descriptions.ts';
import { listCreateChangeSets } from '../../../deploy/workspace/review-stacks.ts';
import type { Session, Transaction } from '../../../deploy/workspace/transaction.ts';
import type { ChangeSet, World } from '../../../runtime/world/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { createValidationError } from './input.ts';

/** One API call and the state that it works on. */
export interface CallScope {
  /** The name of the API operation. */
  readonly action: string;
  readonly input: JsonObject;
  readonly account: LiveAccount;
  readonly session: Session;
  readonly tx: Transaction;
  readonly world: World;
  readonly env: Environment;
  readonly formatTime: TimeFormat;
}

/** Lists the environment's stacks, oldest first, including deleted ones. */
export function listStacks({ world, env }: CallScope): Stack[] {
  const key = toEnvironmentKey(env);
  return Object.values(world.engine.stacks).filter(({ place }) => toEnvironmentKey(place) === key);
}

/** Only its ID finds a deleted stack (CloudFormation rule L48). */
export function lookUpStack(scope: CallScope, name: string): Stack | undefined {
  return (
    findStack(scope.world.engine, scope.env, name) ??
    listStacks(scope).find(({ stackId }) => stackId === name)
  );
}

/** Finds the change set that stands for a stack in REVIEW_IN_PROGRESS. */
export function findReviewStack({ world, env }: CallScope, name: string): ChangeSet | undefined {
  return listCreateChangeSets(world, env).find(
    ({ stackName, stackId }) => stackName === name || stackId === name,
  );
}

/** The message depends on the operation (CloudFormation rule T40). */
const MISSING_STACK = {
  id: (name: string) => `Stack with id ${name} does not exist`,
  brackets: (name: string) => `Stack [${name}] does not exist`,
  colon: (name: string) => `Stack: ${name} does not exist`,
  plain: (name: string) => `Stack ${name} does not exist`,
  quotes: (name: string) => `Stack '${name}' does not exist`,
};

export function requireStack(
  scope: CallScope,
  name: string,
  wording: keyof typeof MISSING_STACK,
): Stack {
  const stack = lookUpStack(scope, name);
  if (stack === undefined) throw createValidationError(MISSING_STACK[wording](name));
  return stack;
}

/** The API has no operation type for an import. */
export function toOperationType(kind: OperationKind): string {
  return `${kind === 'IMPORT' ? 'UPDATE' : kind}_STACK`;
}
