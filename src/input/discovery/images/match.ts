import { memoize, memoizeWeakly } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import { isImageToken } from '../../language/index.ts';
import type { ProjectFiles } from '../model.ts';
import type { DescribedBuild } from './build-commands.ts';
import type { StackContainer } from './containers.ts';
import {
  countSharedDirectories,
  findLastStage,
  isAuxiliaryName,
  isDeployableBelow,
  listDockerfileKeywords,
  packagesServer,
} from './dockerfiles.ts';
import {
  classifyImage,
  isKnown,
  isPlaceholderName,
  listKeywords,
  mayBeBuilt,
  splitImageName,
  splitWords,
} from './names.ts';

/** A Dockerfile and stage, with the builds of the project that use them. */
export interface Candidate {
  readonly dockerfile: string;
  readonly target: string | undefined;
  readonly builds: readonly DescribedBuild[];
}

export interface ImageMatch {
  /** If there are several, none is used. */
  readonly candidates: readonly Candidate[];
  readonly reason: string;
  /** Whether the project's files establish that this build produces the image. */
  readonly isCertain?: boolean;
  /** Set if no file states that, but nothing else can produce the image. */
  readonly isInferred?: boolean;
}

export interface ImageEvidence {
  readonly files: ProjectFiles;
  readonly dockerfiles: readonly string[];
  readonly builds: readonly DescribedBuild[];
  /** The containers of all stacks. */
  readonly containers: readonly StackContainer[];
}

/** Too common to identify an image as a part of a longer name. */
const GENERIC_WORD = /^(app|application|server|deploy|deployment|infra|infrastructure|build|aws)$/;

const SERVER_WORD = /^(app|application|server|api|backend|web|webapp)$/;
const INFRASTRUCTURE_WORD =
  /^(infra(structure)?|deploy(ments?)?|(dev)?ops|iac|aws|cdk|cfn?|cloud|formation|cloudformation|templates?|stacks?)$/;

/** Servers whose public image is often copied to a private registry. */
const STOCK_IMAGE =
  /(^|\/)(nginx|httpd|haproxy|traefik|redis|valkey|memcached|postgres(ql)?|mysql|mariadb|mongo(db)?|rabbitmq)$/i;

/** Finds the Dockerfiles that fit a container by the strongest evidence that there is. */
export function matchImage(
  container: StackContainer,
  evidence: ImageEvidence,
): ImageMatch | undefined {
  if (container.isUnread || !mayBeBuilt(container)) return undefined;
  const candidates = listCandidates(container, evidence);
  return (
    findStatedBuild(container, candidates, evidence) ??
    guessFromNames(container, candidates, evidence)
  );
}

/** The words in a name decide between builds, but never rule out the only one that fits. */
function findStatedBuild(
  container: StackContainer,
  likely: readonly Candidate[],
  evidence: ImageEvidence,
): ImageMatch | undefined {
  const kind = classifyImage(container);
  const usual =
    kind === 'other'
      ? undefined
      : (matchRepository(container, likely, evidence) ??
        (kind === 'private'
          ? (matchParameter(container, likely, evidence) ??
            matchImageDefinition(container, likely, evidence))
          : undefined));
  if (usual?.isCertain && kind === 'private') return usual;
  const pushed = matchFullName(container, indexDockerfiles(evidence).commands, likely);
  if (pushed?.isCertain) return pushed;
  // A published image can be older than the Dockerfile.
  if (usual) return { ...usual, isCertain: false };
  return pushed ?? matchParameter(container, indexDockerfiles(evidence).commands, evidence);
}

