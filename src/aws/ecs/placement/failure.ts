import { type DetailedFailure, withBlockers } from '../../../base/common/index.ts';
import { NO_CONTAINER_INSTANCES, PLACEMENT_SHORTFALLS } from '../../../base/events/index.ts';
import type { PlacementShortfall } from './shortfall.ts';

export type PlacementFailure =
  | { readonly type: 'no-instances'; readonly in?: 'capacity provider' }
  | {
      readonly type: 'none-fits';
      readonly closest: string;
      readonly shortfall: PlacementShortfall;
    };

const CODES: { readonly [Type in PlacementShortfall['type']]: string } = {
  agent: 'AGENT',
  attribute: 'ATTRIBUTE',
  'member-of': 'MemberOf placement constraint unsatisfied.',
  'distinct-instance': 'DistinctInstance placement constraint unsatisfied.',
  cpu: 'RESOURCE:CPU',
  memory: 'RESOURCE:MEMORY',
  gpu: 'RESOURCE:GPU',
  'port-taken': 'RESOURCE:PORTS',
  'port-limit': 'RESOURCE:PORTS',
  enis: 'RESOURCE:ENI',
};

const SEE_GUIDE =
  'For more information, see the Troubleshooting section of the Amazon ECS Developer Guide.';

const NONE_FITS =
  'was unable to place a task because no container instance met all of its requirements.';

/** Builds the "unable to place a task" service event (ECS rules 5.15, 5.16). */
export function describePlacementFailure(
  service: string,
  failure: PlacementFailure,
): DetailedFailure {
  const isEmpty = failure.type === 'no-instances';
  const lead = isEmpty ? 'Reason:' : `The closest matching (container-instance ${failure.closest})`;
  const { message, detail } = isEmpty
    ? NO_CONTAINER_INSTANCES.create({ scope: failure.in ?? 'cluster' })
    : describeShortfall(failure.shortfall);
  return { message: `(service ${service}) ${NONE_FITS} ${lead} ${message}. ${SEE_GUIDE}`, detail };
}

export function isPlacementMessage(message: string): boolean {
  return message.includes(NONE_FITS);
}

const UNITS = { cpu: 'CPU units', memory: 'MiB of memory', gpu: 'GPUs' };

/** Returns a clause about an instance, such as `has 1913 MiB of memory, and the task needs 2048`. */
export function formatShortfall(failure: PlacementFailure): string {
  if (failure.type === 'no-instances') return 'does not exist';
  const { shortfall } = failure;
  if ('amounts' in shortfall) {
    const { needed, remaining } = shortfall.amounts;
    return `has ${remaining} ${UNITS[shortfall.type]}, and the task needs ${needed}`;
  }
  if (shortfall.type === 'member-of') return `does not satisfy ${shortfall.expression}`;
  const { message, detail } = describeShortfall(shortfall);
  return detail.blockers === undefined ? message : `${message} (${detail.blockers.join(', ')})`;
}

function describeShortfall(shortfall: PlacementShortfall): DetailedFailure {
  const { type } = shortfall;
  const failure = PLACEMENT_SHORTFALLS[type === 'port-limit' ? 'enis' : type].create();
  if (type === 'port-taken') return withBlockers(failure, [shortfall.port]);
  if (type === 'member-of') return withBlockers(failure, [shortfall.expression]);
  if (type !== 'attribute') return failure;
  const { name, value } = shortfall.attribute;
  return withBlockers(failure, [value === undefined ? name : `${name}=${value}`]);
}

/**
 * The code in RunTask's `failures[].reason` and after `TaskFailedToStart: ` (ECS rules 6.62, 6.63).
 */
export function toPlacementFailureCode({ type }: PlacementShortfall): string {
  return CODES[type];
}
