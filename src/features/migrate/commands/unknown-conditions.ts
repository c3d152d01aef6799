import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { type CompiledTemplate, hasPendingToken } from '../../../input/language/index.ts';

/** Lists the conditions that depend on a parameter whose value in Parameter Store is unknown. */
export function listUnknownConditions({ template, model }: CompiledTemplate): readonly string[] {
  const conditions = template.body['Conditions'];
  const isUnknown = (value: JsonValue | undefined): boolean => {
    if (Array.isArray(value)) return value.some(isUnknown);
    if (!isObject(value)) return false;
    const { Ref, Condition } = value;
    if (typeof Ref === 'string') return hasPendingToken(String(model.parameters[Ref]?.value));
    if (typeof Condition === 'string') return isUnknown(getMember(conditions, Condition));
    return Object.values(value).some(isUnknown);
  };
  return Object.keys(model.conditions).filter((Condition) => isUnknown({ Condition }));
}

/** Returns the template body in which the named conditions have the opposite result. */
export function invertConditions(
  { template: { body }, model }: CompiledTemplate,
  names: readonly string[],
): JsonObject {
  const inverted = names.map((name) => [
    name,
    { 'Fn::Equals': ['false', String(model.conditions[name])] },
  ]);
  const declared = isObject(body['Conditions']) ? body['Conditions'] : {};
  return { ...body, Conditions: { ...declared, ...Object.fromEntries(inverted) } };
}
