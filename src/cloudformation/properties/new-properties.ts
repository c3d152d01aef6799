import {
  getMember,
  isObject,
  type JsonValue,
  type Path,
  suggestName,
} from '../../base/common/index.ts';
import { readDataFile } from '../../base/data/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { findPropertySchemas } from './property-schemas.ts';

/** Keys of a resource that do not belong in its `Properties`. */
export const RESOURCE_ATTRIBUTES: ReadonlySet<string> = new Set([
  'Condition',
  'CreationPolicy',
  'DeletionPolicy',
  'DependsOn',
  'Metadata',
  'UpdatePolicy',
  'UpdateReplacePolicy',
]);
const TEMPLATE_KEYS: ReadonlySet<string> = new Set(['Properties', 'Ref', 'Type']);
const PROPERTY_NAME = /^[A-Z][A-Za-z0-9]+$/;

const namesByType = new WeakMap<TypeFacts, ReadonlySet<string>>();

/** The two ECS types whose properties are often written on the other. */
const COUNTERPARTS: { readonly [type: string]: string } = {
  'AWS::ECS::Service': 'AWS::ECS::TaskDefinition',
  'AWS::ECS::TaskDefinition': 'AWS::ECS::Service',
};

/**
 * Whether an unknown key may be a property that is newer than the schema. It is not if it is
 * misplaced, or a misspelled, shortened or other name of a property at its position.
 *
 * @param isSynthesized - Whether the CDK wrote the key. Its library can be newer than the schema
 */
export function isPossiblyNew(facts: TypeFacts, path: Path, isSynthesized: boolean): boolean {
  const key = String(path.at(-1));
  if (!isNewName(facts, key)) return false;
  const siblings = findPropertySchemas(facts, path.slice(0, -1)).flatMap(({ properties }) =>
    isObject(properties) ? Object.keys(properties) : [],
  );
  if (suggestName(key, siblings) || siblings.some((name) => name.includes(key))) return false;
  return isSynthesized || !(findOtherName(facts, key, siblings) ?? findOwningType(facts, path));
}

/** Finds the singular or the plural of a key. The ECS API also adds `Arn` to the names of references. */
export function findOtherName(
  { typeName }: TypeFacts,
  key: string,
  names: readonly string[],
): string | undefined {
  const toStem = (name: string): string =>
    name
      .replace(/ies(?![a-z])/g, 'y')
      .replace(/e?s(?![a-z])/g, '')
      .replace(typeName.startsWith('AWS::ECS::') ? /Arn$/ : /$^/, '');
  return names.find((name) => toStem(name) === toStem(key));
}

/** Returns the other ECS type, if a key of a service, a task definition or a container belongs to it. */
export function findOwningType({ typeName }: TypeFacts, path: Path): string | undefined {
  const other = COUNTERPARTS[typeName];
  const isContainer = path.length === 3 && path[0] === 'ContainerDefinitions';
  if (other === undefined || (path.length > 1 && !isContainer)) return undefined;
  const { types } = readDataFile<{ types: Record<string, object> }>('ecs-properties.json');
  const isOwned = Object.keys(types[other] ?? {}).some((dotted) => {
    const [first, second] = dotted.split('.');
    return path.at(-1) === first || (first === 'ContainerDefinitions' && path.at(-1) === second);
  });
  return isOwned ? other : undefined;
}

/** Whether only the other ECS type has a key. */
export function isForeignKey(facts: TypeFacts, path: Path): boolean {
  return isNewName(facts, String(path.at(-1))) && findOwningType(facts, path) !== undefined;
}

/** A quick test that spares most resources a second validation. */
export function containsNewName(facts: TypeFacts, value: JsonValue): boolean {
  if (Array.isArray(value)) return value.some((item) => containsNewName(facts, item));
  return (
    isObject(value) &&
    Object.entries(value).some(
      ([key, item]) => isNewName(facts, key) || containsNewName(facts, item),
    )
  );
}

function isNewName(facts: TypeFacts, key: string): boolean {
  if (facts.schemaDate === undefined) return false;
  const names = namesByType.get(facts) ?? collectPropertyNames(facts.schema);
  namesByType.set(facts, names);
  const isKnown = names.has(key) || RESOURCE_ATTRIBUTES.has(key) || TEMPLATE_KEYS.has(key);
  return !isKnown && PROPERTY_NAME.test(key);
}

/** Includes nested properties. */
function collectPropertyNames(schema: JsonValue, names = new Set<string>()): Set<string> {
  if (typeof schema !== 'object' || schema === null) return names;
  const own = getMember(schema, 'properties');
  if (isObject(own)) for (const name in own) names.add(name);
  for (const child of Object.values(schema)) collectPropertyNames(child, names);
  return names;
}
