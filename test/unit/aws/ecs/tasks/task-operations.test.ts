import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LOCAL_RULES, registerInstances } from '../../../../../src/aws/ecs/index.ts';
import { createWorkloadSpec } from '../../../../../src/aws/ecs/tasks/workload-spec.ts';
import { assertDefined, HOUR_MS, type JsonObject } from '../../../../../src/base/common/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcsApi,
  getEcsContext,
  getEcsState,
  type Images,
  register,
} from '../../../../support/ecs-world.ts';

const NETWORK = { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } };
const RUN = { taskDefinition: 'job', launchType: 'FARGATE', networkConfiguration: NETWORK };

/** A cluster `default` and a Fargate task definition `job`. */
function withJob(images: Images = {}, more: JsonObject = {}) {
  const world = createEcsWorld(images);
  const api = getEcsApi(world);
  api.createCluster({});
  register(world, 'job:1', { family: 'job', ...more });
  return { world, api };
}

function getTasks(response: JsonObject): JsonObject[] {
  assert(Array.isArray(response['tasks']));
  return response['tasks'] as JsonObject[];
}

function runTask(api: ReturnType<typeof getEcsApi>, more: JsonObject = {}): string {
  const [task] = getTasks(api.runTask({ ...RUN, ...more }));
  return String(task?.['taskArn']);
}

function describeTask(
  api: ReturnType<typeof getEcsApi>,
  task: string,
  ...include: string[]
): JsonObject {
  return assertDefined(
    getTasks(api.describeTasks({ tasks: [task], include }))[0],
    'the task exists',
  );
}

test('RunTask returns PENDING tasks in the group of their family', () => {
  const { api } = withJob();
  const { tasks, failures } = api.runTask({ ...RUN, count: 2, startedBy: 'me' });
  assert.deepEqual(failures, []);
  assert.equal((tasks as JsonObject[]).length, 2);
  const { lastStatus, desiredStatus, group, startedBy, launchType, containers } =
    (tasks as JsonObject[])[0] ?? {};
  assert.deepEqual(
    [lastStatus, desiredStatus, group, startedBy, launchType],
    ['PENDING', 'RUNNING', 'family:job', 'me', 'FARGATE'],
  );
  assert.match(JSON.stringify(containers), /"name":"app".*"lastStatus":"PENDING"/);
});

test('6.6: a running standalone task reports createdAt and startedAt', () => {
  const { world, api } = withJob();
  const task = runTask(api);
  advanceTime(world, 60_000);
  const { lastStatus, createdAt, startedAt, stoppedAt, healthStatus } = describeTask(api, task);
  assert.deepEqual([lastStatus, createdAt, stoppedAt], ['RUNNING', 946_684_800, undefined]);
  assert(Number(startedAt) >= 946_684_800);
  assert.equal(healthStatus, 'UNKNOWN'); // 6.33
});

test('6.7, 6.16: a standalone task that exits with 0 is STOPPED, recorded once, and not restarted', () => {
  const { world, api } = withJob({ 'job:1': { exits: { afterMs: 5_000, code: 0 } } });
  const task = runTask(api);
  advanceTime(world, 120_000);
  const { lastStatus, desiredStatus, stopCode, stoppedReason, containers } = describeTask(
    api,
    task,
  );
  assert.deepEqual(
    [lastStatus, desiredStatus, stopCode, stoppedReason],
    ['STOPPED', 'STOPPED', 'EssentialContainerExited', 'Essential container in task exited'],
  );
  const [container] = containers as JsonObject[];
  assert.deepEqual([container?.['exitCode'], container?.['reason']], [0, undefined]); // 6.15
  assert.deepEqual(api.listTasks({})['taskArns'], []);
  assert.deepEqual(api.listTasks({ desiredStatus: 'STOPPED' })['taskArns'], [task]);
  const stops = world.record.entries.filter(({ type }) => type === 'ecs-task-stopped');
  assert.equal(stops.length, 1);
});

