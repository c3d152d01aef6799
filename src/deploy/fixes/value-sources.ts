import { getAtPath, isObject, type JsonValue, type Path } from '../../base/common/index.ts';
import { listReferencedNames } from '../../input/language/index.ts';
import type { Template, TemplateEdit } from '../../input/template/index.ts';

/** Edits to one template, and parameter overrides for its stack. */
export interface FixChange {
  readonly template: Template;
  readonly edits: readonly TemplateEdit[];
  readonly parameters: { readonly [name: string]: string };
  /** The resources that use a parameter or mapping entry that changes. */
  readonly users?: readonly string[];
}

export interface TemplateScope {
  readonly template: Template;
  /** Values that override the template's defaults. */
  readonly parameters: { readonly [name: string]: string };
  /** For a nested stack: its parent, and the path at which the parent passes parameters. */
  readonly parent?: { readonly scope: TemplateScope; readonly path: Path };
}

/**
 * Lists ways to apply edits, best first. Changing a parameter or mapping entry is preferred,
 * because it keeps the template's structure. Both branches of a condition are offered, and
 * simulation shows which applies. The last variant overwrites the intrinsic function.
 */
export function listChangeVariants(
  scope: TemplateScope,
  edits: readonly TemplateEdit[],
): readonly FixChange[] {
  const direct: FixChange = { template: scope.template, edits, parameters: {} };
  const own = edits.filter((edit) => !followsParameter(scope, edit, edits));
  const sources = own.map((edit) => traceSources(scope, edit));
  const count = Math.max(0, ...sources.map((variants) => variants.length));
  const traced = Array.from({ length: count }, (_, index) =>
    sources.flatMap(
      (variants, at) =>
        variants[Math.min(index, variants.length - 1)] ?? toDirectChange(scope, own[at]),
    ),
  );
  return [...traced.flatMap((parts) => mergeChanges(parts) ?? []), direct];
}

/** Whether the edit overwrites an `Fn::Sub` or `Fn::Join` of a parameter that another edit changes. */
function followsParameter(
  { template: { body } }: TemplateScope,
  { path }: TemplateEdit,
  edits: readonly TemplateEdit[],
): boolean {
  const old = getAtPath(body, path);
  if (!isObject(old) || !('Fn::Sub' in old || 'Fn::Join' in old)) return false;
  const names = listReferencedNames(old);
  return edits.some((edit) => names.has(String(getAtPath(body, [...edit.path, 'Ref']))));
}

function toDirectChange(
  { template }: TemplateScope,
  edit: TemplateEdit | undefined,
): readonly FixChange[] {
  return edit === undefined ? [] : [{ template, edits: [edit], parameters: {} }];
}

/** Returns undefined if the changes span templates or conflict. */
function mergeChanges(parts: readonly FixChange[]): FixChange | undefined {
  const [first] = parts;
  if (first === undefined) return undefined;
  const edits = new Map<string, TemplateEdit>();
  const parameters = new Map<string, string>();
  for (const part of parts) {
    if (part.template !== first.template) return undefined;
    for (const edit of part.edits) {
      const key = JSON.stringify(edit.path);
      const value = edits.get(key)?.value ?? edit.value;
      if (String(value) !== String(edit.value)) return undefined;
      edits.set(key, edit);
    }
    for (const [name, value] of Object.entries(part.parameters)) {
      if ((parameters.get(name) ?? value) !== value) return undefined;
      parameters.set(name, value);
    }
  }
  return {
    template: first.template,
    edits: [...edits.values()],
    parameters: Object.fromEntries(parameters),
    users: [...new Set(parts.flatMap(({ users = [] }) => users))],
  };
}

