import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  chooseTasksToStop,
  parsePlacementStrategies,
} from '../../../../src/aws/ecs/placement/index.ts';
import type { JsonValue, TaskId } from '../../../../src/base/common/index.ts';
import { createInstance, type InstanceOptions } from '../../../support/container-instances.ts';

const [A, B] = ['us-east-1a', 'us-east-1b'];
const zones: JsonValue = { type: 'spread', field: 'attribute:ecs.availability-zone' };
const memory: JsonValue = { type: 'binpack', field: 'memory' };

interface Row {
  readonly when: string;
  /** The task count and options of each instance. */
  readonly on: { readonly [id: string]: readonly [tasks: number, InstanceOptions] };
  readonly strategy?: readonly JsonValue[];
  readonly expected: string; // the tasks that stop, in order; `-` means that none is left
}

const rows: readonly Row[] = [
  {
    when: 'one zone has more tasks',
    on: { x: [1, { zone: A }], y: [2, { zone: B }], z: [1, { zone: B }] },
    expected: 'y1 y2 x1 z1 -',
  },
  {
    when: 'an instance in the zone with fewer tasks is DRAINING',
    on: { x: [3, { zone: A }], y: [1, { zone: B, status: 'DRAINING' }] },
    expected: 'y1 x1',
  },
  {
    when: 'the only strategy is spread by zone',
    on: { x: [1, { zone: A }], y: [2, { zone: A }], z: [2, { zone: B }] },
    strategy: [zones],
    expected: 'x1 y1 z1 y2',
  },
  {
    when: 'the strategy is binpack by memory',
    on: { x: [2, { memoryMebibytes: 100 }], y: [2, { memoryMebibytes: 300 }] },
    strategy: [memory],
    expected: 'y1 y2 x1',
  },
  {
    when: 'a stopped task changes which instance has the most free memory',
    on: { x: [2, { memoryMebibytes: 310 }], y: [2, { memoryMebibytes: 300 }] },
    strategy: [memory],
    expected: 'x1 x2 y1 y2',
  },
  {
    when: 'the strategies are spread by zone, then binpack by memory',
    on: {
      w: [1, { zone: A, memoryMebibytes: 100 }],
      x: [2, { zone: A, memoryMebibytes: 300 }],
      y: [2, { zone: B, memoryMebibytes: 900 }],
    },
    strategy: [zones, memory],
    expected: 'x1 y1 x2',
  },
  {
    when: 'the strategy is random',
    on: { x: [1, {}], y: [1, {}] },
    strategy: [{ type: 'random' }],
    expected: 'x1 y1 -',
  },
];

for (const { when, on, strategy, expected } of rows) {
  test(`7.8 when ${when}, scale-in stops ${expected}`, () => {
    const running = Object.entries(on).map(([id, [count, options]]) => ({
      instance: createInstance(id, options),
      tasks: Array.from({ length: count }, (_, at) => `${id}${at + 1}` as TaskId),
    }));
    const strategies = parsePlacementStrategies(strategy === undefined ? undefined : [...strategy]);
    const requirements = { cpuUnits: 50, memoryMebibytes: 50 };
    const order = expected.split(' ');
    const chosen = chooseTasksToStop(running, order.length, { strategies, requirements });
    assert.deepEqual(
      chosen,
      order.filter((task) => task !== '-'),
    );
  });
}
