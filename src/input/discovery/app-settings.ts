// Formats the inputs of one CDK app as a part of `overcast-cfn.yml`.

import { stringify } from 'yaml';
import { readProjectConfig } from './config.ts';
import { discoverProject } from './discover.ts';
import { selectStages } from './environments/select-stages.ts';
import { listProjectFiles } from './files.ts';
import type { Project, ProjectApp } from './model.ts';

/**
 * The file replaces the discovered apps and environments, so the text names them all.
 *
 * @param file - The value of `--config`
 */
export function formatAppSettings(
  project: Project,
  { directory, ...inputs }: Pick<ProjectApp, 'directory' | 'context' | 'variables'>,
  file: string | undefined,
): string {
  const { environment, deployments } = project;
  const list = (names: readonly string[]) =>
    new Map<string, object>(names.map((name) => [name, {}]));
  const format = (settings: object) =>
    stringify(settings, { lineWidth: 0, blockQuote: false }).trimEnd();
  const apps = list(project.apps.map((app) => app.directory)).set(directory, inputs);
  // Configured environments would replace the places of the cached lookups.
  const isPlace = deployments.some(
    (one) => one.statedIn.file.endsWith('cdk.context.json') && /^\d{12}-/.test(one.environment),
  );
  if (environment === undefined || isPlace) return format({ apps });
  if (readProjectConfig(project.directory, { file, environment })?.environment !== undefined)
    return format({ environments: { [environment]: { apps } } });
  const files = listProjectFiles(project.directory);
  const plain = { name: undefined, isRequested: false, isConfigured: false, context: undefined };
  return format({
    defaultEnvironment: selectStages(discoverProject(files), files, plain).environment,
    environments: list(deployments.map((one) => one.environment)).set(environment, { apps }),
  });
}
