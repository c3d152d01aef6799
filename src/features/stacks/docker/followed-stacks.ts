// Deploys the edits of the saved stacks that a target needs, if `deploy` has added them.

import { quoteShellWord } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import { findStack, listStackTree, type Stack } from '../../../cloudformation/engine/index.ts';
import {
  applyParameterSources,
  isListedDependency,
  type LinkedTarget,
} from '../../../deploy/planning/parameter-sources.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import { compareSource } from '../../../deploy/workspace/stack-source.ts';
import {
  getDeclarations,
  getDefault,
  getPreviousValues,
  hasHiddenValue,
} from '../../../deploy/workspace/stored-parameters.ts';
import { listInventedValues } from '../../../input/language/index.ts';
import { getStackSettings, type World } from '../../../runtime/world/index.ts';
import { listNeighbors, listTreeModels, surveyStacks, usesStacks } from './needed-stacks.ts';
import { findSavedStack, renameSources } from './project-stacks.ts';
import { selectNoEchoValues } from './shared-passwords.ts';

interface NeededStack {
  readonly source: LinkedTarget;
  readonly stack: Stack;
}

/**
 * Puts the saved stacks that `deploy` once added before the stacks of the command.
 *
 * @param stacks - End with the requested one
 * @param linked - The project's stacks, which end with that of the request
 */
export function followSavedStacks(
  context: DeployContext,
  world: World,
  stacks: readonly LinkedTarget[],
  linked: readonly LinkedTarget[],
): readonly LinkedTarget[] {
  const [target, own] = [stacks.at(-1), linked.at(-1)];
  if (target === undefined || own === undefined) return stacks;
  const needed = listNeededStacks(context, world, stacks, linked);
  // `--rm` would delete them with the target.
  const followed = needed.filter(
    ({ source, stack }) =>
      !context.request.remove &&
      getStackSettings(world, stack)?.isAdded &&
      // Another project can have a stack of the same name in the state directory.
      compareSource(context.tx, stack, source.template.file) !== 'other',
  );
  const names = followed.map(({ stack }) => stack.stackName);
  const renamed = new Map(needed.map(({ source, stack }) => [source.stackName, stack.stackName]));
  const relink = (one: LinkedTarget, source: LinkedTarget): LinkedTarget =>
    keepLinks(world, one, renameSources(source, renamed), names);
  const all = [
    ...followed.map((one) => relink(toFollowingTarget(one, target), one.source)),
    ...stacks.slice(0, -1),
    relink(target, own),
  ];
  // A saved stack can need one that an edit of the project has added.
  const rank = (one: LinkedTarget): number =>
    linked.findIndex(({ stackName }) => (renamed.get(stackName) ?? stackName) === one.stackName);
  const ordered = [...all.slice(0, -1).toSorted((a, b) => rank(a) - rank(b)), ...all.slice(-1)];
  return ordered.map((one, index) => {
    const before = ordered
      .slice(0, index)
      .flatMap(({ stackName }) => (names.includes(stackName) ? stackName : []));
    return before.length === 0 ? one : { ...one, dependsOn: [...before, ...(one.dependsOn ?? [])] };
  });
}

/** Lists the saved stacks of the project that the others use, also through each other. */
function listNeededStacks(
  context: DeployContext,
  world: World,
  stacks: readonly LinkedTarget[],
  linked: readonly LinkedTarget[],
): readonly NeededStack[] {
  const [target] = stacks.slice(-1);
  const saved = (target ? listNeighbors(world, target.place) : []).filter(
    (one) => !stacks.some(({ stackName }) => stackName === one.stackName),
  );
  const users = [...linked.slice(-1), ...stacks];
  const models = surveyStacks(context, stacks).map(({ model }) => model);
  const needed: NeededStack[] = [];
  for (const source of linked.slice(0, -1).toReversed()) {
    const stack = findSavedStack(context.tx, saved, source);
    if (stack === undefined || needed.some((one) => one.stack === stack)) continue;
    const isUsed =
      usesStacks(models, listStackTree(world.engine, stack)) ||
      (getStackSettings(world, stack)?.isAdded &&
        users.some((one) => isListedDependency(one, source)));
    if (!isUsed) continue;
    needed.unshift({ source, stack });
    users.push(source);
    models.push(...listTreeModels(world, stack));
  }
  return needed;
}

/** The project supplies only the parameters that have no saved value. */
function toFollowingTarget(needed: NeededStack, requested: LinkedTarget): LinkedTarget {
  const { source, stack } = needed;
  const previous = getPreviousValues(stack, getDeclarations(source));
  const omitSaved = <Value>(byName: Readonly<Record<string, Value>> = {}): Record<string, Value> =>
    Object.fromEntries(Object.entries(byName).filter(([name]) => !Object.hasOwn(previous, name)));
  return {
    ...source,
    stackName: stack.stackName,
    place: stack.place,
    parameters: omitSaved(source.parameters),
    parameterSources: omitSaved(source.parameterSources),
    annotations: [...(source.annotations ?? []), ...describeKeptValues(needed, requested)],
    keepsTags: true,
    isDependency: true,
    protection: {},
    ...(listInventedValues(stack.model).length > 0 && { invents: true }),
  };
}

/** Warns about the parameters to which a first deployment would give other values. */
function describeKeptValues(
  { source, stack }: NeededStack,
  requested: LinkedTarget,
): readonly Finding[] {
  const { stackName, model } = stack;
  const declared = getDeclarations(source);
  const passwords = selectNoEchoValues(source, selectNoEchoValues(requested));
  const names = Object.entries(getPreviousValues(stack, declared)).flatMap(([name, saved]) => {
    const password = passwords[name];
    if (model.parameters[name]?.noEcho)
      return password === undefined || hasHiddenValue(stack, name, password) ? [] : name;
    const wanted = source.parameters[name] ?? getDefault(declared, name);
    const isOpen =
      wanted === undefined || source.invented?.includes(wanted) || source.parameterSources?.[name];
    return isOpen || wanted === saved || !Object.hasOwn(declared, name) ? [] : name;
  });
  if (names.length === 0) return [];
  const overrides = names.map((name) => `${name}=<value>`).join(' ');
  return [
    {
      code: 'EDIT-NOT-DEPLOYED',
      severity: 'warning',
      stackName,
      logicalId: null,
      key: 'parameters',
      title: `Stack ${stackName} keeps its saved value of ${names.join(', ')}, although your inputs now have another`,
      where: null,
      evidence: [],
      hint: `Another value can replace resources, and with them their data. To deploy it, run: overcast-cfn deploy ${quoteShellWord(source.template.file)} --stack-name ${stackName} --parameter-overrides ${overrides}`,
    },
  ];
}

/** A saved parameter that has the output of a followed stack gets its new value too. */
function keepLinks(
  world: World,
  target: LinkedTarget,
  source: LinkedTarget,
  followed: readonly string[],
): LinkedTarget {
  const { parameters = {} } = findStack(world.engine, target.place, target.stackName)?.model ?? {};
  const outputs = applyParameterSources({ ...source, place: target.place, parameters: {} }, [
    world,
  ]).parameters;
  const links = Object.entries(source.parameterSources ?? {}).filter(
    ([name, { stack }]) =>
      followed.includes(stack) &&
      !Object.hasOwn(target.parameters, name) &&
      outputs[name] !== undefined &&
      outputs[name] === parameters[name]?.shown,
  );
  if (links.length === 0) return target;
  return {
    ...target,
    parameterSources: { ...target.parameterSources, ...Object.fromEntries(links) },
  };
}
