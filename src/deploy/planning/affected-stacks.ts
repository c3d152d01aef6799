// Selects the stacks of an account whose results a change can alter.
//
// This module selects the stacks of every partial run, from both versions
// and without compiling them. A stack depends on another if it uses one of its values, mentions
// something that it creates or changes, or makes the same claim. An unknown effect selects all. If
// a new rule reads resources that a stack does not refer to, add that link to
// `resource-effects.ts`.

import { isMisspelling, memoize, memoizeWeakly, UNKNOWN_PART } from '../../base/common/index.ts';
import { getDeclarations, getDefault } from '../workspace/stored-parameters.ts';
import type { LinkedTarget } from './parameter-sources.ts';
import { type Footprint, isCurrent, readFootprint, toExportName } from './stack-footprint.ts';
import { listCertainWords, listWords, mayEqual, toUnknown } from './symbolic-text.ts';

export interface AffectedStacks<Target> {
  readonly affected: ReadonlySet<string>;
  /** The affected stacks and all that their results depend on, in their original order. */
  readonly simulated: readonly Target[];
}

interface StackNode {
  readonly stack: LinkedTarget;
  readonly footprint: Footprint;
}

/**
 * Selects all stacks if an effect is unknown.
 *
 * @param changed - The names of the stacks that were edited, added or removed
 * @param before - The earlier version of the stacks, whose links count too
 */
export function selectAffectedStacks<Target extends LinkedTarget>(
  stacks: readonly Target[],
  changed: Iterable<string>,
  before: readonly LinkedTarget[] = [],
): AffectedStacks<Target> {
  const names = new Set(changed);
  if (names.size === 0) return { affected: names, simulated: [] };
  const all = { affected: new Set(stacks.map(({ stackName }) => stackName)), simulated: stacks };
  if (stacks.every(({ stackName }) => names.has(stackName))) return all;
  const next = readNodes(stacks.map((stack) => addKeptValues(stack, before)));
  const old = next && readNodes(before);
  if (!next || !old) return all;
  // During an update, the stacks of both versions exist together.
  const nodes = [...next, ...old];
  const affected = expand(names, nodes, (known, other) => observes(other, known));
  const needed = expand(affected, nodes, observes);
  return { affected, simulated: stacks.filter(({ stackName }) => needed.has(stackName)) };
}

/** Like `selectAffectedStacks`, with the links of several earlier versions. */
export function selectAcrossVersions<Target extends LinkedTarget>(
  stacks: readonly Target[],
  changed: readonly string[],
  versions: readonly (readonly LinkedTarget[])[],
): AffectedStacks<Target> {
  const all = versions.map((before) => selectAffectedStacks(stacks, changed, before));
  return {
    affected: new Set(all.flatMap(({ affected }) => [...affected])),
    simulated: stacks.filter((one) => all.some(({ simulated }) => simulated.includes(one))),
  };
}

/** Whether the result of any of the stacks can depend on one of the named deployed stacks. */
export function mayObserve(
  stacks: readonly LinkedTarget[],
  deployed: readonly LinkedTarget[],
  names: readonly string[],
): boolean {
  if (names.length === 0) return false;
  const [next, old] = [readNodes(stacks), readNodes(deployed)];
  if (!next || !old) return true;
  const own = new Set(stacks.map(({ stackName }) => stackName));
  const needed = expand(own, [...next, ...old], observes);
  return names.some((name) => needed.has(name));
}

/** Names the stacks whose inputs can differ. An unknown effect is no link. */
export function listReachedStacks(
  stacks: readonly LinkedTarget[],
  changed: readonly string[],
  before: readonly LinkedTarget[],
): ReadonlySet<string> {
  if (readNodes(stacks) && readNodes(before))
    return selectAffectedStacks(stacks, changed, before).affected;
  const nodes = [...stacks, ...before].map((stack) => ({
    stack,
    footprint: readFootprint(stack, () => undefined),
  }));
  return expand(new Set(changed), nodes, (known, other) => observes(other, known));
}

