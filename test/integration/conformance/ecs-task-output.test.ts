/** What tasks write with the `awslogs` driver. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { switchToAwsTiming } from '../../../src/aws/ecs/index.ts';
import { type JsonObject, MINUTE_MS } from '../../../src/base/common/index.ts';
import { parseScenario } from '../../../src/input/scenario/index.ts';
import { assertMembers, ECS_ARN, ON_FARGATE, pluck } from '../../support/service-account.ts';
import { openSteppedAccount } from '../../support/stepped-account.ts';

const toStream = ({ taskArn }: JsonObject) => `job/app/${String(taskArn).split('/').at(-1)}`;

/** @param images - The behavior of each image, as in a scenario */
async function openAccount(images: object) {
  const account = openSteppedAccount(parseScenario(JSON.stringify({ images }), 'scenario.json'));
  const ecs = (operation: string, input: JsonObject = {}) => account.call('ecs', operation, input);
  const logs = (operation: string, input: JsonObject = {}) =>
    account.call('logs', operation, { logGroupName: 'jobs', ...input });
  await ecs('CreateCluster');
  await logs('CreateLogGroup');
  const wait = (minutes = 4) => account.advance(minutes * MINUTE_MS);
  const describe = async (task: JsonObject) =>
    (await ecs('DescribeTasks', { tasks: [String(task['taskArn'])] })).tasks[0];
  const register = (
    image: string,
    container: JsonObject = {},
    more: JsonObject = {},
    task: JsonObject = {},
  ) => {
    const options = {
      'awslogs-group': 'jobs',
      'awslogs-region': 'us-east-1',
      'awslogs-stream-prefix': 'job',
      ...more,
    };
    const logConfiguration = { logDriver: 'awslogs', options };
    const containerDefinitions = [{ name: 'app', image, logConfiguration, ...container }];
    return ecs('RegisterTaskDefinition', {
      family: 'web',
      requiresCompatibilities: ['FARGATE'],
      networkMode: 'awsvpc',
      cpu: '256',
      memory: '512',
      ...task,
      executionRoleArn: 'arn:aws:iam::123456789012:role/execution',
      containerDefinitions: JSON.parse(
        JSON.stringify(containerDefinitions, (_, v) => v ?? undefined),
      ),
    });
  };
  return {
    ecs,
    logs,
    wait,
    describe,
    register,
    async run(input: JsonObject = {}) {
      const { tasks } = await ecs('RunTask', { taskDefinition: 'web', ...ON_FARGATE, ...input });
      await wait();
      return describe(tasks[0]);
    },
    async createService(input: JsonObject = {}) {
      const service = { serviceName: 'web', taskDefinition: 'web', desiredCount: 1 };
      await ecs('CreateService', { ...service, ...ON_FARGATE, ...input });
      for (const entry of Object.values(account.world.accounts)) switchToAwsTiming(entry.ecs);
      await wait();
    },
    describeService: async () => (await ecs('DescribeServices', { services: ['web'] })).services[0],
    async listTasks(filter: JsonObject) {
      const { taskArns } = await ecs('ListTasks', filter);
      return Promise.all(taskArns.map((taskArn: string) => describe({ taskArn })));
    },
    async read(task: JsonObject) {
      const input = { logStreamName: toStream(task), startFromHead: true };
      return pluck((await logs('GetLogEvents', input)).events, 'message');
    },
  };
}

