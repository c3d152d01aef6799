import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Path } from '../../../../src/base/common/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

function readSpan(text: string, path: Path): string | undefined {
  const { line, column, endLine, endColumn = 0 } = parseTemplate(text, 't').locate(path);
  assert.equal(endLine, line);
  return text.split('\n')[line - 1]?.slice(column - 1, endColumn - 1);
}

const LONG = 'x'.repeat(300);

const CASES: readonly (readonly [name: string, text: string, path: Path, covered: string])[] = [
  ['a scalar before a comment', 'A: 80  # port\n', ['A'], 'A: 80'],
  ['a scalar before CRLF', 'A: a b\r\nB: 1\r\n', ['A'], 'A: a b'],
  ['a scalar with punctuation', 'A: arn:a, [b]#c :d\n', ['A'], 'A: arn:a, [b]#c :d'],
  ['a quoted key and value', `"A: b": 'it''s # x' # y\n`, ['A: b'], `"A: b": 'it''s # x'`],
  ['characters of two code units', 'A: "😀"\n', ['A'], 'A: "😀"'],
  ['a short form', 'A: !GetAtt B.Arn\n', ['A'], 'A: !GetAtt B.Arn'],
  ['the function of a short form', 'A: !If [C, 1, 2]\n', ['A', 'Fn::If'], '!If [C, 1, 2]'],
  ['an argument of a short form', 'A: !If [C, !Ref B, 2]\n', ['A', 'Fn::If', 1], '!Ref B'],
  ['a flow mapping', 'A: { B: [1, "]"], C: d } # e\n', ['A'], 'A: { B: [1, "]"], C: d }'],
  ['a member of a flow mapping', 'A: { B: c d, E: f }\n', ['A', 'B'], 'B: c d'],
  ['an item of a block list', 'A:\n  - a, b\n', ['A', 0], 'a, b'],
  ['a mapping in a list', 'A:\n  - B: 1\n    C: 2\n', ['A', 0], 'B: 1'],
  ['an alias', 'A: &a [1]\nB: *a\n', ['B'], 'B: *a'],
  ['a block mapping', 'A: # b\n  C: 1\n', ['A'], 'A'],
  ['a block scalar', 'A: !Sub |\n  b\n', ['A'], 'A'],
  ['a short form with a block list', 'A: !Join\n  - ""\n  - [a]\n', ['A'], 'A'],
  ['a flow list of two lines', 'A: [1,\n  2]\n', ['A'], 'A'],
  ['a missing member', 'A:\n  B: 1\n', ['A', 'C'], 'A'],
  ['a JSON string', '{"A": "b\\"c", "D": 1}', ['A'], '"A": "b\\"c"'],
  ['a minified JSON number', '{"A":{"B":80},"C":1}', ['A', 'B'], '"B":80'],
  ['a minified JSON object', '{"A":{"B":80,"C":[true]},"D":1}', ['A'], '"A":{"B":80,"C":[true]}'],
  ['a JSON object of several lines', '{\n "A": {\n  "B": 1\n }\n}', ['A'], '"A"'],
  ['a large minified JSON object', `{"A":{"B":"${LONG}"}}`, ['A'], '"A"'],
];

for (const [name, text, path, covered] of CASES) {
  test(`the location of ${name} covers ${covered}`, () => {
    assert.equal(readSpan(text, path), covered);
  });
}

test('the location of a NoEcho default has no end, which would reveal its length', () => {
  const { locate } = parseTemplate('Parameters:\n  P:\n    NoEcho: true\n    Default: abc\n', 't');
  assert.equal(locate(['Parameters', 'P', 'Default']).endColumn, undefined);
});
