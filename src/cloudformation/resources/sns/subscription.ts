import { isDeferredValue, toKnownString } from '../../../aws/resources/index.ts';
import {
  asString,
  defineFailure,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  nextUuid,
  type Path,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { defineArnFormat } from '../generic/references.ts';
import { isTrueValue, readString, rejectIf } from '../generic/rules.ts';

const TOPIC_ARN = defineArnFormat(() => 'Invalid parameter: TopicArn');
const FIFO_SUFFIX = '.fifo';

const PROTOCOLS: readonly string[] = [
  'http',
  'https',
  'email',
  'email-json',
  'sms',
  'sqs',
  'application',
  'lambda',
  'firehose',
];

/** Protocols whose endpoint is an ARN, with the service name used in the error message. */
const ARN_PROTOCOLS: { readonly [protocol: string]: string } = {
  firehose: 'Firehose',
  lambda: 'Lambda',
  sqs: 'SQS',
};

const FIFO_HINT = 'Use a FIFO topic or a standard queue.';

const FIFO_QUEUE_ON_STANDARD_TOPIC = defineFailure(
  'fifo-queue-on-standard-topic',
  'Invalid parameter: Invalid parameter: Endpoint Reason: FIFO SQS Queues can not be subscribed to standard SNS topics',
  { variants: /can not be subscribed to standard SNS topics/, path: ['Endpoint'], hint: FIFO_HINT },
);

/** Source: SNS API, Subscribe: Endpoint, attributes; messages observed on AWS. */
export function validateEndpoint(subscription: JsonValue, path: Path): readonly RuleViolation[] {
  const [written = '', endpoint] = ['Protocol', 'Endpoint'].map((name) =>
    readString(subscription, name),
  );
  const protocol = written.toLowerCase(); // SNS ignores case (hashicorp/terraform#10697).
  return [
    ...rejectIf(
      protocol !== '' && !PROTOCOLS.includes(protocol),
      `Invalid parameter: Does not support this protocol string: ${written}`,
      [...path, 'Protocol'],
      `Use one of: ${PROTOCOLS.join(', ')}.`,
    ),
    ...(endpoint === undefined ? [] : validateAddress(protocol, endpoint, path)),
    ...rejectIf(
      isTrueValue(getMember(subscription, 'RawMessageDelivery')) &&
        /^(lambda|email|email-json|sms|application)$/.test(protocol),
      `Invalid parameter: Attributes Reason: Delivery protocol [${protocol}] does not support raw message delivery.`,
      [...path, 'RawMessageDelivery'],
      'RawMessageDelivery applies only to SQS, HTTP and Firehose endpoints. Remove it.',
    ),
    ...validateFilter(getMember(subscription, 'FilterPolicy'), [...path, 'FilterPolicy']),
  ];
}

/** Source: SNS developer guide, "Amazon SNS subscription filter policies". */
function validateFilter(policy: JsonValue | undefined, path: Path): readonly RuleViolation[] {
  if (!isObject(policy) || isDeferredValue(policy)) return [];
  return Object.entries(policy).flatMap(([name, value]) =>
    rejectIf(
      !isObject(value) && !Array.isArray(value) && !isDeferredValue(value),
      `Invalid parameter: Attributes Reason: FilterPolicy: "${name}" must be an object or an array`,
      [...path, name],
      'Put the value in a list, even if there is only one.',
    ),
  );
}

function validateAddress(protocol: string, endpoint: string, path: Path): readonly RuleViolation[] {
  const service = Object.hasOwn(ARN_PROTOCOLS, protocol) ? ARN_PROTOCOLS[protocol] : undefined;
  const isOther = /^https?$/.test(protocol) && !endpoint.startsWith(`${protocol}://`);
  return [
    ...rejectIf(
      service !== undefined && !new RegExp(`^arn:[^:]*:${protocol}:`).test(endpoint),
      `Invalid parameter: ${service} endpoint ARN`,
      [...path, 'Endpoint'],
      'Ref does not return an ARN here. Use !GetAtt <resource>.Arn.',
    ),
    ...rejectIf(
      isOther,
      'Invalid parameter: Endpoint must match the specified protocol',
      [...path, 'Endpoint'],
      `Use a URL that starts with ${protocol}://, or change Protocol.`,
    ),
    ...rejectIf(
      /^email(-json)?$/.test(protocol) && !endpoint.includes('@'),
      'Invalid parameter: Email address',
      [...path, 'Endpoint'],
      'Use a valid email address.',
    ),
  ];
}

/** Source: SNS developer guide, "Message delivery for FIFO topics"; message observed on AWS. */
function validateSubscription(subscription: JsonObject): readonly RuleViolation[] {
  const { TopicArn, Protocol, Endpoint } = subscription;
  const [topic, queue] = [toKnownString(TopicArn), toKnownString(Endpoint)];
  return [
    ...rejectIf(
      toKnownString(Protocol)?.toLowerCase() === 'sqs' &&
        topic?.endsWith(FIFO_SUFFIX) === false &&
        queue?.endsWith(FIFO_SUFFIX) === true,
      FIFO_QUEUE_ON_STANDARD_TOPIC.create(),
      ['Endpoint'],
      FIFO_HINT,
    ),
    ...validateEndpoint(subscription, []),
  ];
}

export const snsSubscription: ResourceDefinition = {
  type: 'AWS::SNS::Subscription',
  attributes: ({ desired, random }) => {
    const arn = `${asString(desired['TopicArn']) ?? ''}:${nextUuid(random)}`;
    return { Arn: arn, Id: arn };
  },
  requestRules: [validateSubscription],
  references: { TopicArn: TOPIC_ARN },
  failures: [FIFO_QUEUE_ON_STANDARD_TOPIC],
};
