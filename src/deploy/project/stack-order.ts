import type { Project } from '../../input/discovery/index.ts';

/** Puts dependencies first, and forgets those that are not among the stacks. */
export function sortStacks(stacks: Project['stacks']): Project['stacks'] {
  const byName = new Map(stacks.map((stack) => [stack.name, stack]));
  return listNeeded([...byName.keys()], byName).map((stack) => ({
    ...stack,
    dependsOn: stack.dependsOn?.filter((name) => byName.has(name)) ?? [],
    parameterSources: Object.fromEntries(
      Object.entries(stack.parameterSources ?? {}).filter(([, source]) => byName.has(source.stack)),
    ),
  }));
}

/** Lists the named stacks, each after those that it depends on. */
export function listNeeded<Stack extends { readonly dependsOn?: readonly string[] }>(
  names: readonly string[],
  byName: ReadonlyMap<string, Stack>,
): readonly Stack[] {
  const seen = new Set<string>();
  const visit = (name: string): readonly Stack[] => {
    const stack = byName.get(name);
    if (stack === undefined || seen.has(name)) return [];
    seen.add(name);
    return [...(stack.dependsOn ?? []).flatMap(visit), stack];
  };
  return names.flatMap(visit);
}
