import type { SourceLine } from './model.ts';

/**
 * Finds the values that took the place of a lost one: an added line has them after the same text.
 *
 * @param pattern - Matches every value of the kind
 */
export function listReplacements(
  lost: readonly SourceLine[],
  added: readonly SourceLine[],
  pattern: RegExp,
  isOld: (value: string) => boolean,
): readonly { readonly found: string; readonly at: SourceLine }[] {
  const listValues = (at: SourceLine) =>
    [...at.text.matchAll(pattern)].map(({ 0: found, index }) => ({
      at,
      found,
      start: at.text
        .slice(0, index)
        .replace(pattern, (one) => (one === found || isOld(one) ? '' : one))
        .replace(/[\s'"`]/g, ''),
    }));
  const places = lost.flatMap(listValues).filter(({ found }) => isOld(found));
  return added
    .flatMap(listValues)
    .filter(({ at, start }) =>
      places.some((old) => old.start === start && (start !== '' || old.at.path === at.path)),
    );
}
