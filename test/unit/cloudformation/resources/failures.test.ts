import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailureFormat } from '../../../../src/base/common/index.ts';
import {
  listResourceFailures,
  parseResourceFailure,
} from '../../../../src/cloudformation/resources/failures.ts';

for (const failure of listResourceFailures() as readonly FailureFormat<string>[]) {
  test(`${failure.kind} round-trips: ${failure.template.slice(0, 60)}`, () => {
    const names = failure.template.match(/(?<=\{)\w+(?=\})/g) ?? [];
    const values = Object.fromEntries(names.map((name, index) => [name, `value${index}`]));
    const { message, detail } = failure.create(values);
    assert.deepEqual(failure.parse(message), detail);
    // An earlier failure may match too, but it must lead to the same diagnosis.
    const { kind, hint, path } = parseResourceFailure(message) ?? {};
    assert.deepEqual([kind, hint, path], [detail.kind, detail.hint, detail.path]);
  });
}

test('an unknown message has no detail', () => {
  assert.equal(parseResourceFailure('Internal failure'), undefined);
});

test('an AWS error quoted by a custom resource contributes only its hint', () => {
  const reason = 'The bucket you tried to delete is not empty';
  const detail = parseResourceFailure(
    `Received response status [FAILED] from custom resource. Message returned: ${reason}`,
  );
  assert.deepEqual(detail, {
    kind: 'custom-resource-failed',
    hint: parseResourceFailure(reason)?.hint,
  });
});
