// Keeps a template from taking over the stack of another one that merely has the same file name.

import { basename, dirname } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { resolveStackName, type StackTarget, toDisplayPath } from '../../deploy/targets/targets.ts';
import { findSource, getSource } from '../../deploy/workspace/stack-source.ts';
import { listAllStacks } from '../../runtime/world/index.ts';
import { formatStep } from './stack-sources.ts';

/**
 * @param stack - It came from another file that still exists
 * @throws UserError
 */
export function refuseTakeover(context: DeployContext, target: StackTarget, stack: Stack): never {
  const { tx, request } = context;
  const { stackName, template } = target;
  const rename = (name: string): string => formatStep(request, target, ['--stack-name', name]);
  throw new UserError(
    'InvalidOption',
    `Stack ${stackName} was deployed from ${toDisplayPath(findSource(tx, stack).path) || 'this directory'}. ${template.file} gets the same stack name, and would replace it`,
    {
      hint: [
        `To deploy it as a second stack, ${rename(suggestStackName(context, target))}`,
        `To update stack ${stackName} anyway, ${rename(stackName)}`,
      ].join('\n'),
    },
  );
}

/** Prefers the stack that the file already has, and then the name of its directory. */
function suggestStackName({ tx, request }: DeployContext, target: StackTarget): string {
  const { path } = getSource(request, target);
  const roots = listAllStacks(tx.worlds).filter((one) => one.deletedAtMs === null && !one.parentId);
  const own = roots.find((one) => findSource(tx, one).path === path);
  if (own !== undefined) return own.stackName;
  const folder = resolveStackName({ target: `${basename(dirname(path))}.yml` });
  for (let count = 1; ; count++) {
    const name = count === 1 ? folder : `${folder}-${count}`;
    if (roots.every(({ stackName }) => stackName !== name)) return name;
  }
}
