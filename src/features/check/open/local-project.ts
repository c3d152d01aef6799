import { toLocalProject } from '../../../deploy/project/local-project.ts';
import type { LocalProject } from '../../../deploy/targets/open-app.ts';
import type { OpenedEnvironment } from './open-environment.ts';

/** Adds the stacks among which a setting's resource must be, if all of them were opened. */
export function toCheckedProject({
  project,
  groups,
  unchecked,
}: OpenedEnvironment): LocalProject | undefined {
  const local = toLocalProject(project);
  const isPartial = unchecked.length > 0 || project.apps.some(({ stacks }) => stacks?.[0]);
  return local && !isPartial
    ? { ...local, checkedStacks: groups.flatMap(({ stacks }) => stacks) }
    : local;
}
