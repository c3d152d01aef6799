import type { ProbeResponse } from '../../aws/elbv2/index.ts';
import type { DriverContext, TargetHistory, TrackedTask } from './context.ts';
import type { TargetAccess } from './engine.ts';
import { findHealthyPath } from './healthy-path.ts';
import { parseActualListener } from './listeners.ts';
import type { ContainerEffect, DiscoveredImageFacts } from './state.ts';
import {
  extendFailureStreak,
  findFailureEvidence,
  isSteadyFailure,
  UNCONFIRMED_404_MS,
} from './steady-failure.ts';

type CheckEffect = Extract<ContainerEffect, { type: 'check-target' }>;

/** Reading the sockets starts a process, so later early checks do it only now and then. */
const SOCKET_READ_INTERVAL = 4;

/** Failures that one task has shown to be steady, so that its replacements need not, by command. */
const steadyFailures = new WeakMap<TargetAccess, Set<string>>();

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
  const answer = await access.send(check, at, signal);
  history.listens = await findListener(access, tracked, effect, answer, history, signal);
  const findOtherPath = () => findHealthyPath(access.send, check, at, answer, signal);
  const isFinal =
    early?.mayFail === true &&
    (await isFailureFinal(access, tracked, effect, answer, history, findOtherPath));
  // What a program does while it starts says nothing about its image.
  const isEvidence = early === undefined || isFinal;
  const triesPaths = isEvidence && !history.hasTriedPaths && answer.type === 'code';
  history.hasTriedPaths ||= triesPaths;
  const path = triesPaths ? await findOtherPath() : undefined;
  if (signal.aborted) return;
  const { listens } = history;
  const assumed = access.describeAssumption?.(check);
  context.emit(tracked.env, {
    type: 'target-answered',
    task,
    targetGroup,
    answer,
    askedAtMs,
    ...(assumed && { assumed }),
    ...(early && { early: { isFinal } }),
    ...(path !== undefined && { healthyPath: { container, path } }),
    ...(isEvidence && listens !== undefined && { listener: { container, listens } }),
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
  if (check.early !== undefined) {
    history.refusals += 1;
    const isNew = history.refusals < SOCKET_READ_INTERVAL && !history.listens?.isLocal;
    const isDue = isNew || history.refusals % SOCKET_READ_INTERVAL === 0;
    if (!check.early.mayFail || !isDue) return history.listens;
  }
  const listens = parseActualListener(
    check.port,
    await access.readSocketTable(task, check.container, signal),
  );
  // Another port may belong to another container of the task.
  return task.spec.containers.length === 1 || listens?.isLocal ? listens : undefined;
}

async function isFailureFinal(
  access: TargetAccess,
  { task }: TrackedTask,
  { check }: CheckEffect,
  answer: ProbeResponse,
  history: TargetHistory,
  findOtherPath: () => Promise<string | undefined>,
): Promise<boolean> {
  const evidence = findFailureEvidence(
    answer,
    check.early?.definiteCodes ?? [],
    history.listens?.isLocal === true,
  );
  if (evidence === undefined) {
    history.streak = undefined;
    return false;
  }
  const known = steadyFailures.get(access) ?? new Set();
  steadyFailures.set(access, known);
  const key = JSON.stringify([
    task.spec.taskDefinition,
    check.targetGroup,
    check.request,
    evidence,
  ]);
  if (known.has(key)) return true;
  const cpuMs = await access.readCpuTimeMs(task);
  const atMs = performance.now();
  history.streak = extendFailureStreak(history.streak, evidence, { atMs, cpuMs });
  if (!isSteadyFailure(history.streak, atMs)) return known.has(key);
  if (evidence === '404') history.servesOtherPath ??= (await findOtherPath()) !== undefined;
  const isConfirmed = evidence !== '404' || history.servesOtherPath;
  if (isConfirmed || atMs - history.streak.sinceMs >= UNCONFIRMED_404_MS) known.add(key);
  return known.has(key);
}
