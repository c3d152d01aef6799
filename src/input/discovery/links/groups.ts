// Separates linked stacks that cannot exist in the same account.

import type { ProjectChoice } from '../model.ts';
import { listVariables, type Pattern } from './patterns.ts';
import { getPath } from './providers.ts';
import type { StackInterface } from './stack-interface.ts';

/** The stacks that each stack depends on directly. */
export type Dependencies = ReadonlyMap<StackInterface, readonly StackInterface[]>;

interface Group {
  readonly first: StackInterface;
  readonly stacks: Set<StackInterface>;
  /** The stack that has each value, by the kind of claim. */
  readonly owners: Map<string, Map<string, StackInterface>>;
}

interface Separation {
  readonly groups: ReadonlyMap<StackInterface, StackInterface>;
  /** The stacks of other groups that claim one of a stack's known values. */
  readonly rivals: ReadonlyMap<StackInterface, readonly StackInterface[]>;
  readonly choices: readonly ProjectChoice[];
}

/** Stands for a value that will be invented, and can therefore equal any other. */
const ANY_VALUE = '\0';

/** Lists the stacks and all that they depend on, with dependencies first. */
export function listInOrder(
  stacks: readonly StackInterface[],
  dependencies: Dependencies,
): readonly StackInterface[] {
  const seen = new Set<StackInterface>();
  const order: StackInterface[] = [];
  const visit = (stack: StackInterface) => {
    if (seen.has(stack)) return;
    seen.add(stack);
    for (const other of dependencies.get(stack) ?? []) visit(other);
    order.push(stack);
  };
  for (const stack of stacks) visit(stack);
  return order;
}

/** Returns the first stack of each stack's group. Stacks without any conflict have no group. */
export function assignGroups(
  ordered: readonly StackInterface[],
  dependencies: Dependencies,
  resolve: (pattern: Pattern) => Pattern,
  areDeployedTogether: (one: StackInterface, other: StackInterface) => boolean,
): Separation {
  const listClaims = ({ claims }: StackInterface) =>
    claims.map(({ what, pattern }) => {
      const value = pattern === undefined ? ANY_VALUE : resolve(pattern);
      const isOpen = value.length === 1 && listVariables(value).length === 1;
      return { what, value: isOpen ? ANY_VALUE : value.replace(/[\u0080-\uffff]/g, '*') };
    });
  const findConflict = ({ stacks, owners }: Group, added: readonly StackInterface[]) => {
    for (const { what, value } of added.filter((stack) => !stacks.has(stack)).flatMap(listClaims)) {
      const taken = owners.get(what);
      const [any] = value === ANY_VALUE ? (taken?.values() ?? []) : [taken?.get(ANY_VALUE)];
      const owner = taken?.get(value) ?? any;
      if (owner !== undefined && !added.includes(owner)) return { what, owner };
    }
    return undefined;
  };
  const groups = new Map<StackInterface, StackInterface>();
  const rivals = new Map<StackInterface, readonly StackInterface[]>();
  const choices: ProjectChoice[] = [];
  const used = new Set([...dependencies.values()].flat());
  const components = listComponents(ordered, dependencies);
  for (const component of components) {
    const found: Group[] = [];
    for (const first of component.filter((stack) => !used.has(stack))) {
      const added = listInOrder([first], dependencies);
      const conflict = found[0] && findConflict(found[0], added);
      let group = found.find((other) => findConflict(other, added) === undefined);
      if (group === undefined) {
        group = { first, stacks: new Set(), owners: new Map() };
        found.push(group);
      }
      for (const stack of added) {
        if (group.stacks.has(stack)) continue;
        group.stacks.add(stack);
        for (const { what, value } of listClaims(stack))
          group.owners.set(what, (group.owners.get(what) ?? new Map()).set(value, stack));
      }
      if (conflict === undefined) continue;
      const reason = `can have the same ${conflict.what} as ${getPath(conflict.owner)}`;
      const chosen = 'a separate account';
      choices.push({ kind: 'dependency', subject: getPath(first), chosen, reason });
    }
    if (found.length < 2) continue;
    for (const { first, stacks } of found.reverse())
      for (const stack of stacks) groups.set(stack, first);
    for (const stack of component) {
      const others = found.filter(({ stacks }) => !stacks.has(stack));
      const claimants = listClaims(stack)
        .filter(isKnown)
        .flatMap(({ what, value }) =>
          others.flatMap(({ owners }) => owners.get(what)?.get(value) ?? []),
        );
      rivals.set(stack, [...new Set(claimants)]);
    }
  }
  // Stacks without a link have separate accounts here, but one command deploys them to the same.
  const owners = new Map<string, StackInterface[]>();
  for (const component of components[1] ? components : []) {
    for (const stack of component) {
      const names = listClaims({ ...stack, claims: stack.claims.filter(({ isName }) => isName) });
      for (const { what, value } of names.filter(isKnown)) {
        const earlier = owners.get(`${what} ${value}`) ?? [];
        owners.set(`${what} ${value}`, [...earlier, stack]);
        for (const other of earlier) {
          if (component.includes(other) || !areDeployedTogether(stack, other)) continue;
          rivals.set(stack, [...new Set([...(rivals.get(stack) ?? []), other])]);
          rivals.set(other, [...new Set([...(rivals.get(other) ?? []), stack])]);
        }
      }
    }
  }
  return { groups, rivals, choices };
}

function isKnown({ value }: { readonly value: string }): boolean {
  return value !== ANY_VALUE && !value.includes('*');
}

/** Splits the stacks into sets without a dependency between them. */
function listComponents(ordered: readonly StackInterface[], dependencies: Dependencies) {
  const neighbors = new Map(ordered.map((stack) => [stack, [...(dependencies.get(stack) ?? [])]]));
  for (const stack of ordered)
    for (const other of dependencies.get(stack) ?? []) neighbors.get(other)?.push(stack);
  const seen = new Set<StackInterface>();
  return ordered.flatMap((start) => {
    if (seen.has(start)) return [];
    const members = new Set(listInOrder([start], neighbors));
    for (const stack of members) seen.add(stack);
    return [ordered.filter((stack) => members.has(stack))];
  });
}
