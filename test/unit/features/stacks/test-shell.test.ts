import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseTestShell } from '../../../../src/features/stacks/smoke-test/test-shell.ts';

const SH = 'D:\\Tools\\Git\\bin\\sh.exe';
const CURL = 'curl -fsS "$OVERCAST_CFN_URL"';
const choose = (command: string, files: string[], platform = 'win32') =>
  chooseTestShell(command, { Path: 'C:\\Windows;D:\\Tools\\Git\\cmd' }, platform, (path) =>
    files.includes(path),
  );

// Source: the Windows command reference, "set". cmd.exe expands only %NAME%.
test("only a command with one of our variables in the form of sh runs in Git's sh", () => {
  const git = ['D:\\Tools\\Git\\cmd\\git.exe', SH];
  assert.deepEqual(choose(CURL, git), { shell: SH });
  assert.match(choose(CURL, []).warning, /Write %OVERCAST_CFN_URL%/);
  for (const command of [
    'curl %OVERCAST_CFN_URL%',
    'echo $HOME',
    'pwsh -c "iwr $env:OVERCAST_CFN_URL"',
  ])
    assert.deepEqual(choose(command, git), {});
  assert.deepEqual(choose(CURL, git, 'linux'), {});
});
