import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { matchesGlob, matchesWildcard } from '../../../../src/base/common/index.ts';

const toText = (characters) => fc.string({ unit: fc.constantFrom(...characters), maxLength: 6 });
/** The text fills in the pattern, and can lose a character. */
const PAIR = fc
  .tuple(toText('aaa/.🚀***?'), toText('ab/🚀'), fc.nat(8))
  .map(([pattern, filler, lost]) => {
    const filled = pattern.replace('*', filler).replaceAll('*', '').replace('?', '🚀');
    return [pattern, [...filled].toSpliced(lost, 1).join('')];
  });

const toModel = (pattern, wildcards) =>
  new RegExp(`^${[...pattern].map((one) => wildcards[one] ?? RegExp.escape(one)).join('')}$`, 'u');

test('an asterisk stands for any text, and every other character for itself', async () => {
  const property = fc.property(PAIR, ([pattern, text]) => {
    const expected = toModel(pattern, { '*': '.*' }).test(text);
    assert.equal(matchesWildcard(pattern, text), expected);
    assert.equal(matchesWildcard(pattern.replaceAll('*', '<>'), text, '<>'), expected);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test('in a glob, a question mark also stands for one character', async () => {
  const property = fc.property(PAIR, ([pattern, text]) => {
    assert.equal(matchesGlob(pattern, text), toModel(pattern, { '*': '.*', '?': '.' }).test(text));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test('wildcards in the text are unknown characters only on request', () => {
  assert.equal(matchesGlob('shop-prod', 'shop-*'), false);
  assert.equal(matchesGlob('shop-prod', 'shop-*', true), true);
  assert.equal(matchesGlob('shop-prod', 'sho?-prod', true), true);
  assert.equal(matchesGlob('shop-prod', 'blog-*', true), false);
});
