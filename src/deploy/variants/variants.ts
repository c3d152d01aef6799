// The one way to ask what a deployment does with another input: a guessed link, a spare stack, a
// placeholder, a condition, an undone edit or a fix. A search only chooses the next input.

import { memoizeWeakly } from '../../base/common/index.ts';
import { receiveAbort } from '../../base/host/index.ts';
import { type Claim, hasRoom, spend } from './budget.ts';

export interface VariantKind<Input, Run, Found> {
  /** Inputs with the same parts are simulated once. An object is compared by identity. */
  identify(input: Input): readonly unknown[];
  /** Computes only what the search reads. */
  simulate(input: Input): Promise<Run>;
  /** Lists the findings that the search compares. */
  list(run: Run): readonly Found[];
  /** Whether a finding is one of the other run. */
  isSame(other: Found, finding: Found): boolean;
}

export interface Difference<Found> {
  /** The findings that only the variant has. */
  readonly came: readonly Found[];
  /** The earlier findings that it lacks. */
  readonly went: readonly Found[];
}

export interface Tried<Run, Found> extends Difference<Found> {
  readonly run: Run;
}

export interface Variants<Input, Run, Found> {
  /** Tries a variant that can change the exit code. */
  decide(input: Input, before?: readonly Found[]): Promise<Tried<Run, Found>>;
  /** Tries one that cannot. Returns undefined if it is new, and the budget has no room for it. */
  explore(
    input: Input,
    before: readonly Found[],
    claim: Claim,
  ): Promise<Tried<Run, Found> | undefined>;
  has(input: Input): boolean;
}

let objects = 0;
const identifyObject = memoizeWeakly((_: object) => [objects++]);

/** @param known - Runs that were made before the search */
export function createVariants<Input, Run, Found>(
  { identify, simulate, list, isSame }: VariantKind<Input, Run, Found>,
  known: readonly (readonly [Input, Run])[] = [],
): Variants<Input, Run, Found> {
  const toKey = (input: Input): string =>
    JSON.stringify(
      identify(input).map((part) => (part instanceof Object ? identifyObject(part) : part)),
    );
  const runs = new Map(known.map(([input, run]) => [toKey(input), run]));
  const decide = async (
    input: Input,
    before: readonly Found[] = [],
  ): Promise<Tried<Run, Found>> => {
    const key = toKey(input);
    if (!runs.has(key)) {
      await receiveAbort();
      runs.set(key, await simulate(input));
    }
    const run = runs.get(key) as Run;
    return { run, ...compareFindings(before, list(run), isSame) };
  };
  const has = (input: Input): boolean => runs.has(toKey(input));
  return {
    decide,
    has,
    explore: async (input, before, claim) =>
      has(input) || hasRoom(claim) ? spend(() => decide(input, before)) : undefined,
  };
}

export function compareFindings<Found>(
  before: readonly Found[],
  after: readonly Found[],
  isSame: (other: Found, finding: Found) => boolean,
): Difference<Found> {
  return {
    came: after.filter((next) => !before.some((old) => isSame(old, next))),
    went: before.filter((old) => !after.some((next) => isSame(next, old))),
  };
}

/** Makes `isSame` from a key, which is computed once for each finding. */
export function matchBy<Found extends object>(
  identify: (finding: Found) => string,
): (a: Found, b: Found) => boolean {
  const getKey = memoizeWeakly(identify);
  return (a, b) => getKey(a) === getKey(b);
}
