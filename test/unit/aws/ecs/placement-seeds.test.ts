import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ContainerInstance,
  chooseTasksToStop,
  distributeTasks,
  type PlacementRules,
  placeTask,
  releaseResources,
  reserveResources,
  type TaskRequirements,
} from '../../../../src/aws/ecs/placement/index.ts';
import {
  type JsonValue,
  nextInt,
  type RandomState,
  seedRandom,
  type TaskId,
} from '../../../../src/base/common/index.ts';
import {
  createInstance,
  createPlacementRules,
  FREE_TASK,
  GROUP,
} from '../../../support/container-instances.ts';

const SEEDS = 200;

function forEachSeed(run: (random: RandomState, seed: number) => void): void {
  const one = process.env['SEED'];
  const seeds =
    one === undefined ? Array.from({ length: SEEDS }, (_, at) => at + 1) : [Number(one)];
  for (const seed of seeds) {
    try {
      run(seedRandom(`placement ${seed}`), seed);
    } catch (error) {
      throw new Error(`SEED=${seed}: ${String(error)}`, { cause: error });
    }
  }
}

function pick<Item>(random: RandomState, items: readonly [Item, ...Item[]]): Item {
  return items[nextInt(random, items.length)] ?? items[0];
}

function generateInstances(random: RandomState): readonly ContainerInstance[] {
  return Array.from({ length: 1 + nextInt(random, 6) }, (_, at) =>
    createInstance(`i${at}`, {
      zone: pick(random, ['a', 'b', 'c']),
      cpuUnits: 256 * (1 + nextInt(random, 8)),
      memoryMebibytes: 480 * (1 + nextInt(random, 4)),
      status: pick(random, ['ACTIVE', 'ACTIVE', 'ACTIVE', 'DRAINING']),
      ...(nextInt(random, 2) === 0 ? {} : { enis: nextInt(random, 4) }),
    }),
  );
}

function generateTask(random: RandomState): TaskRequirements {
  return {
    ...FREE_TASK,
    cpuUnits: nextInt(random, 5) * 64,
    memoryMebibytes: nextInt(random, 5) * 60,
    enis: pick(random, [0, 1]),
    ports: pick(random, [[], [], ['80/tcp'], ['80/tcp', '80/udp'], ['51678/tcp']]),
  };
}

const STRATEGIES: readonly [JsonValue, ...JsonValue[]] = [
  [],
  [{ type: 'random' }],
  [{ type: 'binpack', field: 'memory' }],
  [
    { type: 'spread', field: 'instanceId' },
    { type: 'binpack', field: 'cpu' },
  ],
];

function generateRules(random: RandomState): PlacementRules {
  const constraints = pick<JsonValue>(random, [[], [], [{ type: 'distinctInstance' }]]);
  return createPlacementRules({ constraints, strategies: pick(random, STRATEGIES) });
}

interface Placed {
  readonly instance: ContainerInstance;
  readonly task: TaskRequirements;
}

/** Checks an instance's resource counters against the tasks placed on it. */
function assertCounters(instance: ContainerInstance, placed: readonly Placed[]): void {
  const here = placed.filter((one) => one.instance === instance).map(({ task }) => task);
  const { registered, remaining, usedPorts, taskCount, tasksByGroup } = instance;
  const total = (amount: (task: TaskRequirements) => number) =>
    here.reduce((sum, task) => sum + amount(task), 0);
  assert(remaining.cpuUnits >= 0 && remaining.memoryMebibytes >= 0);
  assert.equal(remaining.cpuUnits + total(({ cpuUnits }) => cpuUnits), registered.cpuUnits);
  const memory = remaining.memoryMebibytes + total(({ memoryMebibytes }) => memoryMebibytes);
  assert.equal(memory, registered.memoryMebibytes);
  if (registered.enis === null || remaining.enis === null) {
    assert.equal(remaining.enis, registered.enis);
  } else {
    assert(remaining.enis >= 0);
    assert.equal(remaining.enis + total(({ enis }) => enis), registered.enis);
  }
  assert.equal(Object.keys(usedPorts).length, 6 + total(({ ports }) => ports.length));
  assert.equal(taskCount, here.length);
  assert.deepEqual(tasksByGroup, here.length === 0 ? {} : { [GROUP]: here.length });
}

/**
 * For any sequence of placements and stops: no instance is overcommitted, constraints hold,
 * placement fails only if no instance fits, and releasing all tasks restores each instance.
 */
