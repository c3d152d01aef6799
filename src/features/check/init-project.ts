import { listProjectImages } from '../../deploy/project/group-images.ts';
import {
  discoverFiles,
  discoverWithoutConfig,
  type LoadedProject,
} from '../../deploy/project/load-project.ts';
import { addPipelineDefinitions } from '../../deploy/project/pipeline-definitions.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import { type Project, selectStages, writeProjectConfig } from '../../input/discovery/index.ts';
import { withTemporaryDirectory } from '../stacks/index.ts';
import { openProject } from './open/open-project.ts';
import { replaceStandInDefaults } from './open/stand-in-defaults.ts';
import { createEmptyProjectError } from './open/unchecked.ts';

/** Implements `check --init`. It runs no app, because an assembly names its own Dockerfiles. */
export async function runInit(request: CheckRequest): Promise<string> {
  const loaded = await discoverWithoutConfig(request);
  const { project } = loaded;
  if (project.apps.length + project.stacks.length === 0) throw createEmptyProjectError(project);
  const name = request.environment;
  const staged = selectStages(project, loaded.files, {
    name,
    isRequested: false,
    isConfigured: false,
    context: request.context,
  });
  const environments = new Map<string, Project>();
  for (const { environment } of staged.deployments) {
    const one = await discoverFiles(loaded.files, { ...request, environment });
    environments.set(environment, await addImages(one, request));
  }
  const { account, region } = request;
  const found = {
    ...(await addImages(loaded, request)),
    environment: staged.environment,
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
  };
  if (request.environment !== undefined && (project.stacks.length > 0 || staged.environment))
    environments.set(staged.environment ?? request.environment, found);
  return writeProjectConfig({ project: found, environments, files: loaded.files }, request.config);
}

async function addImages(loaded: LoadedProject, request: CheckRequest): Promise<Project> {
  const { project } = loaded;
  const { groups } = await withTemporaryDirectory((outdir) =>
    openProject({ ...project, apps: [] }, request, undefined, outdir),
  );
  const replaced = await replaceStandInDefaults(groups, loaded.files);
  const defined = addPipelineDefinitions(replaced.groups, loaded);
  const { images, choices } = await listProjectImages(defined.groups, loaded);
  return { ...project, images, choices: [...project.choices, ...defined.choices, ...choices] };
}
