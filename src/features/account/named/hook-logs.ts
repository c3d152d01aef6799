import {
  type DescribeResponses,
  readObjects,
  readStringField,
} from '../../../analysis/evidence/index.ts';
import {
  asText,
  getAtPath,
  getMember,
  type JsonObject,
  MINUTE_MS,
  SECOND_MS,
  toArray,
} from '../../../base/common/index.ts';
import { parseAccessError } from '../../../base/messages/index.ts';
import { unlessNotFound } from '../../../base/sdk/index.ts';
import { isLocal } from '../facts/named-resources.ts';
import { ABSENT, type Reader } from '../facts/reader.ts';
import { readLastEvents } from '../log-events.ts';
import { readDeclaration } from '../redact-template.ts';
import type { Failure } from './failures.ts';
import type { NamedKind } from './read-named.ts';

export type HookLogId = {
  readonly functionArn: string;
  readonly logGroupName: string;
  /** When the hook failed. 0 if unknown. */
  readonly atMs: number;
};

const HOOK_FAILURE = /(?:\b(\w+) )?lifecycle hook\(s\) failed|hook execution failure/;
const FUNCTION_ARN = /arn:[\w-]+:lambda:[\w-]+:\d+:function:[\w-]+/;
/** The longest time that a function can run. */
const BEFORE_MS = 15 * MINUTE_MS;
const AFTER_MS = 2 * SECOND_MS;
const STREAMS_LISTED = 20;
const STREAMS_READ = 2;
const LOG_LINES = 50;

const hookLogReader: Reader<HookLogId, JsonObject> = {
  actions: ['logs:DescribeLogStreams', 'logs:GetLogEvents'],
  describe: ({ logGroupName }) => `log group ${logGroupName}`,
  async read(facts, { functionArn, logGroupName, atMs }) {
    const { reader } = facts;
    if (!isLocal(facts, functionArn)) return undefined;
    const order = { orderBy: 'LastEventTime', descending: true, limit: STREAMS_LISTED } as const;
    const listed = await unlessNotFound(
      /NotFound/,
      reader.read('logs', 'DescribeLogStreams', { logGroupName, ...order }),
    );
    if (listed === undefined) return ABSENT;
    const period = atMs > 0 ? { startTime: atMs - BEFORE_MS, endTime: atMs + AFTER_MS } : undefined;
    const name = toFunctionName(functionArn);
    // In a log group that functions share, each stream has the name of its function.
    const streams = (listed.logStreams ?? []).filter(
      ({ logStreamName = '', firstEventTimestamp = 0 }) =>
        !(period && firstEventTimestamp > period.endTime) &&
        (logStreamName.includes('/[') || logStreamName.includes(`/${name}[`)),
    );
    for (const { logStreamName = '' } of streams.slice(0, STREAMS_READ)) {
      const request = { logGroupName, logStreamName, limit: LOG_LINES, ...period };
      const events = (await readLastEvents(reader, request)).map(({ timestamp = 0, message }) => ({
        timestamp,
        message: message ?? '',
      }));
      if (events.length > 0) return { logStreamName, events };
    }
    return {};
  },
};

/** The log of the function of a lifecycle hook, up to its first failure. */
export const NAMED_HOOK_LOG: NamedKind<HookLogId, JsonObject> = {
  kind: 'hook-log',
  reader: hookLogReader,
  find: ({ failures, responses }) => listHookLogs(failures, responses),
  keep: (log) => log,
};

/** A rollback can invoke a hook again, so each function has the time of its earliest failure. */
export function listHookLogs(
  failures: readonly Failure[],
  responses: DescribeResponses,
): readonly HookLogId[] {
  const times = new Map<string, number>();
  for (const failure of failures) {
    const arn = findFailedHook(failure, responses)?.functionArn;
    if (arn) times.set(arn, failure.atMs || (times.get(arn) ?? 0));
  }
  return [...times].map(([functionArn, atMs]) => ({
    functionArn,
    logGroupName: findLogGroupName(toFunctionName(functionArn), responses),
    atMs,
  }));
}

/** ECS also reports the failures of its own traffic shift, and of roles, as those of a hook. */
export function findFailedHook({ text, owner }: Failure, { services }: DescribeResponses) {
  const [match, stage = ''] = HOOK_FAILURE.exec(text) ?? [];
  if (match === undefined || parseAccessError(text) !== undefined) return undefined;
  const service = services.find(({ serviceArn }) => serviceArn === owner);
  const [only, ...others] = readObjects(
    service?.['deploymentConfiguration'],
    'lifecycleHooks',
  ).filter(({ lifecycleStages }) => stage === '' || toArray(lifecycleStages).includes(stage));
  const configured = others.length === 0 ? readStringField(only, 'hookTargetArn') : '';
  const [functionArn] = FUNCTION_ARN.exec(`${text} ${configured}`) ?? [];
  return functionArn === undefined ? undefined : { stage, functionArn };
}

export function toFunctionName(arn: string): string {
  return arn.split(':')[6] ?? '';
}

function findLogGroupName(name: string, { resources, templates }: DescribeResponses): string {
  const { StackId, LogicalResourceId } =
    resources.find(({ PhysicalResourceId }) => PhysicalResourceId === name) ?? {};
  const template = templates.find((item) => item['StackId'] === StackId);
  const declared = readDeclaration(
    readStringField(template, 'TemplateBody'),
    `${LogicalResourceId}`,
  );
  const group = getAtPath(declared, ['Properties', 'LoggingConfig', 'LogGroup']);
  const referenced = resources.find(
    (item) => item['StackId'] === StackId && item['LogicalResourceId'] === getMember(group, 'Ref'),
  );
  return asText(group) ?? asText(referenced?.['PhysicalResourceId']) ?? `/aws/lambda/${name}`;
}
