import {
  type EpochMs,
  type SourceSpan,
  STACK_TYPE,
  type StackId,
  toIsoDuration,
  toRfc3339,
} from '../../base/common/index.ts';
import {
  type EventRecord,
  expandValidationErrors,
  type FailureCause,
  isLocalProblem,
  mergeRecordedEvents,
  type ResourceEvent,
  type ServiceView,
  type StackEvent,
} from '../../base/events/index.ts';
import { VERDICTS, type Verdict } from '../../base/findings/index.ts';
import type { OperationKind, Stack } from '../../cloudformation/engine/index.ts';
import type {
  FailureResult,
  Position,
  ResourceResult,
  StackEventResult,
  StackResult,
} from './document.ts';
import { buildServiceResults } from './services.ts';

export interface StackResultInput {
  readonly stack: Stack;
  readonly kind: OperationKind;
  readonly startedAtMs: EpochMs;
  readonly finishedAtMs: EpochMs;
  readonly record: EventRecord;
  readonly changes: number;
  /** Whether the outcome depends on something that is not simulated. */
  readonly undetermined: boolean;
  readonly runtime: 'simulation' | 'docker' | 'kubernetes';
  /** Whether the Docker daemon or the cluster became unavailable before the operation finished. */
  readonly cutOff: boolean;
  /** The current state, used for services whose handler never finished. */
  readonly currentServices: readonly ServiceView[];
  /** The logical ID prefix of the stack and each nested stack: "", "Compute/". */
  readonly paths: NestedStackPaths;
}

export type NestedStackPaths = ReadonlyMap<StackId, string>;

type StatusEvent = StackEvent | ResourceEvent;

export function buildStackResult(finished: StackResultInput): StackResult {
  const { stack, kind, startedAtMs, finishedAtMs, record, paths } = finished;
  const all = listStatusEvents(record, paths);
  const expanded = all.flatMap(expandValidationErrors);
  const events = all.filter(({ stackId }) => stackId === stack.stackId);
  return {
    stackName: stack.stackName,
    stackId: stack.stackId,
    parent: stack.parentId ?? null,
    operation: kind,
    changes: finished.changes,
    status: stack.status,
    statusReason: stack.statusReason,
    verdict: observeOperation(finished, events, findFirstFailure(expanded)),
    startedAt: toRfc3339(startedAtMs),
    finishedAt: toRfc3339(finishedAtMs),
    duration: toIsoDuration(finishedAtMs - startedAtMs),
    outputs: stack.outputs,
    exports: stack.exports,
    resources: buildResourceResults(stack, events),
    events: events.map(toEventResult),
    services: buildServiceResults(finished),
    failure: buildFailure(expanded, stack.stackId, paths),
  };
}

/** The current state of the services of an unchanged stack. */
export interface ServiceInspection {
  readonly record: EventRecord;
  readonly currentServices: readonly ServiceView[];
  /** Set if a service is down. */
  readonly down: { readonly failure: FailureResult; readonly isLocal: boolean } | undefined;
  /** Whether a deployment failed, or the user chose how long to wait (decisions.md#hang-verdict). */
  readonly isDecided: boolean;
  /** Whether the wait ended early. */
  readonly cutOff: boolean;
}

/**
 * Builds the result of a deployment without changes.
 *
 * @param inspection - provided if services may have failed in the meantime, as real containers can
 */
export function buildUnchangedResult(stack: Stack, inspection?: ServiceInspection): StackResult {
  return {
    ...buildUndeployedResult(stack.stackName, null),
    stackId: stack.stackId,
    parent: stack.parentId ?? null,
    operation: 'UPDATE',
    status: stack.status,
    statusReason: stack.statusReason,
    verdict: inspection ? observeServices(inspection) : 'stable',
    outputs: stack.outputs,
    exports: stack.exports,
    ...(inspection === undefined
      ? {}
      : { services: buildServiceResults({ stack, kind: 'CREATE', ...inspection }) }),
    failure: inspection?.down?.failure ?? null,
  };
}

function observeServices({ down, isDecided, cutOff }: ServiceInspection): Verdict {
  if (cutOff || down?.isLocal) return 'undetermined';
  if (down === undefined) return 'stable';
  if (down.failure.hang !== undefined) return 'would-hang';
  return isDecided ? 'failed' : 'undetermined';
}

/** Builds the result of a request that AWS accepts, and whose failure is known without running it. */
export function buildFailedCheck(stackName: string, failure: FailureResult): StackResult {
  return { ...buildUndeployedResult(stackName, failure), verdict: 'failed' };
}

/** Builds the result of a stack whose preparation was interrupted, which is no failure. */
export function buildInterruptedCheck(stackName: string, reason: FailureResult): StackResult {
  return { ...buildUndeployedResult(stackName, reason), verdict: 'undetermined' };
}

/** Builds the result of a request that was rejected or only validated. */
export function buildUndeployedResult(
  stackName: string,
  failure: FailureResult | null,
): StackResult {
  return {
    stackName,
    stackId: null,
    parent: null,
    operation: null,
    changes: 0,
    status: null,
    statusReason: null,
    verdict: failure === null ? 'stable' : 'invalid',
    startedAt: null,
    finishedAt: null,
    duration: null,
    outputs: {},
    exports: {},
    resources: [],
    events: [],
    services: [],
    failure,
  };
}

/** Returns the worse of the local and the predicted verdict (decisions.md#combined-verdict). */
export function getCombinedVerdict({ verdict, onAws }: StackResult): Verdict {
  return getWorstVerdict([verdict, onAws?.verdict ?? verdict]);
}

