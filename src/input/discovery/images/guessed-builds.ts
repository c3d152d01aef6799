// Guesses the build of an image from names and paths.

import { memoizeWeakly } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import { isImageToken } from '../../language/index.ts';
import type { ProjectFiles } from '../model.ts';
import {
  type Candidate,
  hasVariant,
  type ImageEvidence,
  type ImageMatch,
  indexDockerfiles,
  preferCommands,
  selectBuilds,
  selectCommands,
  toLabel,
} from './candidates.ts';
import type { StackContainer } from './containers.ts';
import { countSharedDirectories, listDockerfileKeywords, packagesServer } from './dockerfiles.ts';
import { classifyImage, isKnown, listKeywords, splitImageName, splitWords } from './names.ts';

/** Too common to identify an image as a part of a longer name. */
const GENERIC_WORD = /^(app|application|server|deploy|deployment|infra|infrastructure|build|aws)$/;

const SERVER_WORD = /^(app|application|server|api|backend|web|webapp)$/;
const INFRASTRUCTURE_WORD =
  /^(infra(structure)?|deploy(ments?)?|(dev)?ops|iac|aws|cdk|cfn?|cloud|formation|cloudformation|templates?|stacks?)$/;

/** Servers whose public image is often copied to a private registry. */
const STOCK_IMAGE =
  /(^|\/)(nginx|httpd|haproxy|traefik|redis|valkey|memcached|postgres(ql)?|mysql|mariadb|mongo(db)?|rabbitmq)$/i;

export function guessFromNames(
  container: StackContainer,
  candidates: readonly Candidate[],
  evidence: ImageEvidence,
): ImageMatch | undefined {
  if (classifyImage(container) !== 'private') return undefined;
  const named = matchNames(container, candidates, evidence);
  const match = named ?? matchOnlyImage(container, candidates, evidence);
  if (match === undefined) return undefined;
  const isCertain =
    isOnlyBuild(match, container, candidates, evidence) ||
    isOnlyServer(container, candidates, evidence, named !== undefined);
  return { ...match, isCertain, isInferred: isCertain };
}

/**
 * Whether the project has one Dockerfile and one image of its own, and both are the same server.
 * Being the only one is not enough, because a repository of infrastructure can have one for a tool.
 */
function isOnlyServer(
  container: StackContainer,
  [only, other]: readonly Candidate[],
  { files, containers }: ImageEvidence,
  isNamed: boolean,
): boolean {
  if (only === undefined || other !== undefined) return false;
  const { text, sources } = container.image;
  const { repository } = splitImageName(text);
  const users = containers.filter((one) => /private|asset/.test(classifyImage(one)));
  // The same parameter of another template can have another value.
  const isSame = ({ image, template }: StackContainer) =>
    image.text === text &&
    (isKnown(repository) ||
      (template === container.template && `${image.sources}` === `${sources}`));
  const isPushedElsewhere = only.builds
    .flatMap(({ tags }) => tags.map(splitImageName))
    .some((tag) => tag.registry !== '' && isKnown(tag.repository) && tag.repository !== repository);
  const shared = countSharedDirectories(only.dockerfile, toPlace(container));
  const purposes = listDockerfileKeywords(only.dockerfile.split('/').slice(shared).join('/'));
  const ports = users.flatMap((one) => one.ports ?? []);
  return (
    users.every(isSame) &&
    !isPushedElsewhere &&
    (isNamed || purposes.every((word) => SERVER_WORD.test(word))) &&
    packagesServer(files, only.dockerfile, ports)
  );
}

/** Returns the file that defines a container: its template, or the configuration of its CDK app. */
function toPlace({ template, appDirectory }: StackContainer): string {
  return appDirectory === undefined ? template : `${appDirectory}/cdk.json`;
}

/**
 * Keeps the only candidate in the directory tree that is nearest to the container, or else all. A
 * Dockerfile in a directory of infrastructure is as likely to be that of a tool.
 */
