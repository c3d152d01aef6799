// `check --assembly` replaces discovery with assemblies that are already synthesized.

import { dirname } from 'node:path';
import { quoteShellWord, UserError } from '../../base/common/index.ts';
import { existsSync, join, relative, requireInside, resolve } from '../../base/host/index.ts';
import {
  applyProjectConfig,
  findRepository,
  isSameName,
  listProjectFiles,
  namesEnvironment,
  type ProjectFiles,
  readProjectConfig,
} from '../../input/discovery/index.ts';
import type { CheckRequest } from '../requests/index.ts';
import { isFolder } from '../targets/targets.ts';

export interface GivenAssembly {
  readonly stage?: string;
  readonly path: string;
}

export function listAssemblies(given: CheckRequest['assembly'] = {}): readonly GivenAssembly[] {
  if (typeof given === 'string') return [{ path: given }];
  return Object.entries(given).map(([stage, path]) => ({ stage, path }));
}

export function findAssembly(
  assemblies: readonly GivenAssembly[],
  name: string | undefined,
): GivenAssembly | undefined {
  return (
    assemblies.find(({ stage }) => stage === name) ??
    assemblies.find(({ stage }) => stage === undefined || isSameName(stage, name))
  );
}

/**
 * Returns a project with only the assembly of one stage. It has the settings of the configured app
 * beside the assembly or in the working directory, or else of the only one.
 *
 * @throws UserError if the stage has no assembly, or if the configuration is invalid
 */
export function loadAssemblyProject(request: CheckRequest, files = listOwnFiles(request)) {
  const { directory = '.', config: file } = request;
  const assemblies = listAssemblies(request.assembly);
  const { stage, path } = selectAssembly(assemblies, request.environment);
  const environment = stage ?? request.environment;
  const config = readProjectConfig(files.directory, { file, environment });
  const { stacks: _templates, ...settings } = config?.settings ?? {};
  const deployments = assemblies.flatMap((one) => {
    const statedIn = { file: toProjectPath(directory, join(one.path, 'manifest.json')) };
    return one.stage === undefined ? [] : { environment: one.stage, statedIn };
  });
  // The sources of the configured apps need not be on this machine.
  const apps = Object.keys(settings.apps ?? {}).map((one) => ({ directory: one }));
  const empty = { directory, apps, stacks: [], images: [], ignore: [], choices: [] };
  const project = applyProjectConfig(
    { ...empty, deployments },
    config && { ...config, settings },
    files,
  );
  const findApp = (folder: string) =>
    project.apps.find((app) => resolve(join(directory, app.directory)) === resolve(folder));
  const own =
    findApp(dirname(path)) ??
    findApp('.') ??
    (project.apps.length === 1 ? project.apps[0] : undefined);
  const app = {
    parameters: settings.parameters ?? {},
    ...own,
    directory: resolve(path),
    isAssembly: true,
  } as const;
  const named = stage !== undefined && {
    environment: stage,
    choices: project.choices.map((one) =>
      one.chosen === config?.environment ? { ...one, reason: 'named by --assembly' } : one,
    ),
  };
  return {
    project: { ...project, ...named, apps: [app] },
    files,
    listsImages: settings.images !== undefined,
  };
}

function selectAssembly(all: readonly GivenAssembly[], name: string | undefined): GivenAssembly {
  const found =
    findAssembly(all, name) ??
    all.find(({ stage = '' }) => name === undefined || namesEnvironment(stage, name));
  if (found !== undefined) return found;
  throw createOptionError(
    `--environment: no assembly is named "${name}"`,
    `Add --assembly ${name}=<directory>, or use one of: ${formatStages(all)}.`,
  );
}

/** The copies of Dockerfiles in an assembly are not those of the project. */
function listOwnFiles({ directory = '.', assembly, baseAssembly }: CheckRequest): ProjectFiles {
  const files = listProjectFiles(directory);
  const prefixes = [...listAssemblies(assembly), ...listAssemblies(baseAssembly)].map(
    ({ path }) => `${toProjectPath(directory, path)}/`,
  );
  const paths = files.paths.filter((path) => !prefixes.some((one) => path.startsWith(one)));
  return { ...files, paths };
}

function toProjectPath(directory: string, path: string): string {
  return relative(directory, path);
}

