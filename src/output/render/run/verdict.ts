// The last lines of a deployment in containers, for all its stacks.

import { SECOND_MS } from '../../../base/common/index.ts';
import {
  getCombinedVerdict,
  hasReturned,
  type ResultDocument,
  type StackResult,
} from '../../result/index.ts';
import { summarizeFirstCreation } from '../first-creation.ts';
import { describeOutcomeOnAws } from '../prediction-text.ts';
import type { RenderContext } from '../render-context.ts';
import { describeSkippedStacks } from '../skipped-stacks.ts';
import { pluralize, wrapText } from '../text.ts';
import { formatMinuteRange, formatShortDuration } from '../time-text.ts';
import { describeUnchanged } from '../unchecked-changes.ts';
import { listCaveats, summarizeConditions } from '../verdict-caveats.ts';
import {
  colorHeading,
  colorOverallVerdict,
  describeFailedRemoval,
  describeRuntime,
  explainVerdict,
  formatCombinedVerdict,
  needsTotals,
  summarizeStack,
} from '../verdict-text.ts';

export function renderRunVerdict(
  result: ResultDocument,
  { paint, width }: RenderContext,
): readonly string[] {
  const { stacks, verdict } = result;
  const roots = stacks.filter(({ parent }) => parent === null);
  const failed = roots.filter((one) => getCombinedVerdict(one) !== 'stable');
  const worst = failed.find((one) => getCombinedVerdict(one) === verdict);
  const subject = worst ?? (roots.length === 1 ? roots[0] : undefined);
  const others = failed.filter((one) => one !== subject);
  const sentences = [
    ...describeSkippedStacks(result).map(({ stackName, why }) => `SKIPPED  ${stackName}  ${why}`),
    describeUpdates(roots),
    ...others.map((one) => `Stack ${one.stackName}: ${formatCombinedVerdict(one)}`),
    worst && !worst.forcedDeployments && explainVerdict(worst, result),
    worst ? describeOutcomeOnAws(worst, result.diagnosis) : describeSuccessOnAws(roots, result),
  ];
  const label =
    subject && !needsTotals(result)
      ? colorHeading(subject, result, paint)
      : colorOverallVerdict(result, paint);
  const title = `${label}  ${paint.strong(subject?.stackName ?? pluralize(roots.length, 'stack'))}`;
  const summary = subject ? summarizeRun(subject, result) : summarizeStacks(roots, result);
  return [
    ...sentences.flatMap((text) => (text ? wrapText(text, 0, width, 2) : [])),
    `${title}  ${[summary, ...listCaveats(stacks, result, [])].join('; ')}`,
  ];
}

/** The last line names at most one stack. */
function describeUpdates(roots: readonly StackResult[]): string | undefined {
  const updated = roots
    .filter(({ duration, status }) => duration !== null && status === 'UPDATE_COMPLETE')
    .map(({ stackName, changes }) => `${stackName} (${pluralize(changes, 'change')})`);
  return roots.length > 1 && updated[0] ? `Updated ${updated.join(', ')}` : undefined;
}

function summarizeRun(stack: StackResult, result: ResultDocument): string {
  const { services, appRunnerServices = [], verdict } = stack;
  const returned = [...services, ...appRunnerServices].filter(hasReturned);
  if (returned.some(({ judgment }) => judgment === 'failing'))
    return 'The new version failed, and the previous one still serves';
  if (verdict === 'stable' && summarizeFirstCreation(result.stacks, result).length > 0)
    return 'It runs here, but AWS would not create it';
  return describeFailedRemoval(stack) ?? summarizeStack(stack, result);
}

function summarizeStacks(roots: readonly StackResult[], result: ResultDocument): string {
  const action = roots.every(({ duration }) => duration === null)
    ? describeUnchanged(result)
    : `Deployed in ${formatShortDuration(Math.ceil(result.wallSeconds) * SECOND_MS)}`;
  return `${action} (${describeRuntime(result.runtime)})`;
}

/** The CDK and most scripts deploy one stack at a time, so the times add up. */
function describeSuccessOnAws(
  roots: readonly StackResult[],
  result: ResultDocument,
): string | undefined {
  const predictions = roots.flatMap(({ onAws, changes }) => (changes > 0 && onAws) || []);
  const sum = (end: 'low' | 'high'): number =>
    predictions.reduce((total, { minutes }) => total + minutes[end], 0);
  const parts = [
    ...(predictions.length > 0
      ? [`completes in ${formatMinuteRange({ low: sum('low'), high: sum('high') })}`]
      : []),
    ...summarizeConditions(result.stacks, result),
  ];
  return parts.length > 0 && result.verdict === 'stable'
    ? `On AWS: ${parts.join('; ')}`
    : undefined;
}
