import { isObject, type JsonValue, type Path } from '../../base/common/index.ts';

/** A Unicode character that resembles an ASCII one, typically from copy and paste. */
export interface LookAlike {
  readonly character: string;
  readonly resembles: 'space' | 'quote' | 'hyphen';
  readonly path: Path;
}

const SPACES = '\u00a0\u00ad\u2000-\u200f\u2028\u2029\u202f\u205f-\u2064\u3000\ufeff';
const LOOK_ALIKE = new RegExp(`[${SPACES}\u2013\u2014\u2018-\u201f]`);

/** Only the ends of a string are checked, because these characters are legitimate within prose. */
const PATTERNS: readonly (readonly [LookAlike['resembles'], RegExp])[] = [
  ['space', new RegExp(`^-?[${SPACES}]|[${SPACES}]$`)],
  ['quote', /^[\u2018-\u201f].*[\u2018-\u201f]$/],
  ['hyphen', /^[\u2013\u2014](?=\s)/],
];

/** Searches keys and single-line values in document order. */
export function findLookAlikes(text: string, body: JsonValue): readonly LookAlike[] {
  return LOOK_ALIKE.test(text) ? searchValue(body, []) : [];
}

function searchValue(value: JsonValue, path: Path): readonly LookAlike[] {
  if (typeof value === 'string') return searchString(value, path);
  if (Array.isArray(value))
    return value.flatMap((item, index) => searchValue(item, [...path, index]));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, member]) => {
    const at = [...path, key];
    return [...searchString(key, at), ...searchValue(member, at)];
  });
}

function searchString(text: string, path: Path): readonly LookAlike[] {
  if (!LOOK_ALIKE.test(text) || text.includes('\n')) return [];
  const found = PATTERNS.find(([, pattern]) => pattern.test(text));
  if (found === undefined) return [];
  const [resembles, pattern] = found;
  const character = LOOK_ALIKE.exec(pattern.exec(text)?.[0] ?? '')?.[0] ?? '';
  return [{ character, resembles, path }];
}

export function formatCodePoint(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
}
