// Warns about an assembly that may be older than its sources. File times cannot show that, because a
// CI job can restore the assembly before or after its checkout. The history of a saved stack can.

import { dirname } from 'node:path';
import { computeDigest, quoteShellWord, reportAssetDirectory } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { join, relative, resolve, statSync } from '../../base/host/index.ts';
import { type DeployContext, findSavedSettings } from '../../deploy/planning/plan-stacks.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { findApp, isAssetCopy } from '../../input/assembly/index.ts';
import {
  findAssetSource,
  findRepository,
  listProjectFiles,
  listTrackedPaths,
  readSmallFile,
} from '../../input/discovery/index.ts';

const CODE = /(\.([cm]?[jt]sx?|py|java|kt|cs|fs|go)|(^|\/)cdk(\.context)?\.json)$/;
/** A command or a test can write such files, so only those in Git count. */
const DATA = /\.(json|ya?ml|toml|xml)$/;
const UNRELATED = /(^|[/._-])(tests?|specs?|smoke|e2e)[/._-]|(^|\/)(\.|overcast-cfn\.)/;
const OUTPUT = /\.(log|md)$|(^|\/)(cdk\.out|\.overcast-cfn)\//;
/** Further files are identified by their size and time. */
const READ_FILES_MAX = 2_000;

/** Records the sources of a new assembly, and compares those of one that was deployed before. */
export async function trackAssembly(
  context: DeployContext,
  targets: readonly StackTarget[],
  isSynthesized: boolean,
): Promise<readonly StackTarget[]> {
  const file = targets[0]?.template.file ?? '';
  const app = findApp(file);
  const manifest = statSync(join(dirname(file), 'manifest.json'), { throwIfNoEntry: false });
  if (app === undefined || manifest === undefined) return targets;
  const assets = new Map(targets.map((one) => [one, listAssetDirectories(one, app.directory)]));
  if (isSynthesized) for (const one of [...assets.values()].flat()) await reportAssetDirectory(one);
  if (context.request.ephemeral) return targets;

  const { outputsFile } = context.request;
  const outputs = [dirname(file), context.tx.workspace.stateDir, outputsFile ?? []]
    .flat()
    .map((one) => resolve(one));
  const isInput = (path: string): boolean =>
    outputs.every((one) => relative(one, path).startsWith('..'));
  const appFiles = listAppFiles(app.directory).filter(isInput);
  const appDigest = digestFiles(appFiles);
  const stamp = `${manifest.mtimeMs} ${manifest.ctimeMs}`;
  let hasWarned = false;
  return targets.map((target) => {
    const assetFiles = (assets.get(target) ?? [])
      .flatMap((one) => listAssetFiles(one, target))
      .filter(isInput);
    const sourcesDigest = computeDigest('sha256', appDigest + digestFiles(assetFiles));
    const earlier = findSavedSettings(context, target)?.assembly;
    if (isSynthesized || earlier?.stamp !== stamp)
      return { ...target, assembly: { stamp, sourcesDigest } };
    if (earlier.sourcesDigest === sourcesDigest || hasWarned)
      return { ...target, assembly: earlier };
    hasWarned = true;
    const warning = describeOldAssembly(target, app.directory, [...appFiles, ...assetFiles]);
    return { ...target, assembly: earlier, annotations: [...(target.annotations ?? []), warning] };
  });
}

function listAssetDirectories(
  { imageAssets = {} }: StackTarget,
  appDirectory: string,
): readonly string[] {
  const found = Object.values(imageAssets).flatMap(({ directory, dockerFile }) => {
    if (directory === undefined) return [];
    // Without staging, the assembly refers to the directory itself.
    return isAssetCopy(directory)
      ? (findAssetSource(directory, dockerFile, [appDirectory]) ?? [])
      : directory;
  });
  return [...new Set(found.map((one) => resolve(one)))];
}

function listAppFiles(directory: string): readonly string[] {
  const isTracked = createTrackingTest(directory);
  return listProjectFiles(directory)
    .paths.filter((path) => !UNRELATED.test(path) && !OUTPUT.test(path))
    .filter((path) => CODE.test(path) || (DATA.test(path) && isTracked(path)))
    .map((path) => resolve(directory, path));
}

/** A new data file that is neither in Git nor in the asset is probably an output. */
function listAssetFiles(directory: string, { imageAssets = {} }: StackTarget): readonly string[] {
  const isTracked = createTrackingTest(directory);
  const copies = Object.values(imageAssets).flatMap((one) => one.directory ?? []);
  const isCopied = (path: string): boolean =>
    copies.some((copy) => statSync(join(copy, path), { throwIfNoEntry: false }));
  return listProjectFiles(directory)
    .paths.filter((path) => !OUTPUT.test(path))
    .filter((path) => !DATA.test(path) || isTracked(path) || isCopied(path))
    .map((path) => resolve(directory, path));
}

function createTrackingTest(directory: string): (path: string) => boolean {
  const repository = findRepository(resolve(directory));
  if (repository === undefined) return () => false;
  const tracked = new Set(listTrackedPaths(repository));
  return (path) => tracked.has(relative(repository.root, resolve(directory, path)));
}

function digestFiles(files: readonly string[]): string {
  const parts = files.map((file, index) => {
    const text = index < READ_FILES_MAX ? readSmallFile(file) : undefined;
    if (text !== undefined) return computeDigest('sha256', text);
    const { size, mtimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
    return `${size} ${mtimeMs}`;
  });
  return computeDigest('sha256', parts.join());
}

function describeOldAssembly(
  { stackName, template }: StackTarget,
  appDirectory: string,
  files: readonly string[],
): Finding {
  const show = (path: string): string => relative('.', path) || '.';
  const [newest] = files
    .map((file) => ({ file, atMs: statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.atMs - a.atMs);
  const assembly = show(dirname(template.file));
  return {
    code: 'EDIT-NOT-DEPLOYED',
    severity: 'warning',
    stackName,
    logicalId: null,
    key: 'assembly',
    title: `${assembly} may be older than its sources, which have changed since the last deployment`,
    where: null,
    evidence: newest
      ? [{ source: 'inference', atMs: null, text: `The newest file is ${show(newest.file)}` }]
      : [],
    hint: `Run "cdk synth" first. Or pass the app's directory in place of ${assembly}, which synthesizes it each time: overcast-cfn deploy ${quoteShellWord(show(appDirectory))}`,
  };
}
