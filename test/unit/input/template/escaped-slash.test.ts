import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseTemplate } from '../../../../src/input/template/index.ts';

const CASES = [
  ['a double-quoted string', 'a: b\nc: !Sub "x\\/y"', '2:11'],
  ['a double-quoted string after a block scalar', 'a: |\n  "\\/"\nb: ["\\\\\\/"]', '3:8'],
  ['a double-quoted string whose backslash is escaped', 'a: "x\\\\/y"', undefined],
  ['a single-quoted string', 'a: \'"x\\/y"\'', undefined],
  ['a plain string and a comment', 'a: x\\/y # "\\/"', undefined],
  ['a block scalar', 'a: |\n  "x\\/y"\n', undefined],
  ['JSON', '{"a": "x\\/y"}', undefined],
] as const;

for (const [what, text, expected] of CASES) {
  test(`a backslash and a slash in ${what}: ${expected ?? 'not reported'}`, () => {
    const span = parseTemplate(text, 'template.yml').escapedSlash;
    assert.equal(span && `${span.line}:${span.column}`, expected);
  });
}
