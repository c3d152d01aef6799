import { matchesWildcard } from '../../base/common/index.ts';
import { UNKNOWN } from './shell.ts';

/** A local image for the containers that fit two patterns, which can contain `UNKNOWN`. Persisted. */
export interface ImageReplacement {
  readonly container: string;
  readonly image: string;
  /** The images of other containers that `image` would fit too. */
  readonly except: readonly string[];
  readonly local: string;
}

interface NamedImage {
  /** Of the container. */
  readonly name: string;
  readonly image: string;
}

/** Whether a text can be the value of a pattern, in which `UNKNOWN` stands for any text. */
export function fitsPattern(pattern: string, text: string): boolean {
  return matchesWildcard(pattern, text, UNKNOWN);
}

/** Returns the local image of the first replacement that selects a container. */
export function findReplacement(
  replacements: readonly ImageReplacement[],
  container: NamedImage,
): string | undefined {
  return replacements.find((one) => selectsContainer(one, container))?.local;
}

export function selectsContainer(
  patterns: Omit<ImageReplacement, 'local'>,
  { name, image }: NamedImage,
): boolean {
  return (
    fitsPattern(patterns.container, name) &&
    fitsPattern(patterns.image, image) &&
    !patterns.except.some((other) => fitsPattern(other, image))
  );
}

/** Replaces the account and Region in the name of an image in Amazon ECR. */
export function omitEcrPlace(image: string): string {
  return image.replace(/^[^/]*\.dkr\.ecr\.[^/]*\//, 'ecr/');
}

/** Whether an image is one that templates use until the real one exists. It serves port 80, or nothing. */
export function isSampleImage(image: string): boolean {
  return /(^|\/)(nginx|httpd|amazon-ecs-sample|hello-world|busybox|alpine)(:[^/]*)?(@.*)?$/.test(
    image,
  );
}
