// Finds the files from which a CDK app has probably made its assembly. Paths are absolute.

import { basename, dirname } from 'node:path';
import { computeDigest } from '../../base/common/index.ts';
import { existsSync, join, relative, resolve, statSync } from '../../base/host/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { isAssetCopy } from '../../input/assembly/index.ts';
import {
  findAssetSource,
  findRepository,
  listProjectFiles,
  listTrackedPaths,
  readSmallFile,
} from '../../input/discovery/index.ts';

const CODE = /(\.([cm]?[jt]sx?|py|java|kt|cs|fs|go)|(^|\/)cdk(\.context)?\.json)$/;
/** A command or a test can write such files, so one counts only if it is in Git, or is known to be read. */
const DATA = /\.(json|ya?ml|toml|xml)$/;
const UNRELATED = /(^|[/._-])(tests?|specs?|smoke|e2e)[/._-]|(^|\/)(\.|overcast-cfn\.)/;
const OUTPUT = /\.(log|md)$|(^|\/)(cdk\.out|\.overcast-cfn)\//;
/** Further files are identified by their size and time. */
const READ_FILES_MAX = 2_000;

const RELATIVE_IMPORT = /(?:\bfrom\s*|\brequire\s*\(\s*)['"](\.\.?\/[^'"]+)['"]/g;
const MODULE_ENDINGS = ['', '.ts', '.js', '.json', '/index.ts', '/index.js'];

export interface AssetDirectory {
  readonly source: string;
  /** In the assembly. Without staging, it is the source itself. */
  readonly copy: string;
}

export function listAssetDirectories(
  { imageAssets = {} }: StackTarget,
  appDirectory: string,
): readonly AssetDirectory[] {
  return Object.values(imageAssets).flatMap(({ directory: copy, dockerFile }) => {
    const source =
      copy && isAssetCopy(copy) ? findAssetSource(copy, dockerFile, [appDirectory]) : copy;
    return source && copy ? { source: resolve(source), copy: resolve(copy) } : [];
  });
}

/** Lists the app's code, the modules that it imports from other directories, and its data files. */
export function listAppFiles(directory: string): readonly string[] {
  const paths = listProjectFiles(directory).paths.filter(
    (path) => !UNRELATED.test(path) && !OUTPUT.test(path),
  );
  const code = new Set(
    paths.filter((path) => CODE.test(path)).map((path) => resolve(directory, path)),
  );
  const texts: string[] = [];
  for (const file of code) {
    if (texts.length === READ_FILES_MAX) break;
    const text = readSmallFile(file) ?? '';
    texts.push(text);
    for (const [, path = ''] of text.matchAll(RELATIVE_IMPORT)) {
      const found = MODULE_ENDINGS.map((ending) => resolve(dirname(file), path + ending)).find(
        (one) => existsSync(one) && statSync(one).isFile(),
      );
      if (found !== undefined) code.add(found);
    }
  }
  const isTracked = createTrackingTest(directory);
  const data = paths.filter(
    (path) =>
      DATA.test(path) && (isTracked(path) || texts.some((text) => text.includes(basename(path)))),
  );
  return [...new Set([...code, ...data.map((path) => resolve(directory, path))])];
}

/** The image of an asset without a copy is built from its current files. */
export function listAssetFiles({ source, copy }: AssetDirectory): readonly string[] {
  if (source === copy) return [];
  const isTracked = createTrackingTest(source);
  return listProjectFiles(source)
    .paths.filter((path) => !OUTPUT.test(path))
    .filter((path) => !DATA.test(path) || isTracked(path) || existsSync(join(copy, path)))
    .map((path) => resolve(source, path));
}

/** A checkout also makes a file newer than the assembly, but then it equals its copy. */
export function isEditedSince(
  atMs: number,
  { source, copy }: AssetDirectory,
  file: string,
): boolean {
  const copied = join(copy, relative(source, file));
  const read = (path: string): string | undefined => readSmallFile(path)?.replaceAll('\r\n', '\n');
  const isNewer = (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > atMs;
  return isNewer && existsSync(copied) && read(copied) !== read(file);
}

function createTrackingTest(directory: string): (path: string) => boolean {
  const repository = findRepository(resolve(directory));
  if (repository === undefined) return () => false;
  const tracked = new Set(listTrackedPaths(repository));
  return (path) => tracked.has(relative(repository.root, resolve(directory, path)));
}

export function digestFiles(files: readonly string[]): string {
  const parts = files.map((file, index) => {
    const text = index < READ_FILES_MAX ? readSmallFile(file) : undefined;
    if (text !== undefined) return computeDigest('sha256', text);
    const { size, mtimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
    return `${size} ${mtimeMs}`;
  });
  return computeDigest('sha256', parts.join());
}
