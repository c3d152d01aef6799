import { assertNever, type TaskId } from '../../../base/common/index.ts';
import { selectLowest } from './counts.ts';
import type { ContainerInstance } from './instance.ts';
import type { TaskRequirements } from './requirements.ts';
import { createSpreadScorer, type PlacementStrategy } from './strategies.ts';

/** A service's stoppable tasks on one instance, in stop order. */
export interface TasksOnInstance {
  readonly instance: ContainerInstance;
  readonly tasks: readonly TaskId[];
}

export interface ScaleInRules {
  readonly strategies: readonly PlacementStrategy[];
  readonly requirements: Pick<TaskRequirements, 'cpuUnits' | 'memoryMebibytes'>; // per task
}

/**
 * Selects up to `count` tasks to stop (ECS rule 7.8).
 *
 * Tasks on DRAINING instances go first. Each strategy then applies inverted: `spread` picks the
 * location with the most tasks, `binpack` the instance with the most free capacity, and `random`
 * has no preference. AWS breaks ties randomly; we use input order to keep runs reproducible.
 * O(instances) per task and strategy.
 *
 * Source: developer guide, "Service scheduler concepts" and the `binpack` strategy.
 */
export function chooseTasksToStop(
  running: readonly TasksOnInstance[],
  count: number,
  { strategies, requirements }: ScaleInRules,
): readonly TaskId[] {
  const candidates = new Map<ContainerInstance, Candidate>();
  for (const entry of running) candidates.set(entry.instance, { ...entry, stopped: 0 });
  const left = (instance: ContainerInstance) => countRemaining(candidates.get(instance));
  const freed = (instance: ContainerInstance) => candidates.get(instance)?.stopped ?? 0;
  const chosen: TaskId[] = [];
  while (chosen.length < count) {
    let best: readonly ContainerInstance[] = [...candidates.keys()].filter(
      (instance) => left(instance) > 0,
    );
    const instances = best;
    best = selectLowest(best, ({ status }) => (status === 'DRAINING' ? 0 : 1));
    for (const strategy of strategies) {
      best = selectLowest(
        best,
        createStopScorer(strategy, { instances, left, freed, requirements }),
      );
    }
    const candidate = best[0] === undefined ? undefined : candidates.get(best[0]);
    const task = candidate?.tasks[candidate.stopped];
    if (candidate === undefined || task === undefined) break;
    candidate.stopped += 1;
    chosen.push(task);
  }
  return chosen;
}

interface Candidate extends TasksOnInstance {
  stopped: number;
}

function countRemaining(candidate: Candidate | undefined): number {
  return candidate === undefined ? 0 : candidate.tasks.length - candidate.stopped;
}

interface ScoringContext extends Pick<ScaleInRules, 'requirements'> {
  readonly instances: readonly ContainerInstance[];
  readonly left: (instance: ContainerInstance) => number;
  readonly freed: (instance: ContainerInstance) => number;
}

/** The instance with the lowest score loses a task first. */
function createStopScorer(
  strategy: PlacementStrategy,
  { instances, left, freed, requirements }: ScoringContext,
): (instance: ContainerInstance) => number {
  switch (strategy.type) {
    case 'spread': {
      const countTasks = createSpreadScorer(instances, strategy, left);
      return (instance) => -countTasks(instance);
    }
    case 'binpack': {
      const { resource } = strategy;
      return (instance) =>
        -(instance.remaining[resource] + freed(instance) * requirements[resource]);
    }
    case 'random':
      return () => 0;
    default:
      return assertNever(strategy);
  }
}
