// Completes the project's own packages in the base, and says where the base has the work tree's code.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getMember, parseObject } from '../../base/common/index.ts';
import { ignoreUnreadable, join, relative, toForwardSlashes } from '../../base/host/index.ts';
import { listProjectFiles } from './files.ts';
import { readSmallFile } from './read-file.ts';
import { copyToBase, isInside, toBasePath, type WorkTreeCopy } from './work-tree-copy.ts';

const NOT_BUILD_OUTPUT = /^(\..*|node_modules|venv|cdk\.out|coverage|__pycache__)$/;
const CODE_FILE = /\.([cm]?[jt]s|json|node|wasm|py|so)$/;
const LOCK_FILE =
  /^(package-lock\.json|pnpm-lock\.yaml|bun\.lockb?|(yarn|uv|poetry|Pipfile)\.lock|requirements\.txt)$/;

/**
 * Gives linked packages the work tree's build output, which Git does not have.
 *
 * @returns a sentence if it can differ from what the base would build
 */
export async function copyBuildOutput(
  copy: WorkTreeCopy,
  packages: readonly string[],
): Promise<readonly string[]> {
  const output = packages.flatMap((one) => {
    const sources = listProjectFiles(one).paths.map((path) => join(one, path));
    return listBuildOutput(one, sources);
  });
  // The output of one package can include the code of another.
  const built = output.filter((path) => !path.endsWith('.egg-info'));
  const changed = built.length === 0 ? [] : packages.filter((one) => hasChanged(copy, one));
  for (const path of output) await copyToBase(copy, path);
  if (changed.length === 0) return [];
  const holders = packages.filter((one) => built.some((path) => isInside(one, path)));
  return [
    `The base uses the work tree's build output of ${formatPaths(copy, holders)}, although ${formatPaths(copy, changed)} changed`,
  ];
}

function listBuildOutput(directory: string, sources: readonly string[]): readonly string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (NOT_BUILD_OUTPUT.test(entry.name)) return [];
    const inside = sources.filter((source) => isInside(path, source));
    if (inside.length > 0) return entry.isDirectory() ? listBuildOutput(path, inside) : [];
    return entry.isDirectory() || CODE_FILE.test(entry.name) ? [path] : [];
  });
}

/**
 * Describes the changes that the installed packages already contain.
 *
 * @param files - The base's files, by their paths in the work tree
 */
export function describeInstalledChanges(
  copy: WorkTreeCopy,
  apps: readonly string[],
  files: readonly string[],
): readonly string[] {
  const locks = [...new Set(apps.flatMap((app) => listParents(copy, app)))]
    .flatMap((one) => ignoreUnreadable(() => readdirSync(one).map((name) => join(one, name))) ?? [])
    .filter((path) => LOCK_FILE.test(basename(path)) && existsSync(toBasePath(copy, path)))
    .filter((path) => differs(copy, path));
  // An app imports the code next to it, unless that is in `src`.
  const packages = listUnlinkedPackages(copy, apps, files)
    .map((one) => (apps.some((app) => isInside(one, app)) ? join(one, 'src') : one))
    .filter((one) => isInside(copy.workTree, one) && hasChanged(copy, one));
  const changed = [...new Set([...locks, ...packages])];
  return changed.length === 0
    ? []
    : [
        `The base uses the work tree's installed packages, although ${formatPaths(copy, changed)} changed`,
      ];
}

/** Lists the project's packages that are installed as copies, or perhaps outside the base. */
function listUnlinkedPackages(
  { manifests }: WorkTreeCopy,
  apps: readonly string[],
  files: readonly string[],
): readonly string[] {
  const read = (file: string) => parseObject(readSmallFile(file) ?? '');
  const isPython = files.some((file) => file.endsWith('.py') && apps.includes(dirname(file)));
  const isGlobal = isPython && !manifests.some((file) => basename(file) === 'pyvenv.cfg');
  const own = files.filter((file) => {
    if (/^(pyproject\.toml|setup\.py)$/.test(basename(file))) return isGlobal;
    if (basename(file) !== 'package.json' || apps.includes(dirname(file))) return false;
    const installed = join('node_modules', String(getMember(read(file), 'name')), 'package.json');
    return manifests.some((one) => toForwardSlashes(one).endsWith(installed));
  });
  const wheels = manifests.flatMap((file) => {
    const origin = basename(file) === 'direct_url.json' ? read(file) : undefined;
    const isEditable = getMember(getMember(origin, 'dir_info'), 'editable') === true;
    if (origin === undefined || isEditable) return [];
    return ignoreUnreadable(() => fileURLToPath(String(getMember(origin, 'url')))) ?? [];
  });
  return [...own.map((file) => dirname(file)), ...wheels];
}

/** Lists a directory and its parents, up to the top of the work tree if it is inside that. */
export function listParents(copy: WorkTreeCopy, path: string): readonly string[] {
  const isLast = path === copy.workTree || path === dirname(path);
  return isLast ? [path] : [path, ...listParents(copy, dirname(path))];
}

export function formatPaths({ workTree }: WorkTreeCopy, paths: readonly string[]): string {
  return paths.map((path) => relative(workTree, path) || '.').join(', ');
}

/** Compares the files that Git does not ignore. */
export function hasChanged(copy: WorkTreeCopy, directory: string): boolean {
  return [directory, toBasePath(copy, directory)]
    .filter((one) => existsSync(one) && statSync(one).isDirectory())
    .flatMap((one) => listProjectFiles(one).paths)
    .some((path) => !path.includes('cdk.out/') && differs(copy, join(directory, path)));
}

/** Git can convert the line endings of the work tree. */
function differs(copy: WorkTreeCopy, file: string): boolean {
  const read = (path: string) =>
    ignoreUnreadable(() => readFileSync(path, 'latin1').replaceAll('\r\n', '\n'));
  return read(file) !== read(toBasePath(copy, file));
}
