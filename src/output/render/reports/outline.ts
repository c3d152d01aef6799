/** Decides what a report leads with and what it folds. */

import {
  type FindingResult,
  getCombinedVerdict,
  type ResourceResult,
  type ResultDocument,
  type StackResult,
  VERDICTS,
} from '../../result/index.ts';
import { getResourceName } from '../constructs.ts';
import { describePrediction, explainAwsDifference } from '../prediction-text.ts';
import { explainFailedStart } from '../start-text.ts';
import { sanitizeText } from '../text.ts';
import {
  describeTotals,
  explainVerdict,
  formatAlert,
  isBaseFailure,
  isDeletion,
  needsTotals,
} from '../verdict-text.ts';
import { listFindingsBySeverity } from './summaries.ts';

export interface StackOutline {
  readonly stack: StackResult;
  readonly findings: readonly FindingResult[];
  /** Whether the stack is stable and only other stacks need attention. */
  readonly isFolded: boolean;
  /** In order of failure. */
  readonly failed: readonly FailedResource[];
}

/** The headline of a report as a whole. */
export interface Totals {
  /** Replaces the verdict in the headline. */
  readonly alert: string | undefined;
  readonly verdict: string;
  readonly text: string;
}

export interface FailedResource extends Pick<ResourceResult, 'logicalId' | 'type' | 'status'> {
  readonly name: string;
  readonly reason: string | null;
}

/** CloudFormation's reason for a resource that it stopped because another one failed. */
const CANCELLED = /^Resource (creation|update) cancelled$/;

/** Returns undefined if the heading of the only stack is the headline. */
export function outlineTotals(result: ResultDocument): Totals | undefined {
  const alert = formatAlert(result);
  if (alert === undefined && !needsTotals(result)) return undefined;
  return {
    verdict: isBaseFailure(result)
      ? 'base failed'
      : isDeletion(result)
        ? 'deleted'
        : result.verdict,
    alert,
    text: describeTotals(result),
  };
}

/** Returns the sentences that explain a stack's verdict and its prediction. */
export function explainStack({ stack, findings }: StackOutline, result: ResultDocument): string[] {
  return [
    stack.verdict === 'undetermined'
      ? explainVerdict(stack, result)
      : explainFailedStart(stack, result),
    explainAwsDifference(stack, findings),
    describePrediction(stack, result.diagnosis),
  ].filter((line) => line !== undefined);
}

/** Returns the findings that are about none of the stacks. */
export function listUnassignedFindings({ stacks, diagnosis }: ResultDocument): FindingResult[] {
  const names = new Set(stacks.map(({ stackName }) => stackName));
  return diagnosis.filter(({ stackName }) => !names.has(stackName));
}

/** Stacks with new findings come first, then those with errors, unstable ones, and those with warnings. */
export function outlineStacks(result: ResultDocument): readonly StackOutline[] {
  const ranked = result.stacks.map((stack) => {
    const findings = listFindingsBySeverity(result, stack);
    const verdict = getCombinedVerdict(stack);
    const reasons = [
      ...['error', 'warning'].map((wanted) =>
        findings.some(({ severity, introduced }) => introduced && severity === wanted),
      ),
      findings[0]?.severity === 'error',
      verdict !== 'stable',
      findings[0]?.severity === 'warning',
      true,
    ];
    const rank = reasons.indexOf(true) * VERDICTS.length + VERDICTS.indexOf(verdict);
    return { stack, findings, rank, isRoutine: !reasons.slice(0, -1).includes(true) };
  });
  const needsAttention = ranked.some(({ isRoutine }) => !isRoutine);
  return ranked
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ stack, findings, isRoutine }) => ({
      stack,
      findings,
      isFolded: isRoutine && (needsAttention || stack.parent !== null),
      failed: listFailedResources(stack),
    }));
}

/** Reads the events, because a rollback overwrites the status of a failed resource. */
function listFailedResources({
  events,
  resources,
  stackId,
  failure,
}: StackResult): FailedResource[] {
  const byId = new Map(resources.map((resource) => [resource.logicalId, resource]));
  const failed = new Map<string, FailedResource>();
  for (const event of events) {
    const { logicalId, type, status, statusReason: reason, physicalId } = event;
    const isFailure = status.endsWith('_FAILED') && !CANCELLED.test(reason ?? '');
    const key = `${logicalId} ${status}`;
    if (!isFailure || physicalId === stackId || failed.has(key)) continue;
    const name = getResourceName(byId.get(logicalId) ?? event);
    // The event wraps the first failure's reason in a handler message.
    const isFirst = failed.size === 0 && failure?.logicalId.split('/')[0] === logicalId;
    failed.set(key, { logicalId, name, type, status, reason: isFirst ? failure.reason : reason });
  }
  return [...failed.values()];
}

/** Returns a reason the first time that a report asks for it, unless the report already quotes it. */
export type ReasonFilter = (reason: string | null | undefined) => string | undefined;

export function createReasonFilter(quoted: readonly string[]): ReasonFilter {
  const shown = quoted.map(sanitizeText);
  return (reason) => {
    const text = sanitizeText(reason ?? '').trim();
    if (text === '' || shown.some((other) => other.includes(text))) return undefined;
    shown.push(text);
    return text;
  };
}
