// Finds the containers whose image the command names, with an option or a parameter.

import { isServerImage, PLACEHOLDER_REGISTRY, quoteShellWord } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { relative } from '../../base/host/index.ts';
import type { ProjectFiles } from '../../input/discovery/index.ts';
import { findProfileKey, fitsPattern, UNKNOWN } from '../../input/images/index.ts';
import { isImageToken } from '../../input/language/index.ts';
import type { DeployRequest } from '../requests/index.ts';
import { getTargetSources } from './expand-target.ts';
import { createContextReader } from './image-profiles.ts';
import type { GivenImage, StackTarget, UnusedImages } from './targets.ts';

export type ImageOptions = Pick<DeployRequest, 'images' | 'builds' | 'parameterOverrides'>;

const HELPER_IMAGE = /^(haproxy|motoserver\/moto|ministackorg\/ministack):\d/;
const CANDIDATES_SHOWN = 10;

/** Whether an image stands in for an AWS service, so that no template names it. */
export function isBackingImage(name: string): boolean {
  return isServerImage(name) || HELPER_IMAGE.test(name);
}

/**
 * Sets `givenImages` and `imageCandidates`. A name must be unambiguous among all the stacks.
 *
 * @param project - Has the nested templates. By default, only those that the stacks know are read
 */
export async function addGivenImages<Stack extends StackTarget>(
  stacks: readonly Stack[],
  { images = {}, builds = {}, parameterOverrides = {} }: ImageOptions,
  project?: ProjectFiles,
): Promise<readonly Stack[]> {
  const names = Object.keys({ ...images, ...builds });
  if (names.length + Object.keys(parameterOverrides).length === 0) return stacks;
  const discovery = await import('../../input/discovery/index.ts');
  const { hasRepository, listImageParameters, listStackContainers, matchImageNames } = discovery;
  const files = project ?? listKnownTemplates(stacks);
  const views = stacks.map((stack) => ({ stack, view: toImageStack(stack) }));
  const all = views.map(({ view }) => view);
  const listed = views.map((one) => ({ ...one, ...listStackContainers(files, one.view, all) }));
  const tokens = Object.keys(images).filter(isImageToken);
  const isExact = (name: string) =>
    !Object.hasOwn(images, name) || isBackingImage(name) || isPlaceholder(name);
  const references = names.filter((name) => !tokens.includes(name));
  const everyContainer = listed.flatMap(({ containers }) => containers);
  // A container's name can look like a token, such as `WebApp`.
  const named = tokens.filter((token) => everyContainer.some(({ name }) => name === token));
  // A task definition file and the definition that it replaces do not compete for a name.
  const matches = [
    everyContainer.filter(({ inFile }) => !inFile),
    everyContainer.filter(({ isReplaced }) => !isReplaced),
  ].map((rivals) =>
    matchImageNames(
      [...references.filter((name) => !isExact(name)), ...named],
      rivals,
      references.filter(isExact),
    ),
  );
  const isSelected = (name: string, container: (typeof everyContainer)[number]) =>
    matches.some((one) => {
      const selected = one.get(name) ?? [];
      return (
        selected.includes(container) &&
        !listed.some(({ containers }) => discovery.mayReplaceOthers(selected, containers))
      );
    });
  return listed.map(({ stack, view, containers }) => {
    const parameters = listImageParameters(files, view, Object.keys(parameterOverrides));
    const givenImages = containers.flatMap((container, index): readonly GivenImage[] => {
      const { logicalId, image, inFile } = container;
      const except = containers
        .map((other) => other.image.text)
        .filter((text) => hasRepository(text) && fitsPattern(image.text, text))
        .filter((text) => text !== image.text);
      // The image of a file is deployed with the account and the Region of its stack.
      const pattern = inFile?.filled.replace(/^[^/]*\.dkr[.-]ecr[^/]*/, UNKNOWN) ?? image.text;
      const common = { logicalId, container: container.name, image: pattern, except };
      const written = inFile?.written ?? image.text;
      // A task finds its build as it finds a Dockerfile.
      const isBuilt = (name: string): boolean =>
        Object.hasOwn(builds, name) &&
        (name === container.name || findProfileKey([name], image.text) !== undefined);
      const options = names
        .filter((name) => isSelected(name, container) || written === name || isBuilt(name))
        .map((name): GivenImage => {
          const given = images[name];
          if (given === undefined) return { ...common, kind: 'build', name, given: name };
          const isToken = !inFile && tokens.includes(name) && written === name;
          return isToken
            ? { ...common, image: given, kind: 'token', name, given }
            : { ...common, kind: 'image', name, given, local: given };
        });
      const values = parameters
        .filter((one) => one.index === index)
        .map(({ name, isVersion }): GivenImage => {
          const given = stack.parameters[name] ?? '';
          return { ...common, kind: 'parameter', name, given, isVersion };
        });
      return [...options, ...values];
    });
    const labels = containers.map(({ name, logicalId, image }) =>
      `${name === UNKNOWN ? logicalId : name} (${image.text})`.replaceAll(UNKNOWN, '*'),
    );
    return {
      ...stack,
      ...((givenImages.length > 0 || stack.givenImages) && { givenImages }),
      ...(names.length > 0 && { imageCandidates: labels }),
    };
  });
}

