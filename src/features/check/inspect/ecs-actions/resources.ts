// Lists the resources of stacks without deploying them, because no service needs a pipeline's stack.

import { matchesGlob } from '../../../../aws/iam/index.ts';
import {
  getAtPath,
  getMember,
  getOwnMember,
  type JsonObject,
  type JsonValue,
  toObject,
  UNKNOWN_PART,
} from '../../../../base/common/index.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import {
  createPartialEvaluator,
  type PartialEvaluator,
  type PartialText,
  toUnknownText,
} from '../../../../input/language/index.ts';
import type { Template } from '../../../../input/template/index.ts';

export interface DeclaredStack {
  readonly target: LinkedTarget;
  /** The parameters whose values are only known at deployment, and `AWS::StackName` if that is. */
  readonly unknown: readonly string[];
  openNested(parent: Template, resource: JsonObject): Template | undefined;
}

export interface DeclaredResource extends PartialEvaluator {
  /** Appears in the `sources` of a reference to the resource. */
  readonly id: string;
  readonly root: LinkedTarget;
  readonly template: Template;
  readonly logicalId: string;
  readonly type: string;
  readonly properties: JsonObject;
}

/** Appears in the `sources` of a text that can differ between deployments. */
export const PARAMETER = 'parameter';
/** The type of an entry that stands for resources that cannot be listed. */
export const UNREAD = 'unread';

const NAME_PROPERTIES: ReadonlyMap<unknown, string> = new Map([
  ['AWS::ECS::Cluster', 'ClusterName'],
  ['AWS::ECS::Service', 'ServiceName'],
  ['AWS::ECS::TaskDefinition', 'Family'],
  ['AWS::CodeBuild::Project', 'Name'],
]);
const NESTED = /^AWS::(CloudFormation::Stack|Serverless::Application)$/;
const STACKS_MAX = 500;

type Lookup = (name: string) => PartialText | undefined;

export function listDeclaredResources(
  stacks: readonly DeclaredStack[],
): readonly DeclaredResource[] {
  const resources: DeclaredResource[] = [];
  const outputs = new Map<string, Lookup>();
  const exports: { readonly output: JsonValue; readonly evaluate: PartialEvaluator['evaluate'] }[] =
    [];
  const imported = new Map<string, PartialText>();

  function resolveImport(name: string): PartialText {
    if (!imported.has(name)) {
      imported.set(name, toUnknownText()); // Ends a circular definition.
      const [only, rival] = exports.filter(({ output, evaluate }) =>
        mayEqual(name, evaluate(getAtPath(output, ['Export', 'Name'])).text),
      );
      if (only && !rival && name !== UNKNOWN_PART)
        imported.set(name, only.evaluate(getMember(only.output, 'Value')));
    }
    return imported.get(name) ?? toUnknownText();
  }

  function visit(stack: DeclaredStack, template: Template, path: string, getGiven: Lookup): void {
    const { Parameters, Resources, Outputs } = template.body;
    const resolve = (name: string, { evaluate }: PartialEvaluator): PartialText => {
      const [logicalId = '', , output] = name.split('.');
      const id = `${path}/${logicalId}`;
      if (output !== undefined) return outputs.get(id)?.(output) ?? toUnknownText();
      const { Type: type, Properties } = toObject(getOwnMember(Resources, logicalId));
      if (type !== undefined)
        return {
          text: evaluate(getMember(Properties, NAME_PROPERTIES.get(type) ?? '')).text,
          sources: [id],
        };
      const { Type, Default, NoEcho } = toObject(getOwnMember(Parameters, name));
      if (String(NoEcho).toLowerCase() === 'true' || String(Type).startsWith('AWS::SSM::'))
        return toUnknownText();
      return getGiven(name) ?? { text: evaluate(Default).text, sources: [PARAMETER] };
    };
    const evaluator = createPartialEvaluator(template.body, { resolve, resolveImport });
    const { evaluate, testCondition } = evaluator;
    outputs.set(path, (name) => evaluate(getAtPath(Outputs, [name, 'Value'])));
    for (const output of Object.values(toObject(Outputs)))
      if (getMember(output, 'Export')) exports.push({ output, evaluate });
    for (const [logicalId, value] of Object.entries(toObject(Resources))) {
      const { Type = UNREAD, Properties, Condition } = toObject(value);
      if (testCondition(Condition) === false) continue;
      const [id, properties] = [`${path}/${logicalId}`, toObject(Properties)];
      const isNested = NESTED.test(String(Type));
      const child =
        isNested && outputs.size < STACKS_MAX && stack.openNested(template, toObject(value));
      const type = isNested && !child ? UNREAD : String(Type);
      resources.push({
        ...evaluator,
        id,
        root: stack.target,
        template,
        logicalId,
        type,
        properties,
      });
      if (!child) continue;
      visit(stack, child, id, (name) => {
        const passed = getOwnMember(properties['Parameters'], name);
        return passed === undefined ? undefined : evaluate(passed);
      });
    }
  }

  for (const stack of stacks) {
    const { template, stackName, parameters, parameterSources } = stack.target;
    visit(stack, template, stackName, (name) => {
      const source = parameterSources?.[name];
      if (source) return outputs.get(source.stack)?.(source.output) ?? toUnknownText();
      if (stack.unknown.includes(name)) return toUnknownText();
      const text = name === 'AWS::StackName' ? stackName : parameters[name];
      return typeof text === 'string' ? { text, sources: [PARAMETER] } : undefined;
    });
  }
  return resources;
}

export function mayEqual(a: string, b: string): boolean {
  return matchesGlob(a.replaceAll(UNKNOWN_PART, '*'), b.replaceAll(UNKNOWN_PART, '*'), true);
}

/** Evaluates a name or an ARN. A text that is no valid name, such as a pipeline variable, is unknown. */
export function evaluateName(
  { evaluate }: PartialEvaluator,
  value: JsonValue | undefined,
): PartialText {
  const { text, sources } = evaluate(value);
  const name = text.replace(/^arn:.*\//, '');
  return { text: /^[\w\uFFFD-]{1,255}$/.test(name) ? name : UNKNOWN_PART, sources };
}

/** Returns undefined if CloudFormation generates the name. */
export function findName(resource: DeclaredResource): PartialText | undefined {
  const value = resource.properties[NAME_PROPERTIES.get(resource.type) ?? ''];
  return value === undefined ? undefined : evaluateName(resource, value);
}

/** Selects the resources that a text refers to, or else those that have it as their name. */
export function selectNamed(
  { text, sources }: PartialText,
  all: readonly DeclaredResource[],
): readonly DeclaredResource[] {
  const named = all.filter((one) => text === (findName(one)?.text ?? UNKNOWN_PART));
  const referenced = named.filter(({ id }) => sources.includes(id));
  return referenced.length > 0 || !/[a-z]/i.test(text) ? referenced : named;
}
