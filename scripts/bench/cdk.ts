// Compares `check` and `check --base` with the synthesis of one stage, in a pnpm workspace.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';
import { createDirectory, getRuns, measureCommand, measureInTurns, toCli } from './harness.ts';
import { commitDirectory, write } from './projects.ts';

const APPS = {
  TypeScript:
    'node node_modules/typescript/bin/tsc --allowJs --checkJs --noEmit --skipLibCheck --module node16 app.mjs && node app.mjs',
  JavaScript: 'node app.mjs',
};
const home = createDirectory();
const root = join(home, 'workspace');
const env = { PATH: process.env['PATH'], HOME: home, GIT_CONFIG_NOSYSTEM: '1' };
const installed = new Set<string>();

function prepare(path: string): string {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  return join(root, path);
}

const toStore = (name: string) => `node_modules/.pnpm/${name.replace('/', '+')}`;
const toPackage = (name: string) => `${toStore(name)}/node_modules/${name}`;
const link = (owner: string, name: string) =>
  symlinkSync(join(root, toPackage(name)), prepare(`${owner}/node_modules/${name}`));

/** Takes a package and its dependencies from this repository. */
function install(name: string): void {
  if (installed.has(name)) return;
  installed.add(name);
  const source = join(ROOT, 'node_modules', name);
  execFileSync('cp', ['-R', source, prepare(toPackage(name))]);
  const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
  for (const other of Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })) {
    if (existsSync(join(source, 'node_modules', other))) continue;
    install(other);
    link(toStore(name), other);
  }
}

function generatePackage(name: string): void {
  for (let index = 0; index < 100; index++) write(root, `${toPackage(name)}/${index}.js`, ';');
}

function writeMember(member: string, names: string[], create: (name: string) => void): void {
  const dependencies = Object.fromEntries(names.map((name) => [name, '*']));
  write(root, `${member}/package.json`, { name: member, dependencies });
  for (const name of names) {
    create(name);
    link(member, name);
  }
}

const createApp = (tag: string) => `import { App, Stack } from 'aws-cdk-lib';
import { ContainerImage } from 'aws-cdk-lib/aws-ecs';
import { ApplicationLoadBalancedFargateService } from 'aws-cdk-lib/aws-ecs-patterns';

new ApplicationLoadBalancedFargateService(new Stack(new App(), 'Shop'), 'Web', {
  taskImageOptions: { image: ContainerImage.fromRegistry('nginx:${tag}') },
});`;

write(root, '.gitignore', 'node_modules');
writeMember('infra', ['aws-cdk-lib', 'constructs', 'typescript'], install);
const views = Array.from({ length: 300 }, (_, index) => `view${index}`);
writeMember('site', views, generatePackage);
const toCase = (command: string[]) => () => measureCommand(command, { cwd: root, env });
for (const [language, app] of Object.entries(APPS)) {
  write(root, 'infra/cdk.json', { app });
  write(root, 'infra/app.mjs', createApp('1.26'));
  commitDirectory(root);
  write(root, 'infra/app.mjs', createApp('1.27'));
  const { compare } = await measureInTurns(getRuns(1), {
    [`${language} synthesis`]: toCase([
      'sh',
      '-c',
      `cd infra && export CDK_OUTDIR=../../out && ${app}`,
    ]),
    check: toCase(toCli('check')),
    'check --base': toCase(toCli('check --base=HEAD')),
  });
  compare('check', `${language} synthesis`, 'cpuMs', 1.5);
  compare('check --base', `${language} synthesis`, 'cpuMs', 3);
}
