import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { findReplacementCauses } from '../../../../src/cloudformation/change-sets/index.ts';

const createOnly = ['/Name', '/Network/Subnets', '/Items/*/Key'];

const rows: readonly { when: string; before: JsonObject; after: JsonObject; then: string }[] = [
  { when: 'it has another value', before: { Name: 'a' }, after: { Name: 'b' }, then: '/Name' },
  { when: 'it is added', before: {}, after: { Name: 'a' }, then: '/Name' },
  { when: 'it is removed', before: { Name: 'a' }, after: {}, then: '/Name' },
  { when: 'another one changes', before: { Name: 'a' }, after: { Name: 'a', Size: 1 }, then: '' },
  {
    when: 'a nested one changes',
    before: { Network: { Subnets: ['a'], Public: true } },
    after: { Network: { Subnets: ['b'], Public: false } },
    then: '/Network/Subnets',
  },
  {
    when: 'only its sibling changes',
    before: { Network: { Subnets: ['a'], Public: true } },
    after: { Network: { Subnets: ['a'] } },
    then: '',
  },
  {
    when: 'one element of a list changes',
    before: { Items: [{ Key: 1 }, { Key: 2, Value: 1 }] },
    after: { Items: [{ Key: 1 }, { Key: 3, Value: 1 }] },
    then: '/Items/*/Key',
  },
];

for (const { when, before, after, then } of rows) {
  test(`L32: a create-only property, and ${when}`, () => {
    assert.equal(findReplacementCauses({ createOnly }, before, after).join(' '), then);
  });
}
