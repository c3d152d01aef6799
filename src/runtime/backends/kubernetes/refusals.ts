import { findServiceTaskDefinition } from '../../../analysis/lint/index.ts';
import { parseTaskContents } from '../../../aws/ecs/index.ts';
import { UserError } from '../../../base/common/index.ts';
import { toEcsRequest } from '../../../cloudformation/resources/index.ts';
import type { CompiledTemplate } from '../../../input/language/index.ts';
import { findRefusal } from '../../kubernetes/index.ts';

/** Values that are unknown until deployment are checked when a pod is built. */
export function validateTasks(
  stacks: readonly CompiledTemplate[],
  allowsPrivileged: boolean,
): void {
  for (const { model, template } of stacks) {
    const resources = Object.values(model.resources);
    for (const service of resources) {
      if (service.type !== 'AWS::ECS::Service' && service.type !== 'AWS::ECS::TaskSet') continue;
      const definition = findServiceTaskDefinition(service, resources);
      if (definition === undefined) continue;
      const { logicalId, properties } = definition;
      const task = parseTaskContents(toEcsRequest(properties));
      const refusal = findRefusal(task, allowsPrivileged);
      if (refusal === undefined) continue;
      const index = task.containers.findIndex(({ name }) => name === refusal.container);
      const path = ['Resources', logicalId, 'Properties', 'ContainerDefinitions', index];
      throw new UserError('NotAvailable', refusal.text, {
        hint: refusal.hint,
        span: template.locate(path),
      });
    }
  }
}
