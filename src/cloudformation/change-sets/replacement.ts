import { isObject, type JsonObject, type JsonValue, jsonEquals } from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';

/** Returns pointers to changed, added or removed create-only values (CloudFormation rule L32). */
export function findReplacementCauses(
  { createOnly }: Pick<TypeFacts, 'createOnly'>,
  before: JsonObject,
  after: JsonObject,
): readonly string[] {
  return createOnly.filter((pointer) => {
    const steps = pointer.split('/').slice(1);
    return !jsonEquals(collectValues(before, steps), collectValues(after, steps));
  });
}

/** Returns all values at a path in which `*` matches any element. */
function collectValues(
  value: JsonValue | undefined,
  [step, ...rest]: readonly string[],
): JsonValue[] {
  if (value === undefined) return [];
  if (step === undefined) return [value];
  if (step === '*') {
    const elements = isObject(value) ? Object.values(value) : Array.isArray(value) ? value : [];
    return elements.flatMap((element) => collectValues(element, rest));
  }
  return isObject(value) ? collectValues(value[step], rest) : [];
}
