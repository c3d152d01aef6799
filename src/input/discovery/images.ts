import { posix } from 'node:path';
import { mayHoldSecret, memoizeWeakly, UserError } from '../../base/common/index.ts';
import { join, relative } from '../../base/host/index.ts';
import { findProfileKey, isSampleImage, UNKNOWN } from '../images/index.ts';
import { isImageToken } from '../language/index.ts';
import type { DescribedBuild } from './images/build-commands.ts';
import { listDescribedBuilds } from './images/build-files.ts';
import {
  type Candidate,
  findCandidate,
  type ImageEvidence,
  type ImageMatch,
} from './images/candidates.ts';
import {
  type ImageStack,
  listStackContainers,
  mayShareName,
  type StackContainer,
  type StackContainers,
} from './images/containers.ts';
import { inferContext, isDeployable, isDockerfile, listDockerfiles } from './images/dockerfiles.ts';
import { hideInventedNames, revealInventedNames } from './images/invented-names.ts';
import { matchImage } from './images/match.ts';
import { isKnown, mayBeBuilt, splitImageName } from './images/names.ts';
import { listSuccessors } from './images/stand-ins.ts';
import type { ProjectChoice, ProjectFiles, ProjectImage } from './model.ts';

export interface FoundImages {
  readonly images: readonly ProjectImage[];
  readonly choices: readonly ProjectChoice[];
  /** The builds that may replace a sample image. Only the user can say whether they do. */
  readonly unclear?: readonly ProjectImage[];
}

type Matches = ReadonlyMap<StackContainer, ImageMatch | undefined>;

/**
 * Finds the Dockerfile of each image that the project builds, if only one fits.
 *
 * @param given - the values of `--dockerfile`, which replace what is found
 */
export async function findImages(
  files: ProjectFiles,
  stacks: readonly ImageStack[],
  given: { readonly [image: string]: string } = {},
): Promise<FoundImages> {
  if (!files.paths.some(isDockerfile)) return { images: [], choices: [] };
  const cached = cacheFiles(files);
  const all = stacks.map((stack) => ({ ...listStackContainers(cached, stack, stacks), stack }));
  const select = (isKept: (container: StackContainer) => boolean) =>
    all.map((one) => ({ ...one, containers: one.containers.filter(isKept) }));
  const own = matchContainers(
    cached,
    select(({ inFile }) => !inFile),
    given,
  );
  if (!stacks.some(({ pipelineDefinitions }) => pipelineDefinitions)) return own;
  // A file and the task definition that it replaces do not compete for a Dockerfile.
  const running = select(({ isReplaced }) => !isReplaced);
  const deployed = matchContainers(cached, running, given, ({ inFile }) => inFile !== undefined);
  const isNew = ({ subject, chosen }: ProjectChoice) =>
    !own.choices.some((one) => one.subject === subject && one.chosen === chosen);
  return {
    ...own,
    images: [...own.images, ...deployed.images],
    choices: [...own.choices, ...deployed.choices.filter(isNew)],
  };
}

