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
  { accounts }: World,
  { task, containers }: WorkloadSpec,
  isOwn: (container: ContainerDefinition) => boolean,
): readonly string[] {
  const targets = Object.values(accounts)
    .flatMap(({ ecs }) => Object.values(ecs.tasks[task]?.health?.targets ?? {}))
    .map(({ container }) => container);
  const sidecars = containers
    .filter((one) => !isOwn(one) && !targets.includes(one.name))
    .filter(
      ({ name, image, essential, unread }) =>
        !essential || unread.includes('firelensConfiguration') || isSidecarName(`${name} ${image}`),
    );
  const hasApplication = containers.some((one) => one.essential && !sidecars.includes(one));
  return hasApplication ? sidecars.map(({ name }) => name) : [];
}
