import type { ResourceSnapshot } from '../../analysis/diagnosis/index.ts';
import { describeConnectionFailures } from '../../aws/ecs/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import type { ServiceEndedEvent, ServiceView } from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { findImageBehavior } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { getKnownImages } from '../../runtime/loop/known-images.ts';
import { createEcsContext, getImageFacts, type World } from '../../runtime/world/index.ts';
import { applyProbeResults, listFailingClients, observeDeployments } from './observed-images.ts';

/** Prefers what was recorded when the service failed, because a rollback deletes the endpoints. */
export function findConnectionFailures(
  world: World,
  { place }: Stack,
  { serviceArn }: ServiceView,
): Pick<ServiceEndedEvent, 'connections'> {
  // Later waits belong to the rollback, which may already have deleted security group rules.
  const first = world.record.entries
    .filter((event) => event.type === 'ecs-service-ended')
    .find(({ service }) => service === serviceArn);
  const recorded = first?.connections && first;
  const context = createEcsContext(world, toEnvironmentKey(place));
  const service = context.state.services[serviceArn];
  return (
    recorded ?? (service?.status === 'ACTIVE' ? describeConnectionFailures(context, service) : {})
  );
}

/**
 * Lists the real containers whose failure a connection can explain, also in a simulation that
 * repeats them. Returns undefined if no container was observed.
 */
export function findFailingClients(
  world: World,
  stack: Stack,
  { logicalId }: ResourceSnapshot,
  view: ServiceView,
  resources: readonly ResourceSnapshot[],
): readonly string[] | undefined {
  if (isRealTime(world)) {
    const probes = getImageFacts(world, toEnvironmentKey(stack.place));
    return observeDeployments(view, world.record, resources).flatMap((observed) =>
      listFailingClients(applyProbeResults({ ...observed, probes })),
    );
  }
  if (world.seen === undefined) return undefined;
  const known = getKnownImages(world, stack, logicalId);
  return Object.values(view.definitions)
    .flatMap(({ containers }) => containers)
    .filter(
      ({ image, command, name }) => findImageBehavior(known, image, command, name).behavior.needs,
    )
    .map(({ name }) => name);
}
