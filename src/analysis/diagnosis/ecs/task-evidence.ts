import { summarizeOutput } from '../../../base/common/index.ts';
import {
  hasFailedChecks,
  listFailedContainers,
  type ServiceView,
  type TaskView,
} from '../../../base/events/index.ts';
import type { FindingEvidence } from '../../../base/findings/index.ts';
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
  const evidence = [...kinds].flatMap(([kind, [newest, ...others]]) => {
    if (newest === undefined) return [];
    const atMs = newest.stoppedAtMs ?? newest.stoppingAtMs;
    return [
      {
        source: 'task' as const,
        atMs,
        text: `${formatTaskCount(countTasks([newest, ...others]))} stopped: ${isAlreadyReported(newest, serviceReason) ? newest.stopCode : kind}`,
      },
      ...describeOutput(newest),
    ];
  });
  // The service's events already say why an unhealthy task was stopped.
  const unhealthy = view.tasks.find((task) => hasFailedChecks(task) && isStopped(task));
  return evidence.length > 0 || unhealthy === undefined ? evidence : describeOutput(unhealthy);
}

function describeOutput(task: TaskView): readonly FindingEvidence[] {
  const atMs = task.stoppedAtMs ?? task.stoppingAtMs;
  // A brief report must keep room for the result of the health check.
  const limit = hasFailedChecks(task) ? 1 : LOG_LINES_SHOWN;
  return listFailedContainers(task)
    .filter((container) => hasOwnFailure(container) || hasFailedChecks(task))
    .flatMap(({ logTail }) => summarizeOutput(logTail, limit))
    .map((text) => ({ source: 'container-log', atMs, text }));
}

function isAlreadyReported({ stoppedReason }: TaskView, serviceReason: string): boolean {
  return stoppedReason !== null && serviceReason.includes(stoppedReason.replace(/\.$/, ''));
}

/** Checks the containers, because the task itself may still be stopping. */
function isStopped({ containers }: TaskView): boolean {
  return containers.length > 0 && containers.every(({ lastStatus }) => lastStatus === 'STOPPED');
}

function hasFailed(task: TaskView): boolean {
  const { stopCode } = task;
  return (
    isStopped(task) && stopCode !== 'ServiceSchedulerInitiated' && stopCode !== 'TerminationNotice'
  );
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