function expand(
  names: ReadonlySet<string>,
  nodes: readonly StackNode[],
  isLinked: (known: StackNode, other: StackNode) => boolean,
): ReadonlySet<string> {
  const found = new Set(names);
  for (const name of found)
    for (const known of nodes.filter(({ stack }) => stack.stackName === name))
      for (const other of nodes)
        if (!found.has(other.stack.stackName) && isLinked(known, other))
          found.add(other.stack.stackName);
  return found;
}

/** A parameter without a value can keep the one that it had, or take its new default. */
function addKeptValues(stack: LinkedTarget, before: readonly LinkedTarget[]): LinkedTarget {
  const old = before.find(({ stackName }) => stackName === stack.stackName);
  if (old === undefined) return stack;
  const [had, has] = [getDeclarations(old), getDeclarations(stack)];
  const open = Object.keys(had).flatMap((name) => {
    const [kept, next] = [old.parameters[name] ?? getDefault(had, name), getDefault(has, name)];
    const isOpen = kept !== undefined && kept !== next && !Object.hasOwn(stack.parameters, name);
    return isOpen ? [[name, toUnknown(kept, next)]] : [];
  });
  return { ...stack, parameters: { ...stack.parameters, ...Object.fromEntries(open) } };
}

/** Returns undefined if a stack cannot be read, or uses a value of a later one. */
function readNodes(stacks: readonly LinkedTarget[]): readonly StackNode[] | undefined {
  const provided: (readonly [string, string])[] = [];
  const lookUp = (key: string): string | undefined => {
    const found = provided.filter(([name]) => mayEqual(name, key));
    const [name, text] = found[0] ?? [key];
    const isCertain = found.length < 2 && name === key;
    return isCertain ? text : toUnknown(...found.map(([, value]) => value));
  };
  const nodes: StackNode[] = [];
  for (const stack of stacks) {
    const footprint = readFootprint(stack, lookUp);
    if (footprint.isIncomplete) return undefined;
    provided.push(...footprint.provides);
    nodes.push({ stack, footprint });
  }
  const final = memoize(lookUp);
  return nodes.every(({ footprint }) => isCurrent(footprint, final)) ? nodes : undefined;
}

const summarize = memoizeWeakly(({ effects, provides }: Footprint) => {
  const mentions = [...new Set(effects.flatMap((one) => one.mentions))].map(listWords);
  return {
    mentions: [[], ...mentions] as const,
    words: new Set(mentions.flat()),
    subjects: [...new Set(effects.flatMap((one) => one.subjects))].map(listCertainWords),
    claims: [
      ...effects.flatMap((one) => one.claims),
      ...[...provides.keys()].map((key) => ['', key]),
    ],
  };
});

/** Whether the result of a stack can depend directly on another stack. */
function observes({ stack, footprint }: StackNode, other: StackNode): boolean {
  if (stack.dependsOn?.includes(other.stack.stackName)) return true;
  if (stack.artifact?.dependsOn.includes(other.stack.artifact?.id ?? '')) return true;
  for (const [key, value] of footprint.needs)
    for (const name of other.footprint.provides.keys())
      if (mayEqual(key, name) || (value === undefined && resembles(key, name))) return true;
  const [own, { subjects, claims }] = [summarize(footprint), summarize(other.footprint)];
  const isMentioned = (subject: readonly string[]): boolean =>
    subject.every((word) => own.words.has(word)) &&
    own.mentions.some((words: readonly string[]) => subject.every((word) => words.includes(word)));
  const isClaimed = (claim: readonly string[]): boolean =>
    own.claims.some(
      (one) =>
        one[0] === claim[0] &&
        one.length === claim.length &&
        one.every((part, index) => mayEqual(part, claim[index] ?? UNKNOWN_PART)),
    );
  return subjects.some(isMentioned) || claims.some(isClaimed);
}

/** The warning about an unmatched import depends on the exports with similar names. */
function resembles(...keys: readonly [string, string]): boolean {
  const [a, b] = keys.map(toExportName);
  if (a === undefined || b === undefined) return false;
  return a.split(/[:-]/)[0] === b.split(/[:-]/)[0] || isMisspelling(a, b);
}
