// Observes containers between their scheduled health checks.

import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { MINUTE_MS, SECOND_MS } from '../../../base/common/index.ts';
import type { CheckEffect, DriverContext, TrackedTask } from '../context.ts';
import type { ContainerProbes, TargetAccess } from '../engine.ts';
import { isOmitted } from '../state.ts';
import { isCheckedOnWrongPort, isRefusal } from '../tasks/exits.ts';
import { describeCommandProbe, describeTargetProbe } from './results.ts';
import { findRetryLoop } from './retry-loop.ts';
import type { RetryLoop } from './state.ts';

const OUTPUT_INTERVAL_MS = 2 * SECOND_MS;
const COMMAND_INTERVAL_MS_MAX = 5 * SECOND_MS;
/** A health check command takes CPU time from its container, so it rests this much longer than it ran. */
const REST_FACTOR = 10;
/** Most containers need only a few seconds to start, and others may wait for them. */
const QUICK_START_MS = 4 * SECOND_MS;
/** The probes of a command slow down to this share of the container's age. */
const AGE_SHARE = 0.25;

/** Resolves when the task stops or the command ends. */
export async function probeTask(
  context: DriverContext,
  access: TargetAccess,
  engine: ContainerProbes,
  tracked: TrackedTask,
): Promise<void> {
  await Promise.all([
    repeatChecks(context, access, engine, tracked),
    readOutput(context, engine, tracked),
  ]);
}

/** Resolves when the probes end. */
export async function repeatChecks(
  context: DriverContext,
  access: TargetAccess,
  engine: ContainerProbes,
  tracked: TrackedTask,
): Promise<void> {
  tracked.isProbing = true;
  await Promise.all([
    probeTargets(context, access, tracked),
    ...tracked.task.spec.containers.map((one) =>
      probeCommand(context, access, engine, tracked, one),
    ),
  ]);
  tracked.isProbing = false;
}

/** Runs the health check of each essential container once. */
export async function runCommandChecks(
  context: DriverContext,
  access: TargetAccess,
  engine: ContainerProbes,
  tracked: TrackedTask,
): Promise<void> {
  const { task, env } = tracked;
  const checked = task.spec.containers.filter(
    ({ name, essential, healthCheck }) => essential && healthCheck && !isOmitted(task, name),
  );
  const run = async ({ name }: ContainerDefinition): Promise<void> => {
    if ((await runCommandCheck(context, access, engine, tracked, name)) !== 'timed-out') return;
    const failure = describeCommandProbe(name, '', false);
    context.emit(env, { type: 'probed', task: task.spec.task, check: name, failure });
  };
  await Promise.all(checked.map(run));
}

/** Returns whether the task still runs afterward. */
async function pause({ ending, closing }: TrackedTask, ms: number): Promise<boolean> {
  await sleep(ms, undefined, { ref: false });
  return !ending.signal.aborted && !closing.aborted;
}

/** The task of a stack can be followed for hours, so its probes end when it is old and passes them. */
function needsProbes({ task }: TrackedTask, sinceMs: number): boolean {
  return (
    task.isProbed ||
    performance.now() - sinceMs < MINUTE_MS ||
    Object.values(task.probes ?? {}).some(({ failure }) => failure)
  );
}

/** Repeats the checks that the load balancer has not sent recently. */
async function probeTargets(
  context: DriverContext,
  access: TargetAccess,
  tracked: TrackedTask,
): Promise<void> {
  const sinceMs = performance.now();
  while ((await pause(tracked, SECOND_MS)) && needsProbes(tracked, sinceMs)) {
    for (const [group, { latest }] of tracked.targets) {
      if (latest === undefined || !tracked.task.probes?.[group]?.hasPassed) continue;
      const { effect, atMs } = latest;
      if (performance.now() - atMs < SECOND_MS) continue;
      const { check, at } = effect;
      const signal = AbortSignal.any([tracked.ending.signal, tracked.closing]);
      const answer = await access.send({ ...check, early: { definiteCodes: [] } }, at, signal);
      const failure = describeTargetProbe(check, answer, undefined);
      if (!signal.aborted)
        context.emit(tracked.env, { type: 'probed', task: check.task, check: group, failure });
    }
  }
}

const LISTENING_POLL_MS = 100;
/** A start that takes longer than this many early checks gains little. */
const QUICK_START_CHECKS = 10;

