import { asString, extractName, isObject, type JsonObject } from '../../../base/common/index.ts';
import type { TypeFacts } from '../../schemas/index.ts';

/** A create-only reference to another resource, excluding keys and roles that are merely used. */
const PARENT_PROPERTY = /^\/(?!\w*(Key|Role|Display|Custom|Admin))\w+(Id|Identifier|Name|Arn|ARN)$/;

/**
 * Finds the property that names the resource, such as `QueueName` or `DBInstanceIdentifier`. A
 * property that can be updated in place, such as an inline policy's `PolicyName`, does not count.
 */
export function findNameProperty(facts: TypeFacts): string | undefined {
  const candidates = Object.keys(getSchemaProperties(facts)).filter(
    (name) => !facts.readOnly.includes(name) && isIdentifying(facts, name),
  );
  return (
    candidates.find((name) => facts.ref.includes(name) && isOwnIdentifier(facts, name)) ??
    candidates.find((name) => name.endsWith('Name') && isOwnIdentifier(facts, name))
  );
}

function isIdentifying({ ref, createOnly }: TypeFacts, name: string): boolean {
  return ref.includes(name) || createOnly.includes(`/${name}`);
}

/** Whether a property identifies the resource itself rather than its parent. */
export function isOwnIdentifier(facts: TypeFacts, part: string): boolean {
  if (part === 'Name' || part === 'Id' || part === 'Identifier') return true;
  if (part === 'SetIdentifier') return false; // Distinguishes DNS records that share a name.
  if (facts.primaryIdentifier.length === 1 && facts.primaryIdentifier[0] === part) return true;
  const stem = part.replace(/(Name|Id|Identifier|Arn|ARN)$/, '');
  return stem !== part && getShortTypeName(facts).toLowerCase().endsWith(stem.toLowerCase());
}

/**
 * Returns the parents of an explicitly named resource, to keep its generated ARN unique. For
 * example, the target group of every RDS proxy is named `default`.
 */
export function getParentNames(facts: TypeFacts, desired: JsonObject): readonly string[] {
  const own = findNameProperty(facts);
  const isGenerated = facts.primaryIdentifier.every((part) => facts.readOnly.includes(part));
  if (own === undefined || desired[own] === undefined || !isGenerated) return [];
  return facts.createOnly
    .filter((pointer) => pointer !== `/${own}` && PARENT_PROPERTY.test(pointer))
    .map((pointer) => desired[pointer.slice(1)])
    .filter((value) => typeof value === 'string')
    .map(extractName);
}

/** Returns `Queue` for `AWS::SQS::Queue`. */
export function getShortTypeName({ typeName }: TypeFacts): string {
  return typeName.split('::').at(-1) ?? typeName;
}

export function getSchemaProperties({ schema }: TypeFacts): JsonObject {
  return isObject(schema['properties']) ? schema['properties'] : {};
}

/** Returns `ecs` for `AWS::ECS::Service`, as used in ARNs and hostnames. */
export function getServicePrefix({ typeName }: TypeFacts): string {
  return (typeName.split('::')[1] ?? typeName).toLowerCase();
}

/** Returns the schema at a dotted path. Undeclared values are strings. */
export function getAttributeSchema(facts: TypeFacts, path: string): JsonObject {
  const { definitions } = facts.schema;
  let schema: JsonObject = { properties: getSchemaProperties(facts) };
  for (const step of path.split('.')) {
    const { properties } = schema;
    const child = isObject(properties) ? properties[step] : undefined;
    if (!isObject(child)) return { type: 'string' };
    const reference = asString(child['$ref'])?.slice('#/definitions/'.length);
    const defined = isObject(definitions) && reference ? definitions[reference] : child;
    schema = isObject(defined) ? defined : child;
  }
  return schema;
}

export function toKebabCase(name: string): string {
  return name.replace(/([a-z0-9])([A-Z])/g, '$1-$2').toLowerCase();
}
