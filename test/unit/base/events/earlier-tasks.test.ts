import assert from 'node:assert/strict';
import { test } from 'node:test';
import { omitEarlierTasks } from '../../../../src/base/events/index.ts';

const record = { entries: [{ atMs: 100 }] };
const old = { deployment: 'first', createdAtMs: 1, stoppingAtMs: 2, stoppedAtMs: 2 };
const toView = (deployment: string) => ({
  deployments: [{ id: 'first', createdAtMs: 0 }],
  tasks: [old, { deployment, createdAtMs: 101, stoppingAtMs: 102, stoppedAtMs: 102 }],
});

test('a deployment that was rolled back is shown without the failures before it', () => {
  const view = toView('second');
  assert.deepEqual(omitEarlierTasks(view, record).tasks, view.tasks.slice(1));
});

test('a service that keeps failing without a new deployment keeps its earlier failures', () => {
  assert.equal(omitEarlierTasks(toView('first'), record).tasks.length, 2);
});

test('a deployment that was rolled back keeps the tasks that failed before the record begins', () => {
  const view = toView('second');
  const tasks = [{ ...old, deployment: 'second' }, ...view.tasks];
  assert.deepEqual(omitEarlierTasks({ ...view, tasks }, record).tasks, [tasks[0], tasks[2]]);
});
