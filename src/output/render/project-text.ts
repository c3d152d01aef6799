import type { ProjectChoiceResult, ResultDocument } from '../result/index.ts';
import { createPaint } from './paint.ts';
import type { TextOptions } from './render-context.ts';
import { wrapText } from './text.ts';

const BRIEF_ALTERNATIVES = 3;

/** Lists what `check` found in the project. */
export function renderProject({ project }: ResultDocument, options: TextOptions): string[] {
  const lines = (project?.choices ?? []).flatMap((choice) =>
    wrapText(describeChoice(choice, options), 2, options.width, 2),
  );
  return lines.length === 0 ? [] : [createPaint(options.color).faint('Project'), ...lines, ''];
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
