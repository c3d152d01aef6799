import type { TestContext } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import {
  ApiError,
  type ApiHandlers,
  type OperationHandler,
  startServer,
} from '../../src/features/serve/protocol/index.ts';
import { createServiceResources } from './stack-folder.ts';

/** Gives the SDK dummy keys and nothing else to find, until the test ends. */
export function isolateAwsEnvironment(
  t: Pick<TestContext, 'after'>,
  values: NodeJS.ProcessEnv = {},
): void {
  const replace = (next: NodeJS.ProcessEnv) => {
    for (const name of Object.keys(process.env))
      if (name.startsWith('AWS_')) delete process.env[name];
    for (const [name, value] of Object.entries(next)) {
      if (name.startsWith('AWS_') && value !== undefined) process.env[name] = value;
    }
  };
  const before = { ...process.env };
  t.after(() => replace(before));
  replace({
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_MAX_ATTEMPTS: '1',
    ...values,
  });
}

const OWNER = 'eu-west-1:111122223333';
const DEFINITION = `arn:aws:ecs:${OWNER}:task-definition/api:1`;
export const toStackId = (name: string) => `arn:aws:cloudformation:${OWNER}:stack/${name}/5f0c9a10`;
export const toServiceArn = (name: string) => `arn:aws:ecs:${OWNER}:service/shop/${name}`;
const getStart = () => Math.floor(Date.now() / 1000) - 300;
/** Five minutes before the latest account started. An older operation would count as stalled. */
let start = getStart();

export interface StubStack {
  /** `[logical ID, status, physical ID, other members]`, oldest first. The stack's own last event is its status. */
  events: [string, string, string?, JsonObject?][];
  template?: string;
  description?: JsonObject;
}

/** A task of service `api` that ran out of memory. */
export function createStoppedTask(id: number, second: number): JsonObject {
  return {
    taskArn: `arn:aws:ecs:${OWNER}:task/shop/${String(id).padStart(32, '0')}`,
    taskDefinitionArn: DEFINITION,
    group: 'service:api',
    startedBy: 'ecs-svc/1',
    lastStatus: 'STOPPED',
    desiredStatus: 'STOPPED',
    stopCode: 'EssentialContainerExited',
    stoppedReason: 'Essential container in task exited',
    createdAt: start + second,
    startedAt: start + second + 10,
    stoppingAt: start + second + 12,
    stoppedAt: start + second + 20,
    containers: [
      {
        name: 'api',
        image: 'example.com/api:1',
        lastStatus: 'STOPPED',
        exitCode: 137,
        reason: 'OutOfMemoryError: Container killed due to memory usage',
      },
    ],
  };
}

function toEvents(name: string, { events }: StubStack): JsonObject[] {
  return events.map(
    (
      [id, status, physicalId = id === name ? toStackId(name) : toServiceArn('api'), others],
      index,
    ) => ({
      StackId: toStackId(name),
      StackName: name,
      EventId: `${name}-${index}`,
      Timestamp: start + index,
      LogicalResourceId: id,
      PhysicalResourceId: physicalId,
      ResourceType: physicalId.includes(':stack/')
        ? 'AWS::CloudFormation::Stack'
        : 'AWS::ECS::Service',
      ResourceStatus: status,
      ...others,
    }),
  );
}

