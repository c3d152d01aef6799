import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeTaskBounds } from '../../../../src/aws/ecs/deployments/bounds.ts';
import { registerInstances } from '../../../../src/aws/ecs/index.ts';
import type { TaskPhase, TaskState } from '../../../../src/aws/ecs/model.ts';
import {
  type JsonObject,
  nextInt,
  type RandomState,
  type ServiceArn,
  seedRandom,
} from '../../../../src/base/common/index.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  getEcsApi,
  getEcsContext,
  getEcsState,
  getServiceState,
  listServiceTasks,
  percents,
} from '../../../support/ecs-world.ts';

// Randomly drains, reactivates, deregisters and registers instances while a service deploys.

const SEEDS = Number(process.env['SEEDS'] ?? 60);
const PERCENTS = [percents(200, 100), percents(150, 50), percents(100, 50), percents(100, 0)];

test('7.18, 7.19: random instance changes respect the deployment percentages, keep counters correct, and finish draining', () => {
  const one = process.env['SEED'];
  const seeds =
    one === undefined ? Array.from({ length: SEEDS }, (_, at) => at + 1) : [Number(one)];
  for (const seed of seeds) {
    try {
      run(seedRandom(`draining ${seed}`));
    } catch (error) {
      throw new Error(`SEED=${seed}: ${String(error)}`, { cause: error });
    }
  }
});

function run(random: RandomState): void {
  const world = createEcsWorld();
  const api = getEcsApi(world);
  api.createCluster({ clusterName: 'main' });
  addInstances(world, 3);
  const app = { name: 'app', image: 'web:1', memory: 256 };
  const definition = { family: 'web', containerDefinitions: [app] };
  api.registerTaskDefinition(definition);
  const desiredCount = 2 + nextInt(random, 7);
  const configuration = PERCENTS[nextInt(random, PERCENTS.length)] ?? {};
  const { service } = api.createService({
    cluster: 'main',
    serviceName: 'web',
    taskDefinition: 'web',
    desiredCount,
    deploymentConfiguration: configuration,
  });
  const arn = (service as JsonObject)['serviceArn'] as ServiceArn;
  advanceTime(world, 60_000);
  for (let step = 0; step < 12; step += 1) {
    const minHealthy = applyRandomChange(world, random) ? getTaskBounds(world, arn).healthyMin : 0;
    advanceTime(world, nextInt(random, 8) * 1_000, {
      round: () => checkRound(world, arn, minHealthy),
    });
    if (minHealthy === 0) advanceTime(world, 60_000); // replace the force-stopped tasks first
  }
  for (const { id } of instances(world)) setStatus(world, id, 'ACTIVE');
  const [first] = instances(world);
  if (first !== undefined) setStatus(world, first.id, 'DRAINING');
  advanceTime(world, 120_000, { round: () => checkCounters(world, arn) });
  assert.equal(getServiceState(world, arn).steady, true, 'the service reaches a steady state');
  assert.equal(first?.taskCount, 0, 'the DRAINING instance has no tasks');
}

/** Returns false after a forced deregistration, which ignores minimumHealthyPercent. */
function applyRandomChange(world: World, random: RandomState): boolean {
  const api = getEcsApi(world);
  const all = instances(world);
  const { id: containerInstance = '' } = all[nextInt(random, all.length)] ?? {};
  const request = { cluster: 'main', service: 'web' };
  switch (nextInt(random, 6)) {
    case 0:
    case 1:
      setStatus(world, containerInstance, 'DRAINING');
      return true;
    case 2:
      setStatus(world, containerInstance, 'ACTIVE');
      return true;
    case 3:
      addInstances(world, 1);
      return true;
    case 4:
      api.updateService({ ...request, forceNewDeployment: true });
      return true;
    default:
      addInstances(world, 1);
      api.deregisterContainerInstance({ cluster: 'main', containerInstance, force: true });
      return false;
  }
}

function setStatus(world: World, id: string, status: string): void {
  getEcsApi(world).updateContainerInstancesState({
    cluster: 'main',
    containerInstances: [id],
    status,
  });
}

/** Each instance has capacity for the tasks of two deployments. */
function addInstances(world: World, count: number): void {
  const one = { cpuUnits: 4_096, memoryMebibytes: 16_384 };
  const many = Array.from({ length: count }, () => one);
  registerInstances(getEcsContext(world), 'main', many);
}

function instances(world: World) {
  return getEcsState(world).instances['main'] ?? [];
}

function getTaskBounds(world: World, arn: ServiceArn) {
  const { desiredCount, configuration } = getServiceState(world, arn);
  return computeTaskBounds(desiredCount, configuration);
}

function checkRound(world: World, arn: ServiceArn, minHealthy: number): void {
  const tasks = listServiceTasks(world, arn);
  const serving = tasks.filter(({ phase }) => phase === 'running' || phase === 'counting').length;
  assert(serving >= minHealthy, `${serving} tasks are running, but the minimum is ${minHealthy}`);
  const { activeMax } = getTaskBounds(world, arn);
  assert(
    tasks.length <= activeMax,
    `there are ${tasks.length} tasks, but the maximum is ${activeMax}`,
  );
  checkCounters(world, arn);
}

/** Checks that the incrementally updated counters match a recount of all tasks. */
function checkCounters(world: World, arn: ServiceArn): void {
  const tasks = listServiceTasks(world, arn);
  for (const { id, counts, leaving } of getServiceState(world, arn).deployments) {
    const own = tasks.filter(({ deployment }) => deployment === id);
    assert.deepEqual({ ...counts }, countByPhase(own));
    const drains = ({ placement }: TaskState) =>
      instances(world).some((one) => one.id === placement.instance && one.status === 'DRAINING');
    const drainingTasks = own.filter(drains).filter(({ phase }) => phase !== 'stopping');
    const { stopping: _, ...recorded } = leaving?.counts ?? countByPhase([]);
    const { stopping: __, ...recounted } = countByPhase(drainingTasks);
    assert.deepEqual(recorded, recounted);
  }
  for (const { id, taskCount, registered, remaining } of instances(world)) {
    const on = tasks.filter(({ placement }) => placement.instance === id).length;
    assert.equal(taskCount, on);
    assert.equal(registered.memoryMebibytes - remaining.memoryMebibytes, on * 256);
  }
}

function countByPhase(tasks: readonly TaskState[]): { [Phase in TaskPhase]: number } {
  const counts = { starting: 0, running: 0, counting: 0, unhealthy: 0, stopping: 0 };
  for (const { phase } of tasks) counts[phase] += 1;
  return counts;
}
