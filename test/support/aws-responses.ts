import type { JsonObject } from '../../src/base/common/index.ts';

/** Describes the AWS stack `press`, whose service `Printer` has not stabilized. */
export interface AwsStackOptions {
  /** DescribeTasks fields of the most recently stopped tasks. */
  readonly task: JsonObject;
  readonly containers: readonly JsonObject[];
  /** Additional service events, newest first. */
  readonly serviceEvents?: readonly string[];
  /** Whether the circuit breaker was triggered. */
  readonly failed?: true;
  readonly loadBalancers?: readonly JsonObject[];
  readonly others?: { readonly [logicalId: string]: readonly [type: string, physicalId: string] };
}

const OWNER = 'eu-central-1:210987654321';
export const SERVICE = `arn:aws:ecs:${OWNER}:service/press-Hall-7Kq/press-Printer-x9Zt`;
const CLUSTER = `arn:aws:ecs:${OWNER}:cluster/press-Hall-7Kq`;
const DEFINITION = `arn:aws:ecs:${OWNER}:task-definition/press-Plate-Aa1:4`;
const STACK = `arn:aws:cloudformation:${OWNER}:stack/press/5f0c9a10-77aa-11f1-b0de-0a58a9feac02`;
const DEPLOYMENT = 'ecs-svc/4410928837465120913';
export const GROUP = `arn:aws:elasticloadbalancing:${OWNER}:targetgroup/press-Desk-1QW/0f1e2d3c4b5a6978`;

export interface AwsResponses {
  readonly stackEvents: JsonObject;
  readonly services: JsonObject;
  readonly tasks: JsonObject;
}

/** @param startedAt - the stack's start time, in AWS CLI format */
export function createAwsResponses(
  options: AwsStackOptions,
  startedAt = '2026-02-03T10:00:00',
): AwsResponses {
  const at = (seconds: number) =>
    `${new Date(Date.parse(`${startedAt}Z`) + seconds * 1000).toISOString().slice(0, -1)}000+00:00`;
  const event = (
    seconds: number,
    id: string,
    type: string,
    physicalId: string,
    status: string,
  ) => ({
    StackId: STACK,
    EventId: `${id}-${status}-${seconds}`,
    StackName: 'press',
    LogicalResourceId: id,
    PhysicalResourceId: physicalId,
    ResourceType: type,
    Timestamp: at(seconds),
    ResourceStatus: status,
  });
  const others = Object.entries({
    Plate: ['AWS::ECS::TaskDefinition', DEFINITION] as const,
    ...options.others,
  });
  const failureEvents = options.failed
    ? [
        {
          ...event(400, 'Printer', 'AWS::ECS::Service', SERVICE, 'CREATE_FAILED'),
          ResourceStatusReason: `Resource handler returned message: "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'." (RequestToken: 1b2c, HandlerErrorCode: GeneralServiceException)`,
        },
        event(401, 'press', 'AWS::CloudFormation::Stack', STACK, 'ROLLBACK_IN_PROGRESS'),
      ]
    : [];
  const stackEvents = [
    event(0, 'press', 'AWS::CloudFormation::Stack', STACK, 'CREATE_IN_PROGRESS'),
    event(1, 'Hall', 'AWS::ECS::Cluster', 'press-Hall-7Kq', 'CREATE_COMPLETE'),
    ...others.map(([id, [type, physicalId]]) => event(2, id, type, physicalId, 'CREATE_COMPLETE')),
    event(4, 'Printer', 'AWS::ECS::Service', '', 'CREATE_IN_PROGRESS'),
    event(5, 'Printer', 'AWS::ECS::Service', SERVICE, 'CREATE_IN_PROGRESS'),
    ...failureEvents,
  ].toReversed();
  const messages = [
    ...(options.serviceEvents ?? []),
    '(service press-Printer-x9Zt) is unable to consistently start tasks successfully. For more information, see the Troubleshooting section of the Amazon ECS Developer Guide.',
    '(service press-Printer-x9Zt) has started 1 tasks: (task 11112222333344445555666677778888).',
  ];
  const service = {
    serviceArn: SERVICE,
    serviceName: 'press-Printer-x9Zt',
    clusterArn: CLUSTER,
    status: 'ACTIVE',
    desiredCount: 1,
    runningCount: 0,
    pendingCount: 0,
    launchType: 'FARGATE',
    taskDefinition: DEFINITION,
    createdAt: at(5),
    loadBalancers: [...(options.loadBalancers ?? [])],
    deployments: [
      {
        id: DEPLOYMENT,
        status: 'PRIMARY',
        taskDefinition: DEFINITION,
        createdAt: at(5),
        desiredCount: 1,
        runningCount: 0,
        pendingCount: 0,
        failedTasks: 9,
        rolloutState: options.failed ? 'FAILED' : 'IN_PROGRESS',
        rolloutStateReason: `ECS deployment ${DEPLOYMENT} in progress.`,
      },
    ],
    events: messages.map((message, index) => ({
      id: `event-${index}`,
      createdAt: at(300 - index),
      message,
    })),
  };
  const task = (id: string, seconds: number) => ({
    taskArn: `arn:aws:ecs:${OWNER}:task/press-Hall-7Kq/${id}`,
    clusterArn: CLUSTER,
    taskDefinitionArn: DEFINITION,
    group: 'service:press-Printer-x9Zt',
    startedBy: DEPLOYMENT,
    lastStatus: 'STOPPED',
    desiredStatus: 'STOPPED',
    createdAt: at(seconds),
    stoppedAt: at(seconds + 60),
    stoppingAt: at(seconds + 50),
    ...options.task,
    ...(options.task['stopCode'] === 'TaskFailedToStart'
      ? {}
      : { startedAt: at(seconds + 40), executionStoppedAt: at(seconds + 45) }),
    containers: options.containers.map((container) => ({ lastStatus: 'STOPPED', ...container })),
  });
  const tasks = [
    task('11112222333344445555666677778888', 200),
    task('9999aaaabbbbccccddddeeeeffff0000', 90),
  ];
  return {
    stackEvents: { StackEvents: stackEvents },
    services: { services: [service], failures: [] },
    tasks: { tasks, failures: [] },
  };
}