/** Probes a new target between its early checks, so that it gets requests as soon as it passes. */
export async function probeUntilListening(
  context: DriverContext,
  access: TargetAccess,
  tracked: TrackedTask,
  effect: CheckEffect,
): Promise<void> {
  const { check, at } = effect;
  const history = tracked.targets.get(check.targetGroup);
  const probe = tracked.task.probes?.[check.targetGroup];
  if (!check.early || !history?.isRefusing || history.refusals > QUICK_START_CHECKS) return;
  if (probe?.hasPassed || tracked.task.isProbed) return;
  const signal = AbortSignal.any([tracked.ending.signal, tracked.closing]);
  const untilMs = performance.now() + SECOND_MS - LISTENING_POLL_MS;
  while ((await pause(tracked, LISTENING_POLL_MS)) && performance.now() < untilMs) {
    const answer = await access.send(check, at, signal);
    if (answer.type === 'refuses') continue;
    const failure = describeTargetProbe(check, answer, undefined);
    if (failure === undefined)
      context.emit(tracked.env, {
        type: 'probed',
        task: check.task,
        check: check.targetGroup,
        failure,
      });
    return;
  }
}

async function probeCommand(
  context: DriverContext,
  access: TargetAccess,
  engine: ContainerProbes,
  tracked: TrackedTask,
  { name, healthCheck }: ContainerDefinition,
): Promise<void> {
  const { task } = tracked;
  if (healthCheck === undefined || isOmitted(task, name)) return;
  const sinceMs = performance.now();
  let restMs = SECOND_MS;
  let firstAtMs: number | undefined;
  while ((await pause(tracked, restMs)) && needsProbes(tracked, sinceMs)) {
    if (task.containers[name]?.status !== 'running') continue;
    const atMs = performance.now();
    await runCommandCheck(context, access, engine, tracked, name);
    firstAtMs ??= atMs;
    const isStarting = !task.probes?.[name]?.hasPassed && atMs - firstAtMs < QUICK_START_MS;
    restMs = isStarting
      ? SECOND_MS
      : Math.max(
          SECOND_MS,
          Math.min(AGE_SHARE * (atMs - sinceMs), COMMAND_INTERVAL_MS_MAX),
          Math.min(REST_FACTOR * (performance.now() - atMs), healthCheck.intervalMs),
        );
  }
}

/** Reports the result of a check that has ended. */
async function runCommandCheck(
  context: DriverContext,
  access: TargetAccess,
  engine: ContainerProbes,
  tracked: TrackedTask,
  name: string,
): Promise<'timed-out' | undefined> {
  const { task, env, closing } = tracked;
  const result = await engine.runHealthCheck(tracked, name);
  if (result === undefined || result === 'timed-out') return result;
  const output = result.lines.join('\n');
  const readSockets = () => access.readSocketTable(task, name, closing);
  const isRefusedAgain = async (): Promise<boolean> => {
    const again = await engine.runHealthCheck(tracked, name);
    return typeof again === 'object' && again.exitCode !== 0 && isRefusal(again.lines.join('\n'));
  };
  const isWrongPort =
    result.exitCode !== 0 && (await isCheckedOnWrongPort(task, output, readSockets));
  // The port can have opened after the check.
  const isConfirmed = isWrongPort && (await isRefusedAgain());
  const failure =
    result.exitCode === 0 ? undefined : describeCommandProbe(name, output, isConfirmed);
  context.emit(env, { type: 'probed', task: task.spec.task, check: name, failure });
  return undefined;
}

/** Only its output shows whether a task without health checks got past its start. */
async function readOutput(
  context: DriverContext,
  engine: ContainerProbes,
  tracked: TrackedTask,
): Promise<void> {
  const { task, env, targets } = tracked;
  const watched = task.spec.containers.filter(
    ({ name, essential }) => essential && !task.local?.[name]?.isSidecar,
  );
  if (!task.dependencies?.unavailable[0] || watched.some(({ healthCheck }) => healthCheck)) return;
  while ((await pause(tracked, OUTPUT_INTERVAL_MS)) && targets.size === 0) {
    let retrying: RetryLoop | undefined;
    for (const definition of task.isRunning ? watched : [])
      retrying ??= findRetryLoop(task, definition, await engine.readOutput(task, definition.name));
    context.emit(env, { type: 'output-read', task: task.spec.task, retrying });
  }
}
