// @slow
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../support/root.ts';
import { findCodeBlocks, readPage } from './pages.ts';

// The directory is inside the package, so that `overcast-cfn` resolves to the published types and
// code in `dist/library`.
test('the library example of docs/reference/library.md compiles under strict and prints the verdict', (t) => {
  const [example, ...others] = findCodeBlocks(readPage('docs/reference/library.md')).filter(
    ({ language }) => language === 'ts',
  );
  assert(example !== undefined && others.length === 0, 'there is one example');
  const folder = mkdtempSync(join(ROOT, 'dist/example-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  cpSync(join(ROOT, 'templates'), join(folder, 'templates'), { recursive: true });
  writeFileSync(join(folder, 'example.mts'), example.body);
  const run = (argv: readonly string[]) =>
    spawnSync(process.execPath, argv, { cwd: folder, encoding: 'utf8' });

  const options = ['--strict', '--module', 'nodenext', '--target', 'es2023', '--types', 'node'];
  const compiler = join(ROOT, 'node_modules/typescript-native/bin/tsc');
  const compiled = run([compiler, '--ignoreConfig', 'example.mts', ...options]);
  assert.equal(compiled.status, 0, compiled.stdout);
  const ran = run(['example.mjs']);
  assert.equal(ran.status, 0, ran.stderr);
  assert.equal(ran.stdout, 'stable CREATE_COMPLETE\n');
});
