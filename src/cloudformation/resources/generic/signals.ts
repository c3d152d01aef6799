import {
  addMs,
  defineFailure,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  MINUTE_MS,
  parseDurationMs,
  SECOND_MS,
  toObject,
} from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import type { SignalSource } from '../context.ts';
import type { ResourceFailure } from '../definition.ts';
import { toFailedEvent } from './handlers.ts';
import { isTrueValue } from './rules.ts';

interface SignalWait extends ResourceFailure {
  readonly isEnough: boolean;
  readonly timeoutMs: number;
  /** Whether the template sets the timeout. */
  readonly isSet: boolean;
}

/** Default `Timeout` of a wait condition (CloudFormation rule C29). */
const HANDLE_TIMEOUT_SECONDS = 43_200;
const GROUP = 'AWS::AutoScaling::AutoScalingGroup';

/** Changing one of these properties replaces the group's instances. */
const INSTANCE_PROPERTIES = [
  'LaunchTemplate',
  'LaunchConfigurationName',
  'MixedInstancesPolicy',
  'VPCZoneIdentifier',
];

const SIGNAL_HINT =
  "The CreationPolicy or UpdatePolicy waits for a signal from each instance. Call cfn-signal at the end of the user data, even if a command fails, with --resource set to this resource's logical ID. Alternatively, remove the wait.";

export const SIGNALS_MISSING = defineFailure(
  'signals-missing',
  'Failed to receive {missing} resource signal(s) within the specified duration',
  {
    variants: /resource signal\(s\) (?:within the specified duration|for the current batch)/,
    hint: SIGNAL_HINT,
  },
);
export const GROUP_SIGNALS_MISSING = defineFailure(
  'group-signals-missing',
  'Received {received} SUCCESS signal(s) out of {wanted}.  Unable to satisfy {percent}% MinSuccessfulInstancesPercent requirement',
  { variants: /SUCCESS signal\(s\) out of/, hint: SIGNAL_HINT },
);
export const NO_ROLLING_CAPACITY = defineFailure(
  'no-rolling-capacity',
  "MinInstancesInService must be less than the autoscaling group's MaxSize",
  {
    variants: /^MinInstancesInService must be less than/,
    path: ['MaxSize'],
    hint: 'A rolling update must be able to take an instance out of service. Lower MinInstancesInService in the UpdatePolicy, or raise MaxSize.',
  },
);

/**
 * Delays completion until signals arrive for a wait condition handle, a `CreationPolicy` or a
 * rolling update (CloudFormation rules C29, A7, A8).
 */
export function withSignalWait(
  provider: ResourceProvider,
  signals: SignalSource,
): ResourceProvider {
  const { update } = provider;
  return {
    ...provider,
    create(request) {
      const waits = [getHandleWait(request, signals), getCreationWait(provider, request, signals)];
      const event = applyClientSignals(provider.create(request), request, signals);
      return waitForSignals(event, request, waits);
    },
    ...(update && {
      update(request: HandlerRequest) {
        const policy = toObject(signals.getPolicies(request.logicalId).updatePolicy);
        const isWaiting = request.callbackContext !== undefined;
        if (!isWaiting && !changesInstances(request)) return update(request);
        if (isTrueValue(toObject(policy['AutoScalingReplacingUpdate'])['WillReplace'])) {
          return requestReplacement(request);
        }
        const rolling = toObject(policy['AutoScalingRollingUpdate']);
        const rejection = checkRollingCapacity(rolling, request);
        if (rejection !== undefined) return rejection;
        const event = waitForSignals(update(request), request, [
          getRollingWait(rolling, request, signals),
        ]);
        if (isWaiting) return event;
        const seconds = getPauseSeconds(rolling, request);
        signals.notePause?.(request.logicalId, seconds);
        return addPauses(event, seconds);
      },
    }),
  };
}

/** A FAILURE signal fails the resource at once. A handle's signals become the `Data` attribute. */
function applyClientSignals(
  event: ProgressEvent,
  { logicalId, desired }: HandlerRequest,
  signals: SignalSource,
): ProgressEvent {
  const received = signals.listClientSignals?.(logicalId);
  if (event.status !== 'SUCCESS' || received === undefined) return event;
  const Data = JSON.stringify(
    Object.fromEntries(received.map((one) => [one.uniqueId, one.data ?? ''])),
  );
  const model = { ...event.model, Data };
  const failure = received.find(({ status }) => status === 'FAILURE');
  if (failure === undefined) return { ...event, model };
  const message =
    desired['Handle'] === undefined
      ? `Received FAILURE signal with UniqueId ${failure.uniqueId}`
      : `WaitCondition received failed message: '${failure.reason ?? ''}' for uniqueId: ${failure.uniqueId}`;
  return { ...toFailedEvent({ message }, 'NotStabilized'), statusReason: message, model };
}

function waitForSignals(
  event: ProgressEvent,
  { startedAtMs, nowMs }: HandlerRequest,
  waits: readonly (SignalWait | undefined)[],
): ProgressEvent {
  const missing = waits.find((wait) => wait?.isEnough === false);
  if (event.status !== 'SUCCESS' || missing === undefined) return event;
  const { model = {} } = event;
  const { timeoutMs, isSet, message } = missing;
  const deadlineMs = addMs(startedAtMs, timeoutMs);
  if (nowMs < deadlineMs) {
    const callbackDelaySeconds = (deadlineMs - nowMs) / SECOND_MS;
    const callbackContext = { done: true }; // The resource itself already exists.
    return { status: 'IN_PROGRESS', model, callbackContext, callbackDelaySeconds, deadlineMs };
  }
  const limit = isSet ? 'set' : 'default';
  const cause = { reason: message, source: 'handler', limit } as const;
  return { ...toFailedEvent(missing, 'NotStabilized'), statusReason: message, model, cause };
}

