// Masks the passwords in data that has the form of a template or of an API response.

import {
  formatJsonValue,
  getAtPath,
  isLikelyPassword,
  type JsonObject,
  type JsonValue,
  MASK,
  mapStrings,
  maskOutput,
  parsePointer,
  replaceAtPath,
} from '../../base/common/index.ts';
import type { ResourceChange } from '../../cloudformation/change-sets/index.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import { findPasswords } from '../../input/template/index.ts';
import type { Listing } from '../requests/index.ts';

/** Masks NoEcho values (CloudFormation rule P17) and passwords. */
export function toMaskedListing(items: readonly JsonObject[]): Listing {
  return { items: maskPasswords(maskNoEchoDeep(items), []) };
}

/** The contexts say which name a changed value has. They are still JSON afterward. */
export function maskChange(change: ResourceChange, knownValues: readonly string[]): ResourceChange {
  const { BeforeContext, AfterContext, Details } = change;
  const contexts = [BeforeContext, AfterContext].map(
    (text): JsonValue => JSON.parse(text ?? 'null'),
  );
  // Both sides are masked together, because a change can move a password to another name.
  const [before = null, after = null] = maskPasswords(contexts, knownValues);
  const mask = (text: string): string => maskOutput(text, knownValues);
  const details = Details.map((detail) => {
    const { Path: pointer = '', BeforeValue, AfterValue } = detail.Target;
    const read = (context: JsonValue, text: string): string =>
      formatJsonValue(getAtPath(context, parsePointer(context, pointer)) ?? mask(text));
    const Target = {
      ...detail.Target,
      ...(BeforeValue && { BeforeValue: read(before, BeforeValue) }),
      ...(AfterValue && { AfterValue: read(after, AfterValue) }),
    };
    return { ...detail, Target };
  });
  return {
    ...change,
    ...(change.PhysicalResourceId && { PhysicalResourceId: mask(change.PhysicalResourceId) }),
    Details: details,
    ...(BeforeContext && { BeforeContext: JSON.stringify(before) }),
    ...(AfterContext && { AfterContext: JSON.stringify(after) }),
  };
}

function maskPasswords<Item extends JsonValue>(
  items: readonly Item[],
  knownValues: readonly string[],
): readonly Item[] {
  const data: JsonValue = [...items];
  const passwords = findPasswords(data);
  const hidden = [
    ...knownValues,
    ...passwords.flatMap(({ values }) => values.filter(isLikelyPassword)),
  ];
  const masked = passwords
    .filter(({ path, values }) => values.includes(String(getAtPath(data, path))))
    .reduce<JsonValue>((rest, { path }) => replaceAtPath(rest, path, MASK), data);
  return mapStrings(masked, (text) => maskOutput(text, hidden)) as Item[];
}
