import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochMs } from '../../../../src/base/common/index.ts';
import { judgeService } from '../../../../src/deploy/containers/judge-service.ts';

const NOW = 100 as EpochMs;
const ready = (provenAtMs: number) => ({ state: 'ready', provenAtMs });
const failed = (round: number, isExcused = false) => ({
  state: 'failed',
  createdAtMs: round * 10,
  endedAtMs: round * 10 + 5,
  isExcused,
});
const judge = (tasks: readonly object[], more = {}) =>
  judgeService({ desiredCount: 1, tasks, rollout: 'steady', roundsMax: 3, ...more } as never, NOW);

test('a service works only while all its desired tasks are ready and proven', () => {
  assert.equal(judge([ready(NOW)]), 'working');
  assert.equal(judge([]), 'waiting');
  assert.equal(judge([ready(NOW + 1)]), 'waiting');
  assert.equal(judge([ready(NOW)], { desiredCount: 2 }), 'waiting');
  assert.equal(judge([ready(NOW)], { rollout: 'in-progress' }), 'waiting');
  assert.equal(judge([], { desiredCount: 0 }), 'idle');
});

test('tasks that fail at the same time are one round, whatever the desired count', () => {
  for (const desiredCount of [1, 2, 3]) {
    const fail = (rounds: readonly number[]) =>
      rounds.flatMap((round) => Array.from({ length: desiredCount }, () => failed(round)));
    assert.equal(judge(fail([0, 1]), { desiredCount }), 'waiting');
    assert.equal(judge([...fail([0, 1]), failed(2)], { desiredCount }), 'failing');
  }
});

test('an excuse leaves a lasting failure open, and never makes it a pass', () => {
  assert.equal(judge([failed(0), failed(1, true), failed(2)]), 'open');
  assert.equal(judge([failed(0, true)]), 'waiting');
  assert.equal(judge([failed(0, true), ready(NOW)]), 'working');
});

test('only a timeout that the user has set counts against the service', () => {
  assert.deepEqual(
    ['timeout', 'deadline', 'cut-off'].map((end) => judge([ready(NOW + 1)], { end })),
    ['failing', 'open', 'open'],
  );
});

test('a task that has finished proves its replacements, until one of them fails', () => {
  const finished = { ...failed(0), state: 'finished' };
  assert.equal(judge([finished, ready(NOW + 1)]), 'working');
  assert.equal(judge([finished, failed(1), ready(NOW + 1)]), 'waiting');
});
