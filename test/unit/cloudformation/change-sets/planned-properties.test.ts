import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonValue } from '../../../../src/base/common/index.ts';
import { previewValue } from '../../../../src/cloudformation/change-sets/planned-properties.ts';
import { createPendingToken, KNOWN_AFTER_APPLY } from '../../../../src/input/language/index.ts';

const values: readonly (readonly [string, JsonValue, JsonValue])[] = [
  ['a number', 80, '80'],
  ['a resource reference', { Ref: 'Topic' }, KNOWN_AFTER_APPLY],
  ['a pending export', createPendingToken('vpc'), KNOWN_AFTER_APPLY],
  ['a string containing a pending export', `of ${createPendingToken('vpc')}`, KNOWN_AFTER_APPLY],
  ['a hidden value', '{{resolve:noecho:web/Password}}', '{{resolve:noecho:web/Password}}'],
];

for (const [what, value, shown] of values) {
  test(`C9: ${what} is shown as ${JSON.stringify(shown)} before a deployment`, () => {
    assert.deepEqual(previewValue(value, undefined), shown);
  });
}
