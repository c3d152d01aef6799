import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addMs,
  HOUR_MS,
  MINUTE_MS,
  SIMULATION_START_MS,
  toRfc3339,
} from '../../../../src/base/common/index.ts';
import { buildPrediction, type StackResult } from '../../../../src/output/result/index.ts';
import type { Schedule, ScheduledResource } from '../../../../src/output/result/schedule.ts';

// How long an operation is expected to take on AWS, and which resources take that time.

type EventRow = readonly [afterMs: number, logicalId: string, status: string];

function run(verdict: StackResult['verdict'], events: readonly EventRow[], failing?: string) {
  const at = (ms: number) => toRfc3339(addMs(SIMULATION_START_MS, ms));
  const last = events.at(-1)?.[0] ?? 0;
  return {
    verdict,
    status: 'DONE',
    services: [],
    startedAt: at(0),
    finishedAt: at(last),
    events: events.map(([ms, logicalId, status]) => ({
      at: at(ms),
      logicalId,
      status,
      type: logicalId === 'web' ? 'AWS::CloudFormation::Stack' : 'AWS::X::Y',
    })),
    failure: failing === undefined ? null : { logicalId: failing, reason: '', then: null },
  } as unknown as StackResult;
}

/** A hang ends with a timeout, which is a fixed wait. */
function buildSchedule({ verdict, events }: StackResult): Schedule {
  const [fromMs = 0, untilMs = 0] = events
    .filter(({ logicalId }) => logicalId === 'A')
    .map(({ at }) => Date.parse(at));
  const fixedWaits = verdict === 'would-hang' ? [{ fromMs, untilMs }] : [];
  const resource = {
    dependsOn: [],
    explicitDependsOn: [],
    fixedWaits: [],
    pauses: [],
    pausedMinutes: 0,
  };
  const resources = new Map<string, ScheduledResource>([
    ['A', { ...resource, fixedWaits }],
    ['B', { ...resource, dependsOn: ['A'] }],
    ['Gateway', { ...resource, dependsOn: ['Vpc'] }],
  ]);
  return { resources, timeouts: [] };
}

const cases: readonly (readonly [string, StackResult, string])[] = [
  [
    'a successful operation lasts until the stack completes',
    run('stable', [
      [0, 'web', 'CREATE_IN_PROGRESS'],
      [0, 'A', 'CREATE_IN_PROGRESS'],
      [2 * MINUTE_MS, 'A', 'CREATE_COMPLETE'],
      [2 * MINUTE_MS, 'B', 'CREATE_IN_PROGRESS'],
      [10 * MINUTE_MS, 'B', 'CREATE_COMPLETE'],
      [10 * MINUTE_MS, 'web', 'CREATE_COMPLETE'],
    ]),
    '8 to 16: the slowest resource is B (AWS::X::Y), at about 8 min',
  ],
  [
    'a failed operation lasts until the failure, excluding the rollback',
    run(
      'failed',
      [
        [0, 'web', 'CREATE_IN_PROGRESS'],
        [0, 'A', 'CREATE_IN_PROGRESS'],
        [5 * MINUTE_MS, 'A', 'CREATE_FAILED'],
        [90 * MINUTE_MS, 'web', 'ROLLBACK_COMPLETE'],
      ],
      'A',
    ),
    '4 to 8: the slowest resource is A (AWS::X::Y), at about 5 min',
  ],
  [
    'a timeout has a fixed duration rather than an estimated range',
    run(
      'would-hang',
      [
        [0, 'web', 'CREATE_IN_PROGRESS'],
        [MINUTE_MS, 'A', 'CREATE_IN_PROGRESS'],
        [36 * HOUR_MS + MINUTE_MS, 'A', 'CREATE_FAILED'],
      ],
      'A',
    ),
    '2160 to 2162: A (AWS::X::Y) reaches its timeout',
  ],
  [
    'a continued rollback does not treat its initial rollback status as the failure',
    run(
      'would-hang',
      [
        [0, 'web', 'UPDATE_ROLLBACK_IN_PROGRESS'],
        [0, 'A', 'UPDATE_IN_PROGRESS'],
        [36 * HOUR_MS, 'A', 'UPDATE_FAILED'],
        [36 * HOUR_MS, 'web', 'UPDATE_ROLLBACK_FAILED'],
      ],
      'A',
    ),
    '2160 to 2161: A (AWS::X::Y) reaches its timeout',
  ],
  [
    'the time before a replaced resource is cleaned up is not attributed to it',
    run('stable', [
      [0, 'web', 'UPDATE_IN_PROGRESS'],
      [0, 'A', 'UPDATE_IN_PROGRESS'],
      [MINUTE_MS, 'A', 'UPDATE_COMPLETE'],
      [MINUTE_MS, 'B', 'UPDATE_IN_PROGRESS'],
      [9 * MINUTE_MS, 'B', 'UPDATE_COMPLETE'],
      [9 * MINUTE_MS, 'A', 'DELETE_IN_PROGRESS'],
      [10 * MINUTE_MS, 'A', 'DELETE_COMPLETE'],
      [10 * MINUTE_MS, 'web', 'UPDATE_COMPLETE'],
    ]),
    '8 to 16: the slowest resource is B (AWS::X::Y), at about 8 min',
  ],
  [
    'an invalid request fails immediately',
    run('invalid', [], 'A'),
    '0 to 1: AWS rejects the request immediately',
  ],
];

test('prediction: the critical path is traced back from the last resource to finish', () => {
  const result = run('stable', [
    [0, 'web', 'CREATE_IN_PROGRESS'],
    [0, 'Vpc', 'CREATE_IN_PROGRESS'],
    [0, 'Role', 'CREATE_IN_PROGRESS'],
    [13_000, 'Vpc', 'CREATE_COMPLETE'],
    [13_000, 'Gateway', 'CREATE_IN_PROGRESS'],
    [18_000, 'Role', 'CREATE_COMPLETE'],
    [118_000, 'Gateway', 'CREATE_COMPLETE'],
    [118_000, 'web', 'CREATE_COMPLETE'],
  ]);
  const { criticalPath, express } = buildPrediction(result, buildSchedule(result));
  const steps = criticalPath.map(({ logicalId, seconds }) => `${logicalId} ${seconds}`);
  assert.deepEqual([...steps, express], ['Vpc 13', 'Gateway 105', undefined]);
});

test('prediction: Express mode reports CREATE_COMPLETE even if a service never stabilizes', () => {
  const hangs = run(
    'would-hang',
    [
      [0, 'web', 'CREATE_IN_PROGRESS'],
      [0, 'A', 'CREATE_IN_PROGRESS'],
      [2 * MINUTE_MS, 'web', 'CREATE_IN_PROGRESS'],
      [36 * HOUR_MS, 'A', 'CREATE_FAILED'],
    ],
    'A',
  );
  const events = hangs.events.map((event, index) =>
    index === 2 ? { ...event, detailedStatus: 'CONFIGURATION_COMPLETE' as const } : event,
  );
  const { express } = buildPrediction({ ...hangs, events, operation: 'CREATE' });
  assert.deepEqual(express, { status: 'CREATE_COMPLETE', minutes: { low: 1, high: 4 } });
});

for (const [name, result, expected] of cases) {
  test(`prediction: ${name}`, () => {
    const { minutes, dominatedBy } = buildPrediction(result, buildSchedule(result));
    assert.equal(`${minutes.low} to ${minutes.high}: ${dominatedBy}`, expected);
  });
}
