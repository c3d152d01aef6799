// What was invented or unavailable in a base is never a difference.
//
// The base exists on AWS, so it has read real values. If the update reads an input that the base
// lacked here, the base is deployed again with that value. Only a changed expression, or a value that
// the update itself changes, is then left as a difference.

import { dirname } from 'node:path';
import { getParameter } from '../../aws/ssm/index.ts';
import {
  extractName,
  parseObject,
  STACK_TYPE,
  type StackId,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { join, relative } from '../../base/host/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { listSsmReads, readPlaceholderTable } from '../../input/language/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import {
  findNestedTemplate,
  getTemplateFiles,
  matchProjectTemplate,
  toTemplateReference,
} from '../targets/nested-template.ts';
import { type StackTarget, toDisplayPath } from '../targets/targets.ts';
import { findMisnamedTemplate } from '../targets/template-match.ts';

/** An input of a base that had no real value. */
export interface BaseInput {
  /** The name of the root stack. */
  readonly root: string;
  /** As in a `PlaceholderTable`, or `template <URL>`. */
  readonly key: string;
  /** What the base has read on AWS, once that is known. */
  readonly value?: string | undefined;
  /** Set for an SSM parameter that the base creates after it has read it. An update can change that. */
  readonly isStored?: true;
  /** Set for the template of a nested stack. */
  readonly nested?: NestedInput;
}

interface NestedInput {
  readonly logicalId: string;
  /** The file of the base that its URL has misnamed. */
  readonly misnamed: string | undefined;
  readonly parameters: readonly string[];
  /** Those that the parent reads. */
  readonly outputs: { readonly [name: string]: string };
}

/**
 * Adds the inputs that a deployed base has lacked. An SSM parameter that the base itself creates later
 * has its value by now.
 */
export function listBaseInputs(world: World, known: readonly BaseInput[]): readonly BaseInput[] {
  const stacks = Object.values(world.engine.stacks).filter(
    ({ deletedAtMs }) => deletedAtMs === null,
  );
  const found = stacks.flatMap((stack) => listStackInputs(world, stack));
  const all = new Map([...found, ...known].map((one) => [`${one.root} ${one.key}`, one]));
  return [...all.values()].map((input) => {
    const value = readStoredValue(world, input);
    return value === undefined ? input : { ...input, value, isStored: true };
  });
}

function listStackInputs(world: World, stack: Stack): readonly BaseInput[] {
  const root = getRootName(stack);
  const keys = [
    ...Object.keys(readPlaceholderTable(stack.model))
      .filter((key) => !stack.parentId || !key.startsWith('parameter '))
      .map((key) => key.replace(/(?<=^output ).*/, extractName)),
    ...listSsmReads(stack.model).flatMap(({ text, isResolved }) =>
      isResolved ? [] : `ssm ${text}`,
    ),
  ];
  const templates = Object.values(stack.resources)
    .filter(
      ({ type, physicalId }) => type === STACK_TYPE && !world.engine.stacks[physicalId as StackId],
    )
    // A template that the base has, and that CloudFormation rejects, is a fault of the base.
    .filter(
      ({ properties }) =>
        !findNestedTemplate(`${properties['TemplateURL']}`, getTemplateFiles(world, stack)),
    )
    .filter(
      ({ properties }) =>
        matchProjectTemplate(
          toTemplateReference(properties, stack.model),
          getTemplateFiles(world, stack),
        ).kind !== 'one',
    )
    .map(({ logicalId, properties }): BaseInput => {
      const reference = toTemplateReference(properties, stack.model);
      const outputs = Object.values(stack.model.origins?.inputs ?? {})
        .filter(({ input, name }) => input === 'output' && name.startsWith(`${logicalId}.`))
        .map(({ name, value = name }) => [name.slice(logicalId.length + 1), value]);
      const nested = {
        logicalId,
        misnamed: findMisnamedTemplate(reference, getTemplateFiles(world, stack).projectTemplates),
        parameters: reference.parameters,
        outputs: Object.fromEntries(outputs),
      };
      return { root, key: `template ${reference.url}`, nested };
    });
  return [...keys.map((key) => ({ root, key })), ...templates];
}

function getRootName({ stackId, rootId = stackId }: Stack): string {
  return rootId.split('/')[1] ?? '';
}

function readStoredValue(world: World, { root, key }: BaseInput): string | undefined {
  const stack = Object.values(world.engine.stacks).find(({ stackName }) => stackName === root);
  if (!stack || !key.startsWith('ssm ')) return undefined;
  const { ssm, other } = getAccount(world, toEnvironmentKey(stack.place));
  const stored = getParameter(ssm, other, key.slice('ssm '.length));
  return stored?.type === 'SecureString' ? undefined : stored?.value;
}

/** Gives the inputs the values that the update has read, unless the base has stored its own. */
export function completeBaseInputs(
  world: World,
  inputs: readonly BaseInput[],
  versions: Record<'base' | 'head', readonly StackTarget[]>,
): readonly BaseInput[] {
  const { reads = {} } = world.base ?? {};
  return inputs.map((input) => {
    const { root, key, value, nested } = input;
    if (nested) return completeTemplate(world, input, nested, versions);
    const read = reads[key.startsWith('parameter ') ? `${key} of ${root}` : key];
    return { ...input, value: input.isStored ? value : (read ?? value) };
  });
}

/**
 * A base that has only misnamed a file gets its own version of that file. Otherwise, its nested stack
 * has only outputs, so that the update creates and checks every resource of the new template.
 */
function completeTemplate(
  world: World,
  input: BaseInput,
  nested: NestedInput,
  { base, head }: Record<'base' | 'head', readonly StackTarget[]>,
): BaseInput {
  const { logicalId, misnamed } = nested;
  const outputs = parseObject(world.base?.reads?.[`outputs ${input.root}/${logicalId}`] ?? '');
  if (input.value !== undefined) {
    const real = Object.entries(nested.outputs).map(([name, value]) => [
      name,
      outputs?.[name] ?? value,
    ]);
    return { ...input, nested: { ...nested, outputs: Object.fromEntries(real) } };
  }
  const file = world.base?.reads?.[`template ${input.root}/${logicalId}`];
  const [before = '', after = ''] = [base, head].map(
    (all) => all.find(({ stackName }) => stackName === input.root)?.files.folder,
  );
  if (file === undefined) return input;
  const isMisnamed = misnamed && relative(before, misnamed) === relative(after, file);
  return { ...input, value: isMisnamed ? misnamed : join(dirname(file), `${logicalId}.outputs`) };
}

/** Whether the base would get the same values with both lists. */
export function hasSameValues(a: readonly BaseInput[], b: readonly BaseInput[]): boolean {
  const [first, second] = [a, b].map((all) =>
    all
      .flatMap((one) =>
        one.value === undefined
          ? []
          : JSON.stringify([one.root, one.key, one.value, one.nested?.outputs]),
      )
      .sort()
      .join(),
  );
  return first === second;
}

/** Returns the same object for a stack that gets no value. */
export function applyBaseInputs(target: StackTarget, inputs: readonly BaseInput[]): StackTarget {
  const own = inputs.flatMap(({ root, value, ...input }) =>
    root === target.stackName && value !== undefined ? { ...input, value } : [],
  );
  if (own.length === 0) return target;
  const { files } = target;
  const parameters = own.flatMap(({ key, value }) =>
    key.startsWith('parameter ') ? [[key.slice('parameter '.length), value]] : [],
  );
  const texts = own.flatMap(({ value, nested }) =>
    nested && value !== nested.misnamed ? [[toDisplayPath(value), formatOutputs(nested)]] : [],
  );
  const baseValues = Object.fromEntries(own.map(({ key, value }) => [key, value]));
  return {
    ...target,
    parameters: { ...target.parameters, ...Object.fromEntries(parameters) },
    files: {
      ...files,
      substitutions: { ...files.substitutions, baseValues },
      ...(texts.length > 0 && { changed: { ...files.changed, ...Object.fromEntries(texts) } }),
    },
  };
}

function formatOutputs({ parameters, outputs }: NestedInput): string {
  return JSON.stringify({
    Parameters: Object.fromEntries(parameters.map((name) => [name, { Type: 'String' }])),
    Resources: { UnknownResources: { Type: 'AWS::CloudFormation::WaitConditionHandle' } },
    Outputs: Object.fromEntries(Object.entries(outputs).map(([name, Value]) => [name, { Value }])),
  });
}
