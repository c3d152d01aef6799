import type { FailureDetail, FailureParser, ServiceArn } from '../../base/common/index.ts';
import {
  type EventRecord,
  listServiceEvents,
  NAME_CONFLICT,
  type RecordedEvent,
  SERVICE_EVENT_FAILURES,
  type ServiceEvent,
} from '../../base/events/index.ts';
import { ENGINE_FAILURES, REJECTION_CODES } from '../../cloudformation/engine/index.ts';
import {
  listResourceFailures,
  parseResourceFailure,
} from '../../cloudformation/resources/index.ts';

function parseFirst(parsers: readonly FailureParser[], text: string): FailureDetail | undefined {
  return parsers.map((parser) => parser.parse(text)).find(Boolean);
}

/** Lists the messages of CloudFormation and its resource handlers. */
export function listFailures(): readonly FailureParser[] {
  return [...Object.values(ENGINE_FAILURES), ...listResourceFailures()];
}

/** Recognizes a failure reported by CloudFormation, a resource handler or the ECS scheduler. */
export function parseFailure(text: string): FailureDetail | undefined {
  const parsers = [NAME_CONFLICT, ...Object.values(ENGINE_FAILURES), ...SERVICE_EVENT_FAILURES];
  return parseFirst(parsers, text) ?? parseResourceFailure(text);
}

/** The AWS SDK appends the HTTP status to the error of an API call. */
const REJECTED_ECS_CALL = /\(Service: (?:Amazon)?ECS[;,] Status Code: 4\d\d/i;

/** Tells a request that AWS refused from tasks that did not become stable. */
export function isRejection(reason: string): boolean {
  return (
    REJECTION_CODES.some((code) => reason.includes(`HandlerErrorCode: ${code})`)) ||
    REJECTED_ECS_CALL.test(reason)
  );
}

/**
 * Fills in the structured fields that an event lacks by parsing its text. Events from AWS, records
 * saved in state format 10 and reasons supplied by a user's function have only text.
 */
export function addFailureDetails(event: RecordedEvent): RecordedEvent {
  if (!('cause' in event) || event.cause === undefined) return event;
  const { reason, hang, detail = parseFailure(reason) } = event.cause;
  // The error code comes last, so a message that was cut short lacks it.
  const isRejected =
    /^(Resource handler returned message: ")?Invalid request provided: (?!.*HandlerErrorCode)/s.test(
      reason,
    ) ||
    reason.includes('The following hook(s) failed') ||
    isRejection(event.statusReason ?? '');
  const cause = {
    ...event.cause,
    ...(detail && { detail }),
    ...(isRejected && { isRejected }),
    ...(hang?.because.startsWith(FORMAT_10_BLOCKED) && { hang: { ...hang, kind: 'holds' } }),
  };
  return { ...event, cause };
}

/** How state format 10 recorded a blocked deployment. Do not reword. */
const FORMAT_10_BLOCKED = 'nothing may start and nothing may stop';

/** The equivalent of `addFailureDetails` for a service event. */
export function addServiceEventDetail(event: ServiceEvent): ServiceEvent {
  const detail = event.detail ?? parseFirst(SERVICE_EVENT_FAILURES, event.message);
  return detail ? { ...event, detail } : event;
}

/** Returns a service's recorded events with their details, oldest first. */
export function readServiceEvents(
  record: EventRecord,
  service: ServiceArn,
): readonly ServiceEvent[] {
  return listServiceEvents(record, service).map(({ event }) => addServiceEventDetail(event));
}
