import type { LintInput } from '../../analysis/lint/index.ts';
import { findImageBehavior, type Scenario } from '../../input/scenario/index.ts';
import type { StackTarget } from '../targets/targets.ts';

/** Gives lint rules a stack's image profiles, and the images that a scenario describes instead. */
export function getImageKnowledge(
  { profiles, builds = {} }: Pick<StackTarget, 'profiles' | 'builds'>,
  scenario: Scenario | null | undefined,
): Pick<LintInput, 'profiles' | 'isImageDescribed'> {
  const images = scenario?.images ?? {};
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
