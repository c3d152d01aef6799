// The IAM permissions of the readers, and what follows if one is missing.

import { type ReadAction, ReadError } from '../../../base/sdk/index.ts';
import type { UncheckedFact } from '../../../output/result/index.ts';

export interface Permissions {
  /** The only actions that the reader can send. */
  readonly actions: readonly ReadAction[];
  /** The further IAM actions that AWS requires for these calls. */
  readonly impliedActions?: readonly string[];
  /** Whether the failure of a call leaves the verdict open. */
  readonly isRequired?: boolean;
}

/** IAM lists the operations of Cloud Control under CloudFormation. */
export function toIamAction(action: string): string {
  return action.replace(/^cloudcontrol:/, 'cloudformation:');
}

/**
 * Makes `tryRead` list the failure of an optional read as not checked. Lasting throttling leaves
 * the verdict open for any read, because the next run could have another result.
 */
export function classifyFailure(
  error: ReadError,
  { isRequired, impliedActions = [] }: Permissions,
  unchecked: UncheckedFact[],
): ReadError {
  const { action, kind, code, message } = error;
  if (kind === 'throttled' || isRequired) return error;
  const named = message.match(/[\w-]+:\w+/g)?.find((one) => impliedActions.includes(one));
  const denied = named ?? toIamAction(action);
  const cause =
    kind === 'denied'
      ? { reason: `${denied} was denied`, action: denied }
      : { reason: `${action} failed with ${code}` };
  return new OptionalReadError(error, (subject) => unchecked.push({ subject, ...cause }));
}

class OptionalReadError extends ReadError {
  readonly #record: (subject: string) => void;

  constructor({ action, cause }: ReadError, record: (subject: string) => void) {
    super(action, cause as Error);
    this.#record = record;
  }

  override addGap(subject: string): void {
    this.#record(subject);
  }
}
