import type { CheckRequest } from '../../deploy/requests/index.ts';
import { writeProjectConfig } from '../../input/discovery/index.ts';
import { withTemporaryDirectory } from '../stacks/index.ts';
import { listProjectImages } from './group-images.ts';
import { discoverWithoutConfig } from './load-project.ts';
import { openProject } from './open-project.ts';
import { createEmptyProjectError } from './unchecked.ts';

/** Implements `check --init`. It runs no app, because an assembly names its own Dockerfiles. */
export async function runInit(request: CheckRequest): Promise<string> {
  const loaded = await discoverWithoutConfig(request);
  const { project } = loaded;
  if (project.apps.length + project.stacks.length === 0) throw createEmptyProjectError(project);
  const { groups } = await withTemporaryDirectory((outdir) =>
    openProject({ ...project, apps: [] }, request, undefined, outdir),
  );
  const { images, choices } = await listProjectImages(groups, loaded);
  const { account, region } = request;
  const found = {
    ...project,
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
    images,
    choices: [...project.choices, ...choices],
  };
  return writeProjectConfig(found, request.config);
}
