// Traces the names of images to the inputs of their template.

import {
  isGuess,
  type JsonValue,
  type Path,
  PLACEHOLDER_REGISTRY,
  toObject,
} from '../../../base/common/index.ts';
import { type StackModels, type TracedInput, traceValue } from './trace.ts';

const IMAGE_KEY = /^(image|ImageIdentifier)$/i;
const CONTAINER_KEY =
  /^(ContainerDefinitions|PrimaryContainer|SourceConfiguration|ImageRepository|\d+)$/i;

/** Returns the inputs of the image of each container that a resource defines, in order. */
export function traceImages(
  models: StackModels,
  stackName: string,
  logicalId: string,
): readonly (readonly TracedInput[])[] {
  const listPaths = (value: JsonValue | undefined, path: Path): readonly Path[] =>
    (Array.isArray(value) ? [...value.entries()] : Object.entries(toObject(value))).flatMap(
      ([key, member]) => {
        if (IMAGE_KEY.test(`${key}`)) return [[...path, key]];
        return CONTAINER_KEY.test(`${key}`) ? listPaths(member, [...path, key]) : [];
      },
    );
  const properties = models.get(stackName)?.resources[logicalId]?.properties;
  return listPaths(properties, ['Resources', logicalId, 'Properties']).map((path) =>
    traceValue(models, stackName, path),
  );
}

/** Selects the placeholders that name the repository. An invented tag or account leaves the template's own. */
export function selectInventedRepositories(
  image: string,
  inputs: readonly TracedInput[],
): readonly TracedInput[] {
  return inputs.filter(
    ({ origin, isCondition }) =>
      !isCondition &&
      isGuess(origin) &&
      origin?.value?.includes('/') &&
      image.startsWith(origin.value),
  );
}

export function isInventedImage(image: string, inputs: readonly TracedInput[]): boolean {
  return (
    image.startsWith(`${PLACEHOLDER_REGISTRY}/`) ||
    selectInventedRepositories(image, inputs).length > 0
  );
}
