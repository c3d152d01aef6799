/** A secret value and the text that replaces it. */
export interface Redaction {
  readonly value: string;
  readonly shown: string;
}

/** Shorter values match only as whole words, to avoid false positives. */
const MIN_SUBSTRING_LENGTH = 4;

/**
 * Replaces secret values in a message. Also matches Go-quoted values,
 * which are escaped like JSON for all common characters.
 */
export function redactValues(text: string, redactions: readonly Redaction[]): string {
  const replacements = new Map<string, string>();
  for (const { value, shown } of redactions) {
    if (value === '' || value === shown) continue;
    replacements.set(value, shown);
    replacements.set(JSON.stringify(value).slice(1, -1), shown);
  }
  if (replacements.size === 0) return text;
  const longestFirst = [...replacements.keys()].sort((a, b) => b.length - a.length);
  const pattern = new RegExp(longestFirst.map(toPattern).join('|'), 'g');
  return text.replace(pattern, (found) => replacements.get(found) ?? found);
}

function toPattern(value: string): string {
  const literal = RegExp.escape(value);
  return value.length < MIN_SUBSTRING_LENGTH ? `(?<![\\w])${literal}(?![\\w])` : literal;
}

/** Short texts, words, small numbers and Regions. */
const COMMON_VALUE =
  /^(.{0,5}|[A-Z]?[a-z]{1,11}|[A-Z]{1,11}|\d{1,7}|[-*.]*|[a-z]{2}(-[a-z]+)+-\d)$/s;

/** Whether unrelated text is unlikely to contain a value, so that it can be masked anywhere. */
export function isDistinctive(value: string): boolean {
  return !COMMON_VALUE.test(value);
}
