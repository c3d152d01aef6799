// Says whether two versions of a project have the same fault.

import {
  type Fault,
  formatFault,
  identifySubject,
  omitSuffixes,
} from '../../base/findings/index.ts';
import { listSpellings } from '../../base/host/index.ts';
import { type FindingResult, getFaults, type ResultDocument } from '../../output/result/index.ts';

export interface FoundFault extends Fault {
  readonly finding: FindingResult;
  /** The code, the stack and the owner. */
  readonly subject: string;
}

/** A UUID, or the hexadecimal part of an ID, an ARN or an asset's name. */
const GENERATED_ID = /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b[0-9a-f]{16,32}\b/g;
const ASSET_HASH = /\b[0-9a-f]{64}\b/g;
/** As in the message of a parser. */
const POSITION = /\b(line|column) \d+/g;

/**
 * Lists the faults of a run, without what differs between two runs of one version.
 *
 * @param directories - Where the versions are. Paths are compared from there
 */
export function listFoundFaults(
  { diagnosis, stacks }: Pick<ResultDocument, 'diagnosis' | 'stacks'>,
  directories: readonly string[] = [],
): readonly FoundFault[] {
  const prefixes = [...new Set(directories)].flatMap(listSpellings);
  const prefix = new RegExp(`(?<=^|[\\s"'(])(${toPattern(prefixes)})[\\\\/]`, 'g');
  return diagnosis.flatMap((finding) => {
    const { column, lineText = '' } = finding.where ?? {};
    const generalize = (text: string) =>
      omitSuffixes(text.replace(prefix, ''))
        // On Windows, only an absolute path has backslashes.
        .replaceAll('\\', '/')
        .replace(ASSET_HASH, '#')
        // An ID that the template states was not generated.
        .replace(GENERATED_ID, (id) => (lineText.includes(id) ? id : '#'));
    return getFaults(finding).map((fault) => {
      const message = fault.message.replace(POSITION, '$1');
      // Apart from its position, one syntax error has the same message as another.
      const isSyntax = message !== fault.message && fault.place === '';
      return {
        ...fault,
        key: fault.key && generalize(fault.key),
        message: generalize(isSyntax ? `${message} ${column} ${lineText}` : message),
        finding,
        subject: identifySubject({ ...finding, logicalId: fault.owner }, stacks),
      };
    });
  });
}

/** Whether a fault is one of an earlier version, apart from what the change renames. */
export function isSameFault(old: FoundFault, next: FoundFault): boolean {
  if (old.subject !== next.subject || (next.isVerbatim && old.key !== next.key)) return false;
  // A fault whose cause is unknown can be any of its subject.
  if (next.key === null || formatFault(old) === formatFault(next)) return true;
  const renamed = new RegExp(`(?<!\\w)(${toPattern(listRenamed(old, next))})(?!\\w)`, 'g');
  return formatFault(old).replace(renamed, '#') === formatFault(next).replace(renamed, '#');
}

/** Whether a message about the same line lists only some of what the old one does. */
export function isPartOfFault(old: FoundFault, next: FoundFault): boolean {
  const listWords = ({ message }: Fault): readonly string[] => message.match(/[^\s,[\]]+/g) ?? [];
  return (
    next.message !== '' &&
    old.finding.where?.lineText.trim() === next.finding.where?.lineText.trim() &&
    listWords(next).every((word) => listWords(old).includes(word)) &&
    isSameFault(old, { ...next, message: old.message })
  );
}

/** A rename removes a name from a scope, and adds another. */
function listRenamed(old: Fault, next: Fault): readonly string[] {
  return old.names.flatMap((scopes, index) =>
    [...scopes].flatMap(([scope, before]) => {
      const after = next.names[index]?.get(scope) ?? before;
      const removed = [...before].filter((name) => !after.has(name));
      const added = [...after].filter((name) => !before.has(name));
      return removed.length > 0 && added.length > 0 ? [...removed, ...added] : [];
    }),
  );
}

/** Matches the longest of the texts, and nothing if there are none. */
function toPattern(texts: readonly string[]): string {
  const sorted = texts.toSorted((a, b) => b.length - a.length);
  return sorted.map(RegExp.escape).join('|') || '(?!)';
}
