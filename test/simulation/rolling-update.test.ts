import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findUnserialisable, forkWorld, type World } from '../../src/runtime/world/index.ts';
import { createRollout, type Rollout } from '../support/rollout.ts';
import { forEachSeed, SEEDS } from '../support/seeds.ts';

const REPEATED_SEEDS = 100;
/** The records of the first test by seed, which save a later test its first run. */
const records = new Map<number, string>();

/**
 * Generates a service and a period of task failures and user actions from a seed, then deploys a
 * second revision. The invariants are checked at every step, some against a naive reference
 * implementation. A failure prints its seed: SEED=173 repeats one run, and `npm run seeds` runs ten
 * times as many.
 */
test('a rolling update stays within its task limits, and finishes once tasks stop failing', () => {
  const outcomes = new Map<string, number>();
  forEachSeed(SEEDS, (seed) => {
    const rollout = createRollout(seed); // checks the invariants at every step
    rollout.misbehave();
    rollout.recover();
    if (seed <= REPEATED_SEEDS) records.set(seed, JSON.stringify(rollout.world.record));
    const ending = rollout.ending();
    outcomes.set(ending, (outcomes.get(ending) ?? 0) + 1);
  });
  if (process.env['SEED'] !== undefined) return;
  // Checks that the seeds cover each outcome.
  for (const ending of ['completed', 'failed', 'rolled-back', 'holding']) {
    assert(
      (outcomes.get(ending) ?? 0) >= 10,
      `${ending}: ${outcomes.get(ending)} of ${SEEDS} seeds`,
    );
  }
});

test('the same seed gives a byte-identical record', () => {
  forEachSeed(REPEATED_SEEDS, (seed) => {
    assert.equal(runAndSerialize(seed), records.get(seed) ?? runAndSerialize(seed));
  });
});

test('different seeds give different records', () => {
  assert.notEqual(runAndSerialize(1), runAndSerialize(2));
});

test('a world that is forked or serialized during a rollout ends in the same state as the original', () => {
  forEachSeed(100, (seed) => {
    const rollout = createRollout(seed);
    rollout.misbehave();
    const { world } = rollout;
    assert.equal(findUnserialisable(world), undefined);
    const forked = rollout.continuedIn(forkWorld(world));
    const saved = rollout.continuedIn(JSON.parse(JSON.stringify(world)) as World);
    const before = JSON.stringify(world);
    for (const other of [forked, saved]) other.recover();
    assert.equal(JSON.stringify(world), before, 'a fork does not change the original');
    rollout.recover();
    assert.equal(JSON.stringify(forked.world), JSON.stringify(world));
    assert.equal(JSON.stringify(saved.world), JSON.stringify(world));
  });
});

function runAndSerialize(seed: number): string {
  const rollout: Rollout = createRollout(seed);
  rollout.misbehave();
  rollout.recover();
  return JSON.stringify(rollout.world.record);
}
