import type { JsonObject } from '../../base/common/index.ts';
import { getEventRank } from '../../base/events/index.ts';
import type { DescribeResponses } from './responses.ts';
import { listObservedServices, type ObservedService } from './views.ts';

/** A stack status that stands in for missing evidence, and a sentence on each service. */
interface AssumedStack {
  readonly response: JsonObject;
  readonly gaps: readonly string[];
}

interface RolloutEnd {
  readonly text: string;
  /** The event that reported the failure, if ECS rolled the deployment back. */
  readonly failure?: string;
}

/**
 * Evidence about services alone is read as a stack that waits for them. This cannot be true once
 * every deployment has ended, so a finished operation is assumed instead.
 *
 * @returns undefined if the evidence describes a stack, or a deployment may still be in progress
 */
export function assumeFinishedStack(responses: DescribeResponses): AssumedStack | undefined {
  const { stacks, stackEvents, resources, services } = responses;
  if (stacks.length + stackEvents.length + resources.length > 0) return undefined;
  // What `--from-aws` saved names its own subject.
  if (services.length === 0 || responses.readAtMs !== undefined) return undefined;
  const observed = listObservedServices(responses);
  const ends = observed.map(findRolloutEnd);
  if (!ends.every((end) => end !== undefined)) return undefined;
  const failure = ends.find((end) => end.failure !== undefined)?.failure;
  const status = failure === undefined ? 'CREATE_COMPLETE' : 'UPDATE_ROLLBACK_COMPLETE';
  const times = observed.map(({ view }) => view.deployments[0]?.createdAtMs || view.atMs);
  const startedAtMs = Math.min(...times);
  return {
    response: { StackStatus: status, StackStatusReason: failure ?? '', CreationTime: startedAtMs },
    gaps: [
      ...ends.map(({ text }) => text),
      `The evidence describes no stack, so the status ${status} is assumed`,
    ],
  };
}

function findRolloutEnd({ response, view, events }: ObservedService): RolloutEnd | undefined {
  const { serviceName, deployments, runningCount, desiredCount } = view;
  if (response['runningCount'] === undefined) return undefined;
  const [primary] = deployments;
  const steady = events.findLastIndex(({ kind }) => kind === 'steady-state');
  const isSteady = (events[steady]?.atMs ?? -1) >= (primary?.createdAtMs ?? 0);
  // A service has no rollout state if it uses task sets or a Classic Load Balancer.
  const hasEnded = primary?.rolloutState
    ? primary.rolloutState === 'COMPLETED'
    : isSteady && !events.slice(steady).some(({ kind }) => getEventRank(kind) !== undefined);
  if (!hasEnded || deployments.length > 1) return undefined;
  // A rollback makes the previous deployment the primary one again.
  const failed = events.findLast(
    ({ kind, atMs }) => kind === 'deployment-failed' && atMs >= (primary?.createdAtMs ?? 0),
  );
  const outcome = failed ? 'was rolled back' : 'has completed';
  return {
    text: `The last deployment of service ${serviceName} ${outcome}, and ${runningCount} of ${desiredCount} tasks are running`,
    ...(failed && { failure: failed.message }),
  };
}
