import {
  type JsonObject,
  type JsonValue,
  type Path,
  toObject,
} from '../../../base/common/index.ts';

/**
 * Restores properties that were omitted because their value is unknown. Each becomes an unresolved
 * reference, so rules treat it as present but do not validate it.
 */
export function restoreUnknownValues(desired: JsonObject, paths: readonly Path[]): JsonObject {
  return paths.reduce((all, path) => toObject(markUnknown(all, path)), desired);
}

function markUnknown(value: JsonValue | undefined, [step, ...rest]: Path): JsonValue {
  if (step === undefined) return '{{resolve:unknown}}';
  if (Array.isArray(value)) {
    return value.map((item, index) => (index === step ? markUnknown(item, rest) : item));
  }
  const object = toObject(value);
  return { ...object, [step]: markUnknown(object[step], rest) };
}