test('a revision that fails its health check is retried and rolled back (ecs__logs/svcreplace_deployment_whose_container_never_passes_its_healthcheck_is_rejected_and_rolled_back)', async () => {
  const { ecs, register, createService, describeService, listTasks, read, wait } =
    await openAccount({ old: { output: 'old' }, new: { output: 'new', healthcheck: 'fail' } });
  const healthCheck = { command: ['CMD', 'check'], interval: 5, retries: 1 };
  const taskDefinition = `${ECS_ARN}:task-definition/web:1`;
  const expectOldRevision = async () => {
    const service = await describeService();
    assertMembers(service, { taskDefinition, desiredCount: 1 });
    assertMembers(service.deployments[0], {
      taskDefinition,
      status: 'PRIMARY',
      rolloutState: 'COMPLETED',
    });
    const [task, ...others] = await listTasks({ serviceName: 'web' });
    assertMembers(task, { taskDefinitionArn: taskDefinition, healthStatus: 'HEALTHY' });
    assert.deepEqual([task.lastStatus, await read(task), others], ['RUNNING', ['old'], []]);
  };
  await register('old', { healthCheck });
  const deploymentCircuitBreaker = { enable: true, rollback: true };
  await createService({ deploymentConfiguration: { deploymentCircuitBreaker } });
  await expectOldRevision();
  await register('new', { healthCheck });
  await ecs('UpdateService', { service: 'web', taskDefinition: 'web:2' });
  let failed: JsonObject | undefined;
  for (let step = 0; step < 180 && failed === undefined; step += 1) {
    await wait(1 / 12);
    failed = (await describeService()).deployments.find(
      (d: JsonObject) => d['rolloutState'] === 'FAILED',
    );
  }
  assert(Number(failed?.['failedTasks']) >= 1);
  await wait(8);
  const attempts = await listTasks({ serviceName: 'web', desiredStatus: 'STOPPED' });
  assert(attempts.length >= 2);
  assert.match(attempts[0].stoppedReason, /health check/);
  assert.deepEqual(await read(attempts[0]), ['new']);
  await expectOldRevision();
});

test('a stopped task is replaced only if a service owns it (ecs__logs/svcreplace_stopped_standalone_task_is_never_relaunched_while_a_service_managed_one_is_replaced)', async () => {
  const account = await openAccount({ web: { output: 'up', stops: { code: 12 } } });
  const { ecs, describe, listTasks, read } = account;
  await account.register('web');
  await account.createService();
  const [owned] = await listTasks({ serviceName: 'web' });
  const standalone = await account.run({ startedBy: 'operator' });
  assert.deepEqual(pluck([owned, standalone], 'group'), ['service:web', 'family:web']);
  for (const { taskArn } of [owned, standalone])
    await ecs('StopTask', { task: taskArn, reason: 'drill' });
  await account.wait();
  for (const task of await Promise.all([owned, standalone].map(describe))) {
    assertMembers(task, {
      lastStatus: 'STOPPED',
      stopCode: 'UserInitiated',
      stoppedReason: 'drill',
    });
    assert.deepEqual([task.containers[0].exitCode, await read(task)], [12, ['up']]);
  }
  const [replacement, ...others] = await listTasks({});
  assertMembers(replacement, { lastStatus: 'RUNNING', startedBy: owned.startedBy });
  assert.deepEqual([await read(replacement), others], [['up'], []]);
  const list = async (desiredStatus: string) =>
    pluck(await listTasks({ startedBy: 'operator', desiredStatus }), 'taskArn');
  assert.deepEqual([await list('RUNNING'), await list('STOPPED')], [[], [standalone.taskArn]]);
  assertMembers(await account.describeService(), { desiredCount: 1, runningCount: 1 });
});

test('only a container that started with the driver writes events (ecs__logs/log_workload_producers_failed_start_delivers_no_log_events_unlike_an_unlogged_run)', async () => {
  const { logs, register, run, read } = await openAccount({
    gone: { pull: 'not-found', output: 'never' },
    quiet: { exits: { code: 0 }, output: 'unlogged' },
    fails: { exits: { code: 5 }, output: 'logged' },
  });
  const tasks = [];
  for (const image of ['gone', 'quiet', 'fails']) {
    await register(image, image === 'quiet' ? { logConfiguration: null } : {});
    tasks.push(await run());
  }
  assert.deepEqual(
    tasks.map((task) => [task.stopCode, task.containers[0].exitCode, 'startedAt' in task]),
    [
      ['TaskFailedToStart', undefined, false],
      ['EssentialContainerExited', 0, true],
      ['EssentialContainerExited', 5, true],
    ],
  );
  assert.match(tasks[0].stoppedReason, /^CannotPullContainerError:/);
  assert.deepEqual(await read(tasks[2]), ['logged']);
  const { logStreams } = await logs('DescribeLogStreams');
  assert.deepEqual(pluck(logStreams, 'logStreamName'), [toStream(tasks[2])]);
  assert.deepEqual((await logs('FilterLogEvents', { filterPattern: '"unlogged"' })).events, []);
});

