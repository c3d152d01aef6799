import { isObject, type JsonValue, jsonEquals, type Path } from '../../base/common/index.ts';

export interface JsonDifference {
  readonly path: Path;
  /** Absent if the value was added. */
  readonly before?: JsonValue | undefined;
  /** Absent if the value was removed. */
  readonly after?: JsonValue | undefined;
}

/** Returns the deepest paths at which two values differ. Arrays are compared by index. */
export function diffJson(
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  path: Path = [],
): readonly JsonDifference[] {
  if (jsonEquals(before, after)) return [];
  if (before === undefined) return [{ path, after }];
  if (after === undefined) return [{ path, before }];
  if (Array.isArray(before) && Array.isArray(after)) {
    const longer = before.length > after.length ? before : after;
    return longer.flatMap((_, index) => diffJson(before[index], after[index], [...path, index]));
  }
  if (!isObject(before) || !isObject(after)) return [{ path, before, after }];
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names].flatMap((name) => diffJson(before[name], after[name], [...path, name]));
}
