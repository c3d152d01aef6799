import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { TemplateErrors } from '../collect-errors.ts';
import { toTemplateError } from '../errors.ts';
import { parseIntrinsic, scalarToString } from '../intrinsics/functions.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { getSectionEntries, readEntries, type SectionEntry, validateEntryName } from './entries.ts';

/** Two levels of keys lead to a scalar or a list (CloudFormation rules T6, T25, T26). */
export function readMappings(
  template: Template,
  extended: boolean,
  errors: TemplateErrors,
): ReadonlyMap<string, JsonObject> {
  const members = getSectionEntries(template, 'Mappings');
  // AWS::LanguageExtensions allows arbitrary keys, because functions can compute them.
  const keys = extended ? { first: /./, second: /./ } : KEY_PATTERNS;
  return readEntries(members, errors, {
    read: (member) => readMapping(template, member, keys),
    fallback: () => ({}),
  });
}

const KEY_PATTERNS = { first: /^[a-zA-Z0-9.-]+$/, second: /^[a-zA-Z0-9]+$/ };

function readMapping(
  template: Template,
  member: SectionEntry,
  keys: typeof KEY_PATTERNS,
): JsonObject {
  validateEntryName(template, 'Mapping', member);
  const { name, value, at } = member;
  if (!isObject(value)) throw createNotMapError(template, name, at);
  for (const [key, attributes] of Object.entries(value)) {
    const childPath = descend(at, key);
    checkKey(template, key, keys.first, childPath);
    if (!isObject(attributes)) throw createNotMapError(template, key, childPath);
    for (const [attribute, item] of Object.entries(attributes)) {
      checkAttribute(template, item, descend(childPath, attribute));
      checkKey(template, attribute, keys.second, descend(childPath, attribute));
    }
  }
  return value;
}

function createNotMapError(template: Template, name: string, at: LinkedPath): Error {
  const message = `Template format error: Every Mappings member ${name} must be a map`;
  return toTemplateError(template, message, at, 'Use two levels of keys in a mapping.');
}

function checkAttribute(template: Template, item: JsonValue, at: LinkedPath): void {
  const isValid = Array.isArray(item) ? item.every(isLiteral) : scalarToString(item) !== undefined;
  if (!isValid) {
    const message = 'Template format error: Every Mappings attribute must be a String or a List.';
    const hint =
      'Mappings do not support functions, null or a third level of keys. Use a literal string or list.';
    throw toTemplateError(template, message, at, hint);
  }
}

function isLiteral(value: JsonValue): boolean {
  if (value === null || typeof value !== 'object') return value !== null;
  return parseIntrinsic(value) === undefined && Object.values(value).every(isLiteral);
}

function checkKey(template: Template, key: string, allowed: RegExp, at: LinkedPath): void {
  if (allowed.test(key)) return;
  const message = `Template format error: Mappings attribute name '${key}' must contain only alphanumeric characters.`;
  const hint = 'Use only letters and digits. Top-level keys may also contain periods and hyphens.';
  throw toTemplateError(template, message, at, hint);
}
