import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Redaction, redactValues } from '../../../../src/base/common/index.ts';

const hide = (value: string, shown: string): Redaction => ({ value, shown });

const rows: readonly {
  when: string;
  text: string;
  hidden: readonly Redaction[];
  expected: string;
}[] = [
  { when: 'there are no secret values', text: 'exec: "app"', hidden: [], expected: 'exec: "app"' },
  {
    when: 'the whole value is quoted',
    text: 'exec: "node app --pw hunter2": not found',
    hidden: [hide('node app --pw hunter2', 'node app --pw <pw>')],
    expected: 'exec: "node app --pw <pw>": not found',
  },
  {
    when: "the value's quotes and line break are escaped",
    text: 'exec: "say \\"hunter2\\"\\n": not found',
    hidden: [hide('say "hunter2"\n', 'say <pw>')],
    expected: 'exec: "say <pw>": not found',
  },
  {
    when: 'one value contains another (the longer one is replaced first)',
    text: 'exec: "hunter2-and-more", hunter2',
    hidden: [hide('hunter2', '<pw>'), hide('hunter2-and-more', '<pw>-and-more')],
    expected: 'exec: "<pw>-and-more", <pw>',
  },
  {
    when: 'the replacement of one value contains another value',
    text: 'abcd wxyz',
    hidden: [hide('abcd', '<wxyz>'), hide('wxyz', '<pin>')],
    expected: '<wxyz> <pin>',
  },
  {
    when: 'the value contains regular expression syntax',
    text: 'exec: "a.*(b)$1": no',
    hidden: [hide('a.*(b)$1', '<$&>')],
    expected: 'exec: "<$&>": no',
  },
  {
    when: 'the value is short (only whole words are replaced)',
    text: 'exec: "80": of 8080 and 180',
    hidden: [hide('80', '<port>')],
    expected: 'exec: "<port>": of 8080 and 180',
  },
  { when: 'the value is empty', text: 'no', hidden: [hide('', '<pw>')], expected: 'no' },
  {
    when: 'the value equals its replacement',
    text: 'web',
    hidden: [hide('web', 'web')],
    expected: 'web',
  },
];

for (const { when, text, hidden, expected } of rows) {
  test(`redaction when ${when}: ${expected}`, () => {
    assert.equal(redactValues(text, hidden), expected);
  });
}
