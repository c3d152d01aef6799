// An image that the command names belongs to the change, so the base needs one of its own.

import { getMember, toArray, toObject } from '../../base/common/index.ts';
import { omitEcrPlace, parseImageName } from '../../input/images/index.ts';
import { compileAllowedPattern } from '../../input/language/index.ts';
import { type ImageOptions, isBackingImage, isGivenName } from './given-images.ts';
import type { GivenImage, StackTarget } from './targets.ts';

const BASE_TAG = 'base';

/** Returns the options of the base: all but those that name an image of the change's stacks. */
export function omitGivenImages<Options extends ImageOptions>(
  options: Options,
  head: readonly StackTarget[],
): Options {
  const { images, builds, parameterOverrides } = options;
  const parameters = listGivenParameters(head).map(({ name }) => name);
  const isShared = (name: string) => isBackingImage(name) || !isGivenName(head, name);
  // A template with a token cannot be deployed without a value.
  const tokens = head
    .flatMap(({ givenImages = [] }) => givenImages)
    .filter(({ kind }) => kind === 'token')
    .map(({ name, given }) => [name, listOtherVersions({ given })[0]]);
  return {
    ...options,
    ...(images && { images: { ...filterKeys(images, isShared), ...Object.fromEntries(tokens) } }),
    ...(builds && { builds: filterKeys(builds, (name) => !isGivenName(head, name)) }),
    ...(parameterOverrides && {
      parameterOverrides: filterKeys(parameterOverrides, (name) => !parameters.includes(name)),
    }),
  };
}

function filterKeys(values: { readonly [key: string]: string }, keep: (key: string) => boolean) {
  return Object.fromEntries(Object.entries(values).filter(([key]) => keep(key)));
}

function listGivenParameters(stacks: readonly StackTarget[]): readonly GivenImage[] {
  return stacks.flatMap(({ givenImages = [] }) =>
    givenImages.filter(({ kind }) => kind === 'parameter'),
  );
}

/**
 * Gives a stack of the base another version of each given image for which its files name none. The
 * repository stays, so that what a pull needs is the same on both sides.
 */
export function addBaseImages<Stack extends StackTarget>(
  stack: Stack,
  head: readonly StackTarget[],
): Stack {
  const declared = toObject(stack.template.body['Parameters']);
  const values = listGivenParameters(head).flatMap((one) => {
    const { name, given } = one;
    const isOpen = Object.hasOwn(declared, name) && !Object.hasOwn(stack.parameters, name);
    if (!isOpen || isEarlierImage(String(getMember(declared[name], 'Default') ?? ''), given))
      return [];
    const allowed = toArray(getMember(declared[name], 'AllowedValues')).map(String);
    const pattern = compileAllowedPattern(
      String(getMember(declared[name], 'AllowedPattern') ?? '.*'),
    );
    const read = (limit: string) => Number(getMember(declared[name], limit) ?? Number.NaN);
    const isNumber = getMember(declared[name], 'Type') === 'Number';
    const value = (allowed.length > 0 ? allowed : listOtherVersions(one)).find(
      (text) =>
        text !== given &&
        pattern?.test(text) !== false &&
        !(text.length > read('MaxLength') || Number(text) < read('MinValue')) &&
        !(Number(text) > read('MaxValue') || (isNumber && Number.isNaN(Number(text)))),
    );
    return [[name, value ?? given] as const];
  });
  if (values.length === 0) return stack;
  return {
    ...stack,
    parameters: { ...stack.parameters, ...Object.fromEntries(values) },
    earlierImageParameters: values.map(([name]) => name),
  };
}

/** A default in another repository than the one that the pipeline pushes to is only a sample. */
function isEarlierImage(defaultValue: string, given: string): boolean {
  if (!defaultValue) return false;
  const toRepository = (image: string) => parseImageName(omitEcrPlace(image)).repository;
  return !given.includes('/') || toRepository(defaultValue) === toRepository(given);
}

/** The first is the easiest to recognize. The others keep the format, for an `AllowedPattern`. */
function listOtherVersions({
  given,
  isVersion,
}: Pick<GivenImage, 'given' | 'isVersion'>): readonly string[] {
  const alike = ['0', '1'].map((digit) =>
    given.replace(/[a-z\d]+$/i, (word) => word.replace(/[a-f\d]/g, digit)),
  );
  if (/(^|:)[a-f\d]{64}$/.test(given)) return alike;
  const hasTag = isVersion || /:[^/]*$/.test(given);
  return [`${given}${hasTag ? '-' : '/'}${BASE_TAG}`, ...alike];
}
