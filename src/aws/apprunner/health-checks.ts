import { addMs, type EpochMs, SECOND_MS, type TaskId } from '../../base/common/index.ts';
import type { DelayedProbeResult, ProbeResult, TargetCheck } from '../elbv2/index.ts';
import { recordAssumption } from './context.ts';
import { apprunnerFailures } from './failures.ts';
import { type ControllerContext, recordFailure, scheduleCheck, stopInstance } from './instances.ts';
import type { AppRunnerService, AppRunnerState, Instance } from './model.ts';
import { readHealthCheck, readPort } from './settings.ts';
import { CONTAINER_NAME, findInstance } from './workload.ts';

/** AWS does not document which status codes pass, so only errors fail. */
const PASSING_CODES = '200-399';

export function runDueChecks(context: ControllerContext, service: AppRunnerService): void {
  const { nowMs, probe } = context;
  for (const instance of service.instances) {
    if (instance.checkAtMs === null || instance.checkAtMs > nowMs) continue;
    const check = toInstanceCheck(service, instance);
    // Checks again if the response is lost, as it is when the command ends.
    instance.checkAtMs = addMs(nowMs, check.timeoutMs + SECOND_MS);
    const result = probe.send(check);
    if (result !== undefined) applyResult(context, service, instance, result, nowMs);
  }
}

/** Checks a real instance now. A failure counts only if a scheduled check was due. */
export function probeInstance(
  state: AppRunnerState | undefined,
  probe: ControllerContext['probe'],
  id: TaskId,
): void {
  const found = state && findInstance(state, id);
  if (found) probe.send(toInstanceCheck(found.service, found.instance));
}

function toInstanceCheck(service: AppRunnerService, { id, revision }: Instance): TargetCheck {
  const { protocol, path, timeoutSeconds } = readHealthCheck(revision.settings);
  return {
    task: id,
    targetGroup: service.arn,
    subject: `Instances of App Runner service ${service.name}`,
    container: CONTAINER_NAME,
    port: readPort(revision.settings),
    request:
      protocol === 'TCP'
        ? { protocol, path: '', codes: '' }
        : { protocol, path, codes: PASSING_CODES },
    timeoutMs: timeoutSeconds * SECOND_MS,
  };
}

export function applyDelayedResult(
  context: ControllerContext,
  { task, answer, askedAtMs }: DelayedProbeResult,
): void {
  const found = findInstance(context.state, task);
  if (found === undefined || found.instance.status === 'stopping') return;
  found.service.dueMs = context.nowMs;
  applyResult(context, found.service, found.instance, { answer, untilMs: askedAtMs }, askedAtMs);
}

function applyResult(
  context: ControllerContext,
  service: AppRunnerService,
  instance: Instance,
  { answer, untilMs }: ProbeResult,
  sentAtMs: EpochMs,
): void {
  const { settings } = instance.revision;
  const { protocol, path, intervalSeconds, healthyThreshold, unhealthyThreshold } =
    readHealthCheck(settings);
  const isScheduled = sentAtMs >= (instance.scheduledAtMs ?? sentAtMs);
  if (isScheduled) instance.scheduledAtMs = addMs(sentAtMs, intervalSeconds * SECOND_MS);
  const passes = answer.type === 'answers' || (answer.type === 'code' && answer.code < 400);
  if (passes) {
    instance.passed += 1;
    instance.failed = 0;
    if (instance.passed >= healthyThreshold) instance.status = 'healthy';
    if (answer.type === 'code' && answer.code >= 300) {
      recordAssumption(
        context,
        `App Runner accepts status ${answer.code} from ${path} as healthy`,
        'health',
      );
    }
  } else {
    instance.passed = 0;
    if (isScheduled) instance.failed += 1;
  }
  if (instance.failed >= unhealthyThreshold) {
    const { message, detail } = apprunnerFailures.unhealthy.create({
      protocol,
      port: readPort(settings),
    });
    const response = answer.type === 'code' ? String(answer.code) : answer.type;
    recordFailure(context, service, instance, {
      message: protocol === 'HTTP' ? `${message} [Path: '${path}']` : message,
      detail: { ...detail, values: { ...detail.values, path, response } },
    });
    context.runtime.reportUnhealthy?.(instance.id);
    stopInstance(context, instance);
    return;
  }
  scheduleCheck(context, service, instance);
  // A simulated response says how long it holds, which saves the checks until then.
  const isSteady = passes && instance.status === 'healthy';
  if (isSteady && (untilMs === null || untilMs > (instance.checkAtMs ?? untilMs)))
    instance.checkAtMs = untilMs;
}
