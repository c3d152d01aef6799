// Gives the CDK apps of a base their own copy of what is installed in the work tree.

import { spawnSync } from 'node:child_process';
import { existsSync, readlinkSync, realpathSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute } from 'node:path';
import { isError, UserError } from '../../base/common/index.ts';
import { join, relative, resolve } from '../../base/host/index.ts';
import type { BaseGap } from './base-gap.ts';
import { createIgnoredFiles } from './base-ignored-files.ts';
import {
  type BuildOutput,
  createBuildOutput,
  describeInstalledChanges,
  formatPaths,
  listParents,
  readAppSettings,
} from './base-packages.ts';
import { relocateGitVariables } from './base-repository.ts';
import { type Move, toLaterPath } from './git-moves.ts';
import type { ExportedRevision, Revision } from './git-revision.ts';
import { listChangedLocks } from './locks/changed-locks.ts';
import { installOwnPackages, type PackageInstaller } from './locks/own-packages.ts';
import { describeUntrustedPackages } from './locks/untrusted-packages.ts';
import { listAssetPackages, sortPackages } from './unrelated-packages.ts';
import {
  type CopiedPackages,
  copyDeferred,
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
  /** The parts of the base that could not be reproduced so far. */
  readonly gaps: readonly BaseGap[];
  /** Gives these directories of the work tree their ignored files, which are in an asset's hash. */
  completeAssets(directories: readonly string[]): Promise<void>;
  /**
   * Supplies what a failed app may have lacked. Each remedy is used once.
   *
   * @returns a sentence that announces another attempt, if one could help
   */
  repair(failure: string): Promise<string | undefined>;
}

/** Paths are from the root of the copy. */
interface CopiedProject {
  readonly apps: readonly string[];
  readonly files: readonly string[];
  readonly exported: ExportedRevision;
  readonly moves: readonly Move[];
  readonly packages?: CopiedPackages | undefined;
  /** Absent for a copy of the work tree, which has the installed packages. */
  readonly install?: PackageInstaller;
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
const PIP_REFUSAL = 'Could not find an activated virtualenv';

/** @throws UserError `InvalidOption` if a file cannot be copied */
export async function installBase(
  revision: Revision,
  root: string,
  base: CopiedProject,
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
    moves: base.moves,
    environments,
    copied: new Set(),
    deferred: new Set(),
    referenced: new Set(base.exported.submodules),
    followed: new Set(),
    manifests: [],
  };
  const toOriginal = (path: string): string => resolve(workTree, toLaterPath(base.moves, path));
  const [apps, files] = [base.apps.map(toOriginal), base.files.map(toOriginal)];
  const packages = files
    .filter((one) => basename(one) === 'package.json')
    .map((one) => dirname(one));
  // The command of the work tree is tried for a base that has none yet.
  const isBuilt = apps
    .flatMap((app) =>
      [copy, { ...copy, root: workTree, moves: [] }].map((one) => readAppSettings(one, app)),
    )
    .some(({ build }) => build !== undefined);
  copy.keepsTimes = isBuilt;
  // A build can write into the packages.
  if (!isBuilt) copy.shared = base.packages;
  return explainCopyError(async () => {
    const links = base.exported.links.flatMap((link) => confineLink(copy, relative(root, link)));
    const locks = base.install ? listChangedLocks(copy, apps) : [];
    const own = await installOwnPackages(copy, locks, packages, 'node', base.install);
    const { needed, unrelated } = sortPackages(copy, apps, files);
    for (const path of unrelated) if (!isCopied(copy, path)) copy.deferred.add(path);
    for (const path of environments) await copyToBase(copy, path);
    for (const path of [...apps, ...packages]) await copyNearby(copy, path, DEPENDENCY_DIRECTORIES);
    for (const path of apps) await copyNearby(copy, path, LOCAL_FILES);
    const variables = {
      ...(await relocateVariables(copy)),
      ...relocateGitVariables(copy.root),
      ...BASE_VARIABLES,
    };
    const output = createBuildOutput(copy, needed, isBuilt);
    const gaps: BaseGap[] = [
      ...own.gaps,
      ...(base.install ? describeUntrustedPackages(copy, apps, locks) : []),
      ...links
        .filter((path) => isFree(join(root, path)))
        .map((path) => ({
          text: `The base lacks ${path}, which links to a directory outside the repository`,
        })),
      ...(await copyReferenced(copy, apps, output)),
      ...describeInstalledChanges(copy, apps, files, needed),
    ];
    const python = await installOwnPackages(copy, locks, [], 'python', base.install, variables);
    Object.assign(variables, python.variables);
    gaps.push(...python.gaps);
    const ignored = createIgnoredFiles(copy, apps, base.exported.submodules, gaps);
    const follow = async () => {
      gaps.push(...(await copyReferenced(copy, apps, output)));
    };
    const repair = async (failure: string) => {
      if (failure.includes(PIP_REFUSAL) && !('PIP_DRY_RUN' in variables) && hasPipDryRun()) {
        Object.assign(variables, { PIP_REQUIRE_VIRTUALENV: '0', PIP_DRY_RUN: '1' });
        return 'Running it again with the packages that pip has already installed';
      }
      if (copy.deferred.size > 0) {
        await copyDeferred(copy, [...copy.deferred]);
        await follow();
        return 'Running it again with all installed packages';
      }
      const borrowed = await output.copyWithheld();
      gaps.push(...borrowed);
      if (borrowed.length > 0) return "Running it again with the work tree's build output";
      const announcement = await ignored.copyAll(failure);
      await follow();
      return announcement;
    };
    return {
      variables,
      gaps,
      completeAssets: (directories) =>
        explainCopyError(async () => {
          for (const asset of new Set(directories.flatMap((one) => findRealPath(one) ?? [])))
            await copyDeferred(copy, listAssetPackages(copy, asset));
          await ignored.copyInto(directories);
          await follow();
        }),
      repair: (failure) => explainCopyError(() => repair(failure)),
    };
  });
}

