import {
  maskPlaceholders,
  type ResourceStore,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  type Environment,
  getMember,
  type JsonObject,
  type JsonValue,
  type Path,
  withBlockers,
} from '../../../base/common/index.ts';
import type { HandlerRequest } from '../../schemas/index.ts';
import type { ResourceFailure, RuleViolation, UnmetPrecondition } from '../definition.ts';
import { findDisputedEc2Tags } from '../ec2/tags.ts';
import { getResourceDefinition } from '../registry.ts';
import { findCertainViolations } from './literal-faults.ts';
import { listReferrers } from './rules.ts';
import { selectFailures, selectWarnings } from './sources.ts';

type RequestedProperties = Pick<HandlerRequest, 'desired' | 'placeholders'>;

/** Finds the values that AWS may reject. Placeholders are skipped. */
export function findDisputedValues(
  typeName: string,
  properties: JsonObject,
  placeholders: readonly string[] = [],
): readonly RuleViolation[] {
  const { disputedRule, requestRules = [] } = getResourceDefinition(typeName);
  const isEc2 = typeName.startsWith('AWS::EC2::');
  if (!isEc2 && disputedRule === undefined && requestRules.length === 0) return [];
  const masked = maskPlaceholders(properties, placeholders) as JsonObject;
  return [
    ...(disputedRule?.(masked) ?? []),
    ...(isEc2 ? findDisputedEc2Tags(masked) : []),
    ...selectWarnings(requestRules.flatMap((rule) => rule(masked))),
  ];
}

/** Applies a type's request rules. A value with a placeholder fails only for its literal part. */
export function validateResourceRequest(
  typeName: string,
  properties: JsonObject,
  placeholders: readonly string[] = [],
  previous?: JsonObject,
): readonly RuleViolation[] {
  const { requestRules = [] } = getResourceDefinition(typeName);
  const validate = (request: JsonObject) => [
    ...selectFailures(requestRules.flatMap((rule) => rule(request, previous))),
    ...validateReferences(typeName, request),
  ];
  return findCertainViolations(validate, properties, placeholders);
}

/** States the assumptions about values that are newer than the bundled lists. */
export function describeNewerValues(
  typeName: string,
  properties: JsonObject,
  placeholders: readonly string[] = [],
): readonly string[] {
  if (!/^AWS::(RDS|ElastiCache|DocDB)::/.test(typeName)) return [];
  const { requestRules = [] } = getResourceDefinition(typeName);
  const masked = maskPlaceholders(properties, placeholders) as JsonObject;
  return requestRules
    .flatMap((rule) => rule(masked))
    .flatMap(({ source, message }) => (source === 'newer' ? message : []));
}

/** Returns the first failed precondition. Unresolved values and placeholders are skipped. */
export function checkPreconditions(
  typeName: string,
  { desired, placeholders = [] }: RequestedProperties,
  store: ResourceStore,
  ownId?: string,
  env?: Environment,
): UnmetPrecondition | undefined {
  const { preconditions } = getResourceDefinition(typeName);
  if (preconditions === undefined) return undefined;
  const properties = maskPlaceholders(desired, placeholders) as JsonObject;
  const others = placeholders.length === 0 ? store : { invented: placeholders, ...store };
  return preconditions.map((check) => check(properties, others, ownId, env)).find(Boolean);
}

/** @param listUsers - lists what uses the resource from outside the store */
export function checkDependents(
  typeName: string,
  identifier: string,
  store: ResourceStore,
  listUsers?: (identifier: string) => readonly string[],
): ResourceFailure | undefined {
  const { dependents } = getResourceDefinition(typeName);
  if (dependents === undefined) return undefined;
  const isActive = (type: string, id: string, model: JsonObject) =>
    getResourceDefinition(type).holdsReferences?.(model, id, store) ?? true;
  const users = [
    ...(listUsers?.(identifier) ?? []),
    ...listReferrers(dependents.by, identifier, store, isActive),
  ];
  return users.length === 0 ? undefined : withBlockers(dependents.failure(identifier), users);
}

/** Finds values of the wrong kind, such as a subnet ID for a VPC or a name for an ARN. */
function validateReferences(typeName: string, properties: JsonObject): readonly RuleViolation[] {
  const visit = (
    value: JsonValue | undefined,
    names: readonly string[],
    path: Path,
  ): readonly RuleViolation[] => {
    if (Array.isArray(value)) {
      return value.flatMap((item, index) => visit(item, names, [...path, index]));
    }
    const [name, ...rest] = names;
    if (name !== undefined) return visit(getMember(value, name), rest, [...path, name]);
    const error = validateReference(typeName, path, toKnownString(value) ?? '');
    return error === undefined ? [] : [error];
  };
  const paths = Object.keys(getResourceDefinition(typeName).references ?? {});
  return paths.flatMap((path) => visit(properties, path.split('.'), []));
}

/** Validates the ID or ARN at `path`. Skips empty strings and dynamic references. */
export function validateReference(
  typeName: string,
  path: Path,
  text: string,
): (RuleViolation & { readonly expectsArn: boolean }) | undefined {
  if (text === '' || text.includes('{{')) return undefined;
  const kinds = Object.entries(getResourceDefinition(typeName).references ?? {});
  const dottedPath = path.filter((step) => typeof step === 'string').join('.');
  const kind = kinds.find(([key]) => key === dottedPath)?.[1];
  if (kind === undefined || text.startsWith(kind.prefix)) return undefined;
  return { message: kind.message(text), path, hint: kind.hint, expectsArn: kind.prefix === 'arn:' };
}
