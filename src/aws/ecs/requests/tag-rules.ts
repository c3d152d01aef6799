import type { JsonObject, Path } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, isSpecified, isUnresolvedIntrinsic, list } from './request-values.ts';

export const TAGS_MAX = 50;
const TOO_MANY_TAGS = `A resource can have at most ${TAGS_MAX} tags.`;
const KEY_LENGTH_MAX = 128;
const VALUE_LENGTH_MAX = 256;

/** Checks the tag limits (ECS rule 9.5). AWS's wording for counts and lengths is unknown. */
export function validateEcsTags(request: JsonObject): readonly EcsRequestError[] {
  const tags = list(request['tags']);
  return [
    ...errorIf(tags.length > TAGS_MAX, TOO_MANY_TAGS, ['tags'], 'Remove some tags.'),
    ...tags.flatMap((tag, index) => (isUnresolvedIntrinsic(tag) ? [] : validateTag(tag, index))),
  ];
}

function validateTag({ key, value }: JsonObject, index: number): readonly EcsRequestError[] {
  const name = asResolvedString(key) ?? '';
  return [
    ...errorIf(
      !isSpecified(key) || name.length > KEY_LENGTH_MAX,
      `Tag keys must have 1 to ${KEY_LENGTH_MAX} characters.`,
      ['tags', index, 'key'],
      'Specify a Key within this limit.',
    ),
    ...errorIf(
      (asResolvedString(value) ?? '').length > VALUE_LENGTH_MAX,
      `Tag values must have at most ${VALUE_LENGTH_MAX} characters.`,
      ['tags', index, 'value'],
      'Shorten the tag Value.',
    ),
    ...errorIf(
      isReservedTagKey(name),
      'Tag key must not start with aws:',
      ['tags', index, 'key'],
      'Use a different prefix.',
    ),
    ...validateCharacters(name, ['tags', index, 'key']),
    ...validateCharacters(asResolvedString(value) ?? '', ['tags', index, 'value']),
  ];
}

function validateCharacters(text: string, path: Path): readonly EcsRequestError[] {
  const [invalid] = /[^\p{L}\p{Z}\p{N}_.:/=+\-@]/u.exec(text) ?? [];
  return errorIf(
    invalid !== undefined,
    'Some tags contain invalid characters. Valid characters: UTF-8 letters, spaces, numbers and _ . / = + - : @.',
    path,
    `Remove or replace ${JSON.stringify(invalid)}.`,
  );
}

export function isReservedTagKey(key: string): boolean {
  return key.toLowerCase().startsWith('aws:');
}
