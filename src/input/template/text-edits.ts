// Compares two versions of any text file, one setting at a time.

import type { ArrayChange } from 'diff';

/** Replaces `before`, which starts at `offset`, with `after`. */
export interface TextEdit {
  readonly offset: number;
  readonly before: string;
  readonly after: string;
}

/** A field is a line, or a setting or comment in it. It starts with its separator, so JSON stays valid without it. */
const FIELD_START =
  /(?=,\r?\n)|(?<![,\r])(?=\r?\n)|(?=, ?"?[\w-]+"?:|,"[\w-]+=)|(?<=\})(?=, ?\{)|(?<=\S)(?= +(?:"?[\w-]+=|#|--\w))/;
const KEY = /^[^\w#]*(#|[\w-]*)/;
/** The time of a comparison grows with the square of this number of fields. */
const LIMIT = { maxEditLength: 1000 };

export function splitFields(text: string): string[] {
  return text === '' ? [] : text.split(FIELD_START);
}

/** Lists the edits that turn a text into another. Neighboring settings get separate edits. */
export async function listTextEdits(before: string, after: string): Promise<readonly TextEdit[]> {
  const { diffArrays } = await import('diff');
  const divide = (whole: TextEdit, identify: (field: string) => string): readonly TextEdit[] => {
    const [old, next] = [splitFields(whole.before), splitFields(whole.after)];
    const changes = diffArrays(old.map(identify), next.map(identify), LIMIT);
    return changes ? toEdits(changes, old.values(), next.values(), whole.offset) : [whole];
  };
  return divide({ offset: 0, before, after }, (field) => field).flatMap((edit) =>
    divide(edit, (field) => KEY.exec(field)?.[0] ?? field),
  );
}

/** Each pair of matched fields is an edit, and so is all that lies between two pairs. */
function toEdits(
  changes: readonly ArrayChange<string>[],
  old: Iterator<string>,
  next: Iterator<string>,
  start: number,
): readonly TextEdit[] {
  const edits: TextEdit[] = [];
  let edit = { offset: start, before: '', after: '' };
  const finish = (): void => {
    if (edit.before !== edit.after) edits.push(edit);
    edit = { offset: edit.offset + edit.before.length, before: '', after: '' };
  };
  for (const { added, removed } of changes.flatMap((one) => one.value.map(() => one))) {
    const isPair = !added && !removed;
    if (isPair) finish();
    if (!added) edit.before += old.next().value;
    if (!removed) edit.after += next.next().value;
    if (isPair) finish();
  }
  finish();
  return edits;
}

/** Equal edits are made once. Returns undefined if edits overlap, or do not match the text. */
export function applyTextEdits(text: string, edits: readonly TextEdit[]): string | undefined {
  const distinct = new Map(edits.map((one) => [`${one.offset} ${one.before}\0${one.after}`, one]));
  const sorted = [...distinct.values()].sort(
    (a, b) => a.offset - b.offset || a.before.length - b.before.length,
  );
  let result = '';
  let end = 0;
  for (const { offset, before, after } of sorted) {
    if (offset < end || !text.startsWith(before, offset)) return undefined;
    result += text.slice(end, offset) + after;
    end = offset + before.length;
  }
  return result + text.slice(end);
}

/** Returns a diff for display. It has no context, which in a script or a parameter file can be secret. */
export async function createBareDiff(before: string, after: string): Promise<string> {
  const { createPatch } = await import('diff');
  const patch = createPatch('', before, after, '', '', { context: 0 });
  return patch.slice(patch.indexOf('@@')).replaceAll('\r\n', '\n').slice(0, -1);
}
