import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  editTemplate,
  parseTemplate,
  parseYamlDocument,
} from '../../../../src/input/template/index.ts';

const parse = (text: string) => parseTemplate(text, 'a.yml');

const CONTINUED: readonly [source: string, value: unknown][] = [
  ["'one\n  two'", 'one two'],
  ['"one\n\ntwo \\" \\\nthree"', 'one\ntwo " three'],
  ["!Sub 'it''s\r\n  here'", { 'Fn::Sub': "it's here" }],
  ["[\n  one, # it's ]\n'two\n]',\n{ a: it's }\n]", ['one', 'two ]', { a: "it's" }]],
  ['{\n"a": [\n1\n]\n}', { a: [1] }],
];
for (const [source, value] of CONTINUED) {
  test(`reads and edits around unindented continuation lines: ${JSON.stringify(source)}`, async () => {
    const text = `a:\n  b: ${source}\n  c:\n  - ${source}\n  d: 1\n`;
    const template = parse(text);
    assert.deepEqual(template.body, { a: { b: value, c: [value], d: 1 } });
    const { line, column } = template.locate(['a', 'd']);
    assert.deepEqual([line, column], [text.split('\n').length - 1, 3]);
    const edited = await editTemplate(template, [{ path: ['a', 'd'], value: 2 }]);
    assert.equal(edited, text.replace('d: 1', 'd: 2'));
  });
}

test('the indentation of continuation lines never changes a value', async () => {
  const indents = fc.array(fc.nat(8), { minLength: 1, maxLength: 5 });
  const property = fc.property(indents, indents, (first, second) => {
    const join = (widths: number[], word: string) =>
      widths.map((width) => `\n${' '.repeat(width)}${word}`).join('');
    const { body } = parse(
      `a:\n  b:\n    c: 'x${join(first, 'x')}'\n    d: [${join(second, 'z,')}]\n`,
    );
    assert.deepEqual(body, {
      a: { b: { c: `x${' x'.repeat(first.length)}`, d: second.map(() => 'z') } },
    });
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test('a missing quote is still an error on its own line', () => {
  assert.throws(() => parse('a:\n  b: "one\n  c: "two"\n'), {
    message: /line 2,/,
    hint: /is not closed/,
  });
});

test('names no-break spaces in the indentation', () => {
  const hint = /indented with no-break spaces \(U\+00A0\)/;
  for (const rest of [
    '~ ~ Type: A',
    '~~~~Type: A\n~~~~- b',
    '    Type: A\n  ~ Properties:\n      B: 1',
  ]) {
    const text = `Resources:\n  Web:\n${rest}\n`.replaceAll('~', '\u00a0');
    assert.throws(() => parse(text), { hint });
    assert.throws(() => parseYamlDocument(text, 'a.yml'), { hint });
  }
});

test('accepts no-break spaces inside a block scalar', () => {
  assert.deepEqual(parse('a: |\n  \u00a0b: c\n').body, { a: '\u00a0b: c\n' });
});
