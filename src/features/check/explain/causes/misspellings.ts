// Finds the words that a change misspells.

import { findSpelling } from '../../../../base/findings/index.ts';
import { resolve } from '../../../../base/host/index.ts';
import { type Correction, findCorrection } from '../../../../deploy/fixes/spelling.ts';
import { readTemplate } from '../../../../deploy/project/public-lines.ts';
import type { ProjectFiles } from '../../../../input/discovery/index.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import { editFiles, type FileEdit } from './edits.ts';

/**
 * Returns the edit that corrects a word, unless undoing its line does the same. A word that the
 * base already had is right, and what it refers to was renamed.
 *
 * @param undos - The edits that would undo the change
 */
export function findMisspelledWord(
  finding: FindingResult,
  undos: readonly FileEdit[],
  head: ProjectFiles,
): (FileEdit & Correction) | undefined {
  const own = undos.filter(
    ({ path }) => resolve(head.directory, path) === resolve(finding.where?.file ?? ''),
  );
  const [first] = own;
  if (first === undefined || findSpelling(finding) === undefined) return undefined;
  const { path, text } = first;
  const template = readTemplate(text, path);
  const word = template && findCorrection(finding, template);
  if (word === undefined) return undefined;
  const undo = own.find(
    ({ status, offset, before }) =>
      status === 'added' || (offset <= word.offset && word.offset < offset + before.length),
  );
  const edit = { ...word, path, text };
  return undo && editFiles([undo]).get(path) !== editFiles([edit]).get(path) ? edit : undefined;
}
