// Finds the programs that a project installed, as npm scripts and an activated environment do.

import { delimiter, dirname, join } from 'node:path';
import { existsSync, readdirSync, resolve, statSync } from '../../../base/host/index.ts';

const IS_WINDOWS = process.platform === 'win32';
const LAUNCHER = /^((?:uv|poetry|pipenv|pdm) run|(?:pnpm|yarn)(?: exec| run)?|bunx) (.+)/;
const RUNNERS = ['ts-node', 'tsx'];

/** Lists a directory and its parents, up to the root of its Git repository if it has one. */
export function listProjectDirectories(directory: string): readonly string[] {
  const path = resolve(directory);
  const isLast = dirname(path) === path || existsSync(join(path, '.git'));
  return isLast ? [path] : [path, ...listProjectDirectories(dirname(path))];
}

/** Adds the project's Node.js programs and its Python environment, unless one is active. */
export function addProjectTools(variables: NodeJS.ProcessEnv, directory: string) {
  const directories = listProjectDirectories(directory);
  const venv = variables['VIRTUAL_ENV']
    ? undefined
    : directories.flatMap((path) => [join(path, '.venv'), join(path, 'venv')]).find(hasCdkLibrary);
  const name = getPathName(variables);
  const paths = [
    ...(venv === undefined ? [] : [join(venv, IS_WINDOWS ? 'Scripts' : 'bin')]),
    ...directories.map((path) => join(path, 'node_modules', '.bin')).filter(existsSync),
    ...(variables[name] ? [variables[name]] : []),
    dirname(process.execPath), // Apps in other languages also need Node.js.
  ];
  return { ...variables, ...(venv && { VIRTUAL_ENV: venv }), [name]: paths.join(delimiter) };
}

/**
 * Returns the TypeScript runner that npx must download for a project whose dependencies are
 * installed. No other program qualifies: the package `tsc`, for example, is not the compiler.
 */
export function findMissingRunner(command: string, directory: string): string | undefined {
  const isInstalled = (path: string) =>
    listProjectDirectories(directory).some((one) => existsSync(join(one, 'node_modules', path)));
  const missing = [...command.matchAll(/\bnpx\s+(?:(?:-y|--yes)\s+)?(\S+)/g)]
    .map(([, program = '']) => program)
    .filter((program) => !isInstalled(join('.bin', program)));
  const hasLibrary = isInstalled('aws-cdk-lib') || isInstalled('@aws-cdk/core');
  return hasLibrary && missing.every((name) => RUNNERS.includes(name)) ? missing[0] : undefined;
}

/**
 * Returns a command that runs the TypeScript source of an entry point that is not compiled, such
 * as `bin/app.ts` for `node dist/bin/app.js`.
 */
export function findSourceCommand(command: string, directory: string): string | undefined {
  const [, script, rest = ''] = /^(?:node (?:--\S+ )*)?([\w./-]+)( .*)?$/.exec(command) ?? [];
  const exists = (path: string) => existsSync(resolve(directory, path));
  if (script === undefined || exists(script) || exists(`${script}.js`)) return undefined;
  const stem = script.replace(/^\.\/|\.[cm]?js$/g, '');
  const inner = stem.replace(/^(dist|build|lib|out|\.build)\//, '');
  const source = [stem, inner, `src/${inner}`, `bin/${inner}`]
    .flatMap((path) => [`${path}.ts`, `${path}.mts`])
    .find(exists);
  if (source === undefined) return undefined;
  const isInstalled = (runner: string) => !findMissingRunner(`npx ${runner}`, directory);
  const runner = !isInstalled('tsx') && isInstalled('ts-node') ? 'ts-node' : 'tsx';
  return `npx ${runner} ${source}${rest}`;
}

/** `cdk init` creates an empty environment, which must not hide a global installation. */
function hasCdkLibrary(venv: string): boolean {
  const lib = join(venv, IS_WINDOWS ? 'Lib' : 'lib');
  if (!existsSync(lib) || !statSync(lib).isDirectory()) return false;
  const versions = IS_WINDOWS ? [''] : readdirSync(lib);
  return versions.some((version) => existsSync(join(lib, version, 'site-packages', 'aws_cdk')));
}

/** Windows usually spells the variable `Path`. */
function getPathName(variables: NodeJS.ProcessEnv): string {
  const name = IS_WINDOWS && Object.keys(variables).find((key) => key.toUpperCase() === 'PATH');
  return name || 'PATH';
}

/**
 * Runs a script with Node.js, as the CDK does, and `python` as `python3` if only that exists. A
 * package manager that is not installed is left out, because the project's programs are on the path.
 */
export function toShellCommand(
  command: string,
  directory: string,
  variables: NodeJS.ProcessEnv,
): string {
  const [program = ''] = command.split(' ', 1);
  if (/\.[cm]?js$/.test(program) && existsSync(resolve(directory, program))) {
    return `"${process.execPath}" ${command}`;
  }
  const paths = (variables['PATH'] ?? '').split(delimiter);
  const isInstalled = (name: string) => paths.some((path) => existsSync(join(path, name)));
  const [launcher, rest = ''] = LAUNCHER.exec(command)?.slice(1) ?? [];
  const isReplaceable = !IS_WINDOWS && launcher !== undefined && !isInstalled(program);
  if (isReplaceable && isInstalled(rest.replace(/ .*/, ''))) return rest;
  const isRenamed = program === 'python' && !isInstalled('python') && isInstalled('python3');
  return isRenamed ? command.replace('python', 'python3') : command;
}
