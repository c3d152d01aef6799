import {
  asNumber,
  asText,
  extractName,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import { EcsException, invalidParameter } from '../exception.ts';
import type { ServiceState } from '../model.ts';
import { isSpecified } from '../requests/request-values.ts';
import { createServiceRevision } from '../requests/service-request.ts';
import { getRequestLaunchType } from '../requests/strategy-items.ts';
import { requireActiveService, resolveServiceDefinition } from '../services.ts';
import { markDirty, recordClientToken } from '../state.ts';
import { parseValidTags, setTags } from '../tags.ts';
import { pruneStoppedGroups } from '../tasks/stopped-tasks.ts';
import { createDeployment, generateDeploymentId } from './deployments.ts';
import { createTaskSetState, getTaskSets, type TaskSet } from './task-set.ts';

const DEFAULT_SCALE = 0;

/**
 * Creates an ACTIVE task set, whose tasks the scheduler places later (ECS rules 3.14, 3.25).
 */
export function createTaskSet(context: EcsContext, request: JsonObject): TaskSet {
  const service = requireActiveService(context, request);
  if (service.controller !== 'EXTERNAL') {
    throw invalidParameter(
      'Amazon ECS only supports task set management on services configured to use external deployment controllers.',
    );
  }
  const existingArn = context.state.madeWith[asText(request['clientToken']) ?? ''];
  const existing = getTaskSets(service).find(({ taskSet }) => taskSet.arn === existingArn);
  if (existing !== undefined) return existing;
  const scalePercent = parseScale(request['scale']) ?? DEFAULT_SCALE;
  const usesLaunchType = !isSpecified(request['capacityProviderStrategy']);
  const effective = { ...(usesLaunchType ? { launchType: service.launchType } : {}), ...request };
  const definition = resolveServiceDefinition(context, effective);
  const tags = parseValidTags(request);
  const set = addTaskSet(context, service, createServiceRevision(definition, request), {
    externalId: asText(request['externalId']) ?? null,
    launchType: getRequestLaunchType(effective),
    scalePercent,
  });
  setTags(context.state, set.taskSet.arn, tags);
  recordClientToken(context.state, request['clientToken'], set.taskSet.arn);
  return set;
}

export function addTaskSet(
  context: EcsContext,
  service: ServiceState,
  revision: TaskSet['revision'],
  facts: Parameters<typeof createTaskSetState>[4],
): TaskSet {
  const id = generateDeploymentId(context.random);
  const set: TaskSet = {
    ...createDeployment(id, revision, context),
    status: 'ACTIVE',
    rolloutState: null, // ECS rule 2.6
    rolloutStateReason: null,
    taskSet: createTaskSetState(service, id, context.env, context.nowMs, facts),
  };
  pruneStoppedGroups(context, service);
  service.deployments.unshift(set);
  service.steady = false;
  markDirty(context.state, service);
  return set;
}

export function updateTaskSet(context: EcsContext, request: JsonObject): TaskSet {
  const service = requireActiveService(context, request);
  const set = requireTaskSet(service, request['taskSet']);
  const percent = parseScale(request['scale']);
  if (percent === undefined) throw invalidParameter('Scale can not be blank.');
  if (set.status === 'DRAINING') throw invalidParameter('The task set is being deleted.');
  set.taskSet.scalePercent = percent;
  set.userStopped = 0; // Replace manually stopped tasks (ECS rule 4.13).
  markChanged(context, service, set);
  return set;
}

/** The task set is DRAINING until its last task stops. PRIMARY requires `force` (ECS rule 3.26). */
export function deleteTaskSet(context: EcsContext, request: JsonObject): TaskSet {
  const service = requireActiveService(context, request);
  const set = requireTaskSet(service, request['taskSet']);
  if (set.status === 'PRIMARY' && request['force'] !== true) {
    throw invalidParameter('Primary TaskSet cannot be deleted');
  }
  set.status = 'DRAINING';
  set.taskSet.scalePercent = 0;
  markChanged(context, service, set);
  return set;
}

export function updatePrimaryTaskSet(context: EcsContext, request: JsonObject): TaskSet {
  const service = requireActiveService(context, request);
  const set = requireTaskSet(service, request['primaryTaskSet']);
  if (set.status === 'DRAINING') throw invalidParameter('The task set is being deleted.');
  for (const other of getTaskSets(service)) if (other.status === 'PRIMARY') other.status = 'ACTIVE';
  set.status = 'PRIMARY';
  set.taskSet.updatedAtMs = context.nowMs;
  markDirty(context.state, service);
  return set;
}

function markChanged({ nowMs, state }: EcsContext, service: ServiceState, set: TaskSet): void {
  set.taskSet.updatedAtMs = nowMs;
  service.steady = false;
  markDirty(state, service);
}

/** Accepts an ARN, or an ID with or without `ecs-svc/`. */
export function findTaskSet(
  service: ServiceState,
  name: JsonValue | undefined,
): TaskSet | undefined {
  const digits = extractName(asText(name) ?? '');
  return getTaskSets(service).find(({ id }) => extractName(id) === digits);
}

function requireTaskSet(service: ServiceState, name: JsonValue | undefined): TaskSet {
  const found = findTaskSet(service, name);
  if (found !== undefined) return found;
  const id = `ecs-svc/${extractName(asText(name) ?? '')}`;
  const message = `Unable to find task set with id ${id} on service ${service.name}.`;
  throw new EcsException('TaskSetNotFoundException', message);
}

function parseScale(scale: JsonValue | undefined): number | undefined {
  const percent = isObject(scale) ? asNumber(scale['value']) : undefined;
  if (percent === undefined || (percent >= 0 && percent <= 100)) return percent;
  // The wording for a negative value has not been observed.
  const bound = percent < 0 ? 'less than 0.0' : 'greater than 100.0';
  throw invalidParameter(`TaskSet Scale value for percent can not be ${bound}`);
}
