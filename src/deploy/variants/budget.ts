// Bounds the work that cannot change the exit code of a check by the work that can. The unit is a
// simulated resource, so the same change always gets the same answer.

import { debuglog } from 'node:util';
import { type Meter, reuseWork, runWithMeter } from '../../base/host/index.ts';
import type { CheckRequest } from '../requests/index.ts';

/** What optional work can add to a result. */
export type Gain =
  /** The cause or the fix of a finding. */
  | 'repair'
  /** A warning, or the fix of one. */
  | 'warning'
  /** A detail that only a small project can afford, such as a warning beside an error. */
  | 'aside';

export interface Claim {
  readonly gain: Gain;
  /** Set if the work runs even without room, as the first step of a search does. */
  readonly isNeeded?: boolean | undefined;
  /** Set if the work takes as long as the check itself. */
  readonly repeatsCheck?: boolean | undefined;
  /** Set if the work synthesizes a CDK app, which takes longer than any simulation. */
  readonly runsApp?: boolean | undefined;
}

interface Budget {
  readonly deciding: Meter;
  readonly optional: Meter;
  readonly lifted: readonly Gain[];
}

/**
 * Optional work starts while the whole check is below `total`, which a small project never reaches, or
 * while all optional work is below a `share` of the deciding work (`docs/reference/pull-request-check.md#the-limit-on-searches`).
 */
const LIMITS = {
  repair: { total: 2000, share: 1 / 2 },
  warning: { total: 1000, share: 1 / 4 },
  aside: { total: 600, share: 0 },
} as const satisfies Record<Gain, unknown>;

const log = debuglog('overcast-cfn');
const ALL = Object.keys(LIMITS) as readonly Gain[];

/** Outside a check, nothing is limited. */
function getBudget(lifted: readonly Gain[] = ALL): Budget {
  return reuseWork('budget', () => ({
    deciding: { resources: 0 },
    optional: { resources: 0 },
    lifted,
  }));
}

/** Call this first within `runWithReuse`. */
export function runWithBudget<T>(
  { exhaustive, strict, failOn }: Pick<CheckRequest, 'exhaustive' | 'strict' | 'failOn'>,
  check: () => Promise<T>,
): Promise<T> {
  const failsOnWarnings = strict || failOn === 'warning';
  const lifted = ALL.filter((gain) => exhaustive || (failsOnWarnings && gain !== 'repair'));
  const { deciding, optional } = getBudget(lifted);
  return runWithMeter(deciding, check).finally(() =>
    log('resources %j', { deciding: deciding.resources, optional: optional.resources }),
  );
}

export function hasRoom({ gain, isNeeded, repeatsCheck, runsApp }: Claim): boolean {
  const { deciding, optional, lifted } = getBudget();
  const { total, share } = LIMITS[gain];
  const spent = optional.resources + (repeatsCheck ? deciding.resources : 0);
  const limit = Math.max(total - deciding.resources, share * deciding.resources);
  return isNeeded === true || lifted.includes(gain) || (spent < limit && !runsApp);
}

/** Runs work that cannot change the exit code. */
export function spend<T>(work: () => Promise<T>): Promise<T> {
  return runWithMeter(getBudget().optional, work);
}

/** Says in a hint where a search has stopped. */
export function noteLimit<Found extends { readonly hint?: string }>(
  finding: Found,
  sought: string,
): Found {
  const note = `The search for ${sought} stopped at its limit, which --verbose lifts.`;
  return { ...finding, hint: finding.hint ? `${finding.hint}\n${note}` : note };
}
