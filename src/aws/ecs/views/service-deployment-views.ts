import {
  asNumber,
  asText,
  type DeploymentId,
  type Environment,
  type EpochMs,
  formatArn,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { getReadableClusterName } from '../clusters.ts';
import { formatServiceRevisionArn } from '../deployments/service-deployments.ts';
import {
  countLive,
  countRunning,
  type DeploymentState,
  type RevisionRecord,
  type ServiceDeployment,
  type ServiceState,
} from '../model.ts';
import { asStringList } from '../requests/request-values.ts';
import { assertArnCluster, requireService } from '../services.ts';
import {
  describeEach,
  type EcsReadContext,
  omitNullish,
  requireNames,
  toEpochSeconds,
} from './responses.ts';

const MAX_BATCH_SIZE = 20;
const MAX_PAGE_SIZE = 100;
const NO_ROLLBACK_TARGET = 'No rollback candidate was found to run the rollback.';

export function describeServiceDeployments(
  reader: EcsReadContext,
  request: JsonObject,
): JsonObject {
  const requested = requireArns(reader, request, 'serviceDeploymentArns');
  const found = new Map(
    listServices(reader).flatMap((service) =>
      service.serviceDeployments.map((entry) => [entry.arn, { service, entry }] as const),
    ),
  );
  return describeEach('serviceDeployments', requested, (arn) => {
    const match = found.get(arn);
    return match && describeEntry(match.service, match.entry, reader.env);
  });
}

/** Lists newest first. */
export function listServiceDeployments(reader: EcsReadContext, request: JsonObject): JsonObject {
  getReadableClusterName(reader, request);
  const service = requireService(reader, request);
  const exists = service.status !== 'INACTIVE';
  const statuses = new Set(asStringList(request['status']));
  const max = Math.min(asNumber(request['maxResults']) ?? MAX_PAGE_SIZE, MAX_PAGE_SIZE);
  const chosen = [...(exists ? service.serviceDeployments : [])]
    .reverse()
    .filter(({ status }) => statuses.size === 0 || statuses.has(status))
    .filter(({ createdAtMs }) => isWithin(createdAtMs, request['createdAt']));
  const start = Number(asText(request['nextToken']) ?? 0) || 0;
  const page = chosen.slice(start, start + max);
  const next = start + page.length;
  return {
    serviceDeployments: page.map((entry) => describeBrief(service, entry, reader.env)),
    ...(next < chosen.length ? { nextToken: String(next) } : {}),
  };
}

export function describeServiceRevisions(reader: EcsReadContext, request: JsonObject): JsonObject {
  const requested = requireArns(reader, request, 'serviceRevisionArns');
  const found = new Map(
    listServices(reader).flatMap((service) =>
      Object.values(service.revisions).map(
        (entry) =>
          [
            formatServiceRevisionArn(service, entry.deployment, reader.env),
            { service, entry },
          ] as const,
      ),
    ),
  );
  return describeEach('serviceRevisions', requested, (arn) => {
    const match = found.get(arn);
    return match && describeRevision(match.service, match.entry, reader.env);
  });
}

/** Throws if an ARN names a cluster that does not exist. */
function requireArns(reader: EcsReadContext, request: JsonObject, field: string) {
  const arns = requireNames(request, field, MAX_BATCH_SIZE);
  for (const arn of arns) assertArnCluster(reader, arn);
  return arns;
}

function listServices({ state }: EcsReadContext): readonly ServiceState[] {
  return Object.values(state.services).filter(({ status }) => status !== 'INACTIVE');
}

function isWithin(atMs: EpochMs, range: JsonValue | undefined): boolean {
  if (!isObject(range)) return true;
  const at = atMs / 1000;
  return at >= (asNumber(range['after']) ?? at) && at <= (asNumber(range['before']) ?? at);
}

/** The fields shared by the List and Describe operations. */
function describeBrief(
  service: ServiceState,
  entry: ServiceDeployment,
  env: Environment,
): JsonObject {
  return omitNullish({
    serviceDeploymentArn: entry.arn,
    serviceArn: service.arn,
    clusterArn: formatArn('ecs', env, `cluster/${service.cluster}`),
    targetServiceRevisionArn: formatServiceRevisionArn(service, entry.deployment, env),
    status: entry.status,
    statusReason: entry.status === 'ROLLBACK_FAILED' ? NO_ROLLBACK_TARGET : entry.statusReason,
    createdAt: toEpochSeconds(entry.createdAtMs),
    startedAt: entry.startedAtMs && toEpochSeconds(entry.startedAtMs),
    finishedAt: entry.finishedAtMs && toEpochSeconds(entry.finishedAtMs),
  });
}

function describeEntry(
  service: ServiceState,
  entry: ServiceDeployment,
  env: Environment,
): JsonObject {
  const { targetServiceRevisionArn: _, ...brief } = describeBrief(service, entry, env);
  const { alarmNames } = service.configuration.alarms;
  return omitNullish({
    ...brief,
    stoppedAt: entry.stoppedAtMs && toEpochSeconds(entry.stoppedAtMs),
    updatedAt: toEpochSeconds(entry.updatedAtMs),
    lifecycleStage: entry.lifecycleStage,
    sourceServiceRevisions: entry.sources.map((id) => summarizeRevision(service, entry, id, env)),
    targetServiceRevision: summarizeRevision(service, entry, entry.deployment, env),
    ...describeHooks(entry, findDeployment(service, entry.deployment)),
    deploymentCircuitBreaker: {
      status: entry.breaker,
      failureCount: entry.failureCount,
      threshold: entry.threshold,
    },
    alarms: {
      status: entry.alarms,
      alarmNames: [...alarmNames],
      triggeredAlarmNames: [...entry.triggeredAlarms],
    },
    rollback: describeRollback(service, entry, env),
  });
}

function describeRollback(
  service: ServiceState,
  { rollback, status, statusReason, stoppedAtMs, wasStoppedByUser }: ServiceDeployment,
  env: Environment,
): JsonObject | undefined {
  if (rollback === null && status !== 'ROLLBACK_FAILED') return undefined;
  const startedAtMs = rollback?.startedAtMs ?? stoppedAtMs;
  return omitNullish({
    reason: wasStoppedByUser ? 'Service deployment rolled back by user.' : statusReason,
    startedAt: startedAtMs && toEpochSeconds(startedAtMs),
    serviceRevisionArn: rollback && formatServiceRevisionArn(service, rollback.to, env),
  });
}

/** The fields of a service that name its latest service deployment and its listed revisions. */
export function describeCurrentDeployment(service: ServiceState, env: Environment): JsonObject {
  const entry = service.serviceDeployments.at(-1);
  if (entry === undefined || service.controller !== 'ECS' || service.status !== 'ACTIVE') return {};
  const currentServiceRevisions = service.deployments.map(({ id }) =>
    countRevisionTasks(service, id, env),
  );
  return { currentServiceDeployment: entry.arn, currentServiceRevisions };
}

function summarizeRevision(
  service: ServiceState,
  { deployment: target }: ServiceDeployment,
  id: DeploymentId,
  env: Environment,
): JsonObject {
  const weights = describeTraffic(findDeployment(service, target), id);
  return { ...countRevisionTasks(service, id, env), ...weights };
}

/** Task counts are zero once the deployment is no longer listed. */
function countRevisionTasks(service: ServiceState, id: DeploymentId, env: Environment): JsonObject {
  const deployment = findDeployment(service, id);
  const arn = formatServiceRevisionArn(service, id, env);
  if (deployment === undefined) {
    return { arn, requestedTaskCount: 0, runningTaskCount: 0, pendingTaskCount: 0 };
  }
  const { status, counts } = deployment;
  return {
    arn,
    requestedTaskCount: status === 'PRIMARY' ? service.desiredCount : countLive(counts),
    runningTaskCount: countRunning(counts),
    pendingTaskCount: counts.starting,
  };
}

function findDeployment(service: ServiceState, id: DeploymentId): DeploymentState | undefined {
  return service.deployments.find((entry) => entry.id === id);
}

function describeTraffic(green: DeploymentState | undefined, id: DeploymentId): JsonObject {
  const lifecycle = green?.lifecycle ?? null;
  if (green === undefined || lifecycle === null) return {};
  const { productionPercent, testPercent, blue } = lifecycle;
  const weights = (production: number, test: number) => ({
    requestedProductionTrafficWeight: production,
    requestedTestTrafficWeight: test,
  });
  if (id === green.id) return weights(productionPercent, testPercent);
  return id === blue ? weights(100 - productionPercent, 100 - testPercent) : {};
}

/** Lists the pending hooks, then the pauses that a request has continued (ECS rule 4.47). */
function describeHooks(
  { succeededHooks = [] }: ServiceDeployment,
  green: DeploymentState | undefined,
): JsonObject {
  const pending = (green?.lifecycle?.pending ?? []).filter(
    ({ id }) => !succeededHooks.includes(id),
  );
  if (pending.length + succeededHooks.length === 0) return {};
  const details = pending.map(({ id, targetType, targetArn, untilMs, onTimeout }) => ({
    hookId: id,
    targetType,
    ...(targetArn === '' ? {} : { targetArn }),
    status: targetType === 'PAUSE' ? 'AWAITING_ACTION' : 'IN_PROGRESS',
    expiresAt: toEpochSeconds(untilMs),
    timeoutAction: onTimeout,
  }));
  const ended = succeededHooks.map((hookId) => ({
    hookId,
    targetType: 'PAUSE',
    status: 'SUCCEEDED',
  }));
  return { lifecycleHookDetails: [...details, ...ended] };
}

function describeRevision(
  service: ServiceState,
  entry: RevisionRecord,
  env: Environment,
): JsonObject {
  return {
    serviceRevisionArn: formatServiceRevisionArn(service, entry.deployment, env),
    serviceArn: service.arn,
    clusterArn: formatArn('ecs', env, `cluster/${service.cluster}`),
    taskDefinition: entry.revision.taskDefinition,
    launchType: entry.launchType,
    ...entry.revision.settings,
    createdAt: toEpochSeconds(entry.createdAtMs),
  };
}
