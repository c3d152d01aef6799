/** Starts and stops instances, and applies what the runtime reports about them. */
import {
  addMs,
  type DetailedFailure,
  nextHex32,
  quoteError,
  SECOND_MS,
  type TaskId,
} from '../../base/common/index.ts';
import { append } from '../../base/events/index.ts';
import type { TargetProbe } from '../elbv2/index.ts';
import type { TaskObservation, TaskRuntime, TaskStopCause } from '../task-runtime/index.ts';
import { type AppRunnerContext, recordServiceEvent } from './context.ts';
import { apprunnerFailures } from './failures.ts';
import type { AppRunnerService, Instance, Revision } from './model.ts';
import { readHealthCheck } from './settings.ts';
import { TIMINGS } from './timing.ts';
import { createInstanceSpec, findInstance } from './workload.ts';

export interface ControllerContext extends AppRunnerContext {
  readonly runtime: Pick<TaskRuntime, 'start' | 'stop' | 'isStillUp' | 'reportUnhealthy'>;
  readonly probe: Pick<TargetProbe, 'send' | 'isRealTime'>;
}

/** How many failures of a deployment are listed and recorded. */
const MAX_FAILURES = 6;
const MAX_RESTART_DELAY_MS = 300 * SECOND_MS;

export function startInstance(
  context: ControllerContext,
  service: AppRunnerService,
  revision: Revision,
): void {
  const instance: Instance = {
    id: nextHex32(context.random) as TaskId,
    revision,
    status: 'starting',
    container: null,
    startedAtMs: null,
    checkAtMs: null,
    scheduledAtMs: null,
    passed: 0,
    failed: 0,
  };
  service.instances.push(instance);
  context.state.owners[instance.id] = service.arn;
  context.runtime.start(createInstanceSpec(service, instance));
}

export function stopInstance({ runtime }: ControllerContext, instance: Instance): void {
  if (instance.status === 'stopping') return;
  instance.status = 'stopping';
  instance.checkAtMs = null;
  runtime.stop(instance.id);
}

/** Counts a failure against the newest deployment, and delays the replacement. */
export function recordFailure(
  context: AppRunnerContext,
  service: AppRunnerService,
  { id, revision, startedAtMs, container }: Instance,
  failure: DetailedFailure,
): void {
  const { nowMs } = context;
  if (revision.id !== service.latest.id) {
    service.startsAtMs = service.progress ? service.startsAtMs : addMs(nowMs, MAX_RESTART_DELAY_MS);
    return;
  }
  service.failureCount += 1;
  const delayMs = Math.min(SECOND_MS * 2 ** (service.failureCount - 1), MAX_RESTART_DELAY_MS);
  service.startsAtMs = addMs(nowMs, delayMs);
  service.failures.push({ instance: id, ...failure, startedAtMs, failedAtMs: nowMs, container });
  service.failures = service.failures.slice(-MAX_FAILURES);
  if (service.failureCount > MAX_FAILURES) return;
  const isUnhealthy = failure.detail.kind === apprunnerFailures.unhealthy.kind;
  recordServiceEvent(
    context,
    service,
    isUnhealthy ? 'health-check-failed' : 'instance-stopped',
    failure,
  );
}

export function applyObservation(context: ControllerContext, observation: TaskObservation): void {
  if (observation.type === 'assumed') return;
  const { state, nowMs } = context;
  const found = findInstance(state, observation.task);
  if (found === undefined) return;
  const { service, instance } = found;
  service.dueMs = nowMs;
  instance.container = observation.containers[0] ?? instance.container;
  if (observation.type === 'running' && instance.status === 'starting') {
    const { intervalSeconds } = readHealthCheck(instance.revision.settings);
    instance.status = 'checking';
    instance.startedAtMs = nowMs;
    instance.scheduledAtMs = addMs(nowMs, intervalSeconds * SECOND_MS);
    scheduleCheck(context, service, instance);
  }
  if (observation.type !== 'ending' && observation.type !== 'stopped') return;
  applyEnd(context, service, instance, observation.because);
  if (observation.type === 'ending') return;
  service.instances = service.instances.filter((other) => other !== instance);
  delete state.owners[instance.id];
}

export function scheduleCheck(
  { probe, nowMs }: ControllerContext,
  { timing }: AppRunnerService,
  instance: Instance,
): void {
  const { earlyCheckMs } = TIMINGS[timing];
  const isEarly = probe.isRealTime && earlyCheckMs !== null && instance.status === 'checking';
  instance.checkAtMs = isEarly ? addMs(nowMs, earlyCheckMs) : instance.scheduledAtMs;
}

function applyEnd(
  context: AppRunnerContext,
  service: AppRunnerService,
  instance: Instance,
  because: TaskStopCause,
): void {
  if (instance.status !== 'stopping') {
    instance.status = 'stopping';
    instance.checkAtMs = null;
    if (because.kind === 'interrupted') service.startsAtMs = addMs(context.nowMs, because.retryMs);
    else if (because.kind !== 'asked-to-stop')
      recordFailure(context, service, instance, describeEnd(because));
  }
  const failure = service.failures.find((entry) => entry.instance === instance.id);
  if (failure === undefined || because.kind === 'interrupted') return;
  failure.container = instance.container; // The output is complete only now.
  const { record, nowMs } = context;
  const { onlyHere } = because;
  const isRecorded = record.entries.some(
    (event) =>
      event.type === 'only-here' && event.service === service.arn && event.text === onlyHere?.text,
  );
  // A response with a client error is the application's own answer.
  const isAnswered = /^4/.test(failure.detail.values?.['response'] ?? '');
  if (onlyHere === undefined || (isAnswered && !onlyHere.explainsAnyCheck)) return;
  failure.localProblem = { hasRun: because.kind !== 'failed-to-start', ...onlyHere };
  if (isRecorded) return;
  const errors = quoteError(instance.container?.logTail ?? []);
  append(record, {
    type: 'only-here',
    atMs: nowMs,
    service: service.arn,
    reason: failure.message,
    ...failure.localProblem,
    ...(errors.length > 0 && { errors }),
  });
}

function describeEnd(
  because: Exclude<TaskStopCause, { kind: 'asked-to-stop' | 'interrupted' }>,
): DetailedFailure {
  if (because.kind === 'essential-exited') {
    return apprunnerFailures.exited.create({ exitCode: because.exitCode });
  }
  // The runtime's reason starts with an ECS error name, which only the detail keeps.
  const { reason } = because;
  const { message, detail } = apprunnerFailures.startFailed.create({
    reason: reason.replace(/^(\w+Error: )+/, ''),
  });
  return { message, detail: { ...detail, values: { reason } } };
}
