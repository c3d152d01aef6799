import {
  containsPlaceholder,
  type LogicalId,
  PLACEHOLDER_REGISTRY,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { findContainerKey } from '../../input/images/index.ts';
import { findToken } from '../../input/language/index.ts';
import { findImageBehavior } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { getKnownImages } from '../../runtime/loop/known-images.ts';
import { findGivenImage, getStackSettings, type World } from '../../runtime/world/index.ts';
import type { UnknownImage } from '../documents/proof.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import { CHECKED, type Level, partial, unchecked } from './coverage-infrastructure.ts';

interface ServiceLocation {
  readonly world: World;
  readonly stack: Stack;
  readonly logicalId: LogicalId;
  readonly request: Pick<ResolvedDeploy, 'images' | 'builds'>;
}

interface Container {
  readonly image: string;
  readonly name: string;
  readonly needsLogin: boolean;
  readonly isLinux: boolean;
}

interface ImageCoverage {
  readonly start: Level;
  readonly health: Level;
  readonly unknownImages: readonly UnknownImage[];
}

const NOT_RUN = unchecked('containers not run');
const DESCRIBED = partial('as the scenario describes');
const PRIVATE_ECR = /^\d{12}\.dkr[.-]ecr/;

/** Finds what is known about the containers of a service that started a task. */
export function assessImages(
  { world, stack, logicalId, request }: ServiceLocation,
  containers: readonly Container[],
): ImageCoverage {
  if (isRealTime(world)) {
    const isReplaced = containers.some(
      (one) =>
        Object.hasOwn(request.images, one.image) ||
        Object.values(request.images).includes(findGivenImage(world, stack, one) ?? ''),
    );
    const level = isReplaced ? partial('--image replaces an image') : CHECKED;
    return { start: level, health: level, unknownImages: [] };
  }
  const known = getKnownImages(world, stack, logicalId);
  const hasScenario = Boolean(getStackSettings(world, stack)?.scenario);
  const matches = containers.map((item) => ({
    ...item,
    ...findImageBehavior(known, item.image, [], item.name),
  }));
  const described = hasScenario ? matches.filter(({ named }) => named) : [];
  const unknown = matches.filter((match) => !described.includes(match));
  const unknownImages = unknown.map(({ image, name, needsLogin, isLinux }): UnknownImage => {
    const hasDockerfile = findContainerKey(known.profiles, name, image) !== undefined;
    const isBuilt =
      Object.hasOwn(known.builds ?? {}, image.slice(image.lastIndexOf(':') + 1)) ||
      Object.hasOwn(request.builds ?? {}, image);
    const isInvented =
      image.startsWith(PLACEHOLDER_REGISTRY) ||
      containsPlaceholder(image, known.invented ?? []) ||
      findToken(image) !== undefined;
    const pulled = needsLogin || PRIVATE_ECR.test(image) ? 'private' : 'public';
    return {
      image,
      source: isBuilt ? 'build' : isInvented ? 'invented' : pulled,
      hasDockerfile,
      isLinux,
    };
  });
  const reasons = [
    ...(described.length > 0 ? DESCRIBED.reasons : []),
    ...(unknownImages.some(({ hasDockerfile }) => hasDockerfile)
      ? ['inferred from a Dockerfile']
      : []),
  ];
  const describesHealth = described.some(
    ({ behavior }) => (behavior.listens ?? behavior.paths ?? behavior.healthcheck) !== undefined,
  );
  const rest = unknownImages.some(({ hasDockerfile }) => !hasDockerfile) ? NOT_RUN.reasons : [];
  return {
    start: reasons.length === 0 ? NOT_RUN : { status: 'partial', reasons: [...reasons, ...rest] },
    health: describesHealth ? DESCRIBED : NOT_RUN,
    unknownImages,
  };
}
