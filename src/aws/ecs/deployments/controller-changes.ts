import type { JsonObject } from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import { rolloutReason } from '../messages.ts';
import type { DeploymentState, ServiceState } from '../model.ts';
import { type EcsRequestError, errorIf } from '../requests/request-error.ts';
import { getEffectiveRequest, omitRevisionFields } from '../requests/service-request.ts';
import { findPrimaryDeployment } from '../state.ts';
import { recordRevision, stopOngoingDeployment } from './service-deployments.ts';
import { createTaskSetState } from './task-set.ts';

type Controller = ServiceState['controller'];

/** Changing the controller requires a single, PRIMARY deployment (ECS rules 1.54, 1.55). */
export function validateControllerChange(service: ServiceState): readonly EcsRequestError[] {
  const path = ['deploymentController'];
  const formatError = (problem: string) =>
    `Updating the deployment controller ${problem} and try again.`;
  const many = formatError(
    'is not supported when there are multiple tasksets in the service. Please ensure your service has only one taskset',
  );
  const none = formatError(
    'requires a primary taskset in the service. Please ensure your service has a primary taskset',
  );
  return [
    ...errorIf(service.deployments.length > 1, many, path),
    ...errorIf(findPrimaryDeployment(service) === undefined, none, path),
  ];
}

/**
 * Adapts the service's request to a new controller. Under EXTERNAL, only task sets have revisions.
 */
export function toControllerRequest(service: ServiceState, to: Controller): JsonObject {
  if (to === 'EXTERNAL') return omitRevisionFields(service.request);
  const primary = findPrimaryDeployment(service);
  const launchType = primary?.taskSet?.launchType;
  const usesTaskSetLaunchType = service.controller === 'EXTERNAL' && launchType !== undefined;
  return {
    ...getEffectiveRequest(service, primary),
    ...(usesTaskSetLaunchType ? { launchType } : {}),
  };
}

/**
 * Converts between deployments and task sets while tasks keep running (ECS rule 8.13). The change
 * alone is assumed not to start a deployment.
 */
export function changeController(context: EcsContext, service: ServiceState, to: Controller): void {
  service.controller = to;
  for (const deployment of service.deployments) {
    if (to === 'ECS') convertToDeployment(context, service, deployment);
    else convertToTaskSet(context, service, deployment);
  }
}

function convertToDeployment(
  { nowMs }: EcsContext,
  service: ServiceState,
  deployment: DeploymentState,
): void {
  const { id, revision } = deployment;
  deployment.taskSet = null;
  deployment.rolloutState = service.steady ? 'COMPLETED' : 'IN_PROGRESS';
  deployment.rolloutStateReason = rolloutReason[service.steady ? 'completed' : 'inProgress'](id);
  if (service.steady) service.lastCompleted = { id, revision };
  recordRevision(service, deployment, nowMs);
}

function convertToTaskSet(
  { nowMs, env }: EcsContext,
  service: ServiceState,
  deployment: DeploymentState,
): void {
  if (deployment.taskSet !== null) return;
  const facts = { externalId: null, launchType: service.launchType, scalePercent: 100 };
  deployment.taskSet = createTaskSetState(service, deployment.id, env, nowMs, facts);
  deployment.rolloutState = null; // ECS rule 2.6
  deployment.rolloutStateReason = null;
  deployment.lifecycle = null;
  service.lastCompleted = null;
  stopOngoingDeployment(service, nowMs);
}
