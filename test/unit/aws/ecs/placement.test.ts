import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describePlacementFailure,
  placeTask,
  reserveResources,
  type TaskRequirements,
  toPlacementFailureCode,
  validatePlacementStrategies,
} from '../../../../src/aws/ecs/placement/index.ts';
import type { JsonValue } from '../../../../src/base/common/index.ts';
import {
  createInstance,
  createPlacementRules,
  FREE_TASK,
  GROUP,
  type InstanceOptions,
  type RuleOptions,
} from '../../../support/container-instances.ts';

type InstancesById = { readonly [id: string]: InstanceOptions };

const [A, B] = ['us-east-1a', 'us-east-1b'];
const byZone: JsonValue = [{ type: 'spread', field: 'attribute:ecs.availability-zone' }];
const byInstance: JsonValue = [{ type: 'spread', field: 'instanceId' }];
const byHost: JsonValue = [{ type: 'spread', field: 'host' }];
const byMemory: JsonValue = [{ type: 'binpack', field: 'memory' }];
const byCpu: JsonValue = [{ type: 'binpack', field: 'CPU' }];
const distinct: JsonValue = [{ type: 'distinctInstance' }];
const member = (expression: string): JsonValue => [{ type: 'memberOf', expression }];

const choices: readonly {
  readonly when: string;
  readonly on: InstancesById;
  readonly ruleOptions?: RuleOptions;
  readonly expected: string; // the instance chosen for each successive task; `-` means that placement fails
}[] = [
  { when: 'the instances are identical', on: { x: {}, y: {} }, expected: 'x y x y' },
  {
    when: 'one zone has more tasks',
    on: { x: { zone: A, tasks: 2 }, y: { zone: B } },
    expected: 'y y x y',
  },
  {
    when: 'the default strategy spreads by zone, then by instance',
    on: { x: { zone: A, tasks: 1 }, y: { zone: A }, z: { zone: B, tasks: 2 } },
    expected: 'y x z y',
  },
  {
    when: 'the only strategy is spread by zone',
    on: { x: { zone: A }, y: { zone: A }, z: { zone: B } },
    ruleOptions: { strategies: byZone },
    expected: 'x z x z',
  },
  {
    when: 'spread counts tasks on DRAINING instances',
    on: { x: { zone: A }, y: { zone: B }, z: { zone: A, status: 'DRAINING', tasks: 2 } },
    ruleOptions: { strategies: byZone },
    expected: 'y y x y',
  },
  {
    when: 'some instances lack the spread attribute',
    on: { x: { attributes: { rack: '1' } }, y: {}, z: {} },
    ruleOptions: { strategies: [{ type: 'spread', field: 'attribute:rack' }] },
    expected: 'x y x y',
  },
  {
    when: 'the strategy is spread by instanceId',
    on: { x: { tasks: 1 }, y: {} },
    ruleOptions: { strategies: byInstance },
    expected: 'y x y',
  },
  {
    when: 'the strategy is spread by host',
    on: { x: { tasks: 1 }, y: {} },
    ruleOptions: { strategies: byHost },
    expected: 'y x y',
  },
  {
    when: 'the strategy is binpack by memory',
    on: { x: {}, y: { memoryMebibytes: 250 }, z: { memoryMebibytes: 300 } },
    ruleOptions: { strategies: byMemory },
    expected: 'y y z z z x',
  },
  {
    when: 'the strategy is binpack by CPU',
    on: { x: { cpuUnits: 300 }, y: { cpuUnits: 200 } },
    ruleOptions: { strategies: byCpu },
    expected: 'y y x x',
  },
  {
    when: 'the strategies are spread by zone, then binpack by memory',
    on: { x: { zone: A }, y: { zone: A, memoryMebibytes: 500 }, z: { zone: B } },
    ruleOptions: { strategies: [...(byZone as JsonValue[]), ...(byMemory as JsonValue[])] },
    expected: 'y z y z',
  },
  {
    when: 'the preferred zone has no capacity',
    on: { x: { zone: A, tasks: 9 }, y: { zone: B, memoryMebibytes: 50 } },
    expected: 'x x',
  },
  {
    when: 'the constraint is distinctInstance',
    on: { x: {}, y: {} },
    ruleOptions: { constraints: distinct },
    expected: 'x y -',
  },
  {
    when: 'memberOf matches one instance',
    on: { x: {}, y: { attributes: { stack: 'prod' } } },
    ruleOptions: { constraints: member('attribute:stack == prod') },
    expected: 'y y',
  },
  {
    when: 'memberOf excludes a task group',
    on: { x: { tasks: 1 }, y: {} },
    ruleOptions: { constraints: member(`not(task:group == ${GROUP})`) },
    expected: 'y -',
  },
];

