import { asNumber, isObject, type JsonObject } from '../../../base/common/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { list } from './request-values.ts';

interface QuotaUsage {
  readonly label: string;
  readonly max: number;
  readonly requested: number;
}

/** Quotas are reported but never enforced (decisions.md#quotas). */
export function reportExceededQuotas(
  context: EcsContext,
  subject: string,
  quotas: readonly QuotaUsage[],
): void {
  for (const { label, max, requested } of quotas) {
    if (requested <= max) continue;
    recordEcsAssumption(
      context,
      `The AWS quota of ${max} ${label} is not enforced (${subject} requests ${requested})`,
    );
  }
}

/** See ECS rules 9.9, 9.15, 9.23. */
export function measureServiceQuotas(request: JsonObject): readonly QuotaUsage[] {
  const { serviceRegistries, serviceConnectConfiguration } = request;
  const tasks = asNumber(request['desiredCount']) ?? 0;
  const usesDiscovery =
    list(serviceRegistries).length > 0 ||
    (isObject(serviceConnectConfiguration) && serviceConnectConfiguration['enabled'] === true);
  return [
    { label: 'tasks', max: 5_000, requested: tasks },
    { label: 'tasks with service discovery', max: 1_000, requested: usesDiscovery ? tasks : 0 },
    { label: 'task launches per minute', max: 500, requested: tasks },
  ];
}

/** See ECS rules 9.12, 9.16. */
export function measureClusterQuotas({ instances = 0, services = 0 }): readonly QuotaUsage[] {
  return [
    { label: 'container instances', max: 5_000, requested: instances },
    { label: 'services', max: 5_000, requested: services },
  ];
}

/** See ECS rule 9.17. */
export function measureAccountQuotas(clusters: number): readonly QuotaUsage[] {
  return [{ label: 'clusters', max: 10_000, requested: clusters }];
}

/** See ECS rules 9.21, 9.22. */
export function measureDefinitionQuotas(
  request: JsonObject,
  revision: number,
): readonly QuotaUsage[] {
  return [
    { label: 'revisions', max: 1_000_000, requested: revision },
    { label: 'bytes per task definition', max: 65_536, requested: JSON.stringify(request).length },
  ];
}
