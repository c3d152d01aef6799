/** Divides the tasks and events of a service between an update and its rollback. */

import { extractName, type JsonObject } from '../../base/common/index.ts';
import { getEventRank } from '../../base/events/index.ts';
import { parseEventKind } from '../../base/messages/index.ts';
import {
  assessAwaitedDeployment,
  CLOCK_SKEW_MS,
  hasTaskFailed,
  isAboutTask,
  lacksTasks,
  selectAwaited,
} from './awaited-deployment.ts';
import { readObjects, readStringField, readTimestamp } from './fields.ts';
import type { ObservedOperation, ObservedWait } from './operation.ts';
import { listNamedResources } from './resources.ts';
import type { DescribeResponses } from './responses.ts';
import type { ObservedService } from './views.ts';

/** The rollback of one service, by CloudFormation or by ECS. */
export interface ServiceRollback {
  readonly logicalId: string;
  /** The service's stack events since CloudFormation began to roll it back. */
  readonly stackEvents: readonly JsonObject[];
  /** The last of those events, if it reports a failure. */
  readonly failure: JsonObject | undefined;
  /** Set if the rollback is in progress and has had failures. */
  readonly failingWait: ObservedWait | undefined;
  /** The tasks, events, targets and deployments that say nothing about the update. */
  readonly notOfUpdate: readonly JsonObject[];
  /** The tasks and events that say nothing about the rollback. */
  readonly notOfRollback: readonly JsonObject[];
  /** The task definition that the update deployed. Empty if it is unchanged or unknown. */
  readonly updateDefinition: string;
}

/** Returns undefined if the service was not rolled back, or all its failures are the update's. */
export function findServiceRollback(
  operation: ObservedOperation,
  logicalId: string,
  service: ObservedService,
  responses: DescribeResponses,
): ServiceRollback | undefined {
  const stackEvents = listRollbackEvents(operation, logicalId);
  const current = operation.waits.find(
    (wait) => wait.logicalId === logicalId && wait.kind !== 'DELETE',
  );
  const deployment = current && assessAwaitedDeployment(service, current);
  const [start] = stackEvents;
  const wait = start
    ? { sinceMs: readTimestamp(start, 'Timestamp'), isRollback: true, isUndated: false }
    : deployment?.isEcsRollback && current;
  if (!wait) return undefined;
  const events = readObjects(service.response, 'events');
  const ids = new Set<string>(service.view.tasks.map(({ taskId }) => taskId));
  const tasks = responses.tasks.filter(
    (task) => getTaskId(task) !== '' && ids.has(getTaskId(task)),
  );
  // The times of undated evidence are placeholders.
  if (!current && [start, ...events, ...tasks].some((item) => item?.['isUndated']))
    return undefined;
  const restored = service.events.find(({ kind }) => kind === 'rolling-back');
  const startMs = Math.min(start ? wait.sinceMs : Infinity, restored?.atMs ?? Infinity);
  const {
    view: { tasks: awaited },
    events: awaitedEvents,
  } = selectAwaited(service, wait);
  const ofRollback = tasks.filter((task) => awaited.some((it) => it.taskId === getTaskId(task)));
  const earlier = tasks.filter((task) => !ofRollback.includes(task));
  const isRestored = Boolean(restored) || stackEvents.some((it) => isFinal(it) && !isFailed(it));
  const updateDefinition = findUpdateDefinition(operation, service, earlier, startMs, isRestored);
  // Only a rollback with several attempts has tasks outside its current deployment.
  const hasRetried = restored !== undefined || stackEvents.slice(0, -1).some(isFinal);
  const ofUpdate = selectUpdateTasks(earlier, updateDefinition, hasRetried ? startMs : Infinity);
  const foreign = tasks.filter((task) => !ofUpdate.includes(task));
  const primary = readObjects(service.response, 'deployments')
    .slice(0, 1)
    .filter((item) => start && isCreatedByRollback(item, operation, wait.sinceMs));
  const isClean =
    !awaited.some(hasTaskFailed) &&
    !(lacksTasks(service) && awaitedEvents.some(({ kind }) => isAboutTask(kind)));
  const findOwner = createOwnerFinder(ofUpdate, [...foreign, ...primary]);
  // An event without a time explains the failure of the update, if the evidence has one.
  const hasUpdateFailed = operation.events.some(
    (one) => one['LogicalResourceId'] === logicalId && isFailed(one),
  );
  // Events of one instant keep their order, so the first about the rollback's tasks starts it.
  const first = events.findIndex((event) => {
    const atMs = readTimestamp(event, 'createdAt');
    const isNamed = getKind(event) === 'started-tasks' && findOwner(event) === 'other';
    const isUnplaced =
      event['isUndated'] && start && (!hasUpdateFailed || findOwner(event) === 'other');
    return atMs > startMs || isUnplaced || (isNamed && atMs >= startMs - CLOCK_SKEW_MS);
  });
  const isLater = (index: number) => first >= 0 && index >= first;
  const otherEvents = events.filter((event, index) => {
    const owner = findOwner(event);
    if (owner !== undefined) return owner === 'other';
    // The tasks of the update can still fail after the rollback has begun.
    return isLater(index) && !(isClean && isAboutTask(getKind(event) ?? ''));
  });
  const last = stackEvents.findLast(isFinal);
  const failure = last === stackEvents.at(-1) && isFailed(last) ? last : undefined;
  const failingWait = deployment?.progress === 'progressing' ? undefined : current;
  const isFailing = Boolean(failure ?? failingWait);
  const hasOtherFailures =
    service.view.tasks.some(
      (task) => hasTaskFailed(task) && foreign.some((item) => getTaskId(item) === task.taskId),
    ) || otherEvents.some((event) => getEventRank(getKind(event) ?? 'steady-state') !== undefined);
  if (!isFailing && !hasOtherFailures) return undefined;
  const targets = isClean ? [] : responses.targets.filter((item) => isTargetOf(service, item));
  return {
    logicalId,
    stackEvents,
    failure,
    failingWait,
    updateDefinition,
    notOfUpdate: [...foreign, ...otherEvents, ...primary, ...targets],
    notOfRollback: [
      ...earlier,
      ...events.filter((event, index) => !isLater(index) || !otherEvents.includes(event)),
    ],
  };
}

