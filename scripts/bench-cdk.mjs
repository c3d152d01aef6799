// Compares `check` and `check --base` with the synthesis of one stage, in a workspace with pnpm's
// layout. Run `node scripts/bench-cdk.mjs [runs]` after a build.
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const RUNS = Number(process.argv[2] ?? 3);
const PACKAGE = fileURLToPath(new URL('..', import.meta.url));
const CHECK = [process.execPath, join(PACKAGE, 'bin/overcast-cfn.js'), 'check'];
/** For `check` and `check --base`. */
const LIMITS = [1.5, 3];
const APPS = [
  [
    'TypeScript',
    'node node_modules/typescript/bin/tsc --allowJs --checkJs --noEmit --skipLibCheck --module node16 app.mjs && node app.mjs',
  ],
  ['JavaScript', 'node app.mjs'],
];
const temporary = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
const root = join(temporary, 'workspace');
const env = { PATH: process.env.PATH, HOME: temporary, GIT_CONFIG_NOSYSTEM: '1' };
const installed = new Set();

function prepare(path) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  return join(root, path);
}

const write = (path, text) => writeFileSync(prepare(path), text);
const toStore = (name) => `node_modules/.pnpm/${name.replace('/', '+')}`;
const toPackage = (name) => `${toStore(name)}/node_modules/${name}`;
const link = (owner, name) =>
  symlinkSync(join(root, toPackage(name)), prepare(`${owner}/node_modules/${name}`));

/** Takes a package and its dependencies from this repository. */
function install(name) {
  if (installed.has(name)) return;
  installed.add(name);
  const source = join(PACKAGE, 'node_modules', name);
  execFileSync('cp', ['-R', source, prepare(toPackage(name))]);
  const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
  for (const other of Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })) {
    if (existsSync(join(source, 'node_modules', other))) continue;
    install(other);
    link(toStore(name), other);
  }
}

function generatePackage(name) {
  for (let index = 0; index < 100; index++) write(`${toPackage(name)}/${index}.js`, ';');
}

function writeMember(member, names, create) {
  const dependencies = Object.fromEntries(names.map((name) => [name, '*']));
  write(`${member}/package.json`, JSON.stringify({ name: member, dependencies }));
  for (const name of names) {
    create(name);
    link(member, name);
  }
}

const createApp = (tag) => `import { App, Stack } from 'aws-cdk-lib';
import { ContainerImage } from 'aws-cdk-lib/aws-ecs';
import { ApplicationLoadBalancedFargateService } from 'aws-cdk-lib/aws-ecs-patterns';

new ApplicationLoadBalancedFargateService(new Stack(new App(), 'Shop'), 'Web', {
  taskImageOptions: { image: ContainerImage.fromRegistry('nginx:${tag}') },
});`;

/** The last line of `times` has the CPU time of the shell's children. */
function measureCpuSeconds(command) {
  const shell = ['-c', '"$@" > /dev/null && times', 'bash', ...command];
  const output = execFileSync('bash', shell, { cwd: root, env, stdio: 'pipe', encoding: 'utf8' });
  return [...output.matchAll(/(\d+)m([\d.]+)s/g)]
    .slice(-2)
    .reduce((sum, [, minutes, seconds]) => sum + minutes * 60 + Number(seconds), 0);
}

try {
  const git = (...args) => execFileSync('git', args, { cwd: root, env, stdio: 'pipe' });
  write('.gitignore', 'node_modules');
  writeMember('infra', ['aws-cdk-lib', 'constructs', 'typescript'], install);
  writeMember(
    'site',
    Array.from({ length: 300 }, (_, index) => `view${index}`),
    generatePackage,
  );
  git('init');
  for (const [title, app] of APPS) {
    write('infra/cdk.json', JSON.stringify({ app }));
    write('infra/app.mjs', createApp('1.26'));
    git('add', '.');
    git('-c', 'user.name=bench', '-c', 'user.email=bench@example.com', 'commit', '-m', title);
    write('infra/app.mjs', createApp('1.27'));
    const commands = [
      ['sh', '-c', `cd infra && export CDK_OUTDIR=../../out && ${app}`],
      CHECK,
      [...CHECK, '--base=HEAD'],
    ];
    const runs = Array.from({ length: RUNS }, () => commands.map(measureCpuSeconds));
    const [synthesis, ...checks] = commands.map(
      (_, index) => runs.map((run) => run[index]).sort((a, b) => a - b)[Math.floor(RUNS / 2)],
    );
    console.log(`${title}: synthesis ${synthesis.toFixed(1)} s CPU`);
    for (const [index, name] of ['check', 'check --base'].entries()) {
      const [ratio, limit] = [checks[index] / synthesis, LIMITS[index]];
      const mark = ` (at most ${limit})${ratio > limit ? '  EXCEEDED' : ''}`;
      console.log(`${title}: ${name} / synthesis ${ratio.toFixed(2)}${mark}`);
      if (ratio > limit) process.exitCode = 1;
    }
  }
} finally {
  rmSync(temporary, { recursive: true, force: true });
}
