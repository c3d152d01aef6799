import assert from 'node:assert/strict';
import {
  computeDesiredCount,
  getTaskSets,
  isActiveTaskSet,
} from '../../src/aws/ecs/deployments/task-set.ts';
import { countLive, countUnstopped, type TaskState } from '../../src/aws/ecs/model.ts';
import {
  assertDefined,
  nextInt,
  type RandomState,
  type ServiceArn,
  seedRandom,
} from '../../src/base/common/index.ts';
import type { World } from '../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  getEcs,
  getServiceState,
  register,
  type SchedulerWatcher,
  setImageBehavior,
  update,
} from './ecs-world.ts';
import { countMinTasks } from './reference-scheduler.ts';

const ROUNDS = 20;
const RECOVERY_MS = 10 * 60_000;

/**
 * Randomly creates, scales and deletes the task sets of an EXTERNAL service while tasks fail. After
 * recovery, each set must have its share of the desired count.
 *
 * @returns the final number of task sets
 */
export function runTaskSets(seed: number): number {
  const random = seedRandom(`task sets ${seed}`);
  const world = createEcsWorld();
  for (const image of ['web:1', 'web:2']) register(world, image);
  const { service } = getEcs(world).createService({
    serviceName: 'web',
    desiredCount: 1 + nextInt(random, 9),
    deploymentController: { type: 'EXTERNAL' },
  });
  const watch = watchTaskSets(world, service);
  for (let round = 0; round < ROUNDS; round += 1) {
    const exits = { afterMs: nextInt(random, 20_000), code: 1 };
    setImageBehavior(world, nextInt(random, 3) === 0 ? { 'web:1': { exits } } : {});
    applyUserAction(world, service, random);
    advanceTime(world, 100 + nextInt(random, 8_000), watch);
  }
  setImageBehavior(world, {});
  advanceTime(world, RECOVERY_MS, watch);
  const state = getServiceState(world, service);
  const sets = getTaskSets(state);
  for (const set of sets) {
    assert(isActiveTaskSet(set), 'deleted task sets are removed');
    assert.equal(set.taskSet.stability, 'STEADY_STATE');
    assert.equal(
      countLive(set.counts),
      countMinTasks(state.desiredCount, set.taskSet.scalePercent),
    );
  }
  assert.equal(state.steady, sets.length > 0);
  return sets.length;
}

function applyUserAction(world: World, service: ServiceArn, random: RandomState): void {
  const { api } = getEcs(world);
  const sets = getTaskSets(getServiceState(world, service)).filter(isActiveTaskSet);
  const taskSet = sets[nextInt(random, Math.max(sets.length, 1))]?.id;
  const scale = { unit: 'PERCENT', value: 10 * nextInt(random, 11) };
  const roll = nextInt(random, 12);
  if (roll < 2 || taskSet === undefined) {
    api.createTaskSet({
      service,
      scale,
      taskDefinition: `web:${1 + nextInt(random, 2)}`,
      launchType: 'FARGATE',
      networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
    });
  } else if (roll < 5) api.updateTaskSet({ service, taskSet, scale });
  else if (roll === 5) api.deleteTaskSet({ service, taskSet, force: true });
  else if (roll === 6) api.updateServicePrimaryTaskSet({ service, primaryTaskSet: taskSet });
  else if (roll === 7) update(world, service, { desiredCount: nextInt(random, 10) });
}

function watchTaskSets(world: World, arn: ServiceArn): SchedulerWatcher {
  const getTaskSet = ({ deployment }: TaskState) =>
    assertDefined(
      getTaskSets(getServiceState(world, arn)).find(({ id }) => id === deployment),
      'a task belongs to a set that is listed',
    );
  let edges = 0;
  return {
    started(task) {
      const set = getTaskSet(task);
      const share = computeDesiredCount(getServiceState(world, arn), set);
      assert(isActiveTaskSet(set), 'a set that is deleted places nothing');
      assert(countLive(set.counts) <= share, 'a set has no more than its share (3.14)');
    },
    round() {
      const service = getServiceState(world, arn);
      if (service.steadyEdges === edges) return;
      edges = service.steadyEdges;
      for (const set of getTaskSets(service)) {
        const share = computeDesiredCount(service, set);
        assert.equal(set.counts.counting, share, 'every set of a steady service is healthy (8.33)');
        assert(countUnstopped(set.counts) >= share);
      }
    },
  };
}
