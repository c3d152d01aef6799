import type { AccountReader } from '../../../../base/sdk/index.ts';
import type {
  Blocker,
  EvidenceKind,
  EvidenceValues,
  Migration,
  Staged,
  WeightPair,
} from '../../index.ts';
import { type LiveAccess, toReadBlocker } from '../account.ts';

/** The options of `verify-cutover` that only some steps accept. */
export interface StepOptions {
  readonly rollback?: boolean | undefined;
  /** The path of a Terraform state. */
  readonly state?: string | undefined;
  /** The path of a Terraform plan in JSON. */
  readonly plan?: string | undefined;
  readonly weights?: WeightPair | undefined;
  readonly confirmIdle?: boolean | undefined;
  readonly confirmUrlLoss?: boolean | undefined;
}

export interface StepContext {
  readonly reader: AccountReader;
  readonly access: LiveAccess;
  readonly migration: Migration;
  readonly staged: Staged;
  readonly options: StepOptions;
  readonly nowMs: number;
}

export interface StepBlocker extends Blocker {
  /** It can pass without a change, so `--wait` repeats the step if all blockers are pending. */
  readonly isPending?: boolean;
}

export interface StepResult {
  readonly blockers: readonly StepBlocker[];
  /** What was observed. Printed whether or not the step passes. */
  readonly summary?: readonly string[];
  /** The values of the step's evidence. Written only if there is no blocker. */
  readonly evidence?: EvidenceValues[EvidenceKind] | undefined;
}

export interface Step {
  /** A failed read may be thrown: it blocks the step. */
  verify(context: StepContext): Promise<StepResult>;
  readonly evidence?: EvidenceKind;
  readonly accepts?: readonly (keyof StepOptions)[];
  /** Accepted options without which the step does not run. */
  readonly requires?: readonly (keyof StepOptions)[];
}

/** Returns the blocker in a list, which is empty if the condition holds. */
export function blockUnless(
  condition: boolean,
  key: string,
  message: string,
  hint: string,
): StepBlocker[] {
  return condition ? [] : [{ key, message, hint }];
}

export function markPending(blockers: readonly StepBlocker[], isPending = true): StepBlocker[] {
  return blockers.map((blocker) => (isPending ? { ...blocker, isPending } : blocker));
}

/** For a resource that the `rebuild` phase creates, such as `ECS service web`. */
export function describeMissing(key: string, resource: string): StepBlocker {
  return {
    key,
    message: `${resource} does not exist.`,
    hint: 'Apply the rebuild phase of the runbook first.',
  };
}

/** For a step that needs evidence which `generate --stage` has not accepted yet. */
export function describeUnstaged(kind: EvidenceKind): StepResult {
  const message = `The manifest does not have the evidence of ${kind}.json.`;
  const hint = 'Complete the earlier steps of the runbook, including "migrate generate --stage".';
  return { blockers: [{ key: 'evidence_not_staged', message, hint }] };
}

/** Merges independent checks. One whose read fails blocks without hiding the results of the others. */
export async function combineChecks(
  ...checks: readonly (StepResult | Promise<StepResult | readonly StepBlocker[]>)[]
): Promise<StepResult> {
  const toResult = (error: unknown): StepResult => ({ blockers: [toReadBlocker(error)] });
  const outcomes = await Promise.all(checks.map((check) => Promise.resolve(check).catch(toResult)));
  const results = outcomes.map((it): StepResult => ('blockers' in it ? it : { blockers: it }));
  const blockers = results.flatMap((result) => result.blockers);
  return {
    blockers: [...new Map(blockers.map((blocker) => [blocker.message, blocker])).values()],
    summary: [...new Set(results.flatMap(({ summary = [] }) => summary))],
  };
}

/** @param gaps - the sentences of `tryRead` */
export function describeGaps(gaps: readonly string[]): StepBlocker[] {
  const hint = 'Grant the read-only policy in docs/reference/account.md, and try again.';
  return gaps.map((message) => ({ key: 'read_failed', message, hint }));
}
