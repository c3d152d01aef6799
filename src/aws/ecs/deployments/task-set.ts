import {
  type DeploymentId,
  type Environment,
  type EpochMs,
  formatArn,
} from '../../../base/common/index.ts';
import type {
  DeploymentState,
  EcsState,
  LaunchType,
  ServiceState,
  TaskSetState,
} from '../model.ts';

export type TaskSet = DeploymentState & { readonly taskSet: TaskSetState };

export function createTaskSetState(
  { cluster, name }: Pick<ServiceState, 'cluster' | 'name'>,
  id: DeploymentId,
  env: Environment,
  nowMs: EpochMs,
  facts: Pick<TaskSetState, 'externalId' | 'launchType' | 'scalePercent'>,
): TaskSetState {
  return {
    arn: formatArn('ecs', env, `task-set/${cluster}/${name}/${id}`),
    ...facts,
    stability: 'STABILIZING',
    stabilityAtMs: nowMs,
    updatedAtMs: nowMs,
  };
}

/** Newest first. Empty under the ECS controller. */
export function getTaskSets({ deployments }: ServiceState): readonly TaskSet[] {
  return deployments.filter((deployment): deployment is TaskSet => deployment.taskSet !== null);
}

export function listTaskSetArns({ services }: Pick<EcsState, 'services'>): readonly string[] {
  return Object.values(services).flatMap((service) =>
    getTaskSets(service).map(({ taskSet }) => taskSet.arn),
  );
}

export function isActiveTaskSet({ status, taskSet }: DeploymentState): boolean {
  return taskSet !== null && status !== 'DRAINING';
}

/** Rounds up, and multiplies before dividing (ECS rules 3.14, 3.22). */
export function computeDesiredCount(
  { desiredCount }: Pick<ServiceState, 'desiredCount'>,
  set: TaskSet,
): number {
  return isActiveTaskSet(set) ? Math.ceil((desiredCount * set.taskSet.scalePercent) / 100) : 0;
}

/** A task set can override the service's launch type. */
export function getDeploymentLaunchType(
  { launchType }: Pick<ServiceState, 'launchType'>,
  { taskSet }: Pick<DeploymentState, 'taskSet'>,
): LaunchType {
  return taskSet?.launchType ?? launchType;
}
