import type { Path } from './json.ts';
import type { Origin } from './origin.ts';
import type { SourceSpan } from './source-span.ts';

/**
 * Stable error codes, documented in `docs/reference/errors.md`.
 *
 * - `ValidationError`: CloudFormation would reject the request with this message.
 * - `InvalidTarget`, `InvalidOption`, `InvalidScenario`, `InvalidAssembly`: invalid input.
 * - `UnknownStack`, `UnknownService`: the name was not found.
 * - `StateLocked`, `StateUnreadable`: the state directory cannot be used.
 * - `EngineUnavailable`: the Docker daemon is unreachable or may not be used.
 * - `AccountUnreadable`: an AWS account cannot be read.
 * - `NotAvailable`: this version does not support the feature.
 */
export type UserErrorCode =
  | 'ValidationError'
  | 'InvalidTarget'
  | 'InvalidOption'
  | 'InvalidScenario'
  | 'InvalidAssembly'
  | 'UnknownStack'
  | 'UnknownService'
  | 'StateLocked'
  | 'StateUnreadable'
  | 'EngineUnavailable'
  | 'AccountUnreadable'
  | 'NotAvailable';

/** Identifies a problem for callers that must not depend on the wording of an error. */
export type UserErrorDetail =
  | { readonly kind: 'missing-parameters' }
  | {
      readonly kind: 'rejected-value';
      /** The part of the template whose evaluation failed. */
      readonly path: Path;
      /** The inputs that this part read. The compiler fills them in. */
      readonly origins: Origin[];
    };

export interface UserErrorDetails {
  /** How to fix the problem. */
  readonly hint: string;
  /** @internal The name that the hint asks about. */
  readonly meant?: string | undefined;
  readonly span?: SourceSpan | undefined;
  readonly cause?: unknown;
  readonly others?: readonly UserError[];
  /** @internal */
  readonly detail?: UserErrorDetail | undefined;
}

/**
 * A problem that the user can fix. Any other exception is a bug and keeps its stack trace.
 *
 * `message` describes the problem, `hint` explains how to fix it, and `span` locates it in the
 * user's file. `others` lists additional problems found in the same file.
 */
export class UserError extends Error {
  override readonly name = 'UserError';
  readonly code: UserErrorCode;
  readonly hint: string;
  readonly span?: SourceSpan;
  readonly others: readonly UserError[];
  /** @internal */
  declare readonly detail?: UserErrorDetail;
  /** @internal */
  declare readonly meant?: string;

  constructor(code: UserErrorCode, message: string, details: UserErrorDetails) {
    const { hint, span, cause, others = [], detail, meant } = details;
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.hint = hint;
    this.others = others;
    if (span !== undefined) this.span = span;
    if (detail !== undefined) this.detail = detail;
    if (meant !== undefined) this.meant = meant;
  }
}

/** Longer strings are not typed by hand, and comparing them can take minutes. */
export const MAX_NAME_LENGTH = 255;

/** Returns the candidate closest to a misspelled name, if it is within two edits. */
export function suggestName(name: string, candidates: readonly string[]): string | undefined {
  if (name.length > MAX_NAME_LENGTH) return undefined;
  let best: string | undefined;
  let bestDistance = 3;
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - name.length) >= bestDistance) continue;
    const distance = computeEditDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) [best, bestDistance] = [candidate, distance];
  }
  return best;
}

/**
 * Whether a name differs from another only as a typing mistake would. Names that differ in a number
 * are siblings, and short names have to be closer than long ones.
 */
export function isMisspelling(name: string, correct: string): boolean {
  if (suggestName(name, [correct]) === undefined) return false;
  if (name.replace(/\d/g, '') === correct.replace(/\d/g, '')) return false;
  const [a, b] = [name.toLowerCase(), correct.toLowerCase()];
  const isSwapped = [...a].sort().join('') === [...b].sort().join('');
  return isSwapped || computeEditDistance(a, b) * 4 <= Math.max(a.length, b.length);
}

export function computeEditDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const substitution = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(substitution, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}

/** For a `catch` where bad input only means that there is no result. */
export function ignoreUserError(error: unknown): undefined {
  if (!(error instanceof UserError)) throw error;
}
