import { UserError } from '../../base/common/index.ts';
import { requireInside, runSteps } from '../../base/host/index.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import { isFolder } from '../../deploy/targets/targets.ts';
import {
  applyProjectConfig,
  checkEnvironment,
  discoverInSteps,
  listProjectFiles,
  type Project,
  type ProjectFiles,
  readProjectConfig,
} from '../../input/discovery/index.ts';
import { loadAssemblyProject } from './given-assembly.ts';

export interface LoadedProject {
  readonly project: Project;
  readonly files: ProjectFiles;
  /** Whether the configuration lists the images, so that no others are searched for. */
  readonly listsImages: boolean;
}

/**
 * Discovers a project and applies its configuration.
 *
 * @throws UserError if the directory or the configuration is invalid
 */
export async function loadProject(request: CheckRequest): Promise<LoadedProject> {
  if (request.assembly !== undefined) {
    validateDirectory(request.directory ?? '.');
    return loadAssemblyProject(request.assembly, request);
  }
  const { project: discovered, files } = await discoverWithoutConfig(request);
  const { config: file, environment } = request;
  const config = readProjectConfig(files.directory, { file, environment });
  const configured = applyProjectConfig(discovered, config, files);
  const unselected = config?.environment ? [] : checkEnvironment(discovered, environment, files);
  const project = { ...configured, choices: [...unselected, ...configured.choices] };
  return { project, files, listsImages: config?.settings.images !== undefined };
}

export async function discoverWithoutConfig({
  directory = '.',
  environment,
  base,
  fromAws,
}: CheckRequest): Promise<LoadedProject> {
  validateDirectory(directory);
  const files = listProjectFiles(directory);
  // A guess that differs from the earlier version's value would look like a change.
  const guessesOutputs = base === undefined && !fromAws;
  const project = await runSteps(discoverInSteps(files, { environment, guessesOutputs }));
  return { project, files, listsImages: false };
}

function validateDirectory(directory: string): void {
  requireInside(directory);
  if (isFolder(directory)) return;
  throw new UserError('InvalidOption', `"${directory}" is not a directory`, {
    hint: 'Specify the directory of a project. For one template, use "overcast-cfn deploy <template> --ephemeral --invent".',
  });
}
