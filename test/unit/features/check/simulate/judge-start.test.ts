import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { StartFailure } from '../../../../../src/deploy/requests/index.ts';
import { judgeStart } from '../../../../../src/features/check/simulate/starts/judge-start.ts';
import type { TaskStandIn } from '../../../../../src/runtime/containers/index.ts';
import { createChooser } from '../../../../support/generated-project.ts';
import { listSeeds } from '../../../../support/seeds.ts';

type Start = Parameters<typeof judgeStart>[0];

const KEY: TaskStandIn = { kind: 'secret', name: 'key', container: 'api', variable: 'API_KEY' };
const DATABASE: TaskStandIn = { kind: 'database', name: 'Orders' };

const createStandIn = (name, fields): TaskStandIn => ({
  kind: 'value',
  name,
  dependency: { name, reason: '', hint: '', ...fields },
});
const SHA = createStandIn('the build argument SHA', { emptyVariables: ['SHA', 'RELEASE'] });
const GRANT = createStandIn('the table orders', { isRemote: true, isAws: true });
const healthy = (...standIns: TaskStandIn[]): Start => ({ outcome: 'healthy', standIns });
const unpulled: Start = {
  outcome: 'not-started',
  obstacle: { kind: 'image', reason: 'its image cannot be pulled' },
  standIns: [],
};

function failed(output: string, fields: Partial<StartFailure> = {}, standIns = [KEY]): Start {
  const failure = { container: 'api', kind: 'exit', exitCode: 1, reason: 'exited' } as const;
  return {
    outcome: 'failed',
    failure: { ...failure, output: output.split('\n'), ...fields },
    standIns,
  };
}

const CRASH = failed('Error: invalid API_KEY');
const UNBUILT = failed('make: no rule', { kind: 'build' });
const NO_PACKAGE = failed('ERROR: no version of a (from versions: none)', { kind: 'build' });
const UNLOADED = failed("Error: Could not import 'app'.");
const UNHEALTHY = failed('listening', { kind: 'target-health' });
const OFFLINE = failed('Error: getaddrinfo EAI_AGAIN example.com', {}, []);
const killed = (output: string) => failed(output, { exitCode: 137 });

describe('a start', () => {
  const rows: readonly (readonly [string, Start, Start | undefined, string])[] = [
    ['is healthy', healthy(KEY), undefined, 'healthy'],
    [
      'fails beside a placeholder that the healthy base has',
      failed('TypeError: x'),
      healthy(KEY),
      'new',
    ],
    [
      'fails beside a renamed secret',
      failed('TypeError: x'),
      healthy({ ...KEY, name: 'old' }),
      'new',
    ],
    ['rejects a placeholder that the healthy base accepts', CRASH, healthy(KEY), 'stand-in'],
    [
      'reads a build argument that both lack',
      failed('Error: RELEASE is empty', {}, [SHA]),
      healthy(SHA),
      'stand-in',
    ],
    [
      'fails beside a build argument that both lack',
      failed('Error: no release', {}, [SHA]),
      healthy(SHA),
      'new',
    ],
    [
      'fails beside a new build argument',
      failed('Error: bad version', {}, [SHA]),
      healthy(),
      'stand-in',
    ],
    [
      'lacks a module beside a new build argument',
      failed('SyntaxError: x', {}, [SHA]),
      healthy(),
      'new',
    ],
    [
      'fails beside a new grant',
      failed('Error: the server has a bad token', {}, [GRANT]),
      healthy(),
      'new',
    ],
    [
      'calls what a new grant allows',
      failed('botocore.errorfactory.ResourceNotFoundException: x', {}, [GRANT]),
      healthy(),
      'stand-in',
    ],
    ['fails with a secret that only the change has', CRASH, healthy(), 'stand-in'],
    [
      'lacks a table of a new database',
      failed('ERROR: relation "orders" does not exist', {}, [KEY, DATABASE]),
      healthy(KEY),
      'stand-in',
    ],
    [
      'lacks its program beside a new secret',
      failed('sh: serve: not found', { exitCode: 127 }),
      healthy(),
      'new',
    ],
    ['fails like the base', CRASH, CRASH, 'old'],
    ['fails with another error than the base', CRASH, failed('Error: no table'), 'different'],
    ['fails in a new service', CRASH, undefined, 'no-control'],
    ['fails, while the base cannot be pulled', CRASH, unpulled, 'no-control'],
    ['fails, while the base cannot be built', CRASH, UNBUILT, 'no-control'],
    ['cannot be built, unlike the healthy base', UNBUILT, healthy(), 'new'],
    ['cannot be built, unlike the base that crashes', UNBUILT, CRASH, 'new'],
    ['cannot be built, like the base', UNBUILT, UNBUILT, 'old'],
    ['lacks a module, while the base is unhealthy', UNLOADED, UNHEALTHY, 'new'],
    ['lacks a module, while the base rejects a secret', UNLOADED, CRASH, 'new'],
    ['lacks another module than the base', UNLOADED, failed('SyntaxError: x'), 'different'],
    ['rejects a secret, while the base is unhealthy', CRASH, UNHEALTHY, 'different'],
    ['cannot reach a host, while the base is unhealthy', OFFLINE, UNHEALTHY, 'different'],
    ['cannot reach a host, like the base', OFFLINE, OFFLINE, 'old'],
    ['is unhealthy, while the base lacks a module', UNHEALTHY, UNLOADED, 'further'],
    ['is unhealthy, while the base rejects a secret', UNHEALTHY, CRASH, 'different'],
    ['crashes by itself after a repair', failed('TypeError: x', {}, []), UNLOADED, 'different'],
    ['names a package that the base does not need', NO_PACKAGE, healthy(), 'new'],
    ['finds no package, like the base', NO_PACKAGE, NO_PACKAGE, 'old'],
    ['is killed at another line than the base', killed('step 1'), killed('step 2'), 'old'],
  ];
  for (const [condition, change, base, expected] of rows) {
    test(`that ${condition} is judged as ${expected}`, () => {
      assert.equal(judgeStart(change, base).kind, expected);
    });
  }

  test('that cannot be tried is old only if the base has the same obstacle', () => {
    assert.deepEqual(judgeStart(unpulled, unpulled), { kind: 'not-started', isOld: true });
    assert.deepEqual(judgeStart(unpulled, healthy()), { kind: 'not-started', isOld: false });
  });
});