export function toImageStack(stack: StackTarget) {
  const { stackName: name, parameters, place, files } = stack;
  const pseudo = { 'AWS::AccountId': place.accountId, 'AWS::Region': place.region };
  return {
    ...stack,
    name,
    parameters: { ...parameters, ...pseudo },
    sources: getTargetSources(files),
  };
}

export function listKnownTemplates(stacks: readonly StackTarget[]): ProjectFiles {
  const known = stacks.flatMap(({ files }) => files.projectTemplates ?? []);
  const paths = [...new Set(known.map((file) => relative('.', file)))].sort();
  return { directory: '.', paths, read: createContextReader('.'), unread: new Map() };
}

function isPlaceholder(name: string): boolean {
  return name.startsWith(`${PLACEHOLDER_REGISTRY}/`);
}

/** Whether the name of an option selects a container of the stacks. */
export function isGivenName(stacks: readonly StackTarget[], name: string): boolean {
  return (
    isPlaceholder(name) ||
    stacks.some(({ givenImages = [] }) =>
      givenImages.some((one) => one.kind !== 'parameter' && one.name === name),
    )
  );
}

/** Returns the options that select no container of either version, as far as the templates show. */
export function findUnusedImages(
  { images = {}, builds = {} }: ImageOptions,
  head: readonly StackTarget[],
  base: readonly StackTarget[] = [],
): UnusedImages | undefined {
  const stacks = [...head, ...base];
  const isUsed = (name: string) =>
    isBackingImage(name) ||
    isPlaceholder(name) ||
    isGivenName(stacks, name) ||
    (isImageToken(name) && stacks.some(({ template }) => template.text.includes(name)));
  const options = Object.keys({ ...images, ...builds })
    .filter((name) => !isUsed(name))
    .map(
      (name) => ({ name, option: Object.hasOwn(images, name) ? '--image' : '--build' }) as const,
    );
  if (options.length === 0) return undefined;
  return { options, candidates: [...new Set(head.flatMap((one) => one.imageCandidates ?? []))] };
}

/** Sets `unusedImages`, which the deployment reports. */
export function markUnusedImages(
  options: ImageOptions,
  head: readonly StackTarget[],
  base: readonly StackTarget[] = [],
): readonly StackTarget[] {
  const unused = findUnusedImages(options, head, base);
  return head.map(({ unusedImages, ...stack }) => ({
    ...stack,
    ...(unused && { unusedImages: unused }),
  }));
}

/** @param deployed - Has the images that were deployed, because some names are known only then */
export function listUnusedImageFindings(
  { options, candidates }: UnusedImages,
  deployed: unknown,
  hasContainers: boolean,
  stackName: string,
): readonly Finding[] {
  const text = JSON.stringify(deployed);
  const rest = candidates.length - CANDIDATES_SHOWN;
  const list = `${candidates.slice(0, CANDIDATES_SHOWN).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
  return options
    .filter(
      ({ name }) => !new RegExp(`"[Ii]mage\\w*":${RegExp.escape(JSON.stringify(name))}`).test(text),
    )
    .map(({ name, option }) => {
      const advice =
        candidates.length > 0
          ? `Name one of these containers or its image: ${list}.`
          : 'No container was found. Remove the option.';
      const effect = hasContainers
        ? ''
        : ` ${option} has no effect on tasks without --runtime docker.`;
      return {
        code: 'IMAGE-OPTION-UNUSED',
        severity: 'warning',
        stackName,
        logicalId: null,
        key: name,
        title: `${option} ${quoteShellWord(name)} matches no image, or several different ones`,
        where: null,
        evidence: [],
        hint: `${advice}${effect}`,
      };
    });
}
