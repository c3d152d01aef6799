import serviceSpec from '@aws-cdk/aws-service-spec';
import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';
import { isObject, jsonEquals } from '../../src/base/common/index.ts';
import type { TypeFacts } from '../../src/cloudformation/schemas/index.ts';
import { buildGroupConstraints, toStrings } from './groups.ts';
import {
  applyLimits,
  getElementNode,
  getPropertyNode,
  type RegistryNode,
  toRegistryNode,
} from './limits.ts';

type Database = ReturnType<typeof serviceSpec.loadAwsServiceSpecSync>;
const listResources = (db: Database) => db.all('resource');
type Resource = ReturnType<typeof listResources>[number];
type Property = Resource['properties'][string];
type PropertyType = Property['type'];

/** CloudFormation registry schemas by type name. */
type RegistrySchemas = ReadonlyMap<string, JsonObject>;

interface BuildContext {
  readonly db: Database;
  readonly definitions: JsonObject;
}

const TAG_DEFINITION = 'StandardTag';

/**
 * Builds the metadata of every type in the CDK service spec, sorted by name. Property names and
 * types come from the spec, which includes earlier registry versions. Required properties, value
 * limits and replacement behavior come from the registry if it has the type.
 */
export function buildAllTypeFacts(schemas: RegistrySchemas): readonly TypeFacts[] {
  const db = serviceSpec.loadAwsServiceSpecSync();
  return (
    listResources(db)
      // CloudFormation itself does not recognize types that require a transform.
      .filter((resource) => resource.cloudFormationTransform === undefined)
      .map((resource) => buildTypeFacts(db, schemas.get(resource.cloudFormationType), resource))
      .sort((a, b) => (a.typeName < b.typeName ? -1 : 1))
  );
}

function buildTypeFacts(
  db: Database,
  registrySchema: JsonObject | undefined,
  resource: Resource,
): TypeFacts {
  const typeName = resource.cloudFormationType;
  const context: BuildContext = { db, definitions: {} };
  const registry = registrySchema && toRegistryNode(registrySchema);
  const schema = buildResourceSchema(context, resource, registry);
  const attributes = Object.keys(resource.attributes);
  // The spec separates nested identifiers with slashes; everything else uses dots.
  const toDotted = (names: readonly string[]) => names.map((name) => name.replaceAll('/', '.'));
  const primaryIdentifier = toDotted(resource.primaryIdentifier ?? ['Id']);
  const tagProperty = resource.tagInformation?.tagPropertyName;
  return {
    typeName,
    schema,
    primaryIdentifier,
    ref: resource.cfnRefIdentifier ? toDotted(resource.cfnRefIdentifier) : primaryIdentifier,
    attributes,
    readOnly: attributes.filter((name) => !isSettable(context, resource, name)),
    ...getReplacementProperties(context, resource, registrySchema),
    ...(tagProperty === undefined ? {} : { tagProperty }),
    ...(resource.arnTemplate === undefined ? {} : { arnTemplate: resource.arnTemplate }),
  };
}

function buildResourceSchema(
  context: BuildContext,
  resource: Resource,
  registry: RegistryNode | undefined,
): JsonObject {
  const body = buildObjectSchema(context, resource.properties, registry);
  const properties = isObject(body['properties']) ? body['properties'] : {};
  for (const [name, { type }] of Object.entries(resource.attributes)) {
    if (name.includes('.') || properties[name] !== undefined) continue;
    properties[name] = buildValueSchema(context, type, getPropertyNode(registry, name));
  }
  for (const name of Object.keys(resource.attributes))
    addNestedAttribute(context, resource, properties, name);
  for (const name of findUndeclaredIdentifiers(resource, properties))
    properties[name] = { type: 'string' };
  const { definitions } = context;
  return Object.keys(definitions).length === 0 ? body : { ...body, definitions };
}

/** Adds an attribute such as `Endpoint.Address` whose parent is missing from the spec. */
function addNestedAttribute(
  context: BuildContext,
  resource: Resource,
  into: JsonObject,
  path: string,
): void {
  const [first, ...rest] = path.split('.');
  const attribute = resource.attributes[path];
  if (first === undefined || rest.length === 0 || attribute === undefined) return;
  if (resource.properties[first] || resource.attributes[first]) return;
  let owner = into;
  for (const step of [first, ...rest.slice(0, -1)]) {
    const child = owner[step];
    const properties = isObject(child) ? child['properties'] : undefined;
    const members = isObject(properties) ? properties : {};
    owner[step] = { type: 'object', properties: members };
    owner = members;
  }
  owner[rest.at(-1) ?? first] = buildValueSchema(context, attribute.type, undefined);
}

