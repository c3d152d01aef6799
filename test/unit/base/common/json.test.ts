import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyJson } from '../../../../src/base/common/index.ts';

test('copyJson shares nothing with its input and keeps a member named __proto__', () => {
  const value = JSON.parse('{"list":[{"a":1},null,true],"__proto__":{"b":"x"}}');
  const copy = copyJson(value);
  assert.deepEqual(copy, value);
  assert.deepEqual(Object.keys(copy), ['list', '__proto__']);
  assert.notEqual(copy.list[0], value.list[0]);
});
