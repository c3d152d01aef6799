import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEcs, registerInstances, type Timing } from '../../../../src/aws/ecs/index.ts';
import {
  assertDefined,
  type JsonObject,
  type ServiceArn,
} from '../../../../src/base/common/index.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  getEcsApi,
  getEcsContext,
  getEcsState,
  getPrimary,
  getServiceState,
  listEventTexts,
  listServiceTasks,
  percents,
} from '../../../support/ecs-world.ts';

// Container instances that drain (7.18) and that are deregistered (7.19), with services on them.

const MEMORY = 256; // MiB per task

interface ServiceOptions {
  /** The number of tasks that fit in the memory of each instance. */
  readonly capacity: readonly number[];
  readonly service?: JsonObject;
  readonly timing?: Timing;
}

/** Creates the service `web` in the cluster `main` and waits for a steady state. */
function createSteadyService({ capacity, service = {}, timing = 'local' }: ServiceOptions) {
  const world = createEcsWorld();
  const ecs = createEcs(getEcsContext(world, timing));
  ecs.api.createCluster({ clusterName: 'main' });
  addInstances(world, capacity);
  const app = { name: 'app', image: 'web:1', memory: MEMORY };
  ecs.api.registerTaskDefinition({ family: 'web', containerDefinitions: [app] });
  const arn = create(world, 'web', { desiredCount: 2, ...service }, timing);
  advanceTime(world, 120_000);
  return { world, service: arn };
}

function addInstances(world: World, capacity: readonly number[]): void {
  registerInstances(
    getEcsContext(world),
    'main',
    capacity.map((tasks) => ({ cpuUnits: 4_096, memoryMebibytes: tasks * MEMORY })),
  );
}

function create(
  world: World,
  serviceName: string,
  more: JsonObject,
  timing: Timing = 'local',
): ServiceArn {
  const request = {
    cluster: 'main',
    serviceName,
    taskDefinition: 'web',
    launchType: 'EC2',
    ...more,
  };
  return createEcs(getEcsContext(world, timing)).createService(request).service;
}

function getInstanceId(world: World, index: number): string {
  return assertDefined(getEcsState(world).instances['main']?.[index], 'the instance exists').id;
}

function setStatus(world: World, index: number, status: string): JsonObject {
  const containerInstances = [getInstanceId(world, index)];
  return getEcsApi(world).updateContainerInstancesState({
    cluster: 'main',
    containerInstances,
    status,
  });
}

/** The service's task count on each instance, excluding stopping tasks, such as `2 0`. */
function formatTaskCounts(world: World, service: ServiceArn): string {
  const tasks = listServiceTasks(world, service).filter(({ phase }) => phase !== 'stopping');
  const on = (id: string) => tasks.filter(({ placement }) => placement.instance === id).length;
  return (getEcsState(world).instances['main'] ?? []).map(({ id }) => on(id)).join(' ');
}

const drainingCases: readonly {
  readonly when: string;
  readonly capacity: readonly number[];
  readonly service?: JsonObject;
  readonly before: string;
  readonly maxConcurrent: string;
  readonly after: string;
}[] = [
  {
    when: 'at 200/100 percent, replacements start before the draining tasks stop',
    capacity: [4, 4],
    before: '1 1',
    maxConcurrent: '1 2',
    after: '0 2',
  },
  {
    when: 'at 100/50 percent, half of the tasks stop before replacements start',
    capacity: [4, 4],
    service: { desiredCount: 4, deploymentConfiguration: percents(100, 50) },
    before: '2 2',
    maxConcurrent: '0 4',
    after: '0 4',
  },
  {
    when: 'at 100/100 percent, no task leaves the DRAINING instance',
    capacity: [4, 4],
    service: { deploymentConfiguration: percents(100, 100) },
    before: '1 1',
    maxConcurrent: '1 1',
    after: '1 1',
  },
  {
    when: 'without capacity elsewhere, tasks stay on the DRAINING instance',
    capacity: [1, 1],
    before: '1 1',
    maxConcurrent: '1 1',
    after: '1 1',
  },
];

for (const { when, capacity, service, before, maxConcurrent, after } of drainingCases) {
  test(`7.18 REPLICA: ${when}`, () => {
    const { world, service: arn } = createSteadyService({ capacity, ...(service && { service }) });
    assert.equal(formatTaskCounts(world, arn), before);
    setStatus(world, 0, 'DRAINING');
    advanceTime(world, 0);
    assert.equal(formatTaskCounts(world, arn), maxConcurrent);
    advanceTime(world, 120_000);
    assert.equal(formatTaskCounts(world, arn), after);
    const { deployments, desiredCount } = getServiceState(world, arn);
    assert.equal(deployments.length, 1, 'draining does not start a deployment');
    const tasks = listServiceTasks(world, arn).length;
    assert.equal(tasks, desiredCount);
  });
}

