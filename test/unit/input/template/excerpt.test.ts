import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatExcerpt, parseTemplate } from '../../../../src/input/template/index.ts';

test('a line with a caret below its column', () => {
  const span = { file: 't.yml', line: 12, column: 12, lineText: 'Resource: !Ref X' };
  assert.equal(formatExcerpt(span), '  12 | Resource: !Ref X\n     |            ^');
});

test('aligns the caret with tabs and replaces control characters', () => {
  const span = { file: 't', line: 3, column: 3, lineText: '\t"a\u001b[31m": 1' };
  assert.equal(formatExcerpt(span), '   3 | \t"a·[31m": 1\n     | \t ^');
});

test('truncates a long line around the column', () => {
  const text = `{"a": "${'x'.repeat(1_000)}", "b": 1, "c": "${'y'.repeat(1_000)}"}`;
  const span = parseTemplate(text, 't.json').locate(['b']);
  assert.equal(span.column, 1_011);
  assert.ok(span.lineText.length < 200);
  const [line = '', caret = ''] = formatExcerpt(span).split('\n');
  assert.equal(line.slice(caret.indexOf('^'), caret.indexOf('^') + 3), '"b"');
});
