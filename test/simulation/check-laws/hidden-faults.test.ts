// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  changeTableKey,
  type Edit,
  FAULTS,
  type Fault,
  getFault,
  ref,
  set,
  TIERS,
} from '../../support/generated-application.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  generateProject,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

/** A load balancer cannot try the port of a container that does not exist. */
const NEED_CONTAINER = ['closed port', 'other exposed port'];

function choose(seed: number) {
  const { one, anyLayout } = createChooser(seed);
  const first = one(FAULTS.filter(({ severity }) => severity === 'error'));
  const isIndependent = ({ name, code }: Fault) => {
    const names = [name, first.name];
    const isMasked =
      names.includes('container name') && names.some((it) => NEED_CONTAINER.includes(it));
    return code !== first.code && !isMasked;
  };
  const second = one(FAULTS.filter(isIndependent));
  // An exported task definition blocks its own updates.
  const chosen = seed % 4 === 0 ? ONE_TEMPLATE : anyLayout(TIERS.slice(1, -1));
  const generate = (...edits: Fault['apply'][]) =>
    generateProject({ name: 'shop', layout: chosen, edits });
  return {
    first,
    second,
    generate,
    label: `${first.name}, ${second.name}, ${JSON.stringify(chosen)}`,
  };
}

for (const seed of listSeeds(SEEDS / 50)) {
  test(`one check reports both of two faults and nothing else (SEED=${seed})`, (t) => {
    const { first, second, generate, label } = choose(seed);
    const found = listNewCodes(checkProject(t, generate(first.apply, second.apply)).result);
    assert.deepEqual(found, [first.code, second.code].sort(), `${label}: ${found}`);
  });
}

for (const seed of listSeeds(SEEDS / 100)) {
  test(`a fault of the base does not hide a new one (SEED=${seed})`, (t) => {
    const { first, second, generate, label } = choose(seed);
    const head = generate(first.apply, second.apply);
    const found = listNewCodes(checkPullRequest(t, generate(first.apply), head).result);
    assert.ok(found.includes(second.code), `${label}: ${found}`);
  });
}

const SPLIT = { link: 'exports', cuts: ['balancer', 'task'] } as const;
const NESTED = { link: 'nesting', cuts: ['access', 'service'] } as const;

const SINGLE_FAULTS: readonly (readonly [string, Edit])[] = [
  ['Listener', set({ 'Listener/LoadBalancerArn': ref('Gone') })],
  ['Balancer', set({ 'Balancer/SecurityGroups': 'open' })],
  ['NatRoute', set({ 'NatRoute/NatGatewayId': ref('Gone') })],
  ['Role', set({ 'Role/Policies': 'all' })],
];

for (const [id, edit] of SINGLE_FAULTS) {
  test(`what follows from an invalid ${id} is not reported`, (t) => {
    for (const layout of [ONE_TEMPLATE, NESTED, SPLIT]) {
      const { result } = checkProject(t, generateProject({ name: 'shop', layout, edits: [edit] }));
      const problems = result.diagnosis.filter(({ severity }) => severity !== 'note');
      assert.deepEqual(
        problems.map(({ logicalId }) => logicalId),
        [id],
      );
    }
  });
}

for (const [name, layout] of [
  ['task size', SPLIT],
  ['container name', SPLIT],
] as const) {
  test(`a ${name} that ECS rejects in the base does not hide a lost route`, (t) => {
    const generate = (...names: string[]) =>
      generateProject({ name: 'shop', layout, edits: names.map((it) => getFault(it).apply) });
    const { result } = checkPullRequest(t, generate(name), generate(name, 'no route'));
    assert.deepEqual(listNewCodes(result), ['TASK-CANNOT-REACH']);
  });
}

test('a service that ECS rejects in the base can be scaled and repaired', (t) => {
  const generate = (...edits: Edit[]) =>
    generateProject({ name: 'shop', layout: ONE_TEMPLATE, edits });
  for (const { apply } of ['task size', 'container name'].map(getFault)) {
    for (const head of [
      generate(
        apply,
        set({ 'Service/DesiredCount': 3, 'Task/Tags': [{ Key: 'team', Value: 'web' }] }),
      ),
      generate(),
    ]) {
      const { result, code } = checkPullRequest(t, generate(apply), head);
      assert.deepEqual([listNewCodes(result), code], [[], 0]);
    }
  }
});

