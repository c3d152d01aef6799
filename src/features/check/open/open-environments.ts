import { UserError } from '../../../base/common/index.ts';
import { toDeployRequest } from '../../../deploy/project/deploy-request.ts';
import { addProjectImages } from '../../../deploy/project/group-images.ts';
import { type LoadedProject, loadEnvironment } from '../../../deploy/project/load-project.ts';
import { openTemplates, resolveProjectPath } from '../../../deploy/project/open-templates.ts';
import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import {
  type CheckRequest,
  omitProgress,
  type ResolvedDeploy,
} from '../../../deploy/requests/index.ts';
import { readScenario } from '../../../deploy/targets/targets.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import { replaceStandInDefaults } from './stand-in-defaults.ts';

/** The stacks that one value of `--environment` selects. */
export interface Environment {
  readonly label: string;
  readonly request: ResolvedDeploy;
  readonly scenario: Scenario | undefined;
  readonly groups: readonly StackGroup[];
  /** The templates whose stacks cannot be opened, for example because of a parameter file. */
  readonly unread: readonly string[];
}

/**
 * Opens the templates of each environment for a simulation that tries no fixes.
 *
 * @returns each environment, or why it cannot be read
 */
export async function openEnvironments(
  loaded: LoadedProject,
  request: CheckRequest,
): Promise<(Environment | string)[]> {
  const named = loaded.project.deployments.map(({ environment }) => environment);
  // The options that set values are meant for the environment of the command.
  const { environment: own, parameterOverrides, base, runtime, ...shared } = omitProgress(request);
  const environments = [];
  for (const environment of [...named, undefined]) {
    const label =
      environment === undefined ? 'the default environment' : `environment ${environment}`;
    try {
      const selected = { ...shared, ...(environment !== undefined && { environment }) };
      const isLoaded = environment === own && base === undefined;
      const project = isLoaded ? loaded : await loadEnvironment(loaded, environment, selected);
      environments.push({ label, ...(await openEnvironment(project, selected)) });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      environments.push(`it was not tried in ${label}: ${error.message}`);
    }
  }
  return environments;
}

async function openEnvironment(
  loaded: LoadedProject,
  options: CheckRequest,
): Promise<Omit<Environment, 'label'>> {
  const request = { ...toDeployRequest(loaded.project, options), predict: false };
  const scenario = readScenario(request.scenario);
  const opened = await openTemplates(loaded.project, options, scenario);
  const replaced = await replaceStandInDefaults(opened.groups, loaded.files);
  const { groups } = await addProjectImages(replaced.groups, loaded, options);
  const unread = opened.unchecked.map(({ origin }) => resolveProjectPath(loaded.project, origin));
  return { request: { ...request, timing: 'aws' }, scenario, groups, unread };
}
