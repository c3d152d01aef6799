// Presents an expanded stack to a reader, which says only what stands for an unknown value.

import {
  getMember,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  memoize,
  memoizeWeakly,
  toObject,
} from '../../../base/common/index.ts';
import { isNestedType, type Template } from '../../template/index.ts';
import type { ExpandedStack } from '../compile-types.ts';
import {
  createPartialEvaluator,
  type PartialEvaluator,
  type PartialOptions,
  type PartialText,
  toUnknownText,
} from '../partial.ts';
import { expandStack, isNoValue, NO_SOURCES } from './expand-stack.ts';

/** A resource or an output. */
export interface StackEntry {
  readonly logicalId: string;
  /** Empty for an output. */
  readonly type: string;
  readonly isNested: boolean;
  /** As it is in the template of its view. */
  readonly declaration: JsonObject;
  /** Without `AWS::NoValue`, and with the selected branch of each condition that is known. */
  readonly properties: JsonObject;
}

export interface StackFrame extends Omit<ExpandedStack, 'findChild'> {
  /** The logical IDs of the nested stacks that lead to it. */
  readonly path: readonly string[];
  readonly parent: { readonly view: StackView; readonly resource: StackEntry } | undefined;
  /** Evaluates what the parent passes for a parameter, if it passes anything. */
  getPassed(name: string): PartialText | undefined;
  /** Finds a resource, whatever its condition. */
  findResource(logicalId: string): StackEntry | undefined;
  findChild(logicalId: string): StackView | undefined;
  /** Omits the resources whose condition is false, unless `all` are asked for. */
  listResources(selection?: 'all'): readonly StackEntry[];
  listOutputs(): readonly StackEntry[];
}

export interface StackView extends StackFrame, PartialEvaluator {}

/** Says how the references of one stack of the tree are read. It must not evaluate anything of that stack yet. */
export type StackReader = (frame: StackFrame) => PartialOptions;

/** @param reader - By default, every reference is unknown */
export function viewStack(
  stack: ExpandedStack,
  reader: StackReader = () => ({ resolve: () => toUnknownText() }),
  parent?: StackFrame['parent'],
): StackView {
  const { written, template, isComplete } = stack;
  const declared = readDeclarations(template);
  const selectEntries = (entries: Entries): Entries =>
    declared.isConditional
      ? new Map([...entries].map(([id, entry]) => [id, deferSelection(entry, () => view)]))
      : entries;
  const isEnabled = ({ declaration }: StackEntry): boolean =>
    view.testCondition(declaration['Condition']) !== false;
  const resources = selectEntries(declared.resources);
  const frame: StackFrame = {
    written,
    template,
    isComplete,
    parent,
    path: parent ? [...parent.view.path, parent.resource.logicalId] : [],
    getPassed(name) {
      const value = getOwnMember(parent?.resource.properties['Parameters'], name);
      return value === undefined ? undefined : parent?.view.evaluate(value);
    },
    findResource: (logicalId) => resources.get(logicalId),
    findChild: memoize((logicalId: string) => {
      const resource = resources.get(logicalId);
      const child = resource?.isNested && stack.findChild(logicalId);
      return child ? viewStack(child, reader, { view, resource }) : undefined;
    }),
    listResources: (selection) =>
      [...resources.values()].filter((one) => selection === 'all' || isEnabled(one)),
    listOutputs: () => [...selectEntries(declared.outputs).values()].filter(isEnabled),
  };
  const view: StackView = Object.assign(
    frame,
    createPartialEvaluator(template.body, reader(frame)),
  );
  return view;
}

type Entries = ReadonlyMap<string, StackEntry>;

/** Many readers view each template, and they share its entries as written. */
const readDeclarations = memoizeWeakly(({ body, text }: Template) => ({
  isConditional: 'Conditions' in body || text.includes('AWS::NoValue'),
  resources: readEntries(body['Resources']),
  outputs: readEntries(body['Outputs']),
}));

function readEntries(section: JsonValue | undefined): Entries {
  const entries = new Map<string, StackEntry>();
  for (const [logicalId, value] of Object.entries(toObject(section))) {
    const declaration = toObject(value);
    const { Type: type = '', Properties } = declaration;
    entries.set(logicalId, {
      logicalId,
      type: String(type),
      isNested: isNestedType(type),
      declaration,
      properties: toObject(Properties),
    });
  }
  return entries;
}

/** Selects the branches of an entry's properties when a reader first asks for them. */
function deferSelection(
  { logicalId, type, isNested, declaration, properties }: StackEntry,
  getEvaluator: () => PartialEvaluator,
): StackEntry {
  let selected: JsonObject | undefined;
  return {
    logicalId,
    type,
    isNested,
    declaration,
    get properties() {
      selected ??= toObject(selectBranches(properties, getEvaluator()));
      return selected;
    },
  };
}

/** Views a template with its defaults, before the files around it are known. */
export function viewTemplate(template: Template, reader?: StackReader): StackView {
  return viewStack(expandStack(template, {}, NO_SOURCES), reader);
}

/** Lists a stack and the stacks that are nested in it, parents first. */
export function walkStack(root: StackView, selection?: 'all'): readonly StackView[] {
  const views = [root];
  for (const view of views)
    for (const { logicalId, isNested } of view.listResources(selection)) {
      const child = isNested && view.findChild(logicalId);
      if (child) views.push(child);
    }
  return views;
}

/** Whether the resources and the nested templates of a stack are all known. */
export function isFullyExpanded(view: StackView, selection?: 'all'): boolean {
  return (
    view.isComplete &&
    view
      .listResources(selection)
      .every(({ isNested, logicalId }) => !isNested || view.findChild(logicalId))
  );
}

/** An unknown condition keeps both branches in their places. */
function selectBranches(value: JsonValue, evaluator: PartialEvaluator): JsonValue {
  if (typeof value !== 'object' || value === null) return value;
  const chosen = evaluator.selectBranch(value) ?? value;
  const select = (member: JsonValue): JsonValue => selectBranches(member, evaluator);
  if (Array.isArray(chosen)) return chosen.map(select).filter((item) => !isNoValue(item));
  if (!isObject(chosen)) return chosen;
  const branches = getMember(chosen, 'Fn::If');
  if (Array.isArray(branches)) return { 'Fn::If': branches.map(select) };
  return Object.fromEntries(
    Object.entries(chosen)
      .map(([key, member]) => [key, select(member)] as const)
      .filter(([, member]) => !isNoValue(member)),
  );
}
