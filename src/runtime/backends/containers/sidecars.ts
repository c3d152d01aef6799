// Tells the sidecars of a task from its application.

import type { ContainerDefinition, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import { isSidecarName } from '../../../input/discovery/index.ts';
import type { World } from '../../world/index.ts';

/**
 * A sidecar is a container that is not essential, routes logs or is a known agent. It gets no
 * traffic from a load balancer, and some other container is essential.
 *
 * @param isOwn - Whether the project builds the container's image, or the user has named it
 */
export function listSidecars(
  world: World,
  spec: WorkloadSpec,
  isOwn: (container: ContainerDefinition) => boolean,
): readonly string[] {
  const { containers } = spec;
  const sidecars = listVendorContainers(world, spec, isOwn).filter(
    ({ name, image, essential, unread }) =>
      !essential || unread.includes('firelensConfiguration') || isSidecarName(`${name} ${image}`),
  );
  const hasApplication = containers.some((one) => one.essential && !sidecars.includes(one));
  return hasApplication ? sidecars.map(({ name }) => name) : [];
}

/** Lists the containers that the project does not build, and that get no traffic from a load balancer. */
export function listVendorContainers(
  { accounts }: World,
  { task, containers }: WorkloadSpec,
  isOwn: (container: ContainerDefinition) => boolean,
): readonly ContainerDefinition[] {
  const targets = Object.values(accounts)
    .flatMap(({ ecs }) => Object.values(ecs.tasks[task]?.health?.targets ?? {}))
    .map(({ container }) => container);
  return containers.filter((one) => !isOwn(one) && !targets.includes(one.name));
}
