import type { Backend } from '../backend.ts';
import { createContainerTraits, mayHaveUnusedObjects } from '../containers/traits.ts';

const load = () => import('./operations.ts');

export const kubernetesBackend: Backend = {
  ...createContainerTraits('kubernetes'),
  open: async (options) => (await load()).openKubernetes(options),
  server: {
    name: 'Kubernetes cluster',
    validateTasks: async (stacks, allows) => (await load()).validateTasks(stacks, allows),
    build: async (builds, options) =>
      (await import('./publish-images.ts')).publishImages(builds, options),
    locate: async (world, options) => (await load()).locateWorld(world, options),
    refresh: async (world, options) => (await load()).refreshPods(world, options),
    openContainers: async (world, stateDir) => (await load()).openContainers(world, stateDir),
    async removeUnused(options) {
      if (mayHaveUnusedObjects(options.world)) await (await load()).removeUnusedObjects(options);
    },
    removeAll: async (world) => (await load()).removeWorldObjects(world),
    listVolumes: async (world) => (await load()).listVolumes(world),
    cleanUp: async (options) => (await load()).cleanUpObjects(options),
  },
};
