// Matches names against patterns, without backtracking. A wildcard also matches slashes. For the
// paths of files, use picomatch.

/** Whether the whole text fits a pattern in which `wildcard` stands for any text. */
export function matchesWildcard(pattern: string, text: string, wildcard = '*'): boolean {
  const [first = '', ...middle] = pattern.split(wildcard);
  const last = middle.pop();
  if (last === undefined) return text === first;
  if (!text.startsWith(first)) return false;
  let end = first.length;
  for (const part of middle) {
    const start = text.indexOf(part, end);
    if (start < 0) return false;
    end = start + part.length;
  }
  return text.slice(end).endsWith(last);
}

/**
 * Like `matchesWildcard`, and `?` stands for one character.
 *
 * @param allowsUnknown - Whether `*` and `?` in the text stand for characters that are unknown
 */
export function matchesGlob(pattern: string, text: string, allowsUnknown = false): boolean {
  const symbols = [...pattern];
  let positions = skipWildcards(symbols, new Set([0]));
  for (const character of text) {
    const next = new Set<number>();
    for (const position of positions) {
      const expected = symbols[position];
      if (expected === '*') next.add(position);
      else if (expected === '?' || expected === character) next.add(position + 1);
      else if (allowsUnknown && character === '?' && expected !== undefined) next.add(position + 1);
    }
    if (allowsUnknown && character === '*') {
      for (let position = Math.min(...positions); position <= symbols.length; position += 1)
        next.add(position);
    }
    if (next.size === 0) return false;
    positions = skipWildcards(symbols, next);
  }
  return positions.has(symbols.length);
}

/** A `*` also matches the empty string. */
function skipWildcards(symbols: readonly string[], positions: Set<number>): Set<number> {
  for (const position of positions) if (symbols[position] === '*') positions.add(position + 1); // The loop also visits added positions.
  return positions;
}
