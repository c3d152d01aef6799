import { flattenText, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import type { ActorResource, SubjectKind } from './model.ts';

/** The text of some properties, and the stack in which its `${LogicalId}` references apply. */
export interface Passage {
  readonly stack: string;
  readonly text: string;
}

/** A dynamic reference passes a value, not the secret or parameter that holds it. */
const DYNAMIC_REFERENCE = /\{\{resolve:(?:\$\{[^}]*\}|[^{}])*\}\}/g;

export function toPassage({ stack }: ActorResource, value: JsonValue | undefined): Passage {
  return { stack, text: flatten(value).replaceAll(DYNAMIC_REFERENCE, '') };
}

/** Joins all strings, and writes references as `Fn::Sub` does. */
function flatten(value: JsonValue | undefined): string {
  return Array.isArray(value) ? value.map(flatten).join('\n') : flattenText(value, flattenObject);
}

function flattenObject(value: JsonObject): string {
  const { Ref: name, 'Fn::GetAtt': attribute } = value;
  const id = Array.isArray(attribute) ? attribute[0] : name;
  if (typeof id === 'string') return `\${${id}}`;
  return Object.entries(value)
    .map(([key, member]) =>
      key === 'UserData' ? decodeBase64(flatten(member)) : `${key} ${flatten(member)}`,
    )
    .join('\n');
}

function decodeBase64(text: string): string {
  return /^[A-Za-z0-9+/]+={0,2}$/.test(text) ? Buffer.from(text, 'base64').toString() : text;
}

/** Their names can have dots and slashes, so `shop/db/admin` does not name `shop/db`. */
const PATH_KINDS: ReadonlySet<SubjectKind | undefined> = new Set([
  'log-group',
  'parameter',
  'repository',
  'secret',
]);

/** Whether the text contains the whole name, alone or in an ARN, URI, command or JSON string. */
export function containsName(text: string, name: string, kind?: SubjectKind): boolean {
  if (name === '' || !text.includes(name)) return false;
  const escaped = RegExp.escape(name);
  const start = /^\w/.test(name) ? '(?<![\\w-])' : '';
  const end = PATH_KINDS.has(kind) ? '(?![\\w-]|[./]\\w)' : '(?![\\w-])';
  return new RegExp(`${start}${escaped}${end}`).test(text);
}

export function containsReference({ stack, text }: Passage, resource: ActorResource): boolean {
  const start = `\${${resource.logicalId}`;
  return stack === resource.stack && (text.includes(`${start}}`) || text.includes(`${start}.`));
}

/** Whether a passage refers to a resource by logical ID, physical ID or explicit name. */
export function mentionsResource(passage: Passage, resource: ActorResource): boolean {
  const { physicalId, properties } = resource;
  const names = [physicalId, properties['Name'], properties['FunctionName']];
  return (
    containsReference(passage, resource) ||
    names.some((name) => typeof name === 'string' && containsName(passage.text, name))
  );
}
