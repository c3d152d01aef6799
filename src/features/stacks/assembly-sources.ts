// Warns about an assembly that may be older than its sources. File times alone cannot show that, because a
// CI job can restore the assembly before or after its checkout. The history of a saved stack can.

import { dirname } from 'node:path';
import { computeDigest, quoteShellWord, reportAssetDirectory } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { join, relative, resolve, statSync } from '../../base/host/index.ts';
import { type DeployContext, findSavedSettings } from '../../deploy/planning/plan-stacks.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { findApp } from '../../input/assembly/index.ts';
import {
  digestFiles,
  isEditedSince,
  listAppFiles,
  listAssetDirectories,
  listAssetFiles,
} from './assembly-inputs.ts';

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
  if (isSynthesized)
    for (const { source } of [...assets.values()].flat()) await reportAssetDirectory(source);
  if (context.request.ephemeral) return targets;

  const outputs = [
    dirname(file),
    context.tx.workspace.stateDir,
    context.request.outputsFile ?? [],
  ].flat();
  const isInput = (path: string): boolean =>
    outputs.every((one) => relative(resolve(one), path).startsWith('..'));
  const appFiles = listAppFiles(app.directory).filter(isInput);
  const appDigest = digestFiles(appFiles);
  const { mtimeMs, ctimeMs = mtimeMs } = manifest;
  const stamp = `${mtimeMs} ${ctimeMs}`;
  let hasWarned = false;
  return targets.map((target) => {
    const own = (assets.get(target) ?? []).map((asset) => ({
      asset,
      files: listAssetFiles(asset).filter(isInput),
    }));
    const assetFiles = own.flatMap(({ files }) => files);
    const sourcesDigest = computeDigest('sha256', appDigest + digestFiles(assetFiles));
    const earlier = findSavedSettings(context, target)?.assembly;
    const isKnown = !isSynthesized && earlier?.stamp === stamp;
    const assembly = isKnown ? earlier : { stamp, sourcesDigest };
    const isOld =
      assembly.sourcesDigest !== sourcesDigest ||
      (!isSynthesized &&
        own.some(({ asset, files }) => files.some((one) => isEditedSince(ctimeMs, asset, one))));
    if (!isOld || hasWarned) return { ...target, assembly };
    hasWarned = true;
    const warning = describeOldAssembly(target, app.directory, [...appFiles, ...assetFiles]);
    return { ...target, assembly, annotations: [...(target.annotations ?? []), warning] };
  });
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
    title: `${assembly} may be older than its sources, which have changed since it was written`,
    where: null,
    evidence: newest
      ? [{ source: 'inference', atMs: null, text: `The newest file is ${show(newest.file)}` }]
      : [],
    hint: `Run "cdk synth" first. Or pass the app's directory in place of ${assembly}, which synthesizes it each time: overcast-cfn deploy ${quoteShellWord(show(appDirectory))}`,
  };
}
