import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findDeep, type JsonValue } from '../../../../src/base/common/index.ts';

const VALUE = { a: ['x', { b: 'y', c: [null] }], d: 'z' };
const isText = (value: JsonValue) => typeof value === 'string';

test('returns matches in document order with their paths', () => {
  assert.deepEqual(findDeep(VALUE, isText), [
    { value: 'x', path: ['a', 0] },
    { value: 'y', path: ['a', 1, 'b'] },
    { value: 'z', path: ['d'] },
  ]);
});

test('does not descend into matches or skipped keys', () => {
  assert.deepEqual(findDeep(VALUE, Array.isArray), [{ value: VALUE.a, path: ['a'] }]);
  assert.deepEqual(findDeep(VALUE, isText, new Set(['a'])), [{ value: 'z', path: ['d'] }]);
});
