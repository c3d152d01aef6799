import { assertNever, type EpochMs, extractName } from '../../base/common/index.ts';
import {
  describeHandlerEffect,
  getEventShape,
  type LifecycleStageEvent,
  type RecordedEvent,
  type TaskStoppedEvent,
} from '../../base/events/index.ts';
import {
  type ColorLevel,
  createPaint,
  getStatusColor,
  isFailureStatus,
  type Paint,
} from './paint.ts';
import { sanitizeText, shortenTaskId } from './text.ts';
import { formatElapsed, formatShortDuration } from './time-text.ts';

export interface EventLineOptions {
  /** The start of the operation, on the same clock as the event. */
  readonly sinceMs: EpochMs;
  readonly color: ColorLevel;
  /** Prefix resources with their stack (`web/Service`) when several stacks run at once. */
  readonly namesStacks?: boolean;
}

/**
 * Formats an event as `00:12.5  CREATE_FAILED  Web  reason`.
 *
 * @returns undefined for events that the result reports, such as assumptions and final service
 * state
 */
export function formatEventLine(
  event: RecordedEvent,
  options: EventLineOptions,
): string | undefined {
  const text = describeEvent(event, createPaint(options.color), options.namesStacks);
  if (text === undefined) return undefined;
  return `${formatElapsed(event.atMs - options.sinceMs)}  ${text.replace(/\n/g, ' ')}`;
}

/** Selects the events shown by `--progress errors`. */
export function isFailureEvent(event: RecordedEvent): boolean {
  switch (event.type) {
    case 'stack':
    case 'stack-resource':
      return isFailureStatus(event.status);
    case 'ecs-service':
      return getEventShape(event.kind) === 'failure';
    case 'ecs-task-stopped':
      return isFailedStop(event);
    case 'only-here':
      return true;
    case 'repeated':
    case 'retries-skipped':
    case 'handler-effects':
    case 'assumption':
    case 'instances-started':
    case 'ecs-service-ended':
      return false;
    case 'ecs-lifecycle-stage':
      return event.failedHook !== undefined;
    case 'apprunner-service':
      return event.detail !== undefined;
    case 'apprunner-service-ended':
      return false;
    default:
      return assertNever(event);
  }
}

/** Selects what a run with containers shows by default: failures, steady services and finished stacks. */
export function isMilestone(event: RecordedEvent): boolean {
  if (event.type === 'stack') return !event.status.endsWith('_IN_PROGRESS');
  if (event.type === 'ecs-service' && event.kind === 'steady-state') return true;
  if (event.type === 'ecs-task-stopped' && event.service === null)
    return isFailedStop(event) && event.essentialExit?.exitCode !== 0;
  // The first failure cancels the other resources.
  const isCancelled =
    event.type === 'stack-resource' && / cancelled$/.test(event.statusReason ?? '');
  return !isCancelled && (event.type === 'retries-skipped' || isFailureEvent(event));
}

function describeEvent(
  event: RecordedEvent,
  paint: Paint,
  namesStacks = false,
): string | undefined {
  switch (event.type) {
    case 'stack':
      return formatStatusChange(event.stackName, event, paint);
    case 'stack-resource':
      return formatStatusChange(
        namesStacks ? `${event.stackName}/${event.logicalId}` : event.logicalId,
        event,
        paint,
      );
    case 'ecs-service':
      return (getEventShape(event.kind) === 'failure' ? paint.warn : identity)(
        sanitizeText(event.message),
      );
    case 'ecs-task-stopped':
      return (isFailedStop(event) ? paint.warn : identity)(
        sanitizeText(describeStoppedTask(event)),
      );
    case 'handler-effects':
      return event.effects.length === 0
        ? undefined
        : sanitizeText(`${event.logicalId} ${event.effects.map(describeHandlerEffect).join('; ')}`);
    case 'only-here':
      return paint.warn(sanitizeText(`Local problem: ${event.text}`));
    case 'repeated':
      return paint.faint(`… (${sanitizeText(event.of)}) ${event.count} times so far`);
    case 'retries-skipped':
      return paint.faint(
        `… Skipped ${formatShortDuration(event.untilMs - event.atMs)} in which the tasks of service ${sanitizeText(extractName(event.service))} keep failing`,
      );
    case 'ecs-lifecycle-stage':
      return (event.failedHook === undefined ? identity : paint.warn)(
        sanitizeText(describeStage(event)),
      );
    case 'assumption':
    case 'instances-started':
    case 'ecs-service-ended':
      return undefined;
    case 'apprunner-service':
      return (event.detail === undefined ? identity : paint.warn)(
        sanitizeText(`(App Runner ${event.service.split('/')[1]}) ${event.message}`),
      );
    case 'apprunner-service-ended':
      return undefined;
    default:
      return assertNever(event);
  }
}

interface StatusChange {
  readonly status: string;
  readonly detailedStatus?: string;
  readonly statusReason?: string;
}

function formatStatusChange(name: string, event: StatusChange, paint: Paint): string {
  const status = getStatusColor(event.status, paint)(event.status);
  const reason = event.statusReason === undefined ? undefined : sanitizeText(event.statusReason);
  return [status, name, event.detailedStatus, reason].filter((part) => part).join('  ');
}

function describeStoppedTask({ task, stopCode, stoppedReason, essentialExit }: TaskStoppedEvent) {
  const stopped = `Task ${shortenTaskId(task)} stopped (${stopCode}): ${stoppedReason}`;
  return essentialExit === undefined ? stopped : `${stopped}; ${describeExit(essentialExit)}`;
}

/** AWS emits no event for lifecycle stages; they appear only in the service deployment. */
function describeStage(event: LifecycleStageEvent): string {
  const { service, deployment, stage, productionPercent, failedHook } = event;
  const share =
    productionPercent === undefined ? '' : `, ${productionPercent}% of production traffic`;
  const hook = failedHook && `, hook ${failedHook.target || 'PAUSE'} ${failedHook.outcome}`;
  return `Service ${extractName(service)}, deployment ${deployment}: ${stage}${share}${hook ?? ''}`;
}

function describeExit({ container, exitCode }: NonNullable<TaskStoppedEvent['essentialExit']>) {
  return exitCode === null ? `${container} exited` : `${container} exited with code ${exitCode}`;
}

function isFailedStop({ stopCode }: TaskStoppedEvent): boolean {
  return stopCode !== 'UserInitiated' && stopCode !== 'ServiceSchedulerInitiated';
}

function identity(text: string): string {
  return text;
}
