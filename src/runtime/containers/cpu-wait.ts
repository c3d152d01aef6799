/** A task's clock stops while it waits for CPU time that it would have on AWS. */
import { type LocalProblem, MAX_CPU_WAIT_MS } from '../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../base/common/index.ts';
import type { ContainerTask } from './state.ts';

/** What a container had used at an instant. */
export interface CpuReading {
  readonly atMs: number;
  readonly cpuMs: number;
  /** How many of its threads were running or waiting to run. */
  readonly runnable: number;
  /** How many times longer than on AWS its work took since the previous reading. */
  readonly slowdown?: number;
}

/** A container that gets this much of its share is not starved. Limits are enforced in bursts. */
export const FAIR_SHARE = 0.75;
/** Emulation can make a program this many times slower. */
const EMULATION_FACTOR = 10;
/** Output of a program that gave up on a slow part of itself, such as a worker. */
const TIMED_OUT =
  /\btimed out\b|\bworker timeout\b|TimeoutError|TimeoutException|deadline exceeded/i;
/** Less than this cannot have caused a timeout. */
const NOTABLE_WAIT_MS = 10 * SECOND_MS;

/**
 * Returns the time that a container lost between two readings. Only a container that was runnable at
 * the first lost any, so one that sleeps gains nothing from a busy machine. If it has gone to sleep
 * since, it is taken to have worked at its earlier speed.
 *
 * @param share - the CPUs that it can use on AWS
 */
export function computeLostMs(
  from: CpuReading,
  to: CpuReading,
  share: number,
  isEmulated: boolean,
): number {
  const wanted = Math.min(share, from.runnable, to.runnable || 1);
  if (wanted === 0 || to.cpuMs < from.cpuMs) return 0;
  const elapsedMs = to.atMs - from.atMs;
  const onAwsMs = (to.cpuMs - from.cpuMs) / wanted / (isEmulated ? EMULATION_FACTOR : 1);
  const workedMs =
    to.runnable > 0 ? elapsedMs : Math.min(elapsedMs, onAwsMs * (from.slowdown ?? 1));
  return onAwsMs >= FAIR_SHARE * workedMs ? 0 : workedMs - onAwsMs;
}

/**
 * Explains the failure of a task that did not get back the time that it lost. App Runner's checks
 * give none back, and neither do a program's own timeouts.
 *
 * @param exitLog - the output of a container that exited by itself
 */
export function findCpuShortage(
  { cpuWait, spec }: ContainerTask,
  exitLog?: readonly string[],
): LocalProblem | undefined {
  if (cpuWait === undefined || exitLog?.some((line) => TIMED_OUT.test(line)) === false)
    return undefined;
  const getsTimeBack = exitLog === undefined && spec.owner?.split(':')[2] !== 'apprunner';
  if (cpuWait.lostMs < (getsTimeBack ? MAX_CPU_WAIT_MS : NOTABLE_WAIT_MS)) return undefined;
  return cpuWait.isEmulated
    ? {
        text: 'The task started slowly, because this machine emulates the architecture of its image',
        hint: 'Run the command on a machine of that architecture, or use --runtime simulation, which does not run the container.',
      }
    : {
        text: 'The task started slowly, because this machine gave it less CPU time than it has on AWS',
        hint: 'Run the command when the machine is less busy, or give Docker more CPUs.',
      };
}
