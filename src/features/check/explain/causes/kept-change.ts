// Decides whether the fix that a deployment found keeps the change.

import { getAtPath, isObject, type JsonValue, jsonEquals } from '../../../../base/common/index.ts';
import { resolve } from '../../../../base/host/index.ts';
import { readTemplate } from '../../../../deploy/project/public-lines.ts';
import type { ProjectFiles } from '../../../../input/discovery/index.ts';
import { listReferencedNames } from '../../../../input/language/index.ts';
import {
  applyTextEdits,
  editTemplate,
  readPatch,
  type Template,
} from '../../../../input/template/index.ts';
import {
  type FindingResult,
  findOwningStack,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import type { CheckedEnvironment } from '../../simulate/check-environment.ts';
import { type Difference, listDifferences } from './describe-edits.ts';
import { editFiles, type FileEdit, listWords } from './edits.ts';

interface Change {
  readonly head: ProjectFiles;
  readonly checks: readonly CheckedEnvironment[];
}

/** What a fix does with one changed value. It can also write a value that neither version has. */
type Effect = 'kept' | 'restored' | 'replaced';

/** The fix of a finding, applied to its template. */
interface Fixed {
  readonly file: string;
  readonly body: JsonValue;
  readonly differences: readonly Difference[];
  /** The parameters that the fix sets or stops using, with their new values. */
  readonly parameters: ReadonlyMap<string, JsonValue | undefined>;
}

/**
 * Lists what a finding's fix does with the values of a change. It is empty without a fix.
 *
 * @param edits - The edits that would undo the change
 */
async function listEffects(
  finding: FindingResult,
  edits: readonly FileEdit[],
  change: Change,
): Promise<readonly Effect[]> {
  const fixed = await applyOwnFix(finding, change);
  if (fixed === undefined) return [];
  return [...new Set(edits.map(({ path }) => path))].flatMap((path): readonly Effect[] => {
    const own = edits.filter((edit) => edit.path === path && !edit.status);
    const [undone = ''] = editFiles(own).values();
    const [head, base] = [own[0]?.text ?? '', undone].map((text) => readTemplate(text, path));
    if (own.length === 0) return ['kept'];
    if (!head || !base) return own.map((edit) => judgeText(edit, finding, fixed, change));
    const isFixedFile = resolve(change.head.directory, path) === fixed.file;
    return listDifferences({ path: [], old: head.body, value: base.body }).map((one) =>
      isFixedFile ? judgeValue(one, fixed) : judgeRemoval(one, fixed),
    );
  });
}

async function applyOwnFix(finding: FindingResult, change: Change): Promise<Fixed | undefined> {
  const fix = finding.fix ?? finding.suggestedFix;
  if (fix === undefined) return undefined;
  const file = resolve(fix.file ?? finding.where?.file ?? '');
  const template = findTemplate(file, change);
  const text =
    template &&
    (fix.textEdits
      ? applyTextEdits(template.text, fix.textEdits)
      : await editTemplate(template, readPatch(template, fix.patch)));
  const old = template?.body ?? {};
  const body = readTemplate(text ?? '', file)?.body ?? old;
  const differences = listDifferences({ path: [], old, value: body });
  const parameters = new Map<string, JsonValue | undefined>(Object.entries(fix.parameters ?? {}));
  for (const { old = null, value = null } of differences)
    for (const name of listReferencedNames(old))
      if (!listReferencedNames(value).has(name)) parameters.set(name, value);
  return { file, body, differences, parameters };
}

function findTemplate(file: string, change: Change): Template | undefined {
  const { head } = change;
  const path = head.paths.find((one) => resolve(head.directory, one) === file);
  if (path !== undefined) return readTemplate(head.read(path) ?? '', file);
  return listStacks(change).find(({ template }) => resolve(template.file) === file)?.template;
}

function listStacks({ checks }: Change) {
  return checks.flatMap(({ groups }) => groups.flatMap(({ stacks }) => stacks));
}

/** `old` is the value of the change, and `value` that of the base. */
function judgeValue(difference: Difference, fixed: Fixed): Effect {
  const { path, old, value } = difference;
  const name = String(path[1]);
  if (path[0] === 'Parameters' && path[2] === 'Default' && fixed.parameters.has(name))
    return isSame(fixed.parameters.get(name), value) ? 'restored' : 'replaced';
  if (path.at(-1) === '-') {
    if (old === undefined) return judgeRemoval(difference, fixed);
    const items = getAtPath(fixed.body, path.slice(0, -1));
    return Array.isArray(items) && items.some((item) => contains(item, old)) ? 'kept' : 'replaced';
  }
  const now = getAtPath(fixed.body, path);
  if (old === undefined && now === undefined) return judgeRemoval(difference, fixed);
  if (contains(now, old)) return 'kept';
  return isSame(now, value) ? 'restored' : 'replaced';
}

/** A fix can add elsewhere what the change removed, such as a permission. */
function judgeRemoval({ old, value }: Difference, { differences }: Fixed): Effect {
  const added = differences.flatMap((one) => listScalars(one.value));
  const removed = old === undefined ? listScalars(value) : [];
  return removed.length > 0 && removed.every((one) => added.includes(one)) ? 'restored' : 'kept';
}

/** A script or a parameter file reaches the template through parameters, and a CDK app anywhere. */
function judgeText(edit: FileEdit, finding: FindingResult, fixed: Fixed, change: Change): Effect {
  const [now, earlier] = [listWords(edit.before), listWords(edit.after)];
  const overwritten = [...fixed.parameters].flatMap(([name, value]) =>
    listStacks(change).map(({ parameters }) => ({ old: parameters[name], value })),
  );
  const has = (value: JsonValue | undefined, words: readonly string[], others: readonly string[]) =>
    listWords(listScalars(value).join(' ')).some(
      (word) => words.includes(word) && !others.includes(word),
    );
  const changed = [...overwritten, ...(finding.constructPath ? fixed.differences : [])];
  const lost = changed.filter(({ old }) => has(old, now, earlier));
  const isRemoval = now.every((word) => earlier.includes(word));
  if ((isRemoval ? changed : lost).some(({ value }) => has(value, earlier, now))) return 'restored';
  return lost.length > 0 ? 'replaced' : 'kept';
}

/** Whether a value has all of another, and possibly further members or items. */
function contains(value: JsonValue | undefined, part: JsonValue | undefined): boolean {
  if (isObject(value) && isObject(part))
    return Object.keys(part).every((key) => contains(value[key], part[key]));
  if (Array.isArray(value))
    return [part].flat().every((item) => value.some((other) => contains(other, item)));
  return isSame(value, part);
}

/** CloudFormation makes no difference between a number and its text. */
function isSame(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  return typeof a === 'object' || typeof b === 'object' ? jsonEquals(a, b) : `${a}` === `${b}`;
}

function listScalars(value: JsonValue | undefined): readonly string[] {
  if (value === undefined || value === null) return [];
  return typeof value === 'object' ? Object.values(value).flatMap(listScalars) : [String(value)];
}

/** Says so in a finding's own fix if it writes a value of the base again. */
export async function markRestoringFix(
  finding: FindingResult,
  edits: readonly FileEdit[],
  change: Change,
): Promise<FindingResult> {
  if (!(await listEffects(finding, edits, change)).includes('restored')) return finding;
  const { fix, suggestedFix } = finding;
  return {
    ...finding,
    ...(fix && { fix: { ...fix, dropsChange: true } }),
    ...(suggestedFix && { suggestedFix: { ...suggestedFix, dropsChange: true } }),
  };
}

/**
 * Whether a fix that solves a finding keeps any of its cause. A deployment gives its fix to only
 * one of the errors of a stack.
 */
export async function hasKeepingFix(
  finding: FindingResult,
  cause: readonly FileEdit[],
  { diagnosis, stacks }: ResultDocument,
  change: Change,
): Promise<boolean> {
  const findRoot = (one: FindingResult) => {
    const name = findOwningStack(one, stacks);
    let stack = stacks.find(({ stackName }) => stackName === name);
    while (stack?.parent) {
      const { parent } = stack;
      stack = stacks.find(({ stackId }) => stackId === parent);
    }
    return stack?.stackName ?? name;
  };
  const isFellow = (one: FindingResult): boolean =>
    one.severity === 'error' && finding.severity === 'error' && findRoot(one) === findRoot(finding);
  const hasOwn = (finding.fix ?? finding.suggestedFix) !== undefined;
  for (const one of hasOwn ? [finding] : diagnosis.filter(isFellow))
    if ((await listEffects(one, cause, change)).includes('kept')) return true;
  return false;
}
