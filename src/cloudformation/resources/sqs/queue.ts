import { isDeferredValue, toKnownNumber, toKnownString } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  getUrlSuffix,
  isObject,
  type JsonObject,
  type JsonValue,
  parseObject,
} from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition, RuleViolation } from '../definition.ts';
import { findByProperty, isTrueValue, rejectIf } from '../generic/rules.ts';

const INVALID_FIFO_NAME =
  'The name of a FIFO queue can only include alphanumeric characters, hyphens, or underscores, must end with .fifo suffix and be 1 to 80 in length.';
const INVALID_NAME =
  'Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length';

const DEAD_LETTER_TYPE_MISMATCH = defineFailure(
  'dead-letter-type-mismatch',
  'Value {policy} for parameter RedrivePolicy is invalid. Reason: Dead-letter queue must be same type of queue as the source.',
  {
    variants: /Dead-letter queue must be same type/,
    path: ['RedrivePolicy'],
    hint: 'Use the same FifoQueue value for both queues.',
  },
);
const INVALID_DEAD_LETTER_ARN = defineFailure(
  'invalid-dead-letter-arn',
  'Only SQS queues are valid resources for deadLetterTargetArn',
  {
    path: ['RedrivePolicy'],
    hint: "Ref returns a queue's URL. Use !GetAtt <queue>.Arn for its ARN.",
  },
);

/** Source: SQS API, CreateQueue: QueueName. */
function validateQueueName({ QueueName: name, FifoQueue: fifo }: JsonObject) {
  const message = isTrueValue(fifo) ? INVALID_FIFO_NAME : INVALID_NAME;
  return isDeferredValue(fifo)
    ? []
    : validateFifoName(name, ['QueueName'], isTrueValue(fifo), 80, message);
}

/** A queue or topic name ends in `.fifo` if and only if the resource is FIFO. */
export function validateFifoName(
  value: JsonValue | undefined,
  path: readonly [string],
  isFifo: boolean,
  maxLength: number,
  message: string,
): readonly RuleViolation[] {
  const name = toKnownString(value);
  const ending = isFifo ? '.fifo' : '';
  const isValid = (text: string) =>
    text.length <= maxLength && (isFifo ? /^[\w-]+\.fifo$/ : /^[\w-]+$/).test(text);
  if (name === undefined || isValid(name)) return [];
  const right = `${name.replace(/\.fifo$/, '')}${ending}`;
  return isValid(right)
    ? [{ message, path, hint: `Use ${right}.`, right }]
    : [{ message, path, hint: `Use up to ${maxLength} letters, digits, hyphens and underscores.` }];
}

/** Source: SQS API, CreateQueue: ContentBasedDeduplication; message observed on AWS. */
function validateDeduplication(queue: JsonObject): readonly RuleViolation[] {
  return rejectIf(
    !isFifo(queue) &&
      !isDeferredValue(queue['FifoQueue']) &&
      isTrueValue(queue['ContentBasedDeduplication']),
    'You can specify the ContentBasedDeduplication only when FifoQueue is set to true.',
    ['ContentBasedDeduplication'],
    'Remove ContentBasedDeduplication, or add FifoQueue: true, which replaces the queue.',
  );
}

/** Source: SQS API, CreateQueue: RedrivePolicy. */
const checkDeadLetterQueue: Precondition = (queue, store) => {
  const policy = parseRedrivePolicy(queue['RedrivePolicy']);
  const arn = toKnownString(policy?.['deadLetterTargetArn']);
  const target = findByProperty(store, 'AWS::SQS::Queue', 'Arn', arn);
  if (arn === undefined || target === undefined || isFifo(target) === isFifo(queue)) return;
  return DEAD_LETTER_TYPE_MISMATCH.create({ policy: JSON.stringify(policy) });
};

function parseRedrivePolicy(value: JsonValue | undefined): JsonObject | undefined {
  return isObject(value) ? value : parseObject(toKnownString(value) ?? '');
}

function isFifo({ FifoQueue: fifo }: JsonObject): boolean {
  return isTrueValue(fifo);
}

/** Source: SQS API, CreateQueue: RedrivePolicy, KmsMasterKeyId; messages observed on AWS. */
function validateSettings(queue: JsonObject): readonly RuleViolation[] {
  const { SqsManagedSseEnabled: isManaged, KmsMasterKeyId: key } = queue;
  return [
    ...rejectIf(
      isTrueValue(isManaged) && key !== undefined,
      'You can use one type of server-side encryption (SSE) at one time. You can either enable KMS SSE or SQS SSE.',
      ['SqsManagedSseEnabled'],
      'Remove SqsManagedSseEnabled to use the KMS key, or remove KmsMasterKeyId to use SQS-managed encryption.',
    ),
    ...validateRedrive(queue),
  ];
}

function validateRedrive({ RedrivePolicy }: JsonObject): readonly RuleViolation[] {
  const policy = parseRedrivePolicy(RedrivePolicy);
  if (policy === undefined || isDeferredValue(RedrivePolicy)) return [];
  const { deadLetterTargetArn: target, maxReceiveCount: maxCount } = policy;
  const missing = target === undefined ? 'deadLetterTargetArn' : 'maxReceiveCount';
  const count = toKnownNumber(maxCount);
  return [
    ...rejectIf(
      target === undefined || maxCount === undefined,
      `Redrive policy does not contain mandatory attribute: ${missing}.`,
      ['RedrivePolicy'],
      `Add ${missing}.`,
    ),
    ...rejectIf(
      count !== undefined && (count < 1 || count > 1000),
      `Invalid value for maxReceiveCount: ${count}, valid values are from 1 to 1000 both inclusive.`,
      ['RedrivePolicy', 'maxReceiveCount'],
      'Use a number from 1 to 1000.',
    ),
    ...rejectIf(
      toKnownString(target) !== undefined && !/^arn:[^:]*:sqs:/.test(toKnownString(target) ?? ''),
      INVALID_DEAD_LETTER_ARN.create(),
      ['RedrivePolicy', 'deadLetterTargetArn'],
      "Ref returns a queue's URL. Use !GetAtt <queue>.Arn for its ARN.",
    ),
  ];
}

export const sqsQueue: ResourceDefinition = {
  type: 'AWS::SQS::Queue',
  maxNameLength: 80,
  attributes: ({ env, name }) => ({
    QueueUrl: `https://sqs.${env.region}.${getUrlSuffix(env.region)}/${env.accountId}/${name}`,
  }),
  requestRules: [validateQueueName, validateDeduplication, validateSettings],
  preconditions: [checkDeadLetterQueue],
  failures: [INVALID_DEAD_LETTER_ARN, DEAD_LETTER_TYPE_MISMATCH],
};
