import { isDeferredValue, listEntries } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { useNameAsId } from '../generic/attributes.ts';
import { isTrueValue, rejectIf } from '../generic/rules.ts';
import { listElementValues, listResolvedStatements } from '../iam/identity.ts';
import { validateFifoName } from '../sqs/queue.ts';
import { validateEndpoint } from './subscription.ts';

/** Source: SNS developer guide, "Amazon SNS API permissions". */
const OUT_OF_SCOPE_ACTIONS = /^sns:(\*|CreateTopic|ListTopics|Unsubscribe)$/i;

const INVALID_PRINCIPAL = defineFailure(
  'dependency-not-ready',
  'Invalid parameter: Policy Error: PrincipalNotFound',
  { variants: /PrincipalNotFound/ },
);

/** Source: SNS API, CreateTopic: Name; message from https://github.com/aws/aws-cdk/issues/12386 */
function validateTopicName({ TopicName: name, FifoTopic: fifo }: JsonObject) {
  const message = 'Invalid parameter: Topic Name';
  return isDeferredValue(fifo)
    ? []
    : validateFifoName(name, ['TopicName'], isTrueValue(fifo), 256, message);
}

function validateTopicPolicy({ PolicyDocument: document }: JsonObject) {
  return listResolvedStatements(document, ['PolicyDocument']).flatMap(({ value, path }) =>
    listElementValues(value, 'Action', path).flatMap((action) =>
      rejectIf(
        OUT_OF_SCOPE_ACTIONS.test(action.text),
        'Invalid parameter: Policy statement action out of service scope!',
        action.path,
        'List topic actions individually, such as sns:Publish and sns:Subscribe.',
      ),
    ),
  );
}

function validateInlineSubscriptions({ Subscription }: JsonObject) {
  return listEntries(Subscription).flatMap(([index, subscription]) =>
    validateEndpoint(subscription, ['Subscription', index]),
  );
}

export const snsDefinitions: readonly ResourceDefinition[] = [
  { type: 'AWS::SNS::Topic', requestRules: [validateTopicName, validateInlineSubscriptions] },
  {
    type: 'AWS::SNS::TopicPolicy',
    attributes: useNameAsId,
    requestRules: [validateTopicPolicy],
    missingPrincipal: () => INVALID_PRINCIPAL.create(),
    failures: [INVALID_PRINCIPAL],
  },
];
