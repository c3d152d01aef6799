// @slow
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { assertWithinPolicy } from '../../support/check-policy.ts';
import { createTempDir } from '../../support/command.ts';
import { summarize } from './scenarios.ts';
import { createWorkload, listRepeatedCalls } from './workload.ts';

const STABLE = { verdict: 'stable', findings: [] };

async function listActions({ account, check }: ReturnType<typeof createWorkload>) {
  assert.deepEqual(summarize(await check()), STABLE);
  assertWithinPolicy(account.calls);
  return account.calls.map(({ action }) => action).sort();
}

const create = (t: TestContext, stacks: number, unrelated = 0) =>
  createWorkload(createTempDir(t), stacks, unrelated);

test('stacks that share resources read each of them once', async (t) => {
  const workload = create(t, 3);
  await listActions(workload);
  assert.deepEqual(listRepeatedCalls(workload.account), []);
});

test('the calls do not grow with unrelated resources', async (t) => {
  assert.deepEqual(await listActions(create(t, 2, 120)), await listActions(create(t, 2)));
});

test('exports on the last page are found, and each page is read once', async (t) => {
  const workload = create(t, 2, 120);
  workload.account.exports.reverse();
  const actions = await listActions(workload);
  assert.equal(actions.filter((action) => action === 'cloudformation:ListExports').length, 3);
});
