// Operations that try the future of a service. They are not part of the ECS API.

import type { TaskDefinitionArn } from '../../base/common/index.ts';
import type { EcsContext } from './context.ts';
import { assertDeploymentRoles } from './deployment-roles.ts';
import { startDeployment } from './deployments/deployments.ts';
import { getDeploymentLaunchType } from './deployments/task-set.ts';
import { assertLoadBalancersAttached } from './load-balancing/attachment.ts';
import { stoppedReason } from './messages.ts';
import type { DeploymentState, ServiceState } from './model.ts';
import { getEffectiveRequest, parseDeploymentConfiguration } from './requests/service-request.ts';
import { requestTaskStop } from './services.ts';
import { findPrimaryDeployment } from './state.ts';

/** Stops one task, which the scheduler replaces under every preset. */
export function replaceOneTask(context: EcsContext, service: ServiceState): void {
  const task = Object.values(context.state.tasks).find(
    (one) => one.service === service.arn && one.phase !== 'stopping',
  );
  if (task !== undefined) requestTaskStop(context, task, stoppedReason.byUser);
}

/** Returns the deployment or task set whose revision the next task has. */
export function findNextDeployment(service: ServiceState): DeploymentState | undefined {
  return findPrimaryDeployment(service) ?? service.deployments[0];
}

/**
 * Makes a service run exactly one new task, in a rolling deployment that nothing monitors. The
 * service loses its controller and deployment configuration, so its account must be discarded.
 */
export function startOneTask(
  context: EcsContext,
  service: ServiceState,
  taskDefinition: TaskDefinitionArn,
): DeploymentState {
  const next = findNextDeployment(service);
  service.trial = 'started';
  service.controller = 'ECS';
  service.configuration = parseDeploymentConfiguration({ minimumHealthyPercent: 0 }, false);
  service.desiredCount = 1;
  if (next !== undefined) service.launchType = getDeploymentLaunchType(service, next);
  if (service.daemon !== undefined) service.daemon.hasTrialInstance = true;
  for (const other of service.deployments) other.taskSet = null;
  return startDeployment(context, service, { settings: {}, ...next?.revision, taskDefinition });
}

/** @throws EcsException if other resources make ECS reject the service's next task definition */
export function validateNextDeployment(context: EcsContext, service: ServiceState): void {
  if (service.controller !== 'ECS' || service.daemon !== undefined) return;
  const request = getEffectiveRequest(service, findPrimaryDeployment(service));
  assertLoadBalancersAttached(context, request);
  assertDeploymentRoles(context, request);
}
