import type { ContainerDefinition } from './container-definition.ts';

/** The default time between SIGTERM and SIGKILL (ECS rule 6.10). */
export const STOP_TIMEOUT_SECONDS = 30;

/**
 * Groups containers into waves that stop one after another, in reverse dependency order (ECS rule
 * 6.22). Containers in a dependency cycle stop together in the last wave.
 */
export function groupByStopOrder(
  containers: readonly ContainerDefinition[],
): readonly (readonly ContainerDefinition[])[] {
  const waves: (readonly ContainerDefinition[])[] = [];
  let remaining = containers;
  while (remaining.length > 0) {
    const needed = new Set(
      remaining.flatMap(({ dependsOn }) => dependsOn.map((item) => item.containerName)),
    );
    const free = remaining.filter(({ name }) => !needed.has(name));
    const wave = free.length === 0 ? remaining : free;
    waves.push(wave);
    remaining = remaining.filter((item) => !wave.includes(item));
  }
  return waves;
}
