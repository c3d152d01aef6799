import { extractName, MINUTE_MS } from '../../base/common/index.ts';
import type { Aws } from '../../base/sdk/index.ts';
import type { DeploymentRecord } from './service-deployments.ts';
import { parseTime } from './stack-tree.ts';

type Deployment = NonNullable<Aws.Service['deployments']>[number];

/** The state of a service at one moment. */
export interface ServiceSnapshot {
  readonly service: Aws.Service;
  /** Newest first. */
  readonly tasks: readonly Aws.Task[];
  /** Newest first. Empty if they cannot be read, so the service's events must suffice. */
  readonly records: readonly DeploymentRecord[];
  readonly atMs: number;
}

export const ROLLOUT_STATES = [
  'in-progress',
  'completed',
  'failed',
  'rolling-back',
  'rolled-back',
  'superseded',
  'deleted',
  'unknown',
] as const;

/** One deployment of a service, and what became of it. */
export interface Rollout {
  /** Reconstructed if ECS no longer lists it. */
  readonly deployment: Deployment;
  readonly record: DeploymentRecord | undefined;
  readonly state: (typeof ROLLOUT_STATES)[number];
  /** When the rollback began. */
  readonly endMs?: number;
}

/** ECS creates a deployment and its service deployment at almost the same time. */
const SAME_REQUEST_MS = MINUTE_MS;

/**
 * Follows a deployment to its current state.
 * @param earlier - From the previous snapshot. The default is the deployment that was requested
 * last, which is not the primary one after a rollback.
 */
export function traceRollout(snapshot: ServiceSnapshot, earlier?: Rollout): Rollout {
  const { service, records } = snapshot;
  const deployments = listDeployments(service);
  const known = earlier?.deployment ?? findLatestDeployment(snapshot, deployments);
  const listed = deployments.find(({ id }) => id === known.id);
  const record = records.find((item) => findDeploymentId(item, deployments) === known.id);
  const deployment = listed ?? { ...known, status: 'INACTIVE', runningCount: 0, pendingCount: 0 };
  const rollout = { deployment, record };
  if (service.status !== 'ACTIVE') return { ...rollout, state: 'deleted' };
  if (!hasOwnDeployments(service))
    return { ...rollout, state: judgeTaskSet(deployments, deployment, earlier !== undefined) };
  const primary = deployments.find(({ status }) => status === 'PRIMARY');
  const rollback = listRollbacks(service).find(
    ({ failedId, restoredId, atMs }) =>
      restoredId !== known.id &&
      primary?.id !== known.id &&
      (failedId === undefined ? !(atMs < parseTime(known.createdAt)) : failedId === known.id),
  );
  const isRestoring = primary?.id !== known.id && isRollback(primary);
  if (rollback || isRestoring || record?.status?.startsWith('ROLLBACK_')) {
    const endMs = rollback?.atMs ?? parseTime(record?.rollback?.startedAt);
    return { ...rollout, state: judgeRollback(primary, rollout), ...(endMs > 0 && { endMs }) };
  }
  return { ...rollout, state: judgeDeployment(service, rollout, primary) };
}

/** CodeDeploy and external controllers manage task sets instead. */
export function hasOwnDeployments({ deploymentController }: Aws.Service): boolean {
  return (deploymentController?.type ?? 'ECS') === 'ECS';
}

/** Lists the deployments or the task sets, newest first. */
function listDeployments(service: Aws.Service): readonly Deployment[] {
  const sets = (service.taskSets ?? []).map(
    ({ computedDesiredCount: desiredCount = 0, stabilityStatus, ...set }): Deployment => ({
      id: set.id ?? '',
      status: set.status ?? '',
      taskDefinition: set.taskDefinition ?? '',
      createdAt: set.createdAt ?? '',
      runningCount: set.runningCount ?? 0,
      pendingCount: set.pendingCount ?? 0,
      desiredCount,
      rolloutState: stabilityStatus === 'STEADY_STATE' ? 'COMPLETED' : 'IN_PROGRESS',
    }),
  );
  return (hasOwnDeployments(service) ? (service.deployments ?? []) : sets).toSorted(
    (a, b) => parseTime(b.createdAt) - parseTime(a.createdAt),
  );
}

function findLatestDeployment(
  { service, records: [record], tasks }: ServiceSnapshot,
  deployments: readonly Deployment[],
): Deployment {
  if (!hasOwnDeployments(service)) return deployments[0] ?? {};
  const primary = deployments.find(({ status }) => status === 'PRIMARY') ?? {};
  const restore = (id = '', createdAt = '', taskDefinition = ''): Deployment => {
    const own = tasks.filter(({ startedBy }) => startedBy === id);
    const recalled = {
      id,
      createdAt: createdAt || (own.at(-1)?.createdAt ?? ''),
      taskDefinition: taskDefinition || (own[0]?.taskDefinitionArn ?? ''),
    };
    return deployments.find((item) => item.id === id) ?? recalled;
  };
  // Either list can lag behind the other.
  const changedMs = parseTime(record?.rollback?.startedAt ?? record?.createdAt);
  const isRestored = toDeploymentId(record?.rollback?.serviceRevisionArn) === primary.id;
  if (record !== undefined && (isRestored || parseTime(primary.createdAt) <= changedMs)) {
    const id = findDeploymentId(record, deployments);
    if (id !== primary.id) return restore(id, record.createdAt, record.revision?.taskDefinition);
  }
  const [rollback] = listRollbacks(service);
  if (!isRollback(primary) && (rollback === undefined || rollback.restoredId !== primary.id))
    return primary;
  const failed = deployments.find((item) => item !== primary && item.rolloutState === 'FAILED');
  const other = tasks.find(({ startedBy }) => startedBy !== primary.id);
  return restore(rollback?.failedId ?? failed?.id ?? other?.startedBy);
}

