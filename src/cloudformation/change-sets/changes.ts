import {
  assertDefined,
  type JsonValue,
  jsonEquals,
  type LogicalId,
} from '../../base/common/index.ts';
import type {
  CompiledTemplate,
  OutputModel,
  ParameterReference,
  ReferenceResolver,
  ResourceModel,
  StackModel,
} from '../../input/language/index.ts';
import type { Registry } from '../schemas/index.ts';
import { classifyReplacement, computeChangeDetails } from './modification.ts';
import type { PlannedReferences } from './planned-properties.ts';
import { previewAttributes } from './resource-attributes.ts';
import type { PolicyAction, Replacement, ResourceChange } from './resource-change.ts';

export interface StackTagMap {
  readonly [key: string]: string;
}

/** The deployed stack that an update is compared against. */
export interface StackBaseline {
  readonly model: StackModel;
  readonly tags: StackTagMap;
  /** Resolves references to existing resources. */
  readonly late: ReferenceResolver;
  findPhysicalId(logicalId: LogicalId): string | undefined;
}

export interface DesiredStack extends Pick<CompiledTemplate, 'model' | 'parameterReferences'> {
  readonly tags: StackTagMap;
}

/** Computes a change set in template order, with removals last (CloudFormation rule C5). */
export function computeChanges(
  baseline: StackBaseline | undefined,
  desired: DesiredStack,
  registry: Pick<Registry, 'facts'>,
): readonly ResourceChange[] {
  const resources = Object.values(desired.model.resources);
  if (baseline === undefined) return resources.map((resource) => planAddition(resource, undefined));
  const getChange = createChangeLookup(baseline, desired, registry);
  const changes = resources.map(({ logicalId }) => getChange(logicalId));
  const removed = Object.values(baseline.model.resources).filter(
    ({ logicalId }) => desired.model.resources[logicalId] === undefined,
  );
  return [
    ...changes.filter((change) => change !== undefined),
    ...removed.flatMap((resource) => planRemoval(resource, baseline)),
  ];
}

/** A modification with only dynamic details does not count (CloudFormation rule T42). */
export function isDefiniteChange({ Action, Details }: ResourceChange): boolean {
  return Action !== 'Modify' || Details.some(({ Evaluation }) => Evaluation === 'Static');
}

/** Changed outputs count as an update even if no resource changes (CloudFormation rule T42). */
export function hasSameOutputs(a: StackModel, b: StackModel): boolean {
  const toComparable = (outputs: StackModel['outputs']): JsonValue =>
    Object.fromEntries(
      Object.entries(outputs).map(([name, { value, exportName }]: [string, OutputModel]) => [
        name,
        [value, exportName ?? null],
      ]),
    );
  return jsonEquals(toComparable(a.outputs), toComparable(b.outputs));
}

/**
 * Changed imports count as an update: inlining an imported value releases the export. When it
 * compares templates, CloudFormation does not yet know that the values are equal (CloudFormation
 * rule C14).
 */
export function hasSameImports(a: StackModel, b: StackModel): boolean {
  return (
    a.imports.length === b.imports.length && a.imports.every((name) => b.imports.includes(name))
  );
}

interface UpdateContext {
  readonly baseline: StackBaseline;
  readonly desired: DesiredStack;
  readonly registry: Pick<Registry, 'facts'>;
  /** References to parameters whose values change. */
  readonly parameters: readonly ParameterReference[];
  readonly before: PlannedReferences;
  readonly after: PlannedReferences;
  getReplacement(logicalId: LogicalId): Replacement;
}