function matchContainers(
  files: ProjectFiles,
  marked: readonly (StackContainers & { readonly stack: ImageStack })[],
  given: { readonly [image: string]: string },
  isWanted: (container: StackContainer) => boolean = () => true,
): FoundImages {
  const dockerfiles = listDockerfiles(files);
  const listed = marked.map((one) => ({
    ...one,
    containers: one.containers.map((item) => mapNames(item, revealInventedNames)),
  }));
  const deployed = listed.flatMap((one) => one.containers);
  const containers = marked.flatMap((one) =>
    one.containers.map((item) => mapNames(item, hideInventedNames)),
  );
  const isOwn = containers.some((one) => mayBeBuilt(one) || isSampleImage(one.image.text));
  const builds = isOwn ? listDescribedBuilds(files, new Set(dockerfiles)) : [];
  const evidence = { files, dockerfiles, builds, containers };
  const found = containers.map((item) => {
    const match = matchImage(item, evidence);
    return match && isGivenToNeighbor(item, match, evidence, given) ? undefined : match;
  });
  const matches = new Map(deployed.map((item, index) => [item, found[index]]));
  const images = new Map<string, ProjectImage>();
  const choices = new Map<string, ProjectChoice>();
  for (const { stack, ...own } of listed) {
    for (const container of own.containers.filter(isWanted)) {
      const match = matches.get(container);
      if (match === undefined) continue;
      const key = chooseKey(container, own, matches);
      const path = findGivenDockerfile(container, given);
      const choice = toChoice(stack.name, container, match, key, path);
      choices.set(JSON.stringify(choice), choice);
      if (path !== undefined) continue;
      const [candidate] = match.candidates;
      if (choice.chosen === null || key === undefined || candidate === undefined) continue;
      images.set(`${stack.name} ${key}`, {
        image: key,
        stack: stack.name,
        ...describeBuild(files, candidate, builds),
        match: match.isCertain ? 'stated' : 'guessed',
        ...(match.isInferred && { isInferred: true }),
        ...(listRivals(container, deployed, matches).some((one) => selects(key, one)) && {
          needsStack: true,
        }),
      });
    }
  }
  const claimed = found.flatMap((match) => match?.candidates ?? []).map((one) => one.dockerfile);
  const unclear = listed.flatMap(({ stack, containers: own }) =>
    own.flatMap((container) => {
      const hidden = containers[deployed.indexOf(container)] ?? container;
      const isOpen = !matches.get(container) && findGivenDockerfile(container, given) === undefined;
      const isShared = deployed.some((one) => !own.includes(one) && one.name === container.name);
      return (isOpen ? listSuccessors(hidden, evidence, claimed) : []).map(
        (candidate): ProjectImage => ({
          image: container.name.replaceAll(UNKNOWN, '*'),
          stack: stack.name,
          ...describeBuild(files, candidate),
          ...(isShared && { needsStack: true }),
        }),
      );
    }),
  );
  return {
    images: [...images.values()],
    choices: [...choices.values()],
    ...(unclear.length > 0 && { unclear }),
  };
}

function mapNames(container: StackContainer, map: (text: string) => string): StackContainer {
  const { name, image, owners } = container;
  return {
    ...container,
    name: map(name),
    image: { text: map(image.text), sources: image.sources.map(map) },
    owners: owners.map(map),
  };
}

/** Returns the context, stage and arguments with which the project builds one of its Dockerfiles. */
export function describeDockerfileBuild(
  files: ProjectFiles,
  dockerfile: string,
): Omit<ProjectImage, 'image'> {
  const builds = listDescribedBuilds(files, new Set([...listDockerfiles(files), dockerfile]));
  return describeBuild(files, findCandidate(dockerfile, { files, builds }), builds);
}

/** Adds to a configured image what the files under its `valuesFrom` say about the build. */
export function completeImage(files: ProjectFiles, image: ProjectImage): ProjectImage {
  const { dockerfile, valuesFrom, target } = image;
  if (!valuesFrom?.length) return image;
  const builds = listDescribedBuilds(
    files,
    new Set([...listDockerfiles(files), dockerfile]),
  ).filter((one) => one.dockerfile === dockerfile && valuesFrom.includes(one.file));
  const candidate =
    target === undefined
      ? findCandidate(dockerfile, { files, builds })
      : { dockerfile, target, builds: builds.filter((one) => one.target === target) };
  if (candidate.builds.length === 0) {
    throw new UserError(
      'InvalidOption',
      `Found no build of ${formatCandidate(candidate)} in ${valuesFrom.join(', ')}`,
      {
        hint: 'Correct that file, or the entry under "images" in the configuration.',
      },
    );
  }
  const found = describeBuild(files, candidate);
  return { ...found, ...image, buildArgs: { ...found.buildArgs, ...image.buildArgs } };
}

