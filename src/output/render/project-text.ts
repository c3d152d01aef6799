import type { ProjectChoiceResult, ResultDocument, StackResult } from '../result/index.ts';
import { getCombinedVerdict } from '../result/index.ts';
import { createPaint } from './paint.ts';
import type { RenderContext, TextOptions } from './render-context.ts';
import { isProminent } from './severities.ts';
import { joinToWidth, pluralize, sanitizeText, wrapText } from './text.ts';
import { formatMinuteRange } from './time-text.ts';
import {
  describeUnchanged,
  listUncheckedChanges,
  SHOWN_CHANGES,
  UNCHECKED_CHANGE,
} from './unchecked-changes.ts';
import { isCollateral } from './verdict-text.ts';

const BRIEF_CHOICES = 5;
const BRIEF_UNREAD = 10;
const BRIEF_ALTERNATIVES = 3;

/** Lists what `check` found, and then the changed files that the verdict does not cover. */
export function renderProject(result: ResultDocument, options: TextOptions): string[] {
  const changes = listUncheckedChanges(result, options.verbose ? undefined : SHOWN_CHANGES);
  const heading = createPaint(options.color).warn(UNCHECKED_CHANGE);
  return [
    ...renderChoices(result, options),
    ...(changes.length === 0
      ? []
      : [heading, ...changes.flatMap((text) => renderItem(text, options)), '']),
  ];
}

function renderItem(text: string, { width }: TextOptions): string[] {
  return wrapText(text, 4, width).map((line, index) => (index === 0 ? line.slice(2) : line));
}

/** Unread files and choices between several candidates take precedence. */
function renderChoices({ project, base }: ResultDocument, options: TextOptions): string[] {
  const choices = project?.choices ?? [];
  const unreproduced = (base?.unreproduced ?? []).map(sanitizeText);
  if (choices.length + unreproduced.length === 0) return [];
  const unread = choices.filter(({ kind }) => kind === 'file').slice(0, BRIEF_UNREAD);
  const isAmbiguous = (choice: ProjectChoiceResult) =>
    (choice.alternatives ?? []).length > 0 || unread.includes(choice);
  const plain = choices.filter((choice) => !isAmbiguous(choice));
  // What is left out or inferred from matters more than what the list of stacks shows anyway.
  const rank = ({ kind, chosen }: ProjectChoiceResult) =>
    chosen === null ? 0 : kind === 'dockerfile' ? 1 : kind === 'dependency' ? 3 : 2;
  const brief = plain.toSorted((a, b) => rank(a) - rank(b)).slice(0, BRIEF_CHOICES);
  const shown = choices.filter((one) => options.verbose || isAmbiguous(one) || brief.includes(one));
  const omitted = choices.length - shown.length;
  return [
    createPaint(options.color).faint('Project'),
    ...[...unreproduced, ...shown.map((choice) => describeChoice(choice, options))].flatMap(
      (text) => renderItem(text, options),
    ),
    ...(omitted > 0 ? [`  and ${pluralize(omitted, 'more choice')} (--verbose)`] : []),
    '',
  ];
}

export function describeChoice(
  { kind, subject, chosen, alternatives = [], reason }: ProjectChoiceResult,
  { verbose }: Pick<TextOptions, 'verbose'>,
): string {
  const shown = verbose ? alternatives : alternatives.slice(0, BRIEF_ALTERNATIVES);
  const more = alternatives.length - shown.length;
  const list = `${shown.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  const others = shown.length === 0 ? '' : `; ${chosen === null ? 'candidates' : 'not'}: ${list}`;
  const decision =
    chosen === subject ? '' : `: ${chosen ?? (kind === 'file' ? 'not read' : 'not used')}`;
  return `${kind} ${subject}${decision} (${reason}${others})`;
}

/** Whether a stack has nothing to act on, so that one line describes it. */
export function isQuiet(stack: StackResult, { diagnosis }: ResultDocument): boolean {
  const hasFindings = diagnosis.some(
    (one) => one.stackName === stack.stackName && isProminent(one),
  );
  const isStable = getCombinedVerdict(stack) === 'stable' && stack.baseVerdict === undefined;
  return !hasFindings && (isStable || isCollateral(stack));
}

/** For example, `STABLE  web  infra/web.yml  2 to 6 min on AWS`. A CDK stack names no file. */
export function renderQuietHeading(
  { stackName, resources, operation, changes, onAws }: StackResult,
  result: ResultDocument,
  { paint, width }: RenderContext,
): string[] {
  const unchanged = describeUnchanged(result).toLowerCase();
  const isSynthesized = resources.some(({ constructPath }) => constructPath);
  const file = isSynthesized ? undefined : resources.find(({ source }) => source)?.source?.file;
  const parts = [
    `${paint.good(paint.strong('STABLE'))}  ${paint.strong(sanitizeText(stackName))}`,
    ...(file === undefined ? [] : [sanitizeText(file)]),
    ...(operation === 'CREATE' ? [] : [changes === 0 ? unchanged : pluralize(changes, 'change')]),
    ...(onAws && changes > 0 ? [`${formatMinuteRange(onAws.minutes)} on AWS`] : []),
  ];
  return joinToWidth(parts, width);
}
