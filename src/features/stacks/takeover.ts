// Keeps a template from taking over the stack of another one that merely has the same file name.

import { basename, dirname } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { resolveStackName, type StackTarget, toDisplayPath } from '../../deploy/targets/targets.ts';
import { listRecordedVolumes } from '../../deploy/workspace/data-volumes.ts';
import { findSource, getSource } from '../../deploy/workspace/stack-source.ts';
import { viewTemplate } from '../../input/language/index.ts';
import { isUndeleted, listAllStacks } from '../../runtime/world/index.ts';
import { surveyPlans } from './docker/needed-stacks.ts';
import { formatStep } from './stack-sources.ts';

const NAMES_SHOWN = 3;

/**
 * @param stack - It came from another file that still exists
 * @throws UserError if the update would remove most of its resources, or cost it local data
 */
export function refuseTakeover(context: DeployContext, target: StackTarget, stack: Stack): void {
  const { tx, request } = context;
  const { stackName, place, template } = target;
  const { engine } = tx.findSession(place, stackName)?.world ?? {};
  const tree = engine ? listStackTree(engine, stack) : [];
  const resources = tree.flatMap(({ stackId, resources: own }) =>
    Object.values(own)
      .filter(isUndeleted)
      .map((resource) => ({ ...resource, stackId })),
  );
  const [survey] = surveyPlans(context, [target]);
  const kept = survey?.tree.flatMap(({ model }) => Object.keys(model.resources));
  const ids = new Set(
    kept ??
      viewTemplate(template)
        .listResources('all')
        .map(({ logicalId }) => logicalId),
  );
  const removed = resources.filter(({ logicalId }) => !ids.has(logicalId));
  const replaced = resources.filter(({ logicalId, stackId }) =>
    survey?.plan.changeSet.some(
      (one) =>
        stackId === stack.stackId &&
        one.LogicalResourceId === logicalId &&
        one.Replacement === 'True',
    ),
  );
  const volumes = listRecordedVolumes(tx.worlds).filter(({ isKept }) => !isKept);
  const withData = [...removed, ...replaced].filter(({ logicalId }) =>
    volumes.some((one) => one.stackName === stackName && one.logicalId === logicalId),
  );
  if (withData.length === 0 && removed.length <= resources.length / 2) return;
  const loss = withData[0]
    ? `leave it without the local data of ${formatNames(withData)}`
    : `remove ${removed.length} of its ${resources.length} resources (${formatNames(removed)})`;
  const rename = (name: string): string => formatStep(request, target, ['--stack-name', name]);
  throw new UserError(
    'InvalidOption',
    `Stack ${stackName} was deployed from ${toDisplayPath(findSource(tx, stack).path) || 'this directory'}. ${template.file} gets the same stack name, and would ${loss}`,
    {
      hint: [
        `To deploy it as a second stack, ${rename(suggestStackName(context, target))}`,
        `To update stack ${stackName} anyway, ${rename(stackName)}`,
      ].join('\n'),
    },
  );
}

function formatNames(resources: readonly { readonly logicalId: string }[]): string {
  const names = resources.slice(0, NAMES_SHOWN).map(({ logicalId }) => logicalId);
  return `${names.join(', ')}${resources.length > NAMES_SHOWN ? ', …' : ''}`;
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
