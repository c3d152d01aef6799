import type { ProbeResponse } from '../../aws/elbv2/index.ts';
import type { CheckEffect, DriverContext, TargetHistory, TrackedTask } from './context.ts';
import type { TargetAccess } from './engine.ts';
import { findHealthyPath } from './healthy-path.ts';
import { parseActualListener } from './listeners.ts';
import { describeTargetProbe } from './probes/results.ts';
import type { DiscoveredImageFacts, TargetEvidence } from './state.ts';

/** Reading the sockets starts a process, so later early checks do it only now and then. */
const SOCKET_READ_INTERVAL = 4;

/** Runs a load balancer health check. The result is discarded if the task or the command stops. */
export async function runTargetCheck(
  context: DriverContext,
  access: TargetAccess,
  tracked: TrackedTask,
  effect: CheckEffect,
): Promise<void> {
  const { check, at, askedAtMs } = effect;
  const { task, targetGroup, container, early } = check;
  const signal = AbortSignal.any([tracked.ending.signal, tracked.closing]);
  const history = tracked.targets.get(targetGroup) ?? { refusals: 0, hasTriedPaths: false };
  tracked.targets.set(targetGroup, history);
  if (early !== undefined) history.earlyCheckMs = performance.now();
  history.latest = { effect, atMs: performance.now() };
  const answer = await access.send(check, at, signal);
  history.listens = await findListener(access, tracked, effect, answer, history, signal);
  // What a program does between the scheduled checks says nothing about its image.
  const isScheduled = early === undefined;
  const triesPaths = isScheduled && !history.hasTriedPaths && answer.type === 'code';
  history.hasTriedPaths ||= triesPaths;
  const path = triesPaths
    ? await findHealthyPath(access.send, check, at, answer, signal)
    : undefined;
  history.servesOtherPath ||= path !== undefined;
  if (early !== undefined) history.definiteCodes = early.definiteCodes;
  const evidence = findEvidence(answer, history);
  if (signal.aborted) return;
  history.isFailing = answer.type === 'code' ? answer.code >= 500 : answer.type !== 'answers';
  history.isRefusing = answer.type === 'refuses';
  const { listens } = history;

  const failure = describeTargetProbe(check, answer, listens);
  context.emit(tracked.env, { type: 'probed', task, check: targetGroup, failure });
  const assumed = access.describeAssumption?.(check);
  context.emit(tracked.env, {
    type: 'target-answered',
    task,
    targetGroup,
    answer,
    askedAtMs,
    ...(assumed && { assumed }),
    ...(early && { early: true }),
    ...(evidence && { evidence }),
    ...(path !== undefined && { healthyPath: { container, path } }),
    ...(isScheduled && listens !== undefined && { listener: { container, listens } }),
  });
}

/** Finds where the container listens after it refused a connection. Null if inconclusive. */
async function findListener(
  access: TargetAccess,
  { task }: TrackedTask,
  { check }: CheckEffect,
  answer: ProbeResponse,
  history: TargetHistory,
  signal: AbortSignal,
): Promise<DiscoveredImageFacts['listens']> {
  if (
    answer.type !== 'refuses' ||
    task.spec.networkMode === 'host' ||
    check.otherPort !== undefined
  )
    return undefined;
  // The process would take from the little CPU time that the container gets.
  if (task.cpuWait?.isWaiting) return history.listens;
  if (check.early !== undefined) {
    history.refusals += 1;
    const isNew = history.refusals < SOCKET_READ_INTERVAL && !history.listens?.isLocal;
    const isDue = isNew || history.refusals % SOCKET_READ_INTERVAL === 0;
    if (!isDue) return history.listens;
  }
  const listens = parseActualListener(
    check.port,
    await access.readSocketTable(task, check.container, signal),
  );
  // Another port may belong to another container of the task.
  const isAlone = Object.entries(task.containers).every(
    ([name, { status }]) => name === check.container || status !== 'running',
  );
  return isAlone || listens?.isLocal ? listens : undefined;
}

/** Returns undefined if the response passes, or is what a slow start looks like. */
export function findEvidence(
  answer: ProbeResponse,
  { listens, definiteCodes = [], servesOtherPath }: Partial<TargetHistory>,
): TargetEvidence | undefined {
  if (answer.type === 'refuses') return listens ? 'configuration' : undefined;
  if (answer.type !== 'code' || !definiteCodes.includes(answer.code)) return undefined;
  // A server that has no routes yet also returns 404.
  return answer.code === 404 && servesOtherPath ? 'configuration' : 'status';
}
