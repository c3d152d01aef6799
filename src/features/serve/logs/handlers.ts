import type { Account } from '../../../aws/account/index.ts';
import { listAppRunnerLogStreams } from '../../../aws/apprunner/index.ts';
import { type LogStream, listLogStreams } from '../../../aws/ecs/index.ts';
import {
  GROUP_NOT_FOUND,
  getLogGroupStatus,
  isInfrequentAccessGroup,
  recordGroupCreation,
  STANDARD_CLASS_ONLY,
} from '../../../aws/logs/index.ts';
import { findResource, listResourcesOfType } from '../../../aws/resources/index.ts';
import {
  asString,
  type Environment,
  formatArn,
  type JsonObject,
  toEnvironmentKey,
  toStrings,
} from '../../../base/common/index.ts';
import { maskNoEcho, maskNoEchoDeep } from '../../../input/language/index.ts';
import { forkWorld, getAccount, type World } from '../../../runtime/world/index.ts';
import { readEnvironment } from '../account-view.ts';
import type { LiveAccount } from '../live-account.ts';
import { parsePageSize } from '../page-size.ts';
import { ApiError, type ApiRequest, getPage, type ServiceHandlers } from '../protocol/index.ts';
import { parseFilterPattern } from './filter-pattern.ts';
import { frameEvents } from './framing.ts';

const LOG_GROUP = 'AWS::Logs::LogGroup';
const INVALID = 'InvalidParameterException';
const MAX_NAME_LENGTH = 512;
const MAX_LISTED = 50;
const MAX_EVENTS = 10_000;

/** Serves the output of containers as the streams that the `awslogs` driver or App Runner would write. */
export function createLogsHandlers(live: LiveAccount): ServiceHandlers {
  return {
    CreateLogGroup: (input, request) => createLogGroup(live, input, request),
    DescribeLogGroups: (input, request) => describeLogGroups(live, input, request),
    DescribeLogStreams: async (input, request) =>
      describeLogStreams(
        await readStreams(live, input, request, 'names'),
        input,
        live.getEnvironment(request),
      ),
    GetLogEvents: async (input, request) =>
      getLogEvents(await readStreams(live, input, request, 'events'), input),
    FilterLogEvents: async (input, request) =>
      filterLogEvents(await readStreams(live, input, request, 'events'), input),
  };
}

