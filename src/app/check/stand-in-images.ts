import { getUrlSuffix, PLACEHOLDER_REGISTRY } from '../../base/index.ts';
import { listStandInImages, type ProjectChoice, type ProjectFiles } from '../../project/index.ts';
import type { LinkedTarget } from '../planning/parameter-sources.ts';
import type { StackGroup } from './stack-groups.ts';

/** Gives placeholders to the image parameters whose default, such as `nginx`, a pipeline replaces. */
export function replaceStandInImages(
  groups: readonly StackGroup[],
  files: ProjectFiles,
): { groups: readonly StackGroup[]; choices: readonly ProjectChoice[] } {
  const choices: ProjectChoice[] = [];
  const replace = (stack: LinkedTarget, isBorrowed: boolean): LinkedTarget => {
    const { stackName, template, parameters, place, parameterSources = {} } = stack;
    const { accountId, region } = place;
    const found = listStandInImages(files, { name: stackName, template, parameters });
    const inventions = found
      .filter(({ parameter }) => !Object.hasOwn(parameterSources, parameter))
      .map(({ parameter: name, needsEcr, reason }) => {
        if (!isBorrowed)
          choices.push({
            kind: 'parameters',
            subject: `${stackName}/${name}`,
            chosen: 'a placeholder',
            reason: `its default is a sample image, and ${reason}; set it with --parameter-overrides ${name}=<image>`,
          });
        const ecr = `${accountId}.dkr.ecr.${region}.${getUrlSuffix(region)}`;
        const value = `${needsEcr ? ecr : PLACEHOLDER_REGISTRY}/image:latest`;
        return { kind: 'parameter', name, value } as const;
      });
    if (inventions.length === 0) return stack;
    const values = Object.fromEntries(inventions.map(({ name, value }) => [name, value]));
    return {
      ...stack,
      parameters: { ...parameters, ...values },
      invented: [...(stack.invented ?? []), ...Object.values(values)],
      inventions: [...(stack.inventions ?? []), ...inventions],
    };
  };
  const replaced = groups.map(({ stacks, ...group }) => ({
    ...group,
    stacks: stacks.map((stack) =>
      replace(stack, group.borrowed?.includes(stack.stackName) === true),
    ),
  }));
  return { groups: replaced, choices };
}
