import assert from 'node:assert/strict';
import type { ServiceState, TaskState } from '../../src/aws/ecs/model.ts';
import type { TaskObservation } from '../../src/aws/task-runtime/index.ts';

/**
 * A deliberately simple reference for deployment limits and the circuit breaker. It shares no code
 * with the scheduler, so the two are unlikely to have the same bug.
 */

/** The percentage of the desired count, rounded down (ECS rule 3.1). */
export function countMaxTasks(desired: number, percent: number): number {
  let tasks = 0;
  while ((tasks + 1) * 100 <= desired * percent) tasks += 1;
  return tasks;
}

/** The percentage of the desired count, rounded up (ECS rule 3.2). */
export function countMinTasks(desired: number, percent: number): number {
  let tasks = 0;
  while (tasks * 100 < desired * percent) tasks += 1;
  return tasks;
}

/** The number of failed tasks that triggers the circuit breaker (ECS rules 4.1, 4.4). */
export function countBreakerThreshold({ desiredCount, configuration }: ServiceState): number {
  const { threshold } = configuration.circuitBreaker;
  if (threshold?.type === 'COUNT') return threshold.value;
  const share = countMinTasks(desiredCount, threshold?.value ?? 50);
  if (threshold?.type === 'UNBOUNDED_PERCENT') return share === 0 ? 1 : share;
  if (share < 3) return 3;
  return Math.min(share, 200);
}

/** Counts failed tasks independently, and checks the scheduler's count and circuit breaker. */
export function createReferenceBreaker(service: () => ServiceState) {
  const known = service().deployments.map(({ id, failedTasks }) => [id, failedTasks] as const);
  const failed = new Map<string, number>(known);
  const grown = new Set<string>(); // in this round
  let edges = service().steadyEdges;
  let newest = service().deployments[0]?.id;
  const count = ({ deployment }: TaskState) => {
    const id = deployment ?? '';
    failed.set(id, (failed.get(id) ?? 0) + 1);
    grown.add(id);
  };
  return {
    observed(seen: TaskObservation, task: TaskState | undefined): void {
      if (seen.type !== 'stopped' || task === undefined) return;
      if (task.stop !== null && task.phase !== 'unhealthy') return; // the stop was requested
      if (seen.because.kind !== 'asked-to-stop') count(task);
    },
    stopped(task: TaskState): void {
      if (task.stop?.isFailure === true) count(task);
    },
    /** Called after each round. */
    look(): void {
      const now = service();
      const { circuitBreaker } = now.configuration;
      const [primary] = now.deployments;
      if (now.steadyEdges > edges && primary !== undefined) failed.set(primary.id, 0);
      edges = now.steadyEdges;
      // A deployment that an update reuses starts from zero (ECS rule 2.17).
      if (primary !== undefined && primary.id !== newest && !primary.resurrected) {
        if (!grown.has(primary.id)) failed.set(primary.id, 0);
      }
      newest = primary?.id;
      for (const { id, failedTasks, rolloutState, resurrected, endedBy } of now.deployments) {
        const seen = failed.get(id) ?? 0;
        // A healthy task may have reset the count (ECS rule 4.6).
        if (circuitBreaker.resetOnHealthyTask !== true) assert.equal(failedTasks, seen);
        assert(failedTasks <= seen, 'every counted failure was observed');
        const breaks = circuitBreaker.enable && !resurrected;
        const byAlarm = endedBy === 'alarms' && now.configuration.alarms.enable;
        if (rolloutState === 'FAILED') assert(breaks || byAlarm, 'nothing else fails a deployment');
        const isReached = failedTasks >= countBreakerThreshold(now);
        const isNewest = id === primary?.id && rolloutState === 'IN_PROGRESS';
        assert(!(isNewest && breaks && grown.has(id) && isReached), 'the breaker trips (4.7)');
      }
      grown.clear();
      const listed = new Set<string>(now.deployments.map(({ id }) => id));
      for (const id of failed.keys()) if (!listed.has(id)) failed.delete(id);
    },
  };
}
