/** The endpoints of the deployment that containers are configured with, and whether they work. */
export {
  findBlockedServiceConnections,
  findClientConnections,
  findContainerConnections,
  findTaskConnections,
  listClientConnections,
  type TaskConnection,
} from './access.ts';
export { omitUnattempted } from './attempts.ts';
export { listCalledResources } from './called-resources.ts';
export { isWrittenHost, listConfiguredHosts } from './configured-hosts.ts';
export { indexEndpoints, listRecordSets } from './endpoints.ts';
export { describeConnectionFailures } from './failures.ts';
export {
  listConnectRoutes,
  listDiscoveryHosts,
  listDiscoveryNames,
  listReferencedNames,
  listTaskNames,
  type TaskName,
} from './names.ts';
export { listOwnResources } from './references.ts';
export type { ConfiguredContainer } from './settings.ts';
