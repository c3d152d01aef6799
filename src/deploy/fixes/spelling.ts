// Turns the spelling that a finding's help knows into an edit of the one misspelled word.

import { computeEditDistance, isMisspelling, UserError } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { findSpelling } from '../../base/findings/index.ts';
import {
  applyTextEdits,
  parseTemplate,
  type Template,
  type TextEdit,
} from '../../input/template/index.ts';

export interface Correction extends TextEdit {
  readonly line: number;
  /** Why another word may be meant. */
  readonly caveat: string | undefined;
}

type Subject = Pick<Finding, 'meant' | 'constructPath' | 'severity'> & {
  readonly where: { readonly line: number; readonly column: number } | null;
};

/** The word can stand below the key at which a finding points. */
const LINES_SEARCHED = 4;
const LINE_LENGTH_MAX = 2000;

/** Returns undefined unless exactly one word at the finding is a misspelling of the meant name. */
export function findCorrection(finding: Subject, template: Template): Correction | undefined {
  const { where } = finding;
  const after = findSpelling(finding);
  if (after === undefined || where === null || template.wrapper === 'string') return undefined;
  const separators = [...':./-'].filter((one) => after.includes(one)).join('');
  const word = new RegExp(`\\w+(?:[${separators}]+\\w+)*`, 'g');
  const lines = template.text.split('\n');
  for (let line = where.line; line < where.line + LINES_SEARCHED; line++) {
    const code = (lines[line - 1] ?? '').slice(0, LINE_LENGTH_MAX).replace(/(^|\s)#.*/, '');
    const [match, other] = [...code.matchAll(word)].filter(
      ({ 0: text, index }) =>
        isMisspelling(text, after) && (line > where.line || index >= where.column - 1),
    );
    if (match === undefined) continue;
    const start = lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, 0);
    const edit = { offset: start + match.index, before: match[0], after };
    if (other !== undefined || !keepsKeysDistinct(template, edit)) return undefined;
    return { ...edit, line, caveat: describeRival(edit, template) };
  }
  return undefined;
}

function keepsKeysDistinct({ text, file, warnings }: Template, edit: TextEdit): boolean {
  try {
    return (
      parseTemplate(applyTextEdits(text, [edit]) ?? text, file).warnings.length <= warnings.length
    );
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return false;
  }
}

/** `SubnetC` is a sibling of `SubnetA` that the template lacks, and not a typing mistake. */
function describeRival({ before, after }: TextEdit, { body }: Template): string | undefined {
  const toStem = (name: string): string => name.replace(/(?<=[a-z\d])[A-Z](?![a-z])/g, '');
  if (toStem(before) === toStem(after))
    return `${before} can also be a missing sibling of ${after}`;
  const declared = ['Parameters', 'Resources', 'Conditions', 'Mappings'].flatMap((section) =>
    Object.keys(body[section] ?? {}),
  );
  const distance = computeEditDistance(before, after);
  const rival =
    declared.includes(after) &&
    declared.find((name) => name !== after && computeEditDistance(before, name) <= distance);
  return rival ? `${rival} can also be meant` : undefined;
}

export function summarizeCorrections(corrections: readonly TextEdit[]): string {
  const changes = new Set(corrections.map(({ before, after }) => `${before} to ${after}`));
  return `Change ${[...changes].join(', and ')}`;
}
