// Reads what a stack offers to other stacks, and what it needs from them.

import {
  getMember,
  getOwnMember,
  isObject,
  type JsonValue,
  toArray,
  toObject,
} from '../../../base/common/index.ts';
import {
  expandStack,
  listReferencedNames,
  parseIntrinsic,
  readParameters,
  type StackEntry,
  type StackFrame,
  type StackView,
  type TemplateSources,
  viewStack,
  walkStack,
} from '../../language/index.ts';
import type { ParsedStack } from '../model.ts';
import { listParents } from './attachments.ts';
import { type Evaluator, toKnownName, toPatternOptions } from './evaluate.ts';
import { type Pattern, toPattern } from './patterns.ts';
import { listResourceNames, type ResourceName } from './resource-names.ts';
import { addVariable, resolvePattern, type Variables } from './variables.ts';

/** An export, an SSM parameter, or `<stack>.<output>`. */
export interface SharedName {
  readonly kind: 'export' | 'ssm' | 'output';
  readonly pattern: Pattern;
}

/** Something that only one stack of an account can have. Without a pattern, it can be any value. */
export interface Claim {
  readonly what: string;
  /** False for a number that is unique only within a listener or a load balancer. */
  readonly isName: boolean;
  readonly pattern: Pattern | undefined;
}

/** Includes nested stacks. */
export interface StackInterface {
  readonly parsed: ParsedStack;
  /** The variable for the stack's name. */
  readonly name: string;
  /** The variable of each parameter that the user did not set. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly offers: SharedName[];
  readonly needs: SharedName[];
  readonly claims: Claim[];
  readonly names: ResourceName[];
  /** Those of `needs` that its resources attach to. */
  readonly parents: SharedName[];
  /** The parameters that name what its resources attach to. */
  readonly parentParameters: string[];
  readonly nestedTexts: string[];
}

export interface InterfaceContext {
  readonly variables: Variables;
  /** The values of pseudo parameters that all stacks share. */
  readonly pseudoParameters: ReadonlyMap<string, Pattern | undefined>;
  readonly sources: TemplateSources;
}

type References = ReadonlyMap<string, Pattern | undefined>;

