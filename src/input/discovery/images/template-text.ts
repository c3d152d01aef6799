import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';

/** A text in which `UNKNOWN` marks what only a deployment determines. */
export interface PartialText {
  readonly text: string;
  /** The parameters, resources and exports that it comes from. */
  readonly sources: readonly string[];
}

export interface TemplateScope {
  readonly body: JsonObject;
  readonly parameters: { readonly [name: string]: PartialText };
}

/** Ends circular conditions and references. */
const DEPTH_MAX = 12;
const LENGTH_MAX = 100_000;

/** Evaluates as much of a value as the template and its known parameters determine. */
export function evaluateText(
  value: JsonValue | undefined,
  scope: TemplateScope,
  depth = 0,
): PartialText {
  const selected = selectBranch(value, scope, depth);
  if (selected === undefined || selected === null || depth > DEPTH_MAX) return toUnknown();
  if (typeof selected !== 'object') {
    const text = String(selected);
    return text.includes('{{resolve:') ? toUnknown() : { text, sources: [] };
  }
  const evaluate = (item: JsonValue | undefined) => evaluateText(item, scope, depth + 1);
  const [name, argument] = Object.entries(toObject(selected))[0] ?? [];
  const items = Array.isArray(argument) ? argument : [argument];
  const [first, second] = items;
  if (name === 'Ref') return evaluateReference(String(first), scope, depth);
  if (name === 'Fn::GetAtt') return evaluateReference(items.join('.'), scope, depth);
  if (name === 'Fn::ImportValue') return toUnknown(evaluate(first).text);
  if (name === 'Fn::Join' && Array.isArray(second)) return join(second.map(evaluate), first);
  if (name === 'Fn::FindInMap') {
    const path = items.slice(0, 3).map((item) => evaluate(item).text);
    return evaluate(getAtPath(scope.body, ['Mappings', ...path]));
  }
  if (name !== 'Fn::Sub' || typeof first !== 'string') return toUnknown();
  const variables = toObject(second);
  const parts = first.split(/\$\{([^{}]*)\}/).map((part, index) => {
    if (index % 2 === 0) return evaluate(part);
    if (part.startsWith('!')) return evaluate(`\${${part.slice(1)}}`);
    return evaluate(Object.hasOwn(variables, part) ? variables[part] : { Ref: part });
  });
  return join(parts, '');
}

/** Follows `Fn::If`. Returns undefined if the condition is unknown. */
export function selectBranch(
  value: JsonValue | undefined,
  scope: TemplateScope,
  depth = 0,
): JsonValue | undefined {
  const branches = isObject(value) ? value['Fn::If'] : undefined;
  if (!Array.isArray(branches)) return value;
  const isMet = evaluateCondition({ Condition: branches[0] ?? null }, scope, depth + 1);
  return isMet === undefined ? undefined : selectBranch(branches[isMet ? 1 : 2], scope, depth);
}

/** Returns undefined if the result is unknown. */
export function evaluateCondition(
  value: JsonValue | undefined,
  scope: TemplateScope,
  depth = 0,
): boolean | undefined {
  if (depth > DEPTH_MAX) return undefined;
  const evaluate = (item: JsonValue | undefined) => evaluateCondition(item, scope, depth + 1);
  const [name, argument] = Object.entries(toObject(value))[0] ?? [];
  if (name === 'Condition')
    return evaluate(getAtPath(scope.body, ['Conditions', String(argument)]));
  if (!Array.isArray(argument)) return undefined;
  if (name === 'Fn::Equals') {
    const [a = '', b = ''] = argument.map((item) => evaluateText(item, scope, depth + 1).text);
    // A value that is supplied later is not empty.
    return `${a}${b}`.includes(UNKNOWN) && a !== '' && b !== '' ? undefined : a === b;
  }
  const results = argument.map(evaluate);
  const decisive = name === 'Fn::Or';
  if (name !== 'Fn::Not' && results.includes(decisive)) return decisive;
  if (results.includes(undefined)) return undefined;
  return name === 'Fn::Not' ? !results[0] : !decisive;
}

function evaluateReference(reference: string, scope: TemplateScope, depth: number): PartialText {
  const [name = '', ...attribute] = reference.split('.');
  const { body, parameters } = scope;
  const { Default: fallback, Type: type, NoEcho } = toObject(getAtPath(body, ['Parameters', name]));
  if (type !== undefined) {
    if (String(type).startsWith('AWS::SSM::') || String(NoEcho) === 'true') return toUnknown(name);
    const given = Object.hasOwn(parameters, name) ? parameters[name] : undefined;
    const { text, sources } = given ?? evaluateText(fallback, scope, depth + 1);
    return { text, sources: [...sources, name] };
  }
  if (name === 'AWS::StackName') return parameters[name] ?? toUnknown();
  const resource = toObject(getAtPath(body, ['Resources', name]));
  if (resource['Type'] !== 'AWS::ECR::Repository')
    return name.startsWith('AWS::') ? toUnknown() : toUnknown(attribute.at(-1) ?? name);
  const repositoryName = getAtPath(resource, ['Properties', 'RepositoryName']);
  const { text } = evaluateText(repositoryName, scope, depth + 1);
  const registry = attribute.length > 0 ? `${UNKNOWN}.dkr.ecr.${UNKNOWN}/` : '';
  return { text: `${registry}${text}`, sources: [name] };
}

function join(parts: readonly PartialText[], separator: JsonValue | undefined): PartialText {
  const text = parts.map((part) => part.text).join(String(separator));
  const sources = [...new Set(parts.flatMap((part) => part.sources))];
  return text.length > LENGTH_MAX ? toUnknown() : { text, sources };
}

function toUnknown(...sources: string[]): PartialText {
  return { text: UNKNOWN, sources };
}
