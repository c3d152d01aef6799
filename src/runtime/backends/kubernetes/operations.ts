/** The lazily loaded part of the Kubernetes backend. */

export { cleanUpObjects, removeWorldObjects } from './cleanup.ts';
export { openKubernetes, removeUnusedObjects } from './connection.ts';
export { openContainers } from './containers.ts';
export { locateWorld } from './location.ts';
export { refreshPods } from './refresh.ts';
export { validateTasks } from './refusals.ts';
export { listVolumes } from './volumes.ts';
