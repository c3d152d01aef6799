// The settings that `check` takes for one template or app.

import { UserError } from '../../base/common/index.ts';
import type { LinkedTarget } from '../../deploy/planning/parameter-sources.ts';
import { resolveStackName } from '../../deploy/targets/targets.ts';
import type { NamedValues, ProjectApp } from '../../input/discovery/index.ts';
import { openTemplates, toDeployRequest } from '../check/index.ts';
import type { ProjectRequest } from './project-request.ts';
import type { ProjectTarget } from './project-target.ts';

export type ParameterValues = Pick<LinkedTarget, 'parameters' | 'origins' | 'parameterSources'>;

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

/** @throws UserError if the source of the values cannot be read */
export async function readParameterValues({
  loaded: { project },
  stack,
  app,
}: ProjectTarget): Promise<ParameterValues> {
  if (stack === undefined) return { parameters: app?.parameters ?? {} };
  const { groups, unchecked } = await openTemplates({ ...project, stacks: [stack] }, {}, undefined);
  const opened = groups[0]?.stacks[0];
  if (opened !== undefined) return opened;
  const { title, hint, where } = unchecked[0]?.result.diagnosis[0] ?? {};
  const message = `Cannot read stack ${stack.name}: ${title}${where ? ` (${where.file}:${where.line})` : ''}`;
  throw new UserError('InvalidTarget', message, { hint: hint ?? 'Correct the file.' });
}
