import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countSimulated, runWithReuse } from '../../../src/base/host/index.ts';
import { runWithBudget } from '../../../src/deploy/variants/budget.ts';
import { createVariants } from '../../../src/deploy/variants/variants.ts';

const runCheck = (options, action) => runWithReuse(() => runWithBudget(options, action));

function createSearch(resources: number) {
  const simulated: string[] = [];
  const variants = createVariants({
    identify: (input: string) => [input],
    async simulate(input) {
      simulated.push(input);
      countSimulated(resources);
      return [...input];
    },
    list: (letters) => letters,
    isSame: Object.is,
  });
  return { variants, simulated };
}

test('a variant is simulated once, and says what came and went', async () => {
  const { variants, simulated } = createSearch(1);
  const { came, went } = await variants.decide('bc', ['a', 'b']);
  assert.deepEqual([came, went], [['c'], ['a']]);
  assert.deepEqual((await variants.decide('bc', ['c'])).came, ['b']);
  assert.deepEqual(simulated, ['bc']);
});

const countTried = (options, deciding: number, claim) =>
  runCheck(options, async () => {
    countSimulated(deciding);
    const { variants, simulated } = createSearch(500);
    for (const input of 'abcdefghijklmnopqrst') await variants.explore(input, [], claim);
    return simulated.length;
  });

test('optional work grows with the deciding work, and a repair gets the most', async () => {
  const tried = [];
  for (const deciding of [100, 8000])
    for (const gain of ['repair', 'warning', 'aside'])
      tried.push(await countTried({}, deciding, { gain }));
  assert.deepEqual(tried, [4, 2, 1, 8, 4, 0]);
});

test('--verbose lifts every limit, and --strict those on warnings', async () => {
  assert.equal(await countTried({ exhaustive: true }, 100, { gain: 'repair' }), 20);
  assert.equal(await countTried({ strict: true }, 100, { gain: 'aside' }), 20);
  assert.equal(await countTried({ failOn: 'warning' }, 100, { gain: 'warning' }), 20);
  assert.equal(await countTried({ strict: true }, 100, { gain: 'repair' }), 4);
});

test('a spent budget still has the earlier variants, and those that decide', () =>
  runCheck({}, async () => {
    const { variants } = createSearch(5000);
    const claim = { gain: 'repair' } as const;
    await variants.explore('a', [], claim);
    assert.equal(await variants.explore('b', [], claim), undefined);
    assert.deepEqual((await variants.explore('a', [], claim)).run, ['a']);
    assert.deepEqual((await variants.decide('b')).run, ['b']);
  }));
