/** The lazily loaded part of the Docker backend. */
export { buildImages } from './build-images.ts';
export { cleanUpContainers, removeWorldObjects } from './cleanup.ts';
export { openDocker } from './connection.ts';
export { openContainers } from './containers.ts';
export { findImageIds, listImages } from './images.ts';
export { refreshContainers } from './refresh.ts';
export { removeUnusedObjects } from './unused.ts';
export { listVolumes } from './volumes.ts';
