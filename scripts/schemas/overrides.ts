import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';
import { assert, isObject } from '../../src/base/common/index.ts';
import type { TypeFacts } from '../../src/cloudformation/schemas/index.ts';

/** One entry of `data/schema-overrides.json`. */
interface Override {
  readonly type: string;
  /** Why the upstream data is overridden, or the source of a new type. */
  readonly reason: string;
  /** A JSON merge patch (RFC 7396). `null` removes a key. */
  readonly merge?: JsonObject;
  /** Items to remove from or add to list fields. */
  readonly remove?: { readonly [list: string]: readonly string[] };
  readonly add?: { readonly [list: string]: readonly string[] };
}

/** An override for an unknown type adds that type. */
export function applyOverrides(types: readonly TypeFacts[], file: unknown): readonly TypeFacts[] {
  const byName = new Map(types.map((facts) => [facts.typeName, facts]));
  for (const override of readOverrides(file)) {
    const before = byName.get(override.type) ?? createEmptyFacts(override.type);
    byName.set(override.type, applyOverride(before, override));
  }
  return [...byName.values()].sort((a, b) => (a.typeName < b.typeName ? -1 : 1));
}

function readOverrides(file: unknown): readonly Override[] {
  assert(Array.isArray(file), 'The overrides must be a list');
  return file.map((entry: unknown) => {
    assert(isObject(entry), 'An override must be an object');
    const { type, reason, merge, remove, add } = entry;
    assert(
      typeof type === 'string' && typeof reason === 'string',
      'An override must have a type and a reason',
    );
    return {
      type,
      reason,
      ...(isObject(merge) ? { merge } : {}),
      ...(remove === undefined ? {} : { remove: parseLists(remove) }),
      ...(add === undefined ? {} : { add: parseLists(add) }),
    };
  });
}

function parseLists(value: JsonValue): { [list: string]: string[] } {
  assert(isObject(value), 'The add and remove fields must be objects');
  return Object.fromEntries(
    Object.entries(value).map(([name, items]) => [name, parseStrings(items, name)]),
  );
}

function parseStrings(value: JsonValue | undefined, name: string): string[] {
  assert(Array.isArray(value), `${name} must be a list`);
  return value.map((item) => {
    assert(typeof item === 'string', `${name} must contain only strings`);
    return item;
  });
}

function createEmptyFacts(typeName: string): TypeFacts {
  const schema: JsonObject = {
    type: 'object',
    additionalProperties: false,
    properties: { Id: { type: 'string' } },
  };
  return {
    typeName,
    schema,
    primaryIdentifier: ['Id'],
    ref: ['Id'],
    attributes: [],
    readOnly: ['Id'],
    createOnly: [],
    conditionalCreateOnly: [],
  };
}

function applyOverride(facts: TypeFacts, { type, merge, remove, add }: Override): TypeFacts {
  const plain = mergePatch(toJson(facts), merge ?? {});
  for (const [list, items] of Object.entries(remove ?? {})) {
    const before = parseStrings(plain[list], `${type} ${list}`);
    // Fail on obsolete overrides.
    for (const item of items) assert(before.includes(item), `${type} ${list} must contain ${item}`);
    plain[list] = before.filter((item) => !items.includes(item));
  }
  for (const [list, items] of Object.entries(add ?? {})) {
    plain[list] = [...new Set([...parseStrings(plain[list], `${type} ${list}`), ...items])];
  }
  return parseFacts(plain);
}

/** Service values are added after overrides. */
function toJson(facts: Omit<TypeFacts, 'values'>): JsonObject {
  const { schema, primaryIdentifier, ref, attributes, readOnly, createOnly, ...rest } = facts;
  const { conditionalCreateOnly, ...scalars } = rest;
  return {
    ...scalars,
    schema: structuredClone(schema),
    primaryIdentifier: [...primaryIdentifier],
    ref: [...ref],
    attributes: [...attributes],
    readOnly: [...readOnly],
    createOnly: [...createOnly],
    conditionalCreateOnly: [...conditionalCreateOnly],
  };
}

function parseFacts(plain: JsonObject): TypeFacts {
  const { typeName, schema, tagProperty, arnTemplate, lenient, refusal } = plain;
  assert(typeof typeName === 'string' && isObject(schema), 'A type must have a name and a schema');
  const list = (name: string) => parseStrings(plain[name], `${typeName} ${name}`);
  return {
    typeName,
    schema,
    primaryIdentifier: list('primaryIdentifier'),
    ref: list('ref'),
    attributes: list('attributes'),
    readOnly: list('readOnly'),
    createOnly: list('createOnly'),
    conditionalCreateOnly: list('conditionalCreateOnly'),
    ...(typeof tagProperty === 'string' ? { tagProperty } : {}),
    ...(typeof arnTemplate === 'string' ? { arnTemplate } : {}),
    ...(lenient === true ? { lenient } : {}),
    ...(refusal === 'listed' || refusal === 'plain' || refusal === 'model' ? { refusal } : {}),
  };
}

function mergePatch(target: JsonObject, patch: JsonObject): JsonObject {
  const merged: JsonObject = { ...target };
  for (const [key, value] of Object.entries(patch)) {
    const before = merged[key];
    if (value === null) delete merged[key];
    else if (isObject(value)) merged[key] = mergePatch(isObject(before) ? before : {}, value);
    else merged[key] = value;
  }
  return merged;
}
