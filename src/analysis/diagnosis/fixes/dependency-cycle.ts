import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type Path,
} from '../../../base/common/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import type { Registry, TypeFacts } from '../../../cloudformation/schemas/index.ts';

/**
 * Breaks a dependency cycle by giving one resource a custom name and using that name instead of
 * references to the resource (CloudFormation rule T31).
 * @param reason - CloudFormation's validation error. Other errors yield no fixes.
 * @param body - The template as written.
 */
export function suggestCycleFixes(
  reason: string,
  body: JsonValue,
  { facts }: Pick<Registry, 'facts'>,
): readonly FixCandidate[] {
  const listed = /^Circular dependency between resources: \[(.*)\]$/.exec(reason)?.[1]?.split(', ');
  const resources = isObject(body) ? body['Resources'] : undefined;
  if (listed === undefined || !isObject(resources)) return [];
  const names = Object.keys(resources).filter((name) => listed.includes(name));
  const found = names.flatMap((name) => {
    const resource = resources[name];
    if (!isObject(resource) || typeof resource['Type'] !== 'string') return [];
    const naming = findNameProperty(facts(resource['Type']));
    const properties = resource['Properties'] ?? {};
    if (naming === undefined || !isObject(properties)) return [];
    const { property, attribute } = naming;
    const path = ['Resources', name, 'Properties', property];
    const given = properties[property];
    const value = given ?? { 'Fn::Sub': generateName(name, resource['Type']) };
    const target = { name, attribute, value, arn: ARN_PREFIXES[resource['Type']] };
    const referring = names.flatMap((from) =>
      from === name ? [] : replaceReferences(target, resources[from], ['Resources', from]),
    );
    if (referring.length === 0) return [];
    const summary = `Set ${property} on ${name}, and use that name instead of referencing ${name}`;
    const edits = [...(given === undefined ? [{ path, value }] : []), ...referring];
    return [{ attribute, fix: { summary, edits } }];
  });
  // Naming a service is the last resort, because it prevents replacement (CloudFormation rule L33).
  return [false, true].flatMap((isFallback) =>
    found.flatMap(({ attribute, fix }) => ((attribute !== undefined) === isFallback ? [fix] : [])),
  );
}

/** Finds the property that determines the value of `Ref`, or else of the `Name` attribute. */
function findNameProperty(facts: TypeFacts | undefined): NameProperty | undefined {
  const [name, ...others] = facts?.ref ?? [];
  if (facts === undefined || name === undefined || others.length > 0) return undefined;
  const isWritable = (property: string) => !facts.readOnly.includes(property);
  if (name.endsWith('Name')) return isWritable(name) ? { property: name } : undefined;
  const candidate = `${facts.typeName.split('::').at(-1)}Name`; // For example, ServiceName.
  const isNamed = getAtPath(facts.schema, ['properties', candidate]) !== undefined;
  return isNamed && !isWritable('Name') ? { property: candidate, attribute: 'Name' } : undefined;
}

interface NameProperty {
  readonly property: string;
  /** Absent if `Ref` returns the name. */
  readonly attribute?: string;
}

const BUCKET = 'AWS::S3::Bucket';
const ARN_PREFIXES: { readonly [typeName: string]: string | undefined } = {
  [BUCKET]: `arn:\${AWS::Partition}:s3:::`,
  'AWS::Lambda::Function': `arn:\${AWS::Partition}:lambda:\${AWS::Region}:\${AWS::AccountId}:function:`,
};

/** Bucket names must be lowercase and unique across accounts. */
function generateName(name: string, type: string): string {
  return type === BUCKET
    ? `\${AWS::StackName}-${name.toLowerCase()}-\${AWS::AccountId}`
    : `\${AWS::StackName}-${name}`;
}

interface NamedResource {
  readonly name: string;
  readonly attribute: string | undefined;
  readonly value: JsonValue;
  readonly arn: string | undefined;
}

/** Replaces references to the target's name or ARN. Paths start at the template root. */
function replaceReferences(
  target: NamedResource,
  value: JsonValue | undefined,
  at: Path,
): FixCandidate['edits'] {
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => replaceReferences(target, item, [...at, index]));
  }
  if (!isObject(value)) return [];
  const replacement = replaceReference(target, value);
  if (replacement !== undefined) return [{ path: at, value: replacement }];
  const text = Array.isArray(value['Fn::Sub']) ? ['Fn::Sub', 0] : ['Fn::Sub'];
  const written = getAtPath(value, text);
  const renamed = typeof written === 'string' ? replaceInSub(target, written) : written;
  const edits = renamed === written ? [] : [{ path: [...at, ...text], value: renamed as string }];
  const members = Object.entries(value);
  return [
    ...edits,
    ...members.flatMap(([key, member]) => replaceReferences(target, member, [...at, key])),
  ];
}

function replaceReference({ name, attribute, value, arn }: NamedResource, use: JsonObject) {
  const isNamed =
    attribute === undefined
      ? use['Ref'] === name
      : jsonEquals(use['Fn::GetAtt'], [name, attribute]);
  if (isNamed) return value;
  const text = toSubString(value);
  return arn !== undefined && text !== undefined && jsonEquals(use['Fn::GetAtt'], [name, 'Arn'])
    ? { 'Fn::Sub': `${arn}${text}` }
    : undefined;
}

function replaceInSub({ name, attribute, value, arn }: NamedResource, written: string): string {
  const text = toSubString(value);
  if (text === undefined) return written;
  const named = attribute === undefined ? name : `${name}.${attribute}`;
  const changed = written.replaceAll(`\${${named}}`, text);
  return arn === undefined ? changed : changed.replaceAll(`\${${name}.Arn}`, `${arn}${text}`);
}

function toSubString(value: JsonValue): string | undefined {
  const text = isObject(value) ? value['Fn::Sub'] : value;
  return typeof text === 'string' ? text : undefined;
}
