// Reads a project as `check` does, and finds a command's target in it.

import { existsSync, join, noteSecrets, relative, resolve } from '../../base/host/index.ts';
import { type LoadedProject, loadProject } from '../../deploy/project/load-project.ts';
import { resolveProjectPath } from '../../deploy/project/open-templates.ts';
import { listHiddenValues } from '../../deploy/project/sourced-secrets.ts';
import { listUnusedEntries } from '../../deploy/project/unused-entries.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import type { DockerProject } from '../../deploy/targets/open-app.ts';
import { isCdkProject } from '../../deploy/targets/open-app.ts';
import { isFolder, resolveStackName } from '../../deploy/targets/targets.ts';
import {
  listProjectFiles,
  type ProjectApp,
  type ProjectStack,
} from '../../input/discovery/index.ts';
import type { ProjectLocation } from './locate-project.ts';
import type { ProjectRequest } from './project-request.ts';

export interface ProjectTarget {
  readonly loaded: LoadedProject;
  /** All stacks that the project makes of the template. */
  readonly entries: readonly ProjectStack[];
  /** The only one of them, or the one with the requested name. */
  readonly stack: ProjectStack | undefined;
  readonly app: ProjectApp | undefined;
  /** False if the project was read only in part. */
  readonly isComplete: boolean;
}

export function toCheckRequest(request: ProjectRequest, directory: string): CheckRequest {
  const { environment, config, context, account, region } = request;
  return {
    directory,
    ...(environment !== undefined && { environment }),
    ...(config !== undefined && { config }),
    ...(context && { context }),
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
  };
}

/**
 * @param folders - Limits the search to these directories
 * @throws UserError if the configuration is invalid, or if the project lacks the environment
 */
export async function loadProjectTarget(
  request: ProjectRequest,
  { root }: ProjectLocation,
  folders?: ReadonlySet<string>,
): Promise<ProjectTarget> {
  const directory = relative('.', root) || '.';
  const files = folders && listProjectFiles(directory, folders);
  const target = request.app === undefined ? request.target : '.';
  const isAssembly =
    isFolder(target) && !isCdkProject(target) && existsSync(join(target, 'manifest.json'));
  const load = async (ignoresDefault: boolean): Promise<LoadedProject> =>
    loadProject(
      { ...toCheckRequest(request, directory), ...(isAssembly && { assembly: target }) },
      files,
      ignoresDefault,
    );
  const selected = findTarget(await load(request.config === undefined), request, target);
  // As in `check`, the default environment need not be one that deploys the template.
  const isElsewhere = selected.loaded.defaultName && !selected.entries[0] && !selected.app;
  const found = isElsewhere ? findTarget(await load(true), request, target) : selected;
  return { ...found, isComplete: folders === undefined };
}

function findTarget(
  loaded: LoadedProject,
  request: ProjectRequest,
  target: string,
): Omit<ProjectTarget, 'isComplete'> {
  noteSecrets(listHiddenValues(loaded));
  const { project } = loaded;
  const isTarget = (path: string) => resolve(resolveProjectPath(project, path)) === resolve(target);
  const used = project.stacks.filter(({ template }) => isTarget(template));
  const entries =
    used.length > 0 ? used : (project.unused ?? []).filter(({ template }) => isTarget(template));
  const stack =
    entries.length === 1 ? entries[0] : entries.find(({ name }) => name === request.stackName);
  const app = project.apps.find((one) => isTarget(one.directory) && one.entry === undefined);
  return { loaded, entries, stack, app };
}

/** Without a name of its own, the command deploys the project's stack under that of its file. */
export function createRenamer(
  request: ProjectRequest,
  { stack }: ProjectTarget,
): (name: string) => string {
  return (name) =>
    name === stack?.name && request.stackName === undefined ? resolveStackName(request) : name;
}

export function createEntryCheck(
  request: ProjectRequest,
  found: ProjectTarget,
): DockerProject['listUnusedEntries'] {
  return (result) => listUnusedEntries(found.loaded.project, result, createRenamer(request, found));
}
