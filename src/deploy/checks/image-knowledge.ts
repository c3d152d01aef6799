import type { LintInput } from '../../analysis/lint/index.ts';
import { findImageBehavior, type Scenario } from '../../input/scenario/index.ts';
import type { World } from '../../runtime/world/index.ts';
import type { StackTarget } from '../targets/targets.ts';

/** Gives lint rules a stack's image profiles, and the images that a scenario or a start describes instead. */
export function getImageKnowledge(
  { profiles, builds = {} }: Pick<StackTarget, 'profiles' | 'builds'>,
  scenario: Scenario | null | undefined,
  { started }: Pick<World, 'started'> = {},
): Pick<LintInput, 'profiles' | 'isImageDescribed'> {
  const observed = Object.values(started?.services ?? {}).map(({ images }) => images);
  const images: Scenario['images'] = Object.assign({}, scenario?.images, ...observed);
  return {
    profiles,
    isImageDescribed(image) {
      // An unresolved image usually comes from a repository of the deployment.
      if (typeof image !== 'string')
        return Object.keys(images).some((key) => /\*|\.ecr\./.test(key));
      const asset = builds[image.slice(image.lastIndexOf(':') + 1)]?.name ?? '';
      return Object.hasOwn(images, asset) || findImageBehavior({ images }, image).named;
    },
  };
}
