import { addProjectImages } from '../../../deploy/project/group-images.ts';
import type { LoadedProject } from '../../../deploy/project/load-project.ts';
import { addPipelineDefinitions } from '../../../deploy/project/pipeline-definitions.ts';
import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import type { ProjectChoice } from '../../../input/discovery/index.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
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
