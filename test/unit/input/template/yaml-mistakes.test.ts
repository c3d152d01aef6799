import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCommonMistake } from '../../../../src/input/template/yaml-mistakes.ts';
import { assertCpuTimeBelow } from '../../../support/time-limits.ts';

test('recognizes templating syntax only when its delimiters are paired', () => {
  for (const line of ['a: {{ b }}', '{{}}', '{% if a %}', '}} {{ {a} }}']) {
    assert.match(findCommonMistake(line, 0)?.problem ?? '', /templating tool/, line);
  }
  for (const line of ['}} {{', '{%}', '{{ a %}', '{{\n}}']) {
    assert.equal(findCommonMistake(line, 0), undefined, line);
  }
});

for (const open of ['{{', '{%']) {
  test(`scans a line with many unclosed ${open} in linear time`, () => {
    const line = `a: ${open.repeat(200_000)}`;
    assertCpuTimeBelow(5_000, () => assert.equal(findCommonMistake(line, 0), undefined));
  });
}