const TASK: TaskRequirements = { ...FREE_TASK, cpuUnits: 100, memoryMebibytes: 100 };

for (const { when, on, ruleOptions, expected } of choices) {
  test(`7.6 when ${when}, tasks are placed on ${expected}`, () => {
    const instances = Object.entries(on).map(([id, options]) => createInstance(id, options));
    const rules = createPlacementRules(ruleOptions);
    const placed = expected.split(' ').map(() => {
      const placement = placeTask(instances, TASK, rules);
      if ('failure' in placement) return '-';
      reserveResources(placement.instance, TASK, GROUP);
      return placement.instance.id;
    });
    assert.equal(placed.join(' '), expected);
  });
}

test('7.6: the random strategy depends only on the seed', () => {
  const instances = [...'abcdefgh'].map((id) => createInstance(id));
  const placeWithSeed = (seed: string) => {
    const rules = createPlacementRules({ strategies: [{ type: 'random' }], seed });
    return Array.from({ length: 8 }, () => {
      const placement = placeTask(instances, TASK, rules);
      return 'instance' in placement ? placement.instance.id : '-';
    }).join('');
  };
  assert.equal(placeWithSeed('1'), placeWithSeed('1'));
  assert.notEqual(placeWithSeed('1'), placeWithSeed('2'));
});

const failures: readonly {
  readonly rule: string;
  readonly on: InstancesById;
  readonly task?: Partial<TaskRequirements>;
  readonly ruleOptions?: RuleOptions;
  readonly reason: string;
  readonly code?: string;
}[] = [
  { rule: '5.15', on: {}, reason: 'Reason: No Container Instances were found in your cluster.' },
  {
    rule: '5.15 DRAINING instances are not considered',
    on: { x: { status: 'DRAINING' } },
    reason: 'Reason: No Container Instances were found in your cluster.',
  },
  {
    rule: '5.54',
    on: { x: {} },
    task: { cpuUnits: 1025 },
    reason: 'The closest matching (container-instance x) has insufficient CPU units available.',
    code: 'RESOURCE:CPU',
  },
  {
    rule: '5.55',
    on: { x: {} },
    task: { memoryMebibytes: 961 },
    reason: 'The closest matching (container-instance x) has insufficient memory available.',
    code: 'RESOURCE:MEMORY',
  },
  {
    rule: '5.67',
    on: { x: { gpus: 1 } },
    task: { gpus: 2 },
    reason: 'The closest matching (container-instance x) has insufficient GPUs available.',
    code: 'RESOURCE:GPU',
  },
  {
    rule: '5.56, 7.11',
    on: { x: {} },
    task: { ports: ['22/tcp'] },
    reason:
      'The closest matching (container-instance x) is already using a port required by your task.',
    code: 'RESOURCE:PORTS',
  },
  {
    rule: '5.57',
    on: { x: { agentConnected: false } },
    reason: 'The closest matching (container-instance x) encountered error "AGENT".',
    code: 'AGENT',
  },
  {
    rule: '5.58',
    on: { x: {} },
    task: { attributes: [{ name: 'ecs.os-type', value: 'windows' }] },
    reason:
      'The closest matching (container-instance x) is missing an attribute required by your task.',
    code: 'ATTRIBUTE',
  },
  {
    rule: '5.58 a missing log driver',
    on: { x: { logDrivers: ['awslogs'] } },
    task: { logDrivers: ['awslogs', 'gelf'] },
    reason:
      'The closest matching (container-instance x) is missing an attribute required by your task.',
    code: 'ATTRIBUTE',
  },
  {
    rule: '5.60',
    on: { x: { enis: 0 } },
    task: { enis: 1 },
    reason:
      'The closest matching (container-instance x) has reached the maximum number of ports/ENIs.',
    code: 'RESOURCE:ENI',
  },
  {
    rule: '5.60, 7.10 too many reserved ports',
    on: { x: {} },
    task: { ports: Array.from({ length: 95 }, (_, at) => `${9000 + at}/tcp`) },
    reason:
      'The closest matching (container-instance x) has reached the maximum number of ports/ENIs.',
    code: 'RESOURCE:PORTS',
  },
  {
    rule: '6.62 an unsatisfied memberOf',
    on: { x: {} },
    ruleOptions: { constraints: member('attribute:stack exists') },
    reason:
      'The closest matching (container-instance x) encountered error "MemberOf placement constraint unsatisfied.".',
    code: 'MemberOf placement constraint unsatisfied.',
  },
  {
    rule: '6.62 an unsatisfied distinctInstance',
    on: { x: { tasks: 1 } },
    ruleOptions: { constraints: distinct },
    reason:
      'The closest matching (container-instance x) encountered error "DistinctInstance placement constraint unsatisfied.".',
    code: 'DistinctInstance placement constraint unsatisfied.',
  },
  {
    rule: '5.15 the closest instance is the one that passes the most checks',
    on: {
      v: { agentConnected: false },
      w: { cpuUnits: 10 },
      x: { memoryMebibytes: 9 },
      y: { cpuUnits: 9 },
    },
    reason: 'The closest matching (container-instance x) has insufficient memory available.',
  },
  {
    rule: '5.15 a tie goes to the instance that registered first',
    on: { x: { memoryMebibytes: 9 }, y: { memoryMebibytes: 99 } },
    reason: 'The closest matching (container-instance x) has insufficient memory available.',
  },
];

