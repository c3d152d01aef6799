// Operations that try the future of a service. They are not part of the ECS API.

import type { EcsContext } from './context.ts';
import { assertDeploymentRoles } from './deployment-roles.ts';
import { assertLoadBalancersAttached } from './load-balancing/attachment.ts';
import { stoppedReason } from './messages.ts';
import type { ServiceState } from './model.ts';
import { getEffectiveRequest } from './requests/service-request.ts';
import { requestTaskStop } from './services.ts';
import { findPrimaryDeployment } from './state.ts';

/** Stops one task, which the scheduler replaces under every preset. */
export function replaceOneTask(context: EcsContext, service: ServiceState): void {
  const task = Object.values(context.state.tasks).find(
    (one) => one.service === service.arn && one.phase !== 'stopping',
  );
  if (task !== undefined) requestTaskStop(context, task, stoppedReason.byUser);
}

/** @throws EcsException if other resources make ECS reject the service's next task definition */
export function validateNextDeployment(context: EcsContext, service: ServiceState): void {
  if (service.controller !== 'ECS' || service.daemon !== undefined) return;
  const request = getEffectiveRequest(service, findPrimaryDeployment(service));
  assertLoadBalancersAttached(context, request);
  assertDeploymentRoles(context, request);
}
