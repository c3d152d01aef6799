import { filterObjects, isObject, type JsonObject, type Path } from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { getPropertySchema, getSchemaDefinitions, resolveSchemaRef } from './schema-navigation.ts';

const ALTERNATIVES = ['anyOf', 'oneOf', 'allOf'] as const;
const settableSchemas = new WeakMap<TypeFacts, JsonObject>();

/** Returns the schemas of a writable property: one per alternative, or none for an unknown path. */
export function findPropertySchemas(facts: TypeFacts, path: Path): readonly JsonObject[] {
  const schema = settableSchemas.get(facts) ?? {
    ...facts.schema,
    properties: getWritableProperties(facts),
  };
  settableSchemas.set(facts, schema);
  return walkSchemas(schema, path);
}

export function isListAttribute({ schema }: TypeFacts, attribute: string): boolean {
  return walkSchemas(schema, attribute.split('.')).some(({ type }) => type === 'array');
}

/** Returns an empty list unless the attribute is an object. */
export function listAttributeFields({ schema }: TypeFacts, attribute: string): readonly string[] {
  const [first] = walkSchemas(schema, attribute.split('.'));
  return first?.['type'] === 'object' && isObject(first['properties'])
    ? Object.keys(first['properties'])
    : [];
}

function walkSchemas(schema: JsonObject, path: Path): readonly JsonObject[] {
  const definitions = getSchemaDefinitions(schema);
  let schemas = expandAlternatives(schema, definitions);
  for (const step of path) {
    const members = schemas.flatMap((branch) => getChildSchemas(branch, step));
    schemas = members.flatMap((branch) => expandAlternatives(branch, definitions));
  }
  return schemas;
}

function getWritableProperties({ schema, readOnly }: TypeFacts): JsonObject {
  const properties = isObject(schema['properties']) ? schema['properties'] : {};
  return Object.fromEntries(
    Object.entries(properties).filter(([name]) => !readOnly.includes(name)),
  );
}

function expandAlternatives(schema: JsonObject, definitions: JsonObject): readonly JsonObject[] {
  const target = resolveSchemaRef(schema, definitions);
  const nested = ALTERNATIVES.flatMap((keyword) => filterObjects(target[keyword]));
  return [target, ...nested.flatMap((branch) => expandAlternatives(branch, definitions))];
}

function getChildSchemas(schema: JsonObject, step: string | number): readonly JsonObject[] {
  const nested = typeof step === 'number' ? schema['items'] : getPropertySchema(schema, step);
  return isObject(nested) ? [nested] : [];
}