/** Finds the commands that tag a build for the registry and the repository of the image. */
function matchFullName(
  { image }: StackContainer,
  commands: readonly Candidate[],
  likely: readonly Candidate[],
): ImageMatch | undefined {
  const { registry, repository, tag } = splitImageName(image.text);
  if (!isKnown(repository) || (registry === '' && !repository.includes('/'))) return undefined;
  const isPrivate = (host: string): boolean => host.includes('.dkr.ecr.') || host === UNKNOWN;
  const select = (isTag: (other: string) => boolean): readonly Candidate[] =>
    selectBuilds(commands, ({ tags }) =>
      tags
        .map(splitImageName)
        .some(
          (one) =>
            one.repository === repository &&
            (one.registry === registry || [one.registry, registry].every(isPrivate)) &&
            isTag(one.tag),
        ),
    );
  const exact = select((other) => other === tag);
  // A tag such as `bootstrap` names an image that is only there until the first build.
  const all =
    exact.length > 0 || isPlaceholderName(tag)
      ? exact
      : select((other) => !isKnown(other) || !isKnown(tag));
  const preferred = all.filter((one) =>
    likely.some(({ dockerfile }) => dockerfile === one.dockerfile),
  );
  const candidates = preferred.length > 0 ? preferred : all;
  const build = candidates[0]?.builds[0];
  if (build === undefined) return undefined;
  const isCertain =
    registry !== '' && (exact.length > 0 || isPrivate(registry)) && !hasVariant(build, likely);
  return { candidates, reason: `${build.file} builds it under the image's name`, isCertain };
}