/** The schema must also allow identifiers that are neither a property nor an attribute. */
function findUndeclaredIdentifiers(resource: Resource, properties: JsonObject): readonly string[] {
  const parts = [...(resource.primaryIdentifier ?? ['Id']), ...(resource.cfnRefIdentifier ?? [])];
  return parts.filter((name) => !name.includes('/') && properties[name] === undefined);
}

function buildObjectSchema(
  context: BuildContext,
  properties: { readonly [name: string]: Property },
  registry: RegistryNode | undefined,
): JsonObject {
  const required = Object.keys(properties).filter((name) => properties[name]?.required);
  return {
    type: 'object',
    additionalProperties: false,
    ...buildRequirements(required, Object.keys(properties), registry),
    properties: Object.fromEntries([
      ...Object.entries(properties).map(([name, property]) => [
        name,
        buildPropertySchema(context, property, getPropertyNode(registry, name)),
      ]),
      ...findRegistryOnlyProperties(properties, registry).map((name) => [name, {}]),
    ]),
  };
}

/** Writable properties that are missing from the spec. They accept any value. */
function findRegistryOnlyProperties(
  properties: { readonly [name: string]: Property },
  registry: RegistryNode | undefined,
): readonly string[] {
  const { properties: declared, read_only_properties: readOnly } = registry?.schema ?? {};
  const names = isObject(declared) ? Object.keys(declared) : [];
  return names.filter((name) => !(name in properties) && !toStrings(readOnly).includes(name));
}

/** Takes required properties from the registry, falling back to the spec. */
function buildRequirements(
  required: readonly string[],
  names: readonly string[],
  registry: RegistryNode | undefined,
): JsonObject {
  if (!isObject(registry?.schema['properties'])) {
    return required.length === 0 ? {} : { required: [...required] };
  }
  const declared = toStrings(registry.schema['required']).filter((name) => names.includes(name));
  return {
    ...(declared.length === 0 ? {} : { required: declared }),
    ...buildGroupConstraints(registry.schema),
  };
}

function buildPropertySchema(
  context: BuildContext,
  property: Property,
  registry: RegistryNode | undefined,
): JsonObject {
  const { type, previousTypes = [] } = property;
  // The legacy specification used free-form JSON for undocumented structures.
  const structured = type.type !== 'json' && type.type !== 'union';
  const legacyTypes = previousTypes.filter((previous) => !(structured && isFreeForm(previous)));
  return toUnion(
    [type, ...legacyTypes].map((alternative) => buildValueSchema(context, alternative, registry)),
  );
}

function isFreeForm(type: PropertyType): boolean {
  return type.type === 'json' || (type.type === 'array' && isFreeForm(type.element));
}

function buildValueSchema(
  context: BuildContext,
  type: PropertyType,
  registry: RegistryNode | undefined,
): JsonObject {
  const schema = applyLimits(buildTypeSchema(context, type, registry), registry);
  if (type.type !== 'array' || type.element.type !== 'tag') return schema;
  // CloudFormation accepts `Tags: []` even if the service API does not, because it sends no tags.
  const { minItems: _, ...rest } = schema;
  return rest;
}

function buildTypeSchema(
  context: BuildContext,
  type: PropertyType,
  registry: RegistryNode | undefined,
): JsonObject {
  const element = () => getElementNode(registry);
  switch (type.type) {
    case 'string':
    case 'integer':
    case 'number': {
      const allowed = 'allowedValues' in type ? type.allowedValues : undefined;
      return { type: type.type, ...(allowed === undefined ? {} : { enum: [...allowed] }) };
    }
    case 'boolean':
      return { type: 'boolean' };
    case 'date-time':
      return { type: 'string' };
    case 'json':
      return {};
    case 'tag':
      return defineOnce(context, TAG_DEFINITION, () => buildTagSchema(registry));
    case 'array':
      return { type: 'array', items: buildValueSchema(context, type.element, element()) };
    case 'map':
      return {
        type: 'object',
        additionalProperties: buildValueSchema(context, type.element, element()),
      };
    case 'ref': {
      const { name, properties } = context.db.get('typeDefinition', type.reference.$ref);
      return defineOnce(context, name, () => buildObjectSchema(context, properties, registry));
    }
    case 'union':
      return toUnion(
        type.types.map((alternative) => buildValueSchema(context, alternative, registry)),
      );
    default:
      throw new Error(`Unknown property type in the service spec: ${type.type}`);
  }
}

