import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defineFailure,
  type FailureFormat,
  nextInt,
  nextString,
  seedRandom,
} from '../../../../src/base/common/index.ts';

const IN_USE = defineFailure('in-use', 'Port {port} is in use (by {owner})', {
  path: ['Port'],
  hint: 'Choose another port.',
  variants: /Port (?<port>\d+) is busy/,
});

test('create fills in the template and returns the values as strings', () => {
  assert.deepEqual(IN_USE.create({ port: 80, owner: '$& {port}' }), {
    message: 'Port 80 is in use (by $& {port})',
    detail: {
      kind: 'in-use',
      path: ['Port'],
      hint: 'Choose another port.',
      values: { port: '80', owner: '$& {port}' },
    },
  });
});

test('parse finds the message in longer text, and the last value may contain its delimiter', () => {
  assert.deepEqual(IN_USE.parse('Error: Port 80 is in use (by web (old)).')?.values, {
    port: '80',
    owner: 'web (old)',
  });
});

test('parse accepts variants and rejects incomplete or reordered text', () => {
  assert.deepEqual(IN_USE.parse('Port 80 is busy')?.values, { port: '80' });
  for (const text of ['', 'Port 80 is in use (by web', ' is in use (by web) Port 80']) {
    assert.equal(IN_USE.parse(text), undefined, text);
  }
});

test('parse inverts create for random templates and values', () => {
  const random = seedRandom('defineFailure');
  const nextLiteral = (min: number): string =>
    nextString(random, min + nextInt(random, 4), 'AB .*([\\');
  for (let round = 0; round < 500; round += 1) {
    const values: Record<string, string> = {};
    let template = nextLiteral(0);
    for (let remaining = nextInt(random, 5); remaining > 0; remaining -= 1) {
      values[`v${remaining}`] = nextString(random, nextInt(random, 8), 'v1{}$&:/\n');
      template += `{v${remaining}}${nextLiteral(remaining > 1 ? 1 : 0)}`;
    }
    const format = defineFailure('random', template) as unknown as FailureFormat<string>;
    const { message, detail } = format.create(values);
    assert.deepEqual(detail.values ?? {}, values);
    assert.deepEqual(format.parse(message), detail, template);
  }
});
