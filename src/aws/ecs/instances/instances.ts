import { formatArn, nextHex32 } from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import type { EcsState, InstanceSpec } from '../model.ts';
import { type ContainerInstance, registerInstance } from '../placement/index.ts';
import { measureClusterQuotas, reportExceededQuotas } from '../requests/quotas.ts';
import { markDirty } from '../state.ts';
import { wakeWaitingServices } from './task-placement.ts';

/** Registers instances and wakes the services waiting for capacity. */
export function registerInstances(
  context: EcsContext,
  cluster: string,
  instances: readonly InstanceSpec[],
): readonly ContainerInstance[] {
  const { state, env, nowMs, random } = context;
  const added = instances.map((instance) => {
    const id = nextHex32(random);
    const arn = formatArn('ecs', env, `container-instance/${cluster}/${id}`);
    return registerInstance({ ...instance, id, arn, cluster, registeredAtMs: nowMs });
  });
  const registered = state.instances[cluster] ?? [];
  state.instances[cluster] = registered;
  registered.push(...added);
  reportExceededQuotas(
    context,
    `cluster ${cluster}`,
    measureClusterQuotas({ instances: registered.length }),
  );
  notifyInstancesChanged(state, cluster);
  return added;
}

/** Wakes the cluster's daemons and the services waiting for capacity. */
export function notifyInstancesChanged(state: EcsState, cluster: string): void {
  wakeWaitingServices(state, cluster);
  for (const service of Object.values(state.services)) {
    const isDaemon = service.schedulingStrategy === 'DAEMON';
    if (isDaemon && service.cluster === cluster) markDirty(state, service);
  }
}

/** Limits every cluster's capacity to its registered instances. */
export function assumeNoInstances({ state }: EcsContext): void {
  state.assumesInstances = false;
}