/** Before version 22.2, pip would ignore the variable, and change the user's packages. */
function hasPipDryRun(): boolean {
  return ['pip', 'pip3', `python${process.platform === 'win32' ? '' : '3'} -m pip`].every((pip) => {
    const options = { cwd: dirname(process.execPath), encoding: 'utf8', shell: true } as const;
    const { status, stdout } = spawnSync(`${pip} install --help`, options);
    return status !== 0 || stdout.includes('--dry-run');
  });
}

async function explainCopyError<Result>(run: () => Promise<Result>): Promise<Result> {
  try {
    return await run();
  } catch (error) {
    if (!(isError(error) && 'syscall' in error)) throw error;
    throw new UserError('InvalidOption', `--base: cannot copy the packages: ${error.message}`, {
      hint: 'The app of the base runs with a copy of the installed packages. Make them readable, or set TMPDIR (TEMP on Windows) to a directory with enough space.',
      cause: error,
    });
  }
}

/**
 * Replaces a committed link that leaves the base.
 *
 * @returns the path if the link was left out, because a directory elsewhere can have any size
 */
function confineLink(copy: WorkTreeCopy, path: string): readonly string[] {
  const link = join(copy.root, path);
  const target = readlinkSync(link);
  if (!isAbsolute(target) && isInside(copy.root, resolve(dirname(link), target))) return [];
  rmSync(link);
  const real = findRealPath(resolve(copy.workTree, dirname(path), target));
  if (real === undefined) return [];
  if (!isInside(copy.workTree, real) && statSync(real).isDirectory()) return [path];
  linkInBase(copy, real, link);
  return [];
}

/** Copies the entries with these names from a directory and its parents. */
async function copyNearby(copy: WorkTreeCopy, directory: string, names: readonly string[]) {
  for (const parent of listParents(copy, directory)) {
    for (const name of names) {
      const path = join(parent, name);
      const isWanted = !LOCAL_FILES.includes(name) || (existsSync(path) && statSync(path).isFile());
      if (isWanted) await copyToBase(copy, path);
    }
  }
}

/** Points variables such as PATH to the base, and copies what the base lacks there. */
async function relocateVariables(copy: WorkTreeCopy) {
  const { OLDPWD, TMPDIR, TEMP, TMP, ...inherited } = process.env;
  const variables: Record<string, string> = {};
  for (const [name, value = ''] of Object.entries(inherited)) {
    const paths = new Set<string>();
    const relocated = relocatePaths(copy, value, paths);
    if (relocated !== value) variables[name] = relocated;
    for (const path of paths) {
      const isMissing = isFree(toBasePath(copy, path));
      // Programs need the libraries next to their directory.
      const isTool =
        /^(bin|Scripts)$/.test(basename(path)) && isFree(toBasePath(copy, dirname(path)));
      if (isMissing) await copyToBase(copy, isTool ? dirname(path) : path);
      else if (name === 'PYTHONPATH') copy.referenced.add(path);
    }
  }
  return variables;
}

/**
 * Copies what links lead to. The base keeps its own version of a package, and gets its dependencies.
 *
 * @returns the packages whose code is that of the work tree
 */
async function copyReferenced(
  copy: WorkTreeCopy,
  apps: readonly string[],
  output: BuildOutput,
): Promise<readonly BaseGap[]> {
  const { followed: seen } = copy;
  const missing: string[] = [];
  const gaps: BaseGap[] = [];
  // Each copy can add references.
  while (seen.size < copy.referenced.size) {
    const own: string[] = [];
    // A package comes before its files.
    for (const path of [...copy.referenced].sort()) {
      if (seen.has(path)) continue;
      seen.add(path);
      if (!existsSync(path) || isCopied(copy, path)) continue;
      const isDirectory = statSync(path).isDirectory();
      const isInWorkTree = isInside(copy.workTree, path);
      const isOwn = isInWorkTree && !isFree(toBasePath(copy, path));
      if (isDirectory) await copyNearby(copy, path, ['node_modules']);
      // Compiled files of the work tree would hide the sources of the base's app.
      if (isCopied(copy, path) || apps.some((app) => isInside(path, app))) continue;
      if (isDirectory && isInWorkTree) (isOwn ? own : missing).push(path);
      if (!isOwn) await copyToBase(copy, path);
    }
    gaps.push(...(await output.copy(own)));
  }
  if (missing.length === 0) return gaps;
  const paths = formatPaths(copy, missing);
  return [...gaps, { text: `The base uses the work tree's ${paths}, which the revision lacks` }];
}
