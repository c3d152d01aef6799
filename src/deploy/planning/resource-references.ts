/** Finds the resources of other stacks that a stack refers to by name, ARN or ID. */
import { isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';

interface Resource {
  readonly type: string;
  readonly properties: JsonObject;
  readonly physicalId?: string | null;
}

/** The name of a resource, with its type in lowercase: `ecs` and `cluster`. */
export interface ResourceName {
  readonly name: string;
  readonly service: string;
  readonly kind: string;
}

/** A value that identifies a resource. `service` and `kind` are as much as its context reveals. */
export type ResourceReference = Pick<ResourceName, 'name'> & Partial<ResourceName>;

const GENERATED_ID = /^[a-z]+-[0-9a-f]{8,}$|^arn:/;
const ARN = /arn:[\w-]+:([\w-]+):[\w-]*:\d*:([\w./:+=@-]+)/g;
const SERVICES_WITHOUT_KIND: ReadonlySet<string> = new Set(['s3', 'sns', 'sqs']);

/** Forms of text that contain a name, and the kind of resource that has it. */
const EMBEDDED_NAMES: readonly (readonly [pattern: RegExp, kind: string])[] = [
  [/\{\{resolve:ssm(?:-secure)?:([^:}]+)/g, 'parameter'],
  [/\{\{resolve:secretsmanager:([^:}]+)/g, 'secret'],
  [/\.dkr\.ecr\.[^/]+\/([\w./-]+)/g, 'repository'],
  [/ECS_CLUSTER=["']?([\w-]+)/g, 'cluster'],
  [/s3:\/\/([\w.-]+)/g, 'bucket'],
  [/(?:^|\/\/|@)([\w-]+(?:\.[\w-]+)+)/g, 'recordset'],
];

/** Properties whose own name does not say what they refer to. */
const PROPERTY_KINDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['awslogs-group', ['loggroup']],
  ['log_group_name', ['loggroup']],
  ['ValueFrom', ['parameter', 'secret']],
  ['CredentialsParameter', ['secret']],
]);

export function listResourceNames(resource: Resource, registry: Registry): readonly ResourceName[] {
  const [, service = '', kind = ''] = resource.type.toLowerCase().split('::');
  return [
    ...listNameKeys(resource, registry).map((key) => resource.properties[key]),
    resource.physicalId,
  ]
    .filter((name) => typeof name === 'string')
    .map((name) => ({ name: normalizeName(name), service, kind }));
}

function listNameKeys({ type }: Resource, registry: Registry): readonly string[] {
  const identifier = registry.facts(type)?.primaryIdentifier ?? [];
  // The parts of a compound identifier are the names of other resources, or constants.
  const own =
    identifier.length === 1 ? identifier.filter((key) => /(Name|Id|Identifier)$/.test(key)) : [];
  return ['Name', 'Family', `${type.split('::').at(-1)}Name`, ...own];
}

export function listResourceReferences(
  resource: Resource,
  registry: Registry,
): readonly ResourceReference[] {
  const naming = listNameKeys(resource, registry);
  return Object.entries(resource.properties).flatMap(([key, value]) =>
    naming.includes(key) && typeof value === 'string'
      ? parseEmbeddedNames(value).filter(({ kind }) => kind !== 'recordset')
      : collectReferences(value, key),
  );
}

export function toParameterReference(name: string): ResourceReference {
  return { name: normalizeName(name), service: 'ssm', kind: 'parameter' };
}

/** Equal text is not enough: the reference must also be to this type of resource. */
export function refersTo(
  reference: ResourceReference,
  { name, service, kind }: ResourceName,
): boolean {
  if (reference.name !== name) return false;
  if (GENERATED_ID.test(name)) return true;
  if (reference.service !== undefined)
    return service.startsWith(reference.service) && kind.includes(reference.kind ?? '');
  return (
    reference.kind !== undefined && (reference.kind.endsWith(kind) || kind.endsWith(reference.kind))
  );
}

function collectReferences(value: JsonValue, key: string): readonly ResourceReference[] {
  if (typeof value === 'string')
    return [...parseProperty(value, key), ...parseEmbeddedNames(value)];
  if (Array.isArray(value)) return value.flatMap((item) => collectReferences(item, key));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([member, item]) => {
    // A policy may name resources that do not exist.
    const isGrant = key === 'Statement' && member !== 'Principal';
    if (isGrant || member === 'Tags' || member === 'Ref' || member === 'Fn::GetAtt') return [];
    return collectReferences(item, member.startsWith('Fn::') ? key : member);
  });
}

/** Reads the kind from a property name such as `Cluster`, `BucketName` or `ExecutionRoleArn`. */
function parseProperty(text: string, key: string): readonly ResourceReference[] {
  const name = normalizeName(text);
  if (GENERATED_ID.test(name)) return [{ name }];
  const stem = key.replace(/(Name|Id|Identifier|Arn)?s?$/, '').toLowerCase();
  const kinds = PROPERTY_KINDS.get(key) ?? (stem === '' ? [] : [stem]);
  // A task definition is referred to as family:revision.
  return kinds.map((kind) => ({ name: name.replace(/:\d+$/, ''), kind }));
}

function parseEmbeddedNames(text: string): readonly ResourceReference[] {
  return [
    ...[...text.matchAll(ARN)].flatMap(([, service = '', path = '']) => parseArn(service, path)),
    ...EMBEDDED_NAMES.flatMap(([pattern, kind]) =>
      [...text.matchAll(pattern)].map(([, name = '']) => ({ name: normalizeName(name), kind })),
    ),
  ];
}

function parseArn(service: string, path: string): readonly ResourceReference[] {
  if (SERVICES_WITHOUT_KIND.has(service)) return [{ service, name: path.replace(/[/:].*/, '') }];
  const [, kind = '', rest = ''] = /^([\w-]+)[/:]([^:]+)/.exec(path) ?? [];
  const name = normalizeName(rest);
  // A secret's ARN ends in six random characters, and a role's name follows its path.
  const short =
    service === 'iam'
      ? name.replace(/.*\//, '')
      : name.replace(kind === 'secret' ? /-\w{6}$/ : /$/, '');
  return [name, short].map((one) => ({
    service,
    kind: kind.replaceAll('-', '').toLowerCase(),
    name: one,
  }));
}

/** The leading slash of a parameter and the final dot of a DNS name are optional. */
function normalizeName(name: string): string {
  return name.replace(/^\/|\.$/g, '');
}
