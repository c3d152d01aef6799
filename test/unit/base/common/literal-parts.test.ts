import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canMatchPattern, findLiteralParts } from '../../../../src/base/common/index.ts';

/** `%` stands for a placeholder. */
const CASES: readonly (readonly [RegExp, possible: string[], impossible: string[]])[] = [
  [/^[a-z][a-z\d-]{0,7}$/u, ['%-1', '%abcdefgh', '%-%'], ['1%', '%_%', '%abcdefghi']],
  [/^(\w+|arn:aws:iam::\d{12}:role\/\w+)$/u, ['%/web', 'arn:%:iam::%:role/a'], ['%/a/b', 'a-%']],
  [/^(?!aws)[\p{L}\u002d]+\.fifo$/u, ['%', 'é-%', '%.fifo'], ['%.fif', 'a %']],
  [/\d{3}/u, ['%!'], []],
  [/^(a)\1$/u, ['%!'], []],
];

for (const [pattern, possible, impossible] of CASES) {
  test(`text with placeholders is ruled out only if no value can match ${pattern}`, () => {
    const matching = [...possible, ...impossible].filter((text) =>
      canMatchPattern(text.split('%'), pattern),
    );
    assert.deepEqual(matching, possible);
  });
}

test('a value has no literal parts if the extent of a placeholder is unknown', () => {
  const placeholders = ['team', 'team-name', 'dummy-value-for-'];
  assert.deepEqual(findLiteralParts('a team-name team', placeholders), ['a ', ' ', '']);
  for (const value of ['team', 'plain', 'dummy-value-for-/a/b', 'team {{resolve:ssm:a}}'])
    assert.equal(findLiteralParts(value, placeholders), undefined, value);
});
