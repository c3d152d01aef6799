import assert from 'node:assert/strict';
import { test } from 'node:test';
import { omitEarlierTasks } from '../../../../src/base/events/index.ts';

const record = { entries: [{ atMs: 105 }], startedAtMs: 100 };
const stopped = (deployment: string, atMs: number) => ({
  deployment,
  stoppingAtMs: atMs,
  stoppedAtMs: atMs,
});
const tasks = [stopped('first', 2), stopped('rolled-back', 50), stopped('new', 110)];
const FIRST = { id: 'first', createdAtMs: 0 };
const listKept = (deployments, own = record) =>
  omitEarlierTasks({ deployments, tasks }, own).tasks.map(({ deployment }) => deployment);

test('a deployment that starts before the first event is shown without the failures before it', () => {
  assert.deepEqual(listKept([FIRST, { id: 'new', createdAtMs: 100 }]), ['new']);
});

test('without a new deployment, a service keeps the earlier failures of its own deployment', () => {
  assert.deepEqual(listKept([FIRST]), ['first', 'new']);
});

test('evidence from AWS keeps the tasks of a deployment that was rolled back', () => {
  assert.deepEqual(listKept([FIRST], { entries: record.entries }), ['first', 'rolled-back', 'new']);
});
