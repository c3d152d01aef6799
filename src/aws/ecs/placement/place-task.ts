import type { RandomState } from '../../../base/common/index.ts';
import type { PlacementFailure } from './failure.ts';
import type { ContainerInstance } from './instance.ts';
import type { TaskRequirements } from './requirements.ts';
import {
  CHECK_ORDER,
  findShortfall,
  type PlacementOwner,
  type PlacementShortfall,
} from './shortfall.ts';
import { chooseInstance, type PlacementStrategy } from './strategies.ts';

export interface PlacementRules extends PlacementOwner {
  readonly strategies: readonly PlacementStrategy[];
  /** Only the `random` strategy draws from it. */
  readonly random: RandomState;
}

export type Placement =
  { readonly instance: ContainerInstance } | { readonly failure: PlacementFailure };

/**
 * Selects an ACTIVE instance for a task without reserving it (ECS rules 7.6, 7.10, 7.11).
 * Constraints filter the instances and strategies rank the rest. O(instances) per strategy.
 *
 * @param instances - the cluster's instances in registration order, which breaks ties
 */
export function placeTask(
  instances: readonly ContainerInstance[],
  requirements: TaskRequirements,
  rules: PlacementRules,
): Placement {
  const candidates: ContainerInstance[] = [];
  const closest = createClosestMatchTracker();
  for (const instance of instances) {
    if (instance.status !== 'ACTIVE') continue;
    const shortfall = findShortfall(instance, requirements, rules);
    if (shortfall === undefined) candidates.push(instance);
    else closest.add(instance, shortfall);
  }
  const { group, random, strategies } = rules;
  const instance = chooseInstance(candidates, strategies, { instances, group, random });
  return instance === undefined ? { failure: closest.failure() } : { instance };
}

/** Tracks the first instance that passes the most checks. */
export function createClosestMatchTracker() {
  let closest:
    | { readonly instance: ContainerInstance; readonly shortfall: PlacementShortfall }
    | undefined;
  const getRank = ({ type }: PlacementShortfall) => CHECK_ORDER.indexOf(type);
  return {
    add(instance: ContainerInstance, shortfall: PlacementShortfall): void {
      if (closest === undefined || getRank(shortfall) > getRank(closest.shortfall)) {
        closest = { instance, shortfall };
      }
    },
    failure(): PlacementFailure {
      if (closest === undefined) return { type: 'no-instances' };
      return { type: 'none-fits', closest: closest.instance.id, shortfall: closest.shortfall };
    },
  };
}
