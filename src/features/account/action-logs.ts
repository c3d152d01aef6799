import { extractName, type JsonObject, parseObject } from '../../base/common/index.ts';
import {
  type AccountReader,
  type Aws,
  type Reading,
  readAll,
  tryRead,
  unlessNotFound,
} from '../../base/sdk/index.ts';
import { type LogRequest, readLastEvents } from './log-events.ts';

/** The log group that the console creates, followed by the name of the cluster. */
const DEFAULT_GROUP = '/aws/vendedlogs/ecs/action-logs/';
const RECORDS_READ = 200;

/**
 * Reads the warnings and errors about a service from the ECS Action Logs of its cluster, oldest
 * first. Returns none unless the cluster delivers them to CloudWatch Logs.
 */
export async function readActionLogs(
  { reader, gaps }: Reading,
  { serviceName, clusterArn = '' }: Aws.Service,
  period: Pick<LogRequest, 'startTime' | 'endTime'>,
): Promise<readonly JsonObject[]> {
  const cluster = extractName(clusterArn);
  // A stream is named after the `actionSourceId` of its records.
  const logStreamName = `service/${cluster}/${serviceName}`;
  const request = { ...period, logStreamName, limit: RECORDS_READ };
  const readGroup = (logGroupName: string) =>
    unlessNotFound(/NotFound/, readLastEvents(reader, { ...request, logGroupName }));
  const events = await tryRead(`the Action Logs of cluster ${cluster}`, gaps, async () => {
    const found = await readGroup(DEFAULT_GROUP + cluster);
    const group = found ? undefined : await findLogGroup(reader, clusterArn);
    return group === undefined ? found : readGroup(group);
  });
  return (events ?? []).flatMap(({ message = '', timestamp = 0 }) => {
    const record = parseObject(message);
    return record === undefined || record['logLevel'] === 'INFO' ? [] : { timestamp, ...record };
  });
}

/** Follows the cluster's log deliveries to a log group with another name. */
async function findLogGroup(
  reader: AccountReader,
  clusterArn: string,
): Promise<string | undefined> {
  const { deliverySources = [] } = await readAll(reader, 'logs', 'DescribeDeliverySources', {});
  const sources = deliverySources.filter(
    ({ resourceArns = [], logType = '' }) =>
      resourceArns.includes(clusterArn) && /action_?logs/i.test(logType),
  );
  if (sources.length === 0) return undefined;
  const [{ deliveries = [] }, { deliveryDestinations = [] }] = await Promise.all([
    readAll(reader, 'logs', 'DescribeDeliveries', {}),
    readAll(reader, 'logs', 'DescribeDeliveryDestinations', {}),
  ]);
  return deliveries
    .filter(({ deliverySourceName }) => sources.some(({ name }) => name === deliverySourceName))
    .map((delivery) =>
      deliveryDestinations.find((it) => it.arn === delivery.deliveryDestinationArn),
    )
    .map((destination) => destination?.deliveryDestinationConfiguration?.destinationResourceArn)
    .map((arn = '') => /:log-group:([^:]+)/.exec(arn)?.[1])
    .find(Boolean);
}
