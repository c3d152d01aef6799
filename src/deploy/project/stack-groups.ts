import { toEnvironmentKey } from '../../base/common/index.ts';
import type { ProjectApp } from '../../input/discovery/index.ts';
import type { LinkedTarget } from '../planning/parameter-sources.ts';
import type { Supplied } from './supplied.ts';

/** Stacks that share a throwaway account, in deployment order. */
export interface StackGroup {
  /** The first template, or the directory of the app. It distinguishes stacks of the same name. */
  readonly origin: string;
  readonly stacks: readonly LinkedTarget[];
  readonly app?: ProjectApp;
  /** What the app received in addition to the user's values. */
  readonly supplied?: Supplied;
  /** The names of the dependencies that belong to another group. */
  readonly borrowed?: readonly string[];
}

/**
 * Groups the stacks of templates by their dependencies.
 *
 * @param assigned - The groups of stacks that cannot share an account with all that they are linked to
 */
export function groupLinkedStacks(
  stacks: readonly LinkedTarget[],
  assigned: ReadonlyMap<string, string | undefined>,
): readonly StackGroup[] {
  const isFree = (name: string) => assigned.get(name) === undefined;
  const groups = partition(stacks, ({ stackName, dependsOn = [] }) =>
    isFree(stackName)
      ? [stackName, ...dependsOn.filter(isFree)]
      : [`group ${assigned.get(stackName)}`],
  );
  return groups.map((own) => {
    const needed = new Set(own.map(({ stackName }) => stackName));
    // In reverse order, each stack precedes its dependencies.
    for (const { stackName, dependsOn = [] } of stacks.toReversed()) {
      if (needed.has(stackName)) for (const name of dependsOn) needed.add(name);
    }
    const all = stacks.filter(({ stackName }) => needed.has(stackName));
    return {
      origin: own[0]?.template.file ?? '',
      stacks: shareEnvironment(all),
      borrowed: all.filter((stack) => !own.includes(stack)).map(({ stackName }) => stackName),
    };
  });
}

/** An app is one group, unless it uses a stack name in several environments. */
export function groupAppStacks(
  stacks: readonly LinkedTarget[],
  origin: string,
): readonly StackGroup[] {
  const names = new Set(stacks.map(({ stackName }) => stackName));
  if (names.size === stacks.length) return [{ origin, stacks }];
  return partition(stacks, ({ place, artifact }) => [
    toEnvironmentKey(place),
    ...(artifact === undefined ? [] : [artifact.id, ...artifact.dependsOn]),
  ]).map((group) => ({ origin: group[0]?.artifact?.id ?? origin, stacks: group }));
}

/** Items that share a key, also through other items, end up together and keep their order. */
function partition<Item>(
  items: readonly Item[],
  listKeys: (item: Item) => readonly string[],
): readonly (readonly Item[])[] {
  const parents = new Map<string, string>();
  const findRoot = (key: string): string => {
    const parent = parents.get(key);
    return parent === undefined ? key : findRoot(parent);
  };
  for (const item of items) {
    const [first = '', ...others] = new Set(listKeys(item).map(findRoot));
    for (const other of others) parents.set(other, first);
  }
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const root = findRoot(listKeys(item)[0] ?? '');
    groups.set(root, [...(groups.get(root) ?? []), item]);
  }
  return [...groups.values()];
}

/** Exports are regional, so a stack without an environment follows one that has or needs one. */
function shareEnvironment(stacks: readonly LinkedTarget[]): readonly LinkedTarget[] {
  const resolveField = (stack: LinkedTarget, field: keyof LinkedTarget['place']) => {
    const isSet = ({ unsetEnvFields = [] }: LinkedTarget) => !unsetEnvFields.includes(field);
    const isInferred = ({ inventions = [], place }: LinkedTarget) =>
      inventions.some(({ value }) => value === place[field]);
    const leader = [stack, ...stacks].find(isSet) ?? [stack, ...stacks].find(isInferred) ?? stack;
    return leader.place[field];
  };
  return stacks.map((stack) => ({
    ...stack,
    place: { accountId: resolveField(stack, 'accountId'), region: resolveField(stack, 'region') },
  }));
}
