// Finds the values that a change moves from one stack to another.

import { memoize } from '../../base/common/index.ts';
import { isSameStack } from '../targets/base-targets.ts';
import type { LinkedTarget } from './parameter-sources.ts';
import { type Footprint, readFootprint, toExportName } from './stack-footprint.ts';

/** The taker can fail unless the giver is deployed first. */
export interface Handover {
  readonly giver: LinkedTarget;
  readonly taker: LinkedTarget;
}

/** What a stack has only before a change, and only after it. */
type Difference = Readonly<Record<'lost' | 'gained', readonly (readonly string[])[]>>;

/**
 * Lists the certain handovers first: a name, a number or an export. Then come equal values of
 * resources that can conflict, and then any edits of such resources, whose ranges can overlap.
 */
export function listHandovers(
  changed: readonly LinkedTarget[],
  before: readonly LinkedTarget[],
): readonly Handover[] {
  const compareClaims = memoize((stack: LinkedTarget) => compare(stack, before, listClaims));
  const compareValues = memoize((stack: LinkedTarget) => compare(stack, before, listValues));
  const tests = [
    [compareClaims, (key: readonly string[]) => key.join()],
    [compareValues, (key: readonly string[]) => key.join()],
    [compareValues, ([type = '']: readonly string[]) => type],
  ] as const;
  const exchanges = tests.flatMap(([read, toText]) =>
    changed.flatMap((giver) => {
      const lost = new Set(read(giver).lost.map(toText));
      return changed
        .filter((one) => one !== giver && read(one).gained.some((key) => lost.has(toText(key))))
        .map((taker) => ({ giver, taker }));
    }),
  );
  return [...listReleases(changed, before), ...exchanges];
}

/** Lists the stacks that stop reading a value, each with the stack that stops providing it. */
export function listReleases(
  changed: readonly LinkedTarget[],
  before: readonly LinkedTarget[],
): readonly Handover[] {
  const listLost = memoize((stack: LinkedTarget) =>
    compare(stack, before, listClaims).lost.map(String),
  );
  return changed.flatMap((giver) => {
    const released = compare(giver, before, listNeeds).lost.map(String);
    return changed
      .filter(
        (one) =>
          one !== giver && released.some((key) => toExportName(key) && listLost(one).includes(key)),
      )
      .map((taker) => ({ giver, taker }));
  });
}

function compare(
  stack: LinkedTarget,
  before: readonly LinkedTarget[],
  listKeys: (footprint: Footprint) => readonly (readonly string[])[],
): Difference {
  const counts = new Map<string, { readonly key: readonly string[]; readonly count: number }>();
  const old = before.find((one) => isSameStack(one, stack));
  for (const [version, step] of [
    [stack, 1],
    [old, -1],
  ] as const)
    for (const key of version ? listKeys(readFootprint(version, () => undefined)) : [])
      counts.set(key.join(), { key, count: (counts.get(key.join())?.count ?? 0) + step });
  const select = (sign: number) =>
    [...counts.values()].flatMap(({ key, count }) => (Math.sign(count) === sign ? [key] : []));
  return { lost: select(-1), gained: select(1) };
}

function listClaims({ effects, provides }: Footprint): readonly (readonly string[])[] {
  return [...effects.flatMap(({ claims }) => claims), ...[...provides.keys()].map((key) => [key])];
}

function listNeeds({ needs }: Footprint): readonly (readonly string[])[] {
  return [...needs.keys()].map((key) => [key]);
}

function listValues({ effects }: Footprint): readonly (readonly string[])[] {
  return effects.flatMap(({ rivalType, mentions }) =>
    rivalType ? mentions.map((text) => [rivalType, text]) : [],
  );
}
