import { summarizeOutput } from '../../base/index.ts';
import type { ServiceView, TaskView } from '../../events/index.ts';
import type { FindingEvidence } from '../../findings/index.ts';
import { formatTaskCount } from './service-snapshot.ts';

export const LOG_LINES_SHOWN = 3;

/** Returns one line per distinct task failure, followed by the container's error or last lines. */
export function describeFailedTasks(
  view: ServiceView,
  serviceReason: string,
): readonly FindingEvidence[] {
  const kinds = new Map<string, TaskView[]>();
  for (const task of view.tasks.filter(hasFailed)) {
    const kind = describeStop(task);
    kinds.set(kind, [...(kinds.get(kind) ?? []), task]);
  }
  return [...kinds].flatMap(([kind, [newest, ...others]]) => {
    if (newest === undefined) return [];
    const atMs = newest.stoppedAtMs ?? newest.stoppingAtMs;
    const exited = newest.containers.filter(hasOwnFailure);
    // The output of a job that succeeded would read as that of the container that crashed.
    const hasCrash = exited.some(({ exitCode }) => ![null, 0, 137].includes(exitCode));
    const lines = exited
      .filter(({ exitCode }) => !hasCrash || exitCode !== 0)
      .flatMap(({ logTail }) => summarizeOutput(logTail, LOG_LINES_SHOWN));
    return [
      {
        source: 'task' as const,
        atMs,
        text: `${formatTaskCount(countTasks([newest, ...others]))} stopped: ${isAlreadyReported(newest, serviceReason) ? newest.stopCode : kind}`,
      },
      ...lines.map((text) => ({ source: 'container-log' as const, atMs, text })),
    ];
  });
}

function isAlreadyReported({ stoppedReason }: TaskView, serviceReason: string): boolean {
  return stoppedReason !== null && serviceReason.includes(stoppedReason.replace(/\.$/, ''));
}

/** Checks the containers, because the task itself may still be stopping. */
function hasFailed({ containers, stopCode }: TaskView): boolean {
  const isStopped =
    containers.length > 0 && containers.every((container) => container.lastStatus === 'STOPPED');
  return isStopped && stopCode !== 'ServiceSchedulerInitiated' && stopCode !== 'TerminationNotice';
}

/** The view lists only a sample of the stopped tasks, each with the size of its group. */
function countTasks(tasks: readonly TaskView[]): number {
  const stopped = tasks.filter(({ lastStatus }) => lastStatus === 'STOPPED');
  return Math.max(0, ...stopped.map(({ alike }) => alike)) + tasks.length - stopped.length;
}

function describeStop({ stopCode, stoppedReason, containers }: TaskView): string {
  const exits = containers
    .filter(hasOwnFailure)
    .map(({ name, exitCode, reason }) => `${name}: ${reason ?? `exit code ${exitCode}`}`);
  return [`${stopCode}`, stoppedReason ?? '', ...exits].filter(Boolean).join(' · ');
}

function hasOwnFailure({ exitCode, reason }: TaskView['containers'][number]): boolean {
  return reason !== null || (exitCode !== null && exitCode !== 143);
}