/** A nested stack that the operation did not reach ends as its root stack did. */
export function buildUnstartedResult(stackName: string, root: StackResult): StackResult {
  const parent = root.stackId ?? root.stackName;
  return { ...buildUndeployedResult(stackName, null), parent, verdict: root.verdict };
}

/** Returns `stable` for an empty list. */
export function getWorstVerdict(verdicts: readonly Verdict[]): Verdict {
  return VERDICTS.find((verdict) => verdicts.includes(verdict)) ?? 'stable';
}

/**
 * The first failure decides. It is a hang if one was detected or a default timeout expired
 * (decisions.md#hang-verdict). With real containers, a timeout alone or a local problem is
 * inconclusive.
 */
function observeOperation(
  finished: StackResultInput,
  events: readonly StatusEvent[],
  first: FailureEvent | undefined,
): Verdict {
  const { stack, kind, undetermined, runtime, cutOff, record } = finished;
  const isUnfinished = first === undefined && stack.status.endsWith('_IN_PROGRESS');
  if (cutOff || isUnfinished) return 'undetermined';
  const requestedRollback = /^(.*ROLLBACK)_IN_PROGRESS$/.exec(events[0]?.status ?? '')?.[1];
  const successStatus = `${requestedRollback ?? kind}_COMPLETE`;
  if (stack.status === successStatus && first === undefined) {
    return undetermined ? 'undetermined' : 'stable';
  }
  if (first === undefined) return 'failed';
  const { reason } = first.cause;
  if (first.type === 'stack-resource' && isLocalProblem(record, first.physicalId, reason)) {
    return 'undetermined';
  }
  const { hang, limit } = first.cause;
  if (hang !== undefined) return 'would-hang';
  if (limit !== 'default') return 'failed';
  return runtime === 'simulation' ? 'would-hang' : 'undetermined';
}

type FailureEvent = StatusEvent & { readonly cause: FailureCause };

function hasCause(event: StatusEvent): event is FailureEvent {
  return event.cause !== undefined;
}

function findFirstFailure(events: readonly StatusEvent[]): FailureEvent | undefined {
  return events.find(hasCause);
}

/**
 * Reports the first failure, and that of the rollback if it fails too (decisions.md#first-failure).
 */
function buildFailure(
  events: readonly StatusEvent[],
  stackId: StackId,
  paths: NestedStackPaths,
): FailureResult | null {
  const first = findFirstFailure(events);
  if (first === undefined) return null;
  const startIndex = events.findIndex((event) => event.stackId === stackId);
  const rollbackIndex = events.findIndex(
    (event, index) => index > startIndex && event.stackId === stackId && startsRollback(event),
  );
  const later =
    rollbackIndex < events.indexOf(first)
      ? undefined
      : events.slice(rollbackIndex + 1).find((event) => event !== first && hasCause(event));
  const path = paths.get(first.stackId) ?? '';
  const stackLabel = first.stackId === stackId ? '<stack>' : path.slice(0, -1);
  return {
    logicalId: first.type === 'stack' ? stackLabel : `${path}${first.logicalId}`,
    ...toFailureFields(first.cause),
    then: later?.cause?.reason ?? null,
  };
}

export function toFailureFields({ reason, source, hang }: FailureCause) {
  return { reason, source, ...(hang && { hang: hang.certainty }) };
}

/** Also matches the first event of a requested deletion, which callers must skip. */
function startsRollback({ type, status }: StatusEvent): boolean {
  return type === 'stack' && /^(DELETE|((UPDATE|IMPORT)_)?ROLLBACK)_IN_PROGRESS$/.test(status);
}

function listStatusEvents(record: EventRecord, paths: NestedStackPaths): readonly StatusEvent[] {
  return mergeRecordedEvents(record, paths.keys()).filter(
    (event): event is StatusEvent => event.type === 'stack' || event.type === 'stack-resource',
  );
}

function toEventResult(event: StatusEvent): StackEventResult {
  const isStack = event.type === 'stack';
  return {
    eventId: event.eventId,
    at: toRfc3339(event.atMs),
    logicalId: isStack ? event.stackName : event.logicalId,
    type: isStack ? STACK_TYPE : event.resourceType,
    physicalId: isStack ? event.stackId : event.physicalId,
    status: event.status,
    statusReason: event.statusReason ?? null,
    ...(event.detailedStatus === undefined ? {} : { detailedStatus: event.detailedStatus }),
  };
}

/** Returns the final state of each resource that has events, in order of its first event. */
function buildResourceResults(
  stack: Stack,
  events: readonly StatusEvent[],
): readonly ResourceResult[] {
  const ids = new Set(
    events.flatMap((event) => (event.type === 'stack-resource' ? [event.logicalId] : [])),
  );
  return [...ids].flatMap((logicalId) => {
    const resource = stack.resources[logicalId];
    if (resource === undefined) return [];
    const { physicalId, type, status, statusReason } = resource;
    const model = stack.model.resources[logicalId];
    const constructPath = model?.constructPath ?? null;
    const source = model === undefined ? null : toPosition(model.source);
    return [{ logicalId, physicalId, type, status, statusReason, constructPath, source }];
  });
}

function toPosition({ lineText, ...position }: SourceSpan): Position {
  return position;
}

/** Adds the deployments that were forced after a stable operation. */
export function addForcedDeployments(
  result: StackResult,
  { verdict, failure, services, appRunnerServices, forcedDeployments }: StackResult,
): StackResult {
  const isJudged = appRunnerServices?.some(({ judgment }) => judgment !== undefined);
  return {
    ...result,
    verdict,
    failure,
    services,
    ...(isJudged && { appRunnerServices }),
    ...(forcedDeployments && { forcedDeployments }),
  };
}
