import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeFailingStart } from '../../../../src/aws/ecs/tasks/failing-starts.ts';
import type { FailureSigns } from '../../../../src/aws/task-runtime/index.ts';

interface Situation extends Partial<FailureSigns> {
  readonly passesAfterSeconds?: number;
  /** A task of another service, which started at that time. */
  readonly other?: { readonly phase: string; readonly startedAtMs: number };
  readonly timing?: 'aws';
}

/** Judges tasks that ECS would stop after 60 s, and returns the age and judgment of each. */
function judge({ activity = 'idle', evidence, passesAfterSeconds, other, timing }: Situation) {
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
      const context = {
        nowMs: startedAtMs + seconds * 1000,
        state: { tasks: { task, ...(other && { other: { ...other, service: 'api' } }) } },
        runtime: { describeFailure: () => ({ activity, evidence }) },
        targets: { describeNewTarget: () => ({ passingSinceMs }) },
        getRules: () => ({ checksTargetsEarly: timing !== 'aws' }),
      };
      const service = { deployments: [deployment] };
      const judgment = judgeFailingStart(
        context as never,
        service as never,
        task as never,
        'failed',
      );
      if (judgment === 'wait') continue;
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
  [
    'a definite status code gets a little longer to recover',
    { evidence: 'status' },
    '75 conclusive',
  ],
  [
    'a recovery is measured, and the next task decides',
    { evidence: 'status', passesAfterSeconds: 70 },
    '70 stop, 60 conclusive',
  ],
  ['a closed port takes as long as three tasks', {}, '120 stop, 60 conclusive'],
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
  ['AWS timing takes no shortcut', { evidence: 'configuration', timing: 'aws' }, THREE_ROUNDS],
];

for (const [title, situation, expected] of rows)
  test(`a failing start: ${title}`, () => assert.equal(judge(situation), expected));
