import { asNonEmptyString, type JsonObject } from '../../../base/common/index.ts';
import { ApiError, getPage, type PageRequest } from '../protocol/index.ts';

export function createValidationError(message: string): ApiError {
  return new ApiError('ValidationError', message);
}

export function createConstraintError(member: string, value: string | null, rule: string) {
  const name = member.replace(/^./, (first) => first.toLowerCase());
  const shown = value === null ? 'null' : `'${value}'`;
  return createValidationError(
    `1 validation error detected: Value ${shown} at '${name}' failed to satisfy constraint: Member must ${rule}`,
  );
}

export function getString(input: JsonObject, member: string): string | undefined {
  return asNonEmptyString(input[member]);
}

export function requireString(input: JsonObject, member: string): string {
  const value = getString(input, member);
  if (value === undefined) throw createConstraintError(member, null, 'not be null');
  return value;
}

export function getEnum<const Value extends string>(
  input: JsonObject,
  member: string,
  values: readonly Value[],
): Value | undefined {
  const value = getString(input, member);
  const found = values.find((candidate) => candidate === value);
  if (value === undefined || found !== undefined) return found;
  throw createConstraintError(member, value, `satisfy enum value set: [${values.join(', ')}]`);
}

/** CloudFormation returns templates and tag values with `?` for each character outside ASCII. */
export function toAscii(text: string): string {
  return text.replace(/\P{ASCII}/gu, '?');
}

const PAGE_SIZE = 100;

/** Returns one page as the output member `member`. */
export function toPage<Item>(
  input: JsonObject,
  member: string,
  all: readonly Item[],
  describe: (item: Item) => JsonObject | string,
  keys: Pick<PageRequest<Item>, 'getKey'> = {},
): JsonObject {
  const { items, nextToken } = getPage(all, {
    token: input['NextToken'],
    errorMessage: `${getString(input, 'NextToken')} is not a valid NextToken`,
    size: PAGE_SIZE,
    ...keys,
  });
  return { [member]: items.map(describe), NextToken: nextToken ?? null };
}
