import assert from 'node:assert/strict';
import { test } from 'node:test';
import { appendChoices, formatChoices, suggestChoices } from '../../../../src/base/common/index.ts';

test('choices start with names that contain the wrong one, then with similar ones', () => {
  const names = ['Database', 'Rule', 'ExecutionRole', 'TaskRole'];
  assert.equal(formatChoices('role', names), 'TaskRole, ExecutionRole, Rule, Database');
});

test('a long list of choices is cut after the closest eight', () => {
  const names = Array.from({ length: 30 }, (_, index) => `Queue${index}`);
  assert.match(formatChoices('Queue29x', names), /^Queue29, (Queue\d+,? ){7}and 22 more$/);
});

test('without choices, the instruction stands alone', () => {
  assert.equal(appendChoices('Add it.', 'Keys', 'a', []), 'Add it.');
});

test('a misspelling of the only choice is not followed by a list', () => {
  assert.deepEqual(suggestChoices('Add it.', 'Keys', 'hots', ['host']), {
    hint: 'Did you mean "host"?',
    meant: 'host',
  });
});
