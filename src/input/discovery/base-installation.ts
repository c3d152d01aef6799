// Gives the CDK apps of a base their own copy of what is installed in the work tree.

import { existsSync, readlinkSync, realpathSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { isError, UserError } from '../../base/common/index.ts';
import type { BaseProject } from './base-project.ts';
import type { Revision } from './git-revision.ts';
import {
  copyToBase,
  findRealPath,
  isCopied,
  isFree,
  isInside,
  linkInBase,
  relocatePaths,
  toBasePath,
  type WorkTreeCopy,
} from './work-tree-copy.ts';

export interface BaseInstallation {
  /** They replace the variables of this process. */
  readonly variables: { readonly [name: string]: string };
}

const DEPENDENCY_DIRECTORIES = ['node_modules', '.venv', 'venv'];
/** Inputs of a CDK app that Git often ignores. */
const LOCAL_FILES = ['.env', 'cdk.context.json'];
const ENVIRONMENT_VARIABLES = ['VIRTUAL_ENV', 'UV_PROJECT_ENVIRONMENT'];
/** pnpm and uv would reinstall the moved packages. Python would write outside the copy. */
const BASE_VARIABLES = {
  pnpm_config_verify_deps_before_run: 'false',
  UV_NO_SYNC: '1',
  PIP_REQUIRE_VIRTUALENV: '1',
  PYTHONDONTWRITEBYTECODE: '1',
};

/** @throws UserError `InvalidOption` if a file cannot be copied */
export async function installBase(
  revision: Revision,
  root: string,
  base: BaseProject,
): Promise<BaseInstallation> {
  const workTree = realpathSync.native(revision.root);
  const directory = join(workTree, revision.prefix);
  const environments = ENVIRONMENT_VARIABLES.flatMap((name) => {
    const path = resolve(directory, process.env[name] ?? '.');
    return existsSync(join(path, 'pyvenv.cfg')) ? [realpathSync.native(path)] : [];
  });
  const copy: WorkTreeCopy = {
    workTree,
    root: realpathSync.native(root),
    environments,
    copied: new Set(),
    referenced: new Set(),
  };
  const apps = base.project.apps.map((app) => resolve(directory, app.directory));
  const packages = base.files.paths
    .filter((path) => basename(path) === 'package.json')
    .map((path) => dirname(join(directory, path)));
  try {
    for (const link of base.exported.links) confineLink(copy, relative(root, link));
    for (const path of environments) await copyToBase(copy, path);
    for (const path of [...apps, ...packages]) await copyNearby(copy, path, DEPENDENCY_DIRECTORIES);
    for (const path of apps) await copyNearby(copy, path, LOCAL_FILES);
    const variables = await relocateVariables(copy);
    // The set grows while it is read.
    for (const path of copy.referenced) await copyReferenced(copy, path);
    return { variables: { ...variables, ...BASE_VARIABLES } };
  } catch (error) {
    if (!(isError(error) && 'syscall' in error)) throw error;
    throw new UserError('InvalidOption', `--base: cannot copy the packages: ${error.message}`, {
      hint: 'The app of the base runs with a copy of the installed packages. Make them readable, or set TMPDIR to a directory with enough space.',
      cause: error,
    });
  }
}

/** Replaces a committed link that leaves the base. A directory elsewhere can have any size. */
function confineLink(copy: WorkTreeCopy, path: string): void {
  const link = join(copy.root, path);
  const target = readlinkSync(link);
  if (!isAbsolute(target) && isInside(copy.root, resolve(dirname(link), target))) return;
  rmSync(link);
  const real = findRealPath(resolve(copy.workTree, dirname(path), target));
  if (real === undefined) return;
  if (isInside(copy.workTree, real) || statSync(real).isFile()) linkInBase(copy, real, link);
}

/** Copies the entries with these names from a directory and its parents. */
async function copyNearby(copy: WorkTreeCopy, directory: string, names: readonly string[]) {
  for (const name of names) {
    const path = join(directory, name);
    const isLocalFile = LOCAL_FILES.includes(name);
    if (!isLocalFile || (existsSync(path) && statSync(path).isFile())) await copyToBase(copy, path);
  }
  const parent = dirname(directory);
  if (directory !== copy.workTree && parent !== directory) await copyNearby(copy, parent, names);
}

/** Points variables such as PATH to the base, and copies what the base lacks there. */
async function relocateVariables(copy: WorkTreeCopy) {
  const { OLDPWD, TMPDIR, ...inherited } = process.env;
  const variables: Record<string, string> = {};
  for (const [name, value = ''] of Object.entries(inherited)) {
    const paths = new Set<string>();
    const relocated = relocatePaths(copy, value, paths);
    if (relocated !== value) variables[name] = relocated;
    for (const path of paths) {
      const isMissing = isFree(toBasePath(copy, path));
      // Programs need the libraries next to their directory.
      const isTool = basename(path) === 'bin' && isFree(toBasePath(copy, dirname(path)));
      if (isMissing) await copyToBase(copy, isTool ? dirname(path) : path);
      else if (name === 'PYTHONPATH') copy.referenced.add(path);
    }
  }
  return variables;
}

/** The base keeps its own version of a linked package, and gets the package's dependencies. */
async function copyReferenced(copy: WorkTreeCopy, path: string): Promise<void> {
  if (!existsSync(path) || isCopied(copy, path)) return;
  const isOwn = isInside(copy.workTree, path) && !isFree(toBasePath(copy, path));
  if (statSync(path).isDirectory()) await copyNearby(copy, path, ['node_modules']);
  if (!isOwn && !isInside(path, copy.workTree)) await copyToBase(copy, path);
}