function createLogGroup(live: LiveAccount, input: JsonObject, request: ApiRequest) {
  const name = getText(input, 'logGroupName');
  refuseIf(
    name.length > MAX_NAME_LENGTH,
    `Invalid LogGroup or LogStream, both must have length less than or equal to ${MAX_NAME_LENGTH}.`,
  );
  refuseIf(
    !/^[\w./#-]+$/.test(name),
    "1 validation error detected: Value at 'logGroupName' failed to satisfy constraint: Member must satisfy regular expression pattern: [\\.\\-_/#A-Za-z0-9]+",
  );
  const key = toEnvironmentKey(live.getEnvironment(request));
  return live.write(({ world }) => {
    const { logs, other } = getAccount(world, key);
    if (getLogGroupStatus(logs, other, name) === 'there') {
      throw new ApiError(
        'ResourceAlreadyExistsException',
        'The specified log group already exists',
      );
    }
    logs.groups[name] = true;
    recordGroupCreation(logs, name, world.nowMs);
    return {};
  });
}

/** Includes groups that tasks write to, which they created or which are assumed to exist. */
function listGroupNames({ logs, other }: Account, streams: readonly LogStream[]): string[] {
  const names = new Set([
    ...Object.keys(logs.groups),
    ...listResourcesOfType(other, LOG_GROUP).map(([name]) => name),
    ...streams
      .filter(
        ({ group, createsGroup }) =>
          createsGroup || getLogGroupStatus(logs, other, group) !== 'missing',
      )
      .map(({ group }) => group),
  ]);
  return [...names].sort();
}

function describeLogGroups(live: LiveAccount, input: JsonObject, request: ApiRequest): JsonObject {
  const env = live.getEnvironment(request);
  const [prefix, pattern] = [
    getText(input, 'logGroupNamePrefix'),
    getText(input, 'logGroupNamePattern'),
  ];
  const wanted = toStrings(input['logGroupIdentifiers']).map(toGroupName);
  refuseIf(
    wanted.length > 0 && prefix + pattern !== '',
    'No other input filter parameter can be provided with LogGroupIdentifiers',
  );
  refuseIf(
    prefix !== '' && pattern !== '',
    'LogGroup name prefix and LogGroup name pattern are mutually exclusive parameters.',
  );
  return readEnvironment(live, request, (account) => {
    const names = listGroupNames(account, listLogStreams(account.ecs, env)).filter((name) =>
      wanted.length > 0 ? wanted.includes(name) : name.startsWith(prefix) && name.includes(pattern),
    );
    const { items, nextToken = null } = selectPage(names, input, MAX_LISTED);
    const logGroups = items.map((logGroupName) => {
      const logGroupArn = formatArn('logs', env, `log-group:${logGroupName}`);
      const group = findResource(account.other, LOG_GROUP, logGroupName) ?? {};
      const { RetentionInDays: days, LogGroupClass: logGroupClass = 'STANDARD' } = group;
      const deletionProtectionEnabled = group['DeletionProtectionEnabled'] === true;
      const retention = typeof days === 'number' && { retentionInDays: days };
      const createdAtMs = account.logs.createdAtMs?.[logGroupName];
      return {
        logGroupName,
        logGroupArn,
        arn: `${logGroupArn}:*`,
        logGroupClass,
        deletionProtectionEnabled,
        ...retention,
        ...(typeof createdAtMs === 'number' && {
          creationTime: Math.round(live.toWallMs(createdAtMs)),
        }),
        ...(group['KmsKeyId'] !== undefined && { kmsKeyId: group['KmsKeyId'] }),
      };
    });
    return maskNoEchoDeep({ logGroups, nextToken });
  });
}

/** Returns the streams of the requested group, oldest first and with wall-clock times. */
async function readStreams(
  live: LiveAccount,
  input: JsonObject,
  request: ApiRequest,
  purpose: 'names' | 'events',
): Promise<LogStream[]> {
  const identifier = getText(input, 'logGroupName') || getText(input, 'logGroupIdentifier');
  if (identifier === '') throw new ApiError(INVALID, 'Specify logGroupName or logGroupIdentifier.');
  const group = toGroupName(identifier);
  const env = live.getEnvironment(request);
  const account = getAccount(await readContainerOutput(live), toEnvironmentKey(env));
  const streams = [
    ...listLogStreams(account.ecs, env),
    ...listAppRunnerLogStreams(account.apprunner),
  ];
  if (!listGroupNames(account, streams).includes(group)) {
    throw new ApiError('ResourceNotFoundException', GROUP_NOT_FOUND);
  }
  if (purpose === 'events' && isInfrequentAccessGroup(account.other, group)) {
    throw new ApiError('ValidationException', STANDARD_CLASS_ONLY);
  }
  return streams
    .filter((stream) => stream.group === group)
    .sort((a, b) => a.atMs - b.atMs)
    .map((stream) => ({
      ...stream,
      name: maskNoEcho(stream.name),
      lines: frameEvents({ ...stream, lines: stream.lines.map(maskNoEcho) }),
      atMs: live.toWallMs(stream.atMs),
      lineTimesMs: stream.lineTimesMs?.map((atMs) => live.toWallMs(atMs)) ?? [],
    }));
}

/** The state has no output of running Docker containers, so it is fetched into a copy. */
async function readContainerOutput(live: LiveAccount): Promise<World> {
  const { workspace } = live;
  const world = live.read((session) => session.world);
  const server = workspace.backends.find(({ kind }) => kind === world.kind)?.server;
  if (server === undefined) return world;
  const copy = forkWorld(world);
  const note = (message: string) => {
    throw new ApiError('ServiceUnavailableException', message);
  };
  const { stateDir } = workspace;
  await server.refresh(copy, { stateDir, nowMs: copy.nowMs, withLogs: true, note });
  return copy;
}

function describeLogStreams(
  streams: readonly LogStream[],
  input: JsonObject,
  env: Environment,
): JsonObject {
  refuseIf(
    input['orderBy'] === 'LastEventTime' && getText(input, 'logStreamNamePrefix') !== '',
    'Cannot order by LastEventTime with a logStreamNamePrefix.',
  );
  const chosen = filterByPrefix(streams, input);
  if (input['orderBy'] !== 'LastEventTime') chosen.sort((a, b) => (a.name < b.name ? -1 : 1));
  if (input['descending'] === true) chosen.reverse();
  const { items, nextToken = null } = selectPage(chosen, input, MAX_LISTED);
  const logStreams = items.map(({ group, name, atMs, lines, lineTimesMs }) => ({
    logStreamName: name,
    arn: formatArn('logs', env, `log-group:${maskNoEcho(group)}:log-stream:${name}`),
    creationTime: Math.round(atMs),
    ...(lines.length > 0 && {
      firstEventTimestamp: Math.round(atMs),
      lastEventTimestamp: Math.round(lineTimesMs?.at(-1) ?? atMs),
      lastIngestionTime: Math.round(lineTimesMs?.at(-1) ?? atMs),
    }),
  }));
  return { logStreams, nextToken };
}

/** At either end of the stream, the response repeats the request's token. */
function getLogEvents(streams: readonly LogStream[], input: JsonObject): JsonObject {
  const stream = streams.find(({ name }) => name === input['logStreamName']);
  if (stream === undefined) {
    throw new ApiError('ResourceNotFoundException', 'The specified log stream does not exist.');
  }
  // Unlike in FilterLogEvents, the end is exclusive.
  const events = listEvents(stream, input).filter(
    ({ timestamp }) => timestamp !== input['endTime'],
  );
  const start = input['startFromHead'] === true ? 'f/0' : `b/${events.length}`;
  const [, direction, index] =
    /^([fb])\/(\d{1,9})$/.exec(getText(input, 'nextToken') || start) ?? [];
  if (direction === undefined) throw new ApiError(INVALID, 'The pagination token is not valid.');
  const [offset, size] = [Number(index), parsePageSize(input['limit'], MAX_EVENTS, INVALID)];
  const from = direction === 'f' ? offset : Math.max(0, offset - size);
  const page = events.slice(from, direction === 'f' ? offset + size : offset);
  return {
    events: page,
    nextForwardToken: `f/${from + page.length}`,
    nextBackwardToken: `b/${from}`,
  };
}

function filterLogEvents(streams: readonly LogStream[], input: JsonObject): JsonObject {
  const matches = parseFilterPattern(getText(input, 'filterPattern'));
  const names = input['logStreamNames'];
  refuseIf(
    toStrings(names).length > 0 && getText(input, 'logStreamNamePrefix') !== '',
    'Cannot call FilterLogEvents with both logStreamNames and logStreamNamePrefix',
  );
  const events = filterByPrefix(streams, input)
    .filter(({ name }) => !Array.isArray(names) || names.includes(name))
    .flatMap((stream) => listEvents(stream, input))
    .filter(({ message }) => matches(message))
    .sort((a, b) => a.timestamp - b.timestamp);
  const { items, nextToken = null } = selectPage(events, input, MAX_EVENTS);
  return { events: items, searchedLogStreams: [], nextToken };
}

function listEvents(stream: LogStream, { startTime, endTime }: JsonObject) {
  const { name, lines, atMs, lineTimesMs } = stream;
  return lines.flatMap((message, index) => {
    const timestamp = Math.round(lineTimesMs?.[index] ?? atMs);
    if (timestamp < Number(startTime ?? 0) || timestamp > Number(endTime ?? timestamp)) return [];
    const eventId = `${name}/${index}`;
    return { logStreamName: name, eventId, timestamp, ingestionTime: timestamp, message };
  });
}

function filterByPrefix(streams: readonly LogStream[], input: JsonObject): LogStream[] {
  return streams.filter(({ name }) => name.startsWith(getText(input, 'logStreamNamePrefix')));
}

function selectPage<Item>(items: readonly Item[], { nextToken, limit }: JsonObject, max: number) {
  const size = parsePageSize(limit, max, INVALID);
  return getPage(items, { token: nextToken, size, errorCode: INVALID });
}

/** Accepts a name or an ARN. */
function toGroupName(identifier: string): string {
  return /:log-group:([^:]+)/.exec(identifier)?.[1] ?? identifier;
}

function refuseIf(isInvalid: boolean, message: string): void {
  if (isInvalid) throw new ApiError(INVALID, message);
}

function getText(input: JsonObject, member: string): string {
  return asString(input[member]) ?? '';
}
