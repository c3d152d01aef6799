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
  assert.equal(choose(CURL, git).shell, SH);
  assert.match(choose(CURL, []).warning, /Write %OVERCAST_CFN_URL%/);
  for (const command of [
    'curl %OVERCAST_CFN_URL%',
    'echo $HOME',
    'pwsh -c "iwr $env:OVERCAST_CFN_URL"',
  ])
    assert.deepEqual(choose(command, git), {});
  assert.deepEqual(choose(CURL, git, 'linux'), {});
});

// Source: MSYS2, "Filesystem Paths". Each setting is `*`, or a list of prefixes.
test("Git's sh does not take an output for a path, and keeps the user's exclusions", () => {
  const outputs = { OUTPUT_Logs: '/ecs/web', OUTPUT_Root: '/', OUTPUT_Name: 'web', TMP: '/tmp' };
  const list = (own: object) =>
    chooseTestShell(CURL, { ProgramFiles: 'C:\\P', ...outputs, ...own }, 'win32', () => true)
      .settings;
  assert.deepEqual(list({}), {
    MSYS2_ENV_CONV_EXCL: 'OVERCAST_CFN_;OUTPUT_',
    MSYS2_ARG_CONV_EXCL: '/ecs/web',
  });
  assert.deepEqual(list({ MSYS2_ENV_CONV_EXCL: '*', MSYS2_ARG_CONV_EXCL: '--path=' }), {
    MSYS2_ARG_CONV_EXCL: '--path=;/ecs/web',
  });
});
