import { isObject, type JsonValue, type Path } from '../../base/common/index.ts';

/**
 * Whether a value is an intrinsic function or contains a dynamic reference (CloudFormation rule
 * D1). A function is the only key of its object, except for `Fn::ForEach`.
 */
export function isUnresolvedValue(value: JsonValue | undefined): boolean {
  if (!isObject(value)) return isUnresolvedString(value);
  const keys = Object.keys(value);
  return keys.some(keys.length === 1 ? isFunction : isLoop);
}

const isFunction = (key: string) => key === 'Ref' || key.startsWith('Fn::');
const isLoop = (key: string) => key.startsWith('Fn::ForEach');

/**
 * Detects dynamic references, NoEcho tokens and missing exports (CloudFormation rules P17, C14).
 */
export function isUnresolvedString(value: JsonValue | undefined): boolean {
  return typeof value === 'string' && /\{\{(resolve|changeSet):/.test(value);
}

export type UnknownPredicate = (value: JsonValue | undefined) => boolean;

export function containsUnknown(
  value: JsonValue | undefined,
  isUnknown: UnknownPredicate,
): boolean {
  if (isUnknown(value)) return true;
  const members = Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [];
  return members.some((member) => containsUnknown(member, isUnknown));
}

/** Whether the value at `path` or any of its ancestors is unknown. */
export function isWithinUnknown(root: JsonValue, path: Path, isUnknown: UnknownPredicate): boolean {
  let value: JsonValue | undefined = root;
  for (const step of path) {
    if (isUnknown(value)) return true;
    value = getChild(value, step);
  }
  return isUnknown(value);
}

function getChild(value: JsonValue | undefined, step: string | number): JsonValue | undefined {
  if (Array.isArray(value)) return typeof step === 'number' ? value[step] : undefined;
  return isObject(value) && Object.hasOwn(value, step) ? value[step] : undefined;
}

export function getOwnValue(path: Path, root: JsonValue): JsonValue | undefined {
  return path.reduce<JsonValue | undefined>(getChild, root);
}
