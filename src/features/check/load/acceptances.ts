import type { LoadedProject } from '../../../deploy/project/load-project.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { readProjectConfig } from '../../../input/discovery/index.ts';

/** Whether each new error fails the check. The last stage can let an accepted one pass. */
export function acceptsNothing({ files }: LoadedProject, { config }: CheckRequest): boolean {
  return !readProjectConfig(files.directory, { file: config })?.acceptances?.length;
}
