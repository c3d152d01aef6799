import type { ResourceReference } from '../../../base/events/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { getTaskDefinition } from '../state.ts';
import type { EndpointIndex } from './endpoints.ts';
import { listEndpointReferences, listOwnResources } from './references.ts';

/**
 * Lists the databases, caches, internal load balancers and services that a service's task
 * definition names, and the services behind those load balancers. No task has to run.
 */
export function listCalledResources(
  context: EcsContext,
  index: EndpointIndex,
  service: ServiceState,
): readonly ResourceReference[] {
  const { state } = context;
  const arn = service.deployments[0]?.revision.taskDefinition;
  if (arn === undefined) return [];
  const named = listEndpointReferences(context, index, getTaskDefinition(state, arn), service)
    .filter(({ resolves }) => resolves)
    .map(({ endpoint }) => endpoint);
  const balancers = named.flatMap(({ kind, resource }) =>
    kind === 'load-balancer' ? resource.id : [],
  );
  const behind = (balancers.length > 0 ? Object.values(state.services) : [])
    .filter((other) => listOwnResources(context, other).some((id) => balancers.includes(id)))
    .map((other) => ({ type: 'AWS::ECS::Service', id: other.arn }));
  return [...named.map(({ resource }) => resource), ...behind];
}