for (const { rule, on, task, ruleOptions, reason, code } of failures) {
  test(`${rule}: ${reason}`, () => {
    const instances = Object.entries(on).map(([id, options]) => createInstance(id, options));
    const placement = placeTask(instances, { ...TASK, ...task }, createPlacementRules(ruleOptions));
    assert('failure' in placement, 'expected a placement failure');
    const { failure } = placement;
    assert.equal(
      describePlacementFailure('web', failure).message,
      `(service web) was unable to place a task because no container instance met all of its requirements. ${reason} For more information, see the Troubleshooting section of the Amazon ECS Developer Guide.`,
    );
    if (code === undefined) return;
    assert.equal(
      failure.type === 'none-fits' && toPlacementFailureCode(failure.shortfall),
      code,
      '6.63',
    );
  });
}

test('5.55: a placement failure reports the needed, remaining and registered memory', () => {
  const instance = createInstance('x');
  const task = { ...FREE_TASK, memoryMebibytes: 640 };
  reserveResources(instance, task, GROUP);
  assert.deepEqual(placeTask([instance], task, createPlacementRules()), {
    failure: {
      type: 'none-fits',
      closest: 'x',
      shortfall: { type: 'memory', amounts: { needed: 640, remaining: 320, registered: 960 } },
    },
  });
});

test('7.6, 1.69: invalid placement strategies are rejected', () => {
  const validate = (strategies: JsonValue) =>
    validatePlacementStrategies(strategies).map(
      ({ path, message }) => `${path.join('/')}: ${message}`,
    );
  assert.deepEqual(validate([...(byZone as JsonValue[]), { type: 'random' }]), []);
  assert.deepEqual(
    validate([{ type: 'binpack', field: 'disk' }, { type: 'spread' }, { type: 'pile' }]),
    [
      "placementStrategy/0/field: binpack field 'disk' is invalid.",
      "placementStrategy/1/field: strategy.field '' is not supported with strategy.type 'spread'.",
      "placementStrategy/2/type: strategy.type 'pile' is not supported.",
    ],
  );
  const six = Array.from({ length: 6 }, () => ({ type: 'random' }));
  assert.deepEqual(validate(six), ['placementStrategy: Maximum number of strategies is 5']);
});
