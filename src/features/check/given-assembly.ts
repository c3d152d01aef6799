// `check --assembly` replaces discovery with one assembly that is already synthesized.

import { join } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import { requireInside, resolve } from '../../base/host/index.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import { isFolder } from '../../deploy/targets/targets.ts';
import {
  applyProjectConfig,
  listProjectFiles,
  readProjectConfig,
} from '../../input/discovery/index.ts';

/**
 * Returns a project with only the assembly. It has the settings of the configured app in the working
 * directory, or else of the only one.
 *
 * @throws UserError if the assembly or the configuration is invalid
 */
export function loadAssemblyProject(assembly: string, request: CheckRequest) {
  const { directory = '.', config: file, environment } = request;
  validateRequest(assembly, request);
  const files = listProjectFiles(directory);
  const config = readProjectConfig(files.directory, { file, environment });
  const { stacks: _templates, ...settings } = config?.settings ?? {};
  const empty = {
    directory,
    apps: [],
    stacks: [],
    images: [],
    ignore: [],
    choices: [],
    deployments: [],
  };
  const project = applyProjectConfig(empty, config && { ...config, settings }, files);
  const own =
    project.apps.find((app) => resolve(join(directory, app.directory)) === resolve('.')) ??
    (project.apps.length === 1 ? project.apps[0] : undefined);
  const app = {
    parameters: settings.parameters ?? {},
    ...own,
    directory: resolve(assembly),
    isAssembly: true,
  } as const;
  return {
    project: { ...project, apps: [app] },
    files,
    listsImages: settings.images !== undefined,
  };
}

function validateRequest(assembly: string, { base, context }: CheckRequest): void {
  requireInside(assembly);
  if (!isFolder(assembly)) {
    throw new UserError('InvalidOption', `--assembly: "${assembly}" is not a directory`, {
      hint: 'Specify the directory that "cdk synth" wrote, such as cdk.out.',
    });
  }
  if (base === undefined && context === undefined) return;
  const other = base === undefined ? '--context' : '--base';
  throw new UserError('InvalidOption', `Cannot use --assembly with ${other}`, {
    hint: `${other} needs to run the app. Remove one of the options.`,
  });
}
