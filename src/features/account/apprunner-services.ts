/** Reads the App Runner services of a stack on AWS. */

import {
  APP_RUNNER_SERVICE,
  findUnsuccessfulDeployment,
  getAppRunnerLogGroup,
  readStringField,
} from '../../analysis/evidence/index.ts';
import { type JsonObject, MINUTE_MS } from '../../base/common/index.ts';
import { type ReadInput, type Reading, tryRead, unlessNotFound } from '../../base/sdk/index.ts';
import { readLastEvents } from './log-events.ts';
import {
  flattenStacks,
  listResources,
  parseTime,
  type RemoteResource,
  type RemoteStack,
} from './stack-tree.ts';

const NOT_FOUND = /^ResourceNotFoundException$/;
/** The largest pages that the APIs return. */
const MAX_OPERATIONS = 20;
const MAX_STREAMS = 50;
const LOG_LINES = 50;
/** A line can reach the log after its operation has ended. */
const LOG_DELAY_MS = MINUTE_MS;

/** Returns unredacted responses. Logs are read only for a deployment that has not succeeded. */
export async function readAppRunnerServices(
  reading: Reading,
  root: RemoteStack,
): Promise<readonly JsonObject[]> {
  const reads = flattenStacks(root).flatMap((stack) =>
    listResources(stack, APP_RUNNER_SERVICE)
      .filter(({ physicalId }) => physicalId.includes(':apprunner:'))
      .map((resource) => readService(reading, stack, resource)),
  );
  return (await Promise.all(reads)).flat();
}

async function readService(
  reading: Reading,
  { resources }: RemoteStack,
  { logicalId, physicalId: ServiceArn, events }: RemoteResource,
): Promise<readonly JsonObject[]> {
  const { reader, gaps } = reading;
  const subject = `App Runner service ${logicalId}`;
  const isDeleted = events[0]?.ResourceStatus?.startsWith('DELETE_') === true;
  const read = <T>(what: string, response: Promise<T>) =>
    tryRead(what, gaps, () => (isDeleted ? unlessNotFound(NOT_FOUND, response) : response));
  const [description, listing] = await Promise.all([
    read(subject, reader.read('apprunner', 'DescribeService', { ServiceArn })),
    read(
      `the operations of ${subject}`,
      reader.read('apprunner', 'ListOperations', { ServiceArn, MaxResults: MAX_OPERATIONS }),
    ),
  ]);
  const operations = listing?.OperationSummaryList ?? [];
  const summaries = resources.filter((item) => item.PhysicalResourceId === ServiceArn);
  // The logs outlive a service that a rollback deleted.
  const failure = events.findLast(({ ResourceStatus }) => ResourceStatus === 'CREATE_FAILED');
  const deployment =
    findUnsuccessfulDeployment(operations, [...events, ...summaries]) ??
    (failure && { StartedAt: events.at(-1)?.Timestamp ?? '', EndedAt: failure.Timestamp ?? '' });
  const logs = deployment ? await readLogs(reading, subject, ServiceArn, deployment) : [];
  return [description, listing && { OperationSummaryList: operations }, ...logs].filter(
    (response) => response !== undefined,
  );
}

function readLogs(reading: Reading, subject: string, arn: string, deployment: JsonObject) {
  const id = readStringField(deployment, 'Id');
  const startTime = parseTime(readStringField(deployment, 'StartedAt')) || 0;
  const endMs = parseTime(readStringField(deployment, 'EndedAt')) || Date.now();
  const period = { startTime, endTime: endMs + LOG_DELAY_MS };
  const read = (log: string, action: () => Promise<JsonObject | undefined>) =>
    tryRead(`the ${log} log of ${subject}`, reading.gaps, () =>
      unlessNotFound(NOT_FOUND, action()),
    );
  const logGroupName = getAppRunnerLogGroup(arn, 'service');
  return Promise.all([
    ...['events', ...(id === '' ? [] : [`deployment/${id}`])].map((logStreamName) =>
      read('service', () => readStreamTail(reading, { logGroupName, logStreamName, ...period })),
    ),
    read('application', () => readFirstInstance(reading, arn, period)),
  ]);
}

/** Instances of the previous version keep writing, so only a stream that the deployment opened counts. */
async function readFirstInstance(
  reading: Reading,
  arn: string,
  period: { readonly startTime: number; readonly endTime: number },
): Promise<JsonObject | undefined> {
  const logGroupName = getAppRunnerLogGroup(arn, 'application');
  const { logStreams = [] } = await reading.reader.read('logs', 'DescribeLogStreams', {
    logGroupName,
    orderBy: 'LastEventTime',
    descending: true,
    limit: MAX_STREAMS,
  });
  const [first] = logStreams
    .map(({ logStreamName, creationTime = 0 }) => ({ logStreamName, creationTime }))
    .filter(
      ({ creationTime }) => creationTime >= period.startTime && creationTime <= period.endTime,
    )
    .sort((a, b) => a.creationTime - b.creationTime);
  return first && readStreamTail(reading, { logGroupName, logStreamName: first.logStreamName });
}

async function readStreamTail(
  { reader }: Reading,
  stream: ReadInput<'logs', 'GetLogEvents'>,
): Promise<JsonObject> {
  const { logGroupName = '', logStreamName = '' } = stream;
  const events = await readLastEvents(reader, { ...stream, limit: LOG_LINES });
  return { logGroupName, logStreamName, events };
}
