import { dirname } from 'node:path';
import { relative, resolve } from '../../base/host/index.ts';
import { quoteSources } from '../../deploy/project/quote-sources.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { listProjectFiles } from '../../input/discovery/index.ts';
import type { FindingResult, ProjectSources } from '../../output/result/index.ts';
import { locateProject } from './locate-project.ts';

/** Reads the lines of a CDK app that findings point to. Only their directories are listed. */
export function readAppLines(
  diagnosis: readonly FindingResult[],
  stacks: readonly StackTarget[],
  target: string,
): ProjectSources {
  const folders = new Set(
    diagnosis
      .flatMap(({ appSource, cdkFix }) => [appSource, cdkFix?.[0]?.appSource])
      .flatMap((position) => (position ? dirname(resolve(position.file)) : [])),
  );
  for (const folder of folders) folders.add(dirname(folder));
  const { root } = locateProject(target, undefined);
  const files = listProjectFiles(relative('.', root) || '.', folders);
  // Without the files of a base, a changed line cannot be told from the place of a removal.
  const findings = diagnosis.map(({ causedBy, ...finding }) => finding);
  return { lines: quoteSources(findings, stacks, files), temporaryDirectories: [] };
}
