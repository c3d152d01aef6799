import type { ServiceEndedEvent } from '../../../base/events/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { getTaskDefinition } from '../state.ts';
import { findBlockedServiceConnections, listDeploymentReferences } from './access.ts';
import { omitUnattempted } from './attempts.ts';
import { listServiceNames, listUnknownHosts } from './configured-hosts.ts';
import { indexEndpoints } from './endpoints.ts';

/** Collects the blocked connections and wrong names that may explain a deployment's failed tasks. */
export function describeConnectionFailures(
  context: EcsContext,
  service: ServiceState,
  deployment = service.deployments[0],
): Pick<ServiceEndedEvent, 'connections' | 'hostNames'> {
  if (deployment === undefined) return {};
  const index = indexEndpoints(context);
  const definition = getTaskDefinition(context.state, deployment.revision.taskDefinition);
  const { configured, listStored } = listDeploymentReferences(context, index, service, deployment);
  const containers = Object.values(service.stopped)
    .flatMap(({ first, last }) => [...first, ...last])
    .flatMap((task) => (task.deployment === deployment.id ? task.containers : []));
  const references = [...configured, ...(containers.length > 0 ? listStored() : [])];
  const blocked = findBlockedServiceConnections(context, index, service, deployment, references);
  const connections = omitUnattempted(blocked, containers, configured.length > 0);
  const known = listServiceNames(index);
  const unknown = listUnknownHosts(context, index, definition, service);
  return {
    ...(connections.length > 0 && { connections }),
    ...(known.length + unknown.length > 0 && { hostNames: { known, unknown } }),
  };
}
