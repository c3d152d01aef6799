/** Pre-deployment validation (CloudFormation rules R40 to R43). */

import {
  type Environment,
  type JsonObject,
  toPointer,
  withDetail,
} from '../../base/common/index.ts';
import { NAME_CONFLICT, type ValidationError } from '../../base/events/index.ts';
import type { ResourceModel, StackModel } from '../../input/language/index.ts';
import { isSynthesized } from '../../input/language/index.ts';
import {
  findEarlyViolations,
  findValidatedName,
  isUnresolvedValue,
  isValidatedEarly,
} from '../properties/index.ts';
import { getPrimaryIdentifier, type Registry, type TypeFacts } from '../schemas/index.ts';
import { getTypeFacts, type OperationScope } from './context.ts';
import type { EngineState, ResourceImports, StackContents } from './model.ts';
import { listOwnedResources } from './owner.ts';

interface ValidationInput {
  readonly registry: Registry;
  readonly state: EngineState;
  readonly place: Environment;
  readonly model: StackModel;
  /** The stack's resources before the operation. */
  readonly resources: StackContents['resources'];
  readonly imports?: ResourceImports | undefined;
  exists(type: string, identifier: string): boolean;
}

/** Returns the invalid properties of all resources, then the names that are taken. */
export function findValidationErrors(input: ValidationInput): readonly ValidationError[] {
  const { registry, model } = input;
  const validated = Object.values(model.resources)
    .filter(({ type }) => isValidatedEarly(type))
    .map((resource) => ({ resource, facts: getTypeFacts(registry, resource.type) }));
  return [
    ...validated.flatMap(({ resource, facts }) => findPropertyErrors(resource, facts, model)),
    ...validated.flatMap(({ resource, facts }) => findNameConflict(resource, facts, input) ?? []),
  ];
}

export function validateOperation({
  context,
  stack,
  operation,
}: OperationScope): readonly ValidationError[] {
  const { place, model, resources } = stack;
  const { registry, state } = context;
  return findValidationErrors({
    registry,
    state,
    place,
    model,
    resources,
    imports: operation.imports,
    exists: (type, identifier) => context.hasResource(stack, type, identifier),
  }).filter((error) => !context.waiveError?.(stack, error));
}

function findPropertyErrors(
  resource: ResourceModel,
  facts: TypeFacts,
  { invented }: StackModel,
): readonly ValidationError[] {
  const { logicalId, type, properties } = resource;
  const violations = findEarlyViolations(facts, properties, invented, isSynthesized(resource));
  return violations.map(({ message, path, detail }) => ({
    logicalId,
    resourceType: type,
    name: 'PROPERTY_VALIDATION',
    reason: message,
    path: toPointer(['Resources', logicalId, 'Properties', ...path]),
    detail,
  }));
}

/** Only a name or identifier that the template spells out is looked up. */
function findNameConflict(
  { logicalId, type, properties }: ResourceModel,
  facts: TypeFacts,
  { state, place, resources, imports, exists }: ValidationInput,
): ValidationError | undefined {
  const nameProperty = findValidatedName(type);
  const parts = nameProperty ? [nameProperty] : facts.primaryIdentifier;
  const isKnown = (part: string) =>
    typeof properties[part] === 'string' &&
    !isUnresolvedValue(properties[part]) &&
    !facts.readOnly.includes(part);
  if (parts.length === 0 || !parts.every(isKnown) || imports?.[logicalId]) return undefined;
  const identifier = Object.fromEntries(parts.map((part) => [part, String(properties[part])]));
  const name = nameProperty
    ? String(properties[nameProperty])
    : getPrimaryIdentifier(facts, identifier);
  const hasName = ({ model }: { readonly model: JsonObject }) =>
    parts.every((part) => model[part] === identifier[part]);
  // The name of a replacement is left to the handler.
  const current = resources[logicalId];
  if (current && (hasName(current) || current.physicalId !== null)) return undefined;
  if (!nameProperty && !exists(type, name)) return undefined;
  const owned = listOwnedResources(state, place, type).find(({ resource }) => hasName(resource));
  if (nameProperty && !exists(type, owned?.resource.physicalId ?? '')) return undefined;
  const { message, detail } = withDetail(NAME_CONFLICT.create({ type, name }), {
    path: parts.slice(-1),
    templatePath: ['Resources', logicalId, 'Properties', ...parts.slice(-1)],
    values: { type, name, ...(owned && { stackId: owned.owner.stackId }) },
  });
  return {
    logicalId,
    resourceType: type,
    name: 'NAME_CONFLICT_VALIDATION',
    reason: message,
    path: toPointer(['Resources', logicalId]),
    ...(detail && { detail }),
  };
}
