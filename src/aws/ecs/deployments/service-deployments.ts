import {
  ALPHANUMERIC,
  addMs,
  type DeploymentId,
  type Environment,
  type EpochMs,
  extractName,
  formatArn,
  HOUR_MS,
  nextString,
  seedRandom,
} from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import type {
  DeploymentMonitor,
  DeploymentState,
  EcsState,
  MonitorStatus,
  ServiceDeployment,
  ServiceDeploymentStatus,
  ServiceState,
} from '../model.ts';
import { findKnownDeployment, findPrimaryDeployment, isDrained } from '../state.ts';
import { computeFailureThreshold } from './circuit-breaker.ts';

const MAX_RETAINED = 100;
const RETENTION_MS = 90 * 24 * HOUR_MS; // ECS rule 4.51
const ID_LENGTH = 21; // ECS rule 4.53

const ONGOING: ReadonlySet<ServiceDeploymentStatus> = new Set([
  'PENDING',
  'IN_PROGRESS',
  'STOP_REQUESTED',
  'ROLLBACK_REQUESTED',
  'ROLLBACK_IN_PROGRESS',
]);

export function isOngoing({ status }: ServiceDeployment): boolean {
  return ONGOING.has(status);
}

/** Adds a service deployment and stops any ongoing one (ECS rule 4.51). */
export function beginServiceDeployment(
  context: EcsContext,
  service: ServiceState,
  deployment: DeploymentState,
): void {
  const { nowMs, env } = context;
  const { serviceDeployments } = service;
  stopOngoingDeployment(service, nowMs);
  serviceDeployments.push(createEntry(service, deployment, nowMs, env));
  const isOld = ({ createdAtMs }: ServiceDeployment) => addMs(createdAtMs, RETENTION_MS) <= nowMs;
  const old = serviceDeployments.filter(isOld).length; // Sorted oldest first.
  serviceDeployments.splice(0, Math.max(old, serviceDeployments.length - MAX_RETAINED));
  recordRevision(service, deployment, nowMs);
  pruneRevisions(service);
}

export function stopOngoingDeployment({ serviceDeployments }: ServiceState, nowMs: EpochMs): void {
  const last = serviceDeployments.at(-1);
  if (last !== undefined && isOngoing(last)) finishEntry(last, 'STOPPED', nowMs);
}

export function recordRevision(
  { revisions, launchType }: ServiceState,
  { id: deployment, revision }: DeploymentState,
  createdAtMs: EpochMs,
): void {
  revisions[deployment] ??= { deployment, createdAtMs, launchType, revision };
}

function createEntry(
  service: ServiceState,
  deployment: DeploymentState,
  nowMs: EpochMs,
  env: Environment,
): ServiceDeployment {
  const others = service.deployments.filter((other) => other !== deployment && !isDrained(other));
  return {
    arn: generateArn(service, deployment.id, nowMs, env),
    deployment: deployment.id,
    status: 'PENDING',
    statusReason: null,
    createdAtMs: nowMs,
    startedAtMs: null,
    stoppedAtMs: null,
    finishedAtMs: null,
    updatedAtMs: nowMs,
    sources: others.map(({ id }) => id),
    lifecycleStage: deployment.lifecycle?.stage ?? null,
    rollback: null,
    stopType: null,
    breaker: getMonitorStatus(service.configuration.circuitBreaker.enable, false),
    failureCount: 0,
    threshold: getThreshold(service),
    alarms: getAlarmStatus(service, deployment, false),
    triggeredAlarms: [],
    triggeredBy: null,
  };
}

/** Uses its own seed, so that task and event IDs are unaffected. */
function generateArn(
  service: ServiceState,
  id: DeploymentId,
  nowMs: EpochMs,
  env: Environment,
): string {
  const earlier = service.serviceDeployments.filter((entry) => entry.deployment === id).length;
  const random = seedRandom(`${service.arn} ${id} ${nowMs} ${earlier}`);
  const name = nextString(random, ID_LENGTH, ALPHANUMERIC);
  return formatArn('ecs', env, `service-deployment/${service.cluster}/${service.name}/${name}`);
}

/** A revision is assumed to share its deployment's numeric ID (ECS rule 4.53). */
export function formatServiceRevisionArn(
  { cluster, name }: ServiceState,
  id: DeploymentId,
  env: Environment,
): string {
  return formatArn('ecs', env, `service-revision/${cluster}/${name}/${extractName(id)}`);
}

/** Removes revisions that no retained service deployment refers to. */
function pruneRevisions({ serviceDeployments, revisions }: ServiceState): void {
  const known = new Set(
    serviceDeployments.flatMap(({ deployment, sources, rollback }) => [
      deployment,
      ...sources,
      ...(rollback === null ? [] : [rollback.to]),
    ]),
  );
  for (const id of Object.keys(revisions) as DeploymentId[]) {
    if (!known.has(id)) delete revisions[id];
  }
}

