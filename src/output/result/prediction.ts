import { MINUTE_MS } from '../../base/common/index.ts';
import type { PathStep, Prediction, StackEventResult, StackResult } from './document.ts';

/** The variation around typical durations. Timeouts do not vary. */
const MIN_FACTOR = 0.6;
const MAX_FACTOR = 1.6;

/** Derives a prediction from a simulation of the operation with AWS timing. */
export function buildPrediction(run: StackResult): Prediction {
  const { verdict, status } = run;
  const startMs = Date.parse(run.startedAt ?? '');
  const finalEvent = findFinalEvent(run);
  if (Number.isNaN(startMs) || finalEvent === undefined) {
    const minutes = { low: 0, high: 1 };
    return { verdict, status, minutes, dominatedBy: describeNoOperation(run), criticalPath: [] };
  }
  const totalMs = Date.parse(finalEvent.at) - startMs;
  const waits = measureWaits(run.events, finalEvent);
  const longest = waits.reduce<ResourceWait | undefined>(
    (max, wait) => (max === undefined || wait.ms > max.ms ? wait : max),
    undefined,
  );
  const limitMs = verdict === 'would-hang' ? (longest?.ms ?? 0) : 0;
  return {
    verdict,
    status,
    minutes: toMinuteRange(totalMs - limitMs, limitMs),
    dominatedBy: describeBottleneck(longest, limitMs),
    criticalPath: findCriticalPath(waits),
    ...predictExpressMode(run, startMs),
  };
}

/** The upper bound is at most twice the lower bound plus five minutes. */
function toMinuteRange(variableMs: number, limitMs = 0): Prediction['minutes'] {
  const minutes = (factor: number) => (limitMs + variableMs * factor) / MINUTE_MS;
  const low = Math.floor(minutes(MIN_FACTOR));
  return { low, high: Math.min(Math.max(Math.ceil(minutes(MAX_FACTOR)), low + 1), 2 * low + 5) };
}

/**
 * Express mode completes once all configuration is applied, even if a service never stabilizes
 * (decisions.md#express-mode).
 */
function predictExpressMode({ events, operation, status }: StackResult, startMs: number) {
  const applied = events.find(
    ({ type, detailedStatus }) =>
      type === 'AWS::CloudFormation::Stack' && detailedStatus === 'CONFIGURATION_COMPLETE',
  );
  const successStatus = `${operation}_COMPLETE`;
  if (applied === undefined || status === successStatus) return {};
  return {
    express: { status: successStatus, minutes: toMinuteRange(Date.parse(applied.at) - startMs) },
  };
}

/** Walks back from the last resource, each time to the one that finished just before it started. */
function findCriticalPath(waits: readonly ResourceWait[]): readonly PathStep[] {
  const path: PathStep[] = [];
  let next = findLastFinished(waits);
  while (next !== undefined) {
    const { logicalId, type, ms, startedMs } = next;
    if (ms > 0) path.unshift({ logicalId, type, seconds: Math.round(ms / 1000) });
    next = findLastFinished(
      waits.filter((wait) => wait.ms > 0 && wait.startedMs + wait.ms <= startedMs),
    );
  }
  return path;
}

function findLastFinished(waits: readonly ResourceWait[]): ResourceWait | undefined {
  return waits.reduce<ResourceWait | undefined>(
    (last, wait) =>
      last === undefined || wait.startedMs + wait.ms > last.startedMs + last.ms ? wait : last,
    undefined,
  );
}

/**
 * Returns the first failure event, or the last event if nothing failed. Skips the opening event,
 * which may be a requested rollback.
 */
function findFinalEvent({ events, failure }: StackResult): StackEventResult | undefined {
  const isFailure = ({ status }: StackEventResult) => /_FAILED$|ROLLBACK_IN_PROGRESS$/.test(status);
  return failure === null ? events.at(-1) : (events.slice(1).find(isFailure) ?? events.at(-1));
}

interface ResourceWait {
  readonly logicalId: string;
  readonly type: string;
  readonly startedMs: number;
  readonly ms: number;
}

/** Measures each resource operation that had finished by `finalEvent`. */
function measureWaits(
  events: readonly StackEventResult[],
  finalEvent: StackEventResult,
): readonly ResourceWait[] {
  const startTimes = new Map<string, number>();
  const waits: ResourceWait[] = [];
  for (const { logicalId, type, status, at } of events.slice(0, events.indexOf(finalEvent) + 1)) {
    if (type === 'AWS::CloudFormation::Stack' && events[0]?.logicalId === logicalId) continue;
    const atMs = Date.parse(at);
    const since = startTimes.get(logicalId);
    if (status.endsWith('IN_PROGRESS')) {
      startTimes.set(logicalId, since ?? atMs);
    } else if (since !== undefined) {
      waits.push({ logicalId, type, startedMs: since, ms: atMs - since });
      startTimes.delete(logicalId); // A replaced resource is deleted later under the same logical ID.
    }
  }
  return waits;
}

function describeBottleneck(longest: ResourceWait | undefined, limitMs: number): string {
  if (longest === undefined || longest.ms === 0) return 'the operation finishes within a minute';
  const { logicalId, type, ms } = longest;
  if (limitMs > 0) return `${logicalId} (${type}) reaches its timeout`;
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
): Prediction {
  const prediction = buildPrediction(run);
  if (unobserved === undefined || run.verdict !== 'stable' || run.changes === 0) return prediction;
  return { ...prediction, verdict: 'undetermined', dominatedBy: unobserved };
}
