// Runs before the build in `prepare`. For a global installation from Git, which is how pre-commit
// installs a hook, npm passes --global on to the step that should install the build's packages.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const { npm_config_global: isGlobal, npm_execpath: npm } = process.env;

if (isGlobal === 'true' && !existsSync('node_modules/esbuild')) {
  const local = ['--global=false', '--location=project', `--prefix=${process.cwd()}`];
  const options = ['--workspaces=false', '--include=dev', '--ignore-scripts', '--no-audit'];
  execFileSync(process.execPath, [npm, 'ci', ...local, ...options], {
    stdio: ['ignore', process.stderr, process.stderr],
  });
}
