import { extractName, getAtPath, isObject, type JsonObject } from '../../base/common/index.ts';
import { NO_CONTAINER_INSTANCES, PLACEMENT_SHORTFALLS } from '../../base/events/index.ts';
import { readStringField } from './fields.ts';

const NO_MATCH =
  'was unable to place a task because no container instance met all of its requirements.';

/** The wording of the service event that corresponds to each EventBridge event. */
const SERVICE_MESSAGES = new Map([
  ['SERVICE_STEADY_STATE', 'has reached a steady state.'],
  ['SERVICE_TASK_START_IMPAIRED', 'is unable to consistently start tasks successfully.'],
  ['SERVICE_DEPLOYMENT_COMPLETED', 'deployment completed.'],
]);
const SHORTFALLS = new Map<string, keyof typeof PLACEMENT_SHORTFALLS>([
  ['RESOURCE:MEMORY', 'memory'],
  ['RESOURCE:CPU', 'cpu'],
  ['RESOURCE:GPU', 'gpu'],
  ['RESOURCE:ENI', 'enis'],
  ['RESOURCE:PORTS', 'port-taken'],
  ['ATTRIBUTE', 'attribute'],
  ['AGENT', 'agent'],
]);

/**
 * Converts an EventBridge event of ECS or CloudFormation to an item of a describe call.
 * @param event - With camel case keys.
 */
export function convertEventBridgeEvent(event: JsonObject): JsonObject | undefined {
  const { detail, detailType, time = '', id = '' } = event;
  if (!isObject(detail)) return undefined;
  const field = (member: string) => readStringField(detail, member);
  switch (detailType) {
    case 'ECS Task State Change':
      return detail;
    case 'ECS Service Action':
    case 'ECS Deployment State Change': {
      const serviceArn = String(getAtPath(event, ['resources', 0]) ?? '');
      const text = describeServiceAction(field('eventName'), field('reason'));
      const message = `(service ${extractName(serviceArn)}) ${text}`;
      return { serviceArn, events: [{ ...(id !== '' && { id }), createdAt: time, message }] };
    }
    case 'CloudFormation Resource Status Change':
    case 'CloudFormation Stack Status Change':
      return {
        StackId: field('stackId'),
        Timestamp: time,
        LogicalResourceId: field('logicalResourceId') || (field('stackId').split('/')[1] ?? ''),
        PhysicalResourceId: field('logicalResourceId')
          ? field('physicalResourceId')
          : field('stackId'),
        ResourceType: field('resourceType'),
        ResourceStatus: readStringField(detail['statusDetails'], 'status'),
        ResourceStatusReason: readStringField(detail['statusDetails'], 'statusReason'),
      };
    default:
      return undefined;
  }
}

function describeServiceAction(name: string, reason: string): string {
  if (name === 'SERVICE_DEPLOYMENT_FAILED') return `deployment failed: ${reason}`;
  if (name === 'SERVICE_TASK_CONFIGURATION_FAILURE')
    return `failed to launch a task with (error ${reason}).`;
  if (name !== 'SERVICE_TASK_PLACEMENT_FAILURE') return SERVICE_MESSAGES.get(name) ?? name;
  const shortfall = SHORTFALLS.get(reason);
  if (shortfall !== undefined) {
    const { message } = PLACEMENT_SHORTFALLS[shortfall].create();
    return `${NO_MATCH} The closest matching container instance ${message}.`;
  }
  return reason === 'RESOURCE:INSTANCE'
    ? `${NO_MATCH} Reason: ${NO_CONTAINER_INSTANCES.create({ scope: 'cluster' }).message}.`
    : `was unable to place a task. Reason: ${reason}.`;
}
