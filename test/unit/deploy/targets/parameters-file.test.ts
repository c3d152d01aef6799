import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readParameters } from '../../../../src/deploy/targets/parameters-file.ts';
import { createTempDir } from '../../../support/command.ts';

const taken: readonly [what: string, content: unknown, parameters: object][] = [
  ['an object', { Size: 1, Name: 'a' }, { Size: '1', Name: 'a' }],
  ['an object within Parameters', { Parameters: { Name: 'a' } }, { Name: 'a' }],
  ['a list', [{ ParameterKey: 'Name', ParameterValue: 'a' }], { Name: 'a' }],
  [
    'a Git sync deployment',
    { 'template-file-path': 'a.yml', parameters: { Size: 3 } },
    { Size: '3' },
  ],
  ['a Git sync deployment without parameters', { 'template-file-path': 'a.yml' }, {}],
  ['a parameter named Stacks', { Stacks: 'a', parameters: 'b' }, { Stacks: 'a', parameters: 'b' }],
  ['a described stack without parameters', { Stacks: [{ StackName: 'other' }] }, {}],
  [
    'several described stacks and a masked value',
    {
      Stacks: [
        { StackName: 'db', Parameters: [{ ParameterKey: 'Name', ParameterValue: 'b' }] },
        {
          StackName: 'web',
          Parameters: [
            { ParameterKey: 'Name', ParameterValue: 'a' },
            { ParameterKey: 'Password', ParameterValue: '****' },
          ],
        },
      ],
    },
    { Name: 'a' },
  ],
  ['a list of strings', ['Name=a=b', 'Size='], { Name: 'a=b', Size: '' }],
  [
    'UsePreviousValue (P19)',
    [
      { ParameterKey: 'Name', ParameterValue: 'a' },
      { ParameterKey: 'Size', UsePreviousValue: true },
    ],
    { Name: 'a' },
  ],
];
for (const [what, content, parameters] of taken) {
  test(`reads a parameters file with ${what}`, (t) => {
    const file = join(createTempDir(t), 'parameters.json');
    writeFileSync(file, JSON.stringify(content));
    assert.deepEqual(readParameters(file, 'web').values, parameters);
  });
}

const refused: readonly [what: string, text: string, why: RegExp][] = [
  ['is not YAML', 'Name: a: b', /malformed YAML at line 1: /],
  ['describes only other stacks', '{"Stacks": [{}, {}]}', /2 stacks, and none is named web/],
  ['has an extra comma', '[\n{"ParameterKey": "A", "ParameterValue": "1"},\n]', /at line [23]: /],
  [
    'has a list for a value, which may be a secret',
    '{"Keys": ["a", "b"]}',
    /: the value of Keys must be a comma-separated string, not a list$/,
  ],
  ['has a word without a value', '["Name"]', /missing or invalid name or value$/],
  ['is empty', '', /it is empty$/],
  ['is indented with tabs', 'parameters:\n\tName: a', /line 2: YAML does not allow tabs/],
  ['is a word', '"a"', /expected a list or an object$/],
  [
    'has an item without a value',
    '[{"ParameterKey": "Name"}]',
    /missing or invalid name or value$/,
  ],
];
for (const [what, text, why] of refused) {
  test(`a parameters file that ${what} is rejected`, (t) => {
    const file = join(createTempDir(t), 'parameters.json');
    writeFileSync(file, text);
    assert.throws(() => readParameters(file, 'web'), { code: 'InvalidOption', message: why });
  });
}
