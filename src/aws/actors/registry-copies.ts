import { filterObjects, getAtPath } from '../../base/common/index.ts';
import { containsReference, toPassage } from './mentions.ts';
import type { ActorResource, ActorSubject } from './model.ts';

/** Whether a pull-through cache rule or replication makes ECR copy images into the repository. */
export function copiesImages(actor: ActorResource, { names, resource }: ActorSubject): boolean {
  const { type, properties, stack } = actor;
  const hasPrefix = (prefix: string) => names.some((name) => name.startsWith(prefix));
  if (type === 'AWS::ECR::PullThroughCacheRule') {
    const prefix = properties['EcrRepositoryPrefix'];
    const name = resource && toPassage(resource, resource.properties['RepositoryName']);
    if (name !== undefined && containsReference(name, actor)) return true;
    return prefix === 'ROOT' || hasPrefix(`${prefix}/`);
  }
  if (type === 'AWS::ECR::RegistryPolicy') {
    return toPassage(actor, properties).text.includes('ecr:ReplicateImage');
  }
  // Replication fills other registries, never that of its own stack.
  if (stack === resource?.stack) return false;
  return filterObjects(getAtPath(properties, ['ReplicationConfiguration', 'Rules'])).some(
    ({ RepositoryFilters: filters }) =>
      filters === undefined ||
      filterObjects(filters).some(({ Filter }) => hasPrefix(String(Filter))),
  );
}
