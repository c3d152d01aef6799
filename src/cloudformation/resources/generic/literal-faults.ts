import { maskPlaceholders } from '../../../aws/resources/index.ts';
import {
  findLiteralParts,
  getAtPath,
  isAlwaysRejected,
  type JsonObject,
  mapStrings,
  type Path,
  toPointer,
} from '../../../base/common/index.ts';

/** Applies rules to properties with placeholders, and returns the violations that no real value cures. */
export function findCertainViolations<Violation extends { readonly path: Path }>(
  validate: (properties: JsonObject) => readonly Violation[],
  properties: JsonObject,
  placeholders: readonly string[],
): readonly Violation[] {
  const masked = maskPlaceholders(properties, placeholders) as JsonObject;
  const certain = validate(masked);
  if (placeholders.length === 0) return certain;
  const literal = validate(properties).filter(({ path }) => {
    const value = getAtPath(properties, path);
    const parts = findLiteralParts(value, placeholders);
    const isHere = (other: Violation) => toPointer(other.path) === toPointer(path);
    if (parts === undefined || certain.some(isHere)) return false;
    return isAlwaysRejected(parts, (text) => {
      const changed = mapStrings(properties, (one) =>
        one === value ? text : maskPlaceholders(one, placeholders),
      );
      return validate(changed as JsonObject).some(isHere);
    });
  });
  return [...certain, ...literal];
}
