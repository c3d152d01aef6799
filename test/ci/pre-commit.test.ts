import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { ROOT } from '../support/root.ts';

const [HOOK] = parse(readFileSync(join(ROOT, '.pre-commit-hooks.yaml'), 'utf8'));

/** Applies the patterns as pre-commit does, with its defaults. */
function runsHook(path: string): boolean {
  const { files = '', exclude = '^$' } = HOOK;
  return new RegExp(files).test(path) && !new RegExp(exclude).test(path);
}

test('the pre-commit hook runs for every kind of file that can change the result', () => {
  const inputs = `web.yml web.cfn web.cf web.cft web.txt WEB.YAML infra/template prod.params .env
    Dockerfile.prod nginx.conf deploy.sh Makefile samconfig.toml lib/stack.ts app.fs`.split(/\s+/);
  assert.deepEqual(inputs.filter(runsHook), inputs);
});

test('the pre-commit hook does not run for documentation and pictures', () => {
  assert.deepEqual(['README.md', 'docs/index.rst', 'docs/logo.png'].filter(runsHook), []);
});
