import { MINUTE_MS, STACK_TYPE } from '../../base/common/index.ts';
import type { Prediction, StackEventResult, StackResult } from './document.ts';
import {
  estimateMs,
  findCriticalPath,
  listEnds,
  listSteps,
  type Schedule,
  type Span,
} from './schedule.ts';

/** Four of five recorded rollouts took between these multiples of their simulated time. Fixed waits and timeouts do not vary. */
const MIN_FACTOR = 0.8;
const MAX_FACTOR = 1.6;

/** ECS reached a steady state 6 to 40 s after a task ran, and never for tasks that exited at once. */
const EARLIEST_STEADY_MS = 6_000;
const LATEST_STEADY_MS = 40_000;
const NO_SCHEDULE: Schedule = { resources: new Map(), timeouts: [] };

/** Derives a prediction from a simulation of the operation with AWS timing. */
export function buildPrediction(run: StackResult, schedule: Schedule = NO_SCHEDULE): Prediction {
  const { verdict, status } = run;
  const finalEvent = findFinalEvent(run);
  if (!run.startedAt || finalEvent === undefined) {
    const minutes = { low: 0, high: 1 };
    return { verdict, status, minutes, dominatedBy: describeNoOperation(run), criticalPath: [] };
  }
  const span = measureSpan(run, finalEvent, schedule);
  const pauses = [...schedule.resources.values()].flatMap((resource) => resource.pauses);
  const isPaused = pauses.length > 0 && run.failure === null;
  const { low, high } = toMinuteRange(span);
  const pausedMinutes = isPaused ? Math.ceil(estimateMs(span, 1, true) / MINUTE_MS) : 0;
  return {
    verdict,
    status,
    minutes: { low, high: Math.max(high, pausedMinutes) },
    dominatedBy: describeBottleneck(span, verdict === 'would-hang'),
    criticalPath: findCriticalPath(span.ends),
    ...predictExpressMode(run, schedule),
    ...(isPaused && { pauses }),
    ...(mayComplete(run) && { mayComplete: true }),
  };
}

/** ECS sometimes completes a deployment before its tasks exit (ECS rule 10.35). */
function mayComplete({ failure, services }: StackResult): boolean {
  const { tasks = [] } = services.find(({ logicalId }) => logicalId === failure?.logicalId) ?? {};
  return tasks.some(({ stopCode, startedAt, stoppingAt }) => {
    const uptimeMs = Date.parse(stoppingAt ?? '') - Date.parse(startedAt ?? '');
    return (
      stopCode === 'EssentialContainerExited' &&
      uptimeMs >= EARLIEST_STEADY_MS &&
      uptimeMs <= LATEST_STEADY_MS
    );
  });
}

/** The failure of a resource does not wait for unrelated resources. */
function measureSpan(
  { events, startedAt }: StackResult,
  last: StackEventResult,
  schedule: Schedule,
): Span {
  const steps = listSteps(events.slice(0, events.indexOf(last) + 1), schedule);
  const ends = listEnds(steps);
  const untilMs = Date.parse(last.at);
  const failed = ends.filter(
    ({ step, atMs }) => step.logicalId === last.logicalId && atMs === untilMs,
  );
  const fromMs = Date.parse(startedAt ?? '');
  return { fromMs, untilMs, steps, ends: failed.length > 0 ? failed : ends, schedule };
}

function toMinuteRange(span: Span): Prediction['minutes'] {
  const minutes = (factor: number) => estimateMs(span, factor) / MINUTE_MS;
  const low = Math.floor(minutes(MIN_FACTOR));
  return { low, high: Math.max(Math.ceil(minutes(MAX_FACTOR)), low + 1) };
}

/**
 * Express mode completes once all configuration is applied, even if a service never stabilizes
 * (decisions.md#express-mode).
 */
function predictExpressMode(run: StackResult, schedule: Schedule) {
  const { events, operation, status } = run;
  const applied = events.find(
    ({ type, detailedStatus }) =>
      type === STACK_TYPE && detailedStatus === 'CONFIGURATION_COMPLETE',
  );
  const successStatus = `${operation}_COMPLETE`;
  if (applied === undefined || status === successStatus) return {};
  return {
    express: { status: successStatus, minutes: toMinuteRange(measureSpan(run, applied, schedule)) },
  };
}

/**
 * Returns the first failure event, or the last event if nothing failed. Skips the opening event,
 * which may be a requested rollback.
 */
function findFinalEvent({ events, failure }: StackResult): StackEventResult | undefined {
  const isFailure = ({ status }: StackEventResult) => /_FAILED$|ROLLBACK_IN_PROGRESS$/.test(status);
  return failure === null ? events.at(-1) : (events.slice(1).find(isFailure) ?? events.at(-1));
}

function describeBottleneck({ steps }: Span, isHang: boolean): string {
  const [longest] = listEnds(steps)
    .map(({ step, atMs }) => ({ ...step, ms: atMs - step.startedMs }))
    .sort((a, b) => b.ms - a.ms);
  if (longest === undefined || longest.ms === 0) return 'the operation finishes within a minute';
  const { logicalId, type, ms } = longest;
  if (isHang) return `${logicalId} (${type}) reaches its timeout`;
  return `the slowest resource is ${logicalId} (${type}), at about ${formatRounded(ms)}`;
}

function describeNoOperation({ verdict }: StackResult): string {
  return verdict === 'invalid' ? 'AWS rejects the request immediately' : 'nothing changes';
}

/** `45 s`, `7 min`, `36 h`. */
function formatRounded(ms: number): string {
  if (ms < 2 * MINUTE_MS) return `${Math.round(ms / 1000)} s`;
  if (ms < 120 * MINUTE_MS) return `${Math.round(ms / MINUTE_MS)} min`;
  return `${Math.round(ms / MINUTE_MS / 60)} h`;
}

/** Containers whose outcome was not observed are assumed to work, so only a failure is conclusive. */
export function buildObservedPrediction(
  run: StackResult,
  unobserved: string | undefined,
  schedule: Schedule | undefined,
): Prediction {
  const prediction = buildPrediction(run, schedule);
  if (unobserved === undefined || run.verdict !== 'stable' || run.changes === 0) return prediction;
  return { ...prediction, verdict: 'undetermined', dominatedBy: unobserved };
}