test('a stack that depends on a failed one gets its own verdict from the real network', (t) => {
  const edits = ['health check timeout', 'no route'].map((name) => getFault(name).apply);
  const { result } = checkProject(t, generateProject({ name: 'shop', layout: SPLIT, edits }));
  assert.deepEqual(
    result.stacks.map(({ verdict }) => verdict === 'stable'),
    [true, false, false],
  );
  assert.deepEqual(listNewCodes(result), ['SERVICE-REQUEST', 'TASK-CANNOT-REACH']);
});

test('one service shows its size, route, permission and health check, and keeps the events of AWS', (t) => {
  const edits = ['task size', 'no route', 'lost permission', 'no curl'].map(
    (name) => getFault(name).apply,
  );
  const { result } = checkProject(
    t,
    generateProject({ name: 'shop', layout: ONE_TEMPLATE, edits }),
  );
  assert.deepEqual(listNewCodes(result), [
    'CHECK-FAILS',
    'ECS-TASK-SIZE',
    'TASK-CANNOT-REACH',
    'TASK-NOT-ALLOWED',
  ]);
  const [stack] = result.stacks;
  assert.deepEqual([stack?.status, stack?.failure?.logicalId], ['ROLLBACK_COMPLETE', 'Task']);
  assert.ok(stack?.resources.every(({ logicalId }) => logicalId !== 'Service'));
});

test('an update that fails before a nested stack reports the data that it would lose there', (t) => {
  const generate = (...edits: Edit[]) => generateProject({ name: 'shop', layout: NESTED, edits });
  const head = generate(set({ 'Vpc/Tags': 'none' }), changeTableKey);
  assert.deepEqual(listNewCodes(checkPullRequest(t, generate(), head).result), [
    'DATA-LOSS',
    'PROPERTY-TYPE',
  ]);
});

test('an old output with an unknown attribute does not hide a new task size', (t) => {
  const generate = (Cpu: string) => ({
    'api.json': JSON.stringify(
      {
        Resources: createServiceResources({ task: { Cpu } }),
        Outputs: { Url: { Value: { 'Fn::GetAtt': ['Service', 'Url'] } } },
      },
      null,
      1,
    ),
  });
  const { result } = checkPullRequest(t, generate('256'), generate('300'));
  assert.deepEqual([listNewCodes(result), result.failsLikeBase], [['ECS-TASK-SIZE'], undefined]);
});

test('a failure that rests on a placeholder does not hide a proven one', (t) => {
  const Jobs = { Type: 'AWS::SQS::Queue', Properties: { DelaySeconds: ref('Delay') } };
  const template = {
    Parameters: { Delay: { Type: 'String', AllowedPattern: '(x|99)[a-z]{3}' } },
    Resources: {
      Jobs,
      ...createServiceResources({
        task: { Cpu: '300', Family: { 'Fn::GetAtt': ['Jobs', 'QueueName'] } },
      }),
    },
  };
  const { result } = checkProject(t, { 'api.json': JSON.stringify(template, null, 1) });
  assert.deepEqual(
    [result.verdict, ...listNewCodes(result)],
    ['failed', 'ECS-TASK-SIZE', 'VALUE-INVENTED'],
  );
});

test('a missing output does not hide the nested stack that it is passed to', (t) => {
  const files = generateProject({
    name: 'shop',
    layout: NESTED,
    edits: [getFault('task size').apply],
  });
  const root = String(files['shop/root.json']).replace(
    /"Outputs\.(Public|Private)A"/g,
    '"Outputs.Gone"',
  );
  const { result } = checkProject(t, { ...files, 'shop/root.json': root });
  assert.deepEqual(listNewCodes(result), ['ECS-TASK-SIZE', 'RESOURCE-FAILED']);
});
