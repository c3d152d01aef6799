import {
  asText,
  type DeploymentId,
  type EpochMs,
  extractName,
  type JsonObject,
  nextUuid,
  seedRandom,
  toObject,
} from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import { EcsException, invalidParameter } from '../exception.ts';
import type { DeploymentState, ServiceDeployment } from '../model.ts';
import { asStringList } from '../requests/request-values.ts';
import { parseStrategyItems } from '../requests/strategy-items.ts';
import {
  describeEach,
  formatClusterArn,
  omitNullish,
  paginate,
  requireNames,
  toEpochSeconds,
} from '../views/responses.ts';
import { type Daemon, getDaemonSettings, listDaemons, listProviderNames } from './daemon.ts';
import { findDaemon } from './operations.ts';

const MAX_DESCRIBED = 20;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const toTime = (ms: EpochMs | null) => (ms === null ? null : toEpochSeconds(ms));

function formatDeploymentArn({ arn }: ServiceDeployment): string {
  return arn.replace(':service-deployment/', ':daemon-deployment/');
}

function formatRevisionArn({ arn }: Daemon, id: DeploymentId): string {
  return `${arn.replace(':daemon/', ':daemon-revision/')}/${nextUuid(seedRandom(id))}`;
}

/** The response of CreateDaemon, UpdateDaemon and DeleteDaemon. */
export function summarizeDaemon(daemon: Daemon): JsonObject {
  const latest = daemon.serviceDeployments.at(-1);
  return omitNullish({
    daemonArn: daemon.arn,
    status: daemon.status === 'ACTIVE' ? 'ACTIVE' : 'DELETE_IN_PROGRESS',
    createdAt: toTime(daemon.createdAtMs),
    updatedAt: toTime(latest?.createdAtMs ?? daemon.createdAtMs),
    deploymentArn: latest && formatDeploymentArn(latest),
  });
}

function requireDaemon(context: EcsContext, { daemonArn }: JsonObject): Daemon {
  const daemon = findDaemon(context, daemonArn);
  if (daemon !== undefined) return daemon;
  throw new EcsException('DaemonNotFoundException', `Daemon not found: ${daemonArn}`);
}

export function describeDaemon(context: EcsContext, request: JsonObject): JsonObject {
  const daemon = requireDaemon(context, request);
  return {
    daemon: {
      ...summarizeDaemon(daemon),
      clusterArn: formatClusterArn(context, daemon.cluster),
      currentRevisions: daemon.deployments.map((one) =>
        describeCurrentRevision(context, daemon, one),
      ),
    },
  };
}

function countRunningTasks({ state }: EcsContext, daemon: Daemon, id: DeploymentId, name: string) {
  return Object.values(state.tasks).filter(
    ({ service, deployment, lastStatus, placement }) =>
      service === daemon.arn &&
      deployment === id &&
      lastStatus === 'RUNNING' &&
      placement.capacityProvider === name,
  ).length;
}

function describeCurrentRevision(
  context: EcsContext,
  daemon: Daemon,
  { id, revision }: DeploymentState,
): JsonObject {
  const instances = parseStrategyItems(daemon.request['capacityProviderStrategy']);
  const capacityProviders = asStringList(revision.settings['capacityProviderArns']).map((arn) => {
    const name = extractName(arn);
    const total = instances.find(({ capacityProvider }) => capacityProvider === name)?.weight ?? 0;
    const covered = daemon.deployments.reduce(
      (sum, other) => sum + countRunningTasks(context, daemon, other.id, name),
      0,
    );
    return {
      arn,
      runningCount: countRunningTasks(context, daemon, id, name),
      withoutDaemonCount: Math.max(0, total - covered),
    };
  });
  const sum = (field: 'runningCount' | 'withoutDaemonCount') =>
    capacityProviders.reduce((total, provider) => total + provider[field], 0);
  return {
    arn: formatRevisionArn(daemon, id),
    capacityProviders,
    totalRunningCount: sum('runningCount'),
    totalWithoutDaemonCount: sum('withoutDaemonCount'),
  };
}

/** An unknown cluster has no daemons. AWS answers a malformed one with a server error. */
export function listDaemonSummaries({ state }: EcsContext, request: JsonObject): JsonObject {
  const cluster = extractName(asText(request['clusterArn']) ?? 'default');
  if (!/^[\w-]+$/.test(cluster))
    throw new EcsException('ServerException', 'Service Unavailable. Please try again later.');
  const providers = listProviderNames(request);
  const summaries = listDaemons(state)
    .filter((daemon) => daemon.cluster === cluster)
    .filter(
      (daemon) =>
        providers.length === 0 ||
        listProviderNames(getDaemonSettings(daemon)).some((name) => providers.includes(name)),
    )
    .map(summarizeDaemon)
    .map(({ deploymentArn: _, ...summary }) => summary);
  return paginate(summaries, request, { field: 'daemonSummariesList' });
}

