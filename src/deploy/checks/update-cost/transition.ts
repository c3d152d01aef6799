import { getAtPath, type LogicalId, type Path } from '../../../base/common/index.ts';
import {
  assignToStack,
  deployedResource,
  type Finding,
  type RawFinding,
  toFindingTarget,
} from '../../../base/findings/index.ts';
import type { Stack, StackResource } from '../../../cloudformation/engine/index.ts';
import type { CompiledTemplate } from '../../../input/language/index.ts';
import type { World } from '../../../runtime/world/index.ts';

export type Account = NonNullable<World['accounts'][keyof World['accounts']]>;

/** What an update requests for a stack. Only the root stack has its template at hand. */
export interface DesiredTemplate
  extends Pick<Stack, 'model' | 'tags'>,
    Partial<Pick<CompiledTemplate, 'locate' | 'template'>> {}

/** The update of a root or nested stack. */
export interface StackTransition {
  /** A copy from before the update. */
  readonly before: Stack;
  readonly desired: DesiredTemplate;
  /** The resources after the update. Undefined unless it completed. */
  readonly after: Stack['resources'] | undefined;
}

/** A resource, with the update of the stack that owns it. */
export interface OwnedResource extends StackResource {
  readonly owner: StackTransition;
}

export function listOwned(
  transitions: readonly StackTransition[],
  side: 'before' | 'after',
): readonly OwnedResource[] {
  return transitions.flatMap((owner) =>
    Object.values((side === 'before' ? owner.before.resources : owner.after) ?? {})
      .filter(({ physicalId, status }) => physicalId !== null && status !== 'DELETE_COMPLETE')
      .map((resource) => ({ ...resource, owner })),
  );
}

export interface CostWarning
  extends Pick<RawFinding, 'code' | 'title' | 'hint'>,
    Partial<Pick<RawFinding, 'evidence' | 'severity' | 'key' | 'harm' | 'excuse' | 'symptom'>> {
  /** The resource to point to, if it is not the subject. */
  readonly locatedAt?: LogicalId | undefined;
  /** The property to change. */
  readonly property?: Path;
}

/** A removed resource has a location only if it has a successor or a false condition. */
export function createCostWarning(
  { before, desired }: StackTransition,
  logicalId: LogicalId,
  {
    locatedAt = logicalId,
    property = [],
    evidence = [],
    severity = 'warning',
    ...warning
  }: CostWarning,
): Finding {
  const current = desired.model.resources[locatedAt];
  const path = [
    'Resources',
    locatedAt,
    ...(property.length > 0 ? ['Properties', ...property] : []),
  ];
  const isDeclared = current !== undefined || findFalseCondition(desired, locatedAt) !== undefined;
  const span = isDeclared ? (desired.locate?.(path) ?? current?.source) : undefined;
  const { constructPath, properties } = before.model.resources[logicalId] ?? {};
  const value = getAtPath(properties, property) ?? null;
  const isPlain = value === null || typeof value !== 'object';
  const data = deployedResource.attach({
    ...(constructPath && { constructPath }),
    ...(isPlain && { value }),
  });
  return assignToStack(
    { ...warning, ...toFindingTarget(span, path), severity, logicalId, evidence, ...data },
    before.stackName,
    current?.constructPath ?? constructPath,
  );
}

/** The CDK derives a logical ID from the construct's path. */
export function suggestKeepingId({ before }: StackTransition, logicalId: LogicalId): string {
  const isConstruct = before.model.resources[logicalId]?.constructPath !== undefined;
  const instruction = isConstruct ? 'keep its construct path' : `keep the logical ID ${logicalId}`;
  return `If it is ${logicalId} renamed, ${instruction}.`;
}

/** Returns the condition that excludes a resource that the template still declares. */
export function findFalseCondition(
  { template, model }: DesiredTemplate,
  logicalId: LogicalId,
): string | undefined {
  const name = getAtPath(template?.body, ['Resources', logicalId, 'Condition']);
  return typeof name === 'string' && model.conditions[name] === false ? name : undefined;
}
