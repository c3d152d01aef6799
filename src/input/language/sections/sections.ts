import {
  findDeep,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  toPointer,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { type TemplateErrors, tryOrCollect } from '../collect-errors.ts';
import { didYouMean, toErrorAtSpan, toTemplateError } from '../errors.ts';
import { scalarToString } from '../intrinsics/functions.ts';
import { descend } from '../linked-path.ts';
import { type ParameterDeclaration, readParameters } from '../parameters/declarations.ts';
import { getSectionEntries, requireObjectEntry } from './entries.ts';
import { declaresBlueGreen, listBlueGreenHooks } from './hooks.ts';
import { readMappings } from './mappings.ts';
import { type OutputDeclaration, readDescription, readOutputs } from './outputs.ts';
import { type ResourceDeclaration, readResources } from './resources.ts';

/** Structurally valid sections whose functions are not yet validated or evaluated. */
export interface TemplateSections {
  readonly description?: string;
  readonly parameters: ReadonlyMap<string, ParameterDeclaration>;
  readonly mappings: ReadonlyMap<string, JsonObject>;
  readonly rules: ReadonlyMap<string, JsonObject>;
  readonly conditions: ReadonlyMap<string, JsonValue>;
  readonly resources: ReadonlyMap<string, ResourceDeclaration>;
  readonly outputs: ReadonlyMap<string, OutputDeclaration>;
}

export const TOP_LEVEL: ReadonlySet<string> = new Set([
  'AWSTemplateFormatVersion',
  'Conditions',
  'Description',
  'Mappings',
  'Metadata',
  'Outputs',
  'Parameters',
  'Resources',
  'Rules',
  'Transform',
]);

/**
 * Splits a template into sections, adding invalid declarations to `errors` (CloudFormation rules T1
 * to T26, T33).
 *
 * @param extended - whether AWS::LanguageExtensions, which relaxes mapping keys, was applied
 * @throws UserError (ValidationError) if an entire section is invalid
 */
export function readSections(
  source: Template,
  extended: boolean,
  errors: TemplateErrors,
): TemplateSections {
  tryOrCollect(errors, () => checkTopLevel(source));
  tryOrCollect(errors, () => checkVersion(source));
  tryOrCollect(errors, () => checkSizes(source));
  const template = reportNulls(source, errors);
  const description = readDescription(template, template.body, undefined);
  const sections: TemplateSections = {
    ...(description === undefined ? {} : { description }),
    parameters: readParameters(template, errors),
    mappings: readMappings(template, extended, errors),
    rules: readRules(template, errors),
    conditions: readConditions(template),
    resources: readResources(template, errors),
    outputs: readOutputs(template, errors),
  };
  tryOrCollect(errors, () => checkUnique(template, sections));
  return sections;
}

function checkTopLevel(template: Template): void {
  // AWS accepts a blue/green hook even without its transform.
  const { body } = template;
  const hasHooks = listBlueGreenHooks(body).length > 0 || declaresBlueGreen(body);
  const unknown = Object.keys(body).filter(
    (key) => !TOP_LEVEL.has(key) && !(key === 'Hooks' && hasHooks),
  );
  const [first] = unknown;
  if (first === undefined) return;
  const message = `Invalid template property or properties [${unknown.join(', ')}]`;
  const fallback = `Valid sections are ${[...TOP_LEVEL].join(', ')}.`;
  throw toTemplateError(
    template,
    message,
    descend(undefined, first),
    didYouMean(first, TOP_LEVEL, fallback),
  );
}

function checkVersion(template: Template): void {
  const version = template.body['AWSTemplateFormatVersion'];
  if (version === undefined || version === '2010-09-09' || version === null) return;
  const message = `Template format error: ${scalarToString(version) ?? JSON.stringify(version)} is not a supported value forAWSTemplateFormatVersion.`;
  const at = descend(undefined, 'AWSTemplateFormatVersion');
  throw toTemplateError(template, message, at, 'Use 2010-09-09, the only valid version.');
}

/**
 * Null is only valid as the argument of `Fn::GetAZs`, where it means the stack's region
 * (CloudFormation rules T24, F21).
 *
 * @returns the template with empty strings for nulls, so that validation can continue
 */
function reportNulls(template: Template, errors: TemplateErrors): Template {
  const nulls = findDeep(template.body, (value) => value === null).filter(
    ({ path }) => path.at(-1) !== 'Fn::GetAZs',
  );
  if (nulls.length === 0) return template;
  for (const { path } of nulls) {
    const message = `[${toPointer(toReportedPath(path))}] 'null' values are not allowed in templates`;
    const hint =
      path.length === 3 && path[2] === 'Properties'
        ? 'Properties is empty. Indent the properties under it, or remove it.'
        : 'Provide a value or remove the entry.';
    errors.push(toErrorAtSpan(template.locate(path), message, hint));
  }
  return { ...template, body: replaceNulls(template.body) };
}

function replaceNulls(value: JsonObject): JsonObject;
function replaceNulls(value: JsonValue): JsonValue;
function replaceNulls(value: JsonValue): JsonValue {
  if (value === null) return '';
  if (Array.isArray(value)) return value.map((item) => replaceNulls(item));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, replaceNulls(member)]),
  );
}

