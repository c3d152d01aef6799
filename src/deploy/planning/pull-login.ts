/** Which credentials AWS has for a pull, and what `--check-images` must assume about them. */

import { findServiceTaskDefinition } from '../../analysis/lint/index.ts';
import { filterObjects, type JsonObject, toStrings } from '../../base/common/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';
import type { ImageInspection, ImageQuery } from '../../runtime/docker/index.ts';

const PRIVATE_ECR = /^\d{12}\.dkr[.-]ecr/;
const ECR_PUBLIC = /^(public\.ecr\.aws|ecr-public\.aws\.com)\//;
const REGISTRY_HOST = /^([^/]*[.:][^/]*)\//;
/** Others may allow anonymous access only from certain addresses. */
const OPEN_REGISTRIES = /(^|\.)(docker\.io|ghcr\.io|quay\.io|gcr\.io|mcr\.microsoft\.com)$/;

/** @param owner - the task definition or App Runner service that has the container */
export function findPullLogin(
  { Image: image, RepositoryCredentials: credentials }: JsonObject,
  owner: ResourceModel,
  resources: readonly ResourceModel[],
): ImageQuery['login'] {
  if (ECR_PUBLIC.test(String(image))) return 'none';
  if (credentials !== undefined || PRIVATE_ECR.test(String(image))) return 'task';
  if (owner.type !== 'AWS::ECS::TaskDefinition') return 'none';
  const services = resources.filter(
    (item) =>
      item.type === 'AWS::ECS::Service' && findServiceTaskDefinition(item, resources) === owner,
  );
  // A service in another stack can use the definition.
  const isFargate =
    services.length === 0
      ? toStrings(owner.properties['RequiresCompatibilities']).join() === 'FARGATE'
      : services.some(usesFargate);
  return isFargate ? 'none' : 'unknown';
}

function usesFargate({ properties }: ResourceModel): boolean {
  return (
    properties['LaunchType'] === 'FARGATE' ||
    filterObjects(properties['CapacityProviderStrategy']).some(
      ({ CapacityProvider: name }) => name === 'FARGATE' || name === 'FARGATE_SPOT',
    )
  );
}

/** Returns what the registry's answer leaves open about access from AWS. */
export function describeLogin(
  { image, login }: ImageQuery,
  { profile, usedLogin }: ImageInspection,
): string | undefined {
  if (profile?.deniesAnonymous) {
    const seen = profile.exists
      ? 'shows it only with your login'
      : 'requires a login, or has no such repository';
    return `Image ${image} cannot be pulled without RepositoryCredentials from the task's network either (from this machine, its registry ${seen})`;
  }
  if (!usedLogin) {
    const [, host] = REGISTRY_HOST.exec(image) ?? [];
    const isOpen = host === undefined || OPEN_REGISTRIES.test(host) || ECR_PUBLIC.test(image);
    return profile?.exists && login !== 'task' && !isOpen
      ? `Registry ${host} allows pulls without credentials from the task's network, as it does from this machine`
      : undefined;
  }
  if (login === 'unknown') {
    return `The ECS agent has credentials for image ${image}, such as ECS_ENGINE_AUTH_DATA (its registry shows it only with your login; on Fargate, set RepositoryCredentials)`;
  }
  const subject = PRIVATE_ECR.test(image)
    ? 'The role that pulls'
    : 'The RepositoryCredentials secret for';
  return `${subject} image ${image} has access to it (checked only with your login)`;
}