test('each task has a stream with its own ARN (ecs__logs/log_workload_producers_awslogs_stream_addresses_exactly_its_own_task)', async () => {
  const { logs, register, run } = await openAccount({});
  await register('web');
  for (const name of [await run(), await run()].map(toStream)) {
    const { logStreams } = await logs('DescribeLogStreams', { logStreamNamePrefix: name });
    assert.deepEqual(pluck(logStreams, 'arn'), [
      `arn:aws:logs:us-east-1:123456789012:log-group:jobs:log-stream:${name}`,
    ]);
  }
});

test('a task runs on the architecture of its definition (ecs__logs/ecs_runtime_platform_arm64_task_reports_aarch64_to_its_own_process)', async () => {
  const toImage = (name: string) => ({ platforms: [`linux/${name}`], exits: { code: 0 } });
  const { register, run } = await openAccount({ arm: toImage('arm64'), x86: toImage('amd64') });
  for (const [image, cpuArchitecture, exitCode] of [
    ['arm', 'ARM64', 0],
    ['x86', 'X86_64', 0],
    ['x86', 'ARM64', 1],
  ] as const) {
    const runtimePlatform = { cpuArchitecture, operatingSystemFamily: 'LINUX' };
    const { taskDefinition } = await register(image, {}, {}, { runtimePlatform });
    assert.deepEqual(taskDefinition.runtimePlatform, runtimePlatform);
    assert.equal((await run()).containers[0].exitCode, exitCode);
  }
});

test('6.153 the interface of a task has a MAC address (ec2__ecs/awsvpc_task_eni_matches_the_ec2_view_and_is_released_on_stop)', async () => {
  const { register, run } = await openAccount({});
  await register('web');
  const [{ status, details }] = (await run()).attachments;
  const { macAddress, ...others } = Object.fromEntries(details.map(Object.values));
  assert.match(macAddress, /^[\da-f]{2}(:[\da-f]{2}){5}$/);
  assert.deepEqual(
    [status, ...Object.keys(others)],
    ['ATTACHED', 'subnetId', 'networkInterfaceId', 'privateIPv4Address'],
  );
});

const MAX_EVENT_BYTES = 262_118;
const LINES = [
  '2031-02-03 04:05:06 begin',
  ' one',
  ' at 2031-02-03 04:05:07',
  '2031-02-03 04:05:08 end',
  ' two',
];
const [FIRST, SECOND, THIRD, FOURTH, FIFTH] = LINES;

/** The source, the options of the driver, the container's output, and the events. */
const FRAMINGS: [string, JsonObject, string[], unknown[]][] = [
  [
    'log_workload_producers_awslogs_one_event_per_line_verbatim',
    {},
    [' a\tb ', '', 'größer 語', 'return\r'],
    [' a\tb ', 'größer 語', 'return\r'],
  ],
  [
    'awslogs_multiline_pattern_folds_continuation_lines_into_one_event',
    { 'awslogs-multiline-pattern': '^2031' },
    LINES,
    [`${FIRST}\n${SECOND}\n${THIRD}`, `${FOURTH}\n${FIFTH}`],
  ],
  [
    'awslogs_datetime_format_starts_an_event_at_any_line_containing_a_timestamp',
    { 'awslogs-datetime-format': '%Y-%m-%d %H:%M:%S' },
    LINES,
    [`${FIRST}\n${SECOND}`, THIRD, `${FOURTH}\n${FIFTH}`],
  ],
  [
    'log_workload_producers_awslogs_long_line_split_at_event_size_limit',
    {},
    ['a'.repeat(MAX_EVENT_BYTES), 'b'.repeat(MAX_EVENT_BYTES + 1)],
    ['a'.repeat(MAX_EVENT_BYTES), 'b'.repeat(MAX_EVENT_BYTES), 'b'],
  ],
];

test('a pattern that only Go can read leaves the lines apart, and a split keeps characters whole', async () => {
  const output = ['a', `b${'é'.repeat(MAX_EVENT_BYTES / 2)}`];
  const { register, run, read } = await openAccount({ job: { output } });
  await register('job', {}, { 'awslogs-multiline-pattern': '(?P<level>a)' });
  assert.deepEqual(await read(await run()), ['a', output[1]?.slice(0, -1), 'é']);
});

for (const [source, options, output, events] of FRAMINGS) {
  test(`the driver divides the output into events (ecs__logs/${source})`, async () => {
    const { register, run, read } = await openAccount({ job: { output, exits: { code: 0 } } });
    await register('job', {}, options);
    assert.deepEqual(await read(await run()), events);
  });
}
