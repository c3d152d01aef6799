import type { ContainerDefinition } from './container-definition.ts';

export type HealthStatus = 'HEALTHY' | 'UNHEALTHY' | 'UNKNOWN';

/** Only essential containers with a health check affect task health (ECS rule 6.34). */
export function computeTaskHealth(
  definitions: readonly ContainerDefinition[],
  containers: { readonly [name: string]: { readonly healthStatus: HealthStatus } },
): HealthStatus {
  const checked = definitions
    .filter(({ essential, healthCheck }) => essential && healthCheck !== undefined)
    .map(({ name }) => containers[name]?.healthStatus ?? 'UNKNOWN');
  if (checked.includes('UNHEALTHY')) return 'UNHEALTHY';
  return checked.includes('UNKNOWN') ? 'UNKNOWN' : 'HEALTHY';
}