function isRollback(deployment: Deployment | undefined): boolean {
  return /rolling back/i.test(deployment?.rolloutStateReason ?? '');
}

/** A service revision normally has the number of its deployment. */
function toDeploymentId(revisionArn = ''): string {
  return `ecs-svc/${extractName(revisionArn)}`;
}

function findDeploymentId(record: DeploymentRecord, deployments: readonly Deployment[]): string {
  const id = toDeploymentId(record.targetServiceRevision?.arn);
  if (deployments.some((item) => item.id === id) || record.finishedAt !== undefined) return id;
  const isSame = ({ taskDefinition, createdAt, rolloutState }: Deployment) =>
    rolloutState === 'IN_PROGRESS' &&
    taskDefinition === record.revision?.taskDefinition &&
    Math.abs(parseTime(createdAt) - parseTime(record.createdAt)) < SAME_REQUEST_MS;
  return deployments.find(isSame)?.id ?? id;
}

/** Lists the rollbacks that the events report, newest first. */
function listRollbacks({ events = [] }: Aws.Service) {
  return events.flatMap(({ message = '', createdAt }, index) => {
    const restoredId = /rolling back to deployment\w* (ecs-svc\/\d+)/.exec(message)?.[1];
    if (restoredId === undefined) return [];
    const atMs = parseTime(createdAt);
    // ECS reports the failure directly before or after the rollback.
    const failedId = [
      ...events.slice(index + 1, index + 3),
      ...events.slice(Math.max(0, index - 2), index),
    ]
      .map((event) => /\(deployment (\S+)\) deployment failed/.exec(event.message ?? '')?.[1])
      .find((id) => id !== undefined && id !== restoredId);
    return { restoredId, failedId, atMs };
  });
}

function judgeRollback(
  primary: Deployment | undefined,
  { record, deployment }: Omit<Rollout, 'state'>,
): Rollout['state'] {
  if (record?.status === 'ROLLBACK_FAILED') return 'failed';
  if (record?.status === 'ROLLBACK_SUCCESSFUL') return 'rolled-back';
  if (primary?.id === deployment.id) return 'rolling-back';
  if (primary?.rolloutState === 'FAILED') return 'failed';
  return primary?.rolloutState === 'COMPLETED' ? 'rolled-back' : 'rolling-back';
}

function judgeDeployment(
  service: Aws.Service,
  { deployment, record }: Omit<Rollout, 'state'>,
  primary: Deployment | undefined,
): Rollout['state'] {
  const { events = [], deployments = [], deploymentConfiguration } = service;
  const { id, rolloutState, createdAt } = deployment;
  const hasReported = (text: string) =>
    events.some(
      (it) => it.message?.includes(text) && !(parseTime(it.createdAt) < parseTime(createdAt)),
    );
  if (rolloutState === 'FAILED') {
    // The rollback starts a moment after the circuit breaker has tripped.
    const willRollBack =
      deploymentConfiguration?.deploymentCircuitBreaker?.rollback === true &&
      /circuit breaker/.test(deployment.rolloutStateReason ?? '') &&
      primary?.id === id &&
      record?.finishedAt === undefined &&
      deployments.some((item) => item.rolloutState === 'COMPLETED');
    return willRollBack ? 'rolling-back' : 'failed';
  }
  if (primary?.id !== id) {
    if (record?.status === 'SUCCESSFUL' || hasReported(`${id}) deployment completed`))
      return 'completed';
    if (hasReported(`${id}) deployment failed`)) return 'failed';
    // DescribeServices may not list a new deployment yet.
    return parseTime(primary?.createdAt) < parseTime(createdAt) && record?.status !== 'STOPPED'
      ? 'in-progress'
      : 'superseded';
  }
  if (record?.status?.startsWith('STOP')) return 'failed';
  if (record !== undefined && record.status !== 'SUCCESSFUL') return 'in-progress';
  const isAlone = deployments.length === 1;
  // A service behind a Classic Load Balancer has no rollout state.
  if (rolloutState === undefined)
    return isAlone && hasReported('steady state') ? 'completed' : 'in-progress';
  // The previous tasks stay until the bake time ends, so that ECS can still roll back.
  const isBaking = (deploymentConfiguration?.strategy ?? 'ROLLING') !== 'ROLLING' && !isAlone;
  return rolloutState === 'COMPLETED' && !isBaking ? 'completed' : 'in-progress';
}

/** A rollback of task sets leaves no trace in ECS, so only a watch can tell it from a success. */
function judgeTaskSet(
  sets: readonly Deployment[],
  { id, status, rolloutState, createdAt }: Deployment,
  isWatched: boolean,
): Rollout['state'] {
  const [newest] = sets;
  if (newest === undefined) return 'unknown';
  if (parseTime(newest.createdAt) > parseTime(createdAt) && newest.id !== id) return 'superseded';
  if (status === 'INACTIVE') return 'rolled-back';
  if (status === 'DRAINING') return 'rolling-back';
  if (sets.length > 1 || rolloutState !== 'COMPLETED') return 'in-progress';
  return isWatched ? 'completed' : 'unknown';
}
