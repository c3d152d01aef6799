import {
  assert,
  deriveSeed,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type LogicalId,
} from '../../base/common/index.ts';
import type { TypeFacts } from './type-facts.ts';

/** Matches `*` (custom resource `Data`) and `Outputs.*` (nested stack outputs). */
const WILDCARD_ATTRIBUTE = /(^|\.)\*$/;

/**
 * Returns the value of `Ref`: the properties in `facts.ref`, joined with `|`. Missing parts are
 * omitted, such as the event bus of a rule on the default bus.
 */
export function getPhysicalId(facts: TypeFacts, model: JsonObject): string {
  return joinIdentifier(facts, facts.ref, model);
}

/** Returns the identifier used by `read`, `delete` and `list`. For most types it equals `Ref`. */
export function getPrimaryIdentifier(facts: TypeFacts, model: JsonObject): string {
  return joinIdentifier(facts, facts.primaryIdentifier, model);
}

/**
 * Returns the value of `Fn::GetAtt`, or undefined if the model has none. As on AWS, any property
 * can be requested, with dots for nested ones.
 *
 * Custom resources use the `Data` of their response, or a placeholder if it is unknown.
 */
export function getResourceAttribute(
  facts: TypeFacts,
  model: JsonObject,
  attribute: string,
): JsonValue | undefined {
  if (attribute.startsWith('Outputs.') && facts.attributes.includes('Outputs.*')) {
    if (isObject(model['Outputs'])) return getAtDottedPath(model, attribute);
    return generateNetworkAttribute(getNestedStackName(model), attribute.slice('Outputs.'.length));
  }
  if (!facts.attributes.includes('*')) {
    const value = getAtDottedPath(model, attribute);
    const convert = ATTRIBUTE_CONVERSIONS.get(`${facts.typeName}.${attribute}`);
    return convert === undefined ? value : convert(value, attribute);
  }
  const { Data: data, LogicalResourceId: logicalId } = model;
  if (isObject(data))
    return Object.hasOwn(data, attribute) ? data[attribute] : getAtDottedPath(data, attribute);
  return typeof logicalId === 'string' ? generateAttribute(logicalId, attribute) : undefined;
}

type AttributeConversion = (property: JsonValue | undefined, name: string) => JsonValue | undefined;

const toText: AttributeConversion = (value) =>
  value === undefined || typeof value === 'string' ? value : JSON.stringify(value);

/** A standard input has two endpoints, even if the template lists fewer. */
const toEndpoints: AttributeConversion = (_, name) =>
  [1, 2].map((number) => `https://${name.toLowerCase()}-${number}.example.com`);

/** Attributes whose type differs from the property of the same name. Source: the service spec. */
const ATTRIBUTE_CONVERSIONS: ReadonlyMap<string, AttributeConversion> = new Map([
  ['AWS::DocDB::DBCluster.Port', toText],
  ['AWS::Events::EventBus.Policy', toText],
  ['AWS::MediaLive::Input.Destinations', toEndpoints],
  ['AWS::MediaLive::Input.Sources', toEndpoints],
]);

/** Attributes that exist only if a property is set. Source: template reference, return values. */
const ENABLING_PROPERTIES: {
  readonly [typeName: string]: { readonly [attribute: string]: string };
} = {
  'AWS::DynamoDB::Table': { StreamArn: 'StreamSpecification' },
};

export function isAttributeUnset(
  { typeName }: TypeFacts,
  model: JsonObject,
  attribute: string,
): boolean {
  const needed = Object.hasOwn(ENABLING_PROPERTIES, typeName)
    ? ENABLING_PROPERTIES[typeName]?.[attribute]
    : undefined;
  return needed !== undefined && model[needed] === undefined;
}

/** Returns a placeholder for a property that the service fills in, such as a group name. */
export function generateServiceDefault(
  { schema, unlisted }: TypeFacts,
  logicalId: LogicalId,
  attribute: string,
): JsonValue | undefined {
  if (unlisted) return generateUnlistedAttribute(logicalId, attribute);
  const { properties } = schema;
  const property = isObject(properties) ? properties[attribute] : undefined;
  if (!isObject(property)) return undefined;
  switch (property['type']) {
    case 'array':
      return [];
    case 'object':
      return {};
    case 'boolean':
      return false;
    case 'integer':
    case 'number':
      return 1;
    default:
      return generateAttribute(logicalId, attribute);
  }
}

/**
 * Returns `<LogicalId>-<attribute>`, or a number if the name suggests one, because a string would
 * fail validation. Ports and priorities use a range that is valid for both.
 */
function generateAttribute(logicalId: string, attribute: string): string {
  // Placeholders must stay distinct if a template splits them like an ARN.
  const text = `${logicalId}-${attribute.replaceAll('/', '-')}`;
  if (/(Port|Priority)\d*$/.test(attribute)) return String(1024 + (deriveSeed(text) % 48_000));
  return /(Count|Number|Size|Seconds|Minutes)\d*$/.test(attribute) ? '1' : text;
}

/** ECS checks the format of image URIs, even of placeholders. */
function generateUnlistedAttribute(logicalId: string, attribute: string): string {
  const value = generateNetworkAttribute(logicalId, attribute);
  return attribute.endsWith('Uri') ? value.toLowerCase() : value;
}

/** ECS checks the format of network IDs, even of placeholders. */
function generateNetworkAttribute(logicalId: string, attribute: string): string {
  const value = generateAttribute(logicalId, attribute);
  if (/^\d+$/.test(value)) return value;
  if (/Subnet/i.test(attribute)) return `subnet-${value}`;
  if (/SecurityGroup|S[gG](Id)?$/.test(attribute)) return `sg-${value}`;
  return value;
}

function getNestedStackName({ StackId: stackId }: JsonObject): string {
  return typeof stackId === 'string' ? (stackId.split('/').at(-2) ?? stackId) : 'nested';
}

/**
 * Lists the valid `Fn::GetAtt` names, or returns undefined if any name is valid (CloudFormation
 * rule F11). Includes properties, which AWS was observed to accept for AWS::SNS::Topic.
 */
export function listAttributeNames({
  attributes,
  schema,
  unlisted,
}: TypeFacts): readonly string[] | undefined {
  if (unlisted || attributes.some((name) => WILDCARD_ATTRIBUTE.test(name))) return undefined;
  const properties = isObject(schema['properties']) ? Object.keys(schema['properties']) : [];
  return [...new Set([...attributes, ...properties])];
}

function joinIdentifier(facts: TypeFacts, parts: readonly string[], model: JsonObject): string {
  const values = parts
    .map((path) => getAtDottedPath(model, path))
    .filter((value) => value !== undefined);
  assert(values.length > 0, `The ${facts.typeName} model must have an identifier`);
  return values
    .map((value) => (typeof value === 'string' ? value : JSON.stringify(value)))
    .join('|');
}

export function getAtDottedPath(model: JsonObject, path: string): JsonValue | undefined {
  if (!path.includes('.')) return getOwnMember(model, path);
  return path.split('.').reduce<JsonValue | undefined>(getOwnMember, model);
}

/**
 * Lists the properties whose change replaces a resource of a stack that AWS has never created. A
 * correction, such as another engine mode, must leave a local database its data.
 */
export function listIdentifyingProperties({ typeName, createOnly }: TypeFacts): readonly string[] {
  return /^AWS::(RDS|DocDB|ElastiCache)::/.test(typeName)
    ? createOnly.filter((pointer) =>
        /([Nn]ame|Identifier|(Cluster|Group|User)Id|Engine)$/.test(pointer),
      )
    : createOnly;
}
