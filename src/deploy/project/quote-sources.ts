// Reads the lines that findings only point to: those of a CDK app, and those of a change.

import { isDotenvFile } from '../../base/common/index.ts';
import { relative, resolve } from '../../base/host/index.ts';
import type { ProjectFiles } from '../../input/discovery/index.ts';
import type { FindingResult, Position } from '../../output/result/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { listNoEchoTexts, readPublicLine } from './public-lines.ts';

/** Returns the text by `file:line`. A line that may hold a secret is left out. */
export function quoteSources(
  diagnosis: readonly Pick<FindingResult, 'appSource' | 'cdkFix' | 'causedBy'>[],
  stacks: readonly StackTarget[],
  head: ProjectFiles,
  base?: ProjectFiles,
): ReadonlyMap<string, string> {
  const secrets = listNoEchoTexts(stacks);
  const quoted = new Map<string, string>();
  const quote = ({ file, line, status }: Position, earlier?: ProjectFiles): void => {
    const path = relative(resolve(head.directory), resolve(file));
    if (status || isDotenvFile(path) || !head.paths.includes(path)) return;
    const text = readPublicLine(head.read(path) ?? '', file, line, secrets);
    const count = (files: ProjectFiles | undefined): number =>
      (files?.read(path)?.split(/\r?\n/) ?? []).filter((other) => other === text).length;
    // The position of a removal is a line that did not change.
    if (text && count(head) > count(earlier)) quoted.set(`${file}:${line}`, text);
  };
  for (const { appSource, cdkFix, causedBy = [] } of diagnosis) {
    for (const position of [appSource, cdkFix?.[0]?.appSource]) if (position) quote(position);
    for (const position of causedBy) quote(position, base);
  }
  return quoted;
}