/** Returns nothing if the value is a literal. */
function traceSources(scope: TemplateScope, { path, value }: TemplateEdit): readonly FixChange[] {
  const old = getAtPath(scope.template.body, path);
  if (!isObject(old)) return [];
  const { Ref: name, 'Fn::FindInMap': keys, 'Fn::If': branches } = old;
  const { body } = scope.template;
  if (typeof name === 'string') {
    const isUser = (resource: JsonValue) => listReferencedNames(resource, body).has(name);
    return addUsers(scope, path, changeParameter(scope, name, value), isUser);
  }
  if (Array.isArray(keys)) {
    const isUser = (resource: JsonValue) => JSON.stringify(resource).includes(JSON.stringify(keys));
    return addUsers(scope, path, changeMapping(scope, keys, value), isUser);
  }
  if (!Array.isArray(branches)) return [];
  return [1, 2].flatMap((branch) => {
    const edit = { path: [...path, 'Fn::If', branch], value };
    const isValue = !isObject(branches[branch]) && !Array.isArray(branches[branch]);
    return isValue ? toDirectChange(scope, edit) : traceSources(scope, edit);
  });
}

/** @param path - The property that is meant to change, whose resource does not count */
function addUsers(
  { template }: TemplateScope,
  path: Path,
  changes: readonly FixChange[],
  isUser: (resource: JsonValue) => boolean,
): readonly FixChange[] {
  const users = Object.entries(getAtPath(template.body, ['Resources']) ?? {})
    .filter(([id, resource]) => id !== path[1] && isUser(resource as JsonValue))
    .map(([id]) => id);
  return changes.map((change) => ({ ...change, users: [...users, ...(change.users ?? [])] }));
}

/** Follows parameters and mappings. Returns any other intrinsic function as it is. */
export function getCurrentValue(scope: TemplateScope, path: Path): JsonValue | undefined {
  const { template, parameters, parent } = scope;
  const written = getAtPath(template.body, path);
  if (!isObject(written)) return written;
  const { Ref: name, 'Fn::FindInMap': keys } = written;
  if (Array.isArray(keys)) return getAtPath(template.body, toMappingPath(scope, keys)) ?? written;
  if (typeof name !== 'string') return written;
  return (
    (parent && getCurrentValue(parent.scope, [...parent.path, name])) ??
    parameters[name] ??
    getAtPath(template.body, ['Parameters', name, 'Default']) ??
    written
  );
}

/** Changes the default only if nothing overrides it. */
function changeParameter(
  scope: TemplateScope,
  name: string,
  value: JsonValue,
): readonly FixChange[] {
  const { template, parameters, parent } = scope;
  const declared = getAtPath(template.body, ['Parameters', name]);
  const text = Array.isArray(value) ? value.join(',') : value;
  if (!isObject(declared) || isObject(text) || text === null) return [];
  // The value is an SSM parameter name, or secret.
  if (String(declared['Type']).startsWith('AWS::SSM::') || declared['NoEcho'] !== undefined)
    return [];
  const passed = parent && getAtPath(parent.scope.template.body, [...parent.path, name]);
  if (parent !== undefined && passed !== undefined) {
    const edit = { path: [...parent.path, name], value: text };
    return isObject(passed) ? traceSources(parent.scope, edit) : toDirectChange(parent.scope, edit);
  }
  if (Object.hasOwn(parameters, name)) {
    return [{ template, edits: [], parameters: { [name]: String(text) } }];
  }
  return toDirectChange(scope, { path: ['Parameters', name, 'Default'], value: text });
}

function changeMapping(
  scope: TemplateScope,
  keys: readonly JsonValue[],
  value: JsonValue,
): readonly FixChange[] {
  const path = toMappingPath(scope, keys);
  const exists = ['string', 'number'].includes(typeof getAtPath(scope.template.body, path));
  return exists && !isObject(value) ? toDirectChange(scope, { path, value }) : [];
}

function toMappingPath({ template, parameters }: TemplateScope, keys: readonly JsonValue[]): Path {
  const steps = keys.map((key) => {
    if (!isObject(key)) return String(key);
    const name = String(key['Ref']);
    return String(parameters[name] ?? getAtPath(template.body, ['Parameters', name, 'Default']));
  });
  return ['Mappings', ...steps];
}
