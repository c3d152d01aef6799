import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findImageBehavior, parseScenario } from '../../../../src/input/scenario/index.ts';

const rows = [
  { keys: [], image: 'web:1', by: undefined },
  { keys: ['web:1'], image: 'web:1', by: 'web:1' },
  { keys: ['web:1'], image: 'web:11', by: undefined },
  { keys: ['*'], image: 'registry.example.com/shop/web:1', by: '*' },
  { keys: ['*/*:latest'], image: 'a.example.com/b/c:latest', by: '*/*:latest' },
  { keys: ['*/*:latest'], image: 'c:latest', by: undefined },
  { keys: ['web:*'], image: 'web:', by: 'web:*' },
  { keys: ['*web*1'], image: 'web1', by: '*web*1' },
  { keys: ['ab*ba'], image: 'aba', by: undefined }, // the pieces may not overlap
  { keys: ['*a*b'], image: 'aab', by: '*a*b' },
  { keys: ['*', 'shop/*', 'sho*'], image: 'shop/web:1', by: 'shop/*' },
  { keys: ['w.b:1'], image: 'web:1', by: undefined }, // no regular expressions
  {
    keys: ['a-very-long-pattern-*', 'a-very-long-pattern-x'],
    image: 'a-very-long-pattern-x',
    by: 'a-very-long-pattern-x',
  },
  { keys: ['*************', 'web:1'], image: 'web:1', by: 'web:1' }, // An exact match beats a longer pattern.
  { keys: ['w*:1', 'we*1'], image: 'web:1', by: 'w*:1' },
] as const;

for (const { keys, image, by } of rows) {
  test(`${image} among [${keys.join(' ')}]: ${by ?? 'the defaults'}`, () => {
    const entries = keys.map((key) => `  '${key}': {output: '${key}'}\n`).join('');
    const scenario = parseScenario(`images:\n${entries}`, 's.yml');
    const expected = {
      behavior: { output: by === undefined ? [] : [by] },
      named: by !== undefined,
    };
    assert.deepEqual(findImageBehavior(scenario, image), expected);
  });
}

test('without a scenario every image has the defaults', () => {
  assert.deepEqual(findImageBehavior(undefined, 'web:1'), {
    behavior: { output: [] },
    named: false,
  });
});

const PROGRAMS = `
images:
  shop:1:
    executables: [npm, sh]
    exits: { code: 7 }
    output: web
    commands:
      npm run migrate: { exits: { code: 0 } }
      npm *: { output: some script }
      sh -c idle:
`;
const IMAGE = { executables: ['npm', 'sh'] };

for (const [command, behavior] of [
  [[], { ...IMAGE, exits: { afterMs: 0, code: 7 }, output: ['web'] }],
  [['python'], { ...IMAGE, exits: { afterMs: 0, code: 7 }, output: ['web'] }],
  [['npm', 'run', 'migrate'], { ...IMAGE, exits: { afterMs: 0, code: 0 }, output: [] }],
  [['npm', 'start'], { ...IMAGE, output: ['some script'] }],
  [['sh', '-c', 'idle'], { ...IMAGE, output: [] }],
] as const) {
  test(`selects the behavior for the command "${command.join(' ')}"`, () => {
    const scenario = parseScenario(PROGRAMS, 's.yml');
    const result = findImageBehavior(scenario, 'shop:1', command);
    assert.deepEqual([result.behavior, result.named], [behavior, true]);
  });
}

const CONTAINERS = `
images:
  shop:1:
    platforms: [linux/arm64]
    output: web
    commands: { worker: { output: a worker } }
    containers:
      app: { output: any app }
      Worker/app: { output: that of Worker }
`;

for (const [service, container, command, expected] of [
  ['Web', 'web', '', 'web'],
  ['Web', 'web', 'worker', 'a worker'],
  ['Web', 'app', 'worker', 'any app'],
  ['Worker', 'app', '', 'that of Worker'],
  ['Worker', 'web', '', 'web'],
  [undefined, 'app', '', 'any app'],
] as const) {
  test(`container ${container} of ${service} that runs "${command}" prints "${expected}"`, () => {
    const { images } = parseScenario(CONTAINERS, 's.yml');
    const known = { images, service };
    const { behavior } = findImageBehavior(known, 'shop:1', [command], container);
    assert.deepEqual(behavior, { platforms: ['linux/arm64'], output: [expected] });
  });
}
