import type { StructuredPatchHunk as Hunk } from 'diff';
import { MASK } from '../../base/common/index.ts';
import { findSecretLines } from './redact-lines.ts';
import type { Template } from './template.ts';

/** The file on disk whose content is the text of a template. */
export interface DiffTarget {
  /** From the root of the repository, with forward slashes. */
  readonly path: string;
  /** The byte order mark that precedes the text, or an empty string. */
  readonly mark: string;
}

/** The numbers of context lines to try. */
const CONTEXT_SIZES = [2, 4, 8, 16];

/**
 * Returns a unified diff without the lines that hold a secret. It has a header only if
 * `git apply` can apply it to the target. Otherwise it is for display, and has LF line endings.
 */
export async function createUnifiedDiff(
  before: Template,
  after: Template,
  target?: DiffTarget,
): Promise<string> {
  const { structuredPatch } = await import('diff');
  const [oldText, newText] = [before, after].map(({ text }) => (target?.mark ?? '') + text) as [
    string,
    string,
  ];
  const secrets = { '-': findSecretLines(before), '+': findSecretLines(after) };
  let hunks: Hunk[] = [];
  for (const context of CONTEXT_SIZES) {
    const patch = structuredPatch('', '', oldText, newText, '', '', { context });
    hunks = patch.hunks.flatMap((hunk) => omitSecrets(hunk, secrets));
    // After another fix has moved the lines, Git takes the nearest match, which can be another resource.
    if (hunks.every((hunk) => isUnique(hunk, oldText))) break;
  }
  const text = hunks.map(formatHunk).join('');
  const lineCount = oldText.replace(/\n$/, '').split('\n').length;
  if (target === undefined || !hunks.every((hunk) => isApplicable(hunk, lineCount)))
    return text.replaceAll('\r\n', '\n').slice(0, -1);
  // Programs take each line that starts with `-` or `+` for a change, so the header has no such
  // lines. Git accepts that if any other header line follows the first.
  return `diff --git a/${target.path} b/${target.path}\ndissimilarity index 0%\n${text}`;
}

/** Splits a hunk at each context line with a secret, and masks each changed line with one. */
function omitSecrets(hunk: Hunk, secrets: Record<'-' | '+', ReadonlySet<number>>): Hunk[] {
  const start = (oldStart: number, newStart: number): Hunk => ({
    oldStart,
    newStart,
    oldLines: 0,
    newLines: 0,
    lines: [],
  });
  let part = start(hunk.oldStart, hunk.newStart);
  const parts = [part];
  for (const line of hunk.lines) {
    const [sign] = line;
    const [oldLine, newLine] = [part.oldStart + part.oldLines, part.newStart + part.newLines];
    const isSecret =
      sign === '+' ? secrets['+'].has(newLine) : sign !== '\\' && secrets['-'].has(oldLine);
    if (isSecret && sign === ' ') {
      part = start(oldLine + 1, newLine + 1);
      parts.push(part);
      continue;
    }
    part.lines.push(isSecret ? `${sign}${MASK}` : line);
    if (sign === ' ' || sign === '-') part.oldLines += 1;
    if (sign === ' ' || sign === '+') part.newLines += 1;
  }
  return parts.filter(({ lines }) => lines.some((line) => /^[-+]/.test(line)));
}

function isUnique({ lines }: Hunk, text: string): boolean {
  const expected = `\n${lines.flatMap((line) => (/^[- ]/.test(line) ? line.slice(1) : [])).join('\n')}\n`;
  const content = `\n${text}\n`;
  return content.indexOf(expected) === content.lastIndexOf(expected);
}

/** Git applies a hunk that ends with a change only at the end of the file. */
function isApplicable({ lines, oldStart, oldLines }: Hunk, lineCount: number): boolean {
  if (lines.some((line) => line.slice(1) === MASK)) return false;
  return lines.at(-1)?.startsWith(' ') || oldStart + oldLines > lineCount;
}

/** An empty range starts at the line before it. */
function formatHunk({ oldStart, oldLines, newStart, newLines, lines }: Hunk): string {
  const formatRange = (start: number, count: number) =>
    `${count === 0 ? start - 1 : start},${count}`;
  return `@@ -${formatRange(oldStart, oldLines)} +${formatRange(newStart, newLines)} @@\n${lines.join('\n')}\n`;
}

/** Whether a text contains the `before` or `after` side of every hunk, at any position. */
export function matchesDiff(text: string, diff: string, when: 'before' | 'after'): boolean {
  const normalize = (line: string) => line.replace(/^\uFEFF/, '').trimEnd();
  const content = text.split('\n').map(normalize);
  const side = when === 'before' ? /^[- ]/ : /^[+ ]/;
  const [, ...hunks] = diff.split(/^@@.*@@$/m);
  return hunks.every((hunk) => {
    const expected = hunk
      .split('\n')
      .flatMap((line) => (side.test(line) ? normalize(line.slice(1)) : []));
    return content.some((_, start) =>
      expected.every((line, index) => line === MASK || line === content[start + index]),
    );
  });
}

/** Adjacent changed lines. A removal has no lines, and starts at the line that follows it. */
export interface ChangedLines {
  readonly line: number;
  readonly added: readonly string[];
}

const EDITS_MAX = 2000;

/** Returns undefined if the texts differ too much. */
export async function listChangedLines(
  before: string,
  after: string,
): Promise<readonly ChangedLines[] | undefined> {
  const { diffArrays } = await import('diff');
  const [old = [], next = []] = [before, after].map((text) =>
    text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/),
  );
  const parts = diffArrays(old, next, { maxEditLength: EDITS_MAX });
  let line = 1;
  return parts?.flatMap(({ added, removed, value }, index) => {
    const start = line;
    if (!removed) line += value.length;
    if (added) return { line: start, added: value };
    return removed && !parts[index + 1]?.added ? { line: start, added: [] } : [];
  });
}
