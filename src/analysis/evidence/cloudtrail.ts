import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  maskOutput,
  mayNameSecret,
  parseObject,
} from '../../base/common/index.ts';
import { readObjects, readStringField, readTimestamp } from './fields.ts';

/** The member of a saved response that holds the notes about a CloudTrail lookup. */
export const TRAIL_NOTES_MEMBER = 'CloudTrailNotes';

/** An API call that CloudTrail recorded. */
export interface TrailCall {
  readonly id: string;
  readonly atMs: number;
  /** The prefix of the service's endpoint, such as `ecs`. */
  readonly service: string;
  readonly operation: string;
  /** Empty if the call succeeded. */
  readonly errorCode: string;
  /** Without the request's values, other than names and IDs. */
  readonly errorMessage: string;
  /** The ARN of the user or role session. */
  readonly caller: string;
  /** The AWS service that made the call, such as `cloudformation`. */
  readonly invokedBy: string;
  /** The names, IDs and ARNs in the request and its error. */
  readonly subjects: readonly string[];
  /** The ECS cluster in the request. */
  readonly cluster: string;
}

const IDENTIFYING_KEY = /(name|id|arn|identifier|^service|^cluster|^taskDefinition)s?$/i;
const ARN = /arn:aws[\w-]*:[^\s"',;()]*[^\s"',;().]/g;
const MIN_MASKED_LENGTH = 8;
const MAX_MESSAGE_LENGTH = 1000;

/**
 * Finds the records in the output of `lookup-events`, a log file of a trail, or one event of
 * either. Returns undefined for other content.
 */
export function findTrailRecords(content: JsonObject): readonly JsonObject[] | undefined {
  const listed = [...readObjects(content, 'Events'), ...readObjects(content, 'Records')];
  const records = [content, ...listed]
    .map((item) => ('CloudTrailEvent' in item && parseObject(`${item['CloudTrailEvent']}`)) || item)
    .filter((record) => 'eventSource' in record && 'eventName' in record && 'eventTime' in record);
  const notes = TRAIL_NOTES_MEMBER in content ? [{ notes: content[TRAIL_NOTES_MEMBER] ?? [] }] : [];
  return records.length + notes.length > 0 ? [...records, ...notes] : undefined;
}

export function toTrailCall(record: JsonObject): TrailCall {
  const { userIdentity, requestParameters } = record;
  const values = listValues(requestParameters, '');
  const message = readStringField(record, 'errorMessage');
  const caller = readStringField(userIdentity, 'arn');
  const agent =
    readStringField(userIdentity, 'invokedBy') || readStringField(record, 'sourceIPAddress');
  const isIdentifier = ({ key, text }: RequestValue) =>
    text.startsWith('arn:') || (IDENTIFYING_KEY.test(key) && !isSensitive(key));
  const hidden = values
    .filter((value) => !isIdentifier(value) && value.text !== '')
    .filter(({ key, text }) => text.length >= (isSensitive(key) ? 4 : MIN_MASKED_LENGTH))
    .map(({ text }) => text);
  return {
    id: readStringField(record, 'eventID'),
    atMs: readTimestamp(record, 'eventTime'),
    service: readStringField(record, 'eventSource').replace(/\.amazonaws\.com$/, ''),
    operation: readStringField(record, 'eventName'),
    errorCode: readStringField(record, 'errorCode'),
    errorMessage: maskOutput(message, hidden)
      .slice(0, MAX_MESSAGE_LENGTH)
      .replace(/ ?Encoded authorization failure message:.*/s, '')
      .replace(/\s+/g, ' '),
    caller,
    invokedBy: /^([\w.-]+)\.amazonaws\.com$/.exec(agent)?.[1] ?? '',
    subjects: [
      ...values.filter(isIdentifier).map(({ text }) => text),
      ...readObjects(record, 'resources').map((item) => readStringField(item, 'ARN')),
      ...(message.match(ARN) ?? []),
    ].filter((text) => text !== '' && text !== caller),
    cluster: String(getAtPath(record, ['requestParameters', 'cluster']) ?? ''),
  };
}

/** Converts a call to an event of `lookup-events` without request parameters or access keys. */
export function toTrailEvent(call: TrailCall): JsonObject {
  const record = {
    eventID: call.id,
    eventTime: new Date(call.atMs).toISOString(),
    eventSource: `${call.service}.amazonaws.com`,
    eventName: call.operation,
    errorCode: call.errorCode,
    errorMessage: call.errorMessage,
    userIdentity: {
      arn: call.caller,
      ...(call.invokedBy && { invokedBy: `${call.invokedBy}.amazonaws.com` }),
    },
    resources: call.subjects.map((ARN) => ({ ARN })),
  };
  return { CloudTrailEvent: JSON.stringify(record) };
}

function isSensitive(key: string): boolean {
  return /value/i.test(key) || (mayNameSecret(key) && !/(secret|key)Id$/i.test(key));
}

interface RequestValue {
  readonly key: string;
  readonly text: string;
}

function listValues(value: JsonValue | undefined, key: string): readonly RequestValue[] {
  if (typeof value === 'string') return [{ key, text: value }];
  if (Array.isArray(value)) return value.flatMap((item) => listValues(item, key));
  // The keys of these maps are the user's, so they say nothing about the values.
  const isFreeForm = /^(variables|tags|value)$/i.test(key);
  return Object.entries(isObject(value) ? value : {}).flatMap(([name, item]) =>
    listValues(item, isFreeForm ? 'value' : name),
  );
}
