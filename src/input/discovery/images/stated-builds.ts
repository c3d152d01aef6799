// Finds the build that the project's files state for an image.

import { UNKNOWN } from '../../images/index.ts';
import {
  type Candidate,
  hasVariant,
  type ImageEvidence,
  type ImageMatch,
  indexDockerfiles,
  preferCommands,
  selectBuilds,
} from './candidates.ts';
import type { StackContainer } from './containers.ts';
import { classifyImage, isKnown, isPlaceholderName, splitImageName } from './names.ts';

/** The words in a name decide between builds, but never rule out the only one that fits. */
export function findStatedBuild(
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
