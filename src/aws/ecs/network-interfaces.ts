import { getMember } from '../../base/common/index.ts';
import type { EcsState } from './model.ts';
import { asStringList } from './requests/request-values.ts';
import { findOwningService, getDeployment } from './state.ts';

/**
 * Lists the services whose tasks have a network interface in the given subnet or security group.
 *
 * Source: ECS Developer Guide, "Task networking with the awsvpc network mode".
 */
export function listServicesWithInterfaceIn(
  state: EcsState,
  identifier: string,
): readonly string[] {
  const tasks = Object.values(state.tasks).filter((task) => {
    const service = findOwningService(state, task);
    if (service === undefined || task.deployment === null || task.phase === 'stopping')
      return false;
    if (task.placement.subnet === identifier) return true;
    const { settings } = getDeployment(service, task.deployment).revision;
    const network = getMember(settings['networkConfiguration'], 'awsvpcConfiguration');
    return asStringList(getMember(network, 'securityGroups')).includes(identifier);
  });
  return [...new Set(tasks.flatMap(({ service }) => service ?? []))];
}
