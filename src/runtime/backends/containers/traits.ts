import { MINUTE_MS } from '../../../base/common/index.ts';
import { createContainerRuntimeState } from '../../containers/state.ts';
import { createContainerWorld, type RuntimeKind, type World } from '../../world/index.ts';
import type { RuntimeTraits } from '../backend.ts';

/** What the runtimes that run real containers have in common. */
export function createContainerTraits(kind: Exclude<RuntimeKind, 'simulation'>): RuntimeTraits {
  return {
    kind,
    realTime: true,
    // Polling is cheap compared with waiting on the wall clock.
    stabilization: {
      timeoutMs: 10 * MINUTE_MS,
      pollSeconds: 0.1,
      failFast: true,
      hangCertainty: 'likely',
    },
    createWorld: (wallTimeMs) => createContainerWorld(kind, crypto.randomUUID(), wallTimeMs),
    initState({ docker }, key) {
      docker[key] ??= createContainerRuntimeState();
    },
    resetAssumptions({ docker }) {
      for (const state of Object.values(docker)) state.assumed = {};
    },
    hasTasksInTransition: ({ docker }, stackNames) =>
      Object.values(docker)
        .flatMap(({ tasks }) => Object.values(tasks))
        .some(
          ({ owner, phase, containers }) =>
            stackNames.has(owner.stackName) &&
            (phase !== 'up' ||
              Object.values(containers).some(({ status }) => status === 'starting')),
        ),
  };
}

/** A quick test, so that most commands load no code for the cleanup. */
export function mayHaveUnusedObjects({ isCleanupPending, docker }: World): boolean {
  return isCleanupPending === true || Object.values(docker).some(({ dataVolumes }) => dataVolumes);
}
