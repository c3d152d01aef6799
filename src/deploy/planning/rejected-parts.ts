// Makes a rejected template deployable for diagnosis, by omitting the parts that have errors.

import {
  getAtPath,
  isObject,
  type JsonObject,
  type SourceSpan,
  toObject,
} from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Template } from '../../input/template/index.ts';

/** Stands for a resource whose type is unusable. It has every attribute. */
const UNKNOWN_RESOURCE = { Type: 'Custom::Unknown' };

/**
 * Omits the outputs, resource attributes and properties that contain the errors.
 *
 * @returns undefined if an error is elsewhere. The returned errors name their resources.
 */
export function omitRejectedParts(
  template: Template,
  errors: readonly Finding[],
): { readonly template: Template; readonly errors: readonly Finding[] } | undefined {
  const body: JsonObject = structuredClone(template.body);
  const named: Finding[] = [];
  for (const error of errors) {
    const [section, id, attribute, property] = error.where ? findPart(template, error.where) : [];
    if (id === undefined || (section !== 'Resources' && section !== 'Outputs')) return undefined;
    const members = toObject(body[section]);
    const resource = toObject(members[id]);
    if (section === 'Outputs') delete members[id];
    else if (attribute === undefined || attribute === 'Type') members[id] = { ...UNKNOWN_RESOURCE };
    else if (attribute !== 'Properties' || property === undefined) delete resource[attribute];
    else delete toObject(resource[attribute])[property];
    named.push(section === 'Resources' ? { ...error, logicalId: id } : error);
  }
  if (Object.keys(toObject(body['Outputs'])).length === 0) delete body['Outputs'];
  return { template: { ...template, body }, errors: named };
}

/** Returns the keys of the nested mappings that contain a position. */
function findPart(
  template: Template,
  at: SourceSpan,
  path: readonly string[] = [],
): readonly string[] {
  const node = getAtPath(template.body, path);
  if (!isObject(node) || at.file !== template.file) return path;
  const compare = (a: SourceSpan, b: SourceSpan): number => a.line - b.line || a.column - b.column;
  const [nearest] = Object.keys(node)
    .map((key) => ({ key, start: template.locate([...path, key]) }))
    .filter(({ start }) => compare(start, at) <= 0)
    .sort((a, b) => compare(b.start, a.start));
  return nearest === undefined ? path : findPart(template, at, [...path, nearest.key]);
}
