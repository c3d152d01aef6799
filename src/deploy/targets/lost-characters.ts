// GetTemplate returns `?` for each character above U+007F, although the stack has the original.
// Source: `mangleLikeCloudFormation` of the CDK CLI.

import { isObject, type JsonValue } from '../../base/common/index.ts';
import type { Template } from '../../input/template/index.ts';

const NON_ASCII = /[\u{80}-\u{10ffff}]/gu;
const LINE = /\S(?:.*\S)?/g;
const JSON_STRING = /"(?:[^"\\\n]|\\.)*"/g;
/** A value with fewer letters and digits could be found in unrelated text. */
const MIN_CONTEXT = 4;

/** Takes a line or a value of a deployed template from the new version, if only `?` differs. */
export function restoreCharacters(deployed: string, { text, body }: Template): string {
  if (!deployed.includes('?')) return deployed;
  if (mangle(text) === deployed) return text;
  const values = listStrings(body);
  const quoted = values.map((value) => JSON.stringify(value));
  const lines = restoreMatches(deployed, LINE, text.match(LINE) ?? []);
  let restored = restoreMatches(lines, JSON_STRING, quoted);
  for (const value of values) {
    const lost = mangle(value);
    const isDistinct = lost.replace(/\W/g, '').length >= MIN_CONTEXT && !/["'\\\n]/.test(value);
    if (lost !== value && isDistinct && !values.includes(lost))
      restored = restored.replaceAll(lost, () => value);
  }
  return restored;
}

function mangle(text: string): string {
  return text.replace(NON_ASCII, '?');
}

/** Originals that lose the same characters are taken in their order. */
function restoreMatches(text: string, pattern: RegExp, originals: readonly string[]): string {
  const queues = new Map<string, string[]>();
  for (const original of originals) {
    const lost = mangle(original);
    if (lost.includes('?')) queues.set(lost, [...(queues.get(lost) ?? []), original]);
  }
  return text.replace(pattern, (match) => {
    const queue = queues.get(match) ?? [];
    return (queue.length > 1 ? queue.shift() : queue[0]) ?? match;
  });
}

function listStrings(value: JsonValue): readonly string[] {
  if (typeof value === 'string') return [value];
  if (Array.isArray(value)) return value.flatMap(listStrings);
  return isObject(value) ? Object.entries(value).flat().flatMap(listStrings) : [];
}
