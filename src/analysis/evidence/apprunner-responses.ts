/** Reads App Runner's DescribeService and ListOperations, and the logs of a service. */
import {
  type EpochMs,
  getMember,
  isObject,
  type JsonObject,
  toObject,
} from '../../base/common/index.ts';
import { readObjects, readStringField, readTimestamp } from './fields.ts';

export const APP_RUNNER_SERVICE = 'AWS::AppRunner::Service';
const LOG_GROUP_PREFIX = '/aws/apprunner/';
const DEPLOYING_TYPES = /^(CREATE_SERVICE|UPDATE_SERVICE|START_DEPLOYMENT)$/;

/** A line of a log. */
export interface LogLine {
  readonly atMs: EpochMs;
  readonly text: string;
}

/** What the evidence says about one App Runner service. */
export interface AppRunnerEvidence {
  readonly description: JsonObject | undefined;
  /** Newest first. */
  readonly operations: readonly JsonObject[];
  /** What App Runner logged, oldest first. */
  readonly serviceLog: readonly LogLine[];
  /** What the container wrote, oldest first. */
  readonly applicationLog: readonly LogLine[];
}

/** A log is recognized by the `logGroupName` of its request. */
export function isAppRunnerResponse(response: JsonObject): boolean {
  return (
    readStringField(response['Service'], 'ServiceArn').includes(':apprunner:') ||
    Array.isArray(response['OperationSummaryList']) ||
    (Array.isArray(response['events']) &&
      readStringField(response, 'logGroupName').startsWith(LOG_GROUP_PREFIX))
  );
}

/** For example, `/aws/apprunner/<service name>/<service ID>/application`. */
export function getAppRunnerLogGroup(arn: string, log: 'service' | 'application'): string {
  return `${LOG_GROUP_PREFIX}${arn.split('/').slice(1).join('/')}/${log}`;
}

export function selectAppRunnerEvidence(
  responses: readonly JsonObject[],
  arn: string,
): AppRunnerEvidence {
  const readLog = (log: 'service' | 'application') =>
    responses
      .filter(({ logGroupName }) => logGroupName === getAppRunnerLogGroup(arn, log))
      .flatMap((response) => readObjects(response, 'events'))
      .map((event) => ({
        atMs: readTimestamp(event, 'timestamp'),
        text: readStringField(event, 'message').trimEnd(),
      }))
      .sort((a, b) => a.atMs - b.atMs);
  return {
    description: responses
      .map(({ Service }) => toObject(Service))
      .findLast(({ ServiceArn }) => ServiceArn === arn),
    operations: responses
      .flatMap((response) => readObjects(response, 'OperationSummaryList'))
      .filter(({ TargetArn }) => TargetArn === arn)
      .sort((a, b) => readTimestamp(b, 'StartedAt') - readTimestamp(a, 'StartedAt')),
    serviceLog: readLog('service'),
    applicationLog: readLog('application'),
  };
}

/**
 * Finds the create or update that the stack last requested, unless it succeeded. A later deployment
 * that succeeded replaces it, but still does not explain a resource that failed.
 *
 * @param operations - Newest first.
 * @param statuses - The resource's events in the last stack operation and its summary, in any order.
 */
export function findUnsuccessfulDeployment(
  operations: readonly JsonObject[],
  statuses: readonly JsonObject[],
): JsonObject | undefined {
  const getMs = (item: JsonObject) =>
    readTimestamp(item, 'Timestamp') || readTimestamp(item, 'LastUpdatedTimestamp');
  const hasStatus = (pattern: RegExp) => (item: JsonObject) =>
    pattern.test(readStringField(item, 'ResourceStatus'));
  const ordered = statuses.toSorted((a, b) => getMs(a) - getMs(b));
  const failure = ordered.find(hasStatus(/^(CREATE|UPDATE)_FAILED$/));
  const lastMs = getMs(failure ?? ordered.at(-1) ?? {});
  const hasEnded = ordered.some(
    (item) => getMs(item) === lastMs && !hasStatus(/_IN_PROGRESS$/)(item),
  );
  const deployments = operations.filter((item) =>
    DEPLOYING_TYPES.test(readStringField(item, 'Type')),
  );
  const index = deployments.findIndex(
    (item) =>
      item['Type'] !== 'START_DEPLOYMENT' &&
      (!hasEnded || readTimestamp(item, 'StartedAt') <= lastMs),
  );
  if (index < 0) return undefined;
  const deciding = deployments.slice(failure ? index : 0, index + 1);
  return deciding.some(({ Status }) => Status === 'SUCCEEDED') ? undefined : deployments[index];
}

/** Lists the objects that hold the environment variables of an image or of source code. */
export function listVariableMaps(value: JsonObject): readonly JsonObject[] {
  const own = getMember(value, 'RuntimeEnvironmentVariables');
  return isObject(own) ? [own] : Object.values(value).filter(isObject).flatMap(listVariableMaps);
}
