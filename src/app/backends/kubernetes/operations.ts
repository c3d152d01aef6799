/** The lazily loaded part of the Kubernetes backend. */
export { locateWorld } from './location.ts';
