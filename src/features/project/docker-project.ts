// Gives a deployment in Docker the builds, test values and linked stacks that `check` has.

import { UserError } from '../../base/common/index.ts';
import { resolve } from '../../base/host/index.ts';
import type { DockerProject } from '../../deploy/targets/open-app.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { ContainerSettings } from '../../runtime/world/index.ts';
import { openTemplates, resolveProjectPath } from '../check/index.ts';
import type { ProjectLocation } from './locate-project.ts';
import { locateProject } from './locate-project.ts';
import { addImages } from './project-images.ts';
import type { ProjectRequest } from './project-request.ts';
import { loadProjectTarget, type ProjectTarget } from './project-target.ts';

/** @throws UserError if the configuration is invalid, because it decides what runs */
export async function openDockerProject(
  request: ProjectRequest,
  location: ProjectLocation,
): Promise<DockerProject | undefined> {
  try {
    return toDockerProject(request, await loadProjectTarget(request, location));
  } catch (error) {
    if (!(error instanceof UserError) || location.hasConfig) throw error;
    request.note?.(`The project's Dockerfiles are not built: ${error.message}`);
    return undefined;
  }
}

export function toDockerProject(request: ProjectRequest, found: ProjectTarget): DockerProject {
  const { project } = found.loaded;
  return {
    containers: project.containers ?? {},
    async listLinkedStacks() {
      const name = found.stack?.name;
      if (name === undefined) return [];
      const { groups } = await openTemplates(project, {}, undefined);
      const { stacks = [] } =
        groups.find((group) => group.stacks.some((one) => one.stackName === name)) ?? {};
      return stacks.slice(0, stacks.findIndex((one) => one.stackName === name) + 1);
    },
    templates: (project.candidates ?? []).map(({ stack, template }) => ({
      file: resolveProjectPath(project, stack.template),
      body: template.body,
    })),
    addBuilds: (stacks, dockerfiles) =>
      addImages(
        stacks.map(omitProjectProfiles),
        { ...request, ...(dockerfiles && { dockerfiles }) },
        found,
        'docker',
      ),
  };
}

/** Without `--runtime`, the stacks already have the profiles for a simulation. */
function omitProjectProfiles({ profiles = {}, projectBuilds, ...stack }: StackTarget): StackTarget {
  const given = Object.entries(profiles).filter(([, { match }]) => match === undefined);
  return { ...stack, ...(given.length > 0 && { profiles: Object.fromEntries(given) }) };
}

/** Reads the entries under `containers` with which a saved stack was deployed. */
export async function readSavedEntries(
  stateDir: string,
  source: NonNullable<ContainerSettings['entriesSource']>,
): Promise<DockerProject['containers'] | undefined> {
  const target = resolve(stateDir, source.target);
  const request = {
    ...source,
    target,
    ...(source.config && { config: resolve(stateDir, source.config) }),
  };
  return (await loadProjectTarget(request, locateProject(target, undefined))).loaded.project
    .containers;
}
