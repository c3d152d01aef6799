import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  judgeFailingStart,
  judgeInGracePeriod,
} from '../../../../src/aws/ecs/tasks/failing-starts.ts';
import type { FailureSigns } from '../../../../src/aws/task-runtime/index.ts';
import { createRecord } from '../../../../src/base/events/index.ts';

interface Situation extends Partial<FailureSigns> {
  readonly passesAfterSeconds?: number;
  /** A task of another service, which started at that time. */
  readonly other?: {
    readonly phase: string;
    readonly startedAtMs: number;
    readonly signs?: object;
  };
  readonly timing?: 'aws';
  readonly graceSeconds?: number;
}

/** Judges tasks that ECS would stop after their grace period, and returns the age and judgment of each. */
function judge(situation: Situation) {
  const {
    activity = 'idle',
    evidence,
    passesAfterSeconds,
    other,
    timing,
    graceSeconds = 60,
  } = situation;
  const counts = { counting: 0 };
  const deployment = {
    id: 'd',
    status: 'PRIMARY',
    rolloutState: 'IN_PROGRESS',
    failedTasks: 0,
    counts,
  };
  const judgments: string[] = [];
  let startedAtMs = 1000;
  while (judgments.length < 3 && !judgments.at(-1)?.endsWith('conclusive')) {
    const containers = evidence === 'container-check' ? 'UNHEALTHY' : undefined;
    const health = { containers, targets: { group: { status: 'UNHEALTHY' } } };
    const task = {
      id: 't',
      service: 'web',
      deployment: 'd',
      createdAtMs: startedAtMs,
      startedAtMs,
      health,
    };
    for (let seconds = 60; ; seconds += 1) {
      const passes = passesAfterSeconds !== undefined && seconds >= passesAfterSeconds;
      const passingSinceMs = passes ? startedAtMs + passesAfterSeconds * 1000 : null;
      const nowMs = startedAtMs + seconds * 1000;
      // The target needs five checks at intervals of 30 s, of which the first is due now.
      const progress = { passingSinceMs, intervalMs: 30_000, healthyAtMs: nowMs + 120_000 };
      const context = {
        nowMs,
        record: createRecord(),
        state: {
          services: {},
          tasks: { task, ...(other && { other: { ...other, service: 'api' } }) },
        },
        runtime: { describeFailure: (id) => (id === 't' ? { activity, evidence } : other?.signs) },
        targets: { describeNewTarget: () => progress },
        getRules: () => ({ checksTargetsEarly: timing !== 'aws' }),
      };
      const service = { deployments: [deployment] };
      const graceEndMs = startedAtMs + graceSeconds * 1000;
      const judgment =
        nowMs < graceEndMs
          ? judgeInGracePeriod(
              context as never,
              service as never,
              task as never,
              graceEndMs as never,
            )
          : judgeFailingStart(context as never, service as never, task as never, 'failed');
      if (judgment === 'wait' || typeof judgment === 'number') continue;
      judgments.push(`${seconds} ${judgment}`);
      deployment.failedTasks += 1;
      startedAtMs = context.nowMs + 1000;
      break;
    }
  }
  return judgments.join(', ');
}

const THREE_ROUNDS = '60 stop, 60 stop, 60 stop';
const rows: readonly [string, Situation, string][] = [
  ['an idle task on another port is conclusive', { evidence: 'configuration' }, '60 conclusive'],
  [
    'an idle task that fails its container check is conclusive',
    { evidence: 'container-check' },
    '60 conclusive',
  ],
  ['a definite status code gets the time that ECS allows', { evidence: 'status' }, '60 conclusive'],
  [
    'services that are stuck together are judged together',
    {
      evidence: 'status',
      other: { phase: 'running', startedAtMs: 0, signs: { activity: 'idle', evidence: 'status' } },
    },
    '60 conclusive',
  ],
  [
    'a recovery is measured, and the next task decides',
    { passesAfterSeconds: 70 },
    '70 stop, 60 conclusive',
  ],
  ['an idle task with a closed port is measured once', {}, '120 conclusive'],
  [
    'a busy task is measured',
    { activity: 'busy', passesAfterSeconds: 200 },
    '200 stop, 60 conclusive',
  ],
  [
    'no task is measured for more than 5 minutes',
    { activity: 'busy', evidence: 'configuration' },
    '300 stop, 60 conclusive',
  ],
  [
    'a busy task that fails its container check proves nothing',
    { activity: 'busy', evidence: 'container-check' },
    THREE_ROUNDS,
  ],
  [
    'another service that is not ready may be the cause',
    { evidence: 'container-check', other: { phase: 'running', startedAtMs: 0 } },
    THREE_ROUNDS,
  ],
  [
    'so may one that started after the task',
    { evidence: 'container-check', other: { phase: 'counting', startedAtMs: 5000 } },
    '60 stop, 60 conclusive',
  ],
  [
    'a definite status code is conclusive once the target cannot recover in time',
    { evidence: 'status', graceSeconds: 600 },
    '511 conclusive',
  ],
  [
    'a definite status code does not get a grace period of an hour',
    { evidence: 'status', graceSeconds: 3600 },
    '540 conclusive',
  ],
  [
    'a task that has begun to pass keeps its grace period',
    { evidence: 'status', graceSeconds: 600, passesAfterSeconds: 400 },
    '600 stop, 600 conclusive',
  ],
  [
    'a busy task keeps its grace period',
    { activity: 'busy', evidence: 'status', graceSeconds: 600 },
    '600 stop, 600 conclusive',
  ],
  [
    'an idle task with a closed port keeps its grace period',
    { graceSeconds: 900 },
    '900 conclusive',
  ],
  [
    'a task keeps its grace period while another service is not ready',
    { evidence: 'status', graceSeconds: 600, other: { phase: 'running', startedAtMs: 0 } },
    '600 stop, 600 stop, 600 stop',
  ],
  [
    'AWS timing waits for a long grace period',
    { evidence: 'status', graceSeconds: 600, timing: 'aws' },
    '600 stop, 600 stop, 600 stop',
  ],
  ['AWS timing takes no shortcut', { evidence: 'configuration', timing: 'aws' }, THREE_ROUNDS],
];

for (const [title, situation, expected] of rows)
  test(`a failing start: ${title}`, () => assert.equal(judge(situation), expected));
