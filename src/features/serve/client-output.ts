import {
  type EpochMs,
  isObject,
  type JsonObject,
  type JsonValue,
  SECOND_MS,
} from '../../base/common/index.ts';
import { maskNoEcho } from '../../input/language/index.ts';
import type { LiveAccount } from './live-account.ts';

/** Copies a response, with wall-clock timestamps and without NoEcho placeholders. */
export function toClientOutput(live: LiveAccount, output: JsonObject): JsonObject {
  const convert = (value: JsonValue): JsonValue => {
    if (typeof value === 'string') return maskNoEcho(value);
    if (Array.isArray(value)) return value.map(convert);
    return isObject(value) ? toClientOutput(live, value) : value;
  };
  const copy: JsonObject = { ...output };
  for (const [member, value] of Object.entries(output)) {
    copy[member] =
      typeof value === 'number' && (member.endsWith('At') || member === 'expirationDate')
        ? live.toWallMs(Math.round(value * SECOND_MS) as EpochMs) / SECOND_MS
        : convert(value);
  }
  return copy;
}
