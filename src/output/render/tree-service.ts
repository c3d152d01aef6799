import { extractName } from '../../base/common/index.ts';
import type { DeploymentView, ServiceView, TaskView } from '../../base/events/index.ts';
import { getStatusColor, type Paint } from './paint.ts';
import { pluralize, shortenTaskId } from './text.ts';

const TASKS_SHOWN = 5;

/** Rows with a higher weight are dropped first when the screen is full. */
export interface TreeRow {
  readonly text: string; // Without color codes.
  readonly weight: number;
  readonly color?: ((text: string) => string) | undefined;
}

export function buildServiceRows(service: ServiceView, paint: Paint): TreeRow[] {
  return service.deployments.flatMap((deployment) => [
    buildDeploymentRow(deployment, paint),
    ...buildTaskRows(
      service.tasks.filter((task) => task.deployment === deployment.id),
      paint,
    ),
  ]);
}

function buildDeploymentRow(deployment: DeploymentView, paint: Paint): TreeRow {
  const { taskDefinition, status, rolloutState, runningCount, desiredCount } = deployment;
  const failed = deployment.failedTasks === 0 ? '' : `, ${deployment.failedTasks} failed`;
  const state = [extractName(taskDefinition), status, rolloutState ?? ''].filter((part) => part);
  return {
    text: `      ${state.join(' ')}  ${runningCount}/${desiredCount} running${failed}`,
    weight: 1,
    color: getStatusColor(rolloutState ?? status, paint),
  };
}

function buildTaskRows(tasks: readonly TaskView[], paint: Paint): TreeRow[] {
  const active = tasks.filter(({ lastStatus }) => lastStatus !== 'STOPPED');
  const stopped = tasks.filter(({ lastStatus }) => lastStatus === 'STOPPED');
  const omitted = active.length - TASKS_SHOWN;
  return [
    ...active.slice(0, TASKS_SHOWN).map((task): TreeRow => {
      const containers = task.containers.map(({ name, lastStatus }) => `${name} ${lastStatus}`);
      const text = `        ${shortenTaskId(task.taskId)} ${task.lastStatus}  ${containers.join(', ')}`;
      return { text, weight: 2, color: paint.faint };
    }),
    ...(omitted > 0
      ? [{ text: `        and ${pluralize(omitted, 'more task')}`, weight: 2 } as const]
      : []),
    ...buildStoppedRow(stopped, paint),
  ];
}

/** The newest stopped task represents all of them; the final result has the details. */
function buildStoppedRow(stopped: readonly TaskView[], paint: Paint): TreeRow[] {
  const [newest] = stopped;
  if (newest === undefined) return [];
  const exits = newest.containers.flatMap(({ name, exitCode }) =>
    exitCode === null ? [] : [`${name} exit code ${exitCode}`],
  );
  const cause = [newest.stoppedReason ?? newest.stopCode ?? '', ...exits].filter((part) => part);
  const text = `        ${newest.alike} stopped: ${cause.join(', ')}`;
  return [{ text, weight: 1, color: paint.warn }];
}
