import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type Path,
  parsePointer,
} from '../../base/common/index.ts';
import { parseTemplate, TEMPLATE_BODY, type Template } from './template.ts';

/** Sets the value at a path. A final `-` step appends to a list. */
export interface TemplateEdit {
  readonly path: Path;
  readonly value: JsonValue;
}

/** Converts the `add` operations of a JSON Patch. A path can refer to what an earlier one added. */
export function readPatch(
  { body }: Template,
  patch: readonly { readonly path: string; readonly value: unknown }[],
): readonly TemplateEdit[] {
  let current: JsonValue = body;
  return patch.map(({ path, value }) => {
    const edit = { path: parsePointer(current, path), value: value as JsonValue };
    const applied = promoteScalarToList(current, edit);
    current = setAtPath(current, applied.path, applied.value) ?? current;
    return edit;
  });
}

/**
 * Returns the edited template text, preserving comments, quotes, order and indentation.
 *
 * @returns undefined if a path has no source text because a function or an alias produces it
 */
export async function editTemplate(
  template: Template,
  edits: readonly TemplateEdit[],
): Promise<string | undefined> {
  // Loaded lazily because few commands edit templates.
  const { setInJson } = await import('./edit-json.ts');
  const { setInYaml } = await import('./edit-yaml.ts');
  const set = template.format === 'json' ? setInJson : setInYaml;
  const root = template.wrapper === 'object' ? [TEMPLATE_BODY] : [];
  let { text, body } = template;
  for (const original of edits) {
    const edit = replaceNullParent(body, promoteScalarToList(body, original));
    const expected = setAtPath(body, edit.path, edit.value);
    if (!isObject(expected)) return undefined;
    const changed = set(text, [...root, ...edit.path], edit.value);
    if (changed === undefined) return undefined;
    // Text edits are heuristic, so verify that nothing else changed.
    if (!parsesTo(changed, template.file, expected)) return undefined;
    text = changed;
    body = expected;
  }
  return text;
}

/** Appending to a single string, as DependsOn allows, turns it into a list. */
function promoteScalarToList(body: JsonValue, { path, value }: TemplateEdit): TemplateEdit {
  const parent = path.slice(0, -1);
  const single = path.at(-1) === '-' ? getAtPath(body, parent) : undefined;
  return typeof single === 'string' ? { path: parent, value: [single, value] } : { path, value };
}

/** Null has no text to insert a child into, so it is replaced as a whole. */
function replaceNullParent(body: JsonValue, edit: TemplateEdit): TemplateEdit {
  const length = edit.path.findIndex((_, at) => getAtPath(body, edit.path.slice(0, at)) === null);
  const value = length < 0 ? undefined : setAtPath(null, edit.path.slice(length), edit.value);
  return value === undefined ? edit : { path: edit.path.slice(0, length), value };
}

function parsesTo(text: string, file: string, body: JsonObject): boolean {
  try {
    return jsonEquals(parseTemplate(text, file).body, body);
  } catch {
    return false; // the edit broke the syntax
  }
}

function setAtPath(
  original: JsonValue | undefined,
  path: Path,
  value: JsonValue,
): JsonValue | undefined {
  const [step, ...rest] = path;
  if (step === undefined) return value;
  const container = original ?? (step === '-' ? [] : undefined);
  if (Array.isArray(container)) {
    const index = step === '-' ? container.length : Number(step);
    if (!(index <= container.length)) return undefined;
    const item = setAtPath(container[index], rest, value);
    return item === undefined ? undefined : container.toSpliced(index, 1, item);
  }
  // Scalars have no members, and a map (such as an Fn::If in place of a list) has no items.
  const canSetMember =
    container === undefined || (isObject(container) && step !== '-' && typeof step !== 'number');
  if (!canSetMember) return undefined;
  const member = setAtPath(container?.[step], rest, value);
  return member === undefined ? undefined : { ...container, [step]: member };
}
