// Describes a project to the code that supplies test servers and advises on a failed start.

import { CONFIG_FILES } from '../../base/common/index.ts';
import { join } from '../../base/host/index.ts';
import {
  findConfigFile,
  type Project,
  type ProjectFiles,
  readSetupHints,
} from '../../input/discovery/index.ts';
import { viewTemplate } from '../../input/language/index.ts';
import type { SetupProject } from '../requests/setup-project.ts';
import { resolveProjectPath } from './open-templates.ts';
import type { StackGroup } from './stack-groups.ts';

/** @param config - The configuration that the command names */
export function toSetupProject(
  project: Project,
  files: ProjectFiles,
  config: string | undefined,
): SetupProject {
  return {
    templates: (project.candidates ?? []).map(({ stack, template }) => ({
      file: resolveProjectPath(project, stack.template),
      body: template.body,
      listResources: () => viewTemplate(template).listResources('all'),
      ...(project.linking?.inputs.some((one) => one.stack.template === stack.template) && {
        stackName:
          project.stacks.find((one) => one.template === stack.template)?.name ?? stack.name,
      }),
    })),
    configFile:
      config ?? findConfigFile(project.directory) ?? join(project.directory, CONFIG_FILES[0]),
    readHints: () => readSetupHints(files),
  };
}

/** The stacks of a CDK app are not among the templates of the project. */
export function toCheckedSetup(
  project: Project,
  files: ProjectFiles,
  config: string | undefined,
  groups: readonly StackGroup[],
): SetupProject {
  const setup = toSetupProject(project, files, config);
  const synthesized = groups
    .flatMap(({ app, stacks }) => (app ? stacks : []))
    .map(({ template }) => ({
      file: template.file,
      body: template.body,
      listResources: () => viewTemplate(template).listResources('all'),
    }));
  return {
    ...setup,
    templates: [...setup.templates, ...synthesized],
    isPartial: project.apps.some(({ stacks }) => stacks?.[0]),
  };
}
