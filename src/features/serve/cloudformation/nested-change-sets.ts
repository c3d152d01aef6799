import { type StackId, UserError } from '../../../base/common/index.ts';
import { toNestedStackRequest } from '../../../cloudformation/resources/index.ts';
import { planDeploy, type StackPlan } from '../../../deploy/planning/plan-deploy.ts';
import { type DeployContext, getSession } from '../../../deploy/planning/plan-stacks.ts';
import {
  listNestedResources,
  openNestedTarget,
  previewNestedTarget,
} from '../../../deploy/targets/nested-template.ts';
import type { ResourceModel } from '../../../input/language/index.ts';
import type { NestedChangeSet } from '../../../runtime/world/index.ts';

/**
 * Implements IncludeNestedStacks. The results are only described: each nested stack is planned
 * again when its parent reaches it.
 *
 * @param ancestors - Enclosing template files, to stop at a template that nests itself
 */
export function planNestedChangeSets(
  context: DeployContext,
  parent: StackPlan,
  parentId: string,
  createId: (name: string) => string,
  ancestors: readonly string[] = [],
): NestedChangeSet[] {
  const files = [...ancestors, parent.target.template.file];
  return listNestedResources(parent).flatMap((resource) => {
    const planned = planNested(context, parent, resource);
    if (planned === undefined || files.includes(planned.target.template.file)) return [];
    const { stackId, target, compiled, changeSet } = planned;
    const { stackName, tags } = target;
    const id = createId(stackName);
    const { logicalId } = resource;
    return [
      { id, parentId, logicalId, stackId, stackName, tags, model: compiled.model, changeSet },
      ...planNestedChangeSets(context, planned, id, createId, files),
    ];
  });
}

function planNested(
  context: DeployContext,
  parent: StackPlan,
  resource: ResourceModel,
): StackPlan | undefined {
  const { world, registry } = getSession(context, parent.target);
  const { logicalId, properties } = resource;
  const deployed = parent.existing?.resources[logicalId];
  const stackName = world.engine.stacks[deployed?.physicalId as StackId]?.stackName;
  const change = parent.changeSet.find(({ LogicalResourceId: id }) => id === logicalId);
  const keepsValues = !change?.Details.some(({ Target }) => Target.Name === 'Parameters');
  const { TemplateURL } = properties;
  try {
    // Deployed parameter values are exact, whereas a preview has placeholders for references.
    const target =
      deployed && stackName && keepsValues && typeof TemplateURL === 'string'
        ? openNestedTarget(
            { ...parent.target, model: parent.compiled.model },
            parent.target.files,
            stackName,
            toNestedStackRequest(logicalId, { ...deployed.properties, TemplateURL }),
          )
        : previewNestedTarget(parent, resource, stackName);
    const options = { invent: false, capabilities: [], rollbackDisabled: true };
    return target && planDeploy(world, registry, target, options);
  } catch (error) {
    if (error instanceof UserError) return undefined; // The execution reports it.
    throw error;
  }
}
