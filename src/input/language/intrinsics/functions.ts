import { isObject, type JsonValue } from '../../../base/common/index.ts';

export interface IntrinsicCall {
  readonly name: string;
  readonly argument: JsonValue;
}

/** A call is a map whose only key is `Ref` or `Fn::*`. Returns undefined for anything else. */
export function parseIntrinsic(value: JsonValue): IntrinsicCall | undefined {
  if (!isObject(value)) return undefined;
  const keys = Object.keys(value);
  const [name] = keys;
  if (name === undefined || keys.length !== 1) return undefined;
  if (name !== 'Ref' && !name.startsWith('Fn::')) return undefined;
  return { name, argument: value[name] ?? null };
}

/** Functions allowed wherever a value is expected. */
export const VALUE_FUNCTIONS: ReadonlySet<string> = new Set([
  'Ref',
  'Fn::Base64',
  'Fn::Cidr',
  'Fn::FindInMap',
  'Fn::GetAZs',
  'Fn::GetAtt',
  'Fn::GetStackOutput',
  'Fn::If',
  'Fn::ImportValue',
  'Fn::Join',
  'Fn::Select',
  'Fn::Split',
  'Fn::Sub',
]);

/** Functions allowed in Conditions and Rules. */
export const CONDITION_FUNCTIONS: ReadonlySet<string> = new Set([
  'Fn::And',
  'Fn::Equals',
  'Fn::Not',
  'Fn::Or',
]);

/** Functions allowed only in Rules. */
export const RULE_FUNCTIONS: ReadonlySet<string> = new Set([
  'Fn::Contains',
  'Fn::EachMemberEquals',
  'Fn::EachMemberIn',
  'Fn::RefAll',
  'Fn::ValueOf',
  'Fn::ValueOfAll',
]);

/** Functions allowed as operands of `Fn::Equals` (CloudFormation rule F5). */
export const OPERAND_FUNCTIONS: ReadonlySet<string> = new Set([
  'Ref',
  'Fn::FindInMap',
  'Fn::Join',
  'Fn::Select',
  'Fn::Split',
  'Fn::Sub',
]);

/** Functions added by AWS::LanguageExtensions. */
export const EXTENSION_FUNCTIONS: ReadonlySet<string> = new Set([
  'Fn::Length',
  'Fn::ToJsonString',
  'Fn::ForEach',
]);

export const FOR_EACH_PREFIX = 'Fn::ForEach::';

export function isForEachKey(key: string): boolean {
  return key.startsWith(FOR_EACH_PREFIX);
}

export const PSEUDO_PARAMETERS: ReadonlySet<string> = new Set([
  'AWS::AccountId',
  'AWS::NoValue',
  'AWS::NotificationARNs',
  'AWS::Partition',
  'AWS::Region',
  'AWS::StackId',
  'AWS::StackName',
  'AWS::URLSuffix',
]);

/** Returns the `DefaultValue` in the fourth argument of Fn::FindInMap (CloudFormation rule F18). */
export function getMapDefault(argument: JsonValue): JsonValue | undefined {
  const last = Array.isArray(argument) && argument.length === 4 ? argument[3] : undefined;
  return isObject(last) ? last['DefaultValue'] : undefined;
}

/** Lists the supported functions in AWS's order (CloudFormation rule F26). */
export function formatUnsupportedFunction(name: string): string {
  return `Template Error: Encountered unsupported function: ${name} Supported functions are: [${SUPPORTED}]`;
}

const SUPPORTED = [
  'Fn::GetStackOutput',
  'Fn::AccountIdFromAlias',
  'Fn::GetConstantAZs',
  'Fn::Base64',
  'Fn::GetAtt',
  'Fn::GetAZs',
  'Fn::ImportValue',
  'Fn::Join',
  'Fn::Split',
  'Fn::FindInMap',
  'Fn::Select',
  'Ref',
  'Fn::Equals',
  'Fn::If',
  'Fn::Not',
  'Condition',
  'Fn::And',
  'Fn::Or',
  'Fn::Contains',
  'Fn::EachMemberEquals',
  'Fn::EachMemberIn',
  'Fn::ValueOf',
  'Fn::ValueOfAll',
  'Fn::RefAll',
  'Fn::Sub',
  'Fn::Cidr',
].join(', ');

/** Numbers and booleans use their JSON notation (CloudFormation rules F12, F29). */
export function scalarToString(value: JsonValue): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : undefined;
}

/** Accepts a two-item list, or a string that is split at its first dot (CloudFormation rule F9). */
export function parseGetAtt(
  argument: JsonValue,
): { readonly resource: JsonValue; readonly attribute: JsonValue } | undefined {
  const parts = typeof argument === 'string' ? splitAtDot(argument) : argument;
  if (!Array.isArray(parts) || parts.length !== 2) return undefined;
  const [resource = '', attribute = ''] = parts;
  return resource === '' || attribute === '' ? undefined : { resource, attribute };
}

/** `Nested.Outputs.Url` is the attribute `Outputs.Url` of `Nested`. */
export function splitAtDot(text: string): string[] {
  const dot = text.indexOf('.');
  return dot === -1 ? [text] : [text.slice(0, dot), text.slice(dot + 1)];
}