/** A parent rolls back a nested stack that has completed by updating it again. */
function listRollbackEvents({ events, stackId }: ObservedOperation, logicalId: string) {
  const isOwn = (event: JsonObject) =>
    event['LogicalResourceId'] === logicalId && event['PhysicalResourceId'] !== stackId;
  const endOfUpdate = events.findIndex(
    (event) =>
      event['ResourceStatus'] === 'UPDATE_ROLLBACK_IN_PROGRESS' || (isOwn(event) && isFinal(event)),
  );
  const later = endOfUpdate < 0 ? [] : events.slice(endOfUpdate + 1).filter(isOwn);
  const start = later.findIndex((event) => event['ResourceStatus'] === 'UPDATE_IN_PROGRESS');
  return start < 0 ? [] : later.slice(start);
}

/** Returns an empty string if the update kept the task definition, or the evidence does not show it. */
function findUpdateDefinition(
  operation: ObservedOperation,
  { response }: ObservedService,
  tasks: readonly JsonObject[],
  rollbackMs: number,
  isRestored: boolean,
): string {
  const isInUpdate = (item: JsonObject) => {
    const createdAtMs = readTimestamp(item, 'createdAt');
    return createdAtMs >= operation.startedAtMs - CLOCK_SKEW_MS && createdAtMs <= rollbackMs;
  };
  const current = readStringField(response, 'taskDefinition');
  const [primary] = readObjects(response, 'deployments');
  // A rollback can restore the previous deployment, which can date from just before the update.
  const isUnreplaced =
    primary &&
    !isRestored &&
    isInUpdate(primary) &&
    !isCreatedByRollback(primary, operation, rollbackMs);
  if (isUnreplaced || current === '') return current;
  const { LogicalResourceId: logicalId } =
    operation.events.find((event) => event['PhysicalResourceId'] === current) ?? {};
  const replacement = listNamedResources(operation.events).find(
    (resource) => resource.logicalId === logicalId,
  )?.physicalId;
  const candidates = [...tasks.filter(isInUpdate).map(getDefinition), replacement];
  return candidates.find((arn) => arn && arn !== current) ?? '';
}

/** Omits the tasks of the previous version, which can fail during the update and in each retry. */
function selectUpdateTasks(tasks: readonly JsonObject[], definition: string, rollbackMs: number) {
  const before = tasks.filter((task) => readTimestamp(task, 'createdAt') <= rollbackMs);
  return tasks.filter((task) =>
    definition && getDefinition(task)
      ? getDefinition(task) === definition
      : before.some((item) => item === task || item['startedBy'] === (task['startedBy'] ?? null)),
  );
}

/** CloudFormation may have yet to replace the deployment of the update. */
function isCreatedByRollback(
  deployment: JsonObject,
  { startedAtMs }: ObservedOperation,
  rollbackMs: number,
): boolean {
  const createdAtMs = readTimestamp(deployment, 'createdAt');
  return createdAtMs >= Math.max(rollbackMs - CLOCK_SKEW_MS, (startedAtMs + rollbackMs) / 2);
}

/** An event belongs to the side whose tasks, deployment or start error it alone names. */
function createOwnerFinder(ofUpdate: readonly JsonObject[], others: readonly JsonObject[]) {
  const listMarks = (items: readonly JsonObject[]) => [
    ...new Set(
      items.flatMap((item) => [
        getTaskId(item) || readStringField(item, 'id'),
        readStringField(item, 'startedBy'),
        item['stopCode'] === 'TaskFailedToStart' ? readStringField(item, 'stoppedReason') : '',
      ]),
    ),
  ];
  const marks = [listMarks(ofUpdate), listMarks(others)];
  return (event: JsonObject): 'update' | 'other' | undefined => {
    // It names the restored deployment, but reports the failure of the update.
    if (getKind(event) === 'rolling-back') return 'update';
    const message = readStringField(event, 'message');
    const [isUpdate, isOther] = marks.map((list) =>
      list.some((mark) => mark !== '' && message.includes(mark)),
    );
    if (isUpdate === isOther) return undefined;
    return isUpdate ? 'update' : 'other';
  };
}

/** Action Logs also describe the targets of stopped tasks, but without an ID. */
function isTargetOf({ response }: ObservedService, target: JsonObject): boolean {
  const group = target['TargetGroupArn'];
  const balancers = readObjects(response, 'loadBalancers');
  return (
    readStringField(target['Target'], 'Id') !== '' &&
    (group === undefined || balancers.some((item) => item['targetGroupArn'] === group))
  );
}

function getTaskId(task: JsonObject): string {
  return extractName(readStringField(task, 'taskArn'));
}

function getDefinition(task: JsonObject): string {
  return readStringField(task, 'taskDefinitionArn');
}

function getKind(event: JsonObject) {
  return parseEventKind(readStringField(event, 'message'));
}

function isFinal(event: JsonObject): boolean {
  return /_(COMPLETE|FAILED)$/.test(readStringField(event, 'ResourceStatus'));
}

function isFailed(event: JsonObject | undefined): boolean {
  return event?.['ResourceStatus'] === 'UPDATE_FAILED';
}