const SSM_REFERENCE = /\{\{resolve:ssm:((?:\$\{[^{}]*\}|[\w./-])+)/g;
const NAME_PROPERTY = /^(\w*?)(?:Name|Identifier|Id)$/;
const NUMBER_PROPERTIES: ReadonlyMap<JsonValue | undefined, string> = new Map([
  ['AWS::ElasticLoadBalancingV2::ListenerRule', 'Priority'],
  ['AWS::ElasticLoadBalancingV2::Listener', 'Port'],
]);

export function readInterface(parsed: ParsedStack, context: InterfaceContext): StackInterface {
  const { variables } = context;
  const name =
    addVariable(variables, {
      kind: 'stack',
      name: parsed.stack.name,
      isDerived: parsed.isNameDerived,
    }) ?? '';
  const parameters = new Map<string, string>();
  const references = new Map<string, Pattern | undefined>([['AWS::StackName', name]]);
  for (const [key, declaration] of readParameters(parsed.template, [])) {
    if (Object.hasOwn(parsed.parameters, key)) {
      references.set(key, toPattern(parsed.parameters[key] ?? ''));
    } else if (
      !Object.hasOwn(parsed.stack.parameterSources ?? {}, key) &&
      !Object.hasOwn(parsed.deployment?.outputs ?? {}, key) &&
      toPattern(declaration.defaultValue ?? '') !== undefined
    ) {
      const symbol = addVariable(variables, { kind: 'parameter', declaration });
      references.set(key, symbol);
      if (symbol !== undefined) parameters.set(key, symbol);
    }
  }
  const found: StackInterface = {
    parsed,
    name,
    parameters,
    offers: [],
    needs: [],
    claims: [],
    names: [],
    parents: [],
    parentParameters: [],
    nestedTexts: [],
  };
  const root = viewStack(
    expandStack(parsed.template, parsed.parameters, context.sources),
    (frame) => {
      const values = listReferences(
        frame,
        new Map([...context.pseudoParameters, ...(frame.parent ? [] : references)]),
        found,
      );
      return toPatternOptions(
        (key) => values.get(key),
        (pattern) => resolvePattern(pattern, variables, new Map()),
      );
    },
  );
  for (const output of Object.keys(toObject(root.template.body['Outputs'])))
    add(found.offers, 'output', toPattern(output) && `${name}.${output}`);
  for (const view of walkStack(root)) readStack(view, found);
  // A stack that lacks an output is still the one that its reader names.
  if (name && !parsed.isNameDerived)
    found.names.push({ relation: 'creates', noun: 'stack', pattern: name });
  for (const { pattern } of found.needs.filter(({ kind }) => kind === 'output'))
    found.names.push({ relation: 'uses', noun: 'stack', pattern: pattern.replace(/\.[^.]*$/, '') });
  return found;
}

/** Adds the SSM parameters that supply values to `found`. */
function listReferences(
  { written, getPassed }: StackFrame,
  given: References,
  found: StackInterface,
): References {
  const references = new Map(given);
  for (const [key, { kind, defaultValue }] of readParameters(written, [])) {
    const passed = getPassed(key);
    if (passed) references.set(key, toKnownName(passed));
    else if (!given.has(key) && defaultValue !== undefined)
      references.set(key, toPattern(defaultValue));
    if (!kind.fromSsm) continue;
    add(found.needs, 'ssm', references.get(key));
    references.delete(key);
  }
  return references;
}

function readStack(view: StackView, found: StackInterface): void {
  const evaluator = toEvaluator(view);
  const [resources, outputs] = [view.listResources(), view.listOutputs()];
  const declarations = [...resources, ...outputs].map(({ declaration }) => declaration);
  collectNeeds([declarations, view.template.body['Globals'] ?? null], evaluator, found.needs);
  for (const { declaration } of outputs) {
    const pattern = evaluator.toName(getMember(declaration['Export'], 'Name'));
    add(found.offers, 'export', pattern);
    if (pattern !== undefined) found.claims.push({ what: 'export name', isName: true, pattern });
  }
  for (const resource of resources) readResource(resource, evaluator, found);
  if (view.parent) found.nestedTexts.push(view.written.text);
  readParents(
    resources.flatMap(({ type, properties }) => listParents(type, properties)),
    view,
    found,
  );
}

/** Follows a parameter of a nested stack to the value that it receives. */
function readParents(values: JsonValue, view: StackView, found: StackInterface): void {
  collectNeeds(values, toEvaluator(view), found.parents);
  for (const name of listReferencedNames(values)) {
    const declared = getOwnMember(view.written.body['Parameters'], name);
    if (declared === undefined) continue;
    if (view.parent) {
      const passed = getOwnMember(view.parent.resource.properties['Parameters'], name);
      readParents(passed ?? null, view.parent.view, found);
    } else if (String(getMember(declared, 'Type')).startsWith('AWS::SSM::'))
      add(
        found.parents,
        'ssm',
        found.parameters.get(name) ?? toPattern(found.parsed.parameters[name] ?? ''),
      );
    else found.parentParameters.push(name);
  }
}

function toEvaluator({ testCondition, evaluate }: StackView): Evaluator {
  return { testCondition, toName: (value) => toKnownName(evaluate(value)) };
}

function readResource(
  { type, properties }: StackEntry,
  { toName }: Evaluator,
  found: StackInterface,
): void {
  found.names.push(...listResourceNames(type, properties, toName));
  if (type === 'AWS::SSM::Parameter') add(found.offers, 'ssm', toName(properties['Name']));
  for (const [key, value] of Object.entries(properties)) {
    const isNumber = NUMBER_PROPERTIES.get(type) === key;
    const noun = NAME_PROPERTY.exec(key)?.[1];
    const isName = noun !== undefined && type.endsWith(noun);
    if (!isNumber && !isName) continue;
    const claim = { what: `${key} of ${type}`, isName, pattern: toName(value) };
    if (isNumber || claim.pattern !== undefined) found.claims.push(claim);
  }
}

function collectNeeds(value: JsonValue, evaluator: Evaluator, needs: SharedName[]): void {
  const { toName, testCondition } = evaluator;
  if (typeof value === 'string') {
    if (!value.includes('{{')) return;
    for (const [, text = ''] of value.matchAll(SSM_REFERENCE))
      add(needs, 'ssm', toName({ 'Fn::Sub': text }));
    return;
  }
  const { name, argument } = parseIntrinsic(value) ?? {};
  if (name === 'Fn::ImportValue') add(needs, 'export', toName(argument));
  if (name === 'Fn::GetStackOutput') {
    const { StackName: stack = null, OutputName: output = null, ...location } = toObject(argument);
    if (Object.keys(location).length === 0)
      add(needs, 'output', toName({ 'Fn::Join': ['.', [stack, output]] }));
  }
  let children = isObject(value) ? Object.values(value) : toArray(value);
  if (name === 'Fn::If') {
    const [condition, ...branches] = toArray(argument);
    const isTrue = testCondition(condition);
    children = branches.filter((_, index) => isTrue !== (index === 1));
  }
  for (const child of children) collectNeeds(child, evaluator, needs);
}

function add(names: SharedName[], kind: SharedName['kind'], pattern: Pattern | undefined): void {
  if (pattern && !names.some((other) => other.kind === kind && other.pattern === pattern))
    names.push({ kind, pattern });
}