/** Serves stack `web`, whose creation waits for a service that runs out of memory. Tests change `state`. */
export async function startStubAccount(t: Pick<TestContext, 'after'>) {
  isolateAwsEnvironment(t);
  start = getStart();
  const state = {
    stacks: {
      web: {
        events: [
          ['web', 'CREATE_IN_PROGRESS'],
          ['Service', 'CREATE_IN_PROGRESS'],
        ],
      },
    } as { web: StubStack; [name: string]: StubStack },
    service: {} as JsonObject,
    tasks: [createStoppedTask(1, 30), createStoppedTask(2, 60), createStoppedTask(3, 90)],
    environment: [] as JsonObject[],
    output: 'Loading the catalog',
    /** Runs before each operation, and replaces its response by returning one or throwing. */
    intercept: (_operation: string, _input: JsonObject): JsonObject | undefined => undefined,
  };
  const find = ({ StackName }: JsonObject) => {
    const found = Object.entries(state.stacks).find(
      ([name]) => name === StackName || toStackId(name) === StackName,
    );
    if (found !== undefined) return found;
    throw new ApiError('ValidationError', `Stack with id ${StackName} does not exist`);
  };
  const page = <T>(items: T[], token: unknown, size: number) => {
    const end = Number(token ?? 0) + size;
    return [items.slice(end - size, end), end < items.length ? String(end) : null] as const;
  };
  const deployment = {
    id: 'ecs-svc/1',
    status: 'PRIMARY',
    taskDefinition: DEFINITION,
    desiredCount: 1,
    createdAt: start + 1,
    rolloutState: 'IN_PROGRESS',
  };
  const handlers: ApiHandlers = {
    cloudformation: {
      DescribeStacks(input) {
        const [name, { events, description }] = find(input);
        const StackStatus = events.findLast(([id]) => id === name)?.[1] ?? '';
        return {
          Stacks: [{ StackId: toStackId(name), StackName: name, StackStatus, ...description }],
        };
      },
      DescribeStackEvents(input) {
        const [StackEvents, NextToken] = page(
          toEvents(...find(input)).reverse(),
          input['NextToken'],
          4,
        );
        return { StackEvents, NextToken };
      },
      GetTemplate: (input) => ({
        TemplateBody:
          find(input)[1].template ??
          JSON.stringify({ Resources: createServiceResources() }, null, 1),
      }),
      ListStackResources: () => ({ StackResourceSummaries: [] }),
    },
    ecs: {
      DescribeServices: ({ services }) => ({
        services: (services as string[]).map((serviceName) => ({
          serviceName,
          serviceArn: toServiceArn(serviceName),
          status: 'ACTIVE',
          desiredCount: 1,
          runningCount: 0,
          taskDefinition: DEFINITION,
          deployments: [{ ...deployment, failedTasks: state.tasks.length }],
          ...state.service,
        })),
      }),
      ListTasks({ desiredStatus = 'RUNNING', serviceName = 'api', nextToken: token }) {
        const tasks = state.tasks.filter(
          (task) => task['desiredStatus'] === desiredStatus && serviceName === 'api',
        );
        const [taskArns, nextToken] = page(
          tasks.map((task) => String(task['taskArn'])),
          token,
          100,
        );
        return { taskArns, nextToken };
      },
      DescribeTasks: ({ tasks }) => ({
        tasks: state.tasks.filter((task) =>
          (tasks as string[]).includes(String(task['taskArn']).slice(-32)),
        ),
      }),
      DescribeTaskDefinition() {
        const options = { 'awslogs-group': 'api', 'awslogs-stream-prefix': 'ecs' };
        const logConfiguration = { logDriver: 'awslogs', options };
        const container = {
          name: 'api',
          image: 'example.com/api:1',
          environment: state.environment,
          logConfiguration,
        };
        return {
          taskDefinition: {
            taskDefinitionArn: DEFINITION,
            cpu: '256',
            memory: '512',
            containerDefinitions: [container],
          },
        };
      },
    },
    logs: {
      // The first page is empty, as it can be on AWS.
      GetLogEvents: ({ nextToken }) => ({
        events: nextToken ? [{ timestamp: start * 1000, message: state.output }] : [],
        nextBackwardToken: 'b/1',
      }),
    },
  };
  const calls: { readonly operation: string; readonly input: JsonObject }[] = [];
  const recording = Object.entries(handlers).map(([service, operations]) => [
    service,
    Object.fromEntries(
      Object.entries(operations).map(([operation, handle]): [string, OperationHandler] => [
        operation,
        (input, request) => {
          calls.push({ operation, input });
          return state.intercept(operation, input) ?? handle(input, request);
        },
      ]),
    ),
  ]);
  const server = await startServer({ handlers: Object.fromEntries(recording), port: 0 });
  t.after(() => server.close());
  return {
    state,
    request: { stack: 'web', region: 'eu-west-1', endpointUrl: server.url, pollIntervalMs: 1 },
    listInputs: (name: string) =>
      calls.filter(({ operation }) => operation === name).map(({ input }) => input),
  };
}