export function getHandleTimeoutSeconds({ Timeout }: JsonObject): number {
  const seconds = Number(Timeout);
  return Number.isNaN(seconds) ? HANDLE_TIMEOUT_SECONDS : seconds;
}

function getHandleWait(
  { logicalId, desired }: HandlerRequest,
  signals: SignalSource,
): SignalWait | undefined {
  const { Handle: handle, Count: count = 1, Timeout } = desired;
  if (typeof handle !== 'string') return undefined;
  const expected = Number(count);
  const received = signals.received(logicalId, expected, handle);
  return {
    isEnough: received >= expected,
    timeoutMs: getHandleTimeoutSeconds(desired) * SECOND_MS,
    isSet: Timeout !== undefined,
    message: `WaitCondition timed out. Received ${received} conditions when expecting ${expected}`,
  };
}

function getCreationWait(
  { typeName }: ResourceProvider,
  { logicalId, desired }: HandlerRequest,
  signals: SignalSource,
): SignalWait | undefined {
  const policy = toObject(signals.getPolicies(logicalId).creationPolicy);
  const { ResourceSignal: signal, AutoScalingCreationPolicy: group } = policy;
  if (signal === undefined) return undefined;
  const { Count: count = 1, Timeout: timeout } = toObject(signal);
  const expected = Number(count);
  const received = signals.received(logicalId, expected, desired);
  if (typeName === GROUP) return getGroupWait(received, expected, timeout, toObject(group));
  const missing = expected - received;
  return {
    isEnough: missing <= 0,
    ...parseTimeout(timeout),
    ...SIGNALS_MISSING.create({ missing }),
  };
}

/** A rolling update must be able to take an instance out of service (CloudFormation rule A8). */
function checkRollingCapacity(
  rolling: JsonObject,
  { desired }: HandlerRequest,
): ProgressEvent | undefined {
  const minInService = Number(rolling['MinInstancesInService'] ?? 0);
  if (!(minInService >= Number(desired['MaxSize'])) || minInService === 0) return undefined;
  return toFailedEvent(NO_ROLLING_CAPACITY.create());
}

/** Without signals, a rolling update pauses after each batch (CloudFormation rule A8). */
function getPauseSeconds(rolling: JsonObject, { desired }: HandlerRequest): number {
  const { PauseTime: pause, MaxBatchSize: size = 1, WaitOnResourceSignals: waits } = rolling;
  const pauseMs =
    typeof pause === 'string' && !isTrueValue(waits) ? parseDurationMs(pause) : undefined;
  const batches = Math.ceil(countInstances(desired) / Math.max(Number(size), 1));
  return pauseMs === undefined ? 0 : (batches * pauseMs) / SECOND_MS;
}

/** Pauses apply only if resource durations are simulated. */
function addPauses(event: ProgressEvent, seconds: number): ProgressEvent {
  if (event.status !== 'IN_PROGRESS' || !(seconds > 0)) return event;
  return { ...event, callbackDelaySeconds: event.callbackDelaySeconds + seconds };
}

function countInstances({ DesiredCapacity: desired, MinSize: min = 1 }: JsonObject): number {
  return Number(desired ?? min);
}

function getRollingWait(
  rolling: JsonObject,
  { logicalId, desired }: HandlerRequest,
  signals: SignalSource,
): SignalWait | undefined {
  if (!isTrueValue(rolling['WaitOnResourceSignals'])) return undefined;
  const instances = countInstances(desired);
  const received = signals.received(logicalId, instances, desired);
  return getGroupWait(received, instances, rolling['PauseTime'], rolling);
}

function getGroupWait(
  received: number,
  expected: number,
  timeout: JsonValue | undefined,
  { MinSuccessfulInstancesPercent: percent = 100 }: JsonObject,
): SignalWait {
  return {
    isEnough: received * 100 >= expected * Number(percent),
    ...parseTimeout(timeout),
    ...GROUP_SIGNALS_MISSING.create({ received, wanted: expected, percent: String(percent) }),
  };
}

/** Parses an ISO 8601 duration. The default is five minutes. */
function parseTimeout(value: JsonValue | undefined): Pick<SignalWait, 'timeoutMs' | 'isSet'> {
  const timeoutMs = typeof value === 'string' ? parseDurationMs(value) : undefined;
  return { timeoutMs: timeoutMs ?? 5 * MINUTE_MS, isSet: timeoutMs !== undefined };
}

function changesInstances({ desired, previous = {} }: HandlerRequest): boolean {
  return INSTANCE_PROPERTIES.some((property) => !jsonEquals(desired[property], previous[property]));
}

/** `NotUpdatable` makes the engine replace the group (CloudFormation rule R13). */
function requestReplacement({ logicalId }: HandlerRequest): ProgressEvent {
  const message = `The UpdatePolicy of ${logicalId} requires replacement`;
  return { status: 'FAILED', errorCode: 'NotUpdatable', message };
}
