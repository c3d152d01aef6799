import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listFailedContainers, type TaskView } from '../../../../../src/base/events/index.ts';

const UNHEALTHY = { healthStatus: 'UNHEALTHY' };
const ERROR = { logTail: ['Error: no region'] };

for (const [what, first, second, stoppedBy, expected] of [
  ['the exit that stopped the task', { exitCode: 1, ...ERROR }, { exitCode: 0 }, ['b'], ['b']],
  ['a crash, not a kill after the stop timeout', { exitCode: 137 }, { exitCode: 2 }, [], ['b']],
  ['a failed check, not an exit after it', { exitCode: 1 }, UNHEALTHY, [], ['b']],
  ['a proxy and its upstream', { logTail: ['upstream timed out'] }, ERROR, ['a'], ['a', 'b']],
  ['a target, not a sidecar with errors', {}, ERROR, ['a'], ['a']],
  ['all, if nothing distinguishes them', {}, {}, [], ['a', 'b']],
] as const) {
  test(`the failed containers of a task: ${what}`, () => {
    const stopped = { exitCode: 143, reason: null, logTail: [] };
    const containers = [
      { name: 'a', ...stopped, ...first },
      { name: 'b', ...stopped, ...second },
    ];
    const failed = listFailedContainers({ containers, stoppedBy } as unknown as TaskView);
    assert.deepEqual(
      failed.map(({ name }) => name),
      expected,
    );
  });
}
