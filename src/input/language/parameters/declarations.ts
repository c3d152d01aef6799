import {
  getMember,
  type Hint,
  type JsonObject,
  type JsonValue,
  type UserError,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { TemplateErrors } from '../collect-errors.ts';
import { didYouMean, toErrorAtSpan } from '../errors.ts';
import { scalarToString } from '../intrinsics/functions.ts';
import { descend, flattenPath, type LinkedPath } from '../linked-path.ts';
import {
  getSectionEntries,
  readEntries,
  requireObjectEntry,
  type SectionEntry,
  validateEntryKeys,
  validateEntryName,
} from '../sections/entries.ts';
import { readDescription } from '../sections/outputs.ts';
import { type ParameterKind, parseParameterType, STRING_KIND } from './types.ts';

/** A parameter declaration, with values normalized to strings and bounds to numbers. */
export interface ParameterDeclaration {
  readonly name: string;
  readonly at: LinkedPath;
  readonly type: string;
  readonly kind: ParameterKind;
  readonly defaultValue?: string;
  readonly noEcho: boolean;
  readonly allowedValues?: readonly string[];
  readonly allowedPattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minValue?: number;
  readonly maxValue?: number;
  readonly description?: string;
  readonly constraintDescription?: string;
}

const MAX_DESCRIPTION_BYTES = 4_000;
const COMMON_TYPES = ['String', 'Number', 'CommaDelimitedList', 'List<Number>'];

export const PARAMETER_KEYS: ReadonlySet<string> = new Set([
  'AllowedPattern',
  'AllowedValues',
  'ConstraintDescription',
  'Default',
  'Description',
  'MaxLength',
  'MaxValue',
  'MinLength',
  'MinValue',
  'NoEcho',
  'Type',
]);

export function readParameters(
  template: Template,
  errors: TemplateErrors,
): ReadonlyMap<string, ParameterDeclaration> {
  const members = getSectionEntries(template, 'Parameters');
  return readEntries(members, errors, {
    read: (member) => readParameter(template, member),
    fallback: ({ name, at }) => ({
      name,
      at,
      type: 'String',
      kind: STRING_KIND,
      noEcho: false,
      defaultValue: '',
    }),
  });
}

function readParameter(template: Template, member: SectionEntry): ParameterDeclaration {
  validateEntryName(template, 'Parameter', member);
  const value = requireObjectEntry(template, 'Parameters', member);
  const { at, name } = member;
  validateEntryKeys(template, 'parameter', { value, at }, PARAMETER_KEYS);
  const { type, kind } = readType(template, value, at);
  const defaultValue = readString(template, value, 'Default', at);
  checkDefault(template, name, defaultValue, at);
  readDescription(template, value, at, MAX_DESCRIPTION_BYTES);
  const allowedPattern = readString(template, value, 'AllowedPattern', at);
  const description = getMember(value, 'Description');
  const constraintDescription = readString(template, value, 'ConstraintDescription', at);
  return {
    name,
    at,
    type,
    kind,
    noEcho: scalarToString(value['NoEcho'] ?? false)?.toLowerCase() === 'true',
    ...(defaultValue === undefined ? {} : { defaultValue }),
    ...(allowedPattern === undefined ? {} : { allowedPattern }),
    ...(typeof description === 'string' && { description }),
    ...(constraintDescription === undefined ? {} : { constraintDescription }),
    ...readAllowedValues(template, value, at),
    ...readBound(template, value, 'MinLength', at),
    ...readBound(template, value, 'MaxLength', at),
    ...readBound(template, value, 'MinValue', at),
    ...readBound(template, value, 'MaxValue', at),
  };
}

function readType(
  template: Template,
  value: JsonObject,
  at: LinkedPath,
): { readonly type: string; readonly kind: ParameterKind } {
  const type = value['Type'];
  if (typeof type !== 'string') {
    const message = 'Template format error: Every Parameters object must contain a Type member.';
    throw toDeclarationError(template, message, at, 'Add a Type, such as String.');
  }
  const kind = parseParameterType(type);
  if (kind !== undefined) return { type, kind };
  const message = `Template format error: Unrecognized parameter type: ${type}`;
  const hint = didYouMean(type, COMMON_TYPES, 'Use one of the documented parameter types.');
  throw toDeclarationError(template, message, descend(at, 'Type'), hint);
}

function readString(
  template: Template,
  value: JsonObject,
  key: string,
  at: LinkedPath,
): string | undefined {
  const declared = value[key];
  if (declared === undefined) return undefined;
  const found = scalarToString(declared);
  if (found !== undefined) return found;
  const message = `Template format error: Every ${key} member must be a string.`;
  const hint = 'Specify a string. For a list, separate the items with commas.';
  throw toDeclarationError(template, message, descend(at, key), hint);
}

function readAllowedValues(
  template: Template,
  value: JsonObject,
  at: LinkedPath,
): { readonly allowedValues?: readonly string[] } {
  const declared = value['AllowedValues'];
  if (declared === undefined) return {};
  const strings = Array.isArray(declared)
    ? declared.map((item: JsonValue) => scalarToString(item))
    : [];
  const found = strings.filter((item) => item !== undefined);
  if (Array.isArray(declared) && found.length === declared.length) return { allowedValues: found };
  const message = 'Template format error: Every AllowedValues member must be a list of strings.';
  throw toDeclarationError(
    template,
    message,
    descend(at, 'AllowedValues'),
    'Specify a list of strings.',
  );
}

const BOUNDS = {
  MinLength: 'minLength',
  MaxLength: 'maxLength',
  MinValue: 'minValue',
  MaxValue: 'maxValue',
} as const;
type BoundKey = keyof typeof BOUNDS;

function readBound(
  template: Template,
  value: JsonObject,
  key: BoundKey,
  at: LinkedPath,
): { readonly [Name in (typeof BOUNDS)[BoundKey]]?: number } {
  const declared = value[key];
  if (declared === undefined) return {};
  const number = Number(scalarToString(declared)?.trim() || Number.NaN);
  if (Number.isFinite(number)) return { [BOUNDS[key]]: number };
  const message = `Template format error: Every ${key} member must be a number.`;
  throw toDeclarationError(template, message, descend(at, key), 'Specify a number.');
}

/** An SSM reference in a default must specify a version (CloudFormation rule P18). */
function checkDefault(
  template: Template,
  name: string,
  defaultValue: string | undefined,
  at: LinkedPath,
): void {
  if (defaultValue === undefined || !/\{\{resolve:ssm:[^:}]+\}\}/.test(defaultValue)) return;
  const message = `Template error: parameter ${name} should not contain ssm versionless resolver`;
  const hint = 'Add a version, as in {{resolve:ssm:name:1}}.';
  throw toDeclarationError(template, message, descend(at, 'Default'), hint);
}

/** No value corrects a declaration, so the error names no input. */
function toDeclarationError(
  template: Template,
  message: string,
  at: LinkedPath,
  hint: Hint,
): UserError {
  return toErrorAtSpan(template.locate(flattenPath(at)), message, hint);
}
