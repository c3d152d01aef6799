import type { ProjectChoiceResult, ResultDocument } from '../result/index.ts';
import { describeUncheckedEntries } from './checklist-text.ts';
import { createPaint } from './paint.ts';
import type { TextOptions } from './render-context.ts';
import { wrapText } from './text.ts';
import { listUncheckedChanges, UNCHECKED_CHANGE } from './unchecked-changes.ts';

const BRIEF_ALTERNATIVES = 3;

/** Lists what `check` found, and then the changed files that the verdict does not cover. */
export function renderProject(result: ResultDocument, options: TextOptions): string[] {
  const paint = createPaint(options.color);
  const render = (heading: string, items: readonly string[]): string[] =>
    items.length === 0
      ? []
      : [heading, ...items.flatMap((text) => wrapText(text, 2, options.width, 2)), ''];
  const choices = (result.project?.choices ?? []).map((choice) => describeChoice(choice, options));
  return [
    ...render(paint.faint('Project'), [...(result.base?.unreproduced ?? []), ...choices]),
    ...render(paint.warn(UNCHECKED_CHANGE), listUncheckedChanges(result)),
    ...render(paint.warn('Not checked'), describeUncheckedEntries(result)),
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

/** Whether another choice could have been the right one. */
export function isUncertain({ chosen, alternatives = [], guessed }: ProjectChoiceResult): boolean {
  return chosen !== null && (alternatives.length > 0 || guessed === true);
}