function preferNearest(
  candidates: readonly Candidate[],
  container: StackContainer,
): readonly Candidate[] {
  const place = toPlace(container);
  const nearest = selectBest(candidates, ({ dockerfile }) => {
    const shared = countSharedDirectories(dockerfile, place);
    const words = splitWords(place.split('/')[shared - 1] ?? '');
    return words.every((word) => INFRASTRUCTURE_WORD.test(word)) ? 0 : shared;
  });
  return nearest.length === 1 ? nearest : candidates;
}

/** Whether commands build one image, and only this container can run it. */
function isOnlyBuild(
  { candidates: [only, other] }: ImageMatch,
  container: StackContainer,
  all: readonly Candidate[],
  { builds, containers }: ImageEvidence,
): boolean {
  if (only === undefined || other !== undefined || hasVariant(only, all)) return false;
  const commands = builds.filter(({ service }) => service === undefined);
  const { repository } = splitImageName(container.image.text);
  return (
    // A known repository that no build names can be filled from elsewhere.
    (!isKnown(repository) || isImageToken(repository)) &&
    commands.some(({ dockerfile }) => dockerfile === only.dockerfile) &&
    selectCommands(all).every(
      ({ dockerfile, target }) => dockerfile === only.dockerfile && target === only.target,
    ) &&
    containers.every((one) => one === container || !/private|asset/.test(classifyImage(one)))
  );
}

function matchNames(
  container: StackContainer,
  all: readonly Candidate[],
  evidence: ImageEvidence,
): ImageMatch | undefined {
  const { containers } = evidence;
  const { getKeywords } = indexDockerfiles(evidence);
  const neighbors = containers.filter(
    (other) =>
      other.template === container.template &&
      classifyImage(other) === 'private' &&
      toIdentity(other) !== toIdentity(container),
  );
  const owners = container.owners.filter((name) =>
    neighbors.every((other) => !other.owners.includes(name)),
  );
  const { repository, tag } = splitImageName(container.image.text);
  const names = [
    ['image name', [repository, repository.split('/').at(-1) ?? '', tag]],
    ['image parameter', container.image.sources],
    ['container name', [container.name]],
    ['name of the task definition, service or stack', owners],
  ] as const;
  for (const [label, texts] of names) {
    for (const words of texts.map(listKeywords).filter((list) => list.length > 0)) {
      const composed = selectBuilds(
        all,
        ({ service = '' }) => listKeywords(service).join('') === words.join(''),
      );
      const file = composed[0]?.builds[0]?.file;
      const named = selectBest(all, ({ dockerfile }) => scoreName(getKeywords(dockerfile), words));
      const fitting = file === undefined ? named : addVariants(composed, all);
      if (fitting.length === 0) continue;
      const nearest = selectBest(
        fitting,
        ({ dockerfile }) => 1 + countSharedDirectories(dockerfile, container.template),
      );
      const subject = file === undefined ? 'its path' : `its service in ${file}`;
      const candidates = preferCommands(nearest);
      // For the only image, a Dockerfile that is built is as likely as one that only has its name.
      const built = isOnlyImage(container, containers)
        ? selectCommands(omitOtherImages(container, all))
        : [];
      const rivals = built.length === 1 && selectCommands(candidates).length === 0 ? built : [];
      return {
        candidates: preferNearest([...candidates, ...rivals], container),
        reason: `${subject} matches the ${label}`,
      };
    }
  }
  return undefined;
}

/** Compose may use `api/Dockerfile` while `api/Dockerfile.prod` is deployed. */
function addVariants(composed: readonly Candidate[], all: readonly Candidate[]): Candidate[] {
  const labels = composed.map(toLabel);
  return all.flatMap((candidate) => {
    const { dockerfile, target, builds } = candidate;
    const same = composed.filter((other) => other.dockerfile === dockerfile);
    if (same.length > 0) return same.some((other) => other.target === target) ? candidate : [];
    const isOtherService = builds.some(({ service }) => service !== undefined);
    return labels.includes(toLabel(candidate)) && !isOtherService ? candidate : [];
  });
}

/** An equal name scores highest, then the longest that the other name contains. */
function scoreName(own: readonly string[], other: readonly string[]): number {
  if (own.join('') === other.join('')) return Number.POSITIVE_INFINITY;
  const isContained = ` ${other.join(' ')} `.includes(` ${own.join(' ')} `);
  return isContained && !own.every((word) => GENERIC_WORD.test(word)) ? own.length : 0;
}

