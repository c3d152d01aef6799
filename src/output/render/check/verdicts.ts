// Prints the end of a check: a line for the stacks of each outcome, and then the verdict.

import {
  getCombinedVerdict,
  mapCauses,
  type ResultDocument,
  type StackResult,
  VERDICTS,
} from '../../result/index.ts';
import { createPaint } from '../paint.ts';
import { describeOutcomeOnAws, listStackRisks } from '../prediction-text.ts';
import type { TextOptions } from '../render-context.ts';
import { describeSkippedStacks } from '../skipped-stacks.ts';
import { joinFirst, pluralize, sanitizeText, wrapText } from '../text.ts';
import { describeUnchanged } from '../unchecked-changes.ts';
import { listCaveats } from '../verdict-caveats.ts';
import {
  colorHeading,
  colorOverallVerdict,
  colorStackVerdict,
  describeDecision,
  describeTotals,
  explainVerdict,
  failsCheck,
  isCollateral,
  isRejected,
  needsTotals,
} from '../verdict-text.ts';
import { describeMainReason } from './main-reason.ts';
import type { CheckOptions } from './problems.ts';

const NAMES_SHOWN = 5;
/** In columns, without the name of a stack or a finding. */
const LAST_LINE_MAX = 100;

/** The only stack of a result has its name in the verdict line instead. */
export function renderStackLines(result: ResultDocument, options: CheckOptions): string[] {
  const paint = createPaint(options.color);
  const causes = mapCauses(result);
  const explain = (stack: StackResult): string[] =>
    [
      explainVerdict(stack, result),
      causes.get(stack)?.length ? undefined : stack.failure?.reason,
      stack.failure?.then && `The rollback also failed: ${stack.failure.then}`,
      getCombinedVerdict(stack) === 'undetermined'
        ? undefined
        : describeOutcomeOnAws(stack, result.diagnosis),
    ].flatMap((text) => text || []);
  if (!needsTotals(result))
    return result.stacks.flatMap(explain).flatMap((text) => wrapText(text, 0, options.width, 2));
  const isStable = (stack: StackResult): boolean => getCombinedVerdict(stack) === 'stable';
  const rank = (stack: StackResult): number => VERDICTS.indexOf(getCombinedVerdict(stack));
  const rows = [
    ...result.stacks
      .filter((stack) => !isStable(stack) && !isCollateral(stack))
      .sort((a, b) => rank(a) - rank(b))
      .map((stack) => ({
        label: colorStackVerdict(stack, paint),
        stackName: stack.stackName,
        why: explain(stack).join('\n'),
      })),
    ...describeSkippedStacks(result).map((one) => ({
      ...one,
      label: paint.warn(paint.strong('SKIPPED')),
    })),
  ];
  const lines = rows.flatMap((row) => {
    const alike = rows.filter(({ label, why }) => label === row.label && why === row.why);
    const names = joinFirst(
      alike.map(({ stackName }) => stackName),
      NAMES_SHOWN,
    );
    return alike[0] === row ? renderLine(row.label, `${names}  ${row.why}`, options) : [];
  });
  // The last line counts the other stable stacks of a check that fails.
  const stable = result.stacks
    .filter((stack) => isStable(stack) && stack.parent === null)
    .filter((stack) => !failsCheck(result) || isUpdateUnchecked(stack, result));
  if (options.quiet || stable[0] === undefined) return lines;
  return [
    ...lines,
    ...renderLine(colorStackVerdict(stable[0], paint), listStable(stable, result), options),
  ];
}

function isUpdateUnchecked({ operation }: StackResult, { base }: ResultDocument): boolean {
  return operation !== 'UPDATE' && Boolean(base?.createdInstead);
}

/** Names the stacks that have a remark, and counts the others. */
function listStable(stacks: readonly StackResult[], result: ResultDocument): string {
  const entries = stacks.map((stack) => {
    const { stackName, operation, changes } = stack;
    const remarks = [
      operation === 'UPDATE' && changes > 0 && pluralize(changes, 'change'),
      isUpdateUnchecked(stack, result) && 'update not checked',
      listStackRisks(stack, result.diagnosis).length > 0 &&
        changes > 0 &&
        'may fail or hang on AWS',
    ].filter(Boolean);
    return { stackName, suffix: remarks.length === 0 ? '' : ` (${remarks.join(', ')})` };
  });
  const remarked = entries.filter(({ suffix }) => suffix !== '');
  const named = (remarked.length > 0 ? remarked : entries).slice(0, NAMES_SHOWN);
  const more = entries.length > named.length ? ` and ${entries.length - named.length} more` : '';
  const names = named.map(({ stackName, suffix }) => `${stackName}${suffix}`).join(', ');
  const unchanged = stacks.every(isUnchanged) ? describeUnchanged(result) : '';
  return `${names}${more}  ${unchanged}`;
}

function isUnchanged({ operation, duration }: StackResult): boolean {
  return operation === 'UPDATE' && duration === null;
}

/** Remarks that do not fit the last line get a line above it. */
export function renderVerdictLine(result: ResultDocument, options: TextOptions): string[] {
  const paint = createPaint(options.color);
  const stack = needsTotals(result) ? undefined : result.stacks[0];
  const label = stack ? colorHeading(stack, result, paint) : colorOverallVerdict(result, paint);
  const name = stack ? `${stack.stackName}  ` : '';
  const remarks = stack ? describeOnlyStack(stack, result) : describeTotals(result);
  const whole = [remarks, describeDecision(result)].filter(Boolean).join('. ');
  if (`${sanitizeText(label)}  ${whole}`.length <= LAST_LINE_MAX)
    return renderLine(label, name + whole, options);
  const decision = failsCheck(result) ? 'The check does not pass' : 'The check passes';
  return [
    ...renderLine('Summary', remarks, options),
    ...renderLine(label, `${name}${describeMainReason(result)}. ${decision}`, options),
  ];
}

function describeOnlyStack(stack: StackResult, result: ResultDocument): string {
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  const areNew = result.project?.services && errors.every(({ introduced }) => introduced);
  const details = [
    isUnchanged(stack) && describeUnchanged(result),
    stack.operation === null &&
      stack.failure === null &&
      !isRejected(stack) &&
      'static checks only',
    errors.length > 0 && pluralize(errors.length, areNew ? 'new error' : 'error'),
    ...listCaveats([stack], result),
  ];
  return details.filter(Boolean).join('; ');
}

/** Wrapping removes colors, so the label gets its own back. */
function renderLine(label: string, text: string, { width }: TextOptions): string[] {
  const plain = sanitizeText(label);
  const [first = '', ...more] = wrapText(`${plain}  ${text}`.trimEnd(), 0, width, 2);
  return [`${label}${first.slice(plain.length)}`, ...more];
}
