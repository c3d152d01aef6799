// Values that RegisterTaskDefinition rejects although its API model allows them. An empty one
// usually comes from a parameter or variable that is not set.

import type { JsonObject, Path } from '../../../base/common/index.ts';
import { getImageReferenceHint } from '../task-start/image-reference.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, list } from './request-values.ts';

const MAX_IMAGE_LENGTH = 255;

export function validateRequiredValues(
  container: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return [
    ...validateImage(asResolvedString(container['image']), [...at, 'image']),
    ...errorIf(
      container['workingDirectory'] === '', // ECS rule 1.201
      'workingDirectory should be at least 1 characters long.',
      [...at, 'workingDirectory'],
      "Remove WorkingDirectory to use the image's. If it comes from an optional parameter, use Fn::If with AWS::NoValue.",
    ),
    ...list(container['environment']).flatMap((variable, index) =>
      errorIf(
        asResolvedString(variable['name'])?.trim() === '', // ECS rule 1.202
        'Environment variable name cannot be null or blank.',
        [...at, 'environment', index, 'name'],
        'Give the variable a Name, or remove it.',
      ),
    ),
  ];
}

/** Other malformed references are registered, and fail when they are pulled (ECS rule 1.203). */
function validateImage(image: string | undefined, path: Path): readonly EcsRequestError[] {
  if (!image) return [];
  const [name = ''] = image.split('@');
  if (name === '') {
    const hint =
      'The image is only a digest. Put the repository before it, as in repository@sha256:…. If the repository comes from a parameter or variable, make sure that the value is not empty.';
    return [{ message: 'Container.image repository should not be null or empty.', path, hint }];
  }
  if (name.length > MAX_IMAGE_LENGTH) {
    const hint = `The image has ${name.length} characters without its digest. Shorten the repository or the tag.`;
    return [
      { message: `Container.image should be ${MAX_IMAGE_LENGTH} characters or less`, path, hint },
    ];
  }
  if (!/[\s$<>{}"']/.test(image)) return [];
  const hint = /^\S+$/.test(image)
    ? getImageReferenceHint(image)
    : 'Remove the spaces and line breaks from the image.';
  return [{ message: 'Container.image contains invalid characters.', path, hint }];
}
