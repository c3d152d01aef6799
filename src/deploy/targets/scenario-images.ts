// Applies what a scenario says about images to the images of one stack.

import { getMember, toObject, toStrings } from '../../base/common/index.ts';
import { fitsPattern } from '../../input/images/index.ts';
import { findImageBehavior, type Scenario } from '../../input/scenario/index.ts';
import type { StackTarget } from './targets.ts';

/** Applies the entries for asset names to the assets' tags, and fails the pull of a missing image. */
export function resolveScenarioImages(
  given: Scenario | null,
  { builds = {}, givenImages = [] }: Pick<StackTarget, 'builds' | 'givenImages'>,
): Scenario | null {
  if (given === null) return null;
  const scenario = omitImageFacts(
    given,
    (image) =>
      Object.hasOwn(builds, image.slice(image.lastIndexOf(':') + 1)) ||
      givenImages.some(
        (one) =>
          one.kind !== 'parameter' && fitsPattern(one.image, image) && !one.except.includes(image),
      ),
  );
  const named = Object.entries(builds).flatMap(([tag, { name = '' }]) => {
    const behavior = Object.hasOwn(scenario.images, name) ? scenario.images[name] : undefined;
    return behavior === undefined ? [] : [[`*:${tag}`, behavior] as const];
  });
  const missing = listMissingImages(scenario)
    .filter((image) => !findImageBehavior(scenario, image).named)
    .map((image) => [image, { pull: ['not-found'], output: [] }] as const);
  const images = { ...scenario.images, ...Object.fromEntries([...named, ...missing]) };
  return { ...scenario, images };
}

export function listMissingImages({ world }: Scenario): readonly string[] {
  return toStrings(getMember(world['missing'], 'images'));
}

/** What a registry has now says nothing about an image that is pushed before the deployment. */
export function omitImageFacts(scenario: Scenario, isPushed: (image: string) => boolean): Scenario {
  const { missing, image_platforms: platforms } = scenario.world;
  const images = listMissingImages(scenario);
  const known = Object.entries(toObject(platforms)).filter(([image]) => !isPushed(image));
  const world = {
    ...scenario.world,
    ...(platforms !== undefined && { image_platforms: Object.fromEntries(known) }),
    ...(images.length > 0 && {
      missing: { ...toObject(missing), images: images.filter((image) => !isPushed(image)) },
    }),
  };
  return { ...scenario, world };
}
