// Implements `--environment` and `--config` for `deploy` and `diff`.

import { formatChoices, omitUndefined, UserError } from '../../base/common/index.ts';
import type { LinkedTarget } from '../../deploy/planning/parameter-sources.ts';
import { addPipelineDefinitions } from '../../deploy/project/pipeline-definitions.ts';
import type { ProjectInputs } from '../../deploy/targets/open-app.ts';
import { toDockerProject } from './docker-project.ts';
import type { ProjectLocation } from './locate-project.ts';
import { addImages } from './project-images.ts';
import type { ProjectRequest } from './project-request.ts';
import { createEntryCheck, loadProjectTarget, type ProjectTarget } from './project-target.ts';
import { readProjectValues, toProjectOptions } from './project-values.ts';

/**
 * Completes a request with the settings that `check` takes for its target. Options take precedence.
 *
 * @throws UserError if the configuration is invalid, or does not have the target exactly once
 */
export async function applySettings<Request extends ProjectRequest>(
  request: Request,
  location: ProjectLocation,
): Promise<Request & { readonly project: ProjectInputs }> {
  const found = await loadProjectTarget(request, location);
  validateTarget(found, request);
  if (found.app?.isAssembly && !location.hasConfig && request.config === undefined)
    request.note?.('--environment has no effect on a cloud assembly without a configuration');
  const options = toProjectOptions(found, request);
  const project: ProjectInputs = {
    given: { ...omitUndefined({ environment: found.loaded.defaultName }), ...request },
    readValues: () => readProjectValues(found),
    openForDocker: async () => toDockerProject(request, found),
    listUnusedEntries: createEntryCheck(request, found),
    async addImages(stacks) {
      const { groups } = addPipelineDefinitions([{ origin: request.target, stacks }], found.loaded);
      const defined = groups.flatMap((group) => group.stacks);
      const notes = stacks.flatMap(describeSources);
      return { stacks: await addImages(defined, request, found), notes };
    },
  };
  return {
    ...options,
    ...request,
    stacks: request.stacks?.length ? request.stacks : (options.stacks ?? []),
    capabilities: request.capabilities?.length ? request.capabilities : options.capabilities,
    context: { ...options.context, ...request.context },
    ignore: [...options.ignore, ...(request.ignore ?? [])],
    purpose: { kind: 'project-deploy' },
    project,
  };
}

function validateTarget({ entries, stack, app }: ProjectTarget, request: ProjectRequest): void {
  if (stack !== undefined || app !== undefined) return;
  const { target, environment, stackName = '' } = request;
  if (entries.length > 0) {
    const names = entries.map(({ name }) => name);
    throw new UserError('InvalidOption', `The project deploys ${target} as several stacks`, {
      hint: `Select one with --stack-name: ${formatChoices(stackName, names)}.`,
    });
  }
  const owner = environment === undefined ? 'The project' : `Environment ${environment}`;
  throw new UserError('InvalidOption', `${owner} has no stack or app for ${target}`, {
    hint: 'Add it under "stacks" or "apps" in overcast-cfn.yml, or remove --environment and --config.',
  });
}

function describeSources({ parameterSources = {} }: LinkedTarget): readonly string[] {
  return Object.entries(parameterSources).map(
    ([name, { stack }]) =>
      `Parameter ${name} takes an output of stack ${stack}, if that is deployed`,
  );
}