/** CloudFormation reports paths under `Properties` as if they were under `Type`. */
function toReportedPath([section, name, key, ...rest]: Path): Path {
  const path = [section, name, key].flatMap((step) => step ?? []);
  const isProperty = section === 'Resources' && key === 'Properties' && rest.length > 0;
  return isProperty ? ['Resources', name ?? '', 'Type', ...rest] : [...path, ...rest];
}

/** Maximum entries per section (CloudFormation rule T4). */
const SECTION_LIMITS = { Resources: 500, Outputs: 200, Parameters: 200, Mappings: 200 } as const;

/** The sections whose limit has a message of another form. */
const COUNT_SUBJECTS: Record<string, string> = { Parameters: 'Parameter', Outputs: 'Outputs' };

/** Limits apply to the template after transforms (CloudFormation rules T33, F40). */
function checkSizes(template: Template): void {
  for (const [name, limit] of Object.entries(SECTION_LIMITS)) {
    const section = template.body[name];
    const count = isObject(section) ? Object.keys(section).length : 0;
    if (count <= limit) continue;
    const counted = COUNT_SUBJECTS[name];
    const message = counted
      ? `Template format error: ${counted} count ${count} is greater than max allowed ${limit}`
      : `Template format error: Number of ${name.toLowerCase()}, ${count}, is greater than maximum allowed, ${limit}`;
    const hint = 'Split the template into multiple stacks.';
    throw toTemplateError(template, message, descend(undefined, name), hint);
  }
  checkAttributes(template);
}

/** The limit per mapping key (CloudFormation rule T4). AWS's error message is unverified. */
const MAX_MAPPING_ATTRIBUTES = 200;

function checkAttributes(template: Template): void {
  for (const { name, value, at } of getSectionEntries(template, 'Mappings')) {
    for (const [key, attributes] of Object.entries(isObject(value) ? value : {})) {
      const count = isObject(attributes) ? Object.keys(attributes).length : 0;
      if (count <= MAX_MAPPING_ATTRIBUTES) continue;
      const message = `Template format error: Number of attributes of ${key} in mapping ${name}, ${count}, is greater than maximum allowed, ${MAX_MAPPING_ATTRIBUTES}`;
      const hint = 'Split the attributes across multiple keys or mappings.';
      throw toTemplateError(template, message, descend(at, key), hint);
    }
  }
}

function readRules(template: Template, errors: TemplateErrors): ReadonlyMap<string, JsonObject> {
  const members = getSectionEntries(template, 'Rules');
  const entries = members.map((member) => {
    const rule = tryOrCollect(errors, () => requireObjectEntry(template, 'Rules', member));
    return [member.name, rule] as const;
  });
  return new Map(entries.flatMap(([name, rule]) => (rule === undefined ? [] : [[name, rule]])));
}

/** Unlike a logical ID, a condition name can have any character (CloudFormation rule T5). */
function readConditions(template: Template): ReadonlyMap<string, JsonValue> {
  return new Map(getSectionEntries(template, 'Conditions').map(({ name, value }) => [name, value]));
}

/** Parameters and resources share one namespace (CloudFormation rule T5). */
function checkUnique(template: Template, { parameters, resources }: TemplateSections): void {
  for (const [name, { at }] of resources) {
    if (!parameters.has(name)) continue;
    const message = `Template format error: The logical ID ${name} is used by a parameter and by a resource`;
    throw toTemplateError(template, message, at, 'Rename the parameter or the resource.');
  }
}
