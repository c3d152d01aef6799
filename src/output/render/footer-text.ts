// Lists in full what a result did not cover, guessed or assumed.

import type { ResultDocument } from '../result/index.ts';
import { outlineAssumptions } from './assumption-text.ts';
import { describeInvestigation, findNextStep } from './investigation-text.ts';
import { listSkippedWork, markAssumption, markPlaceholder, NOT_CHECKED } from './not-checked.ts';
import { describePlaceholders } from './origin-text.ts';
import { createPaint } from './paint.ts';
import { describeCoverage, describeNextStep } from './proof-text.ts';
import type { TextOptions } from './render-context.ts';
import { wrapText } from './text.ts';

export function renderFooter(result: ResultDocument, options: TextOptions): string[] {
  const { shown } = outlineAssumptions(result, false);
  const assumed = shown.flatMap(({ text, hint }) =>
    hint === undefined ? [markAssumption(text)] : [markAssumption(text), `→ ${hint}`],
  );
  const unchecked = [
    ...listSkippedWork(result, options),
    ...describeCoverage(result.proof).unchecked,
    ...assumed,
    ...describePlaceholders(result).map(markPlaceholder),
  ];
  const { seed, deterministic } = result.runtime;
  const repeatable = deterministic ? `Seed ${seed}` : 'Not deterministic';
  return [
    '',
    ...describeInvestigation(result).flatMap(({ label, text }) =>
      renderList(label, [text], options),
    ),
    ...renderList(
      'Checked'.padEnd(NOT_CHECKED.length),
      describeCoverage(result.proof).checked,
      options,
    ),
    ...renderList(NOT_CHECKED, unchecked, options),
    createPaint(options.color).faint(`${repeatable}, took ${result.wallSeconds} s`),
    ...renderNextStep(result, 'Next'.padEnd(NOT_CHECKED.length), options),
  ];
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
