// Finds the fewest edits with which a finding disappears.

import { formatFault, listAwsWords } from '../../../../base/findings/index.ts';
import { resolve } from '../../../../base/host/index.ts';
import {
  type FindingResult,
  fromFindingResult,
  getFaults,
} from '../../../../output/result/index.ts';
import { type FileEdit, listWords } from './edits.ts';

/** Returns undefined if no trial is left. */
type Test = (edits: readonly FileEdit[]) => Promise<boolean | undefined>;

/** Lists the user's words in what a finding is about: its resource, its place and its wrong value. */
export function listSubjectWords(finding: FindingResult): readonly string[] {
  const { logicalId, symptom = {} } = finding;
  const faults = getFaults(finding).flatMap((fault) => [fault.owner, formatFault(fault)]);
  const reported = listAwsWords(fromFindingResult(finding));
  return listWords([logicalId, faults, Object.values(symptom), reported].flat(2).join(' '));
}

/** Returns the share of an edit's changed words that are in a finding's subject, evidence or fix. */
export function measureMention({ before, after }: FileEdit, finding: FindingResult): number {
  const { evidence, restsOn, meant, where, fix, suggestedFix } = finding;
  const values = (fix ?? suggestedFix)?.patch.map((step) => ('value' in step ? step.value : ''));
  const quoted = evidence.map(({ text }) => text);
  const context = [...quoted, where?.lineText, meant, JSON.stringify([restsOn, values])];
  const mentioned = new Set([...listSubjectWords(finding), ...listWords(context.join(' '))]);
  const [now, old] = [new Set(listWords(before)), new Set(listWords(after))];
  const changed = [...now, ...old].filter((word) => now.has(word) !== old.has(word));
  return changed.filter((word) => mentioned.has(word)).length / (changed.length || 1);
}

/** Puts the edits first that are near the finding, or whose words it mentions. Whole files are last. */
export function rankEdits(
  edits: readonly FileEdit[],
  finding: FindingResult,
  directory: string,
): readonly FileEdit[] {
  const { where } = finding;
  const score = (edit: FileEdit): number => {
    const { path, line, status } = edit;
    if (status) return -1;
    const share = measureMention(edit, finding);
    const isInFile = where && resolve(where.file) === resolve(directory, path);
    return share + (isInFile ? 1 / (1 + Math.abs(where.line - line)) : 0);
  };
  return edits
    .map((edit) => ({ edit, score: score(edit) }))
    .sort((a, b) => b.score - a.score)
    .map(({ edit }) => edit);
}

/**
 * Bisects for the shortest start of the list that passes. Its last edit is needed, and the search
 * repeats among the earlier ones. It gives no answer rather than one with an unneeded edit.
 */
export async function findNeededEdits(
  ranked: readonly FileEdit[],
  passes: Test,
): Promise<readonly FileEdit[] | undefined> {
  if (ranked.length === 0) return undefined;
  if (await passes(ranked.slice(0, 1))) return ranked.slice(0, 1);
  const needed: FileEdit[] = [];
  for (let left = ranked; left.length > 0;) {
    let [failing, passing] = [0, left.length];
    while (passing - failing > 1) {
      const count = Math.min(Math.floor((failing + passing) / 2), failing * 4 + 2);
      const passed = await passes([...needed, ...left.slice(0, count)]);
      if (passed === undefined) return undefined;
      if (passed) passing = count;
      else failing = count;
    }
    const last = left.slice(failing, passing);
    // The edits that were found before may only have repaired half of an unrelated renaming.
    if (await passes(last)) return last;
    if (!(await passes([...needed, ...left.slice(0, passing)]))) return undefined;
    needed.push(...last);
    if (await passes(needed)) return needed;
    left = left.slice(0, failing);
  }
  return undefined;
}
