import { isObject, type JsonObject, type JsonValue } from '../../src/base/common/index.ts';

/**
 * Converts registry constraints on property combinations to draft-07: exactly one, at least one,
 * dependent, and mutually exclusive. Value-dependent rules are omitted, because the extracted
 * schemas do not say which object they apply to.
 *
 * Only `one_of` and `any_of` are the provider's keywords. The validator adds the others, so they are
 * listed under `unconfirmed` until `data/schema-overrides.json` cites evidence and removes them.
 */
export function buildGroupConstraints(registry: JsonObject): JsonObject {
  const ownOneOf = toRequiredAlternatives(registry['one_of']);
  const ownAnyOf = toRequiredAlternatives(registry['any_of']);
  const oneOf = ownOneOf ?? requireEach(registry['required_xor']);
  const anyOf = ownAnyOf ?? requireEach(registry['required_or']);
  const dependencies = buildDependencies(registry);
  const hasDependency = (keyword: string) =>
    Object.values(dependencies).some((schema) => isObject(schema) && keyword in schema);
  const added = Object.entries({
    oneOfNone: oneOf !== ownOneOf,
    oneOfSeveral: oneOf !== ownOneOf,
    anyOf: anyOf !== ownAnyOf,
    required: hasDependency('required'),
    excluded: hasDependency('properties'),
  }).filter(([, isAdded]) => isAdded);
  return {
    ...(oneOf === undefined ? {} : { oneOf }),
    ...(anyOf === undefined ? {} : { anyOf }),
    ...(Object.keys(dependencies).length === 0 ? {} : { dependencies }),
    ...(added.length === 0 ? {} : { unconfirmed: Object.fromEntries(added) }),
  };
}

/** Returns undefined unless every alternative only lists required properties. */
function toRequiredAlternatives(value: JsonValue | undefined): JsonObject[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const required = value.map((schema) => (isObject(schema) ? toStrings(schema['required']) : []));
  const isPure = value.every(
    (schema) =>
      isObject(schema) &&
      Object.keys(schema).every((key) => /^(required|description|type)$/.test(key)),
  );
  if (!isPure || required.some(({ length }) => length === 0)) return undefined;
  return required.map((names) => ({ required: names }));
}

function requireEach(value: JsonValue | undefined): JsonObject[] | undefined {
  const names = toStrings(value);
  return names.length === 0 ? undefined : names.map((name) => ({ required: [name] }));
}

function buildDependencies({
  dependent_required: needs,
  dependent_excluded: excludes,
}: JsonObject): JsonObject {
  const dependencies: JsonObject = {};
  for (const [name, needed] of Object.entries(isObject(needs) ? needs : {})) {
    dependencies[name] = { required: toStrings(needed) };
  }
  const seenPairs: string[] = [];
  for (const [name, others] of Object.entries(isObject(excludes) ? excludes : {})) {
    // Report each mutually exclusive pair once.
    const excluded = toStrings(others).filter((other) => !seenPairs.includes(`${other} ${name}`));
    seenPairs.push(...excluded.map((other) => `${name} ${other}`));
    if (excluded.length === 0) continue;
    const before = dependencies[name];
    const properties = Object.fromEntries(excluded.map((other) => [other, false]));
    dependencies[name] = { ...(isObject(before) ? before : {}), properties };
  }
  return dependencies;
}

export function toStrings(value: JsonValue | undefined): string[] {
  return Array.isArray(value) ? value.filter((name) => typeof name === 'string') : [];
}
