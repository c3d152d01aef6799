import {
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import { didYouMean } from '../../errors.ts';
import { descend } from '../../linked-path.ts';
import { getSamData, lookUp } from './data.ts';
import { addResource, reject, type SamNode, validateProperties } from './expansion.ts';
import { addRole, allow, toDeliveryPolicy, toPolicyDocument } from './roles.ts';
import { compact, getAtt, type Members, type Optional, pick, ref, toText } from './values.ts';

/** The function, state machine or alias that events invoke. */
export interface EventTarget {
  readonly owner: SamNode;
  readonly arn: JsonValue;
  /** The logical ID of the target, which is that of the alias if there is one. */
  readonly id: string;
  /** The properties of a function's generated role. */
  readonly role: JsonObject;
}

export type EventExpander = (event: SamNode, target: EventTarget) => void;

export function expandEvents(
  target: EventTarget,
  expanders: Readonly<Record<string, EventExpander>>,
): void {
  const { owner } = target;
  for (const [name, declared] of Object.entries(toObject(owner.properties['Events']))) {
    const type = toText(toObject(declared)['Type']);
    const event: SamNode = {
      ...owner,
      id: owner.id + name,
      type,
      at: descend(owner.at, 'Properties', 'Events', name),
      properties: toObject(toObject(declared)['Properties']),
      errorPrefix: `${owner.errorPrefix} Event with id [${name}] is invalid.`,
    };
    const rules = lookUp(getSamData().events[owner.type], type);
    const expand = lookUp(expanders, type);
    if (rules === undefined || expand === undefined) {
      const types = Object.keys(expanders);
      const hint = didYouMean(type, types, `Set Type to one of ${types.join(', ')}.`);
      reject(
        event,
        '',
        `Resource dict has missing or invalid value for key Type. Event Type is: ${type}.`,
        hint,
      );
    }
    // The implicit API is the default.
    validateProperties(event, type === 'Api' ? { ...rules, RestApiId: 'scalar' } : rules, type);
    expand(event, target);
  }
}

export function addPermission(
  node: SamNode,
  FunctionName: Optional,
  service: string,
  members: Members,
  id = `${node.id}Permission`,
): string {
  const grant = {
    Action: 'lambda:InvokeFunction',
    FunctionName,
    Principal: `${service}.amazonaws.com`,
  };
  addResource(node, id, 'AWS::Lambda::Permission', { ...grant, ...members });
  return id;
}

export function addQueuePolicy(
  event: SamNode,
  id: string,
  queue: { readonly url: JsonValue; readonly arn: JsonValue },
  sender: { readonly principal: JsonValue; readonly arn: Optional },
): void {
  const Condition = { ArnEquals: compact({ 'aws:SourceArn': sender.arn }) };
  const statement = allow('sqs:SendMessage', queue.arn, { Principal: sender.principal, Condition });
  const properties = { Queues: [queue.url], PolicyDocument: toPolicyDocument([statement]) };
  addResource(event, id, 'AWS::SQS::QueuePolicy', properties);
}

/** Adds a role with which a service starts a state machine, and returns its ARN. */
export function addStartRole(event: SamNode, { owner, arn }: EventTarget, service: string) {
  const id = `${event.id}Role`;
  const Policies = [toDeliveryPolicy(id, 'StartExecution', arn)];
  addRole(event, id, service, { Policies, ...pick(owner.properties, 'PermissionsBoundary') });
  return getAtt(id);
}

/** Returns the DeadLetterConfig of a target, and adds its queue unless it has an ARN. */
function addDeadLetterQueue(event: SamNode): JsonObject | undefined {
  const { DeadLetterConfig: config } = event.properties;
  if (!isObject(config)) return undefined;
  if ((config['Arn'] === undefined) === (config['Type'] === undefined)) {
    const message = "You can either define 'Arn' or 'Type' property of DeadLetterConfig";
    reject(event, 'DeadLetterConfig', message, 'Specify either Arn or Type.');
  }
  if (config['Arn'] !== undefined) return pick(config, 'Arn');
  const id = toText(config['QueueLogicalId'] ?? `${event.id}Queue`);
  addResource(event, id, 'AWS::SQS::Queue', {});
  if (event.type !== 'ScheduleV2') {
    const sender = { principal: { Service: 'events.amazonaws.com' }, arn: getAtt(event.id) };
    addQueuePolicy(event, `${event.id}QueuePolicy`, { url: ref(id), arn: getAtt(id) }, sender);
  }
  return { Arn: getAtt(id) };
}

const addRule: EventExpander = (event, target) => {
  const { id, properties } = event;
  const { State: state, Enabled: enabled, RoleArn: role } = properties;
  if (state && enabled != null)
    reject(
      event,
      'Enabled',
      'State and Enabled Properties cannot both be specified.',
      'Remove Enabled.',
    );
  const isFunction = target.owner.type === 'Function';
  if (isFunction) addPermission(event, ref(target.id), 'events', { SourceArn: getAtt(id) });
  const suffix = isFunction ? 'LambdaTarget' : 'StepFunctionsTarget';
  const ruleTarget = compact({
    Arn: target.arn,
    Id: toObject(properties['Target'])['Id'] ?? id.slice(0, 64 - suffix.length) + suffix,
    RoleArn: isFunction ? undefined : (role ?? addStartRole(event, target, 'events')),
    DeadLetterConfig: addDeadLetterQueue(event),
    ...pick(properties, 'Input InputPath InputTransformer RetryPolicy'),
  });
  const names =
    event.type === 'Schedule'
      ? 'ScheduleExpression=Schedule Name Description'
      : 'EventBusName EventPattern=Pattern Name=RuleName';
  addResource(event, id, 'AWS::Events::Rule', {
    ...pick(properties, names),
    State: enabled == null ? state : enabled ? 'ENABLED' : 'DISABLED',
    Targets: [ruleTarget],
  });
};

const addSchedule: EventExpander = (event, { owner, arn }) => {
  const { id, properties } = event;
  const DeadLetterConfig = addDeadLetterQueue(event);
  if (!properties['RoleArn']) {
    const Policies = [
      toDeliveryPolicy(id, owner.type === 'Function' ? 'Lambda' : 'StartExecution', arn),
    ];
    if (DeadLetterConfig) Policies.push(toDeliveryPolicy(id, 'SQS', DeadLetterConfig['Arn']));
    addRole(event, `${id}Role`, 'scheduler', {
      Policies,
      ...pick(properties, 'PermissionsBoundary'),
    });
  }
  addResource(event, id, 'AWS::Scheduler::Schedule', {
    Name: properties['OmitName'] ? undefined : id,
    FlexibleTimeWindow: { Mode: 'OFF' },
    ...pick(properties, 'Name FlexibleTimeWindow ScheduleExpression ScheduleExpressionTimezone'),
    ...pick(properties, 'State Description StartDate EndDate GroupName KmsKeyArn'),
    Target: compact({
      Arn: arn,
      RoleArn: getAtt(`${id}Role`),
      DeadLetterConfig,
      ...pick(properties, 'RoleArn Input RetryPolicy'),
    }),
  });
};

/** Events that both functions and state machines support. */
export const EVENTBRIDGE_EVENTS = {
  Schedule: addRule,
  CloudWatchEvent: addRule,
  EventBridgeRule: addRule,
  ScheduleV2: addSchedule,
};
