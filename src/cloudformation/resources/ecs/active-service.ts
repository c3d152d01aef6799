import type { Ecs } from '../../../aws/ecs/index.ts';
import { filterObjects, type JsonObject, type JsonValue } from '../../../base/common/index.ts';

interface ServiceReference {
  readonly cluster: JsonValue; // Name or ARN.
  readonly service: JsonValue;
}

/** Returns undefined if the service or its cluster is not ACTIVE. */
export function findActiveService(
  { api }: Ecs,
  { cluster, service }: ServiceReference,
): JsonObject | undefined {
  const isActive = ({ status }: JsonObject) => status === 'ACTIVE';
  const { clusters = [] } = api.describeClusters({ clusters: [cluster] });
  if (!filterObjects(clusters).some(isActive)) return undefined;
  const { services = [] } = api.describeServices({ cluster, services: [service] });
  return filterObjects(services).find(
    (candidate) => isActive(candidate) && candidate['serviceName'] === service,
  );
}
