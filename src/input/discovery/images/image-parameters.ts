// Finds the parameters whose value says which image a container runs.

import { isObject, type JsonValue, toObject } from '../../../base/common/index.ts';
import type { ProjectFiles } from '../model.ts';
import { type ImageStack, listStackContainers } from './containers.ts';
import { splitWords } from './names.ts';

/** A parameter that supplies the image of a container. */
export interface ImageParameter {
  readonly name: string;
  /** The position of the container in `listStackContainers`. */
  readonly index: number;
  /** Whether the value is only a tag or a digest. */
  readonly isVersion: boolean;
}

const MARK = '\u0001';
/** Another value in these places changes at most a task definition or a label. */
const HARMLESS_KEY = /^(ContainerDefinitions|PrimaryContainer|Tags|Description|Metadata)$/i;

/**
 * Lists those of the named parameters that give an image its whole name, its version, or else its
 * whole repository. One that also shapes other resources, like the name of an environment, is none.
 */
export function listImageParameters(
  files: ProjectFiles,
  stack: ImageStack,
  names: readonly string[],
): readonly ImageParameter[] {
  const { containers } = listStackContainers(files, stack);
  const uses = names
    .filter((name) => stack.parameters[name])
    .filter((name) => containers.some(({ image }) => image.sources.includes(name)))
    .flatMap((name) => {
      const value = stack.parameters[name] ?? '';
      const parameters = { ...stack.parameters, [name]: `${value}${MARK}` };
      const marked = listStackContainers(files, { ...stack, parameters }).containers;
      const isDedicated = hasImageWord(name) || !isUsedElsewhere(stack, name);
      return containers.flatMap(({ image: { text }, logicalId, name: container }, index) => {
        const twin = marked.find(
          (one) =>
            one.logicalId === logicalId &&
            one.name === container &&
            one.image.text.replaceAll(MARK, '') === text,
        );
        const [before = '', after] = twin?.image.text.split(MARK) ?? [];
        if (after === undefined || !(isDedicated || text === value)) return [];
        const isVersion = /[:@][^/]*$/.test(before.slice(0, -value.length));
        const isLast = isVersion ? !after.includes('/') : after === '';
        const isRepository = before === value && /^[:@]/.test(after);
        return isLast || isRepository ? { name, index, isVersion, isLast } : [];
      });
    });
  return uses
    .filter((use) => use.isLast || !uses.some((one) => one.index === use.index && one.isLast))
    .map(({ isLast, ...use }) => use);
}

function hasImageWord(name: string): boolean {
  return splitWords(name).some((word) => /^(image|tag|digest)$/.test(word));
}

function isUsedElsewhere({ template: { body } }: ImageStack, name: string): boolean {
  const isUsed = (value: JsonValue | undefined): boolean => {
    if (typeof value === 'string') return value.includes(`\${${name}}`);
    if (Array.isArray(value)) return value.some(isUsed);
    return (
      isObject(value) &&
      (value['Ref'] === name ||
        Object.entries(value).some(
          ([key, item]) => !HARMLESS_KEY.test(key) && !hasImageWord(key) && isUsed(item),
        ))
    );
  };
  return ['Resources', 'Conditions'].some((section) =>
    Object.values(toObject(body[section])).some(isUsed),
  );
}
