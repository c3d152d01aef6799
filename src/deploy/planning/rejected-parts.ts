// Makes a rejected template deployable for diagnosis, by omitting the parts that have errors.

import {
  getAtPath,
  isObject,
  type JsonObject,
  type SourceSpan,
  suggestName,
  toObject,
} from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { reuseWork } from '../../base/host/index.ts';
import {
  isCustomType,
  PARAMETER_KEYS,
  RESOURCE_KEYS,
  TOP_LEVEL,
} from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';
import type { RejectedPart } from '../../runtime/world/index.ts';
import { getRegistry } from '../workspace/transaction.ts';

/** Stands for a resource whose type is unusable. It has every attribute. */
const UNKNOWN_RESOURCE = { Type: 'Custom::Unknown' };
/** The sections whose members a template can do without. */
const OMISSIBLE = ['Resources', 'Outputs'];

type Position = Pick<SourceSpan, 'file' | 'line' | 'column'>;

/** Whether the rest of a template can be deployed despite an error at this position. */
export function canOmitPart(template: Template, at: Position): boolean {
  const path = findPart(template, at);
  const [section = '', id] = path;
  return (
    (id !== undefined && OMISSIBLE.includes(section)) ||
    repairPart(structuredClone(template.body), path)
  );
}

/**
 * Omits the unknown keys, outputs, resource attributes and properties that contain the errors.
 *
 * @returns undefined if an error is elsewhere. The returned errors name their resources.
 */
export function omitRejectedParts(
  template: Template,
  errors: readonly Finding[],
): { readonly template: Template; readonly errors: readonly RejectedPart[] } | undefined {
  const body: JsonObject = structuredClone(template.body);
  const named: RejectedPart[] = [];
  for (const error of errors) {
    const path = error.where ? findPart(template, error.where) : [];
    if (repairPart(body, path)) {
      named.push({ ...error, isRepaired: true });
      continue;
    }
    const [section, id, attribute, property] = path;
    if (section === undefined || id === undefined || !OMISSIBLE.includes(section)) return undefined;
    const members = toObject(body[section]);
    const resource = toObject(members[id]);
    if (section === 'Outputs') delete members[id];
    else if (attribute === undefined || attribute === 'Type') members[id] = { ...UNKNOWN_RESOURCE };
    else if (attribute !== 'Properties' || property === undefined) delete resource[attribute];
    else delete toObject(resource[attribute])[property];
    named.push(section === 'Resources' ? { ...error, logicalId: id } : error);
  }
  if (Object.keys(toObject(body['Outputs'])).length === 0) delete body['Outputs'];
  // Later work is reused only for the same template object.
  const rest = reuseWork(
    `accepted parts ${JSON.stringify(body)}`,
    () => ({ ...template, body }),
    template,
  );
  return { template: rest, errors: named };
}

/** Removes an error if that loses nothing that the template deploys, and returns whether it did. */
function repairPart(body: JsonObject, [section, id = '', key = '']: readonly string[]): boolean {
  if (section === undefined) return false;
  if (section === 'AWSTemplateFormatVersion' || section === 'Description')
    return delete body[section];
  if (!TOP_LEVEL.has(section)) return repairKeys(body, section, TOP_LEVEL);
  const entry = toObject(toObject(body[section])[id]);
  if (section === 'Parameters' && key === 'Type') {
    const type = String(entry[key]);
    const value = type.includes('List') ? 'CommaDelimitedList' : 'String';
    entry[key] = type.includes('SSM') ? `AWS::SSM::Parameter::Value<${value}>` : value;
    return entry[key] !== type;
  }
  if (section === 'Parameters')
    return key === 'Description' ? delete entry[key] : repairKeys(entry, key, PARAMETER_KEYS);
  const facts = section === 'Resources' && getRegistry().facts(String(entry['Type']));
  const properties = facts ? Object.keys(toObject(facts.schema['properties'])) : [];
  if (properties.length === 0 || isCustomType(String(entry['Type']))) return false;
  return repairKeys(entry, key, RESOURCE_KEYS, properties);
}

/**
 * Renames misspelled keys and omits other unknown ones, unless one could be wrongly indented content.
 *
 * @param inner - The keys that belong one level deeper
 */
function repairKeys(
  mapping: JsonObject,
  rejected: string,
  known: ReadonlySet<string>,
  inner: readonly string[] = [],
): boolean {
  const unknown = Object.entries(mapping)
    .filter(([key]) => !known.has(key))
    .map(([key, value]) => ({ key, value, meant: suggestName(key, [...known]) }));
  const isSafe = unknown.every(({ key, value, meant }) => {
    if (inner.includes(key) || suggestName(key, inner) !== undefined) return false;
    return meant === undefined ? typeof value !== 'object' : !(meant in mapping);
  });
  if (!isSafe || !unknown.some(({ key }) => key === rejected)) return false;
  for (const { key, value, meant } of unknown) {
    delete mapping[key];
    if (meant !== undefined) mapping[meant] = value;
  }
  return true;
}

/** Returns the keys of the nested mappings that contain a position. */
function findPart(
  template: Template,
  at: Position,
  path: readonly string[] = [],
): readonly string[] {
  const node = getAtPath(template.body, path);
  if (!isObject(node) || at.file !== template.file) return path;
  const compare = (a: Position, b: Position): number => a.line - b.line || a.column - b.column;
  const [nearest] = Object.keys(node)
    .map((key) => ({ key, start: template.locate([...path, key]) }))
    .filter(({ start }) => compare(start, at) <= 0)
    .sort((a, b) => compare(b.start, a.start));
  return nearest === undefined ? path : findPart(template, at, [...path, nearest.key]);
}
