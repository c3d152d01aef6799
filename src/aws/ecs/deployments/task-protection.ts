import {
  addMs,
  asNumber,
  asText,
  extractName,
  formatArn,
  type JsonObject,
  MINUTE_MS,
  type TaskId,
} from '../../../base/common/index.ts';
import { getRequestClusterName } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { invalidParameter } from '../exception.ts';
import type { ServiceState, TaskState } from '../model.ts';
import { asStringList } from '../requests/request-values.ts';
import { findOwningService, findTask, markDirty, scheduleVisit } from '../state.ts';
import {
  CLUSTER_MISMATCH,
  parseNameInCluster,
  requireNames,
  toApiFailure,
  toEpochSeconds,
} from '../views/responses.ts';

const DEFAULT_MINUTES = 120;
const MAX_MINUTES = 2880;
const MAX_UPDATED = 10;
const MAX_DESCRIBED = 100;

/**
 * Protects service tasks from scale-in and deployments, or ends that (ECS rules 7.40, 7.41).
 * As on AWS, the ARNs in the response have no cluster.
 */
export function updateTaskProtection(context: EcsContext, request: JsonObject): JsonObject {
  const minutes = asNumber(request['expiresInMinutes']) ?? DEFAULT_MINUTES;
  if (minutes < 1) throw invalidParameter('expiresInMinutes must be at least 1');
  if (minutes > MAX_MINUTES)
    throw invalidParameter(`expiresInMinutes must be at most ${MAX_MINUTES}`);
  // The tasks' ARNs are compared with the cluster before the cluster is looked up.
  const cluster = extractName(asText(request['cluster']) ?? 'default');
  for (const name of asStringList(request['tasks']))
    parseNameInCluster(cluster, name, CLUSTER_MISMATCH);
  for (const { id, service } of findRequestedTasks(context, request, MAX_UPDATED)) {
    if (service === undefined) continue;
    const others = Object.entries(service.protectedUntilMs ?? {}).filter(
      ([other, untilMs]) => other !== id && untilMs > context.nowMs,
    );
    service.protectedUntilMs = Object.fromEntries(others);
    if (request['protectionEnabled'] === true) {
      service.protectedUntilMs[id] = addMs(context.nowMs, minutes * MINUTE_MS);
      scheduleVisit(context, service, minutes * MINUTE_MS);
    }
    markDirty(context.state, service);
  }
  return describeProtection(context, request, 'task');
}

export function getTaskProtection(context: EcsContext, request: JsonObject): JsonObject {
  return describeProtection(context, request, `task/${getRequestClusterName(context, request)}`);
}

function describeProtection(
  context: EcsContext,
  request: JsonObject,
  arnPrefix: string,
): JsonObject {
  const protectedTasks: JsonObject[] = [];
  const failures: JsonObject[] = [];
  for (const { id, exists, service } of findRequestedTasks(context, request, MAX_DESCRIBED)) {
    const taskArn = formatArn('ecs', context.env, `${arnPrefix}/${id}`);
    if (service === undefined) {
      failures.push(toApiFailure(taskArn, exists ? 'TASK_NOT_VALID' : 'MISSING'));
      continue;
    }
    const untilMs = service.protectedUntilMs?.[id] ?? context.nowMs;
    const protectionEnabled = untilMs > context.nowMs;
    const expiry = protectionEnabled && { expirationDate: toEpochSeconds(untilMs) };
    protectedTasks.push({ taskArn, protectionEnabled, ...expiry });
  }
  return { protectedTasks, failures };
}

/** `service` is set only for a task that can be protected. */
function findRequestedTasks(context: EcsContext, request: JsonObject, max: number) {
  const { state } = context;
  const cluster = getRequestClusterName(context, request);
  return requireNames(request, 'tasks', max).map((name) => {
    parseNameInCluster(cluster, name, CLUSTER_MISMATCH);
    const id = extractName(name) as TaskId;
    const task = findTask(state, id);
    const exists = (task ?? state.stoppedTasks[id])?.cluster === cluster;
    return { id, exists, service: exists && task ? findOwningService(state, task) : undefined };
  });
}

export function hasProtectedTasks({ nowMs }: EcsContext, service: ServiceState): boolean {
  return Object.values(service.protectedUntilMs ?? {}).some((untilMs) => untilMs > nowMs);
}

/** Protection does not keep an unhealthy task. */
export function isProtected(
  { nowMs }: EcsContext,
  { protectedUntilMs }: ServiceState,
  { id, phase }: TaskState,
): boolean {
  return phase !== 'unhealthy' && (protectedUntilMs?.[id] ?? nowMs) > nowMs;
}
