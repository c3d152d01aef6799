// Pairs what a template says with the values that it had in one run.

import type { ResourceSnapshot } from '../../../analysis/diagnosis/index.ts';
import {
  asString,
  asText,
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  toArray,
  toObject,
} from '../../../base/common/index.ts';
import {
  createModelPathMapper,
  getModelValue,
  parseIntrinsic,
  type StackModel,
} from '../../../input/language/index.ts';

/** A string or number that a property or a parameter has. */
export interface TemplateValue {
  /** In the model. */
  readonly path: Path;
  readonly text: string;
  /** A literal or a function. */
  readonly written: JsonValue;
  /** The conditions without which the template does not use the value. */
  readonly conditions: readonly string[];
}

/**
 * Lists the values of all properties, and then those of the parameters.
 *
 * @param isRequested - False if a rollback may have restored an earlier model
 */
export function listTemplateValues(
  body: JsonObject,
  model: StackModel,
  snapshots: readonly ResourceSnapshot[],
  isRequested: boolean,
): readonly TemplateValue[] {
  const properties = new Map(snapshots.toReversed().map((one) => [`${one.logicalId}`, one]));
  const toModelPath = createModelPathMapper({ body }, model.conditions);
  const evaluate = (path: Path): string | undefined => {
    const compiled = asText(getModelValue(model, path));
    const resolved = asText(getAtPath(properties.get(String(path[1]))?.properties, path.slice(3)));
    return isRequested ? (compiled ?? resolved) : (resolved ?? compiled);
  };
  const visit = (written: JsonValue, at: Path, conditions: readonly string[]): TemplateValue[] => {
    const call = parseIntrinsic(written);
    if (call === undefined && typeof written === 'object') {
      return Object.entries(written ?? {}).flatMap(([key, member]) =>
        visit(member, [...at, Array.isArray(written) ? Number(key) : key], conditions),
      );
    }
    const path = toModelPath(at);
    const text = evaluate(path);
    if (call?.name !== 'Fn::If' || (text !== undefined && !isOptional(written)))
      return text === undefined ? [] : [{ path, text, written, conditions }];
    const [name, ...branches] = toArray(call.argument);
    const index = model.conditions[String(name)] === false ? 1 : 0;
    return visit(branches[index] ?? null, [...at, 'Fn::If', index + 1], [...conditions, `${name}`]);
  };
  const used = Object.keys(model.resources).flatMap((id) => {
    const { Properties = {}, Condition } = toObject(getAtPath(body, ['Resources', id]));
    const condition = asString(Condition);
    return visit(Properties, ['Resources', id, 'Properties'], condition ? [condition] : []);
  });
  const parameters = Object.entries(model.parameters).flatMap(([Ref, { value }]) =>
    typeof value === 'string'
      ? { path: ['Parameters', Ref], text: value, written: { Ref }, conditions: [] }
      : [],
  );
  return [...used, ...parameters];
}

function isOptional(written: JsonValue): boolean {
  if (!isObject(written)) return false;
  return written['Ref'] === 'AWS::NoValue' || toArray(written['Fn::If']).some(isOptional);
}
