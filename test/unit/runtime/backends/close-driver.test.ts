import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closeDriver } from '../../../../src/runtime/backends/containers/connection.ts';

const rows: readonly { when: string; busyPolls: number; limitMs: number; polls: number }[] = [
  { when: 'the driver is idle', busyPolls: 0, limitMs: 60_000, polls: 1 },
  { when: 'its pending work finishes', busyPolls: 2, limitMs: 60_000, polls: 3 },
  { when: 'the timeout expires', busyPolls: Number.POSITIVE_INFINITY, limitMs: 0, polls: 1 },
];

for (const { when, busyPolls, limitMs, polls } of rows) {
  test(`\`closeDriver\` closes the driver and returns once ${when}`, async () => {
    const calls: string[] = [];
    const driver = {
      close: () => calls.push('close'),
      isBusy: () => calls.push('look') <= busyPolls + 1,
    };
    await closeDriver({ ...driver, close: () => void driver.close() }, limitMs);
    assert.deepEqual(calls, ['close', ...Array<string>(polls).fill('look')]);
  });
}
