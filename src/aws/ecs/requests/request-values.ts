import { asText, type JsonObject, type JsonValue } from '../../../base/common/index.ts';

export { filterObjects as list, getMember } from '../../../base/common/index.ts';

export function asStringList(value: JsonValue | undefined): readonly string[] {
  if (!Array.isArray(value)) return [];
  return value.filter((item) => item !== null && typeof item !== 'object').map(String);
}

/** The CDK's placeholders for parameter and subnet lookups that have not run. */
const CDK_DUMMY_VALUE = /dummy-value-for-|^[ps]-\d{5}$/;

/** Strings with a dynamic reference or a lookup placeholder are not validated. */
export function isUnresolved(text: string): boolean {
  return text.includes('{{resolve:') || CDK_DUMMY_VALUE.test(text);
}

export function asResolvedString(value: JsonValue | undefined): string | undefined {
  const known = asText(value);
  return known === undefined || isUnresolved(known) ? undefined : known;
}

/** Empty lists and strings count as unspecified. */
export function isSpecified(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length > 0;
  return value !== undefined && value !== null && value !== '';
}

/** Drops the top-level members that are empty, as a parameter without a value leaves them. */
export function omitUnspecified(request: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(request).filter(([, value]) => isSpecified(value)));
}

/** Matches objects such as `{ "Fn::If": … }`. */
export function isUnresolvedIntrinsic(value: JsonObject): boolean {
  const keys = Object.keys(value);
  return keys.length === 1 && /^(fn::|ref$)/i.test(keys[0] ?? '');
}

export function getName({ name }: JsonObject): string {
  return asText(name) ?? '';
}

/** Returns the index of the first known name that repeats an earlier one, or -1. */
export function findDuplicateIndex(names: readonly (string | undefined)[]): number {
  return names.findIndex((name, index) => name !== undefined && names.indexOf(name) !== index);
}

/** Returns the template's spelling of an API member, for hints. */
export function toPropertyName(member: string): string {
  return member.charAt(0).toUpperCase() + member.slice(1);
}

/** Returns a task definition's network mode, or undefined if it is unresolved. */
export function readNetworkMode({ networkMode }: JsonObject): string | undefined {
  return isSpecified(networkMode) ? asResolvedString(networkMode) : 'bridge';
}
