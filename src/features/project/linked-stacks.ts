import { isListedDependency } from '../../deploy/planning/parameter-sources.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { openDockerProject } from './docker-project.ts';
import { locateProject } from './locate-project.ts';

/** Lists the stacks of its project that a template needs, in the order of their deployment. */
export async function listNeededStacks(file: string): Promise<readonly StackTarget[]> {
  const project = await openDockerProject({ target: file }, locateProject(file, undefined));
  const linked = (await project?.listLinkedStacks()) ?? [];
  const needed = linked.slice(-1);
  for (const other of linked.slice(0, -1).toReversed())
    if (needed.some((one) => isListedDependency(one, other))) needed.unshift(other);
  return needed.slice(0, -1);
}