test('7.6, 7.10: random placements never overcommit an instance, and releasing all tasks restores it', () => {
  let [placements, failures] = [0, 0];
  forEachSeed((random) => {
    const instances = generateInstances(random);
    const before = structuredClone(instances);
    const rules = generateRules(random);
    const placed: Placed[] = [];
    for (let step = 0; step < 60; step += 1) {
      if (placed.length > 0 && nextInt(random, 3) === 0) {
        const [stopped] = placed.splice(nextInt(random, placed.length), 1);
        if (stopped !== undefined) releaseResources(stopped.instance, stopped.task, GROUP);
      } else {
        const task = generateTask(random);
        const placement = placeTask(instances, task, rules);
        if ('instance' in placement) {
          assert.equal(placement.instance.status, 'ACTIVE');
          reserveResources(placement.instance, task, GROUP);
          placed.push({ instance: placement.instance, task });
          placements += 1;
        } else {
          for (const one of instances) assert('failure' in placeTask([one], task, rules));
          failures += 1;
        }
      }
      for (const instance of instances) assertCounters(instance, placed);
      if (!rules.constraints.some(({ type }) => type === 'distinctInstance')) continue;
      for (const { tasksByGroup } of instances) assert((tasksByGroup[GROUP] ?? 0) <= 1);
    }
    for (const { instance, task } of placed) releaseResources(instance, task, GROUP);
    assert.deepEqual(instances, before);
  });
  // Checks that the generated cases cover both outcomes.
  if (process.env['SEED'] === undefined) assert(placements > 1000 && failures > 1000);
});

test('7.6, 7.8: by default, task counts per zone differ by at most one after any scaling', () => {
  forEachSeed((random) => {
    const zones = ['a', 'b', 'c'].slice(0, 2 + nextInt(random, 2));
    const instances = zones.flatMap((zone) => [
      createInstance(`${zone}1`, { zone }),
      createInstance(`${zone}2`, { zone }),
    ]);
    const rules = createPlacementRules();
    const tasks = new Map(instances.map((instance) => [instance, [] as TaskId[]]));
    let last = 0;
    for (let step = 0; step < 20; step += 1) {
      const count = 1 + nextInt(random, 4);
      if (nextInt(random, 2) === 0) {
        for (let i = 0; i < count; i += 1) {
          const placement = placeTask(instances, FREE_TASK, rules);
          assert('instance' in placement);
          reserveResources(placement.instance, FREE_TASK, GROUP);
          last += 1;
          tasks.get(placement.instance)?.push(`${last}` as TaskId);
        }
      } else {
        const running = [...tasks].map(([instance, taskIds]) => ({ instance, tasks: taskIds }));
        const { strategies } = rules;
        const chosen = chooseTasksToStop(running, count, { strategies, requirements: FREE_TASK });
        assert.equal(new Set(chosen).size, chosen.length);
        for (const [instance, taskIds] of tasks) {
          const kept = taskIds.filter((task) => !chosen.includes(task));
          for (let i = kept.length; i < taskIds.length; i += 1)
            releaseResources(instance, FREE_TASK, GROUP);
          tasks.set(instance, kept);
        }
      }
      const counts = zones.map((zone) =>
        [...tasks].reduce(
          (sum, [{ id }, taskIds]) => sum + (id.startsWith(zone) ? taskIds.length : 0),
          0,
        ),
      );
      assert(Math.max(...counts) - Math.min(...counts) <= 1, counts.join(' '));
    }
  });
});

test('7.12, 7.13: distributeTasks places every task, fills the base first, and gives the same result in two steps', () => {
  forEachSeed((random) => {
    const baseIndex = nextInt(random, 4);
    const strategy = Array.from({ length: 1 + nextInt(random, 5) }, (_, at) => ({
      capacityProvider: `p${at}`,
      weight: at === 0 ? 1 + nextInt(random, 5) : nextInt(random, 6),
      base: at === baseIndex ? nextInt(random, 10) : 0,
    }));
    const placed = Object.fromEntries(
      strategy.map(({ capacityProvider }) => [capacityProvider, nextInt(random, 8)] as const),
    );
    const count = nextInt(random, 50);
    const given = distributeTasks(strategy, placed, count);
    assert.equal(
      given.reduce((sum, tasks) => sum + tasks, 0),
      count,
    );

    for (const [at, { capacityProvider, weight, base }] of strategy.entries()) {
      const missing = Math.max(0, base - (placed[capacityProvider] ?? 0));
      const tasks = given[at] ?? 0;
      assert(tasks >= Math.min(missing, count));
      if (weight === 0) assert.equal(tasks, Math.min(missing, count));
    }
    const first = nextInt(random, count + 1);
    const half = distributeTasks(strategy, placed, first);
    const between = Object.fromEntries(
      strategy.map(({ capacityProvider: name }, at) => [
        name,
        (placed[name] ?? 0) + (half[at] ?? 0),
      ]),
    );
    const rest = distributeTasks(strategy, between, count - first);
    assert.deepEqual(
      half.map((tasks, at) => tasks + (rest[at] ?? 0)),
      given,
    );
  });
});
