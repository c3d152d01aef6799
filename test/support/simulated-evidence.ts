import type { JsonObject } from '../../src/base/common/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';

/** Converts the result of a simulated deployment to the responses of AWS's describe calls. */
export function toDescribeResponses({ stacks }: ResultDocument): readonly JsonObject[] {
  const services = stacks.flatMap((stack) => stack.services);
  const getName = (arn: string) => arn.split('/').at(-1);
  const responses = [
    ...stacks.map(({ stackId, stackName, events }) => ({
      StackEvents: events.toReversed().map((event) => ({
        StackId: stackId,
        StackName: stackName,
        EventId: event.eventId,
        Timestamp: event.at,
        LogicalResourceId: event.logicalId,
        PhysicalResourceId: event.physicalId,
        ResourceType: event.type,
        ResourceStatus: event.status,
        ResourceStatusReason: event.statusReason,
      })),
    })),
    {
      services: services.map(({ tasks, events, ...service }) => ({
        ...service,
        events: events.toReversed().map(({ id, at, message }) => ({ id, createdAt: at, message })),
      })),
    },
    {
      tasks: services.flatMap(({ tasks, serviceArn }) =>
        tasks.map(({ deployment, ...task }) => ({
          ...task,
          startedBy: deployment,
          group: `service:${getName(serviceArn)}`,
        })),
      ),
    },
    ...services.flatMap(({ tasks }) =>
      tasks.flatMap(({ taskArn, createdAt, containers }) =>
        containers.map(({ name, logTail }) => ({
          logStreamName: `ecs/${name}/${getName(taskArn)}`,
          events: logTail.map((message) => ({ timestamp: createdAt, message })),
        })),
      ),
    ),
  ];
  return JSON.parse(JSON.stringify(responses));
}
