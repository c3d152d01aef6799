import type { ProjectChoiceResult, ResultDocument } from '../result/index.ts';
import { createPaint } from './paint.ts';
import type { TextOptions } from './render-context.ts';
import { pluralize, wrapText } from './text.ts';

const BRIEF_CHOICES = 5;
const BRIEF_ALTERNATIVES = 3;

/** Lists what `check` found. A choice between several candidates is never omitted. */
export function renderProject({ project }: ResultDocument, options: TextOptions): string[] {
  if (project === undefined || project.choices.length === 0) return [];
  const { choices } = project;
  const isAmbiguous = ({ alternatives = [] }: ProjectChoiceResult) => alternatives.length > 0;
  const plain = choices.filter((choice) => !isAmbiguous(choice));
  const isSkipped = ({ chosen }: ProjectChoiceResult) => Number(chosen === null);
  const brief = plain.toSorted((a, b) => isSkipped(a) - isSkipped(b)).slice(0, BRIEF_CHOICES);
  const shown = choices.filter((one) => options.verbose || isAmbiguous(one) || brief.includes(one));
  const omitted = choices.length - shown.length;
  return [
    createPaint(options.color).faint('Project'),
    ...shown.flatMap((choice) =>
      wrapText(describeChoice(choice, options), 4, options.width).map((line, index) =>
        index === 0 ? line.slice(2) : line,
      ),
    ),
    ...(omitted > 0 ? [`  and ${pluralize(omitted, 'more choice')} (--verbose)`] : []),
    '',
  ];
}

function describeChoice(
  { kind, subject, chosen, alternatives = [], reason }: ProjectChoiceResult,
  { verbose }: TextOptions,
): string {
  const shown = verbose ? alternatives : alternatives.slice(0, BRIEF_ALTERNATIVES);
  const more = alternatives.length - shown.length;
  const list = `${shown.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  const others = shown.length === 0 ? '' : `; ${chosen === null ? 'candidates' : 'not'}: ${list}`;
  const decision = chosen === subject ? '' : `: ${chosen ?? 'not used'}`;
  return `${kind} ${subject}${decision} (${reason}${others})`;
}