test('6.50: a standalone task with a missing image fails to start, and its container has the reason', () => {
  const { world, api } = withJob({ 'job:1': { pull: ['not-found'] } });
  const task = runTask(api);
  advanceTime(world, 60_000);
  const { stopCode, stoppedReason, startedAt, containers } = describeTask(api, task);
  assert.deepEqual([stopCode, startedAt], ['TaskFailedToStart', undefined]);
  assert.match(String(stoppedReason), /^CannotPullContainerError: /);
  assert.equal((containers as JsonObject[])[0]?.['reason'], stoppedReason);
});

test('6.5: a stopped task can be described for an hour', () => {
  const { world, api } = withJob({ 'job:1': { exits: { afterMs: 0, code: 1 } } });
  const task = runTask(api);
  advanceTime(world, 60_000);
  advanceTime(world, HOUR_MS - 120_000);
  assert.equal(describeTask(api, task)['lastStatus'], 'STOPPED');
  advanceTime(world, 120_000);
  const { tasks, failures } = api.describeTasks({ tasks: [task] });
  assert.deepEqual([tasks, failures], [[], [{ arn: task, reason: 'MISSING' }]]);
  runTask(api);
  advanceTime(world, 60_000);
  assert.equal(
    Object.keys(getEcsState(world).stoppedTasks).length,
    1,
    'the expired task is removed',
  );
});

test('6.52: StopTask returns the task and stops it with the given reason', () => {
  const { world, api } = withJob();
  const task = runTask(api);
  advanceTime(world, 60_000);
  const payload = api.stopTask({ task, reason: 'enough' })['task'] as JsonObject;
  assert.deepEqual(
    [
      payload['lastStatus'],
      payload['desiredStatus'],
      payload['stopCode'],
      payload['stoppedReason'],
    ],
    ['RUNNING', 'STOPPED', 'UserInitiated', 'enough'],
  );
  advanceTime(world, 120_000);
  const { lastStatus, stoppedReason, stoppingAt } = describeTask(api, task);
  assert.deepEqual([lastStatus, stoppedReason], ['STOPPED', 'enough']);
  assert.equal(typeof stoppingAt, 'number');
  assert.equal((api.stopTask({ task })['task'] as JsonObject)['lastStatus'], 'STOPPED');
});

test('StopTask stops a task that the runtime has not received yet', () => {
  const { world, api } = withJob();
  const task = runTask(api);
  api.stopTask({ task });
  advanceTime(world, 60_000);
  const { lastStatus, stopCode } = describeTask(api, task);
  assert.deepEqual([lastStatus, stopCode], ['STOPPED', 'UserInitiated']);
});

test('6.35: a failing health check does not stop a standalone task', () => {
  const healthCheck = { command: ['CMD', 'true'], interval: 5, retries: 1 };
  const { world, api } = withJob(
    { 'job:1': { healthcheck: 'fail' } },
    { containerDefinitions: [{ name: 'app', image: 'job:1', healthCheck }] },
  );
  const task = runTask(api);
  advanceTime(world, 300_000);
  const { lastStatus, desiredStatus } = describeTask(api, task);
  assert.deepEqual([lastStatus, desiredStatus], ['RUNNING', 'RUNNING']);
  assert.equal(describeTask(api, task)['healthStatus'], 'UNHEALTHY'); // 6.34
});

const INVALID_REQUESTS: readonly { readonly more: JsonObject; readonly expected: RegExp }[] = [
  {
    more: { count: 11 },
    expected: /^InvalidParameterException: Tasks count should be between 1 and 10/,
  },
  { more: { count: 0 }, expected: /^InvalidParameterException: Tasks count/ },
  { more: { taskDefinition: 'none' }, expected: /^ClientException: TaskDefinition not found\.$/ }, // 1.76
  {
    more: { taskDefinition: 'job:1' },
    expected: /^InvalidParameterException: TaskDefinition is inactive$/,
  },
  {
    more: { networkConfiguration: null }, // 1.27
    expected: /^InvalidParameterException: Network Configuration must be provided/,
  },
  {
    more: { capacityProviderStrategy: [{ capacityProvider: 'FARGATE', weight: 1 }] }, // 1.30
    expected: /^InvalidParameterException: You may choose a capacity provider or a launch type/,
  },
  {
    more: { overrides: { containerOverrides: [{ name: 'other' }] } },
    expected: /Override for container named other is not a container in the TaskDefinition\.$/,
  },
  {
    more: { tags: [{ key: 'aws:x', value: '1' }] },
    expected: /^InvalidParameterException: Tag key must not/,
  },
];

