import type { CheckRequest } from '../../../deploy/requests/index.ts';
import type { ProjectChoice } from '../../../input/discovery/index.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import type { LoadedProject } from '../load/load-project.ts';
import { addProjectImages } from './group-images.ts';
import { addPipelineDefinitions } from './pipeline-definitions.ts';
import type { StackGroup } from './stack-groups.ts';
import { replaceStandInDefaults } from './stand-in-defaults.ts';

/**
 * Adds what one version of a project says about its stacks outside their templates. The work tree
 * and the base both pass through here, so that equal files give equal stacks.
 *
 * @returns the groups in the same order
 */
export async function prepareGroups(
  opened: readonly StackGroup[],
  version: LoadedProject,
  request: CheckRequest,
  scenario: Scenario | undefined,
): Promise<{ groups: readonly StackGroup[]; choices: readonly ProjectChoice[] }> {
  const { files, project } = version;
  const replaced = await replaceStandInDefaults(opened, files, scenario?.world, project.stacks);
  const defined = addPipelineDefinitions(replaced.groups, version);
  const { groups, choices } = await addProjectImages(defined.groups, version, request);
  return { groups, choices: [...replaced.choices, ...defined.choices, ...choices] };
}
