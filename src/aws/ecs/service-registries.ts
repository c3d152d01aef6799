import { asText, extractName, type JsonObject } from '../../base/common/index.ts';
import { findDiscoveryService } from '../servicediscovery/index.ts';
import { type EcsContext, recordEcsAssumption } from './context.ts';
import { throwIfInvalid } from './exception.ts';
import type { EcsState } from './model.ts';
import { list } from './requests/request-values.ts';
import { validateRegistryRecords } from './requests/service-rules-registries.ts';
import { findOwningService, getDeployment } from './state.ts';
import type { TaskDefinition } from './task-definition.ts';

/**
 * Validates the task definition against the service registry. A Cloud Map service that no stack
 * created is assumed to exist and be compatible (decisions.md#assumptions).
 */
export function assertServiceRegistry(
  context: EcsContext,
  request: JsonObject,
  definition: TaskDefinition | undefined,
): void {
  const [registry] = list(request['serviceRegistries']);
  if (registry === undefined) return;

  const arn = asText(registry['registryArn']) ?? '';
  const found = findDiscoveryService(context.account.other, arn);
  if (found === undefined) {
    return recordEcsAssumption(
      context,
      `Cloud Map service ${extractName(arn)} exists (defined outside the template)`,
      'dependency',
    );
  }
  const { name, recordTypes, hasHealthCheck } = found;
  if (hasHealthCheck)
    recordEcsAssumption(
      context,
      `Tasks in Cloud Map service ${name} pass their Route 53 health checks`,
      'health',
    );
  if (definition === undefined || definition.assumed) return;
  throwIfInvalid(validateRegistryRecords(registry, recordTypes, definition.networkMode));
}

/** Tasks are registered in Cloud Map from the time they run until they stop (ECS rule 7.15). */
export function hasRegisteredTasks(state: EcsState, serviceId: string): boolean {
  return Object.values(state.tasks).some((task) => {
    const service = findOwningService(state, task);
    if (service === undefined || task.deployment === null) return false;
    if (task.startedAtMs === null || task.phase === 'stopping') return false;
    const { settings } = getDeployment(service, task.deployment).revision;
    return list(settings['serviceRegistries']).some(
      ({ registryArn }) => extractName(asText(registryArn) ?? '') === serviceId,
    );
  });
}
