import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evaluateWaiter, WAITERS } from '../../../../src/aws/ecs/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcsApi,
  register,
} from '../../../support/ecs-world.ts';

const MISSING = { failures: [{ arn: 'a', reason: 'MISSING' }] };

function service(
  status: string,
  running: number,
  deployments = 1,
  more: JsonObject = {},
): JsonObject {
  return {
    status,
    runningCount: running,
    desiredCount: 2,
    ...more,
    deployments: Array.from({ length: deployments }, () => ({})),
  };
}
const services = (...items: JsonObject[]): JsonObject => ({ services: items, failures: [] });
const emptyResponse = (more: JsonObject = { failures: [] }): JsonObject => ({
  services: [],
  tasks: [],
  ...more,
});
const tasks = (...statuses: string[]): JsonObject => ({
  tasks: statuses.map((lastStatus) => ({ lastStatus })),
  failures: [],
});

const cases: readonly {
  readonly rule: string;
  readonly waiter: keyof typeof WAITERS;
  readonly when: string;
  readonly response: JsonObject;
  readonly expected: string;
}[] = [
  ...(
    [
      ['8.6', 'runningCount equals desiredCount', services(service('ACTIVE', 2)), 'success'],
      ['8.6', 'one task is missing', services(service('ACTIVE', 1)), 'retry'],
      ['8.6', 'an old deployment remains', services(service('ACTIVE', 2, 2)), 'retry'],
      [
        '8.6',
        'only one of two services is stable',
        services(service('ACTIVE', 2), service('ACTIVE', 0)),
        'retry',
      ],
      ['8.6', 'the service is MISSING', emptyResponse(MISSING), 'failure'],
      ['8.6', 'the service is INACTIVE', services(service('INACTIVE', 2)), 'failure'],
      [
        '8.1',
        'the service is DRAINING with matching counts',
        services(service('DRAINING', 2)),
        'failure',
      ],
      [
        '8.4',
        'a FAILED deployment runs the desired count',
        services(service('ACTIVE', 2, 1, { rolloutState: 'FAILED' })),
        'success',
      ],
      [
        '8.4',
        'an additional task is pending',
        services(service('ACTIVE', 2, 1, { pendingCount: 1 })),
        'success',
      ],
      ['8.5', 'the response is empty', emptyResponse(), 'success'],
    ] as const
  ).map(([rule, when, response, expected]) => ({
    rule,
    waiter: 'servicesStable' as const,
    when,
    response,
    expected,
  })),
  ...(
    [
      ['8.7', 'servicesInactive', 'one is INACTIVE', services(service('INACTIVE', 0)), 'success'],
      [
        '8.7',
        'servicesInactive',
        'the service is DRAINING',
        services(service('DRAINING', 0)),
        'retry',
      ],
      ['8.7', 'servicesInactive', 'the service is MISSING', emptyResponse(MISSING), 'failure'],
      ['8.8', 'tasksRunning', 'all are RUNNING', tasks('RUNNING', 'RUNNING'), 'success'],
      ['8.8', 'tasksRunning', 'one is pending', tasks('RUNNING', 'PENDING'), 'retry'],
      ['8.8', 'tasksRunning', 'one is stopped', tasks('RUNNING', 'STOPPED'), 'failure'],
      ['8.8', 'tasksRunning', 'one is MISSING', emptyResponse(MISSING), 'failure'],
      ['8.8', 'tasksRunning', 'the response is empty', tasks(), 'retry'],
      ['8.9', 'tasksStopped', 'all stopped', tasks('STOPPED', 'STOPPED'), 'success'],
      ['8.9', 'tasksStopped', 'one is RUNNING', tasks('STOPPED', 'RUNNING'), 'retry'],
      ['8.9', 'tasksStopped', 'one is MISSING', emptyResponse(MISSING), 'retry'],
    ] as const
  ).map(([rule, waiter, when, response, expected]) => ({ rule, waiter, when, response, expected })),
];

for (const { rule, waiter, when, response, expected } of cases) {
  test(`${rule}: ${waiter}, ${when}: ${expected}`, () => {
    assert.equal(evaluateWaiter(WAITERS[waiter], response), expected);
  });
}

test('8.1, 8.6 to 8.9: each waiter has the documented delay, attempts and acceptor order', () => {
  const summaries = Object.entries(WAITERS).map(
    ([name, { delaySeconds, maxAttempts, acceptors }]) =>
      [
        `${name} ${delaySeconds} s × ${maxAttempts}:`,
        ...acceptors.map(({ state, when }) => `${state} if ${when};`),
      ].join(' '),
  );
  assert.deepEqual(summaries, [
    'servicesStable 15 s × 40: failure if any failure is MISSING; failure if any service is DRAINING; failure if any service is INACTIVE; success if every service has one deployment and runs what it desires;',
    'servicesInactive 15 s × 40: failure if any failure is MISSING; success if any service is INACTIVE;',
    'tasksRunning 6 s × 100: failure if any task is STOPPED; failure if any failure is MISSING; success if every task is RUNNING;',
    'tasksStopped 6 s × 100: success if every task is STOPPED;',
  ]);
});

test('8.6, 8.7: servicesStable and servicesInactive follow a service from creation to deletion', () => {
  const world = createEcsWorld();
  register(world, 'web:1');
  createWeb(world);
  const api = getEcsApi(world);
  const evaluate = (waiter: 'servicesStable' | 'servicesInactive') =>
    evaluateWaiter(WAITERS[waiter], api.describeServices({ services: ['web'] }));
  assert.equal(evaluate('servicesStable'), 'retry');
  advanceTime(world, 60_000);
  assert.deepEqual(
    [evaluate('servicesStable'), evaluate('servicesInactive')],
    ['success', 'retry'],
  );
  api.deleteService({ service: 'web', force: true });
  assert.deepEqual(
    [evaluate('servicesStable'), evaluate('servicesInactive')],
    ['failure', 'retry'],
  );
  advanceTime(world, 60_000);
  assert.deepEqual(
    [evaluate('servicesStable'), evaluate('servicesInactive')],
    ['failure', 'success'],
  );
});
