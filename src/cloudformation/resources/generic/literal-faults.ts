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
export function findCertainViolations<
  Violation extends { readonly path: Path; readonly message?: string },
>(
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
  // The length of a placeholder can break a further rule, which must not be reported first.
  const dependsOnLength = ({ path, message }: Violation): number => {
    const value = String(getAtPath(properties, path));
    const short = findLiteralParts(value, placeholders)?.join('a') ?? value;
    const found = validate(
      mapStrings(properties, (one) => (one === value ? short : one)) as JsonObject,
    );
    return Number(!found.some((one) => one.message === message?.replaceAll(value, short)));
  };
  return [...certain, ...literal.toSorted((a, b) => dependsOnLength(a) - dependsOnLength(b))];
}
