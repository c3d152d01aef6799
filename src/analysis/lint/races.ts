import { getAtPath, type LogicalId } from '../../base/common/index.ts';
import {
  getBreakerSeconds,
  getCreateSeconds,
  measureLeadSeconds,
} from '../../cloudformation/resources/index.ts';
import type { LintResource } from './check-resources.ts';
import type { LintContext, LintProblem } from './rule.ts';

type RaceContext = Pick<LintContext, 'model' | 'isNew' | 'changes'>;

/** The positions in a band that apply to each side of a race. */
type Pace = Readonly<Record<'dependent' | 'prerequisite', 0 | 1 | 2>>;

const WORST_CASE: Pace = { dependent: 0, prerequisite: 2 };
const TYPICAL: Pace = { dependent: 1, prerequisite: 1 };

/** Routes and load balancers, which AWS is reported to create too early, typically lead by less. */
const CLOSE_RACE_SECONDS = 10;

/**
 * Whether `prerequisite` is complete when `dependent` starts, even if it and its dependencies are
 * as slow as they get on AWS, and what `dependent` waits for is as fast.
 */
export function isReadyBefore(
  prerequisite: LogicalId,
  dependent: LogicalId,
  context: RaceContext,
): boolean {
  return measureLead(prerequisite, dependent, context, WORST_CASE) > 0;
}

/** Whether an update leaves a deployed resource as it is, so that nothing has to wait for it. */
export function isSettled(id: LogicalId, { changes }: Pick<RaceContext, 'changes'>): boolean {
  return changes?.every(({ logicalId }) => logicalId !== id) === true;
}

function measureLead(
  prerequisite: LogicalId,
  dependent: LogicalId,
  context: RaceContext,
  pace: Pace,
): number {
  if (isSettled(prerequisite, context)) return Infinity;
  const { model, isNew } = context;
  return measureLeadSeconds(prerequisite, dependent, model.resources, {
    dependent: (resource) =>
      isNew(resource) ? getCreateSeconds(resource.type)[pace.dependent] : 0,
    prerequisite: ({ logicalId, type }) =>
      isSettled(logicalId, context) ? 0 : getCreateSeconds(type)[pace.prerequisite],
  });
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
      ...edits.map(({ path, value }) => measureLead(String(value), String(path[1]), context, pace)),
    );
  if (measure(WORST_CASE) > 0) return 'won';
  return measure(TYPICAL) + toleranceSeconds > CLOSE_RACE_SECONDS ? 'unlikely' : 'open';
}

/** The least time for which a new service's tasks can fail before its deployment does. */
export function getRetrySeconds({ properties }: Pick<LintResource, 'properties'>): number {
  const desiredCount = Number(properties['DesiredCount'] ?? 1);
  if (!hasCircuitBreaker({ properties }) || desiredCount === 0) return Infinity;
  return getBreakerSeconds(desiredCount)[0];
}

export function hasCircuitBreaker({ properties }: Pick<LintResource, 'properties'>): boolean {
  const path = ['DeploymentConfiguration', 'DeploymentCircuitBreaker', 'Enable'];
  return String(getAtPath(properties, path)) === 'true';
}