/** Some types allow a tag without a value, and a few allow one without a key. */
function buildTagSchema(registry: RegistryNode | undefined): JsonObject {
  const text = { type: 'string' };
  const names = ['Key', 'Value'];
  return {
    type: 'object',
    additionalProperties: false,
    ...buildRequirements(names, names, registry),
    properties: Object.fromEntries(
      names.map((name) => [name, applyLimits(text, getPropertyNode(registry, name))]),
    ),
  };
}

function defineOnce(context: BuildContext, name: string, define: () => JsonObject): JsonObject {
  if (!Object.hasOwn(context.definitions, name)) {
    context.definitions[name] = {}; // Reserve the name, because definitions can be recursive.
    context.definitions[name] = define();
  }
  return { $ref: `#/definitions/${name}` };
}

function toUnion(alternatives: readonly JsonObject[]): JsonObject {
  const isNumber = (schema: JsonObject) => schema['type'] === 'number' && !schema['enum'];
  const distinct = alternatives
    .filter(
      (schema, index) => alternatives.findIndex((other) => jsonEquals(schema, other)) === index,
    )
    .filter((schema) => schema['type'] !== 'integer' || !alternatives.some(isNumber));
  const [only, ...others] = distinct;
  return only !== undefined && others.length === 0 ? only : { anyOf: distinct };
}

/** Whether the attribute at `path` is also a writable property. */
function isSettable({ db }: BuildContext, resource: Resource, path: string): boolean {
  let properties: Resource['properties'] | undefined = resource.properties;
  for (const step of path.split('.')) {
    const type: PropertyType | undefined = properties?.[step]?.type;
    if (type === undefined) return false;
    properties =
      type.type === 'ref' ? db.get('typeDefinition', type.reference.$ref).properties : undefined;
  }
  return true;
}

/**
 * CloudFormation follows the registry's create-only lists. The spec also includes outdated
 * documentation, so it is used only for types that the registry lacks.
 */
function getReplacementProperties(
  context: BuildContext,
  resource: Resource,
  registry: JsonObject | undefined,
): Pick<TypeFacts, 'createOnly' | 'conditionalCreateOnly'> {
  if (registry === undefined) {
    return {
      createOnly: [
        ...findReplacementPointers(context, resource, 'yes'),
        ...getAdditionalCreateOnly(resource),
      ],
      conditionalCreateOnly: findReplacementPointers(context, resource, 'maybe'),
    };
  }
  return {
    createOnly: toPointers(registry['create_only_properties']),
    conditionalCreateOnly: toPointers(registry['conditional_create_only_properties']),
  };
}

/** Converts `Endpoint.Address` to `/Endpoint/Address`. */
function toPointers(names: JsonValue | undefined): readonly string[] {
  return toStrings(names).map((name) => `/${name.replaceAll('.', '/')}`);
}

/** Finds the outermost properties with the given replacement behavior. */
function findReplacementPointers(
  context: BuildContext,
  resource: Resource,
  when: 'yes' | 'maybe',
): string[] {
  const found: string[] = [];
  const visit = (at: string, properties: Resource['properties'], ancestors: readonly string[]) => {
    for (const [name, property] of Object.entries(properties)) {
      const { causesReplacement, type } = property;
      if (causesReplacement === when) found.push(`${at}/${name}`);
      else if (causesReplacement !== 'yes') visitType(`${at}/${name}`, type, ancestors);
    }
  };
  const visitType = (at: string, type: PropertyType, ancestors: readonly string[]): void => {
    if (type.type === 'array' || type.type === 'map') visitType(`${at}/*`, type.element, ancestors);
    if (type.type !== 'ref' || ancestors.includes(type.reference.$ref)) return;
    const { properties } = context.db.get('typeDefinition', type.reference.$ref);
    visit(at, properties, [...ancestors, type.reference.$ref]);
  };
  visit('', resource.properties, []);
  return found;
}

function getAdditionalCreateOnly(resource: Resource): readonly string[] {
  const pointers = (resource.additionalReplacementProperties ?? []).map((p) => `/${p.join('/')}`);
  return [...new Set(pointers)];
}
