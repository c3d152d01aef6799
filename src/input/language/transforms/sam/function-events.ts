import {
  getOwnMember,
  type JsonObject,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import { addFunctionRoute } from './api-events.ts';
import { addEventSourceMapping } from './event-source-mappings.ts';
import { addPermission, addQueuePolicy, EVENTBRIDGE_EVENTS, type EventExpander } from './events.ts';
import { addResource, append, ensureMap, getResource, reject, type SamNode } from './expansion.ts';
import {
  findLogicalId,
  getAtt,
  isSet,
  onlyIf,
  pick,
  ref,
  toArn,
  toTagList,
  toText,
} from './values.ts';

const ACCOUNT = ref('AWS::AccountId');

/** Returns the resource of this template that the event changes. */
function getEventSource(event: SamNode, property: string, message: string): JsonObject {
  const id = toObject(event.properties[property])['Ref'];
  const source = getResource(event.expansion, typeof id === 'string' ? id : undefined);
  if (isSet(source)) return source;
  return reject(
    event,
    property,
    message,
    `Set ${property} to the Ref of a resource in this template.`,
  );
}

const addBucketNotification: EventExpander = (event, { id, arn }) => {
  const message = 'S3 events must reference an S3 bucket in the same template.';
  const bucket = getEventSource(event, 'Bucket', message);
  const properties = ensureMap(bucket, 'Properties');
  const permission = addPermission(event, ref(id), 's3', { SourceAccount: ACCOUNT });
  const { Condition: condition } = event.declaration;
  if (condition === undefined) append(bucket, 'DependsOn', permission);
  else {
    // DependsOn cannot name a resource that may be absent, so a tag refers to it.
    const value = onlyIf(condition, ref(permission), 'no dependency');
    append(properties, 'Tags', ...toTagList({ [`sam:ConditionalDependsOn:${permission}`]: value }));
  }
  const notifications = wrapInArray(event.properties['Events']).map((Event) =>
    onlyIf(condition, { Function: arn, Event, ...pick(event.properties, 'Filter') }),
  );
  append(
    ensureMap(properties, 'NotificationConfiguration'),
    'LambdaConfigurations',
    ...notifications,
  );
};

const addSubscription: EventExpander = (event, target) => {
  const { id, properties, expansion } = event;
  const { Topic: topic, SqsSubscription: viaQueue } = properties;
  const subscribe = (Protocol: string, Endpoint: typeof target.arn) =>
    addResource(event, id, 'AWS::SNS::Subscription', {
      ...pick(properties, 'TopicArn=Topic Region FilterPolicy FilterPolicyScope RedrivePolicy'),
      Protocol,
      Endpoint,
    });
  if (!isSet(viaQueue)) {
    addPermission(event, ref(target.id), 'sns', { SourceArn: topic });
    subscribe('lambda', target.arn);
    return;
  }
  const queue = `${id}Queue`;
  const settings = toObject(viaQueue);
  const { QueueArn: arn = getAtt(queue), QueueUrl: url = ref(queue) } = settings;
  if (viaQueue === true) {
    const source = getResource(expansion, findLogicalId(topic));
    addResource(event, queue, 'AWS::SQS::Queue', pick(source['Properties'], 'FifoQueue=FifoTopic'));
  } else if (!settings['QueueArn'] || !settings['QueueUrl']) {
    reject(
      event,
      'SqsSubscription',
      'No QueueARN or QueueURL provided.',
      'Add QueueArn and QueueUrl.',
    );
  }
  const policy = toText(settings['QueuePolicyLogicalId'] ?? `${queue}Policy`);
  addQueuePolicy(event, policy, { url, arn }, { principal: '*', arn: topic });
  subscribe('sqs', arn);
  const mapping = { Queue: arn, BatchSize: settings['BatchSize'] ?? 10, Enabled: true };
  addEventSourceMapping(
    { ...event, id: `${id}EventSourceMapping`, type: 'SQS', properties: mapping },
    target,
  );
};

const addUserPoolTrigger: EventExpander = (event, { id, arn }) => {
  const message = 'Cognito events must reference a Cognito UserPool in the same template.';
  const pool = getEventSource(event, 'UserPool', message);
  const SourceArn = getAtt(findLogicalId(event.properties['UserPool']) ?? '');
  addPermission(event, ref(id), 'cognito-idp', { SourceArn }, `${id}CognitoPermission`);
  const triggers = ensureMap(ensureMap(pool, 'Properties'), 'LambdaConfig');
  for (const name of wrapInArray(event.properties['Trigger']).map(toText)) {
    if (getOwnMember(triggers, name) !== undefined)
      reject(
        event,
        'Trigger',
        `Cognito trigger "${name}" defined multiple times.`,
        'Use one function per trigger.',
      );
    triggers[name] = arn;
  }
};

const addSubscriptionFilter: EventExpander = (event, { id, arn }) => {
  const SourceArn = toArn(
    'logs',
    `log-group:\${name}:*`,
    pick(event.properties, 'name=LogGroupName'),
  );
  const DependsOn = [addPermission(event, ref(id), 'logs', { SourceArn })];
  const properties = { ...event.properties, DestinationArn: arn };
  addResource(event, event.id, 'AWS::Logs::SubscriptionFilter', properties, { DependsOn });
};

const addTopicRule: EventExpander = (event, { id, arn }) => {
  const SourceArn = toArn('iot', `rule/\${name}`, { name: ref(event.id) });
  addPermission(event, ref(id), 'iot', { SourceArn, SourceAccount: ACCOUNT });
  const Actions = [{ Lambda: { FunctionArn: arn } }];
  const TopicRulePayload = { ...event.properties, RuleDisabled: false, Actions };
  addResource(event, event.id, 'AWS::IoT::TopicRule', { TopicRulePayload });
};

const addSkillPermission: EventExpander = (event, { id }) => {
  const token = pick(event.properties, 'EventSourceToken=SkillId');
  addPermission(event, ref(id), '', { Principal: 'alexa-appkit.amazon.com', ...token });
};

export const FUNCTION_EVENTS: Readonly<Record<string, EventExpander>> = {
  ...EVENTBRIDGE_EVENTS,
  Api: addFunctionRoute,
  HttpApi: addFunctionRoute,
  S3: addBucketNotification,
  SNS: addSubscription,
  Cognito: addUserPoolTrigger,
  CloudWatchLogs: addSubscriptionFilter,
  IoTRule: addTopicRule,
  AlexaSkill: addSkillPermission,
  SQS: addEventSourceMapping,
  Kinesis: addEventSourceMapping,
  DynamoDB: addEventSourceMapping,
  MSK: addEventSourceMapping,
  MQ: addEventSourceMapping,
  SelfManagedKafka: addEventSourceMapping,
  DocumentDB: addEventSourceMapping,
};
