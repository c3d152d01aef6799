// Decides from the probes of a running task whether to start the base, and whether to stop waiting.

import { type EpochMs, SECOND_MS, type TaskDefinitionArn } from '../../base/common/index.ts';
import {
  type ContainerTask,
  describeTaskSigns,
  type ProbeFailure,
} from '../../runtime/containers/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { START_WATCH_MS, type StartPace } from '../requests/index.ts';

/** What a running task shows. */
export interface StartSigns {
  readonly task: ContainerTask;
  /** The time since its last container started, without what it lost to this machine. */
  readonly ageMs: number;
  /** The probe that fails, preferably with a wrong answer. */
  readonly failing: ProbeFailure | undefined;
  /** For how long a check that never passed has given a wrong answer. */
  readonly wrongMs: number;
  /** Whether a check that has passed fails now. */
  readonly hasRelapsed: boolean;
  readonly isIdle: boolean;
  /** The age at which its latest probe began to have its result, including lost time. */
  readonly settledMs: number;
}

/** Many servers answer wrongly for a moment, until they have their routes. */
const DOUBT_MS = 2 * SECOND_MS;
const PATIENCE_MS = 12 * SECOND_MS;
/** A wrong answer may last this many times as long as the base needed to be healthy. */
const PATIENCE_FACTOR = 3;

/** Returns undefined until all containers of the task have started. */
export function readStartSigns(
  task: ContainerTask | undefined,
  nowMs: EpochMs,
): StartSigns | undefined {
  if (!task?.isRunning) return undefined;
  const startMs = Math.max(...Object.values(task.containers).map((one) => one.startedAtMs ?? 0));
  const { activity, lostMs = 0 } = describeTaskSigns(task);
  // ECS ignores the health of a container that is not essential.
  const probes = Object.entries(task.probes ?? {}).flatMap(([check, probe]) =>
    task.spec.containers.some(({ name, essential }) => name === check && !essential) ? [] : probe,
  );
  const wrong = probes.find(({ failure, hasPassed }) => failure?.isDefinite && !hasPassed);
  return {
    task,
    ageMs: nowMs - startMs - lostMs,
    failing: (wrong ?? probes.find(({ failure }) => failure))?.failure,
    wrongMs: nowMs - (wrong?.sinceMs ?? nowMs),
    hasRelapsed: probes.some(({ failure, hasPassed }) => failure && hasPassed),
    isIdle: activity === 'idle',
    settledMs: Math.max(startMs, ...probes.map(({ sinceMs }) => sinceMs)) - startMs,
  };
}

export function looksBroken({ wrongMs, failing, isIdle, ageMs }: StartSigns): boolean {
  return wrongMs >= DOUBT_MS || (failing !== undefined && isIdle && ageMs >= PATIENCE_MS);
}

/**
 * Whether an idle task has given a wrong answer for too long to be starting. A change that allows
 * more time than the base states that it needs that time.
 */
export function isStuck(
  { wrongMs, isIdle, ageMs }: Pick<StartSigns, 'wrongMs' | 'isIdle' | 'ageMs'>,
  allowedMs: number,
  base: StartPace,
  watchMs: number,
): boolean {
  const patienceMs = Math.max(
    watchMs > START_WATCH_MS ? watchMs : PATIENCE_MS,
    PATIENCE_FACTOR * base.neededMs,
  );
  return isIdle && wrongMs >= DOUBT_MS && ageMs >= patienceMs && allowedMs <= base.allowedMs;
}

/** Two versions cannot hold the same port of this machine at once. */
export function hasFixedPorts({ accounts }: World, arn: TaskDefinitionArn | undefined): boolean {
  return Object.values(accounts)
    .flatMap(({ ecs }) => (arn && ecs.taskDefinitions[arn]) ?? [])
    .some(
      ({ networkMode, containerDefinitions }) =>
        networkMode === 'host' ||
        (networkMode !== 'awsvpc' &&
          containerDefinitions.some(({ portMappings }) =>
            portMappings.some(({ hostPort }) => hostPort),
          )),
    );
}
