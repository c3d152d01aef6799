// Warns about the changed templates of the saved stacks that a command uses as they are.

import { quoteShellWord, UserError } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import { existsSync } from '../../../base/host/index.ts';
import { listStackTree, type Stack } from '../../../cloudformation/engine/index.ts';
import { toStorableText } from '../../../deploy/planning/check-request.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import { toDisplayPath } from '../../../deploy/targets/display-path.ts';
import { readText } from '../../../deploy/targets/read-text.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { findSource } from '../../../deploy/workspace/stack-source.ts';
import { parseTemplate } from '../../../input/template/index.ts';
import { getStackSettings, type World } from '../../../runtime/world/index.ts';
import { listNeighbors, listTreeModels, surveyStacks, usesStacks } from './needed-stacks.ts';

/** Gives the warnings to the last stack. */
export function warnOfChangedStacks(
  context: DeployContext,
  world: World,
  stacks: readonly StackTarget[],
): readonly StackTarget[] {
  const target = stacks.at(-1);
  if (target === undefined) return stacks;
  const others = listNeighbors(world, target.place).filter(
    (one) => !stacks.some(({ stackName }) => stackName === one.stackName),
  );
  const getFile = (stack: Stack): string => toDisplayPath(findSource(context.tx, stack).path);
  const changed = others.filter((stack) => hasChanged(world, stack, getFile(stack)));
  if (changed.length === 0) return stacks;
  const used = new Set<Stack>();
  const visit = (models: Parameters<typeof usesStacks>[0]): void => {
    for (const stack of others) {
      if (used.has(stack) || !usesStacks(models, listStackTree(world.engine, stack))) continue;
      used.add(stack);
      visit(listTreeModels(world, stack));
    }
  };
  visit(surveyStacks(context, stacks).map(({ model }) => model));
  const warnings = changed
    .filter((one) => used.has(one))
    .map((one) => describeChange(target, one, getFile(one)));
  return [
    ...stacks.slice(0, -1),
    { ...target, annotations: [...(target.annotations ?? []), ...warnings] },
  ];
}

/** Comments and formatting are no change. */
function hasChanged(world: World, stack: Stack, file: string): boolean {
  const saved = stack.model.body?.original;
  if (saved === undefined) return false;
  if (!existsSync(file)) return getStackSettings(world, stack)?.isAdded === true;
  try {
    const text = readText(file, '');
    const ids = Object.keys(stack.model.resources);
    // The path can now have an unrelated template.
    if (text === saved || ids.filter((id) => text.includes(id)).length < ids.length / 2)
      return false;
    const read = (one: string): string => JSON.stringify(parseTemplate(one, file).body);
    return read(toStorableText(parseTemplate(text, file))) !== read(saved);
  } catch (error) {
    if (error instanceof UserError) return true; // It could be read when it was deployed.
    throw error;
  }
}

function describeChange({ stackName }: StackTarget, stack: Stack, file: string): Finding {
  const exists = existsSync(file);
  return {
    code: 'EDIT-NOT-DEPLOYED',
    severity: 'warning',
    stackName,
    logicalId: null,
    key: stack.stackName,
    title: `${file} ${exists ? 'has changed' : 'was moved or removed'} since stack ${stack.stackName} was deployed, and ${stackName} uses that stack as it is`,
    where: null,
    evidence: [],
    hint: `To deploy its template, run: overcast-cfn deploy ${exists ? quoteShellWord(file) : '<template>'} --stack-name ${stack.stackName}`,
  };
}