test('7.18: a service reaches a new steady state after its tasks leave a DRAINING instance', () => {
  const { world, service } = createSteadyService({ capacity: [4, 4] });
  const edges = getServiceState(world, service).steadyEdges;
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 0);
  assert.equal(getServiceState(world, service).steady, false);
  advanceTime(world, 120_000);
  assert.equal(getServiceState(world, service).steady, true);
  assert.equal(getServiceState(world, service).steadyEdges, edges + 1);
  assert.equal(getPrimary(world, service).failedTasks, 0);
});

test('7.18: without capacity for replacements, the service reports a placement failure', () => {
  const { world, service } = createSteadyService({ capacity: [1, 1] });
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 0);
  assert.match(listEventTexts(world, service).at(-1) ?? '', /has insufficient memory available/);
  addInstances(world, [1]);
  advanceTime(world, 120_000);
  assert.equal(formatTaskCounts(world, service), '0 1 1');
});

test('7.18: tasks that are not yet RUNNING stop immediately on a DRAINING instance', () => {
  const { world, service } = createSteadyService({ capacity: [4, 4], timing: 'aws' });
  getEcsApi(world).updateService({ cluster: 'main', service: 'web', desiredCount: 4 });
  advanceTime(world, 0);
  assert.equal(formatTaskCounts(world, service), '2 2');
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 0);
  // One of the instance's two tasks was RUNNING. It stays until its replacement is healthy.
  assert.equal(formatTaskCounts(world, service), '1 4');
  advanceTime(world, 120_000);
  assert.equal(formatTaskCounts(world, service), '0 4');
});

test('7.18: an instance that returns to ACTIVE keeps its tasks', () => {
  const { world, service } = createSteadyService({
    capacity: [2, 2],
    service: { desiredCount: 4 },
  });
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 60_000);
  assert.equal(formatTaskCounts(world, service), '2 2');
  setStatus(world, 0, 'ACTIVE');
  advanceTime(world, 60_000);
  assert.equal(formatTaskCounts(world, service), '2 2');
  assert.equal(getServiceState(world, service).steady, true);
  getEcsApi(world).updateService({ cluster: 'main', service: 'web', desiredCount: 1 });
  advanceTime(world, 60_000);
  assert.equal(listServiceTasks(world, service).length, 1);
  const { counts, leaving } = getPrimary(world, service);
  assert.deepEqual([counts.counting, leaving?.counts.counting], [1, 0]);
});

test('7.18: a DRAINING instance keeps its standalone tasks and rejects new ones', () => {
  const { world } = createSteadyService({ capacity: [4], service: { desiredCount: 0 } });
  const api = getEcsApi(world);
  const input = { cluster: 'main', taskDefinition: 'web' };
  const { tasks } = api.runTask(input);
  advanceTime(world, 0);
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 120_000);
  const [{ taskArn = '' } = {}] = tasks as JsonObject[];
  const described = api.describeTasks({ cluster: 'main', tasks: [taskArn] });
  assert.equal((described['tasks'] as JsonObject[])[0]?.['lastStatus'], 'RUNNING');
  const containerInstances = [getInstanceId(world, 0)];
  const { failures } = api.startTask({ ...input, containerInstances });
  assert.equal((failures as JsonObject[])[0]?.['reason'], 'DRAINING');
});

test('7.18 DAEMON: daemon tasks leave a DRAINING instance after the replica tasks', () => {
  const { world, service } = createSteadyService({ capacity: [4, 4] });
  const daemon = create(world, 'log', { schedulingStrategy: 'DAEMON' });
  const second = create(world, 'metrics', { schedulingStrategy: 'DAEMON' });
  getEcsApi(world).runTask({ cluster: 'main', taskDefinition: 'web' });
  advanceTime(world, 60_000);
  assert.equal(formatTaskCounts(world, daemon), '1 1');
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 0);
  assert.deepEqual(
    [formatTaskCounts(world, service), formatTaskCounts(world, daemon)],
    ['1 2', '1 1'],
  );
  assert.equal(getServiceState(world, daemon).desiredCount, 1);
  advanceTime(world, 60_000);
  assert.deepEqual(
    [formatTaskCounts(world, service), formatTaskCounts(world, daemon)],
    ['0 2', '0 1'],
  );
  assert.equal(formatTaskCounts(world, second), '0 1', 'daemons do not wait for each other');
  assert.equal(getServiceState(world, daemon).steady, true);
});

