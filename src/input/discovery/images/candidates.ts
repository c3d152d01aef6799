// Lists the Dockerfiles and stages that can produce an image.

import { memoize, memoizeWeakly } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { ProjectFiles } from '../model.ts';
import type { DescribedBuild } from './build-commands.ts';
import type { StackContainer } from './containers.ts';
import {
  countSharedDirectories,
  findLastStage,
  isAuxiliaryName,
  isDeployableBelow,
  listDockerfileKeywords,
} from './dockerfiles.ts';
import { isKnown } from './names.ts';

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

export function hasVariant(own: Pick<Candidate, 'dockerfile'>, all: readonly Candidate[]): boolean {
  return all.some((one) => one.dockerfile !== own.dockerfile && toLabel(one) === toLabel(own));
}

/** Every container is compared with every Dockerfile, so each is interpreted only once. */
export const indexDockerfiles = memoizeWeakly((evidence: ImageEvidence) => ({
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

export function listCandidates(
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
export function selectBuilds(
  candidates: readonly Candidate[],
  isSelected: (build: DescribedBuild) => boolean,
): readonly Candidate[] {
  return candidates
    .filter(({ builds }) => builds.some(isSelected))
    .map((candidate) => ({ ...candidate, builds: candidate.builds.filter(isSelected) }));
}

export function selectCommands(candidates: readonly Candidate[]): readonly Candidate[] {
  return selectBuilds(candidates, ({ service }) => service === undefined);
}

/** Compose files often describe only a development setup, so other builds take precedence. */
export function preferCommands(candidates: readonly Candidate[]): readonly Candidate[] {
  const built = selectCommands(candidates);
  return built.length > 0 ? built : candidates;
}

/** Is equal for variants of one Dockerfile, such as `api/Dockerfile` and `api/Dockerfile.prod`. */
export function toLabel({ dockerfile }: Pick<Candidate, 'dockerfile'>): string {
  return `${dockerfile.replace(/[^/]*$/, '')} ${listDockerfileKeywords(dockerfile)}`;
}
