/** Limits the depth of JSON text before it is parsed, because comparing values recurses. */

/** The plans of generated roots have 14 levels. A module adds three, and a nested block two. */
export const MAX_DEPTH = 128;
export const TOO_DEEP = `is nested more than ${MAX_DEPTH} levels deep`;

const [QUOTE, BACKSLASH, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [...'"\\[]{}'].map(
  (character) => character.charCodeAt(0),
);

/** Stops at the first value that is too deep. Brackets in strings do not count. */
export function isNestedTooDeeply(text: string): boolean {
  let depth = 0;
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) index = findStringEnd(text, index);
    else if (code === CLOSE_ARRAY || code === CLOSE_OBJECT) depth -= 1;
    else if (code === OPEN_ARRAY || code === OPEN_OBJECT) depth += 1;
    if (depth > MAX_DEPTH) return true;
  }
  return false;
}

function findStringEnd(text: string, start: number): number {
  let index = start + 1;
  for (; index < text.length && text.charCodeAt(index) !== QUOTE; index += 1) {
    if (text.charCodeAt(index) === BACKSLASH) index += 1;
  }
  return index;
}