for (const { more, expected } of INVALID_REQUESTS) {
  test(`RunTask with ${JSON.stringify(more)}: ${String(expected)}`, () => {
    const { world, api } = withJob();
    register(world, 'job:2', { family: 'job' });
    api.deregisterTaskDefinition({ taskDefinition: 'job:1' });
    assert.match(
      catchEcsError(() => api.runTask({ ...RUN, ...more })),
      expected,
    );
    assert.deepEqual(api.listTasks({})['taskArns'], []);
  });
}

test("1.89: RunTask distributes tasks over the cluster's capacity providers and reports capacityProviderName", () => {
  const { api } = withJob();
  const { launchType: _, ...request } = RUN;
  const capacityProviderStrategy = [
    { capacityProvider: 'FARGATE', weight: 1, base: 1 },
    { capacityProvider: 'FARGATE_SPOT', weight: 1 },
  ];
  const payload = { ...request, capacityProviderStrategy, count: 3 };
  assert.match(
    catchEcsError(() => api.runTask(payload)),
    /^InvalidParameterException: .* not associated with the cluster/,
  );
  api.putClusterCapacityProviders({ capacityProviders: ['FARGATE', 'FARGATE_SPOT'] });
  const tasks = getTasks(api.runTask(payload));
  assert.deepEqual(
    tasks.map(({ capacityProviderName, launchType }) => [capacityProviderName, launchType]),
    [
      ['FARGATE', 'FARGATE'],
      ['FARGATE', 'FARGATE'],
      ['FARGATE_SPOT', 'FARGATE'],
    ],
  );
});

test('RunTask with a repeated client token returns the original task', () => {
  const { api } = withJob();
  const task = runTask(api, { clientToken: 'once' });
  assert.equal(runTask(api, { clientToken: 'once' }), task);
  assert.notEqual(runTask(api, { clientToken: 'again' }), task);
});

test('overrides change the command, environment and sizes of a container', () => {
  const environment = [
    { name: 'A', value: '1' },
    { name: 'B', value: '1' },
  ];
  const { world, api } = withJob(
    {},
    { containerDefinitions: [{ name: 'app', image: 'job:1', command: ['serve'], environment }] },
  );
  const override = {
    name: 'app',
    command: ['migrate'],
    environment: [{ name: 'B', value: '2' }],
    cpu: 128,
    memory: 256,
  };
  runTask(api, { overrides: { containerOverrides: [override], memory: '1024' } });
  const context = getEcsContext(world);
  const [task] = Object.values(context.state.tasks);
  const spec = createWorkloadSpec(context, assertDefined(task, 'the task exists'), LOCAL_RULES);
  const [app] = spec.containers;
  assert.deepEqual(
    [app?.command, app?.environment, app?.cpuUnits, app?.memoryMebibytes],
    [
      ['migrate'],
      [
        { name: 'A', value: '1' },
        { name: 'B', value: '2' },
      ],
      128,
      256,
    ],
  );
  assert.deepEqual([spec.memoryMebibytes, spec.cpuUnits], [1_024, 256]);
});

test('6.63: StartTask reports an unknown container instance as MISSING', () => {
  const { api } = withJob({}, { networkMode: 'bridge', requiresCompatibilities: ['EC2'] });
  const { tasks, failures } = api.startTask({ taskDefinition: 'job', containerInstances: ['i1'] });
  assert.deepEqual(
    [tasks, failures],
    [[], [{ arn: 'arn:aws:ecs:us-east-1:000000000000:container-instance/i1', reason: 'MISSING' }]],
  );
});

