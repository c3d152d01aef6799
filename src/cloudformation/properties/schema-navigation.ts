import { isObject, type JsonObject, type JsonValue, type Path } from '../../base/common/index.ts';

export function resolveSchemaRef(schema: JsonObject, definitions: JsonObject): JsonObject {
  const reference = schema['$ref'];
  if (typeof reference !== 'string') return schema;
  const definition = definitions[reference.slice('#/definitions/'.length)];
  return isObject(definition) ? definition : schema;
}

export function getSchemaDefinitions({ definitions }: JsonObject): JsonObject {
  return isObject(definitions) ? definitions : {};
}

export function getPropertySchema(owner: JsonObject, name: string): JsonValue | undefined {
  const { properties, additionalProperties } = owner;
  return isObject(properties) && Object.hasOwn(properties, name)
    ? properties[name]
    : additionalProperties;
}

/** Returns the schema at `path`, or an empty schema if the path passes through alternatives. */
export function findSchema(path: Path, root: JsonObject): JsonObject {
  const definitions = getSchemaDefinitions(root);
  let schema = root;
  for (const step of path) {
    const next = typeof step === 'number' ? schema['items'] : getPropertySchema(schema, step);
    schema = isObject(next) ? resolveSchemaRef(next, definitions) : {};
  }
  return schema;
}
