import { MASK, matchesWildcard, suggestName, UserError } from '../../base/common/index.ts';
import type { Assembly, StackArtifact } from './model.ts';

const NAMES_SHOWN_MAX = 10;

/**
 * Selects the named stacks and their dependencies, in deployment order.
 *
 * @param names - stack names, artifact IDs or display names. `*` matches any characters, including
 * `/`. An empty list selects all stacks.
 * @throws UserError `UnknownStack` if a name matches no stack
 */
export function selectStacks(
  { stacks }: Assembly,
  names: readonly string[],
  hidesUnknownName = false,
): readonly StackArtifact[] {
  if (names.length === 0) return stacks;
  const selected = new Set<string>();
  for (const name of names) {
    const found = stacks.filter((stack) => matchesStack(stack, name));
    if (found.length === 0) throw createUnknownStackError(name, stacks, hidesUnknownName);
    for (const { id } of found) selected.add(id);
  }
  // In reverse order, each stack precedes its dependencies, so one pass is enough.
  for (const { id, dependencies } of stacks.toReversed()) {
    if (selected.has(id)) for (const dependency of dependencies) selected.add(dependency);
  }
  return stacks.filter(({ id }) => selected.has(id));
}

/** Whether the pattern selects the stack itself, rather than as a dependency. */
export function matchesStack(stack: StackArtifact, pattern: string): boolean {
  return listNames(stack).some((name) => matchesWildcard(pattern, name));
}

function listNames({ id, stackName, displayName }: StackArtifact): readonly string[] {
  return [stackName, id, displayName];
}

function createUnknownStackError(
  name: string,
  stacks: readonly StackArtifact[],
  isHidden: boolean,
): UserError {
  const isStage = stacks.some(({ displayName }) => displayName.startsWith(`${name}/`));
  const suggestion = isStage ? `${name}/*` : suggestName(name, stacks.flatMap(listNames));
  const all = stacks.map(({ displayName }) => displayName);
  const shown = all.slice(0, NAMES_SHOWN_MAX).join(', ');
  const more = all.length > NAMES_SHOWN_MAX ? ` and ${all.length - NAMES_SHOWN_MAX} more` : '';
  return new UserError(
    'UnknownStack',
    `No stack in the assembly matches "${isHidden ? MASK : name}"`,
    {
      hint:
        suggestion === undefined
          ? `Specify one of these stacks: ${shown}${more}.`
          : `Did you mean "${suggestion}"?`,
    },
  );
}
