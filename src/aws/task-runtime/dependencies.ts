import type { EpochMs } from '../../base/common/index.ts';
import type { ContainerDefinition, ContainerDependency } from './container-definition.ts';
import type { HealthStatus } from './health.ts';

/** The container state that dependency conditions are evaluated against. */
interface ContainerProgress {
  readonly status: 'waiting' | 'starting' | 'running' | 'stopped';
  readonly exitCode: number | null;
  readonly startedAtMs: EpochMs | null;
  readonly healthStatus: HealthStatus;
}

export interface FailedDependency {
  readonly dependency: string;
  readonly why: 'timed-out' | 'unsuccessful' | 'never-starts';
}

type ContainersByName = { readonly [name: string]: ContainerProgress };

/**
 * Yields each waiting container that can start, or with the dependency that it can never meet (ECS
 * rules 6.25 to 6.29). The caller must change its status, which may unblock other containers.
 *
 * @param isAhead - Whether a dependency counts as healthy before its first scheduled check
 */
export function* iterateUnblocked(
  definitions: readonly ContainerDefinition[],
  containers: ContainersByName,
  isAhead?: (dependency: ContainerDefinition) => boolean,
): Generator<[ContainerDefinition, FailedDependency | undefined]> {
  let changed = true;
  while (changed) {
    changed = false;
    for (const container of definitions) {
      if (containers[container.name]?.status !== 'waiting') continue;
      const results = container.dependsOn.map((on) =>
        checkDependency(on, containers, definitions, isAhead),
      );
      const failure = results.find((result) => typeof result === 'object');
      if (failure === undefined && results.includes(false)) continue;
      changed = true;
      yield [container, failure];
    }
  }
}

/** Finds the containers that fail when the start timeout of `dependency` expires (ECS rule 6.20). */
export function findWaitingDependents(
  definitions: readonly ContainerDefinition[],
  containers: ContainersByName,
  dependency: string,
): readonly ContainerDefinition[] {
  return definitions.filter(
    ({ name, dependsOn }) =>
      containers[name]?.status === 'waiting' &&
      dependsOn.some((on) => on.containerName === dependency && on.condition !== 'START'),
  );
}

function checkDependency(
  { containerName, condition }: ContainerDependency,
  containers: ContainersByName,
  definitions: readonly ContainerDefinition[],
  isAhead?: (dependency: ContainerDefinition) => boolean,
): boolean | FailedDependency {
  // Registration accepts a name without a container only if a dynamic reference hides one of them.
  if (!definitions.some(({ name }) => name === containerName)) return true;
  const target = containers[containerName];
  if (target === undefined || neverStarted(target)) {
    return { dependency: containerName, why: 'never-starts' };
  }
  const { status, exitCode } = target;
  switch (condition) {
    case 'START':
      return status === 'running' || status === 'stopped';
    case 'COMPLETE':
      return status === 'stopped';
    case 'SUCCESS':
      if (status !== 'stopped') return false;
      return exitCode === 0 || { dependency: containerName, why: 'unsuccessful' };
    case 'HEALTHY': {
      // A container without a health check is never HEALTHY, so ECS rejects such a dependency (ECS
      // rule 6.29).
      const definition = definitions.find(({ name }) => name === containerName);
      const hasHealthCheck = definition?.healthCheck !== undefined && status === 'running';
      const isEarly = hasHealthCheck && target.healthStatus === 'UNKNOWN' && isAhead?.(definition);
      return hasHealthCheck && (target.healthStatus === 'HEALTHY' || isEarly === true);
    }
  }
}

function neverStarted({ status, startedAtMs }: ContainerProgress): boolean {
  return status === 'stopped' && startedAtMs === null;
}

/** The ECS agent's reason for a failed dependency (ECS rule 6.24). */
export function formatDependencyError(
  dependency: string,
  target: string,
  why: FailedDependency['why'],
): string {
  const ordering = `container ordering dependency [${dependency}] for target [${target}]`;
  const messages = {
    'timed-out': `${ordering} has timed out.`,
    unsuccessful: `failed to resolve ${ordering} as dependency did not exit successfully.`,
    'never-starts': `failed to resolve ${ordering} because dependency will never start`,
  };
  return `CannotStartContainerError: dependency graph: ${messages[why]}`;
}
