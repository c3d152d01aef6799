// The settings that `check` takes for one template or app.

import { toDeployRequest } from '../../deploy/project/deploy-request.ts';
import { toProjectValues } from '../../deploy/project/open-templates.ts';
import type { ProjectValues } from '../../deploy/targets/resolve-target.ts';
import { resolveStackName } from '../../deploy/targets/targets.ts';
import type { NamedValues, ProjectApp } from '../../input/discovery/index.ts';
import type { ProjectRequest } from './project-request.ts';
import type { ProjectTarget } from './project-target.ts';

/** Returns the options with which `check` deploys the target, apart from its parameters. */
export function toProjectOptions(
  { loaded: { project }, stack, app }: ProjectTarget,
  { target, runtime, environment }: ProjectRequest,
) {
  const isSimulated = runtime !== 'docker' && runtime !== 'kubernetes';
  const { scenario, roleArn, ignore, capabilities } = toDeployRequest(project, {
    runtime: isSimulated ? 'simulation' : 'docker',
  });
  const { account, region } = { ...project, ...stack, ...(!app?.isPlaceChosen && app) };
  return {
    ...(stack && stack.name !== resolveStackName({ target }) && { stackName: stack.name }),
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
    ...(typeof scenario === 'string' && { scenario }),
    ...(roleArn !== undefined && { roleArn }),

    ...(app?.stacks && { stacks: app.stacks }),
    ...(app && !app.isAssembly && toAppInputs(app, environment !== undefined)),
    ...(project.waivers && { waivers: project.waivers }),
    ignore: ignore ?? [],
    capabilities,
  };
}

/** The app runs with AWS credentials, so it gets the values of a stage only if the user selected that. */
function toAppInputs(
  { stage, selector, context = {}, variables = {} }: ProjectApp,
  isSelected: boolean,
): {
  readonly context?: NamedValues;
  readonly variables?: NamedValues;
} {
  if (!isSelected) return { context, variables };
  const [command] = stage?.commands ?? [];
  const select = (kind: string) =>
    selector?.kind === kind && stage?.value !== undefined && { [selector.name]: stage.value };
  return {
    context: { ...command?.context, ...select('context'), ...context },
    variables: { ...command?.variables, ...select('variable'), ...variables },
  };
}

/** @throws UserError if a source of the values is malformed */
export function readProjectValues({ loaded, stack, app }: ProjectTarget): ProjectValues {
  if (stack === undefined) return { parameters: app?.parameters ?? {} };
  const { parameterSources = {}, ...values } = toProjectValues(loaded.project, stack);
  const stated = Object.entries(parameterSources).filter(([, { isGuess }]) => !isGuess);
  return { ...values, parameterSources: Object.fromEntries(stated) };
}
