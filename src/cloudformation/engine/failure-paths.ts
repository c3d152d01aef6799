import { isObject, type JsonValue, type Path, UserError } from '../../base/common/index.ts';
import { parseIntrinsic } from '../../input/language/index.ts';

/**
 * Narrows a failed evaluation down to the first string or function that fails on its own.
 *
 * @param evaluate - throws a `UserError` for `value`, and has no side effects
 */
export function findFailingPath(value: JsonValue, evaluate: (part: JsonValue) => unknown): Path {
  const fails = ([, part]: readonly [unknown, JsonValue]): boolean => {
    try {
      evaluate(part);
      return false;
    } catch (error) {
      if (error instanceof UserError) return true;
      throw error;
    }
  };
  const failing = listMembers(value).find(fails);
  return failing === undefined ? [] : [failing[0], ...findFailingPath(failing[1], evaluate)];
}

function listMembers(value: JsonValue): readonly (readonly [string | number, JsonValue])[] {
  if (Array.isArray(value)) return [...value.entries()];
  return isObject(value) && parseIntrinsic(value) === undefined ? Object.entries(value) : [];
}
