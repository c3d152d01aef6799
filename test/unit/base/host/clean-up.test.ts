import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferCleanUps, scheduleCleanUp } from '../../../../src/base/host/index.ts';

test('a clean-up follows the verdict, even if the command fails', async () => {
  const steps: string[] = [];
  const remove = async () => void steps.push('removed');
  const command = deferCleanUps(async () => {
    await scheduleCleanUp(remove);
    steps.push('verdict');
    throw new Error('closed pipe');
  });
  await assert.rejects(command, /closed pipe/);
  await scheduleCleanUp(remove);
  assert.deepEqual(steps, ['verdict', 'removed', 'removed']);
});
