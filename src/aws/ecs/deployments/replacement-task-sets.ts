// What a blue/green deployment of CodeDeploy does to the task sets of a service. It is not part of the ECS API.

import type { DeploymentId, TaskDefinitionArn } from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { createServiceRevision, getEffectiveRequest } from '../requests/service-request.ts';
import { resolveServiceDefinition } from '../services.ts';
import { findPrimaryDeployment, markDirty } from '../state.ts';
import { getDeploymentLaunchType, getTaskSets, type TaskSet } from './task-set.ts';
import { addTaskSet } from './task-set-operations.ts';

/**
 * Adds a PRIMARY task set with the settings of the current one, which keeps its tasks. Both use the
 * same target groups.
 *
 * @throws EcsException if the task definition does not fit the service
 */
export function startReplacementTaskSet(
  context: EcsContext,
  service: ServiceState,
  taskDefinition: TaskDefinitionArn,
): TaskSet {
  const primary = findPrimaryDeployment(service);
  const request = { ...getEffectiveRequest(service, primary), taskDefinition };
  const definition = resolveServiceDefinition(context, request, primary?.revision.taskDefinition);
  const set = addTaskSet(context, service, createServiceRevision(definition, request), {
    externalId: null,
    launchType: getDeploymentLaunchType(service, primary ?? { taskSet: null }),
    scalePercent: 100,
  });
  if (primary) primary.status = 'ACTIVE';
  set.status = 'PRIMARY';
  return set;
}

/** Makes one task set PRIMARY, and drains the others. Does nothing if the service no longer has it. */
export function keepOnlyTaskSet(
  context: EcsContext,
  service: ServiceState,
  id: DeploymentId,
): void {
  const sets = getTaskSets(service);
  if (!sets.some((set) => set.id === id)) return;
  for (const set of sets) {
    set.status = set.id === id ? 'PRIMARY' : 'DRAINING';
    set.taskSet.scalePercent = set.id === id ? 100 : 0;
  }
  service.steady = false;
  markDirty(context.state, service);
}
