import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { createTempDir } from '../../support/command.ts';
import { ROOT } from '../../support/root.ts';

const BUILD = `import { writeFileSync } from 'node:fs';
import { runStep } from '${pathToFileURL(join(ROOT, 'scripts/build/run-step.mjs'))}';
process.chdir(import.meta.dirname + '/..');
await runStep('bundle', ['input'], ['output'], () => {
  writeFileSync('output', '');
  process.stdout.write('built');
});`;

test('a build step runs again only after its input, the lock file or the installed packages change', (t) => {
  const cwd = createTempDir(t);
  const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
  const build = () => execFileSync(process.execPath, ['scripts/build.mjs'], { cwd }).toString();
  mkdirSync(join(cwd, 'scripts'));
  write('scripts/build.mjs', BUILD);
  const changing = ['input', 'package-lock.json'];
  for (const name of [...changing, 'package.json', 'tsconfig.json', 'tsconfig.src.json']) {
    write(name, '{}');
  }
  assert.deepEqual([build(), build()], ['built', '']);
  mkdirSync(join(cwd, 'node_modules'));
  for (const name of [...changing, 'node_modules/.package-lock.json']) {
    write(name, '{ "changed": true }');
    assert.equal(build(), 'built', name);
  }
  const elsewhere = execFileSync(process.execPath, ['build.mjs'], { cwd: join(cwd, 'scripts') });
  assert.equal(elsewhere.toString(), '');
});
