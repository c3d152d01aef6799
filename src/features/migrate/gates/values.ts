/** Compares attribute values in the form in which the AWS provider considers them equal. */
import {
  filterObjects,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { normalizeName } from '../dns/records.ts';
import { isNestedTooDeeply } from './nesting.ts';

/** The JSON text of each value that is set, by dotted attribute path. */
export type Leaves = ReadonlyMap<string, string>;

const ENVIRONMENT = /(^|\.)runtime_environment_(variables|secrets)(\.|$)/;

export function normalizeDnsName(name: JsonValue | undefined): string {
  return normalizeName(String(name));
}

const toSet = (value: JsonValue) => [value].flat().map(stringify).sort();
const toNameSet = (value: JsonValue) => [value].flat().map(normalizeDnsName).sort();

/** The attributes that are compared as a whole, by resource type and path. */
const NORMALIZERS: readonly (readonly [RegExp, (value: JsonValue) => JsonValue])[] = [
  [/^aws_route53_record\.(name|alias\.\d+\.name)$/, normalizeDnsName],
  [/^aws_route53_record\.records$|^\w+\.subject_alternative_names$/, toNameSet],
  [/^\w+\.(network_configuration\.0\.)?(subnets|security_groups)$/, toSet],
  [/^aws_security_group\.ingress$/, normalizeRules],
  [/^\w+\.assume_role_policy$/, (value) => normalizePolicy(parseJson(value))],
  [/^\w+\.container_definitions$/, (value) => normalizeContainers(parseJson(value))],
];

/**
 * Omits null and empty values, which the provider uses interchangeably. The keys of `values` can
 * be dotted paths.
 */
export function flatten(type: string, values: { readonly [path: string]: JsonValue }): Leaves {
  const leaves = new Map<string, string>();
  const queue = Object.entries(values);
  for (const [path, value] of queue) {
    if (isEmpty(value) && !(value === '' && ENVIRONMENT.test(path))) continue;
    const normalize = NORMALIZERS.find(([pattern]) => pattern.test(`${type}.${path}`))?.[1];
    if (normalize || typeof value !== 'object') {
      leaves.set(path, stringify(normalize ? normalize(value) : value));
    } else {
      for (const [key, item] of Object.entries(value ?? {})) queue.push([`${path}.${key}`, item]);
    }
  }
  return leaves;
}

/** Lists the paths that are `true` in the unknown or sensitive marks of a change. */
export function listMarks(marks: JsonValue): string[] {
  if (marks === true) return [''];
  const leaves = [...flatten('', isObject(marks) ? marks : {})];
  return leaves.flatMap(([path, value]) => (value === 'true' ? path : []));
}

/** Whether `path` is `parent` or a part of it. The empty path is the whole object. */
export function isWithin(path: string, parent: string): boolean {
  return parent === '' || path === parent || path.startsWith(`${parent}.`);
}

export function listDifferences(a: Leaves, b: Leaves): string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path));
}

/** Whether a message must not show the value. */
export function holdsEnvironment(path: string): boolean {
  return path === 'container_definitions' || ENVIRONMENT.test(path);
}

function isEmpty(value: JsonValue): boolean {
  return value === null || value === '' || (typeof value === 'object' && !Object.keys(value)[0]);
}

function stringify(value: JsonValue): string {
  return JSON.stringify(value, (_, item: JsonValue) =>
    isObject(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  );
}

/** JSON that is invalid or too deep stays text, which equals no expected document. */
function parseJson(value: JsonValue): JsonValue {
  try {
    return typeof value === 'string' && !isNestedTooDeeply(value) ? JSON.parse(value) : value;
  } catch (error) {
    if (error instanceof SyntaxError) return value;
    throw error;
  }
}

/** The rules of a security group are a set, and so are the peers of each. */
function normalizeRules(value: JsonValue): JsonValue {
  const rules = filterObjects(value).map(({ self, ...rule }) => ({ ...rule, self: self || null }));
  return toSet(rules.map((rule) => normalizePolicy(removeEmpty(rule))));
}

/** In a policy, every list is a set, and a single value equals a list of that value. */
function normalizePolicy(value: JsonValue): JsonValue {
  if (Array.isArray(value)) {
    const items = [...new Set(value.map((item) => stringify(normalizePolicy(item))))].sort();
    return parseJson(items.length === 1 ? String(items[0]) : `[${items}]`);
  }
  if (!isObject(value)) return typeof value === 'object' ? value : String(value);
  const members = Object.entries(value).filter(([key, item]) => key !== 'Sid' || item !== '');
  return Object.fromEntries(members.map(([key, item]) => [key, normalizePolicy(item)]));
}

/** Applies the defaults of ECS for the `awsvpc` network mode, and orders the named lists. */
function normalizeContainers(value: JsonValue): JsonValue {
  if (!Array.isArray(value) || !value.every(isObject)) return value;
  const containers = value.map(({ cpu, healthCheck, portMappings, ...container }) =>
    removeEmpty({
      ...container,
      cpu: cpu || null,
      essential: container['essential'] ?? true,
      environment: toSet(filterObjects(container['environment']).map(removeEmpty)),
      secrets: toSet(container['secrets'] ?? []),
      healthCheck: isObject(healthCheck)
        ? { interval: 30, retries: 3, timeout: 5, ...healthCheck }
        : null,
      portMappings: filterObjects(portMappings).map((mapping) => ({
        ...mapping,
        protocol: mapping['protocol'] || 'tcp',
        hostPort: mapping['hostPort'] || (mapping['containerPort'] ?? null),
      })),
    }),
  );
  return toSet(containers);
}

function removeEmpty(object: JsonObject): JsonObject {
  const members = Object.entries(object).map(
    ([key, value]) => [key, isObject(value) ? removeEmpty(value) : value] as const,
  );
  return Object.fromEntries(members.filter(([, value]) => !isEmpty(value)));
}