function selectBest(
  candidates: readonly Candidate[],
  score: (candidate: Candidate) => number,
): readonly Candidate[] {
  const scores = candidates.map(score);
  const best = Math.max(1, ...scores);
  return candidates.filter((_, index) => scores[index] === best);
}

/** Is equal for containers that appear to run the same image. */
const toIdentity = memoizeWeakly(({ image, expression }: StackContainer): string => {
  const { text, sources } = image;
  if (text === UNKNOWN && sources.length === 0) return JSON.stringify(expression ?? null);
  const names = [splitImageName(text).repository, ...(isKnown(text) ? [] : sources)];
  return [...new Set(names.flatMap(listKeywords))].join(' ');
});

function isOnlyImage(container: StackContainer, containers: readonly StackContainer[]): boolean {
  return containers.every((other) => {
    const kind = classifyImage(other);
    return kind !== 'asset' && (kind !== 'private' || toIdentity(other) === toIdentity(container));
  });
}

function matchOnlyImage(
  container: StackContainer,
  all: readonly Candidate[],
  { files, containers }: ImageEvidence,
): ImageMatch | undefined {
  const own = containers.filter((other) => classifyImage(other) === 'private');
  const isOnly = isOnlyImage(container, containers);
  const names = [container.name, splitImageName(container.image.text).repository];
  if (!isOnly || names.some((name) => STOCK_IMAGE.test(name))) return undefined;
  // Several templates with one kind of parameter can take different images from other repositories.
  const isShared = own.some(({ template }) => template !== container.template);
  const remaining = omitOtherImages(container, all);
  const candidates = preferCommands(remaining);
  // That one Dockerfile is for another image says nothing in favor of one with another purpose.
  const isLeftOver = remaining.length < all.length && selectCommands(candidates).length === 0;
  if (candidates.length === 0 || ((isShared || isLeftOver) && candidates.some(hasSpecificName)))
    return undefined;
  const which = isLeftOver ? ' that is not built under another name' : ' that is built';
  const nearest = preferNearest(candidates, container);
  if (!nearest.some((one) => isLinked(one, container, files))) return undefined;
  const subject =
    nearest.length < candidates.length
      ? 'the nearest Dockerfile'
      : `the only Dockerfile${all.length > 1 ? which : ''}`;
  return { candidates: nearest, reason: `${subject}, for the only private image` };
}

/** Being the only Dockerfile is no link. A build, a port, or a path that names nothing else is one. */
export function isLinked(
  { dockerfile, builds }: Candidate,
  container: StackContainer,
  files: ProjectFiles,
): boolean {
  const own = dockerfile.split('/').slice(countSharedDirectories(dockerfile, toPlace(container)));
  const words = [
    ...own.slice(0, -1).flatMap(listKeywords),
    ...listDockerfileKeywords(own.at(-1) ?? ''),
  ];
  return (
    builds.length > 0 ||
    words.every((word) =>
      [GENERIC_WORD, SERVER_WORD, INFRASTRUCTURE_WORD].some((one) => one.test(word)),
    ) ||
    packagesServer(files, dockerfile, container.ports ?? [])
  );
}

function hasSpecificName({ dockerfile }: Candidate): boolean {
  return listDockerfileKeywords(dockerfile).some((word) => !GENERIC_WORD.test(word));
}

/** Leaves out a Dockerfile whose path names a purpose, and that commands build only under other names. */
function omitOtherImages(
  { image }: StackContainer,
  all: readonly Candidate[],
): readonly Candidate[] {
  const { repository } = splitImageName(image.text);
  if (!isKnown(repository) || isImageToken(repository)) return all;
  const words = listKeywords(repository);
  const isOtherName = (tag: string) => {
    const name = splitImageName(tag).repository;
    return isKnown(name) && !listKeywords(name).some((word) => words.includes(word));
  };
  return all.filter((candidate) => {
    const builds = candidate.builds.filter(({ service }) => service === undefined);
    const isOther = builds.every(({ tags }) => tags.length > 0 && tags.every(isOtherName));
    return !(builds.length > 0 && isOther && hasSpecificName(candidate));
  });
}
