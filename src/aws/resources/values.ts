import {
  containsPlaceholder,
  isObject,
  type JsonValue,
  mapStrings,
} from '../../base/common/index.ts';

export function listKnownStrings(value: JsonValue | undefined): readonly string[] {
  return Array.isArray(value) ? value.flatMap((item) => toKnownString(item) ?? []) : [];
}

/** Returns a resolved string or number as a string, and undefined for anything else. */
export function toKnownString(value: JsonValue | undefined): string | undefined {
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' && !isDeferredValue(value) ? value : undefined;
}

/** Returns a resolved number, which may be written as a string. */
export function toKnownNumber(value: JsonValue | undefined): number | undefined {
  const text = toKnownString(value)?.trim();
  return text === undefined || text === '' || Number.isNaN(Number(text)) ? undefined : Number(text);
}

/** Returns the index and value of each item, or nothing if the value is not a list. */
export function listEntries(
  value: JsonValue | undefined,
): readonly (readonly [number, JsonValue])[] {
  return Array.isArray(value) ? value.map((item, index) => [index, item]) : [];
}

/** Whether a value is an intrinsic function, a dynamic reference or a stand-in for a secret. */
export function isDeferredValue(value: JsonValue | undefined): boolean {
  if (typeof value === 'string') return value.includes('{{resolve:');
  return isObject(value) && Object.keys(value).some((key) => key === 'Ref' || /^Fn::/.test(key));
}

export function containsUnresolved(value: JsonValue | undefined): boolean {
  if (isDeferredValue(value)) return true;
  const members = Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [];
  return members.some(containsUnresolved);
}

/** Replaces generated placeholders with unresolved values, so that rules skip them. */
export function maskPlaceholders(value: JsonValue, placeholders: readonly string[]): JsonValue {
  if (placeholders.length === 0) return value;
  return mapStrings(value, (text) =>
    containsPlaceholder(text, placeholders) ? { Ref: text } : text,
  );
}