test("2.3, 6.3: service tasks have the service's group, and ListTasks filters by service, family and launch type", () => {
  const { world, api } = withJob();
  register(world, 'web:1');
  createWeb(world, { desiredCount: 2 });
  const job = runTask(api);
  advanceTime(world, 60_000);
  const arns = (request: JsonObject) => api.listTasks(request)['taskArns'] as string[];
  assert.equal(arns({}).length, 3);
  assert.deepEqual(arns({ family: 'job' }), [job]);
  const [web = ''] = arns({ serviceName: 'web', launchType: 'FARGATE' });
  assert.equal(arns({ serviceName: 'web' }).length, 2);
  assert.deepEqual(arns({ launchType: 'EC2' }), []);
  assert.equal(describeTask(api, web)['group'], 'service:web');
  assert.match(String(describeTask(api, web)['startedBy']), /^ecs-svc\/\d+$/);
  const error = catchEcsError(() => api.listTasks({ serviceName: 'none' }));
  assert.equal(error, 'ServiceNotFoundException: Service not found.');
});

test('1.8: DescribeTasks reports an unknown task as MISSING, and StopTask rejects it', () => {
  const { api } = withJob();
  const arn = 'arn:aws:ecs:us-east-1:000000000000:task/none';
  assert.deepEqual(api.describeTasks({ tasks: ['none'] }), {
    tasks: [],
    failures: [{ arn, reason: 'MISSING' }],
  });
  const error = 'InvalidParameterException: The referenced task was not found.';
  assert.equal(
    catchEcsError(() => api.stopTask({ task: 'none' })),
    error,
  );
});

test('RunTask overrides apply to placement, and their resources are released when the task stops', () => {
  const world = createEcsWorld();
  const api = getEcsApi(world);
  api.createCluster({});
  registerInstances(getEcsContext(world), 'default', [{ cpuUnits: 1_024, memoryMebibytes: 1_000 }]);
  const app = { name: 'app', image: 'job:1', memory: 300 };
  api.registerTaskDefinition({ family: 'job', containerDefinitions: [app] });
  const [instance] = getEcsState(world).instances['default'] ?? [];
  const run = (overrides: JsonObject) => api.runTask({ taskDefinition: 'job', overrides });
  const { tasks } = run({ containerOverrides: [{ name: 'app', memory: 700 }] });
  assert.equal(instance?.remaining.memoryMebibytes, 300);
  const { failures } = run({ memory: '400' });
  assert.equal((failures as JsonObject[])[0]?.['reason'], 'RESOURCE:MEMORY');
  advanceTime(world, 0);
  const [{ taskArn = '' } = {}] = tasks as JsonObject[];
  api.stopTask({ task: taskArn });
  advanceTime(world, 0);
  assert.equal(instance?.remaining.memoryMebibytes, 1_000);
});

test('ListTagsForResource rejects a stopped task', () => {
  const { world, api } = withJob();
  const resourceArn = runTask(api, { tags: [{ key: 'a', value: '1' }] });
  assert.deepEqual(api.listTagsForResource({ resourceArn }), { tags: [{ key: 'a', value: '1' }] });
  api.stopTask({ task: resourceArn });
  advanceTime(world, 0);
  assert.equal(
    catchEcsError(() => api.listTagsForResource({ resourceArn })),
    'InvalidParameterException: The specified task is stopped. Specify a running task and try again.',
  );
});

test('a Fargate task reports its platformFamily', () => {
  const { api } = withJob();
  assert.equal(describeTask(api, runTask(api))['platformFamily'], 'Linux');
  const operatingSystemFamily = 'WINDOWS_SERVER_2022_CORE';
  const windows = withJob(
    {},
    {
      cpu: '1024',
      memory: '2048',
      runtimePlatform: { operatingSystemFamily },
    },
  );
  assert.equal(
    describeTask(windows.api, runTask(windows.api))['platformFamily'],
    operatingSystemFamily,
  );
});
