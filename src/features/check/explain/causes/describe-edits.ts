// Turns edits of one file into the diff of a fix, and measures what they take from the change.

import {
  getAtPath,
  isObject,
  type JsonValue,
  jsonEquals,
  type Path,
  toPointer,
  UserError,
} from '../../../../base/common/index.ts';
import { findDiffTarget } from '../../../../deploy/fixes/diff-target.ts';
import { describeExposure } from '../../../../deploy/fixes/review.ts';
import {
  mayShowDefault,
  mayShowSecret,
  readTemplate,
} from '../../../../deploy/project/public-lines.ts';
import {
  createBareDiff,
  createUnifiedDiff,
  hasWholeValues,
  parseYamlDocument,
  splitFields,
  type Template,
} from '../../../../input/template/index.ts';
import type { Fix } from '../../../../output/result/index.ts';
import { editFiles, type FileEdit } from './edits.ts';

export interface DescribedEdits extends Pick<Fix, 'patch' | 'diff'> {
  /** The number of settings that are removed or overwritten. */
  readonly removed: number;
  /** The number of settings that are written. */
  readonly written: number;
  /** The access that the edits add, which the change may be meant to remove. */
  readonly exposure?: string | undefined;
}

export interface Difference {
  readonly path: Path;
  readonly old: JsonValue | undefined;
  readonly value: JsonValue | undefined;
}

const MASKED_CHANGE = /^[-+].*\*{4}/m;

/**
 * Returns undefined if the edited lines may hold a secret.
 *
 * @param secrets - The names and values of NoEcho parameters
 */
export async function describeEdits(
  file: string,
  edits: readonly FileEdit[],
  secrets: readonly string[],
): Promise<DescribedEdits | undefined> {
  const text = edits[0]?.text ?? '';
  const [edited = ''] = editFiles(edits).values();
  const [before, after] = [readTemplate(text, file), readTemplate(edited, file)];
  if (before && after) {
    const diff = await createUnifiedDiff(before, after, findDiffTarget(before));
    return MASKED_CHANGE.test(diff) ? undefined : { diff, ...compareBodies(before, after) };
  }
  const diff = await createBareDiff(text, edited);
  if (mayShowSecret(diff, text, edits, secrets) || mayShowDefault(diff, edited)) return undefined;
  const count = (side: 'before' | 'after') => edits.flatMap((one) => splitFields(one[side])).length;
  return { diff, patch: [], removed: count('before'), written: count('after') };
}

/** Whether edits of one file leave each value as the base or the change has it. */
export function restoresWholeValues(edits: readonly FileEdit[], base: string | undefined): boolean {
  const { text = '', path = '' } = edits[0] ?? {};
  const [edited = ''] = editFiles(edits).values();
  const template = readTemplate(text, path);
  const [value, ...versions] = [edited, text, base ?? ''].map((one) =>
    template ? readTemplate(one, path)?.body : readData(one, path),
  );
  // A script, or a version with a syntax error, has no values to compare.
  return versions.includes(undefined) || hasWholeValues(value, versions, template !== undefined);
}

function readData(text: string, file: string): JsonValue | undefined {
  try {
    return /\.(ya?ml|json)$/i.test(file) ? parseYamlDocument(text, file).body : undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return undefined;
  }
}

/** The operations of a patch can neither remove a value nor insert an item. */
function compareBodies(before: Template, after: Template): Omit<DescribedEdits, 'diff'> {
  const all = listDifferences({ path: [], old: before.body, value: after.body });
  const written = all.flatMap(({ path, value }) => (value === undefined ? [] : { path, value }));
  const hasPatch = all.every(({ path, value }) => value !== undefined && path.at(-1) !== '-');
  return {
    patch: hasPatch
      ? all.map(({ path, value }) => ({ op: 'add', path: toPointer(path), value }))
      : [],
    removed: all.filter(({ old }) => old !== undefined).length,
    written: written.length,
    exposure: written.some(({ path }) => measurePorts(after, path) > measurePorts(before, path))
      ? 'it widens a port range'
      : describeExposure(before.body, written, (path) => getAtPath(before.body, path)),
  };
}

/** Returns the width of the port range of which a path is one end, or else zero. */
function measurePorts({ body }: Template, path: Path): number {
  if (path.at(-1) !== 'FromPort' && path.at(-1) !== 'ToPort') return 0;
  const read = (key: string) => Number(getAtPath(body, [...path.slice(0, -1), key]));
  return Math.max(0, read('ToPort') - read('FromPort') || 0);
}

export function listDifferences({ path, old, value }: Difference): readonly Difference[] {
  if (jsonEquals(old, value)) return [];
  const visit = (step: Path[number], from?: JsonValue, to?: JsonValue) =>
    listDifferences({ path: [...path, step], old: from, value: to });
  if (isObject(old) && isObject(value))
    return Object.keys({ ...old, ...value }).flatMap((key) => visit(key, old[key], value[key]));
  if (!Array.isArray(old) || !Array.isArray(value)) return [{ path, old, value }];
  if (old.length === value.length) return old.flatMap((item, at) => visit(at, item, value[at]));
  const subtract = (items: readonly JsonValue[], others: readonly JsonValue[]) =>
    items.filter((item) => !others.some((other) => jsonEquals(item, other)));
  return [
    ...subtract(old, value).flatMap((item) => visit('-', item)),
    ...subtract(value, old).flatMap((item) => visit('-', undefined, item)),
  ];
}
