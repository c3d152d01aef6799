// Lists in full what a result did not cover, guessed or assumed.

import type { ResultDocument } from '../result/index.ts';
import { outlineAssumptions } from './assumption-text.ts';
import { describeInvestigation, findNextStep } from './investigation-text.ts';
import { describePlaceholders } from './origin-text.ts';
import { createPaint } from './paint.ts';
import { describeCoverage, describeNextStep } from './proof-text.ts';
import type { TextOptions } from './render-context.ts';
import { wrapText } from './text.ts';
import { listUncheckedFacts } from './unchecked-facts.ts';

export function renderFooter(result: ResultDocument, options: TextOptions): string[] {
  const { shown } = outlineAssumptions(result, false);
  const assumed = shown.flatMap(({ text, hint }) =>
    hint === undefined ? [text] : [text, `→ ${hint}`],
  );
  const { seed, deterministic } = result.runtime;
  const repeatable = deterministic ? `Seed ${seed}` : 'Not deterministic';
  return [
    '',
    ...describeInvestigation(result).flatMap(({ label, text }) =>
      renderList(label, [text], options),
    ),
    ...renderList('Checked', listAreas(result, 'Checked'), options),
    ...renderList(
      'Not checked',
      [...listUncheckedFacts(result, options), ...listAreas(result, 'Not checked')],
      options,
    ),

    ...renderList('Assumed', assumed, options),
    ...renderList('Placeholders', describePlaceholders(result), options),
    createPaint(options.color).faint(`${repeatable}, took ${result.wallSeconds} s`),
    ...renderNextStep(result, 'Next   ', options),
  ];
}

export function listAreas({ proof }: ResultDocument, wanted: string): string[] {
  return describeCoverage(proof).flatMap(({ label, items }) => (label === wanted ? items : []));
}

/** The command is never wrapped, so that it can be copied. */
export function renderNextStep(
  result: ResultDocument,
  label: string,
  options: TextOptions,
): string[] {
  const next = findNextStep(result);
  if (next === undefined) return [];
  const { lead, code } = describeNextStep(next);
  return [...renderList(label, [lead], options), `${' '.repeat(label.length)}  ${code}`];
}

export function renderList(
  label: string,
  items: readonly string[],
  options: TextOptions,
): string[] {
  const lines = items.flatMap((item) => wrapText(item, label.length + 2, options.width));
  const faint = createPaint(options.color).faint(label);
  return lines.map((line, index) => (index === 0 ? `${faint}  ${line.trimStart()}` : line));
}
