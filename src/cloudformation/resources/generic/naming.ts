import {
  ALPHANUMERIC,
  type Environment,
  isObject,
  type JsonObject,
  type JsonValue,
  nextString,
  nextUuid,
  type RandomState,
} from '../../../base/common/index.ts';
import type { TypeFacts } from '../../schemas/index.ts';
import { getResourceDefinition } from '../registry.ts';
import { findDeployedName } from './deployed-ids.ts';
import { generatePhysicalName, type NamedResource } from './physical-name.ts';
import { randomHexId } from './random-values.ts';
import {
  findNameProperty,
  getSchemaProperties,
  getServicePrefix,
  getShortTypeName,
  toKebabCase,
} from './schema.ts';

interface NameRequest extends NamedResource {
  readonly desired: JsonObject;
}

const SUFFIX_LENGTH = 12;
const LENGTH_MAX_DEFAULT = 255;
const LENGTH_MIN = 20; // Fits the suffix and a recognizable prefix.

/** Generates the ID that the service would assign to a new resource. */
export function generateId(facts: TypeFacts, random: RandomState, env: Environment): string {
  const generate = getResourceDefinition(facts.typeName).generateId;
  if (generate !== undefined) return generate(random, env);
  const prefix = getIdPrefix(facts);
  return prefix === undefined ? nextUuid(random) : randomHexId(prefix, random);
}

/** Returns `vpc` for IDs such as `vpc-0a1b…`, or undefined if the type uses another format. */
export function getIdPrefix(facts: TypeFacts): string | undefined {
  const fallback =
    getServicePrefix(facts) === 'ec2' ? toKebabCase(getShortTypeName(facts)) : undefined;
  return getResourceDefinition(facts.typeName).idPrefix ?? fallback;
}

/**
 * Returns the name that the properties set, or generates one such as `demo-Svc-JrwYBzxovGfr`
 * (CloudFormation rules I2, I3).
 */
export function resolveResourceName(
  facts: TypeFacts,
  request: NameRequest,
  random: RandomState,
): string {
  const property = findNameProperty(facts);
  const fixed = property === undefined ? undefined : request.desired[property];
  if (typeof fixed === 'string') return fixed;
  const { stackName, logicalId, desired, deployedId } = request;
  const deployed = getIdPrefix(facts) === undefined ? findDeployedName(deployedId) : undefined;
  if (deployed !== undefined) return deployed;
  const { namePrefix, maxNameLength, lowercaseName } = getResourceDefinition(facts.typeName);
  if (namePrefix !== undefined) {
    return `${namePrefix}${logicalId}-${nextString(random, SUFFIX_LENGTH, ALPHANUMERIC)}`;
  }
  const schema = property === undefined ? undefined : getSchemaProperties(facts)[property];
  const ending = desired['FifoQueue'] === true || desired['FifoTopic'] === true ? '.fifo' : '';
  const lengthMax = (maxNameLength ?? getLengthLimit(schema)) - ending.length;
  const name = generatePhysicalName({ stackName, logicalId }, random, lengthMax);
  return fitNameToPattern(lowercaseName ? name.toLowerCase() : name, schema) + ending;
}

function getLengthLimit(schema: JsonValue | undefined): number {
  const limit = isObject(schema) ? schema['maxLength'] : undefined;
  return typeof limit === 'number' ? Math.max(limit, LENGTH_MIN) : LENGTH_MAX_DEFAULT;
}

/** Returns the first spelling of the name that matches the property's pattern. */
function fitNameToPattern(name: string, schema: JsonValue | undefined): string {
  const pattern = isObject(schema) ? schema['pattern'] : undefined;
  if (typeof pattern !== 'string') return name;
  const spellings = [name, name.toLowerCase(), name.replaceAll('-', '_'), name.replaceAll('-', '')];
  return spellings.find((spelling) => new RegExp(pattern, 'u').test(spelling)) ?? name;
}
