import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/random.ts';
import {
  chainCommands,
  detectShell,
  formatCommandLine,
  quoteShellWord,
  substituteOutput,
} from '../../../../src/base/common/shell.ts';
import { formatNextCommand } from '../../../../src/features/check/open/app-inputs/next-command.ts';
import { quotePath } from '../../../../src/features/migrate/runbook/shell.ts';
import { writeFiles } from '../../../integration/check/sample-project.ts';
import { createTempDir } from '../../../support/command.ts';
import { setEnvironment } from '../../../support/environment.ts';
import { createLauncher } from '../../../support/launchers.ts';
import { listSeeds, SEEDS } from '../../../support/seeds.ts';

const PIECES = [...' "\'\\&|<>^()%$`,;=@#*~{-./:é’', 'web', '%OS%', '007'];

function createWord(seed: number): string {
  const random = seedRandom(`word ${seed}`);
  return Array.from(
    { length: nextInt(random, 7) },
    () => PIECES[nextInt(random, PIECES.length)],
  ).join('');
}

for (const kind of ['program', 'launcher']) {
  test(`a printed word reaches a ${kind} unchanged in the system's shell`, (t) => {
    setEnvironment(t, { OVERCAST_CFN_SHELL: detectShell({}) });
    const files = createLauncher('show', 'console.log(JSON.stringify(process.argv.slice(2)))');
    const cwd = writeFiles(createTempDir(t), files);
    chmodSync(join(cwd, 'show'), 0o755);
    const program = kind === 'program' ? [process.execPath, 'show.cjs'] : [join(cwd, 'show')];
    const all = listSeeds(SEEDS).map(createWord);
    while (all.length > 0) {
      const words = all.splice(0, 100);
      const command = [...program, ...words].map(quoteShellWord).join(' ');
      assert.deepEqual(JSON.parse(execSync(command, { cwd, encoding: 'utf8' })), words);
    }
  });
}

test('the shell is recognized by the variables that it sets, unless the user names one', () => {
  const started = { PATHEXT: '.EXE;.CPL', PROMPT: '$P$G' };
  for (const [variables, shell] of [
    [{ PATHEXT: '.EXE', PSModulePath: 'C:\\WindowsPowerShell\\Modules' }, 'cmd'],
    [{ ...started, PSModulePath: 'C:\\WindowsPowerShell\\Modules' }, 'powershell'],
    [{ ...started, PSModulePath: 'C:\\PowerShell\\Modules;C:\\Other' }, 'pwsh'],
    [{ ...started, MSYSTEM: 'MINGW64' }, 'git-bash'],
    [{ SHELL: '/bin/bash' }, 'posix'],
    [{ ...started, OVERCAST_CFN_SHELL: 'cmd' }, 'cmd'],
  ] as const)
    assert.equal(detectShell(variables, 'win32'), shell);
  assert.equal(detectShell(started, 'darwin'), 'posix');
});

const COMMANDS = {
  'git-bash': [
    `'.\\infra' '{"a":"b c"}' a,b`,
    "STAGE=<value> overcast-cfn check 'my app'",
    'a && b && c',
    'show $(list)',
    "MSYS2_ARG_CONV_EXCL='*' tail /ecs/web",
  ],
  cmd: [
    '.\\infra "{""a"":""b c""}" "a,b"',
    'set "STAGE=<value>" && overcast-cfn check "my app"',
    'a && b && c',
    `for /f "delims=" %i in ('list') do @show %i`,
    'tail /ecs/web',
  ],
  powershell: [
    `.\\infra '"{""a"":""b c""}"' "a,b"`,
    '$env:STAGE = "<value>"; overcast-cfn check "my app"',
    'a; if ($?) { b; if ($?) { c } }',
    'show (-split (list))',
    'tail /ecs/web',
  ],
  pwsh: [
    `.\\infra '{"a":"b c"}' "a,b"`,
    '$env:STAGE = "<value>"; overcast-cfn check "my app"',
    'a && b && c',
    'show (-split (list))',
    'tail /ecs/web',
  ],
};
for (const [shell, expected] of Object.entries(COMMANDS)) {
  test(`commands have the syntax of ${shell}, and runbooks keep that of Bash`, (t) => {
    setEnvironment(t, {
      OVERCAST_CFN_SHELL: shell,
      CDK_DEFAULT_ACCOUNT: undefined,
      CDK_DEFAULT_REGION: undefined,
    });
    const commands = [
      ['.\\infra', '{"a":"b c"}', 'a,b'].map(quoteShellWord).join(' '),
      formatNextCommand({ directory: 'my app' }, [{ kind: 'variable', name: 'STAGE' }], ''),
      chainCommands(['a', 'b', 'c']),
      substituteOutput('list', (words) => `show ${words}`),
      formatCommandLine('tail /ecs/web'),
    ];
    assert.deepEqual(commands, expected);
    assert.equal(quotePath('C:/my app'), "'C:/my app'");
  });
}
