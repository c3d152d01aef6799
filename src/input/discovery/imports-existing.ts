import { listProjectCommands } from './commands/index.ts';
import type { ProjectFiles } from './model.ts';

/** Whether a deploy command of the project adopts existing resources, with the CDK or the AWS CLI. */
export function importsExistingResources(files: ProjectFiles): boolean {
  return listProjectCommands(files).commands.some(({ words }) =>
    words.some((word) => /^--import-existing-resources(=true)?$/.test(word)),
  );
}