function guessFromNames(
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

function hasVariant(own: Pick<Candidate, 'dockerfile'>, all: readonly Candidate[]): boolean {
  return all.some((one) => one.dockerfile !== own.dockerfile && toLabel(one) === toLabel(own));
}

/** A command passes the tag of a build as the parameter that is the container's image. */
function matchParameter(
  container: StackContainer,
  all: readonly Candidate[],
  { containers }: ImageEvidence,
): ImageMatch | undefined {
  // Stacks that have a parameter of the same name can get different images.
  const own = container.image.sources.filter((name) =>
    containers.every((one) => one === container || !one.image.sources.includes(name)),
  );
  const candidates = selectBuilds(all, ({ parameters = [] }) =>
    parameters.some((name) => own.includes(name)),
  );
  const build = candidates[0]?.builds[0];
  if (build === undefined) return undefined;
  const reason = `${build.file} builds it, and its name is passed as the image`;
  return { candidates, reason, isCertain: !hasVariant(build, all) };
}

/** Every container is compared with every Dockerfile, so each is interpreted only once. */
const indexDockerfiles = memoizeWeakly((evidence: ImageEvidence) => ({
  getKeywords: memoize(listDockerfileKeywords),
  commands: listCommandCandidates(evidence),
  entries: evidence.dockerfiles.map((dockerfile) => ({
    dockerfile,
    getCandidates: memoize((shared: number) =>
      isDeployableBelow(evidence.files, dockerfile, shared) ? listStages(dockerfile, evidence) : [],
    ),
  })),
}));

/** Lists what the commands of the project build, whatever the names of their files and stages. */
function listCommandCandidates({ files, builds }: ImageEvidence): readonly Candidate[] {
  const found = new Map<string, Candidate>();
  for (const build of builds.filter(
    ({ service, target }) => !service && !target?.includes(UNKNOWN),
  )) {
    const { dockerfile } = build;
    const target =
      build.target && build.target !== findLastStage(files, dockerfile) ? build.target : undefined;
    const key = `${dockerfile} ${target}`;
    found.set(key, { dockerfile, target, builds: [...(found.get(key)?.builds ?? []), build] });
  }
  return [...found.values()];
}

function listCandidates(
  { template }: StackContainer,
  evidence: ImageEvidence,
): readonly Candidate[] {
  return indexDockerfiles(evidence).entries.flatMap(({ dockerfile, getCandidates }) =>
    getCandidates(countSharedDirectories(dockerfile, template)),
  );
}

function listStages(
  dockerfile: string,
  { files, builds }: Pick<ImageEvidence, 'files' | 'builds'>,
): readonly Candidate[] {
  const lastStage = findLastStage(files, dockerfile);
  const own = builds.filter(
    (build) =>
      build.dockerfile === dockerfile &&
      !isAuxiliaryName(build.target ?? '') &&
      !(build.service !== undefined && isAuxiliaryName(`${build.file} ${build.service}`)),
  );
  const toTarget = ({ target }: DescribedBuild) => (target === lastStage ? undefined : target);
  const targets = own.length === 0 ? [undefined] : [...new Set(own.map(toTarget))];
  return targets
    .filter((target) => (target === undefined ? !isAuxiliaryName(lastStage) : isKnown(target)))
    .map((target) => ({
      dockerfile,
      target,
      builds: own.filter((build) => toTarget(build) === target),
    }));
}

/** Returns how the project builds a Dockerfile. Among several stages, the last one is the default. */
export function findCandidate(
  dockerfile: string,
  evidence: Pick<ImageEvidence, 'files' | 'builds'>,
): Candidate {
  const all = preferCommands(listStages(dockerfile, evidence));
  const found = all.length === 1 ? all[0] : all.find(({ target }) => target === undefined);
  return found ?? { dockerfile, target: undefined, builds: [] };
}

/** Keeps the candidates that have such a build, with only those builds. */
function selectBuilds(
  candidates: readonly Candidate[],
  isSelected: (build: DescribedBuild) => boolean,
): readonly Candidate[] {
  return candidates
    .filter(({ builds }) => builds.some(isSelected))
    .map((candidate) => ({ ...candidate, builds: candidate.builds.filter(isSelected) }));
}

function selectCommands(candidates: readonly Candidate[]): readonly Candidate[] {
  return selectBuilds(candidates, ({ service }) => service === undefined);
}

/** Compose files often describe only a development setup, so other builds take precedence. */
function preferCommands(candidates: readonly Candidate[]): readonly Candidate[] {
  const built = selectCommands(candidates);
  return built.length > 0 ? built : candidates;
}

function matchRepository(
  { image }: StackContainer,
  all: readonly Candidate[],
  { containers }: ImageEvidence,
): ImageMatch | undefined {
  const { repository, tag } = splitImageName(image.text);
  if (!isKnown(repository)) return undefined;
  const select = (isTag: (other: string) => boolean) =>
    selectBuilds(all, ({ tags }) =>
      tags.map(splitImageName).some((name) => name.repository === repository && isTag(name.tag)),
    );
  // One repository can hold different images under different tags.
  const isShared = containers
    .map((other) => splitImageName(other.image.text))
    .some((other) => other.repository === repository && other.tag !== tag);
  const exact = select((other) => isKnown(tag) && other === tag);
  const candidates = preferCommands(exact.length > 0 || isShared ? exact : select(() => true));
  const build = candidates[0]?.builds[0];
  if (build === undefined) return undefined;
  const isCertain = candidates.some(({ builds }) =>
    builds.some(({ service, tags }) => service === undefined || tags[0]?.includes('.dkr.ecr.')),
  );
  const reason = `${build.file} builds it under the image's name`;
  return { candidates, reason, isCertain: isCertain && !hasVariant(build, all) };
}

/** A build spec that writes `imagedefinitions.json` names the container of the image that it builds. */
function matchImageDefinition(
  { name }: StackContainer,
  all: readonly Candidate[],
  { files, builds, containers }: ImageEvidence,
): ImageMatch | undefined {
  const candidates = selectBuilds(all, ({ file }) => {
    const text = files.read(file) ?? '';
    const names = [...text.matchAll(/"name\\?": ?\\?"([^"\\]*)\\?", ?\\?"imageUri/g)];
    const isOnly = names.length === 1 && builds.filter((build) => build.file === file).length === 1;
    return isOnly && names[0]?.[1] === name;
  });
  const build = candidates[0]?.builds[0];
  if (build === undefined) return undefined;
  const isUnique = containers.filter((one) => one.name === name).length === 1;
  const reason = `${build.file} builds it for a container of this name`;
  return { candidates, reason, isCertain: isUnique && !hasVariant(build, all) };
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

/** Is equal for variants of one Dockerfile, such as `api/Dockerfile` and `api/Dockerfile.prod`. */
function toLabel({ dockerfile }: Pick<Candidate, 'dockerfile'>): string {
  return `${dockerfile.replace(/[^/]*$/, '')} ${listDockerfileKeywords(dockerfile)}`;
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
function isLinked(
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
