/** Converts the messages of a pasted text to items of describe calls. */

import type { JsonObject } from '../../base/common/index.ts';
import { STACK_TYPE } from '../../base/common/index.ts';
import { UNHEALTHY_TARGET } from '../../base/events/index.ts';
import { restoreParentheses } from '../../base/messages/index.ts';
import { APP_RUNNER_SERVICE, getAppRunnerLogGroup } from './apprunner-responses.ts';
import type { StatedCause } from './paste-cause.ts';
import type { FoundMessage } from './paste-messages.ts';
import type { PastedNames } from './paste-names.ts';
import { SERVICE_TYPE } from './resources.ts';
import { parseServiceName } from './text-rows.ts';

const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)?/g;
const TYPE = /\b(?:AWS::\w+|Custom)::\w+/g;
/** The layouts of Serverless, of the CDK's diagnosis, of JSON and YAML, and of tables. */
const LOGICAL_ID =
  /(\w+) \((?:AWS|Custom)::[\w:]+\)|\((?:AWS|Custom)::[\w:]+ (\w+)\)|Logical ?(?:Resource)?I[dD]\W{1,4}(\w+)|An error occurred: (\w+) - |\b([A-Z][A-Za-z\d]+)\s+(?:CREATE|UPDATE|DELETE)_FAILED|(?:AWS|Custom)::[\w:]+[\s|]+([A-Za-z][A-Za-z\d]*)[\s|]+$/g;
const STACK_STATUS =
  /stack named [\w-]+ failed (?:to deploy|creation, [^:]+): ([A-Z_]+)|^Stack:arn:\S+ is in ([A-Z_]+) state/;

function findLast(pattern: RegExp, text: string): string | undefined {
  return [...text.matchAll(pattern)].at(-1)?.findLast(Boolean);
}

export function toServiceEvent({ text, before }: FoundMessage): JsonObject {
  const createdAt = findLast(TIME, before.slice(before.lastIndexOf('\n') + 1)) ?? '';
  const message = completeEvent(text);
  const event = { createdAt, message };
  return parseServiceName(message) ? event : { deployments: [], events: [event] };
}

/** Marks the load balancer's reason as unknown if the event ends before the reason does. */
export function completeEvent(text: string): string {
  const message = restoreParentheses(text).replace(/^port (\d+)/, '(port $1)');
  const [, start, targetGroup = ''] =
    /^(.*?)(?:\(port \d+\) )?is unhealthy in(?: \(target-group ([^\s)]+)|(?! \(?elb))/.exec(
      message,
    ) ?? [];
  if (start === undefined || UNHEALTHY_TARGET.parse(message)) return text;
  const port = /\(port (\d+)\)/.exec(message)?.[1] ?? 'unknown';
  const reason = / due to \(?(?:reason )?(.+(?:\]|timed out|checks failed(?=\)|\.?$)))/.exec(
    message,
  );
  const values = { port, targetGroup, reason: reason?.[1] ?? 'unknown' };
  return `${start}${UNHEALTHY_TARGET.create(values).message}.`;
}

export function toTask(text: string, { exitCode }: PastedNames): JsonObject {
  const hasExited = exitCode !== undefined && text.startsWith('Essential container');
  return { stoppedReason: text, ...(hasExited && { containers: [{ exitCode }] }) };
}

/** Adds a container's line to the tasks that exited. A program that cannot start ends its container. */
export function addOutput(
  items: readonly JsonObject[],
  { quote, code }: StatedCause,
  names: PastedNames,
): readonly JsonObject[] {
  const exitCode = names.exitCode || 255;
  const line = { timestamp: '', message: quote };
  if (items.some((item) => 'containers' in item || 'tasks' in item)) return [...items, line];
  if (code !== 'WRONG-PLATFORM') return items;
  const stoppedReason = 'Essential container in task exited';
  return [
    ...items.filter((item) => !`${item['stoppedReason']}`.startsWith(stoppedReason)),
    { stoppedReason, containers: [{ name: '<container>', exitCode }] },
    line,
    {
      evidenceGaps: [`The container is assumed to be essential and to exit with code ${exitCode}`],
    },
  ];
}

export function toFailedEvent({ text, before }: FoundMessage, names: PastedNames): JsonObject {
  const isService =
    /Circuit Breaker|Service arn:\S+ did not|:service\/\S+ did not|Exceeded attempts/.test(text);
  const near = before.split('\n').slice(-4).join('\n');
  const type = findLast(TYPE, near) ?? findLast(TYPE, text) ?? (isService ? SERVICE_TYPE : '');
  const status = findLast(/\b(?:CREATE|UPDATE|DELETE)_FAILED/g, near);
  const assumed =
    /\bdelet(?:e|ed|ing)\b/i.test(text) && !/export/i.test(text) ? 'DELETE' : names.operation;
  return {
    LogicalResourceId:
      findLast(LOGICAL_ID, near) ??
      names.logicalId ??
      // The message of a nested stack names the resource that failed inside it.
      (text.startsWith('Embedded stack') ? undefined : names.failedResource) ??
      (type === SERVICE_TYPE ? '<service>' : '<resource>'),
    ResourceType: type,
    ResourceStatus: status ?? `${assumed}_FAILED`,
    ResourceStatusReason: text,
  };
}

/** Returns the stack's own event, if the message states its status. */
export function toStackEvent(
  { text }: FoundMessage,
  { stack }: PastedNames,
): readonly JsonObject[] {
  const status = STACK_STATUS.exec(text)?.findLast(Boolean);
  if (stack === undefined || !/_(?:COMPLETE|FAILED|PROGRESS)$/.test(status ?? '')) return [];
  const own = { StackName: stack, LogicalResourceId: stack, ResourceType: STACK_TYPE };
  return [{ ...own, ResourceStatus: status ?? '' }];
}

/** Returns a failed resource and its service log, if a line states why a deployment failed. */
export function toAppRunnerItems(
  messages: readonly FoundMessage[],
  { appRunnerArn }: PastedNames,
): readonly JsonObject[] {
  const log = messages.map(({ text }) => text).join('\n');
  const port = /\bport\W{1,3}(\d+)/i.exec(log)?.[1];
  const path = /\bpath\W{1,3}?(\/[^\s'`"]*)/i.exec(log)?.[1];
  // Without its port, a failed health check would be reported for the default port.
  const isStated = /exit code|Failed to (?:pull|copy|build)|Reason ?:/i.test(log);
  if (!isStated && !(port && /Health check failed/.test(log))) return [];
  const arn = appRunnerArn ?? 'arn:aws:apprunner:::service/<name>/<id>';
  const properties = {
    SourceConfiguration: {
      ImageRepository: { ImageIdentifier: '(unknown)', ImageConfiguration: { Port: port } },
    },
    HealthCheckConfiguration: path && { Protocol: 'HTTP', Path: path },
  };
  return [
    {
      LogicalResourceId: '<service>',
      PhysicalResourceId: arn,
      ResourceType: APP_RUNNER_SERVICE,
      ResourceStatus: 'CREATE_FAILED',
      ResourceProperties: JSON.stringify(properties),
    },
    {
      logGroupName: getAppRunnerLogGroup(arn, 'service'),
      events: messages.map(({ text }) => ({
        message: text.replace(/^(?!\[AppRunner)/, '[AppRunner] '),
      })),
    },
  ];
}
