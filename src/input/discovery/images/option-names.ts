// Decides which containers the name in `--image NAME=LOCAL` means.

import { fitsPattern, omitEcrPlace, UNKNOWN } from '../../images/index.ts';
import { mayShareName, type StackContainer } from './containers.ts';
import { splitImageName } from './names.ts';

type Container = Pick<StackContainer, 'name' | 'image' | 'expression' | 'isUnread'>;

/** From the most to the least specific. */
const MATCHERS: readonly ((container: Container, name: string) => boolean)[] = [
  ({ image }, name) => image.text === name,
  (container, name) => container.name === name,
  ({ image }, name) => hasRepository(image.text) && fitsName(image.text, name),
];

/**
 * Returns the containers of each name. A name that fits different images has none.
 *
 * @param exactNames - Further names, which select only an image of exactly that name
 */
export function matchImageNames<Item extends Container>(
  names: readonly string[],
  containers: readonly Item[],
  exactNames: readonly string[] = [],
): ReadonlyMap<string, readonly Item[]> {
  const matches = new Map<string, readonly Item[]>();
  for (const name of exactNames) {
    matches.set(
      name,
      containers.filter(({ image }) => image.text === name),
    );
  }
  const listFree = () => {
    const taken = [...matches.values()].flat();
    return containers.filter((one) => !taken.includes(one));
  };
  for (const fits of MATCHERS) {
    const free = listFree();
    for (const name of names.filter((one) => !matches.has(one))) {
      const found = free.filter((container) => fits(container, name));
      if (found.length > 0) matches.set(name, hasOneImage(found) ? found : []);
    }
  }
  // An image whose name is supplied at deployment can be any, so only one pair may be left.
  const [last, ...others] = names.filter((name) => !matches.has(name) && /[/:]/.test(name));
  const unnamed = listFree().filter(
    ({ image }) => !hasRepository(image.text) && fitsName(image.text, last ?? ''),
  );
  if (last !== undefined && others.length === 0 && hasOneImage(unnamed)) matches.set(last, unnamed);
  return matches;
}

/**
 * Whether a replacement for the selected containers could also take another one. A replacement
 * knows a container only by what is known of its name and its image.
 *
 * @param all - The containers of one stack
 */
export function mayReplaceOthers(
  selected: readonly StackContainer[],
  all: readonly StackContainer[],
): boolean {
  const others = all.filter((one) => !selected.includes(one) && !hasRepository(one.image.text));
  return selected.some(
    (own) =>
      all.includes(own) &&
      !own.inFile &&
      !hasRepository(own.image.text) &&
      others.some((other) => !other.inFile && mayShareName(own, other)),
  );
}

/** Whether a part of the repository's name is known. */
export function hasRepository(image: string): boolean {
  return /[a-z\d]/i.test(splitImageName(image).repository);
}

function hasOneImage(containers: readonly Container[]): boolean {
  if (containers.some(({ isUnread }) => isUnread)) return false;
  const images = containers.map(({ image: { text, sources }, expression }) =>
    hasRepository(text) && !splitImageName(text).repository.includes(UNKNOWN)
      ? omitEcrPlace(text)
      : `${text} ${sources.length > 0 || hasRepository(text) ? sources : JSON.stringify(expression)}`,
  );
  return new Set(images).size === 1;
}

/** A name can omit the registry, leading parts of the repository, and the tag. */
function fitsName(image: string, name: string): boolean {
  const [own, given] = [splitImageName(omitEcrPlace(image)), splitImageName(omitEcrPlace(name))];
  const hasTag = /:[^/]*$/.test(name) && !name.includes('@');
  const isOpen = image.endsWith(UNKNOWN) && !/:[^/]*$/.test(image);
  if (hasTag && !isOpen && !fitsPattern(own.tag, given.tag)) return false;
  const [full, wanted] = [own, given].map(({ registry, repository }) =>
    registry === '' ? repository : `${registry}/${repository}`,
  );
  const segments = (full ?? '').split('/');
  return segments.some((_, index) => {
    const rest = segments.slice(index).join('/');
    return (index === 0 || hasRepository(rest)) && fitsPattern(rest, wanted ?? '');
  });
}
