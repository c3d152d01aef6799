import type { Backend } from '../backend.ts';
import { createContainerTraits, mayHaveUnusedObjects } from '../containers/traits.ts';

const load = () => import('./operations.ts');

export const dockerBackend: Backend = {
  ...createContainerTraits('docker'),
  open: async (options) => (await load()).openDocker(options),
  server: {
    name: 'Docker daemon',
    probe: async (...request) => (await import('./probe.ts')).probeDocker(...request),
    listImages: async () => (await load()).listImages(),
    identifyImages: async (names) => (await load()).findImageIds(names),
    build: async (builds, options) => (await load()).buildImages(builds, options),
    refresh: async (world, options) => (await load()).refreshContainers(world, options),
    openContainers: async (world, stateDir) => (await load()).openContainers(world, stateDir),
    async removeUnused(options) {
      if (mayHaveUnusedObjects(options.world)) await (await load()).removeUnusedObjects(options);
    },
    removeAll: async (world) => (await load()).removeWorldObjects(world),
    listVolumes: async (world, stateDir) => (await load()).listVolumes(world, stateDir),
    cleanUp: async (options) => (await load()).cleanUpContainers(options),
  },
};
