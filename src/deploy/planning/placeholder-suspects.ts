import {
  getAtPath,
  isObject,
  type JsonValue,
  type LogicalId,
  type Path,
} from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import {
  listReferencedNames,
  type PlaceholderChoice,
  type StackModel,
  selectBranches,
} from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';

/** A template of a stack or of a nested stack. A rejected one has no model. */
export interface SurveyedTemplate {
  readonly template: Template;
  readonly model?: StackModel;
}

/**
 * How close a choice is to an error: in the `value` that the error points to or quotes, in a
 * `condition` that selects that value, or in a `neighbor` of the failed resource.
 */
export type Proximity = 'value' | 'condition' | 'neighbor';

/** Shorter values, such as `80`, occur in messages by chance. */
const QUOTED_LENGTH_MIN = 4;

/**
 * Returns a function that says whether a choice can have caused an error.
 *
 * @param tree - The root template, followed by the nested ones
 */
export function createProximityTest(
  { where, title, evidence, logicalId }: Finding,
  tree: readonly SurveyedTemplate[],
): (choice: PlaceholderChoice) => Proximity | undefined {
  const owner = tree.find(({ template }) => template.file === where?.file) ?? tree[0];
  if (owner === undefined) return () => undefined;
  const {
    template: { body },
    model,
  } = owner;
  const path = toExpressionPath(body, findExactPath(owner.template, where));
  const [section, id] = path;
  const isWholeResource = section === 'Resources' && path.length <= 3;
  const located = isWholeResource || id === undefined ? null : (getAtPath(body, path) ?? null);
  const direct = listReferencedNames(selectBranches(located, model?.conditions ?? {}));
  if (section === 'Parameters') direct.add(String(id));
  const deciding = listReferencedNames(located, body);
  const neighbors = listNeighbors([id, logicalId], model);
  const resources = neighbors.map((name) => getAtPath(body, ['Resources', name]) ?? null);
  // Without a resource, any condition can have caused the error.
  const near = listReferencedNames(neighbors.length > 0 ? resources : body, body);
  for (const names of [direct, deciding, near]) addParentNames(names, tree);
  const text = [title, ...evidence.map((item) => item.text)].join('\n');
  return ({ source, value, isWritten }) => {
    const isParameter = typeof source === 'string';
    const isLocated = isParameter
      ? direct.has(source)
      : located !== null && path.every((step, index) => step === source[index]);
    if (isLocated || (value.length >= QUOTED_LENGTH_MIN && text.includes(value))) return 'value';
    if (isWritten) return undefined;
    if (isParameter && deciding.has(source)) return 'condition';
    const isNear = isParameter ? near.has(source) : neighbors.includes(String(source[1]));
    return isNear ? 'neighbor' : undefined;
  };
}

/** A rejection has only the path of its resource, but the position of the rejected expression. */
function findExactPath(template: Template, where: Finding['where']): Path {
  const start = where?.path ?? [];
  if (start.length > 2) return start;
  const search = (path: Path): Path | undefined => {
    const { line, column } = template.locate(path);
    if (line === where?.line && column === where.column) return path;
    const value = getAtPath(template.body, path);
    const steps = Array.isArray(value) ? value.keys() : Object.keys(isObject(value) ? value : {});
    for (const step of steps) {
      const found = search([...path, step]);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return (start.length > 0 ? search(start) : undefined) ?? start;
}

/** Ends the path at the first function, or at the last step that the template has. */
function toExpressionPath(body: JsonValue, path: Path): Path {
  const end = path.findIndex(
    (step, index) =>
      String(step).startsWith('Fn::') || getAtPath(body, path.slice(0, index + 1)) === undefined,
  );
  return end === -1 ? path : path.slice(0, end);
}

/** The resources, those that use them, and the dependencies of both. */
function listNeighbors(ids: readonly unknown[], model: StackModel | undefined): readonly string[] {
  const all = Object.values(model?.resources ?? {});
  const users = all.filter(({ logicalId, dependsOn }) =>
    [logicalId, ...dependsOn].some((id) => ids.includes(id)),
  );
  const found = new Set<LogicalId>(users.map(({ logicalId }) => logicalId));
  for (const id of found) for (const next of model?.resources[id]?.dependsOn ?? []) found.add(next);
  return [...found];
}

/** Adds the names from which parent stacks compute the parameters of their nested stacks. */
function addParentNames(names: Set<string>, tree: readonly SurveyedTemplate[]): void {
  for (const {
    template: { body },
  } of tree.toReversed()) {
    for (const resource of Object.values(isObject(body['Resources']) ? body['Resources'] : {})) {
      const passed = getAtPath(resource, ['Properties', 'Parameters']);
      const values = Object.entries(isObject(passed) ? passed : {})
        .filter(([name]) => names.has(name))
        .map(([, value]) => value);
      for (const name of listReferencedNames(values, body)) names.add(name);
    }
  }
}

/** Whether an earlier stack retained the resource, which no placeholder explains. */
export function isRetainedConflict({ cause }: Finding): boolean {
  return cause?.detail?.values?.['retainedBy'] !== undefined;
}

/** Nobody has to supply these, so an empty default means "not set" and is what gets deployed. */
const OPTIONAL_PROPERTIES: readonly unknown[] = ['WorkingDirectory', 'StartCommand'];

/** Whether a service rejected an optional property, which a generated value would only hide. */
export function isRejectedOption({ where }: Finding): boolean {
  return OPTIONAL_PROPERTIES.includes(where?.path.at(-1));
}
