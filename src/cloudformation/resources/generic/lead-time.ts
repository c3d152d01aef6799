// Estimates which of two resources AWS creates first, from the durations measured there.

import type { LogicalId } from '../../../base/common/index.ts';
import { readDataFile } from '../../../base/data/index.ts';

type Band = readonly [low: number, typical: number, high: number]; // seconds
type Durations = { readonly create: Band };

interface DurationTable {
  readonly defaultBand: Durations;
  readonly types: { readonly [typeName: string]: Durations };
  readonly timeToFailure: {
    readonly breakerCrashOnStart: Readonly<Record<'desired1' | 'desired2' | 'desired10', Band>>;
  };
}

interface GraphNode {
  readonly logicalId: LogicalId;
  readonly dependsOn: readonly LogicalId[];
}

type Graph<Node> = { readonly [logicalId: string]: Node };

/** How long a resource takes, on each side of a race. */
export type Pace<Node> = Readonly<Record<'dependent' | 'prerequisite', (node: Node) => number>>;

let table: DurationTable | undefined;

function getTable(): DurationTable {
  table ??= readDataFile<DurationTable>('durations.json');
  return table;
}

export function getCreateSeconds(type: string): Band {
  const { types, defaultBand } = getTable();
  return (types[type] ?? defaultBand).create;
}

/** How long the tasks of a new service can fail before its circuit breaker trips. */
export function getBreakerSeconds(desiredCount: number): Band {
  const { desired1, desired2, desired10 } = getTable().timeToFailure.breakerCrashOnStart;
  // From three tasks on, the first attempts alone reach the threshold.
  if (desiredCount > 2) return desired10;
  return desiredCount === 2 ? desired2 : desired1;
}

/** Returns the direct and indirect dependencies of a resource. */
export function collectDependencies(
  logicalId: LogicalId,
  { resources }: { readonly resources: Graph<GraphNode> },
): ReadonlySet<LogicalId> {
  const dependencies = new Set(resources[logicalId]?.dependsOn);
  // Iterating over a set also visits the entries added along the way.
  for (const id of dependencies) {
    for (const dependency of resources[id]?.dependsOn ?? []) dependencies.add(dependency);
  }
  return dependencies;
}

/** The time from the end of `prerequisite` to the start of `dependent`, negative if it ends later. */
export function measureLeadSeconds<Node extends GraphNode>(
  prerequisite: LogicalId,
  dependent: LogicalId,
  resources: Graph<Node>,
  pace: Pace<Node>,
): number {
  const awaited = collectDependencies(dependent, { resources });
  if (awaited.has(prerequisite)) return Infinity;
  const waiting = [dependent, ...awaited].flatMap((id) => resources[id] ?? []);
  // Both measure the least time between the end of a resource and the start of `dependent`.
  // Undefined stands for the start of the operation.
  const measureWait = memoize((id) =>
    Math.max(
      ...waiting
        .filter(({ dependsOn }) => id === undefined || dependsOn.includes(id))
        .map((next) =>
          next.logicalId === dependent ? 0 : measureWait(next.logicalId) + pace.dependent(next),
        ),
    ),
  );
  const measureLead = memoize((id) => {
    const resource = resources[id ?? ''];
    if (resource === undefined) return measureWait(undefined);
    const atStart = Math.min(...[undefined, ...resource.dependsOn].map(measureLead));
    return Math.max(measureWait(id), atStart - pace.prerequisite(resource));
  });
  return measureLead(prerequisite);
}

type Measure = (id: LogicalId | undefined) => number;

function memoize(measure: Measure): Measure {
  const known = new Map<LogicalId | undefined, number>();
  return (id) => {
    const seconds = known.get(id) ?? measure(id);
    known.set(id, seconds);
    return seconds;
  };
}
