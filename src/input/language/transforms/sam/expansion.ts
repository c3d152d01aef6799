import {
  getOwnMember,
  type Hint,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import type { Template } from '../../../template/index.ts';
import { didYouMean } from '../../errors.ts';
import { descend, type LinkedPath } from '../../linked-path.ts';
import type { NodeOriginMap } from '../origins.ts';
import type { TransformContext } from '../static-evaluator.ts';
import { getSamData, lookUp, type PropertyRules } from './data.ts';
import {
  compact,
  isIntrinsic,
  isOmitted,
  type Members,
  type Optional,
  parseIf,
  pick,
  replaceDeep,
  toText,
} from './values.ts';

/** The state of one run of the SAM transform. */
export interface Expansion {
  /** The input. Its body is a private copy that the expansion may change. */
  readonly template: Template;
  readonly context: TransformContext;
  readonly origins: NodeOriginMap;
  /** The SAM resources, including implicit APIs and embedded connectors. */
  readonly nodes: Map<string, SamNode>;
  readonly resources: JsonObject;
  readonly conditions: JsonObject;
  /** Maps `Function.Alias`, or a name that the transform removes, to generated logical IDs. */
  readonly renamed: Map<string, readonly string[]>;
  /** The routes that events add to each API. */
  readonly routes: Map<string, Route[]>;
  /** The logical IDs that each unchecked detail applies to. */
  readonly unchecked: Map<string, Set<string>>;
}

export interface Route {
  readonly event: SamNode;
  readonly path: string;
  readonly method: string;
  readonly integration: JsonObject;
}

/** A SAM resource, or one of its events. */
export interface SamNode {
  readonly expansion: Expansion;
  /** For an event, the logical ID of its resource followed by the event's name. */
  readonly id: string;
  /** The type, without `AWS::Serverless::`. */
  readonly type: string;
  readonly at: LinkedPath;
  /** Includes values from Globals. */
  readonly properties: JsonObject;
  /** The resource, whose attributes generated resources inherit. */
  readonly declaration: JsonObject;
  /** How the transform's messages about this node start. */
  readonly errorPrefix: string;
}

/** A reason for which the transform rejects a template. */
export class SamError extends Error {
  readonly at: LinkedPath;
  readonly hint: Hint;

  constructor(message: string, at: LinkedPath, hint: Hint) {
    super(message);
    this.at = at;
    this.hint = hint;
  }
}

export function reject(node: SamNode, property: string, message: string, hint: Hint): never {
  throw new SamError(`${node.errorPrefix} ${message}`, locateProperty(node, property), hint);
}

function locateProperty({ expansion, properties, at }: SamNode, name: string): LinkedPath {
  if (!Object.hasOwn(properties, name)) return at;
  return expansion.origins.get(properties)?.get(name)?.at ?? descend(at, 'Properties', name);
}

export function validateProperties(node: SamNode, rules: PropertyRules, typeName: string): void {
  const errorPrefix = `Resource with id [${node.id}] is invalid.`;
  const owner = { ...node, errorPrefix };
  if (!/^[a-zA-Z0-9]+$/.test(node.id))
    reject(owner, '', 'Logical ids must be alphanumeric.', 'Use only letters and digits.');
  for (const [name, value] of Object.entries(node.properties)) {
    const rule = lookUp(rules, name);
    if (rule === undefined) {
      const fallback = `Remove it or correct its indentation. It is unknown to ${getSamData().source}.`;
      const message = `property ${name} not defined for resource of type ${typeName}`;
      reject(owner, name, message, didYouMean(name, Object.keys(rules), fallback));
    }
    const shape = Array.isArray(value) ? 'list' : isObject(value) ? 'map' : 'scalar';
    if (value === null || isIntrinsic(value) || rule.includes(shape)) continue;
    const expected = rule.replace('required ', '').replaceAll(' ', ' or a ');
    const message = `Type of property '${name}' is invalid.`;
    reject(owner, name, message, `Specify a ${expected}.`);
  }
  for (const [name, rule] of Object.entries(rules)) {
    if (rule.startsWith('required') && node.properties[name] == null)
      reject(owner, name, `Missing required property '${name}'.`, `Add ${name}.`);
  }
}

/**
 * Adds a generated resource, which is located at the node and inherits its condition and policies.
 *
 * @returns the properties, for later additions
 */
export function addResource(
  node: SamNode,
  id: string,
  type: string,
  members: Members,
  attributes: Members = {},
): JsonObject {
  const { template, origins, resources } = node.expansion;
  if (id !== node.id && getOwnMember(template.body['Resources'], id) !== undefined) {
    const message = `Transforming resource with id [${node.id}] attempts to create a new resource with id [${id}] and type "${type}". A resource with that id already exists within this template. Please use a different id for that resource.`;
    throw new SamError(message, descend(undefined, 'Resources', id), `Rename ${id}.`);
  }
  const properties = compact(members);
  const inherited = pick(node.declaration, 'Condition DeletionPolicy UpdateReplacePolicy');
  const resource = compact({ Type: type, ...inherited, ...attributes, Properties: properties });
  resources[id] = resource;
  const sources = Object.keys(node.properties);
  const located = Object.entries(properties).map(([name, value]) => {
    const source = [name, ...sources].find((key) => node.properties[key] === value);
    return [name, { template, at: locateProperty(node, source ?? name) }] as const;
  });
  origins.set(properties, new Map(located));
  origins.set(resource, new Map([['Properties', { template, at: node.at }]]));
  origins.set(resources, new Map(origins.get(resources)).set(id, { template, at: node.at }));
  return properties;
}

/** Adds the resource that replaces a SAM resource, with all of its attributes. */
export function addMainResource(node: SamNode, type: string, members: Members): JsonObject {
  const attributes = pick(node.declaration, 'DependsOn Metadata UpdatePolicy');
  return addResource(node, node.id, type, members, attributes);
}

export function getResource({ resources }: Expansion, id: string | undefined): JsonObject {
  return toObject(getOwnMember(resources, id ?? ''));
}

/** Returns a member that is a map, and creates it if necessary. */
export function ensureMap(parent: JsonObject, name: string): JsonObject {
  const member = toObject(getOwnMember(parent, name));
  parent[name] = member;
  return member;
}

/** Adds the items that a list member does not have yet. */
export function append(parent: JsonObject, name: string, ...items: readonly JsonValue[]): void {
  const known = wrapInArray(parent[name]);
  const added = items.filter((item) => !known.some((other) => jsonEquals(item, other)));
  if (added.length > 0) parent[name] = [...known, ...added];
}

/** Makes `Resource.Name` refer to a generated resource. */
export function addReference({ expansion, id }: SamNode, name: string, target: string): void {
  expansion.renamed.set(`${id}.${name}`, [target]);
}

export function markUnchecked({ expansion, id }: SamNode, detail: string): void {
  expansion.unchecked.set(detail, (expansion.unchecked.get(detail) ?? new Set<string>()).add(id));
}

/** Replaces references to parameters, except NoEcho ones, for values that decide the expansion. */
export function resolveParameters({ expansion }: SamNode, value: Optional): Optional {
  const { parameters, inputs } = expansion.context;
  const find = (name: Optional) => {
    if (name === 'AWS::Region') return inputs.region;
    const parameter = parameters.get(toText(name));
    return parameter?.tokenName === undefined ? parameter?.value.toString() : undefined;
  };
  return replaceDeep(value ?? null, (node) => {
    const { Ref: name, 'Fn::Sub': text } = toObject(node);
    if (typeof text !== 'string') return name === undefined ? undefined : find(name);
    return { 'Fn::Sub': text.replace(/\$\{([\w:]+)\}/g, (all, key) => find(key) ?? all) };
  });
}

/** Returns a condition that is true if any of the conditions is. Undefined means always. */
export function combineConditions(
  { conditions }: Expansion,
  name: string,
  members: readonly Optional[],
): Optional {
  const names = [...new Set(members)];
  if (names.includes(undefined)) return undefined;
  if (names.length === 1) return names[0];
  // Fn::Or takes at most ten operands, so they are nested.
  const combine = (operands: readonly JsonValue[]): JsonValue => ({
    'Fn::Or':
      operands.length > 10 ? [...operands.slice(0, 9), combine(operands.slice(9))] : [...operands],
  });
  conditions[name] = combine(names.map((Condition) => compact({ Condition })));
  return name;
}

/**
 * Plans a resource that is generated if a property is omitted, possibly in one branch of an Fn::If.
 * Returns undefined if the property always has a value.
 */
export function planDefault(node: SamNode, given: Optional, generated: JsonValue) {
  if (given == null) return { value: generated, attributes: {} };
  const [name, ifTrue = null, ifFalse = null] = parseIf(given) ?? [];
  if (name === undefined || !(isOmitted(ifTrue) || isOmitted(ifFalse))) return undefined;
  if (isOmitted(ifTrue) && isOmitted(ifFalse)) return { value: generated, attributes: {} };
  const test = isOmitted(ifTrue) ? { Condition: name } : { 'Fn::Not': [{ Condition: name }] };
  const { Condition: outer } = node.declaration;
  const Condition = `${outer ? `${toText(outer)}AND` : ''}${isOmitted(ifTrue) ? '' : 'NOT'}${name}`;
  if (Condition !== name)
    node.expansion.conditions[Condition] = outer
      ? { 'Fn::And': [{ Condition: outer }, test] }
      : test;
  const branches = [ifTrue, ifFalse].map((branch) => (isOmitted(branch) ? generated : branch));
  return { value: { 'Fn::If': [name, ...branches] }, attributes: { Condition } };
}
