// Gives a deployment in Docker the builds, test values and linked stacks that `check` has.

import { UserError } from '../../base/common/index.ts';
import { isOutside, join, relative, resolve } from '../../base/host/index.ts';
import { toLocalProject } from '../../deploy/project/local-project.ts';
import { openTemplates } from '../../deploy/project/open-templates.ts';
import { toSetupProject } from '../../deploy/project/setup-project.ts';
import { renameEntries } from '../../deploy/project/stack-labels.ts';
import type { DockerProject } from '../../deploy/targets/open-app.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import {
  copiesFromAbove,
  findRepository,
  listDeployableDockerfiles,
  listProjectFiles,
  type ProjectImage,
  readSetupHints,
} from '../../input/discovery/index.ts';
import type { ContainerSettings } from '../../runtime/world/index.ts';
import type { ProjectLocation } from './locate-project.ts';
import { locateProject } from './locate-project.ts';
import { addImages } from './project-images.ts';
import type { ProjectRequest } from './project-request.ts';
import {
  createEntryCheck,
  createRenamer,
  loadProjectTarget,
  type ProjectTarget,
} from './project-target.ts';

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
  const containers = renameEntries(project.containers ?? {}, createRenamer(request, found));
  return {
    containers,
    listUnusedEntries: createEntryCheck(request, found),
    local: toLocalProject(project),
    async listLinkedStacks() {
      const name = found.stack?.name;
      if (name === undefined) return [];
      const { groups } = await openTemplates(project, {}, undefined);
      const { stacks = [] } =
        groups.find((group) => group.stacks.some((one) => one.stackName === name)) ?? {};
      return stacks.slice(0, stacks.findIndex((one) => one.stackName === name) + 1);
    },
    ...toSetupProject(project, found.loaded.files, request.config),
    directory: project.directory,
    pipelineValues: found.stack?.parameters ?? {},
    listedImages: found.loaded.listsImages ? project.images : [],
    readHints() {
      const root = findWiderRoot(found);
      return readSetupHints(
        root ? listProjectFiles(relative('.', root) || '.') : found.loaded.files,
      );
    },
    async addBuilds(stacks, dockerfiles) {
      const add = (target: ProjectTarget): Promise<readonly StackTarget[]> =>
        addImages(
          stacks.map(omitProjectProfiles),
          { ...request, ...(dockerfiles && { dockerfiles }) },
          target,
          'docker',
        );
      const wider = !found.loaded.listsImages && (await loadRepository(request, found));
      return wider ? rebaseImages(await add(wider), wider, found) : add(found);
    },
  };
}

/** Returns the repository around a project that has no Dockerfile, or one that needs the repository as its context. */
function findWiderRoot({ loaded: { project, files } }: ProjectTarget): string | undefined {
  const own = resolve(project.directory);
  const root = findRepository(own)?.root;
  if (root === undefined || resolve(root) === own || isOutside(root)) return undefined;
  const dockerfiles = listDeployableDockerfiles(files, '');
  return dockerfiles[0] && !dockerfiles.some((one) => copiesFromAbove(files, one, root))
    ? undefined
    : root;
}

/** Reads that repository, unless that is a project of its own. */
async function loadRepository(
  { config, environment, ...request }: ProjectRequest,
  found: ProjectTarget,
): Promise<ProjectTarget | undefined> {
  const root = findWiderRoot(found);
  const location = root && locateProject(request.target, root);
  if (!location || location.hasConfig) return undefined;
  try {
    return await loadProjectTarget(request, location);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    request.note?.(`The Dockerfiles of the repository are not built: ${error.message}`);
    return undefined;
  }
}

/** An entry that is printed for the configuration needs paths from the project's directory. */
function rebaseImages(
  stacks: readonly StackTarget[],
  from: ProjectTarget,
  to: ProjectTarget,
): readonly StackTarget[] {
  const move = (path: string): string =>
    relative(to.loaded.project.directory, join(from.loaded.project.directory, path)) || '.';
  const rebase = ({ valuesFrom, context, ...image }: ProjectImage): ProjectImage => ({
    ...image,
    dockerfile: move(image.dockerfile),
    ...(context !== undefined && { context: move(context) }),
  });
  return stacks.map(({ discoveredImages, unclearImages, ...stack }) => ({
    ...stack,
    ...(discoveredImages && { discoveredImages: discoveredImages.map(rebase) }),
    ...(unclearImages && {
      unclearImages: unclearImages.map((one) => ({ ...one, ...rebase(one) })),
    }),
  }));
}

/** Without `--runtime`, the stacks already have the profiles for a simulation. */
function omitProjectProfiles({ profiles = {}, projectBuilds, ...stack }: StackTarget): StackTarget {
  const given = Object.entries(profiles).filter(([, { match }]) => match === undefined);
  return { ...stack, ...(given.length > 0 && { profiles: Object.fromEntries(given) }) };
}

/** Reads the configuration with which a saved stack was deployed. */
export async function readSavedProject(
  stateDir: string,
  source: NonNullable<ContainerSettings['entriesSource']>,
): Promise<DockerProject> {
  const target = resolve(stateDir, source.target);
  const request = {
    ...source,
    target,
    ...(source.config && { config: resolve(stateDir, source.config) }),
  };
  return toDockerProject(
    request,
    await loadProjectTarget(request, locateProject(target, undefined)),
  );
}
