// Fits a result into the rows of a terminal.

import { stripVTControlCharacters } from 'node:util';
import type { ResultDocument } from '../result/index.ts';
import { DETAILS, type TextOptions } from './render-context.ts';
import { isProminent } from './severities.ts';

/** In a standard terminal, the first line of a longer result has scrolled out of view. */
export const SCREEN_ROWS = 25;
const SOUND_ROWS = 12;

/** Omits the least useful details until the result fits, and then restores those that have room. */
export function fitScreen<Options extends TextOptions>(
  result: ResultDocument,
  options: Options,
  renderLines: (options: Options) => readonly string[],
): string {
  const render = (omits: NonNullable<TextOptions['omits']>): readonly string[] => {
    const lines = renderLines({ ...options, omits })
      .join('\n')
      .replace(/^\n+|(?<=\n\n)\n+/g, '')
      .split('\n');
    return omits.includes('blank-lines') ? lines.filter(Boolean) : lines;
  };
  const room = findRoom(result, options);
  // A URL or a command is never wrapped, so the terminal gives it further rows.
  const countRows = (line: string): number =>
    Math.ceil(stripVTControlCharacters(line).length / (options.width ?? 1)) || 1;
  const fits = (omits: Parameters<typeof render>[0]): boolean =>
    room === undefined || render(omits).reduce((sum, line) => sum + countRows(line), 0) <= room;
  let omits = DETAILS.slice(0, 0);
  while (omits.length < DETAILS.length && !fits(omits)) omits = DETAILS.slice(0, omits.length + 1);
  for (const detail of omits.toReversed()) {
    const others = omits.filter((one) => one !== detail);
    if (fits(others)) omits = others;
  }
  return `${render(omits).join('\n')}\n`;
}

/** A log has no limit. What AWS reported cannot be simulated again, so all of it stays too. */
function findRoom(
  { diagnosis, runtime, verdict, fragment }: ResultDocument,
  { verbose, width }: TextOptions,
): number | undefined {
  if (verbose || width === undefined || (runtime.kind === 'aws' && !fragment)) return undefined;
  const { length } = diagnosis.filter(isProminent);
  if (length === 1) return SCREEN_ROWS;
  return length === 0 && verdict === 'stable' && runtime.kind === 'simulation'
    ? SOUND_ROWS
    : undefined;
}