describe('two failures', () => {
  const judge = (a: string, b: string, fields: Partial<StartFailure> = {}) =>
    judgeStart(failed(a, fields), failed(b, fields)).kind;

  for (const [what, a, b] of [
    ['times', '2026-01-02T03:04:05.678Z FATAL no key', '2026-01-03T13:14:15.001Z FATAL no key'],
    ['dates in words', 'Mon Jan  5 03:04:05 no key', 'Tue Jan  6 00:00:01 no key'],
    ['durations', 'timed out after 3001ms', 'timed out after 2998.5ms'],
    ['addresses', 'dial 10.0.0.4:41234->10.0.0.9:5432', 'dial 10.1.0.7:50001->10.1.0.2:5432'],
    [
      'IDs',
      'request 0f8fad5b-d9cb-469f-a165-70867728950e',
      'request 7c9e6679-7425-40de-944b-e07fc1f90ae7',
    ],
    ['processes', '{"pid":17,"msg":"no key"}', '{"pid":18,"msg":"no key"}'],
    [
      'line numbers',
      'app.sh: line 4: no key (main.go:10:2)',
      'app.sh: line 9: no key (main.go:31:7)',
    ],
    ['frames', 'Error: no key\n    at load (a.js:1)', 'Error: no key\n    at read (b.js:2)'],
    ['output that arrives late', 'Error: no key', 'Error: no key\nstarting'],
    ['earlier output', 'starting\nError: no key', 'starting v2\nready\nError: no key'],
  ] as const) {
    test(`that differ only in ${what} are the same`, () => assert.equal(judge(a, b), 'old'));
  }

  for (const [what, a, b] of [
    ['the name of a variable', "KeyError: 'DB_HOST'", "KeyError: 'REDIS_HOST'"],
    ['a port', 'refused 127.0.0.1:5432', 'refused 127.0.0.1:6379'],
    ['a status', 'upstream answered 404', 'upstream answered 500'],
    ['an error before the last line', 'TypeError: x\nNode.js v22', 'Error: no key\nNode.js v22'],
    ['a further last line', 'starting', 'starting\nbad key'],
    ['the line after a common error', 'error: no cache\nbad key', 'error: no cache\nbad port'],
  ] as const) {
    test(`that differ in ${what} are different`, () => assert.equal(judge(a, b), 'different'));
  }

  const clocks = [
    'Y-M-D h:m:s:f',
    '[D/M/Y, h:m:s PM]',
    'YMDThms',
    'h.m.s.f',
    'EMD h:m:s.f',
    '[   s.f]',
    'D.M.Y h-m-s',
    'time=Y_M_D_f',
  ];
  for (const seed of listSeeds(60)) {
    test(`SEED=${seed}: an error is old exactly if the base printed it, in any layout`, () => {
      const { one } = createChooser(seed);
      const [clock, indent] = [one(clocks), one(['  ', '    ', '\t', '- ', ' * '])];
      const heading = one([
        'Invalid configuration:',
        'ValidationError: bad settings',
        'FATAL settings',
      ]);
      const problem = one(['missing', 'must be set', 'expected a URL']);
      const ending = one(['', '\nexiting']);
      const print = (second: number, ...names: string[]) => {
        const parts = { Y: 2026, M: 11, D: 12, h: 10, m: second, s: second, f: second * 101 };
        return [
          `${clock.replace(/time|PM|[YMDhmsf]/g, (key) => parts[key] ?? key)} ${heading}`,
          ...names.map((name) => `${indent}${name}: ${problem}`),
          `    at load${second} (app.js:${second})${ending}`,
        ].join('\n');
      };
      assert.equal(judge(print(21, 'KEY'), print(47, 'KEY')), 'old', print(21, 'KEY'));
      assert.equal(
        judge(print(21, 'QUEUE', 'KEY'), print(21, 'KEY')),
        'different',
        print(21, 'KEY'),
      );
    });
  }

  test('of a health check do not differ by ordinary output', () => {
    assert.equal(judge('GET /\nGET /', 'hello', { kind: 'health-check' }), 'old');
  });

  for (const fields of [
    { container: 'proxy' },
    { kind: 'health-check' },
    { exitCode: 2 },
  ] as const) {
    test(`with another ${Object.keys(fields)} are different`, () => {
      assert.equal(judgeStart(failed('no key'), failed('no key', fields)).kind, 'different');
    });
  }
});
