import { getAtPath, type LogicalId } from '../../base/common/index.ts';
import { readDataFile } from '../../base/data/index.ts';
import type { LintResource } from './check-resources.ts';
import { collectDependencies } from './references.ts';
import type { LintContext, LintProblem } from './rule.ts';

type Band = readonly [low: number, typical: number, high: number]; // seconds
type Durations = { readonly create: Band };

interface DurationTable {
  readonly defaultBand: Durations;
  readonly types: { readonly [typeName: string]: Durations };
  readonly timeToFailure: {
    readonly breakerCrashOnStart: Readonly<Record<'desired1' | 'desired2' | 'desired10', Band>>;
  };
}

type RaceContext = Pick<LintContext, 'model' | 'isNew'>;

/** The positions in a band that apply to each side of a race. */
type Pace = Readonly<Record<'dependent' | 'prerequisite', 0 | 1 | 2>>;

const WORST_CASE: Pace = { dependent: 0, prerequisite: 2 };
const TYPICAL: Pace = { dependent: 1, prerequisite: 1 };

/** Routes and load balancers, which AWS is reported to create too early, typically lead by less. */
const CLOSE_RACE_SECONDS = 10;

let table: DurationTable | undefined;

function getTable(): DurationTable {
  table ??= readDataFile<DurationTable>('durations.json');
  return table;
}

function getCreateSeconds({ type }: LintResource): Band {
  const { types, defaultBand } = getTable();
  return (types[type] ?? defaultBand).create;
}

/**
 * Whether `prerequisite` is complete when `dependent` starts, even if it and its dependencies are
 * as slow as they get on AWS, and what `dependent` waits for is as fast.
 */
export function isReadyBefore(
  prerequisite: LogicalId,
  dependent: LogicalId,
  context: RaceContext,
): boolean {
  return measureLeadSeconds(prerequisite, dependent, context, WORST_CASE) > 0;
}

/** The time from the end of `prerequisite` to the start of `dependent`, negative if it ends later. */
function measureLeadSeconds(
  prerequisite: LogicalId,
  dependent: LogicalId,
  { model, isNew }: RaceContext,
  pace: Pace,
): number {
  const awaited = collectDependencies(dependent, model);
  if (awaited.has(prerequisite)) return Infinity;
  const waiting = [dependent, ...awaited].flatMap((id) => model.resources[id] ?? []);
  // Both measure the least time between the end of a resource and the start of `dependent`.
  // Undefined stands for the start of the operation.
  const measureWait = memoize((id) =>
    Math.max(
      ...waiting
        .filter(({ dependsOn }) => id === undefined || dependsOn.includes(id))
        .map((next) =>
          next.logicalId === dependent
            ? 0
            : measureWait(next.logicalId) +
              (isNew(next) ? getCreateSeconds(next)[pace.dependent] : 0),
        ),
    ),
  );
  const measureLead = memoize((id) => {
    const resource = model.resources[id ?? ''];
    if (resource === undefined) return measureWait(undefined);
    const atStart = Math.min(...[undefined, ...resource.dependsOn].map(measureLead));
    return Math.max(measureWait(id), atStart - getCreateSeconds(resource)[pace.prerequisite]);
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

/**
 * Rates the race that the `DependsOn` entries of a problem would close.
 *
 * - `won`: the prerequisites are always ready in time.
 * - `unlikely`: with typical durations, they are ready well before their absence fails the stack.
 * - `open`: anything else, including a problem that `DependsOn` does not solve.
 */
export function rateRace(
  { remedies = [], toleranceSeconds = 0 }: LintProblem,
  context: RaceContext,
): 'won' | 'unlikely' | 'open' {
  const edits = remedies.flatMap((remedy) => remedy.edits);
  if (edits.length === 0 || edits.some(({ path }) => path[2] !== 'DependsOn')) return 'open';
  const measure = (pace: Pace) =>
    Math.min(
      ...edits.map(({ path, value }) =>
        measureLeadSeconds(String(value), String(path[1]), context, pace),
      ),
    );
  if (measure(WORST_CASE) > 0) return 'won';
  return measure(TYPICAL) + toleranceSeconds > CLOSE_RACE_SECONDS ? 'unlikely' : 'open';
}

/** The least time for which a new service's tasks can fail before its deployment does. */
export function getRetrySeconds({ properties }: Pick<LintResource, 'properties'>): number {
  const desiredCount = Number(properties['DesiredCount'] ?? 1);
  if (!hasCircuitBreaker({ properties }) || desiredCount === 0) return Infinity;
  const { desired1, desired2, desired10 } = getTable().timeToFailure.breakerCrashOnStart;
  // From three tasks on, the first attempts alone reach the threshold.
  if (desiredCount > 2) return desired10[0];
  return (desiredCount === 2 ? desired2 : desired1)[0];
}

export function hasCircuitBreaker({ properties }: Pick<LintResource, 'properties'>): boolean {
  const path = ['DeploymentConfiguration', 'DeploymentCircuitBreaker', 'Enable'];
  return String(getAtPath(properties, path)) === 'true';
}
