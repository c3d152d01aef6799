// Lists the resources of stacks without deploying them, because no service needs a pipeline's stack.

import {
  getAtPath,
  getMember,
  getOwnMember,
  type JsonObject,
  type JsonValue,
  matchesGlob,
  toObject,
  UNKNOWN_PART,
} from '../../base/common/index.ts';
import {
  isFullyExpanded,
  type PartialEvaluator,
  type PartialText,
  type StackFrame,
  type StackView,
  toUnknownText,
  viewStack,
  walkStack,
} from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';
import type { LinkedTarget } from '../planning/parameter-sources.ts';
import { expandTarget } from '../targets/expand-target.ts';

export interface DeclaredStack {
  readonly target: LinkedTarget;
  /** The parameters whose values are only known at deployment, and `AWS::StackName` if that is. */
  readonly unknown: readonly string[];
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

export function listDeclaredResources(
  stacks: readonly DeclaredStack[],
): readonly DeclaredResource[] {
  const imported = new Map<string, PartialText>();
  let views: readonly (readonly [DeclaredStack, StackView])[] = [];

  function resolveImport(name: string): PartialText {
    if (!imported.has(name)) {
      imported.set(name, toUnknownText()); // Ends a circular definition.
      const [only, rival] = views.flatMap(([, view]) =>
        view
          .listOutputs()
          .flatMap(({ logicalId, declaration: { Export } }) =>
            Export && mayEqual(name, view.evaluate(getMember(Export, 'Name')).text)
              ? { view, logicalId }
              : [],
          ),
      );
      if (only && !rival && name !== UNKNOWN_PART)
        imported.set(name, readOutput(only.view, only.logicalId));
    }
    return imported.get(name) ?? toUnknownText();
  }

  function getGiven({ target, unknown }: DeclaredStack, name: string): PartialText | undefined {
    const source = target.parameterSources?.[name];
    if (source)
      return readOutput(
        roots.find(([one]) => one.target.stackName === source.stack)?.[1],
        source.output,
      );
    if (unknown.includes(name)) return toUnknownText();
    const text = name === 'AWS::StackName' ? target.stackName : target.parameters[name];
    return typeof text === 'string' ? { text, sources: [PARAMETER] } : undefined;
  }

  function resolve(
    stack: DeclaredStack,
    frame: StackFrame,
    name: string,
    { evaluate }: PartialEvaluator,
  ): PartialText {
    const [logicalId = '', , output] = name.split('.');
    if (output !== undefined) return readOutput(frame.findChild(logicalId), output);
    const resource = frame.findResource(logicalId);
    if (resource !== undefined) {
      const { text } = evaluate(
        getMember(resource.declaration['Properties'], NAME_PROPERTIES.get(resource.type) ?? ''),
      );
      return { text, sources: [toId(stack, frame, logicalId)] };
    }
    const { Type, Default, NoEcho } = toObject(
      getOwnMember(frame.template.body['Parameters'], name),
    );
    if (String(NoEcho).toLowerCase() === 'true' || String(Type).startsWith('AWS::SSM::'))
      return toUnknownText();
    const given = frame.parent ? frame.getPassed(name) : getGiven(stack, name);
    return given ?? { text: evaluate(Default).text, sources: [PARAMETER] };
  }

  const roots: typeof views = stacks.map((stack) => [
    stack,
    viewStack(expandTarget(stack.target), (frame) => ({
      resolve: (name, evaluator) => resolve(stack, frame, name, evaluator),
      resolveImport,
    })),
  ]);
  views = roots.flatMap(([stack, root]) => walkStack(root).map((view) => [stack, view] as const));
  // The conditions of nested stacks were tested before any export was known.
  imported.clear();
  return views.flatMap(([stack, view]) => {
    const unread = isFullyExpanded(view) ? [] : [{ logicalId: '', type: UNREAD, properties: {} }];
    return [...view.listResources(), ...unread].map(({ logicalId, type, properties }) => ({
      ...view,
      id: toId(stack, view, logicalId),
      root: stack.target,
      logicalId,
      type,
      properties,
    }));
  });
}

function toId({ target }: DeclaredStack, { path }: StackFrame, logicalId: string): string {
  return [target.stackName, ...path, logicalId].join('/');
}

function readOutput(view: StackView | undefined, name: string): PartialText {
  return (
    view?.evaluate(getAtPath(view.template.body, ['Outputs', name, 'Value'])) ?? toUnknownText()
  );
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

export function toAppStack(target: LinkedTarget): DeclaredStack {
  return { target, unknown: [] };
}
