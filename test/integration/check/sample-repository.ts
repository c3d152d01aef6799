import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { writeFiles } from './sample-project.ts';

export function git(cwd: string, ...args: string[]) {
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  execFileSync('git', [...identity, ...args], { cwd, stdio: 'pipe' });
}

/** Commits the first files, and leaves the changes in the work tree. Null removes a file. */
export function createRepository(
  t: TestContext,
  committed: Record<string, string>,
  changes: Record<string, string | null> = {},
) {
  const directory = writeFiles(createTempDir(t), committed);
  git(directory, 'init', '--quiet');
  git(directory, 'add', '.');
  git(directory, 'commit', '--quiet', '--message', 'Add the project');
  for (const [path, text] of Object.entries(changes)) {
    if (text === null) rmSync(join(directory, path));
    else writeFiles(directory, { [path]: text });
  }
  return directory;
}

export function check(directory: string, ...args: string[]) {
  const { result, stderr } = overcastJson(['check', '--base', 'HEAD', ...args], directory);
  const changes = result.stacks.map((one) => `${one.stackName} ${one.operation} ${one.changes}`);
  const losesData = result.diagnosis.some(({ code }) => code === 'DATA-LOSS');
  return { ...result, changes, losesData, stderr };
}
