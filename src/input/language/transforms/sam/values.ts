import {
  computeDigest,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';

export type Optional = JsonValue | undefined;
export type Members = Readonly<Record<string, Optional>>;

export const OMITTED: JsonObject = { Ref: 'AWS::NoValue' };

export const ref = (id: string): JsonObject => ({ Ref: id });
export const getAtt = (id: string, name = 'Arn'): JsonObject => ({ 'Fn::GetAtt': [id, name] });
export const toText = (value: Optional): string =>
  typeof value === 'object' ? JSON.stringify(value) : String(value);
export const isTrue = (value: Optional): boolean => /^[tT]rue$/.test(toText(value));
export const toAlphanumeric = (text: string): string => text.replace(/[^a-zA-Z0-9]/g, '');

/** Whether a value is present and not empty. The transform ignores empty settings. */
export function isSet(value: Optional): value is JsonValue {
  return typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : Boolean(value);
}

export function isIntrinsic(value: Optional): boolean {
  const keys = Object.keys(toObject(value));
  return keys.length === 1 && /^(Ref$|Condition$|Fn::)/.test(keys[0] ?? '');
}

/** Removes undefined and null members. */
export function compact(members: Members): JsonObject {
  return Object.fromEntries(
    Object.entries(members).filter((entry): entry is [string, JsonValue] => entry[1] != null),
  );
}

/** @param names - separated by spaces; `New=Old` renames a member */
export function pick(source: Optional, names: string): JsonObject {
  const pairs = names.split(/\s+/).map((name) => name.split('='));
  return compact(
    Object.fromEntries(pairs.map(([to = '', from = to]) => [to, toObject(source)[from]])),
  );
}

export function omit(source: Optional, names: string): JsonObject {
  const omitted = names.split(/\s+/);
  return compact(
    Object.fromEntries(Object.entries(toObject(source)).filter(([key]) => !omitted.includes(key))),
  );
}

/** Copies a value, replacing the outermost nodes for which `replace` returns a value. */
export function replaceDeep(value: JsonValue, replace: (node: JsonValue) => Optional): JsonValue {
  const replaced = replace(value);
  if (replaced !== undefined) return replaced;
  if (Array.isArray(value)) return value.map((item) => replaceDeep(item, replace));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, replaceDeep(member, replace)]),
  );
}

/** Returns the condition and branches of an Fn::If. */
export function parseIf(value: Optional): readonly [string, JsonValue, JsonValue] | undefined {
  const [condition, ifTrue, ifFalse] = wrapInArray(toObject(value)['Fn::If']);
  const isValid = typeof condition === 'string' && ifTrue !== undefined && ifFalse !== undefined;
  return isValid ? [condition, ifTrue, ifFalse] : undefined;
}

export function isOmitted(value: Optional): boolean {
  return toObject(value)['Ref'] === 'AWS::NoValue';
}

/** Converts a value, or each branch of an Fn::If. AWS::NoValue remains. */
export function mapBranches(value: JsonValue, convert: (leaf: JsonValue) => JsonValue): JsonValue {
  const call = parseIf(value);
  if (call === undefined) return isOmitted(value) ? value : convert(value);
  return { 'Fn::If': [call[0], mapBranches(call[1], convert), mapBranches(call[2], convert)] };
}

export function onlyIf(condition: Optional, value: JsonValue, otherwise: JsonValue = OMITTED) {
  return condition === undefined ? value : { 'Fn::If': [condition, value, otherwise] };
}

/** Returns the logical ID in a Ref or Fn::GetAtt. */
export function findLogicalId(value: Optional): string | undefined {
  const { Ref: name, 'Fn::GetAtt': attribute } = toObject(value);
  const [id] = wrapInArray(name ?? attribute);
  return typeof id === 'string' ? id.split('.')[0] : undefined;
}

export function toTagList(...maps: readonly Optional[]): JsonValue[] {
  return maps.flatMap((map) =>
    Object.entries(toObject(map)).map(([Key, value]) => ({ Key, Value: value ?? '' })),
  );
}

/** An ARN in the stack's account and Region. */
export function toArn(service: string, resource: string, variables: Members): JsonObject {
  const text = `arn:\${AWS::Partition}:${service}:\${AWS::Region}:\${AWS::AccountId}:${resource}`;
  return { 'Fn::Sub': [text, compact(variables)] };
}

/** The suffix of a generated logical ID: the SHA-1 of a text, or of sorted ASCII JSON. */
export function hashSuffix(value: Optional): string {
  if (!isSet(value)) return '';
  return computeDigest('sha1', typeof value === 'string' ? value : serialize(value)).slice(0, 10);
}

function serialize(value: JsonValue): string {
  if (Array.isArray(value)) return `[${value.map(serialize)}]`;
  if (isObject(value)) {
    const keys = Object.keys(value).sort();
    return `{${keys.map((key) => `${serialize(key)}:${serialize(value[key] ?? null)}`)}}`;
  }
  return JSON.stringify(value).replace(
    /[\u007f-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
