import {
  assertNever,
  asText,
  type JsonValue,
  nextInt,
  type RandomState,
} from '../../../base/common/index.ts';
import type { EcsRequestError } from '../requests/request-error.ts';
import { list } from '../requests/request-values.ts';
import { selectLowest } from './counts.ts';
import { type ContainerInstance, countGroupTasks, getInstanceAttribute } from './instance.ts';

/** A best-effort preference among eligible instances (ECS rule 7.6). */
export type PlacementStrategy =
  | { readonly type: 'spread'; readonly over: 'instance' }
  | { readonly type: 'spread'; readonly over: 'attribute'; readonly attribute: string }
  | { readonly type: 'binpack'; readonly resource: 'cpuUnits' | 'memoryMebibytes' }
  | { readonly type: 'random' };

/**
 * Spreads across Availability Zones, then instances (ECS rule 7.6).
 *
 * Source: developer guide, "Service scheduler concepts".
 */
export const DEFAULT_STRATEGIES: readonly PlacementStrategy[] = [
  { type: 'spread', over: 'attribute', attribute: 'ecs.availability-zone' },
  { type: 'spread', over: 'instance' },
];

const STRATEGIES_MAX = 5;

/** Parses a validated `placementStrategy` list. */
export function parsePlacementStrategies(
  value: JsonValue | undefined,
): readonly PlacementStrategy[] {
  const strategies = list(value).flatMap(
    ({ type, field }) => parseStrategy(type, asText(field)) ?? [],
  );
  return strategies.length === 0 ? DEFAULT_STRATEGIES : strategies;
}

/** Checks the list's length, types and fields (ECS rules 1.69, 7.6). */
export function validatePlacementStrategies(
  value: JsonValue | undefined,
): readonly EcsRequestError[] {
  const path = ['placementStrategy'];
  const strategies = list(value);
  if (strategies.length > STRATEGIES_MAX) {
    return [{ message: `Maximum number of strategies is ${STRATEGIES_MAX}`, path }];
  }
  return strategies.flatMap(({ type, field }, index) => {
    if (parseStrategy(type, asText(field)) !== undefined) return [];
    const known = type === 'spread' || type === 'binpack';
    const message = known
      ? formatFieldError(type, asText(field) ?? '')
      : `strategy.type '${asText(type) ?? ''}' is not supported.`;
    return [{ message, path: [...path, index, known ? 'field' : 'type'] }];
  });
}

/** AWS's wording for `spread` has not been observed. */
function formatFieldError(type: 'spread' | 'binpack', field: string): string {
  if (type === 'binpack') return `binpack field '${field}' is invalid.`;
  return `strategy.field '${field}' is not supported with strategy.type '${type}'.`;
}

function parseStrategy(type: JsonValue | undefined, field = ''): PlacementStrategy | undefined {
  const lower = field.toLowerCase();
  if (type === 'random') return { type: 'random' };
  if (type === 'binpack' && lower === 'cpu') return { type, resource: 'cpuUnits' };
  if (type === 'binpack' && (lower === 'memory' || lower === ''))
    return { type, resource: 'memoryMebibytes' };
  if (type !== 'spread' || field === '') return undefined;
  if (lower === 'instanceid' || lower === 'host') return { type, over: 'instance' };
  return { type, over: 'attribute', attribute: field.replace(/^attribute:/, '') };
}

export interface StrategyContext {
  /** All instances of the cluster: tasks on non-candidates also count toward the spread. */
  readonly instances: readonly ContainerInstance[];
  readonly group: string;
  readonly random: RandomState;
}

/** Each strategy narrows the candidates for the next. Registration order breaks ties. */
export function chooseInstance(
  candidates: readonly ContainerInstance[],
  strategies: readonly PlacementStrategy[],
  context: StrategyContext,
): ContainerInstance | undefined {
  let best = candidates;
  for (const strategy of strategies) {
    if (best.length <= 1) break;
    best = applyStrategy(best, strategy, context);
  }
  return best[0];
}

function applyStrategy(
  candidates: readonly ContainerInstance[],
  strategy: PlacementStrategy,
  { instances, group, random }: StrategyContext,
): readonly ContainerInstance[] {
  switch (strategy.type) {
    case 'spread': {
      const tasks = (instance: ContainerInstance) => countGroupTasks(instance, group);
      return selectLowest(candidates, createSpreadScorer(instances, strategy, tasks));
    }
    case 'binpack':
      return selectLowest(candidates, ({ remaining }) => remaining[strategy.resource]);
    case 'random': {
      const index = nextInt(random, candidates.length);
      return candidates.slice(index, index + 1);
    }
    default:
      return assertNever(strategy);
  }
}

/**
 * Scores an instance by the number of tasks on it, or on all instances with the same attribute
 * value. Instances without the attribute form one group.
 */
export function createSpreadScorer(
  instances: readonly ContainerInstance[],
  strategy: Extract<PlacementStrategy, { type: 'spread' }>,
  tasks: (instance: ContainerInstance) => number,
): (instance: ContainerInstance) => number {
  if (strategy.over === 'instance') return tasks;
  const counts = new Map<string | undefined, number>();
  for (const instance of instances) {
    const value = getInstanceAttribute(instance, strategy.attribute);
    counts.set(value, (counts.get(value) ?? 0) + tasks(instance));
  }
  return (instance) => counts.get(getInstanceAttribute(instance, strategy.attribute)) ?? 0;
}
