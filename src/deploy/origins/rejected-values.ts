// Finds the values that a service's message is about, if the error points to no single value.

import { isObject, type JsonValue, type Path } from '../../base/common/index.ts';
import { isPlainValue } from './related-values.ts';

/** CloudFormation adds these to a message, whatever it is about. */
const WRAPPERS =
  /Invalid request provided: (Create|Update)? ?\w+( error)?:|Invalid request provided:|\((Service|RequestToken): [^)]*\)/g;
/** Other messages say that a property is missing or not allowed, which no value changes. */
const ABOUT_VALUE =
  /\b(invalid|not (a )?valid|malformed|unable to (describe|find|parse)|not found|does not exist|inactive|must match|between|(greater|less) than|too (long|short))\b/i;
/** A name such as `invalid-orders` is the user's, and says nothing. */
const COMPOUND_NAME = /\w+(?:[-/.]\w+)+/g;
const QUOTED_LENGTH_MIN = 4;

interface Member {
  readonly path: Path;
  readonly value: JsonValue;
}

/** Lists the parts of a structure that a message quotes, or else those that it names. */
export function findRejectedValues(
  reason: string,
  structure: JsonValue,
  at: Path,
): readonly Path[] {
  const message = reason.replace(WRAPPERS, ' ');
  if (!ABOUT_VALUE.test(message.replace(COMPOUND_NAME, ' '))) return [];
  const members = listMembers(structure, at);
  const tokens = message.split(/[.:]?(?:[\s'"(),[\]]|$)/);
  // A placeholder such as `cluster` is also a word of many messages.
  const quoted = members.filter(({ value }) =>
    [value]
      .flat()
      .some(
        (item) =>
          typeof item === 'string' &&
          item.length >= QUOTED_LENGTH_MIN &&
          /[^a-z]/i.test(item) &&
          tokens.includes(item),
      ),
  );
  if (quoted.length > 0) return quoted.map(({ path }) => path);
  // The subject comes first, as in "The task definition was not found in the cluster".
  const locate = ({ path }: Member): number =>
    toWords(message).indexOf(toWords(String(path.at(-1))));
  const named = members.filter((member) => locate(member) !== -1);
  const first = Math.min(...named.map(locate));
  return named.filter((member) => locate(member) === first).map(({ path }) => path);
}

export function listMembers(value: JsonValue, path: Path): readonly Member[] {
  if (isPlainValue(value)) return [{ path, value }];
  if (Array.isArray(value))
    return value.flatMap((item, index) => listMembers(item, [...path, index]));
  return Object.entries(isObject(value) ? value : {})
    .filter(([key]) => key !== 'Environment' && key !== 'Tags')
    .flatMap(([key, item]) => listMembers(item, [...path, key]));
}

/** Makes `TaskDefinition` and "task definitions" equal. */
function toWords(text: string): string {
  const spaced = ` ${text.replace(/([a-z])([A-Z])/g, '$1 $2')} `;
  return spaced.toLowerCase().replace(/s?[^a-z\d]+/g, ' ');
}
