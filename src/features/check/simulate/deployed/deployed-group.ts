// Decides from the files what is deployed of a group, before its change is simulated.

import { memoize } from '../../../../base/common/index.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { readFootprint } from '../../../../deploy/planning/stack-footprint.ts';
import { readsFiles } from '../../../../deploy/targets/nested-template.ts';
import { isStated, type ParsedStack } from '../../../../input/discovery/index.ts';
import type { OpenedEnvironment } from '../../open/open-environment.ts';
import type { GroupFiles, Stacks } from './group-run.ts';
import { listSpareStacks } from './spare-stacks.ts';
import { omitReleasedLinks, orderStacks, type Precedence } from './stack-order.ts';

/**
 * What is deployed of a group. Each stack has its environment in its values, with their origins. Its
 * version is that of the base, unless the group's `History` shows that an update has failed.
 */
export interface DeployedGroup extends GroupFiles {
  readonly stacks: Stacks;
  /** The stacks of which it is a guess that they are deployed. */
  readonly spare: readonly string[];
  /** In addition to the dependencies of the stacks. */
  readonly order: readonly Precedence[];
}

/** @param before - The stacks of the base */
export function decideDeployedGroup(
  stacks: Stacks,
  before: Stacks | undefined,
  { project, mode, command: { loaded, base } }: OpenedEnvironment,
): DeployedGroup {
  const isChanged = memoize((name: string): boolean => {
    const [old, next] = [before, stacks].map((all) =>
      all?.find(({ stackName }) => stackName === name),
    );
    const path = project.stacks.find((one) => one.name === name)?.template ?? '';
    if (base === undefined || next === undefined) return false;
    return old
      ? describeTemplates(old) !== describeTemplates(next)
      : !next.isAttached || base.files.read(path) !== loaded.files.read(path);
  });
  const group: GroupFiles = {
    project,
    files: loaded.files,
    before,
    isChanged: ({ stackName }) => isChanged(stackName),
  };
  const isGuessed = ({ stack, deployment }: ParsedStack): boolean =>
    !deployment && project.stacks.some((one) => one.template === stack.template && one.isOptional);
  const stated = [project, base?.project]
    .flatMap((one) => one?.linking?.inputs ?? [])
    .flatMap((parsed) => (isStated({ parsed }) && !isGuessed(parsed) ? parsed.stack.template : []));
  // An account says which stacks are deployed.
  const spare = mode.kind === 'account' ? [] : listSpareStacks(stacks, stated, group);
  const linked = omitReleasedLinks(stacks, group);
  return { ...group, stacks: linked, spare, order: orderStacks(linked, group) };
}

/** Equal for two versions of a stack that have the same templates and values. */
export function describeTemplates(stack: LinkedTarget): string {
  const { template, parameters } = stack;
  const nested = readsFiles(template.text) ? readFootprint(stack, () => undefined).nested : [];
  return JSON.stringify([template.text, parameters, nested.map(({ text }) => text)]);
}
