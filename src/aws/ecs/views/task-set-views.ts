import {
  type DeploymentId,
  type Environment,
  formatArn,
  type JsonObject,
} from '../../../base/common/index.ts';
import { type FailureReason, selectFailureReason } from '../deployments/failure-reason.ts';
import { detectFailureLoop, type RolloutStatus, toFailedStatus } from '../deployments/rollout.ts';
import { computeDesiredCount, getTaskSets, type TaskSet } from '../deployments/task-set.ts';
import { findTaskSet } from '../deployments/task-set-operations.ts';
import { countLive, countRunning, type ServiceState } from '../model.ts';
import { asStringList } from '../requests/request-values.ts';
import { findService } from '../services.ts';
import { getEcsTags, toTagsResponse } from '../tags.ts';
import {
  describeEach,
  type EcsReadContext,
  isIncluded,
  type TimestampFormatter,
  toEpochSeconds,
} from './responses.ts';

/**
 * Describes all the service's task sets if the request names none. As on AWS, the service's ARN has
 * no cluster.
 */
export function describeTaskSets(reader: EcsReadContext, request: JsonObject): JsonObject {
  const service = findService(reader, request);
  const requested = asStringList(request['taskSets']);
  const exists = service !== undefined && service.status !== 'INACTIVE';
  const all = exists ? getTaskSets(service).map(({ id }) => id) : [];
  return describeEach('taskSets', requested.length > 0 ? requested : all, (name) => {
    const set = exists ? findTaskSet(service, name) : undefined;
    if (service === undefined || set === undefined) return undefined;
    const tags = toTagsResponse(getEcsTags(reader.state, set.taskSet.arn));
    return {
      ...describeTaskSet(service, set, reader.env),
      serviceArn: formatArn('ecs', reader.env, `service/${service.name}`),
      ...(isIncluded(request, 'TAGS') && { tags }),
    };
  });
}

/** The task set fields of a DescribeServices response. */
export function describeServiceTaskSets(
  service: ServiceState,
  env: Environment,
  time: TimestampFormatter = toEpochSeconds,
): JsonObject {
  if (service.controller === 'ECS') return {};
  const sets = getTaskSets(service);
  const primary = sets.find(({ status }) => status === 'PRIMARY');
  return {
    taskDefinition: primary?.revision.taskDefinition ?? null,
    taskSets: sets.map((set) => describeTaskSet(service, set, env, time)),
  };
}

export function describeTaskSet(
  service: ServiceState,
  set: TaskSet,
  env: Environment,
  time: TimestampFormatter = toEpochSeconds,
): JsonObject {
  const { counts, taskSet } = set;
  return {
    id: set.id,
    taskSetArn: taskSet.arn,
    serviceArn: service.arn,
    clusterArn: formatArn('ecs', env, `cluster/${service.cluster}`),
    ...(taskSet.externalId !== null && { externalId: taskSet.externalId }),
    status: set.status,
    taskDefinition: set.revision.taskDefinition,
    computedDesiredCount: computeDesiredCount(service, set),
    pendingCount: counts.starting,
    runningCount: countRunning(counts),
    createdAt: time(set.createdAtMs),
    updatedAt: time(taskSet.updatedAtMs),
    launchType: taskSet.launchType,
    loadBalancers: [],
    serviceRegistries: [],
    ...set.revision.settings,
    scale: { value: taskSet.scalePercent, unit: 'PERCENT' },
    stabilityStatus: taskSet.stability,
    stabilityStatusAt: time(taskSet.stabilityAtMs),
  };
}

/** Task sets have no rollout state, so their stability status decides (ECS rule 8.33). */
export function getTaskSetStatus(
  service: ServiceState | undefined,
  id: DeploymentId,
): RolloutStatus {
  const set = service && findTaskSet(service, id);
  if (service === undefined || set === undefined || set.status === 'DRAINING') {
    return toFailedStatus(`task set ${id} no longer exists`);
  }
  const isSteady = set.taskSet.stability === 'STEADY_STATE' || service.trial === 'held';
  return {
    state: isSteady ? 'steady' : 'in-progress',
    endedBy: null,
    reason: () => getFailureReason(service, set),
    hang: () => detectFailureLoop(set),
  };
}

function getFailureReason(service: ServiceState, set: TaskSet): FailureReason {
  const selected = selectFailureReason(service, set);
  if (selected.source !== 'handler') return selected;
  const { counts, failedTasks } = set;
  const desired = computeDesiredCount(service, set);
  const reason =
    `task set ${set.id} has ${countLive(counts) - counts.starting} of ${desired} tasks ` +
    `running, ${counts.starting} pending and ${failedTasks} failed`;
  return { reason, source: 'handler' };
}
