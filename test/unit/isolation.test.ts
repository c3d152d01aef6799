import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setEnvironment } from '../support/environment.ts';
import { ROOT } from '../support/root.ts';
import { findLeaks } from '../support/shared-state.ts';

test('no test file has a hook outside `describe` or changes the process while it loads', () => {
  const files = readdirSync(join(ROOT, 'test'), { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.ts') && !name.includes('node_modules'),
  );
  assert(files.length > 100);
  const leaks = files.flatMap((name) =>
    findLeaks(readFileSync(join(ROOT, 'test', name), 'utf8')).map((line) => `test/${name}:${line}`),
  );
  assert.deepEqual(leaks, [], `See docs/contributing/testing.md: ${leaks.join(', ')}`);
});

const IMPORTS = "import { after, beforeEach, describe, mock, test } from 'node:test';\n";

test('top-level hooks and changes to the process are detected', () => {
  for (const code of [
    'after(close);',
    'test.before(open);',
    'function setUp() { beforeEach(open); }',
    "process.env['A'] = 'a';",
    "if (isCi) process.env.A ??= 'a';",
    'delete process.env.A;',
    'Object.assign(process.env, values);',
    "describe('suite', () => { process.env.A = 'a'; });",
    'process.chdir(folder);',
    'process.umask(0);',
    'globalThis.fetch = stub;',
    "mock.method(Date, 'now');",
  ]) {
    assert.deepEqual(findLeaks(IMPORTS + code), [2], code);
  }
});

test('hooks in a suite, changes in a test and reads of the environment are allowed', () => {
  for (const code of [
    "describe('suite', () => { after(close); });",
    "test('one', (t) => { t.after(restore); process.env.A = 'a'; });",
    "const isCi = process.env.CI === 'true';",
    'const before = () => 0; before();',
  ]) {
    assert.deepEqual(findLeaks(IMPORTS + code), [], code);
  }
});

test('`setEnvironment` restores a variable that a test sets twice', async (t) => {
  await t.test('the last value applies', (inner) => {
    setEnvironment(inner, { OVERCAST_TEST_VALUE: 'first' });
    setEnvironment(inner, { OVERCAST_TEST_VALUE: 'second' });
    assert.equal(process.env['OVERCAST_TEST_VALUE'], 'second');
  });
  assert.equal(process.env['OVERCAST_TEST_VALUE'], undefined);
});
