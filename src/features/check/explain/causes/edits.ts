// Lists the edits that would undo or complete the parts of a change.

import { assertDefined } from '../../../../base/common/index.ts';
import { existsSync, resolve } from '../../../../base/host/index.ts';
import type { ProjectFiles } from '../../../../input/discovery/index.ts';
import {
  applyTextEdits,
  joinEditsOfValues,
  listTextEdits,
  type TextEdit,
} from '../../../../input/template/index.ts';

export interface FileEdit extends TextEdit {
  /** From the directory of the project. */
  readonly path: string;
  /** The whole file in the work tree. */
  readonly text: string;
  readonly line: number;
  /** The number of places that it changes in one value. */
  readonly parts?: number;
  /** What the change did to the whole file, if the edit undoes that. */
  readonly status?: 'added' | 'deleted' | 'renamed';
  /** The path of a renamed file in the base. */
  readonly origin?: string;
}

/** A word of the base, and the word that the change puts in its place. */
export interface Substitution {
  readonly old: string;
  readonly next: string;
}

/** The share of its words that a renamed file keeps. */
const MIN_SIMILARITY = 0.8;
const WORD = /\w+(?:[.-]\w+)*/g;

export function listWords(text: string): readonly string[] {
  return text.match(WORD) ?? [];
}

/**
 * Each edit restores whole values. Omits comments and blank lines. The lines of a renamed file are
 * compared with its origin.
 */
export async function listUndoEdits(
  base: ProjectFiles,
  head: ProjectFiles,
  paths: readonly string[],
): Promise<readonly FileEdit[]> {
  const edits: FileEdit[] = [];
  const toCode = (text: string) => text.replace(/(^|\s)#(?!!).*/g, '').trimEnd();
  const whole = listWholeFileEdits(base, head, paths);
  for (const path of paths) {
    const origin = whole.find((edit) => edit.path === path)?.origin;
    const [old, text] = [base.read(origin ?? path), head.read(path)];
    if (old === undefined || text === undefined) continue;
    // Git can convert the line endings of the work tree.
    const endings = [...new Set(text.match(/\r?\n/g))];
    const converted = endings.length === 1 ? old.replace(/\r?\n/g, endings.join('')) : old;
    const fields = await listTextEdits(text, converted);
    for (const edit of await joinEditsOfValues(fields, [text, converted], path))
      if (toCode(edit.before) !== toCode(edit.after)) edits.push(locateEdit(edit, path, text));
  }
  return [...edits, ...whole];
}

function listWholeFileEdits(
  base: ProjectFiles,
  head: ProjectFiles,
  paths: readonly string[],
): readonly FileEdit[] {
  const listMissing = ({ directory }: ProjectFiles) =>
    paths.filter((path) => !existsSync(resolve(directory, path)));
  const deleted = new Map(listMissing(head).map((path) => [path, base.read(path) ?? '']));
  const empty = { offset: 0, line: 1, before: '', after: '', text: '' };
  const added = listMissing(base).map((path): FileEdit => {
    const text = head.read(path) ?? '';
    const [match, other] = [...deleted].filter(([, old]) => areSimilar(old, text));
    if (!match || other) return { ...empty, path, text, status: 'added' };
    deleted.delete(match[0]);
    return { ...empty, path, text, status: 'renamed', origin: match[0] };
  });
  return [
    ...[...deleted].map(
      ([path, after]): FileEdit => ({ ...empty, path, after, status: 'deleted' }),
    ),
    ...added,
  ];
}

function areSimilar(old: string, text: string): boolean {
  const [before, after] = [new Set(listWords(old)), new Set(listWords(text))];
  const shared = [...before].filter((word) => after.has(word));
  return shared.length > MIN_SIMILARITY * Math.max(before.size, after.size);
}

export function areAdjacent(edits: readonly FileEdit[]): boolean {
  return edits
    .slice(1)
    .every(({ path, line }, at) => path === edits[at]?.path && line <= edits[at].line + 1);
}

/** What the change removed is located at the line before it. */
function locateEdit(edit: TextEdit, path: string, text: string): FileEdit {
  const start = edit.offset + Math.max(0, edit.before.search(/[^,\s]/));
  return { ...edit, path, text, line: text.slice(0, start).split('\n').length };
}

export function findSubstitution({ before, after }: FileEdit): Substitution | undefined {
  const [now, earlier] = [listWords(before), listWords(after)];
  const [first, ...others] = now
    .map((next, index) => ({ old: earlier[index] ?? '', next }))
    .filter(({ old, next }) => old !== next);
  const isUniform = others.every(({ old, next }) => old === first?.old && next === first.next);
  return now.length === earlier.length && isUniform ? first : undefined;
}

/** Lists the places that still have the word of the base. */
export function listCompletions(
  { old, next }: Substitution,
  head: ProjectFiles,
  paths: readonly string[],
): readonly FileEdit[] {
  return paths.flatMap((path) => {
    const text = head.read(path) ?? '';
    return [...text.matchAll(WORD)]
      .filter(([word]) => word === old)
      .map(({ index }) => locateEdit({ offset: index, before: old, after: next }, path, text));
  });
}

/** Returns the new text of each file, by path. */
export function editFiles(edits: readonly FileEdit[]): ReadonlyMap<string, string> {
  const texts = new Map(edits.map(({ path, text }) => [path, text]));
  for (const [path, text] of texts) {
    const own = edits.filter((edit) => edit.path === path);
    texts.set(path, assertDefined(applyTextEdits(text, own), 'the edits do not overlap'));
  }
  for (const { path, origin } of edits) if (origin) texts.set(origin, texts.get(path) ?? '');
  return texts;
}
