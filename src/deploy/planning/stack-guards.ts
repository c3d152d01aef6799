import { getOwnMember, toEnvironmentKey, UserError } from '../../base/common/index.ts';
import { ENGINE_FAILURES, type Stack } from '../../cloudformation/engine/index.ts';
import {
  findLateReferences,
  type LateReference,
  type OutputModel,
} from '../../input/language/index.ts';
import {
  getStackSettings,
  isUndeleted,
  listAllStacks,
  type World,
} from '../../runtime/world/index.ts';
import type { StackPlan } from './plan-deploy.ts';

/**
 * Lists, in AWS's format, the stacks that block an export from changing (CloudFormation rule C12):
 * importers that still have resources, and those declared in the exporter's scenario.
 */
export function describeImporters(
  worlds: readonly World[],
  stack: Stack,
  exportName: string,
  ignored: readonly Stack[] = [],
): string | undefined {
  const names = listImporters(worlds, stack, exportName, ignored);
  return names.length === 0 ? undefined : names.join(', ');
}

export function listImporters(
  worlds: readonly World[],
  stack: Stack,
  exportName: string,
  ignored: readonly Stack[] = [],
): readonly string[] {
  const all = listAllStacks(worlds);
  const importers = all.filter(
    (other) =>
      toEnvironmentKey(other.place) === toEnvironmentKey(stack.place) &&
      !ignored.includes(other) &&
      holdsResources(other) &&
      other.model.imports.includes(exportName),
  );
  const names = [
    ...importers.map(({ stackName }) => stackName),
    ...listOutsideImporters(worlds, stack, exportName),
  ];
  return [...new Set(names)];
}

/** What a scenario or an account says outranks the files of the project. */
function listOutsideImporters(
  worlds: readonly World[],
  stack: Stack,
  exportName: string,
): readonly string[] {
  const { scenario, importers = [] } =
    worlds.map((world) => getStackSettings(world, stack)).find(Boolean) ?? {};
  const names = getOwnMember(scenario?.world['importers'], exportName);
  return Array.isArray(names)
    ? names.map(String)
    : importers.flatMap((one) => (one.exportName === exportName ? one.stackName : []));
}

function holdsResources({ deletedAtMs, resources }: Stack): boolean {
  return deletedAtMs === null && Object.values(resources).some(isUndeleted);
}

/**
 * Checks termination protection and exports in use (CloudFormation rules T46, C12). Imports by the
 * stacks in `deletedFirst` do not count.
 */
export function findDeleteBlocker(
  worlds: readonly World[],
  stack: Stack,
  deletedFirst: readonly Stack[] = [],
): UserError | undefined {
  return stack.enableTerminationProtection
    ? createProtectionError(stack.stackName)
    : findExportInUse(worlds, stack, deletedFirst);
}

export function createProtectionError(nameOrId: string): UserError {
  const message = `Stack [${nameOrId}] cannot be deleted while TerminationProtection is enabled`;
  return new UserError('ValidationError', message, {
    hint: 'Update the stack with "deploy --termination-protection off" first.',
  });
}

export function findExportInUse(
  worlds: readonly World[],
  stack: Stack,
  deletedFirst: readonly Stack[] = [],
): UserError | undefined {
  for (const name of Object.keys(stack.exports)) {
    const importers = describeImporters(worlds, stack, name, deletedFirst);
    if (importers === undefined) continue;
    const { message } = ENGINE_FAILURES.exportDeleteBlocked.create({ name, importers });
    return new UserError('ValidationError', message, { hint: `Delete ${importers} first.` });
  }
  return undefined;
}

/** Predicts AWS's errors for changing exports that are in use (CloudFormation rule C12). */
export function findBlockedExports(
  worlds: readonly World[],
  { existing, compiled: { model }, changeSet }: StackPlan,
): readonly string[] {
  if (existing === undefined) return [];
  const isNew = createReplacementTest(changeSet);
  const isChanged = ({ value }: OutputModel, before: string | undefined) =>
    typeof value === 'string' ? value !== before : findLateReferences(value).some(isNew);
  return Object.entries(existing.exports).flatMap(([name, before]) => {
    const output = Object.values(model.outputs).find(({ exportName }) => exportName === name);
    if (output !== undefined && !isChanged(output, before)) return [];
    const importers = describeImporters(worlds, existing, name);
    if (importers === undefined) return [];
    return output === undefined
      ? `Cannot delete export ${name} as it is in use by ${importers}.`
      : ENGINE_FAILURES.exportUpdateBlocked.create({ name, importers }).message;
  });
}

function createReplacementTest(
  changeSet: StackPlan['changeSet'],
): (reference: LateReference) => boolean {
  const created = changeSet
    .filter(({ Action: action, Replacement: replacement }) => {
      return action === 'Add' || replacement === 'True';
    })
    .map(({ LogicalResourceId: id }) => id);
  // Other attributes may survive the replacement.
  return ({ logicalId, attribute = 'Arn' }) => attribute === 'Arn' && created.includes(logicalId);
}

/** Lists the outputs that an update removes, or points to a new resource. Nothing protects them. */
export function listLostOutputs({
  existing,
  compiled: { model },
  changeSet,
}: StackPlan): readonly string[] {
  const isNew = createReplacementTest(changeSet);
  return Object.keys(existing?.outputs ?? {}).filter((name) => {
    const output = Object.hasOwn(model.outputs, name) ? model.outputs[name] : undefined;
    return output === undefined || findLateReferences(output.value).some(isNew);
  });
}

/** Resources can be retained only after a failed delete (CloudFormation rule L46). */
export function validateDeletable(
  worlds: readonly World[],
  stack: Stack,
  targets: readonly Stack[],
  retainResources: readonly string[],
): void {
  const blocker = findDeleteBlocker(worlds, stack, targets);
  if (blocker !== undefined) throw blocker;
  if (retainResources.length === 0 || stack.status === 'DELETE_FAILED') return;
  throw new UserError(
    'ValidationError',
    `Invalid operation on stack [${stack.stackId}]. Specifying RetainResources is only allowed for stacks in DELETE_FAILED state`,
    { hint: 'Resources can be retained only after a failed deletion. Remove --retain-resources.' },
  );
}

/** Retained resources must still exist (CloudFormation rule L46). */
export function validateRetainedResources(
  stacks: readonly Stack[],
  retainResources: readonly string[],
): void {
  const remaining = stacks.flatMap(({ resources }) =>
    Object.values(resources).filter(({ status }) => status !== 'DELETE_COMPLETE'),
  );
  const ids = remaining.map(({ logicalId }) => logicalId);
  if (retainResources.every((id) => ids.includes(id))) return;
  throw new UserError(
    'ValidationError',
    'The specified resources to retain must be in a valid state. Do not specify resources that are in the DELETE_COMPLETE state.',
    { hint: `Choose from the remaining resources: ${ids.join(', ')}.` },
  );
}
