import {
  findResource,
  isDeferredValue,
  listResourcesOfType,
  type ResourceStore,
  toKnownNumber,
  toKnownString,
  type UniquenessScope,
} from '../../../aws/resources/index.ts';
import {
  collectAtPath,
  type DetailedFailure,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  toHelp,
} from '../../../base/common/index.ts';
import type {
  DeletionProtection,
  ReferencePaths,
  RuleViolation,
  UniqueKey,
} from '../definition.ts';

export const TRUST_HINT = "Add this service as a principal in the role's AssumeRolePolicyDocument.";
export const IN_USE_HINT =
  'A resource in another stack, or one retained by its DeletionPolicy, still uses this resource. Retain both, or delete that one first if you no longer need it or its data.';
export const PROTECTION_HINT =
  'Turn off deletion protection in an update before deleting, or keep the resource with "delete --retain-resources".';

/** Returns one validation error if the condition holds. `right` is a corrected value for `path`. */
export function rejectIf(
  condition: boolean,
  reason: string | DetailedFailure,
  path: Path,
  hint: string,
  right?: JsonValue,
): readonly RuleViolation[] {
  if (!condition) return [];
  const failure = typeof reason === 'string' ? { message: reason } : reason;
  return [{ ...failure, path, hint, ...(right !== undefined && { right }) }];
}

/** Marks errors about something that AWS no longer offers for new resources. */
export function markRetired(violations: readonly RuleViolation[]): readonly RuleViolation[] {
  return violations.map((violation) => {
    const request = { kind: 'invalid-request', path: violation.path, ...toHelp(violation) };
    return { ...violation, detail: { ...request, isCreationOnly: true } };
  });
}

/** Templates may write booleans as strings. */
export function isTrueValue(value: JsonValue | undefined): boolean {
  return String(value) === 'true';
}

/** Whether another resource refers to `identifier` at one of the given paths. */
export function listReferrers(
  paths: ReferencePaths,
  identifier: string,
  store: ResourceStore,
  counts: (type: string, id: string, model: JsonObject) => boolean = () => true,
): readonly string[] {
  return Object.entries(paths).flatMap(([type, properties]) =>
    listResourcesOfType(store, type)
      .filter(
        ([id, model]) =>
          id !== identifier &&
          properties.some((path) => collectAtPath(model, path).includes(identifier)) &&
          counts(type, id, model),
      )
      .map(([id]) => id),
  );
}

/** Reads a member of an object as a string, if it is resolved. */
export function readString(owner: JsonValue | undefined, name: string): string | undefined {
  return toKnownString(getMember(owner, name));
}

/** Reads a member of an object as a number, if it is resolved. */
export function readNumber(owner: JsonValue | undefined, name: string): number | undefined {
  return toKnownNumber(getMember(owner, name));
}

/** Finds the resource that a property value refers to, if the value is resolved. */
export function findReferenced(
  store: ResourceStore,
  type: string,
  id: JsonValue | undefined,
): JsonObject | undefined {
  return findResource(store, type, toKnownString(id) ?? '');
}

export function isNonEmptyList(value: JsonValue | undefined): boolean {
  return Array.isArray(value) && value.length > 0;
}

export const formatProperty = (properties: JsonObject, name: string) =>
  toKnownString(properties[name]) ?? '';

/** Declares a unique combination of properties: any parents first, then the name. */
export function uniqueBy(scope: UniquenessScope, ...parts: readonly string[]): UniqueKey {
  return { scope, key: (properties) => parts.map((part) => properties[part]) };
}

/** Finds the first resource of a type whose property has the given value. */
export function findByProperty(
  store: ResourceStore,
  type: string,
  name: string,
  value: unknown,
): JsonObject | undefined {
  return listResourcesOfType(store, type).find(([, model]) => model[name] === value)?.[1];
}

/** Declares deletion protection that a boolean property turns on. */
export function protectedBy(
  property: string,
  failure: DeletionProtection['failure'],
): DeletionProtection {
  return { isEnabled: (model) => isTrueValue(model[property]), failure };
}

/** Returns the resolved strings at a dotted path. */
export function collectStrings(model: JsonObject, path: string): readonly string[] {
  return collectAtPath(model, path).flatMap((value) => toKnownString(value) ?? []);
}

/** Whether an object is resolved, and has none of the members. */
export function lacksMember(owner: JsonValue | undefined, ...names: readonly string[]): boolean {
  return (
    isObject(owner) && !isDeferredValue(owner) && names.every((name) => owner[name] === undefined)
  );
}

/** Whether a value is certainly present and not empty. `Fn::If` can yield `AWS::NoValue`. */
export function isSet(value: JsonValue | undefined): boolean {
  if (typeof value !== 'object') return value !== undefined && value !== '';
  return (
    value !== null && Object.keys(value).length > 0 && getMember(value, 'Fn::If') === undefined
  );
}