/** Lists the files that describe the builds of a discovered image. */
export function listBuildSources(
  files: ProjectFiles,
  { dockerfile, target, buildArgs = {} }: ProjectImage,
): readonly string[] {
  const builds = listDescribedBuilds(files, new Set(listDockerfiles(files)))
    .filter((one) => one.dockerfile === dockerfile && one.target === target)
    .filter((one) =>
      Object.entries(buildArgs).every(([name, text]) => one.buildArgs[name] === text),
    );
  const commands = builds.filter(({ service }) => service === undefined);
  return [...new Set((commands.length > 0 ? commands : builds).map(({ file }) => file))];
}

/** Lists the Dockerfiles that could build the images of a template. */
export function listDeployableDockerfiles(
  files: ProjectFiles,
  template: string,
): readonly string[] {
  return files.paths.filter((path) => isDockerfile(path) && isDeployable(files, path, template));
}

/** The Dockerfile that an option gives to one image of a task is not guessed for another, such as a sidecar. */
function isGivenToNeighbor(
  container: StackContainer,
  { candidates: [only], isCertain, isInferred }: ImageMatch,
  { files, containers }: ImageEvidence,
  given: { readonly [image: string]: string },
): boolean {
  if ((isCertain && !isInferred) || findGivenDockerfile(container, given)) return false;
  return containers.some((other) => {
    const isNeighbor =
      other.template === container.template &&
      other.logicalId === container.logicalId &&
      other.image.text !== container.image.text;
    const path = isNeighbor ? findGivenDockerfile(other, given) : undefined;
    const paths = path === undefined ? [] : [path, join(path, 'Dockerfile')];
    return paths.some((file) => relative(files.directory, file) === only?.dockerfile);
  });
}

function findGivenDockerfile(
  { name, image }: StackContainer,
  given: { readonly [image: string]: string },
): string | undefined {
  const keys = Object.keys(given);
  const key = findProfileKey(keys, name) ?? findProfileKey(keys, image.text);
  return key === undefined ? undefined : given[key];
}

function cacheFiles(files: ProjectFiles): ProjectFiles {
  const texts = new Map<string, string | undefined>();
  const read = (path: string) => {
    if (!texts.has(path)) texts.set(path, files.read(path));
    return texts.get(path);
  };
  return { ...files, read };
}

