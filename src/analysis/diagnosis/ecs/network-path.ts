import type { NetworkHop } from '../../../base/common/index.ts';
import type { BlockedConnection, PreconditionFailure } from '../../../base/events/index.ts';
import type { DiagnosisContext } from '../context.ts';
import { replacePhysicalIds } from '../logical-names.ts';

/**
 * Replaces physical IDs with logical IDs.
 *
 * @param service - the service that the task on the path belongs to
 */
export function nameNetworkPath(
  context: DiagnosisContext,
  service: string,
  path: readonly NetworkHop[],
): readonly NetworkHop[] {
  return path.map((hop) => ({
    ...hop,
    names: (hop.kind === 'task' ? [service] : hop.names).map((id) =>
      replacePhysicalIds(context.names, id),
    ),
  }));
}

/** Returns undefined if the network is not what prevents the connection. */
export function toConnectionPath({
  problem,
  resource,
  host,
  port,
}: BlockedConnection): readonly NetworkHop[] | undefined {
  const task = { kind: 'task', names: [] } as const;
  const destination = { kind: 'destination', names: [resource.id] } as const;
  switch (problem.type) {
    case 'rules':
    case 'network':
      return problem.hops && [task, ...problem.hops, destination];
    case 'port':
      return [task, { ...destination, problem: `Does not listen on port ${port}` }];
    case 'creating':
      return undefined;
    default:
      return [task, { kind: 'dns', names: [host], problem: 'Does not resolve' }, destination];
  }
}

/**
 * Describes the other failures that one fix resolves. Those with the cause of the first failure only
 * add their destination and resource, so that the cause is stated once.
 */
export function summarizeRelatedFailures(
  first: PreconditionFailure,
  related: readonly PreconditionFailure[],
): readonly string[] {
  const cause = findCause(first);
  const alike = related.filter((other) => cause !== undefined && findCause(other) === cause);
  const listOthers = (
    label: string,
    pick: (failure: PreconditionFailure) => string | undefined,
  ) => {
    const values = new Set(alike.map(pick).filter((value) => value && value !== pick(first)));
    return values.size === 0 ? [] : [`${label} ${[...values].join(', ')}`];
  };
  return [
    ...listOthers(
      'The same cause blocks access to',
      ({ networkPath }) => networkPath?.at(-1)?.names[0],
    ),
    ...listOthers('The same cause applies to', ({ at }) => at?.id),
    ...related.filter((other) => !alike.includes(other)).map(({ text }) => text),
  ];
}

/** Identifies what stops a task's outbound traffic, whatever its subnet and destination. */
function findCause({ networkPath = [], at }: PreconditionFailure): string | undefined {
  const blocked = networkPath.find(({ problem }) => problem !== undefined);
  if (blocked === undefined || networkPath.at(-1)?.kind !== 'destination') return undefined;
  // Each endpoint policy denies its own actions, which only the full text names.
  if (at?.path[0] === 'PolicyDocument') return undefined;
  return blocked.kind === 'vpc-endpoint' ? blocked.kind : blocked.problem;
}