test('7.18, 8.33: a task set is STABILIZING while it has a task on a DRAINING instance', () => {
  const { world } = createSteadyService({ capacity: [2, 2], service: { desiredCount: 0 } });
  const input = { cluster: 'main', service: 'sets' };
  create(world, 'sets', {
    desiredCount: 2,
    deploymentController: { type: 'EXTERNAL' },
    taskDefinition: null,
  });
  const api = getEcsApi(world);
  api.createTaskSet({ ...input, taskDefinition: 'web', launchType: 'EC2', scale: { value: 100 } });
  const stability = () => {
    const { taskSets } = api.describeTaskSets(input);
    return (taskSets as JsonObject[])[0]?.['stabilityStatus'];
  };
  advanceTime(world, 60_000);
  assert.equal(stability(), 'STEADY_STATE');
  setStatus(world, 0, 'DRAINING');
  advanceTime(world, 0);
  assert.equal(stability(), 'STABILIZING');
  advanceTime(world, 60_000);
  assert.equal(stability(), 'STEADY_STATE');
  assert.equal(getEcsState(world).instances['main']?.[0]?.taskCount, 0);
});

test('7.18: UpdateContainerInstancesState rejects an invalid status and reports an unknown instance', () => {
  const { world } = createSteadyService({ capacity: [1], service: { desiredCount: 0 } });
  assert.equal(
    catchEcsError(() => setStatus(world, 0, 'REGISTERING')),
    'InvalidParameterException: Container instances status should be one of [ACTIVE,DRAINING]',
  );
  const containerInstances = ['nope'];
  const { failures } = getEcsApi(world).updateContainerInstancesState({
    cluster: 'main',
    containerInstances,
    status: 'DRAINING',
  });
  assert.deepEqual(failures, [
    { arn: 'arn:aws:ecs:us-east-1:000000000000:container-instance/nope', reason: 'MISSING' },
  ]);
});

test('7.19: deregistering an instance that has tasks requires force', () => {
  const { world, service } = createSteadyService({ capacity: [4, 4] });
  const containerInstance = getInstanceId(world, 0);
  const input = { cluster: 'main', containerInstance };
  const api = getEcsApi(world);
  assert.equal(
    catchEcsError(() => api.deregisterContainerInstance(input)),
    'InvalidParameterException: Found running tasks on the instance.',
  );
  const response = api.deregisterContainerInstance({ ...input, force: true });
  const { status, agentConnected } = response['containerInstance'] as JsonObject;
  assert.deepEqual([status, agentConnected], ['INACTIVE', false]);
  advanceTime(world, 60_000);
  assert.equal(formatTaskCounts(world, service), '2');
  assert.equal(getPrimary(world, service).failedTasks, 0);
});

test('6.59: tasks report a forced deregistration in stoppedReason', () => {
  const { world, service } = createSteadyService({ capacity: [4], service: { desiredCount: 1 } });
  const [task] = listServiceTasks(world, service);
  const containerInstance = getInstanceId(world, 0);
  getEcsApi(world).deregisterContainerInstance({ cluster: 'main', containerInstance, force: true });
  advanceTime(world, 0);
  const { tasks } = getEcsApi(world).describeTasks({ cluster: 'main', tasks: [task?.id ?? ''] });
  const [{ lastStatus, stoppedReason } = {}] = tasks as JsonObject[];
  const reason = 'Container instance deregistration forced by user';
  assert.deepEqual([lastStatus, stoppedReason], ['STOPPED', reason]);
});

test('7.19: a deregistered instance is INACTIVE, is not listed, and accepts no tasks', () => {
  const { world } = createSteadyService({ capacity: [4, 4], service: { desiredCount: 0 } });
  const containerInstance = getInstanceId(world, 0);
  const api = getEcsApi(world);
  api.deregisterContainerInstance({ cluster: 'main', containerInstance });
  const containerInstances = [containerInstance];
  const described = api.describeContainerInstances({ cluster: 'main', containerInstances });
  assert.equal((described['containerInstances'] as JsonObject[])[0]?.['status'], 'INACTIVE');
  const listed = api.listContainerInstances({ cluster: 'main' });
  assert.equal((listed['containerInstanceArns'] as string[]).length, 1);
  const { failures } = api.startTask({
    cluster: 'main',
    taskDefinition: 'web',
    containerInstances,
  });
  assert.equal((failures as JsonObject[])[0]?.['reason'], 'INACTIVE');
  assert.equal(
    catchEcsError(() => api.deregisterContainerInstance({ cluster: 'main', containerInstance })),
    `InvalidParameterException: Referenced container instance ${containerInstance} not found.`,
  );
});
