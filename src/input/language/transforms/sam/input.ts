import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import type { Template } from '../../../template/index.ts';
import { NO_VALUE } from '../../intrinsics/no-value.ts';
import { descend, type LinkedPath } from '../../linked-path.ts';
import { createStaticEvaluator, type TransformContext } from '../static-evaluator.ts';
import { isIntrinsic, isOmitted, parseIf, toText } from './values.ts';

/** Properties whose value the transform must know. */
const STATIC_PROPERTY =
  /^(\w+Uri|AutoPublish\w+|PackageType|StageName|Path|Method|Location|Enabled|\w+Policy|CreateUsagePlan|(Auth)?Type)$/;

function listSamResources(body: JsonObject) {
  return Object.entries(toObject(body['Resources'])).filter(([, resource]) =>
    toText(toObject(resource)['Type']).startsWith('AWS::Serverless::'),
  );
}

/**
 * On AWS, AWS::LanguageExtensions evaluates functions before the SAM transform sees them. Does the
 * same, in place, for Fn::If and for the properties that decide the expansion.
 */
export function evaluateStaticProperties(template: Template, context: TransformContext): void {
  const { body } = template;
  const conditions = new Map(Object.entries(toObject(body['Conditions'])));
  const evaluator = createStaticEvaluator(template, conditions, context);
  const simplify = (value: JsonValue, at: LinkedPath): JsonValue => {
    const [name = '', ifTrue = null, ifFalse = null] = parseIf(value) ?? [];
    const condition = evaluator.condition(name);
    if (condition !== undefined) return simplify(condition ? ifTrue : ifFalse, at);
    if (isIntrinsic(value)) {
      const found = STATIC_PROPERTY.test(toText(at?.step))
        ? evaluator.evaluate(value, at)
        : undefined;
      return found === undefined || found === NO_VALUE ? value : found;
    }
    if (Array.isArray(value))
      return value
        .map((item, index) => simplify(item, descend(at, index)))
        .filter((item) => !isOmitted(item));
    if (!isObject(value)) return value;
    for (const [key, member] of Object.entries(value)) {
      value[key] = simplify(member, descend(at, key));
      if (isOmitted(value[key])) delete value[key];
    }
    return value;
  };
  simplify(body['Globals'] ?? null, descend(undefined, 'Globals'));
  for (const [id, resource] of listSamResources(body))
    simplify(resource, descend(undefined, 'Resources', id));
}

/** Replaces each included API definition that is not available locally. It is not checked anyway. */
export function skipRemoteDefinitions(template: Template, { lookups }: TransformContext): Template {
  const body = structuredClone(template.body);
  for (const [, resource] of listSamResources(body)) {
    const properties = toObject(toObject(resource)['Properties']);
    const location = getAtPath(properties, [
      'DefinitionBody',
      'Fn::Transform',
      'Parameters',
      'Location',
    ]);
    if (location === undefined) continue;
    if (typeof location !== 'string' || lookups.includedFile(location) === 'unknown')
      properties['DefinitionBody'] = { location };
  }
  return { ...template, body };
}
