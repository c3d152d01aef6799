// Finds the edits that work in this deployment, but make the template unfit for another one.

import {
  asString,
  getAtPath,
  type JsonObject,
  type JsonValue,
  type Path,
  toObject,
} from '../../base/common/index.ts';
import { findLateReferences, parseIntrinsic } from '../../input/language/index.ts';
import type { TemplateEdit } from '../../input/template/index.ts';
import { listAddedDependencies } from '../pipeline/candidates/cycles.ts';

/** Stacks in one account and Region have the same values for these. */
const SHARED_NAME = /^AWS::(Partition|Region|AccountId|URLSuffix)$/;

/** Returns why the edits cannot be verified, whatever a trial shows. */
export function describeUnportableEdit(
  body: JsonObject,
  edits: readonly TemplateEdit[],
): string | undefined {
  return [findLostExpression, findConstantName, findConditionalReference]
    .flatMap((find) => edits.flatMap((edit) => find(body, edit) ?? []))
    .at(0);
}

function findLostExpression(body: JsonObject, { path, value }: TemplateEdit): string | undefined {
  if (countFunctions(getAtPath(body, path) ?? null) <= countFunctions(value)) return undefined;
  const property = path.findLast((step) => typeof step === 'string' && !step.startsWith('Fn::'));
  return `it replaces the expression of ${property} with a literal`;
}

function countFunctions(value: JsonValue): number {
  const call = parseIntrinsic(value);
  if (call !== undefined) return call.argument === 'AWS::NoValue' ? 0 : 1;
  const members = typeof value === 'object' ? Object.values(value ?? {}) : [];
  return members.reduce<number>((sum, member) => sum + countFunctions(member), 0);
}

/** A second stack cannot have the name, and neither can a replacement of the resource. */
function findConstantName(body: JsonObject, edit: TemplateEdit): string | undefined {
  const [section = '', id = ''] = edit.path;
  const read = (path: Path): JsonValue | undefined =>
    edit.path.every((step, index) => step === path[index])
      ? getAtPath(edit.value, path.slice(edit.path.length))
      : undefined;
  const type = read([section, id, 'Type']) ?? getAtPath(body, [section, id, 'Type']);
  const isAdded = (property: string): boolean => {
    const path = ['Resources', id, 'Properties', property];
    const name = read(path);
    if (name === undefined || getAtPath(body, path) !== undefined) return false;
    const isImported = JSON.stringify(name).includes('"Fn::ImportValue"');
    return (
      !isImported && findLateReferences(name).every(({ logicalId }) => SHARED_NAME.test(logicalId))
    );
  };
  return ['Name', `${String(type).split('::').at(-1)}Name`].some(isAdded)
    ? `it gives ${id} a constant name, which a second stack in the account cannot use`
    : undefined;
}

/** CloudFormation rejects a reference to a resource whose condition is false. */
function findConditionalReference(body: JsonObject, edit: TemplateEdit): string | undefined {
  const own = getCondition(body, edit.path[1]) ?? getAtPath(edit.value, ['Condition']);
  // A function that has its own condition is one of the template's expressions.
  const unguarded = JSON.parse(
    JSON.stringify(edit.value, (key, member) => (key === 'Fn::If' ? null : member)),
  );
  const id = listAddedDependencies({ ...edit, value: unguarded }).find(
    (one) => (getCondition(body, one) ?? own) !== own,
  );
  return id && `it refers to ${id}, which exists only under condition ${getCondition(body, id)}`;
}

/** Gives a new resource the condition of the resources that it refers to, if they have only one. */
export function inheritCondition(body: JsonObject, edit: TemplateEdit): TemplateEdit {
  if (edit.path.length !== 2) return edit;
  const [Condition, ...others] = new Set(
    listAddedDependencies(edit).flatMap((id) => getCondition(body, id) ?? []),
  );
  if (Condition === undefined || others.length > 0) return edit;
  const { Type = null, ...rest } = toObject(edit.value);
  return { ...edit, value: { Type, Condition, ...rest } };
}

function getCondition(body: JsonObject, id: Path[number] = ''): string | undefined {
  return asString(getAtPath(body, ['Resources', id, 'Condition']));
}
