import {
  asText,
  type EpochMs,
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
  MINUTE_MS,
  SECOND_MS,
} from '../../base/common/index.ts';

export function readObjects(value: JsonValue | undefined, member: string): readonly JsonObject[] {
  return filterObjects(getMember(value, member));
}

/** Returns an empty string if the field is missing. */
export function readStringField(value: JsonValue | undefined, member: string): string {
  return asText(getMember(value, member)) ?? '';
}

/** Accepts a number in a string. Returns undefined if the field is missing or not a number. */
export function readNumberField(value: JsonValue | undefined, member: string): number | undefined {
  const number = Number.parseFloat(readStringField(value, member));
  return Number.isFinite(number) ? number : undefined;
}

/** Accepts `true`, `"true"` and `"True"`. */
export function isTrue(value: JsonValue | undefined): boolean {
  return value === true || value === 'true' || value === 'True';
}

/** Returns 0 if the field is missing or invalid. */
export function readTimestamp(value: JsonObject, member: string): EpochMs {
  return (parseTimestamp(readStringField(value, member)) ?? 0) as EpochMs;
}

/** As seconds, a larger number would be after the year 5000. */
const MAX_EPOCH_SECONDS = 1e11;
const MAX_EPOCH_MS = MAX_EPOCH_SECONDS * SECOND_MS;
const EPOCH = /^(?:\/Date\()?(\d+(?:\.\d+)?)(?:\)\/)?$/;
const DATE_TIME =
  /^(\d{4}-\d\d-\d\d|\p{L}+ \d\d?, \d{4}|\d\d? \p{L}+ \d{4})(?:T|,? (?:at )?)(\d\d?:\d\d(?::\d\d)?)(?:[.,](\d+))?(\s[AaPp][Mm])? ?\(?(?:Z|UTC|GMT)?(?:([+-])(\d\d?):?(\d\d)?)?\)?$/u;

/**
 * Parses RFC 3339, epoch seconds or milliseconds, and the console's formats, such as `March 4, 2026
 * at 10:01 (UTC+1:00)`. A time without a zone is in UTC.
 */
export function parseTimestamp(text: string): number | undefined {
  const epoch = Number(EPOCH.exec(text)?.[1]);
  if (epoch < MAX_EPOCH_MS)
    return Math.round(epoch < MAX_EPOCH_SECONDS ? epoch * SECOND_MS : epoch);
  const [, date, time, fraction = '0', half = '', sign, hours = 0, minutes = 0] =
    DATE_TIME.exec(text) ?? [];
  const ms = Date.parse(`${date} ${time} ${half.trim()} UTC`);
  if (Number.isNaN(ms)) return undefined;
  const offsetMs = (Number(hours) * 60 + Number(minutes)) * MINUTE_MS * (sign === '-' ? -1 : 1);
  return ms + Math.round(Number(`0.${fraction}`) * SECOND_MS) - offsetMs;
}
