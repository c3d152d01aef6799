import { toKnownNumber, toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition, RoleProbe, RuleViolation } from '../definition.ts';
import { ANY_ARN } from '../generic/references.ts';
import { findByProperty, rejectIf } from '../generic/rules.ts';
import { findLambdaFunction } from './function.ts';

const MAX_BATCH_WITHOUT_WINDOW = 10;
const DEFAULT_VISIBILITY_SECONDS = 30;
const DEFAULT_TIMEOUT_SECONDS = 3;
const SOURCE_ACCESS_HINT =
  "Allow the function's role to read the event source, for example with AWSLambdaSQSQueueExecutionRole, AWSLambdaDynamoDBExecutionRole or AWSLambdaKinesisExecutionRole. If a separate policy grants the access, add it to DependsOn.";

const VISIBILITY_TIMEOUT_TOO_SHORT = defineFailure(
  'visibility-timeout-too-short',
  'Queue visibility timeout: {visibility} seconds is less than Function timeout: {timeout} seconds',
  {
    variants: /^Queue visibility timeout: \d+ seconds is less than/,
    path: ['EventSourceArn'],
    hint: "Set the queue's VisibilityTimeout to at least the function's Timeout. AWS recommends six times that value.",
  },
);
const STREAM_ACCESS_DENIED = defineFailure(
  'stream-access-denied',
  'Cannot access stream {source}. Please ensure the role can perform the GetRecords, GetShardIterator, DescribeStream, {others} Actions on your stream in IAM.',
  { variants: /^Cannot access stream /, path: ['EventSourceArn'], hint: SOURCE_ACCESS_HINT },
);
const QUEUE_ACCESS_DENIED = defineFailure(
  'queue-access-denied',
  'The provided execution role does not have permissions to call ReceiveMessage on SQS',
  {
    variants: /does not have permissions to call ReceiveMessage on SQS/,
    path: ['EventSourceArn'],
    hint: SOURCE_ACCESS_HINT,
  },
);

/**
 * Source: Lambda API, CreateEventSourceMapping: BatchSize, StartingPosition; messages observed on
 * AWS.
 */
function validateEventSource(mapping: JsonObject): readonly RuleViolation[] {
  const { EventSourceArn: source, BatchSize, MaximumBatchingWindowInSeconds: window } = mapping;
  if (toKnownString(source)?.split(':')[2] !== 'sqs') return [];
  return [
    ...rejectIf(
      (toKnownNumber(BatchSize) ?? 0) > MAX_BATCH_WITHOUT_WINDOW &&
        (window === undefined || toKnownNumber(window) === 0),
      'Maximum batch window in seconds must be greater than 0 if maximum batch size is greater than 10',
      ['BatchSize'],
      'Add MaximumBatchingWindowInSeconds, or set BatchSize to 10 or less.',
    ),
    ...rejectIf(
      mapping['StartingPosition'] !== undefined,
      'StartingPosition is not valid for SQS event sources.',
      ['StartingPosition'],
      'StartingPosition applies only to streams. Remove it.',
    ),
  ];
}

/** Source: Lambda developer guide, "Configuring a queue to use with Lambda": visibility timeout. */
const checkVisibilityTimeout: Precondition = (mapping, store) => {
  const arn = toKnownString(mapping['EventSourceArn']);
  const queue = findByProperty(store, 'AWS::SQS::Queue', 'Arn', arn);
  const target = findLambdaFunction(store, toKnownString(mapping['FunctionName']) ?? '');
  if (arn === undefined || queue === undefined || target === undefined) return undefined;
  const visibility = toKnownNumber(queue['VisibilityTimeout']) ?? DEFAULT_VISIBILITY_SECONDS;
  const timeout = toKnownNumber(target['Timeout']) ?? DEFAULT_TIMEOUT_SECONDS;
  return visibility < timeout
    ? VISIBILITY_TIMEOUT_TOO_SHORT.create({ visibility, timeout })
    : undefined;
};

const probeEventSource: RoleProbe = ({ desired }, store) => {
  const { FunctionName: name, EventSourceArn: resource } = desired;
  if (typeof name !== 'string' || typeof resource !== 'string') return undefined;
  const role = findLambdaFunction(store, name)?.['Role'];
  const service = resource.split(':')[2];
  if (service === 'sqs') {
    return { role, action: 'sqs:ReceiveMessage', resource, failure: QUEUE_ACCESS_DENIED.create() };
  }
  if (service !== 'dynamodb' && service !== 'kinesis') return undefined;
  const others =
    service === 'dynamodb' ? 'and ListStreams' : 'ListShards, and DescribeStreamSummary';
  const failure = STREAM_ACCESS_DENIED.create({ source: resource, others });
  return { role, action: `${service}:GetRecords`, resource, failure };
};

export const lambdaEventSourceMapping: ResourceDefinition = {
  type: 'AWS::Lambda::EventSourceMapping',
  requestRules: [validateEventSource],
  references: { EventSourceArn: ANY_ARN },
  preconditions: [checkVisibilityTimeout],
  roleProbe: probeEventSource,
  failures: [VISIBILITY_TIMEOUT_TOO_SHORT, QUEUE_ACCESS_DENIED, STREAM_ACCESS_DENIED],
};