/** Returns a memoized lookup that plans a resource after the resources it references. */
function createChangeLookup(
  baseline: StackBaseline,
  desired: DesiredStack,
  registry: Pick<Registry, 'facts'>,
): (logicalId: LogicalId) => ResourceChange | undefined {
  const cache = new Map<LogicalId, ResourceChange | undefined>();
  const exists = (logicalId: LogicalId) => baseline.findPhysicalId(logicalId) !== undefined;
  const changed = findChangedParameters(baseline.model, desired.model);
  const getReplacement = (logicalId: LogicalId) => getChange(logicalId)?.Replacement ?? 'False';
  const { late } = baseline;
  const update: UpdateContext = {
    baseline,
    desired,
    registry,
    getReplacement,
    parameters: desired.parameterReferences.filter(({ parameter }) => changed.has(parameter)),
    before: { late, isStable: ({ logicalId }) => exists(logicalId) },
    after: {
      late,
      isStable: ({ logicalId }) => exists(logicalId) && getReplacement(logicalId) === 'False',
    },
  };
  const getChange = (logicalId: LogicalId): ResourceChange | undefined => {
    if (cache.has(logicalId)) return cache.get(logicalId);
    const old = exists(logicalId) ? baseline.model.resources[logicalId] : undefined;
    const next = desired.model.resources[logicalId];
    if (next === undefined) return undefined;
    const change =
      old === undefined ? planAddition(next, update.after) : planModification(old, next, update);
    cache.set(logicalId, change);
    return change;
  };
  return getChange;
}

function planModification(
  old: ResourceModel,
  next: ResourceModel,
  { baseline, desired, registry, parameters, getReplacement, ...references }: UpdateContext,
): ResourceChange | undefined {
  const { logicalId, type } = next;
  const before = previewAttributes(old, references.before);
  const after = previewAttributes(next, references.after);
  const details = computeChangeDetails({
    model: next,
    before,
    after,
    getReplacement,
    facts: assertDefined(registry.facts(type), 'The resource type must be known'),
    isRetagged: !jsonEquals({ ...baseline.tags }, { ...desired.tags }),
    parameters: parameters.filter((reference) => reference.logicalId === logicalId),
  });
  if (details.length === 0) return undefined;
  const replacement = classifyReplacement(details);
  return {
    ...(replacement === 'True' && {
      PolicyAction: `ReplaceAnd${old.updateReplacePolicy ?? 'Delete'}`,
    }),
    Action: 'Modify',
    LogicalResourceId: logicalId,
    PhysicalResourceId: assertDefined(
      baseline.findPhysicalId(logicalId),
      'The resource must exist',
    ),
    ResourceType: type,
    Replacement: replacement,
    Scope: [...new Set(details.map(({ Target }) => Target.Attribute))],
    Details: details,
    BeforeContext: JSON.stringify(before),
    AfterContext: JSON.stringify(after),
  };
}

/** For SSM parameter types, compares the parameter name rather than the stored value. */
function findChangedParameters(before: StackModel, after: StackModel): ReadonlySet<string> {
  const changed = Object.entries(after.parameters).filter(([name, { shown, noEcho, value }]) => {
    const old = before.parameters[name];
    if (old?.shown !== shown) return true;
    return noEcho && !jsonEquals(old.value as JsonValue, value as JsonValue);
  });
  return new Set(changed.map(([name]) => name));
}

function planAddition(
  resource: ResourceModel,
  references: PlannedReferences | undefined,
): ResourceChange {
  return {
    Action: 'Add',
    LogicalResourceId: resource.logicalId,
    ResourceType: resource.type,
    Scope: [],
    Details: [],
    AfterContext: JSON.stringify(previewAttributes(resource, references)),
  };
}

/** Returns no change for a resource that was never created. */
function planRemoval(resource: ResourceModel, baseline: StackBaseline): readonly ResourceChange[] {
  const { logicalId, type, deletionPolicy } = resource;
  const physicalId = baseline.findPhysicalId(logicalId);
  if (physicalId === undefined) return [];
  const policy: PolicyAction =
    deletionPolicy === 'RetainExceptOnCreate' ? 'Retain' : deletionPolicy;
  return [
    {
      PolicyAction: policy,
      Action: 'Remove',
      LogicalResourceId: logicalId,
      PhysicalResourceId: physicalId,
      ResourceType: type,
      Scope: [],
      Details: [],
      BeforeContext: JSON.stringify(previewAttributes(resource)),
    },
  ];
}
