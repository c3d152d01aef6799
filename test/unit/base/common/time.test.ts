import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EpochMs, toRfc3339 } from '../../../../src/base/common/index.ts';

test('toRfc3339 agrees with Date within and across seconds', () => {
  const start = Date.UTC(2000, 0, 1);
  for (const at of [start, start + 7, start + 999.9, start + 1_000, start + 42, 0, -1, -1_000.5]) {
    assert.equal(toRfc3339(at as EpochMs), new Date(at).toISOString());
  }
});
