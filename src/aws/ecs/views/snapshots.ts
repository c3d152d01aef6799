import {
  type DeploymentId,
  type Environment,
  type EpochMs,
  formatArn,
  type TaskId,
} from '../../../base/common/index.ts';
import type {
  DeploymentView,
  ServiceView,
  TaskDefinitionSummary,
  TaskView,
} from '../../../base/events/index.ts';
import {
  countLive,
  countRunning,
  type DeploymentState,
  type EcsState,
  type ServiceState,
  type TaskState,
} from '../model.ts';
import { parseMemoryMebibytes } from '../requests/fargate-sizes.ts';
import { findKnownDeployment } from '../state.ts';

const MAX_SHOWN_TASKS = 200; // See docs/reference/result-document.md.

/** Takes a snapshot of the service's deployments, current tasks and sampled stopped tasks. */
export function toServiceView(
  state: EcsState,
  service: ServiceState,
  env: Environment,
  nowMs: EpochMs,
): ServiceView {
  const ids = Object.keys(service.taskIds) as TaskId[];
  const shown = ids.slice(0, MAX_SHOWN_TASKS).flatMap((id) => state.tasks[id] ?? []);
  const tasks = [...shown.map((task) => toTaskView(task, env)), ...listStoppedTasks(service)];
  return {
    serviceArn: service.arn,
    serviceName: service.name,
    atMs: nowMs,
    ...summarizeService(service),
    definitions: Object.fromEntries(
      [...service.deployments, ...(service.lastFailed === null ? [] : [service.lastFailed])].map(
        (deployment) => [deployment.id, summarizeDefinition(state, deployment)],
      ),
    ),
    tasks: tasks.sort((a, b) => b.createdAtMs - a.createdAtMs),
    tasksOmitted: ids.length - shown.length,
  };
}

/** The part of a snapshot that does not visit tasks. */
export function summarizeService(
  service: ServiceState,
): Pick<ServiceView, 'desiredCount' | 'runningCount' | 'pendingCount' | 'deployments'> {
  return {
    desiredCount: service.desiredCount,
    runningCount: sumDeployments(service, ({ counts }) => countRunning(counts)),
    pendingCount: sumDeployments(service, ({ counts }) => counts.starting),
    // Only the ECS controller has deployments; the others have task sets (ECS rule 2.1).
    deployments:
      service.controller === 'ECS'
        ? service.deployments.map((deployment) => toDeploymentView(service, deployment))
        : [],
  };
}

/**
 * Adds the deployment that a handler waited for, which a rollback may have removed from the list.
 */
export function includeReportedDeployment(
  view: ServiceView,
  service: ServiceState,
  reported: DeploymentId | null,
): ServiceView {
  const deployment = findKnownDeployment(service, reported);
  if (deployment === undefined || view.deployments.some(({ id }) => id === deployment.id))
    return view;
  const ended = {
    ...toDeploymentView(service, deployment),
    status: 'INACTIVE',
    desiredCount: 0,
  } as const;
  return { ...view, deployments: [...view.deployments, ended] };
}

function summarizeDefinition(
  { taskDefinitions }: EcsState,
  { revision: { taskDefinition }, createdAtMs: sinceMs }: DeploymentState,
): TaskDefinitionSummary {
  const { containerDefinitions = [], memory = '' } = taskDefinitions[taskDefinition] ?? {};
  const taskMemory = parseMemoryMebibytes(memory) ?? null;
  const containers = containerDefinitions.map((container) => ({
    name: container.name,
    image: container.image,
    command: [...container.entryPoint, ...container.command],
    essential: container.essential,
    memoryMebibytes: container.memoryMebibytes ?? taskMemory,
    ports: container.portMappings.map(({ containerPort }) => containerPort),
  }));
  return { arn: taskDefinition, sinceMs, containers };
}

function listStoppedTasks(service: ServiceState): TaskView[] {
  return Object.values(service.stopped).flatMap((group) =>
    [...group.first, ...group.last].map((task) => ({ ...task, alike: group.count })),
  );
}

function toDeploymentView(service: ServiceState, deployment: DeploymentState): DeploymentView {
  const { counts } = deployment;
  return {
    id: deployment.id,
    status: deployment.status,
    taskDefinition: deployment.revision.taskDefinition,
    rolloutState: deployment.rolloutState,
    rolloutStateReason: deployment.rolloutStateReason,
    desiredCount: deployment.status === 'PRIMARY' ? service.desiredCount : countLive(counts),
    runningCount: countRunning(counts),
    pendingCount: counts.starting,
    failedTasks: deployment.failedTasks,
    createdAtMs: deployment.createdAtMs,
  };
}

export function toTaskView(task: TaskState, env: Environment): TaskView {
  const stoppedBy = task.containers.length > 1 ? listStoppingContainers(task) : [];
  const awaitsHealth =
    task.deployment !== null && (task.phase === 'running' || task.phase === 'unhealthy');
  return {
    taskId: task.id,
    taskArn: formatTaskArn(task.cluster, task.id, env),
    deployment: task.deployment,
    lastStatus: task.lastStatus,
    stopCode: task.stop?.code ?? null,
    stoppedReason: task.stop?.reason ?? null,
    alike: 1,
    createdAtMs: task.createdAtMs,
    startedAtMs: task.startedAtMs,
    stoppingAtMs: task.stoppingAtMs,
    stoppedAtMs: null,
    ...(awaitsHealth && { awaitsHealth }),
    ...(task.executionStoppedAtMs && { executionStoppedAtMs: task.executionStoppedAtMs }),
    ...(stoppedBy.length > 0 && { stoppedBy }),
    containers: task.containers,
    ...(task.unconfirmed && { unconfirmed: task.unconfirmed }),
    ...(task.lateStart && { lateStart: task.lateStart }),
    ...(task.lostMs !== undefined && { lostMs: task.lostMs }),
  };
}

function listStoppingContainers({ stop, health }: TaskState): readonly string[] {
  if (stop?.essentialExit !== undefined) return [stop.essentialExit.container];
  if (stop?.isFailure !== true || health?.containers === 'UNHEALTHY') return [];
  const targets = Object.values(health?.targets ?? {});
  return targets.flatMap(({ container, status }) => (status === 'UNHEALTHY' ? container : []));
}

export function formatTaskArn(cluster: string, id: TaskId, env: Environment): string {
  return formatArn('ecs', env, `task/${cluster}/${id}`);
}

function sumDeployments(
  service: ServiceState,
  count: (deployment: DeploymentState) => number,
): number {
  return service.deployments.reduce((total, deployment) => total + count(deployment), 0);
}