/** @throws UserError if the given assemblies do not exist, or do not fit the other options */
export function validateAssemblies(request: CheckRequest): void {
  const { assembly, baseAssembly, directory = '.', config: file } = request;
  if (assembly === undefined) {
    if (baseAssembly === undefined) return;
    throw createOptionError(
      '--base-assembly requires --assembly',
      'Specify the assemblies of both versions. To compare with a Git revision, use --base.',
    );
  }
  const next = listAssemblies(assembly);
  validateDirectories(next);
  if (request.base !== undefined)
    throw createRevisionError('--assembly', next[0]?.path ?? '', request.base);
  if (request.context !== undefined) {
    throw createOptionError(
      'Cannot use --assembly with --context',
      '--context needs to run the app. Remove one of the options.',
    );
  }
  // A misspelled stage would be checked without its settings.
  for (const { stage } of next)
    if (stage !== undefined) readProjectConfig(directory, { file, environment: stage });
  if (baseAssembly === undefined) return;
  if (typeof assembly !== typeof baseAssembly) {
    throw createOptionError(
      'Only one of --assembly and --base-assembly names a stage',
      'Use <stage>=<directory> for both options, or for neither.',
    );
  }
  validateBase(listAssemblies(baseAssembly), next);
}

/** Git has no assembly of the revision, and a guessed one could differ from the user's own. */
export function createRevisionError(subject: string, assembly: string, base: string): UserError {
  const [, branch] = /^(.+)\.\.\.(?:HEAD)?$/.exec(base) ?? [];
  const commit = branch
    ? `"$(git merge-base ${quoteShellWord(branch)} HEAD)"`
    : quoteShellWord(base);
  const root = findRepository(resolve('.'))?.root ?? resolve('.');
  const copy = relative('.', `${root}-base`);
  const app = existsSync(join(dirname(assembly), 'cdk.json')) ? dirname(assembly) : '.';
  const toBase = (path: string) => quoteShellWord(join(copy, relative(root, path)));
  const output = quoteShellWord(relative(app, assembly) || '.');
  return createOptionError(
    `Cannot use ${subject} with --base`,
    [
      'Synthesize the base in the same way as the change, and replace --base with --base-assembly:',
      `  git worktree add --detach ${quoteShellWord(copy)} ${commit}`,
      `  (cd ${toBase(app)} && npm ci && npx cdk synth --quiet --output ${output})`,
      `  overcast-cfn check ${quoteShellWord(assembly)} --base-assembly ${toBase(assembly)}`,
    ].join('\n'),
  );
}

function validateDirectories(assemblies: readonly GivenAssembly[]): void {
  const hint = 'Specify the directory that "cdk synth" wrote, such as cdk.out.';
  if (assemblies.length === 0) throw createOptionError('--assembly names no stage', hint);
  for (const { path } of assemblies) {
    requireInside(path);
    if (!isFolder(path)) throw createOptionError(`--assembly: "${path}" is not a directory`, hint);
  }
}

/** Each of these mistakes would let a change pass without a check of its update. */
function validateBase(base: readonly GivenAssembly[], next: readonly GivenAssembly[]): void {
  for (const { stage, path } of base) {
    requireInside(path);
    if (!existsSync(join(path, 'manifest.json'))) {
      throw createOptionError(
        `--base-assembly: "${path}" has no manifest.json`,
        'Specify the directory that "cdk synth" wrote for the base. For a new stage, omit it.',
      );
    }
    const own = findAssembly(next, stage);
    if (own !== undefined && resolve(own.path) === resolve(path)) {
      throw createOptionError(
        `--base-assembly: "${path}" is also the assembly of the change`,
        'Synthesize each version into its own directory.',
      );
    }
  }
  const [added, removed] = [listUnmatched(next, base), listUnmatched(base, next)];
  if (added.length === 0 || removed.length === 0) return;
  throw createOptionError(
    `Only --assembly has ${formatStages(added)}, and only --base-assembly has ${formatStages(removed)}`,
    'Give both versions of a stage the same name. If a stage was removed, omit its base.',
  );
}

export function listUnmatched(
  own: readonly GivenAssembly[],
  others: readonly GivenAssembly[],
): readonly GivenAssembly[] {
  return own.filter(({ stage }) => findAssembly(others, stage) === undefined);
}

function formatStages(assemblies: readonly GivenAssembly[]): string {
  return assemblies.map(({ stage }) => stage).join(', ');
}

function createOptionError(message: string, hint: string): UserError {
  return new UserError('InvalidOption', message, { hint });
}
