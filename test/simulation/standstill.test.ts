import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MINUTE_MS } from '../../src/base/common/index.ts';
import { drawHang, runHangCase } from '../support/hang-run.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';

/** Fewer cases than usual, because each simulates hours of retries. */
const CASES = Math.ceil(SEEDS / 20);

/**
 * Runs each generated hanging deployment twice: once through every retry, and once with the
 * repeating retries fast-forwarded.
 */
test('fast-forwarding a stalled deployment gives the same result at the same time', async () => {
  let fastForwards = 0;
  for (const seed of listSeeds(CASES)) {
    const hangCase = drawHang(seed);
    const count = () => {
      fastForwards += 1;
    };
    const [fast, full] = [await runHangCase(hangCase, count), await runHangCase(hangCase)];
    assert.deepEqual(fast.events, full.events, `SEED=${seed}`);
    // The record says so whenever a count is too low.
    if (!fast.hasSkippedRetries) assert.deepEqual(fast.counts, full.counts, `SEED=${seed}`);
  }
  // The comparison proves nothing unless some case was fast-forwarded.
  assert(fastForwards > 0 || process.env['SEED'] !== undefined);
});

test('with --no-fail-fast and a set limit, the counts are those of a run that skips nothing', async () => {
  for (const seed of listSeeds(CASES)) {
    const hangCase = drawHang(seed);
    const waiting = { limitMs: (10 + (seed % 30)) * MINUTE_MS, isSet: true, runsRetries: true };
    assert.deepEqual(
      await runHangCase(hangCase, () => undefined, waiting),
      await runHangCase(hangCase, undefined, waiting),
      `SEED=${seed}`,
    );
  }
});