/** Returns a key of `--dockerfile` that selects the container, and none that has another image. */
function chooseKey(
  container: StackContainer,
  { containers, isComplete }: StackContainers,
  matches: Matches,
): string | undefined {
  // The name can also be that of a container with a bootstrap image.
  if (container.inFile) return container.inFile.filled.replace(/^[^/]*[.:][^/]*\//, '');
  const others = listRivals(container, containers, matches);
  const { text } = container.image;
  const { repository, tag } = splitImageName(text);
  const isNamed = /[a-z]/.test(repository) && !isImageToken(repository.replaceAll(UNKNOWN, 'x'));
  // A name that is entirely unknown may turn out to be anything.
  const isDistinct = others.every(({ name }) => /[a-z]/i.test(name));
  const isShared = others.some((other) => other.isUnread && mayShareName(container, other));
  const keys = [
    ...(isKnown(container.name) && !isShared ? [container.name] : []),
    ...(isNamed ? [repository, `${repository}:${tag}`] : []),
    ...(isDistinct && /[a-z]/i.test(container.name) ? [container.name] : []),
    ...(isComplete ? [UNKNOWN] : []),
  ];
  return keys
    .map((key) => key.replaceAll(UNKNOWN, '*'))
    .find((key) => !others.some((other) => selects(key, other)));
}

/** Lists the containers that do not have the same Dockerfile. */
function listRivals(
  container: StackContainer,
  all: readonly StackContainer[],
  matches: Matches,
): readonly StackContainer[] {
  const toNames = (item: StackContainer) => `${matches.get(item)?.candidates.map(formatCandidate)}`;
  const own = toNames(container);
  return all.filter((other) => toNames(other) !== own);
}

function selects(key: string, { name, image }: StackContainer): boolean {
  return (findProfileKey([key], name) ?? findProfileKey([key], image.text)) !== undefined;
}

function formatCandidate({ dockerfile, target }: Candidate): string {
  return target === undefined ? dockerfile : `${dockerfile} (stage ${target})`;
}

function toChoice(
  stackName: string,
  { name, logicalId }: StackContainer,
  { candidates, reason }: ImageMatch,
  key: string | undefined,
  given: string | undefined,
): ProjectChoice {
  const subject = `${stackName}/${isKnown(name) && name !== 'Main' ? name : logicalId}`;
  if (given !== undefined)
    return { kind: 'dockerfile', subject, chosen: given, reason: 'given with --dockerfile' };
  const alternatives = candidates.map(formatCandidate);
  const [only] = alternatives;
  if (only !== undefined && alternatives.length === 1 && key !== undefined)
    return { kind: 'dockerfile', subject, chosen: only, reason };
  const problem =
    alternatives.length > 1 ? 'several fit' : 'no name distinguishes the container from the others';
  const flag = `--dockerfile ${key === undefined || key.includes('*') ? '<image>' : key}=<path>`;
  return {
    kind: 'dockerfile',
    subject,
    chosen: null,
    alternatives,
    reason: `${problem}; choose with ${flag}, or images in overcast-cfn.yml`,
  };
}

/** An argument is unknown if it is computed, may be a secret, or differs between the builds. */
function describeBuild(
  files: ProjectFiles,
  { dockerfile, target, builds }: Candidate,
  others: readonly DescribedBuild[] = [],
): Omit<ProjectImage, 'image'> {
  const stated = builds.flatMap((build) => build.context ?? []);
  const alternatives = others.flatMap(
    (one) => (one.dockerfile === dockerfile && one.context) || [],
  );
  const context = inferContext(files, dockerfile, stated[0] ? [...stated, ...alternatives] : []);
  const all = Object.entries(Object.assign({}, ...builds.map(({ buildArgs }) => buildArgs)));
  const known = all.flatMap(([name, value]) => {
    const text = String(value);
    const isSame = builds.every(({ buildArgs }) => buildArgs[name] === text);
    const isSecret = mayHoldSecret(name) || /:\S*@/.test(text);
    return isSame && !isSecret && !text.includes(UNKNOWN) ? [[name, text] as const] : [];
  });
  const buildArgs = Object.fromEntries(known);
  const unknownArgs = all.flatMap(([name]) => (Object.hasOwn(buildArgs, name) ? [] : name));
  return {
    dockerfile,
    ...(context !== posix.dirname(dockerfile) && { context }),
    ...(target !== undefined && { target }),
    ...(known.length > 0 && { buildArgs }),
    ...(unknownArgs.length > 0 && { unknownArgs }),
  };
}

const listTaggedBuilds = memoizeWeakly((files: ProjectFiles): readonly DescribedBuild[] => {
  const dockerfiles = new Set(listDockerfiles(files));
  return dockerfiles.size > 1 ? listDescribedBuilds(files, dockerfiles) : [];
});

/** Returns the only build that the project tags with this name. Another tag can be an older version. */
export function findTaggedBuild(
  files: ProjectFiles,
  image: string,
): Omit<ProjectImage, 'image'> | undefined {
  const wanted = splitImageName(image);
  if (!isKnown(wanted.repository)) return undefined;
  const fits = ({ registry, repository, tag }: typeof wanted): boolean =>
    repository === wanted.repository &&
    (tag || 'latest') === (wanted.tag || 'latest') &&
    (registry === wanted.registry ||
      (registry !== '' && wanted.registry !== '' && !isKnown(registry + wanted.registry)));
  const builds = listTaggedBuilds(files).filter(({ tags }) => tags.map(splitImageName).some(fits));
  const [first] = builds;
  if (!first || builds.some(({ dockerfile }) => dockerfile !== first.dockerfile)) return undefined;
  return describeBuild(files, { dockerfile: first.dockerfile, target: first.target, builds });
}
