// The only place that decides whether a service in containers works.

import type { EpochMs } from '../../base/common/index.ts';

/** A task that is ready now, or that has ended during the watch. */
export type TaskEvidence =
  | { readonly state: 'ready'; readonly provenAtMs: EpochMs }
  | {
      /** A task is `finished` if it has exited on purpose after it proved itself. */
      readonly state: 'failed' | 'finished';
      readonly createdAtMs: EpochMs;
      readonly endedAtMs: EpochMs;
      /** Whether this machine, or something that is missing here, can be the cause. */
      readonly isExcused: boolean;
    };

export interface ServiceEvidence {
  /** 0 if the command starts no task of the service by design. */
  readonly desiredCount: number;
  /** Only those of the current version. The ended ones are in the order of their ends. */
  readonly tasks: readonly TaskEvidence[];
  /** It has `failed` if the scheduler has given up, or could never finish. */
  readonly rollout: 'steady' | 'in-progress' | 'failed';
  /** How many rounds of tasks must fail to expect the same of the next one. */
  readonly roundsMax: number;
  /** Why the wait is over. Only a `timeout` that the user has set counts against the service. */
  readonly end?: 'timeout' | 'deadline' | 'cut-off' | undefined;
}

/** Only `idle` and `working` pass. An `open` service has neither passed nor certainly failed. */
export type ServiceJudgment = 'idle' | 'working' | 'failing' | 'open' | 'waiting';

export function judgeService(evidence: ServiceEvidence, nowMs: EpochMs): ServiceJudgment {
  const { desiredCount, tasks, rollout, roundsMax, end } = evidence;
  if (desiredCount === 0) return 'idle';
  if (rollout === 'steady' && countWorkingTasks(tasks, nowMs) >= desiredCount) return 'working';
  if (end === 'cut-off') return 'open';
  const failed = tasks.flatMap((task) => (task.state === 'failed' ? task : []));
  if (rollout === 'failed' || end === 'timeout' || countRounds(failed) >= roundsMax)
    return failed.some(({ isExcused }) => isExcused) ? 'open' : 'failing';
  return end === undefined ? 'waiting' : 'open';
}

/** A task that has finished proves its replacements, until one of them fails. */
export function countWorkingTasks(tasks: readonly TaskEvidence[], nowMs: EpochMs): number {
  const isProven = tasks.findLast(({ state }) => state !== 'ready')?.state === 'finished';
  return tasks.filter((task) => task.state === 'ready' && (isProven || task.provenAtMs <= nowMs))
    .length;
}

/** Tasks that ran at the same time are one round, because a missing dependency may exist by the next. */
function countRounds(failed: readonly Exclude<TaskEvidence, { state: 'ready' }>[]): number {
  let [rounds, roundAtMs] = [0, Number.NEGATIVE_INFINITY];
  for (const { createdAtMs, endedAtMs } of failed)
    if (createdAtMs >= roundAtMs) [rounds, roundAtMs] = [rounds + 1, endedAtMs];
  return rounds;
}