function summarizeDeployment(context: EcsContext, daemon: Daemon, entry: ServiceDeployment) {
  return omitNullish({
    daemonDeploymentArn: formatDeploymentArn(entry),
    clusterArn: formatClusterArn(context, daemon.cluster),
    status: entry.status,
    statusReason: entry.statusReason,
    createdAt: toTime(entry.createdAtMs),
    startedAt: toTime(entry.startedAtMs),
    stoppedAt: toTime(entry.stoppedAtMs),
    finishedAt: toTime(entry.finishedAtMs),
  });
}

/** Newest first. */
export function listDaemonDeployments(context: EcsContext, request: JsonObject): JsonObject {
  const daemon = requireDaemon(context, request);
  const statuses = asStringList(request['status']);
  const { after = 0, before = Number.POSITIVE_INFINITY } = toObject(request['createdAt']);
  const isInRange = (seconds: number) => seconds >= Number(after) && seconds <= Number(before);
  const summaries = daemon.serviceDeployments
    .filter(({ status }) => statuses.length === 0 || statuses.includes(status))
    .filter(({ createdAtMs }) => isInRange(Number(toEpochSeconds(createdAtMs))))
    .map((entry) => ({
      ...summarizeDeployment(context, daemon, entry),
      daemonArn: daemon.arn,
      targetDaemonRevisionArn: formatRevisionArn(daemon, entry.deployment),
    }));
  return paginate(summaries.reverse(), request, { field: 'daemonDeployments', size: 20 });
}

export function describeDaemonDeployments(context: EcsContext, request: JsonObject): JsonObject {
  const arns = requireNames(request, 'daemonDeploymentArns', MAX_DESCRIBED);
  return describeEach('daemonDeployments', arns, (arn) =>
    listDaemons(context.state)
      .flatMap((daemon) =>
        daemon.serviceDeployments
          .filter((entry) => formatDeploymentArn(entry) === arn)
          .map((entry) => describeDeployment(context, daemon, entry)),
      )
      .at(0),
  );
}

function describeDeployment(context: EcsContext, daemon: Daemon, entry: ServiceDeployment) {
  const { deployment, sources, rollback, breaker: status, failureCount, threshold } = entry;
  const describeRevision = (id: DeploymentId): JsonObject => {
    const arns = asStringList(daemon.revisions[id]?.revision.settings['capacityProviderArns']);
    const counts = arns.map((arn) => countRunningTasks(context, daemon, id, extractName(arn)));
    return {
      arn: formatRevisionArn(daemon, id),
      capacityProviders: arns.map((arn, at) => ({ arn, runningInstanceCount: counts[at] ?? 0 })),
      totalRunningInstanceCount: counts.reduce((sum, count) => sum + count, 0),
    };
  };
  return omitNullish({
    ...summarizeDeployment(context, daemon, entry),
    targetDaemonRevision: describeRevision(deployment),
    sourceDaemonRevisions: sources.map(describeRevision),
    circuitBreaker: { status, failureCount, threshold },
    alarms: { status: entry.alarms, triggeredAlarmNames: [...entry.triggeredAlarms] },
    rollback:
      rollback &&
      omitNullish({
        reason: entry.statusReason,
        startedAt: toTime(rollback.startedAtMs),
        rollbackTargetDaemonRevisionArn: formatRevisionArn(daemon, rollback.to),
      }),
    deploymentConfiguration:
      daemon.revisions[deployment]?.revision.settings['deploymentConfiguration'],
  });
}

export function describeDaemonRevisions(context: EcsContext, request: JsonObject): JsonObject {
  const arns = requireNames(request, 'daemonRevisionArns', MAX_DESCRIBED);
  const malformed = arns.find((arn) => !UUID.test(extractName(arn)));
  if (malformed !== undefined) throw invalidParameter(`Invalid daemon revision ARN: ${malformed}`);
  const revisions = listDaemons(context.state).flatMap((daemon) =>
    Object.values(daemon.revisions).map(({ deployment, createdAtMs, revision }) => {
      const { capacityProviderArns: _, deploymentConfiguration: __, ...own } = revision.settings;
      return {
        critical: true,
        ...own,
        daemonRevisionArn: formatRevisionArn(daemon, deployment),
        daemonArn: daemon.arn,
        clusterArn: formatClusterArn(context, daemon.cluster),
        daemonTaskDefinitionArn: revision.taskDefinition,
        createdAt: toEpochSeconds(createdAtMs),
      };
    }),
  );
  return describeEach('daemonRevisions', arns, (arn) =>
    revisions.find(({ daemonRevisionArn }) => daemonRevisionArn === arn),
  );
}