/** Records which monitor failed the deployment (ECS rule 4.50). */
export function recordMonitorTrigger(
  state: EcsState,
  service: ServiceState,
  deployment: DeploymentState,
  monitor: DeploymentMonitor,
): void {
  const entry = service.serviceDeployments.at(-1);
  if (entry?.deployment !== deployment.id) return;
  entry.triggeredBy = monitor;
  if (monitor === 'breaker') return;
  const { alarmNames } = service.configuration.alarms;
  entry.triggeredAlarms = alarmNames.filter((name) => state.alarms[name] === 'ALARM');
}

export function recordMissingRollbackTarget(service: ServiceState, { id }: DeploymentState): void {
  const entry = service.serviceDeployments.at(-1);
  if (entry?.deployment === id) entry.lacksRollbackTarget = true;
}

/** Updates the ongoing service deployment from its deployment. */
export function syncServiceDeployment({ nowMs }: EcsContext, service: ServiceState): void {
  const entry = service.serviceDeployments.at(-1);
  if (entry === undefined || !isOngoing(entry)) return;
  const deployment = findKnownDeployment(service, entry.deployment);
  if (deployment === undefined) return;
  if (entry.status === 'PENDING') setStatus(entry, 'IN_PROGRESS', nowMs);
  entry.startedAtMs ??= nowMs;
  entry.failureCount = deployment.failedTasks;
  entry.lifecycleStage = deployment.lifecycle?.stage ?? null;
  entry.threshold = getThreshold(service);
  if (deployment.rolloutState === 'COMPLETED') finishEntry(entry, 'SUCCESSFUL', nowMs);
  else if (deployment.rolloutState === 'FAILED') syncFailure(service, entry, deployment, nowMs);
  const isFinished = !isOngoing(entry);
  const { enable } = service.configuration.circuitBreaker;
  entry.breaker =
    entry.triggeredBy === 'breaker' ? 'TRIGGERED' : getMonitorStatus(enable, isFinished);
  entry.alarms =
    entry.triggeredBy === 'alarms' ? 'TRIGGERED' : getAlarmStatus(service, deployment, isFinished);
}

/** A failed service deployment rolls back, fails to, or becomes STOPPED (ECS rule 4.49). */
function syncFailure(
  service: ServiceState,
  entry: ServiceDeployment,
  deployment: DeploymentState,
  nowMs: EpochMs,
): void {
  entry.statusReason = deployment.rolloutStateReason;
  entry.stoppedAtMs ??= nowMs;
  if (entry.lacksRollbackTarget) return finishEntry(entry, 'ROLLBACK_FAILED', nowMs);
  const primary = findPrimaryDeployment(service);
  if (primary === undefined || primary.id === deployment.id || !primary.resurrected) {
    return finishEntry(entry, 'STOPPED', nowMs);
  }
  entry.rollback ??= { to: primary.id, startedAtMs: nowMs };
  if (primary.rolloutState === 'COMPLETED') finishEntry(entry, 'ROLLBACK_SUCCESSFUL', nowMs);
  else if (primary.rolloutState === 'FAILED') finishEntry(entry, 'STOPPED', nowMs);
  else if (entry.stopType === null) setStatus(entry, 'ROLLBACK_IN_PROGRESS', nowMs);
}

function finishEntry(
  entry: ServiceDeployment,
  status: ServiceDeploymentStatus,
  nowMs: EpochMs,
): void {
  setStatus(entry, status, nowMs);
  entry.finishedAtMs = nowMs;
  if (status === 'STOPPED') entry.stoppedAtMs ??= nowMs;
}

function setStatus(
  entry: ServiceDeployment,
  status: ServiceDeploymentStatus,
  nowMs: EpochMs,
): void {
  if (entry.status === status) return;
  entry.status = status;
  entry.updatedAtMs = nowMs;
}

function getThreshold({ desiredCount, configuration }: ServiceState): number {
  return computeFailureThreshold(desiredCount, configuration.circuitBreaker.threshold);
}

function getAlarmStatus(
  service: ServiceState,
  { ignoresAlarms }: DeploymentState,
  isFinished: boolean,
) {
  const { enable, alarmNames } = service.configuration.alarms;
  return getMonitorStatus(enable && alarmNames.length > 0 && !ignoresAlarms, isFinished);
}

function getMonitorStatus(isOn: boolean, isFinished: boolean): MonitorStatus {
  if (!isOn) return 'DISABLED';
  return isFinished ? 'MONITORING_COMPLETE' : 'MONITORING';
}
