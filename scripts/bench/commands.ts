// Measures `deploy` and `check` in the simulation.

import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';
import {
  type Cases,
  createDirectory,
  FAILED,
  measureCommand,
  measureInTurns,
  type Sample,
  toCli,
} from './harness.ts';
import {
  commitDirectory,
  createLinkedService,
  createManyServices,
  removeAddress,
  WEB_SERVICE,
  write,
  writeLinkedProject,
  writeProjectWithHistory,
} from './projects.ts';

const BARE = 'node -e 0';
const LIBRARY_CHECK = `require(${JSON.stringify(ROOT)}).check({}).then(({ result }) => {
  process.exitCode = Number(result.verdict !== 'stable');
})`;

/** Compares the commands on the README's sample with a bare start of Node.js, and with cfn-lint. */
export function measureCommands(runs = 15): void {
  const cwd = createDirectory();
  write(cwd, 'web.yml', WEB_SERVICE);
  const references: Cases = {
    [BARE]: () => measureCommand([process.execPath, '-e', '0']),
    ...(hasLinter() && { 'cfn-lint': () => lint(cwd) }),
  };
  const commands: Cases = {
    deploy: () => deploy(cwd),
    check: () => measureCommand(toCli('check'), { cwd }),
    'check, library': () => measureCommand([process.execPath, '-e', LIBRARY_CHECK], { cwd }),
  };
  const compare = measureInTurns('One service', runs, { ...references, ...commands });
  for (const other of Object.keys(references))
    for (const title of Object.keys(commands)) compare(title, other);
}

/** Compares each command with itself at ten times the size. */
export function measureSizes(runs = 5): void {
  const subjects: [title: string, size: number, prepare: (size: number) => () => Sample][] = [
    ['deploy, # tasks', 20, prepareDeploy],
    ['check, # stacks', 5, (size) => prepareCheck(size, (text) => text, 'check')],
    ['one fault in # stacks', 5, (size) => prepareCheck(size, removeAddress, 'check', FAILED)],
    [
      'one edit in # stacks',
      5,
      (size) => prepareCheck(size, renameStream, 'check --base HEAD --only-new'),
    ],
  ];
  const name = (title: string, size: number): string => title.replace('#', `${size}`);
  const cases: Cases = {};
  for (const [title, small, prepare] of subjects)
    for (const size of [small, 10 * small]) cases[name(title, size)] = prepare(size);
  const linted = 'cfn-lint, 50 stacks';
  if (hasLinter()) {
    const cwd = createDirectory();
    writeLinkedProject(cwd, 50);
    cases[linted] = () => lint(cwd);
  }
  const compare = measureInTurns('Ten times the size', runs, cases);
  for (const [title, size] of subjects) compare(name(title, 10 * size), name(title, size));
  if (linted in cases) compare('check, 50 stacks', linted);
}

/** Measures the check of a blocked change, in a project that makes it do all its kinds of work. */
export function measureHistory(runs = 5): void {
  const cwd = createDirectory();
  writeProjectWithHistory(cwd);
  const [checked, linted] = ['check of a blocked change', 'cfn-lint'];
  const cases: Cases = {
    [checked]: () =>
      measureCommand(toCli('check --base HEAD --only-new'), { cwd, exitCodes: [FAILED] }),
  };
  if (hasLinter()) cases[linted] = () => lint(cwd, 'web*.yml', 'shared.yml');
  const compare = measureInTurns('A project with a history', runs, cases);
  if (linted in cases) compare(checked, linted);
  const [program = '', ...args] = toCli('check --base HEAD --only-new');
  const env = { ...process.env, NODE_DEBUG: 'overcast-cfn' };
  const { stderr } = spawnSync(program, args, { cwd, env, encoding: 'utf8' });
  for (const [, counts] of stderr.matchAll(/^OVERCAST-CFN \d+: (.*)$/gm))
    console.log(`  work: ${counts}`);
}

/** Compares the check of one wrong port in a large stack with that of a harmless edit. */
export function measureFault(runs = 5): void {
  const prepare = (
    edit: (text: string) => string,
    exitCodes: readonly number[],
  ): (() => Sample) => {
    const cwd = createDirectory();
    write(cwd, 'web.yml', createManyServices(40, String));
    commitDirectory(cwd);
    write(cwd, 'web.yml', createManyServices(40, edit));
    return () => measureCommand(toCli('check --base HEAD --only-new'), { cwd, exitCodes });
  };
  const closePort = (text: string): string =>
    renameStream(text).replaceAll(/(?<=(From|To)Port: )80/g, '81');
  const [sound, wrong] = ['a harmless edit', 'a wrong port'];
  const cases = { [sound]: prepare(renameStream, [0]), [wrong]: prepare(closePort, [FAILED, 3]) };
  measureInTurns('One stack of 40 services', runs, cases)(wrong, sound);
}

function prepareDeploy(tasks: number): () => Sample {
  const cwd = createDirectory();
  write(cwd, 'web.yml', WEB_SERVICE.replace(/(?<=DesiredCount: ).*/, `${tasks}`));
  return () => deploy(cwd);
}

/** Commits linked stacks, and edits one of them. */
function prepareCheck(
  count: number,
  edit: (text: string) => string,
  args: string,
  exitCode = 0,
): () => Sample {
  const cwd = createDirectory();
  writeLinkedProject(cwd, count);
  commitDirectory(cwd);
  write(cwd, 'web1.yml', edit(createLinkedService(1)));
  return () => measureCommand(toCli(args), { cwd, exitCodes: [exitCode] });
}

function renameStream(text: string): string {
  return text.replace('-prefix: web', '-prefix: shop');
}

/** Without saved state, every run creates the stack. */
function deploy(cwd: string): Sample {
  rmSync(join(cwd, '.overcast-cfn'), { recursive: true, force: true });
  return measureCommand(toCli('deploy web.yml --runtime simulation'), { cwd });
}

function hasLinter(): boolean {
  const isInstalled = spawnSync('cfn-lint', ['--version']).status === 0;
  if (!isInstalled)
    console.log('\nNot measured: cfn-lint. Run scripts/with-clients.sh npm run bench');
  return isInstalled;
}

/** The bits of cfn-lint's exit code stand for errors, warnings and notes. */
function lint(cwd: string, pattern = '*.yml', ...others: string[]): Sample {
  return measureCommand(['cfn-lint', pattern, ...others], {
    cwd,
    exitCodes: [0, 2, 4, 6, 8, 10, 12, 14],
  });
}

/** Measures the answer to a message that all ten templates of a project can have caused. */
export function measureExplain(runs = 5): void {
  const cwd = createDirectory();
  writeLinkedProject(cwd, 10);
  write(cwd, 'paste.txt', 'ECS Deployment Circuit Breaker was triggered');
  const [explained, checked] = ['explain, 10 templates', 'check'];
  measureInTurns('A paste in a project', runs, {
    [explained]: () => measureCommand(toCli('explain paste.txt'), { cwd }),
    [checked]: () => measureCommand(toCli('check'), { cwd }),
  })(explained, checked);
}
