// The plain text that an editor shows in a diagnostic, a code lens and a hover.

import { isGuess } from '../../base/common/index.ts';
import type { FindingResult, ResultDocument, StackResult } from '../result/index.ts';
import { formatFix } from './fix-text.ts';
import { markAssumption, NOT_CHECKED } from './not-checked.ts';
import { describeOutcomeOnAws, formatCriticalPath } from './prediction-text.ts';
import { formatFindingTitle, selectEvidence } from './reports/summaries.ts';
import { sanitizeText } from './text.ts';
import { listCaveats } from './verdict-caveats.ts';
import { explainVerdict, formatCombinedVerdict, isCollateral, toWords } from './verdict-text.ts';

const ASSUMPTIONS_SHOWN = 3;

/** The lines of a fix are left out if the editor can apply it. */
export function formatEditorFinding(finding: FindingResult): string {
  const { hint, restsOn = [], fix, cdkFix } = finding;
  const shown = formatFix(finding);
  const isApplicable = fix !== undefined && fix.parameters === undefined && cdkFix === undefined;
  return [
    `${formatFindingTitle(finding)}${restsOn.some(isGuess) ? ' (rests on a guess)' : ''}`,
    ...selectEvidence(finding),
    ...(hint === undefined ? [] : [`Hint: ${sanitizeText(hint)}`]),
    ...(finding.firstCreationOnly
      ? ['In the editor, --base is the setting overcast-cfn.base.']
      : []),
    ...(shown === undefined ? [] : [shown.text, ...(isApplicable ? [] : shown.lines)]),
  ].join('\n');
}

/** The title is, for example, `STABLE · On AWS: completes in 4 to 7 min · stack web; containers not run`. */
export function formatEditorVerdict(
  stack: StackResult,
  result: ResultDocument,
  root: StackResult = stack,
): { readonly title: string; readonly details: readonly string[] } {
  const blocker = root.inputs?.blocker;
  if (blocker && formatCombinedVerdict(stack) === 'stable') {
    const problem = `stack ${blocker.name} is ${blocker.isInvalid ? 'invalid' : 'not stable'}`;
    return {
      title: sanitizeText(`BLOCKED: ${problem} · stack ${stack.stackName} depends on it`),
      details: ['This stack has no error of its own. Correct the other stack first.'],
    };
  }
  const verdict = isCollateral(stack)
    ? 'NOT STABLE: another stack fails'
    : toWords(formatCombinedVerdict(stack)).toUpperCase();
  const time = describeOutcomeOnAws(stack, result.diagnosis);
  const { stackName: name, environment } = stack;
  const place = environment && !name.includes(environment) ? ` in ${environment}` : '';
  const remarks = [`stack ${name}${place}`, ...listCaveats([stack], result)].join('; ');
  const errors = result.diagnosis.filter(
    ({ stackName, severity }) => stackName === stack.stackName && severity === 'error',
  );
  const more = result.assumptions.length - ASSUMPTIONS_SHOWN;
  const details = [
    explainVerdict(stack, result),
    ...errors.map((error) => `${formatFindingTitle(error)} (${error.code})`),
    formatCriticalPath(stack),
    ...result.assumptions
      .slice(0, ASSUMPTIONS_SHOWN)
      .map((text) => `${NOT_CHECKED} in the project, and ${markAssumption(text)}`),
    more > 0 ? `For ${more} more, run: overcast-cfn check --verbose` : undefined,
  ];
  return {
    title: sanitizeText([verdict, time, remarks].filter(Boolean).join(' · ')),
    details: details.flatMap((line) => (line ? sanitizeText(line) : [])),
  };
}
