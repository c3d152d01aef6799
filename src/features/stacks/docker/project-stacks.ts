// Takes what a new stack in Docker lacks from its project, in place of placeholders.

import { findStack, type Stack } from '../../../cloudformation/engine/index.ts';
import {
  isListedDependency,
  type LinkedTarget,
} from '../../../deploy/planning/parameter-sources.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import { overlayValues } from '../../../deploy/targets/resolve-target.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { compareSource } from '../../../deploy/workspace/stack-source.ts';
import { getDeclarations, getDefault } from '../../../deploy/workspace/stored-parameters.ts';
import type { Transaction } from '../../../deploy/workspace/transaction.ts';
import { readPlaceholderTable } from '../../../input/language/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import { listNeighbors, listTreeModels, surveyStacks } from './needed-stacks.ts';
import { selectNoEchoValues } from './shared-passwords.ts';

const IMPORTS = ['export', 'output', 'ssm'];

/**
 * Returns the target after the stacks that it depends on, unless they are deployed.
 *
 * @param linked - The project's stacks, which end with that of the target
 * @param isNew - If not, the target keeps its values, and gets only the stacks that its local settings or a new import need
 */
export function addProjectStacks(
  context: DeployContext,
  target: LinkedTarget,
  linked: readonly LinkedTarget[],
  { isNew, hasNewImport }: { readonly isNew: boolean; readonly hasNewImport: boolean },
): readonly LinkedTarget[] {
  const own = linked.at(-1);
  if (own === undefined) return [target];
  const { place } = target;
  const saved = context.tx.worlds.flatMap((world) => listNeighbors(world, place));
  const findSaved = (one: StackTarget): Stack | undefined => findSavedStack(context.tx, saved, one);
  const names = new Map(
    linked.map((one) => [one.stackName, findSaved(one)?.stackName ?? one.stackName]),
  );
  const lacksImports = hasNewImport || (isNew && hasMissingImport(context, target));
  const invents = context.request.invent || target.invents === true;
  const valued = invents && isNew ? addProjectValues(target, own, lacksImports) : target;
  const sources = Object.values(valued.parameterSources ?? {}).map(({ stack }) => stack);
  const needed = lacksImports ? (own.dependsOn ?? []) : invents && isNew ? sources : [];
  const stacks: LinkedTarget[] = [{ ...valued, dependsOn: [...needed, ...(own.localNeeds ?? [])] }];
  for (const other of linked.slice(0, -1).toReversed())
    if (!findSaved(other) && stacks.some((one) => isListedDependency(one, other)))
      stacks.unshift({
        ...other,
        parameters: {
          ...other.parameters,
          ...selectNoEchoValues(other, selectNoEchoValues(target)),
        },
        place,
        isDependency: true,
        isAdded: true,
        protection: {},
        ...(invents && { invents }),
      });
  return stacks.map((stack) => renameSources(stack, names));
}

/**
 * Whether an edit reads the first value that no deployed stack has. If the stack already runs with such a
 * placeholder, the real value could replace its resources.
 */
export function gainsImport(context: DeployContext, world: World, target: StackTarget): boolean {
  const stack = findStack(world.engine, target.place, target.stackName);
  const keys =
    stack && listTreeModels(world, stack).flatMap((one) => Object.keys(readPlaceholderTable(one)));
  const hasPlaceholder = keys?.some((key) => IMPORTS.includes(key.split(' ')[0] ?? ''));
  return hasPlaceholder === false && hasMissingImport(context, target);
}

function hasMissingImport(context: DeployContext, target: StackTarget): boolean {
  return surveyStacks(context, [target]).some(({ inventions }) =>
    inventions.some(({ kind }) => IMPORTS.includes(kind)),
  );
}

/** The user can have deployed a template under another name than the project has for it. */
export function findSavedStack(
  tx: Transaction,
  saved: readonly Stack[],
  target: StackTarget,
): Stack | undefined {
  return (
    saved.find((one) => one.stackName === target.stackName) ??
    saved.find((one) => compareSource(tx, one, target.template.file) === 'same')
  );
}

/** A default stays, unless the names of missing imports can depend on it. */
function addProjectValues(
  target: LinkedTarget,
  own: LinkedTarget,
  lacksImports: boolean,
): LinkedTarget {
  const isKept = (name: string): boolean =>
    !lacksImports && getDefault(getDeclarations(target), name) !== undefined;
  const parameters = Object.fromEntries(
    Object.entries(own.parameters).filter(
      ([name]) => !isKept(name) && !Object.hasOwn(target.parameters, name),
    ),
  );
  const inventions = (own.inventions ?? []).filter(({ name }) => Object.hasOwn(parameters, name));
  const origins = Object.entries(own.origins ?? {}).filter(
    ([, { input, name }]) => input === 'parameter' && Object.hasOwn(parameters, name),
  );
  return {
    ...target,
    ...overlayValues({ ...own, parameters, origins: Object.fromEntries(origins) }, target),
    inventions: [...(target.inventions ?? []), ...inventions],
    invented: [...(target.invented ?? []), ...inventions.map(({ value }) => value)],
  };
}

export function renameSources(
  target: LinkedTarget,
  names: ReadonlyMap<string, string>,
): LinkedTarget {
  if (target.parameterSources === undefined) return target;
  const sources = Object.entries(target.parameterSources).map(([name, source]) => [
    name,
    { ...source, stack: names.get(source.stack) ?? source.stack },
  ]);
  return { ...target, parameterSources: Object.fromEntries(sources) };
}
