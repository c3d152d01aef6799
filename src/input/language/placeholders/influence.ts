import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { getReferencedNames } from '../transforms/parameter-uses.ts';

/**
 * Lists the parameters and resources that an expression refers to.
 *
 * @param body - The template, to include what the conditions of the expression refer to
 */
export function listReferencedNames(value: JsonValue, body: JsonObject = {}): Set<string> {
  const names = new Set<string>();
  const conditions = new Set<string>();
  const visit = (item: JsonValue | undefined): void => {
    if (Array.isArray(item)) item.forEach(visit);
    if (!isObject(item)) return;
    for (const name of getReferencedNames(item)) names.add(name);
    const condition = getAtPath(item, ['Fn::If', 0]) ?? item['Condition'];
    if (typeof condition === 'string' && !conditions.has(condition)) {
      conditions.add(condition);
      visit(getAtPath(body, ['Conditions', condition]));
    }
    Object.values(item).forEach(visit);
  };
  visit(value);
  return names;
}
