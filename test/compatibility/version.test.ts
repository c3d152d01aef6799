import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../support/root.ts';
import { spawnCli } from '../support/spawn-cli.ts';

const read = (name: string): string => readFileSync(join(ROOT, name), 'utf8');

test('the first changelog heading, the lock file and --version have the version of the package', () => {
  const { version } = JSON.parse(read('package.json'));
  assert.equal(/^## (.*)$/m.exec(read('CHANGELOG.md'))?.[1], version);
  assert.equal(JSON.parse(read('package-lock.json')).version, version);
  assert.equal(spawnCli(['--version'], ROOT).stdout.trim(), version);
});
