import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { TemplateErrors } from '../collect-errors.ts';
import { toTemplateError } from '../errors.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import {
  createNotObjectError,
  getSectionEntries,
  readEntries,
  requireObjectEntry,
  type SectionEntry,
  validateEntryKeys,
  validateEntryName,
} from './entries.ts';
import { type DeclaredPolicies, readPolicies } from './policies.ts';

export interface ResourceDeclaration {
  readonly logicalId: string;
  readonly at: LinkedPath;
  readonly type: string;
  readonly properties: JsonObject;
  readonly dependsOn: readonly { readonly name: string; readonly at: LinkedPath }[];
  readonly condition?: string;
  readonly policies: DeclaredPolicies;
  readonly attributes: { readonly [Name in AttributeName]?: JsonValue };
}

export type AttributeName = 'Metadata' | 'CreationPolicy' | 'UpdatePolicy';
const ATTRIBUTES: readonly AttributeName[] = ['Metadata', 'CreationPolicy', 'UpdatePolicy'];

export const RESOURCE_KEYS: ReadonlySet<string> = new Set([
  ...ATTRIBUTES,
  'Condition',
  'DeletionPolicy',
  'DependsOn',
  'Description',
  'Properties',
  'Type',
  'UpdateReplacePolicy',
]);
const CUSTOM_KEYS: ReadonlySet<string> = new Set([...RESOURCE_KEYS, 'Version']);

export function isCustomType(type: string): boolean {
  return type.startsWith('Custom::') || type === 'AWS::CloudFormation::CustomResource';
}

export function isModuleType(type: string): boolean {
  return type.endsWith('::MODULE');
}

/** Returns the declarations by logical ID (CloudFormation rules T7, T17 to T21). */
export function readResources(
  template: Template,
  errors: TemplateErrors,
): ReadonlyMap<string, ResourceDeclaration> {
  const members = getSectionEntries(template, 'Resources');
  if (members.length === 0) {
    const message = 'Template format error: At least one Resources member must be defined.';
    errors.push(
      toTemplateError(
        template,
        message,
        descend(undefined, 'Resources'),
        'Declare at least one resource.',
      ),
    );
  }
  return readEntries(members, errors, {
    read: (member) => readResource(template, member),
    fallback: createFallbackResource,
  });
}

/** Preserves the properties of an invalid resource, so that their errors are also reported. */
function createFallbackResource({ name, value, at }: SectionEntry): ResourceDeclaration {
  const properties = isObject(value) ? value['Properties'] : undefined;
  return {
    logicalId: name,
    at,
    type: 'Custom::Unreadable',
    dependsOn: [],
    attributes: {},
    properties: isObject(properties) ? properties : {},
    policies: {},
  };
}

function readResource(template: Template, member: SectionEntry): ResourceDeclaration {
  validateEntryName(template, 'Resource', member);
  const value = requireObjectEntry(template, 'Resources', member);
  const { at, name } = member;
  const type = readType(template, value, member);
  validateEntryKeys(
    template,
    'resource',
    { value, at },
    isCustomType(type) ? CUSTOM_KEYS : RESOURCE_KEYS,
  );
  const properties = value['Properties'] ?? {};
  if (!isObject(properties))
    throw createNotObjectError(template, 'Properties', descend(at, 'Properties'));
  const condition = readCondition(template, value, at);
  return {
    logicalId: name,
    at,
    type,
    properties,
    dependsOn: readDependsOn(template, value['DependsOn'], descend(at, 'DependsOn')),
    ...(condition === undefined ? {} : { condition }),
    policies: readPolicies(value, { template, logicalId: name, at }),
    attributes: Object.fromEntries(
      ATTRIBUTES.flatMap((key) => (value[key] === undefined ? [] : [[key, value[key]]])),
    ),
  };
}

function readType(template: Template, value: JsonObject, { name, at }: SectionEntry): string {
  const type = value['Type'];
  if (typeof type === 'string' && type !== '') return type;
  const message = `Template format error: [/Resources/${name}] Every Resources object must contain a Type member.`;
  throw toTemplateError(template, message, at, 'Add a Type, such as AWS::ECS::Service.');
}

/** The Condition of a resource or output must be a literal name. */
export function readCondition(
  template: Template,
  value: JsonObject,
  at: LinkedPath,
): string | undefined {
  const condition = value['Condition'];
  if (condition === undefined || typeof condition === 'string') return condition;
  const message = 'Template format error: Every Condition member must be a string.';
  throw toTemplateError(
    template,
    message,
    descend(at, 'Condition'),
    'Specify the name of a condition.',
  );
}

function readDependsOn(
  template: Template,
  value: JsonValue | undefined,
  at: LinkedPath,
): ResourceDeclaration['dependsOn'] {
  if (value === undefined) return [];
  const items = Array.isArray(value) ? value : [value];
  return items.map((item, index) => {
    const childPath = Array.isArray(value) ? descend(at, index) : at;
    if (typeof item === 'string') return { name: item, at: childPath };
    const message = 'Template format error: Every DependsOn value must be a string.';
    throw toTemplateError(template, message, childPath, 'Specify the logical ID of a resource.');
  });
}
