// Finds the edit that caused a finding by comparing two runs, which needs no base and no trial.

import { identifyStatement } from '../../base/findings/index.ts';
import { type LineEdit, listMalformedFiles, readText, type Snapshot } from './snapshot.ts';

/**
 * Returns the edit if the runs differ in exactly one line, and the later run has new problems.
 *
 * @param before - A run with the same settings and the same files on disk
 */
export function findFaultyEdit(
  before: Snapshot,
  after: Snapshot,
  isInput: (path: string) => boolean,
): LineEdit | undefined {
  const known = new Set(before.result?.diagnosis.map(identifyStatement));
  const added = (after.result?.diagnosis ?? []).filter(
    (one) => one.severity !== 'note' && !known.has(identifyStatement(one)),
  );
  const isMalformed = listMalformedFiles(after).length > 0;
  if (before.result === undefined || (added.length === 0 && !isMalformed)) return undefined;
  const [file, other] = [...new Set([...before.files.keys(), ...after.files.keys()])]
    .map((path) => ({ path, old: readText(before, path) ?? '', next: readText(after, path) ?? '' }))
    .filter(({ path, old, next }) => old !== next && isInput(path));
  if (file === undefined || other !== undefined) return undefined;
  const [old, next] = [file.old.split('\n'), file.next.split('\n')];
  const [line, second] = next.flatMap((text, index) => (text === old[index] ? [] : index + 1));
  if (line === undefined || second !== undefined || old.length !== next.length) return undefined;
  // An edit that corrects one problem can reveal another, which it did not cause.
  const kept = new Set(after.result?.diagnosis.map(identifyStatement));
  const isRepair =
    listMalformedFiles(before).length > 0 ||
    (before.result.verdict !== 'stable' &&
      before.result.diagnosis.some(
        (one) => one.severity !== 'note' && !kept.has(identifyStatement(one)),
      ));
  return isRepair ? undefined : { path: file.path, line, earlierText: file.old, findings: added };
}
