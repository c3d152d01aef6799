// Finds the user's own line for a finding. A synthesized template is never quoted.

import type { FindingResult, Position, ProjectSources } from '../result/index.ts';
import { findAppPosition } from './fix-text.ts';

export function toLine({ file, line }: Position): string {
  return `${file}:${line}`;
}

/** Chooses the line to quote: the one that the change wrote, or else the finding's `own`. */
export function locateFinding(finding: FindingResult, sources: ProjectSources | undefined) {
  const { where, causedBy = [] } = finding;
  const written = where && !isSynthesized(where.file, finding, sources) ? where : undefined;
  const own = written ?? findAppPosition(finding);
  const read = (position: Position | undefined) => position && sources?.lines.get(toLine(position));
  const changed = causedBy.find(read);
  if (changed === undefined || (own && causedBy.map(toLine).includes(toLine(own))))
    return { at: own, own, lineText: written?.lineText ?? read(own) };
  const lineText = read(changed) ?? '';
  return { at: { ...changed, column: Math.max(0, lineText.search(/\S/)) + 1 }, own, lineText };
}

function isSynthesized(
  file: string,
  { constructPath }: FindingResult,
  sources: ProjectSources | undefined,
): boolean {
  if (constructPath !== undefined && file.endsWith('.template.json')) return true;
  const isInside = (folder: string): boolean =>
    file.startsWith(`${folder}/`) || file.startsWith(`${folder}\\`);
  return sources?.temporaryDirectories.some(isInside) ?? false;
}

export function omitSynthesizedDiff(
  finding: FindingResult,
  sources: ProjectSources | undefined,
): FindingResult {
  const { where, fix, suggestedFix } = finding;
  const omitDiff = <Change extends { readonly file?: string }>(change: Change): Change =>
    isSynthesized(change.file ?? where?.file ?? '', finding, sources)
      ? { ...change, diff: '', file: undefined }
      : change;
  return {
    ...finding,
    ...(fix && { fix: omitDiff(fix) }),
    ...(suggestedFix && { suggestedFix: omitDiff(suggestedFix) }),
  };
}
