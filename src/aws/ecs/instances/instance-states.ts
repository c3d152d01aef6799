import { asText, type JsonObject } from '../../../base/common/index.ts';
import { getRequestClusterName } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { invalidParameter } from '../exception.ts';
import { stoppedReason } from '../messages.ts';
import type { EcsState, TaskState } from '../model.ts';
import type { ContainerInstance } from '../placement/index.ts';
import { requestTaskStop } from '../services.ts';
import { findOwningService, getDeployment, markDirty } from '../state.ts';
import { setTaskDraining } from '../tasks/task-queues.ts';
import { parseNameInCluster, requireNames, toInstanceFailure } from '../views/responses.ts';
import { describeInstances } from './instance-operations.ts';
import { notifyInstancesChanged } from './instances.ts';
import { findContainerInstance, findDeregisteredInstance } from './task-placement.ts';

const MAX_BATCH_SIZE = 10;

/**
 * Sets instances to DRAINING or ACTIVE (ECS rule 7.18). The scheduler replaces service tasks on
 * draining instances; standalone tasks are unaffected.
 */
export function updateContainerInstancesState(
  context: EcsContext,
  request: JsonObject,
): JsonObject {
  const { state } = context;
  const cluster = getRequestClusterName(context, request);
  const { status } = request;
  if (status !== 'ACTIVE' && status !== 'DRAINING') {
    throw invalidParameter('Container instances status should be one of [ACTIVE,DRAINING]');
  }
  const found = requireNames(request, 'containerInstances', MAX_BATCH_SIZE).map((input) => {
    const id = parseNameInCluster(cluster, input);
    return { id, instance: findContainerInstance(state, cluster, id) };
  });
  const instances = found.flatMap(({ instance }) => instance ?? []);
  for (const instance of instances) instance.status = status;
  for (const task of findTasksOn(state, instances))
    updateDraining(state, task, status === 'DRAINING');
  notifyInstancesChanged(state, cluster);
  return {
    containerInstances: describeInstances(context, instances),
    failures: found
      .filter(({ instance }) => instance === undefined)
      .map(({ id }) => {
        const reason = findDeregisteredInstance(state, cluster, id)?.status ?? 'MISSING';
        return toInstanceFailure(context, id, reason);
      }),
  };
}

function updateDraining(state: EcsState, task: TaskState, isDraining: boolean): void {
  const service = findOwningService(state, task);
  if (service === undefined || task.deployment === null) return;
  setTaskDraining(state, getDeployment(service, task.deployment), task, isDraining);
  markDirty(state, service);
}

/**
 * An instance with tasks requires `force` (ECS rule 7.19). Its tasks are stopped here, whereas on
 * AWS their processes keep running unmanaged (ECS rule 6.59).
 */
export function deregisterContainerInstance(context: EcsContext, request: JsonObject): JsonObject {
  const { state } = context;
  const cluster = getRequestClusterName(context, request);
  const id = parseNameInCluster(cluster, asText(request['containerInstance']) ?? '');
  const instance = findContainerInstance(state, cluster, id);
  if (instance === undefined)
    throw invalidParameter(`Referenced container instance ${id} not found.`);
  if (instance.taskCount > 0 && request['force'] !== true) {
    throw invalidParameter('Found running tasks on the instance.');
  }
  for (const task of findTasksOn(state, [instance])) {
    if (task.phase !== 'stopping')
      requestTaskStop(context, task, stoppedReason.instanceDeregistered);
  }
  state.instances[cluster] = (state.instances[cluster] ?? []).filter((other) => other !== instance);
  Object.assign(instance, { status: 'INACTIVE', agentConnected: false });
  state.formerInstances[id] = instance;
  notifyInstancesChanged(state, cluster);
  const [containerInstance = {}] = describeInstances(context, [instance]);
  return { containerInstance };
}

function findTasksOn({ tasks }: EcsState, instances: readonly ContainerInstance[]): TaskState[] {
  const ids = new Set<string | null>(instances.map(({ id }) => id));
  return Object.values(tasks).filter(({ placement }) => ids.has(placement.instance));
}
