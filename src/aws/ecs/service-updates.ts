import { asNumber, asText, type JsonObject } from '../../base/common/index.ts';
import type { EcsContext } from './context.ts';
import { assertDeploymentRoles } from './deployment-roles.ts';
import { hasFiringAlarm } from './deployments/alarms.ts';
import {
  changeController,
  toControllerRequest,
  validateControllerChange,
} from './deployments/controller-changes.ts';
import { makePrimary, startDeployment } from './deployments/deployments.ts';
import { resumeLifecycle } from './deployments/lifecycle.ts';
import { beginServiceDeployment } from './deployments/service-deployments.ts';
import { getTaskSets } from './deployments/task-set.ts';
import { throwIfInvalid } from './exception.ts';
import { connectGateways } from './gateways/connections.ts';
import { assertPublicIpSupported, assertServiceProviders } from './instances/capacity-strategy.ts';
import { assertLoadBalancersAttached, assertTrafficSettled } from './load-balancing/attachment.ts';
import { rolloutReason } from './messages.ts';
import {
  countLive,
  type DeploymentState,
  type ServiceRevision,
  type ServiceState,
} from './model.ts';
import { measureServiceQuotas, reportExceededQuotas } from './requests/quotas.ts';
import { list } from './requests/request-values.ts';
import { assertSecurityGroupsInVpc } from './requests/security-group-rules.ts';
import {
  createServiceRevision,
  getEffectiveRequest,
  isSameRevision,
  parseDeploymentConfiguration,
  parseDeploymentController,
} from './requests/service-request.ts';
import { validateServiceSettings } from './requests/service-rules.ts';
import {
  validateConnectNamespace,
  validateProtocolChange,
} from './requests/service-rules-connect.ts';
import { validateRollingConnector } from './requests/service-rules-gateways.ts';
import { validateRebalancingUpdate } from './requests/service-rules-rebalancing.ts';
import { validateServiceUpdate, validateUpdatedCount } from './requests/service-update-rules.ts';
import { getRequestLaunchType } from './requests/strategy-items.ts';
import { assertServiceRegistry } from './service-registries.ts';
import {
  recordCapacityAssumption,
  requireActiveService,
  resolveServiceDefinition,
} from './services.ts';
import { findPrimaryDeployment, markDirty, markProgress } from './state.ts';
import type { TaskDefinition } from './task-definition.ts';

/**
 * Omitted fields keep their values. A revision change or `forceNewDeployment` starts a deployment
 * (ECS rules 2.50 to 2.52), unless a listed deployment can be reused (ECS rule 2.17). A new
 * controller takes over the running tasks (ECS rule 8.13).
 */
export function updateService(context: EcsContext, request: JsonObject): ServiceState {
  const service = requireActiveService(context, request);
  const controller = parseDeploymentController({ ...service.request, ...request });
  const changesController = controller !== service.controller;
  if (changesController) throwIfInvalid(validateControllerChange(service));
  // Under EXTERNAL, only task sets have revisions (ECS rule 2.32).
  const primary = controller === 'EXTERNAL' ? undefined : findPrimaryDeployment(service);
  const existing = changesController
    ? toControllerRequest(service, controller)
    : getEffectiveRequest(service, primary);
  const merged = { ...existing, ...request };
  throwIfInvalid([...validateUpdatedCount(request), ...validateServiceSettings(merged)]);
  throwIfInvalid(validateServiceUpdate(existing, request));
  const cluster = context.state.clusters[service.cluster];
  if (cluster !== undefined) {
    assertServiceProviders(context, cluster, request);
    assertPublicIpSupported(context, cluster, merged);
  }
  throwIfInvalid(validateRebalancingUpdate(merged, getMaximumPercent(service, merged)));
  const definition =
    primary === undefined
      ? undefined
      : resolveServiceDefinition(context, merged, primary.revision.taskDefinition);
  assertSecurityGroupsInVpc(context, merged);
  throwIfInvalid(validateConnectNamespace(context, merged, service));
  assertServiceRegistry(context, merged, definition);
  assertProtocolsUnchanged(context, existing, merged, definition);
  // A new task definition must work with the load balancers that the request leaves in place.
  const keepsBalancers = !('loadBalancers' in request);
  const isRechecked = keepsBalancers && definition?.arn !== primary?.revision.taskDefinition;
  const checked = isRechecked ? undefined : (existing['loadBalancers'] ?? []);
  assertLoadBalancersAttached(context, merged, checked);
  const isDeployed =
    controller === 'ECS' &&
    primary !== undefined &&
    definition !== undefined &&
    (request['forceNewDeployment'] === true ||
      !isSameRevision(createServiceRevision(definition, merged), primary.revision));
  if (isDeployed && context.account.splitRules) assertTrafficSettled(context, merged);
  assertDeploymentRoles(context, merged);
  if ('gatewayConnectors' in request) {
    if (staysRolling(service, merged)) throwIfInvalid(validateRollingConnector(existing, request));
    service.gateways = connectGateways(context, merged, service);
  }
  service.request = merged;
  service.launchType = getRequestLaunchType(merged);
  if (changesController) changeController(context, service, controller);
  reportExceededQuotas(context, `service ${service.name}`, measureServiceQuotas(request));
  applyCounts(context, service, request);
  recordCapacityAssumption(context, service);
  if (primary === undefined || definition === undefined) return service;
  if (service.controller !== 'ECS') return service; // Uses task sets instead (ECS rule 2.1).

  const revision = createServiceRevision(definition, merged);
  if (request['forceNewDeployment'] === true) {
    startDeployment(context, service, revision);
  } else if (!isSameRevision(revision, primary.revision)) {
    const listed = service.deployments.find((deployment) => isReusable(deployment, revision));
    if (listed === undefined) startDeployment(context, service, revision);
    else reuseDeployment(context, service, listed);
  }
  return service;
}

/** Changes only the desired count, without validating the service's other settings again. */
export function scaleService(
  context: EcsContext,
  service: ServiceState,
  desiredCount: number,
): void {
  applyCounts(context, service, { desiredCount });
}

function getMaximumPercent(
  { schedulingStrategy, configuration }: ServiceState,
  merged: JsonObject,
): number {
  const daemon = schedulingStrategy === 'DAEMON';
  return parseDeploymentConfiguration(merged['deploymentConfiguration'], daemon, configuration)
    .maximumPercent;
}

/** A rollback that also restores the strategy is assumed to be accepted. */
function staysRolling({ configuration, controller }: ServiceState, merged: JsonObject): boolean {
  const next = parseDeploymentConfiguration(
    merged['deploymentConfiguration'],
    false,
    configuration,
  );
  return (
    controller === 'ECS' &&
    [configuration, next].every(({ shifting }) => (shifting?.strategy ?? 'ROLLING') === 'ROLLING')
  );
}

/** A new task definition cannot change the protocol of a Service Connect port (ECS rule 7.16). */
function assertProtocolsUnchanged(
  { state }: EcsContext,
  existing: JsonObject,
  merged: JsonObject,
  definition: TaskDefinition | undefined,
): void {
  const current = state.taskDefinitions[asText(existing['taskDefinition']) ?? ''];
  if (current === undefined || definition === undefined || current === definition) return;
  const containers = list(definition.request['containerDefinitions']);
  const before = list(current.request['containerDefinitions']);
  throwIfInvalid(
    validateProtocolChange(
      { request: existing, containers: before },
      { request: merged, containers },
    ),
  );
}

/**
 * A deployment with the same revision and live tasks is reused unless it FAILED (ECS rules 2.17,
 * 4.19).
 */
function isReusable(deployment: DeploymentState, revision: ServiceRevision): boolean {
  const { counts, rolloutState } = deployment;
  return (
    isSameRevision(deployment.revision, revision) &&
    countLive(counts) > 0 &&
    rolloutState !== 'FAILED'
  );
}

/** Changing the desired count or percentages starts no deployment (ECS rule 2.52). */
function applyCounts(context: EcsContext, service: ServiceState, request: JsonObject): void {
  const daemon = service.schedulingStrategy === 'DAEMON';
  const { deploymentConfiguration } = request;
  service.configuration = parseDeploymentConfiguration(
    deploymentConfiguration,
    daemon,
    service.configuration,
  );
  const desired = asNumber(request['desiredCount']);
  if (desired !== undefined && desired !== service.desiredCount) {
    service.desiredCount = desired;
    service.steady = false;
  }
  const primary = findPrimaryDeployment(service);
  // An update replaces manually stopped tasks (ECS rule 4.13).
  for (const set of getTaskSets(service)) set.userStopped = 0;
  if (primary !== undefined) primary.userStopped = 0;
  markProgress(service);
  markDirty(context.state, service);
}

function reuseDeployment(
  context: EcsContext,
  service: ServiceState,
  deployment: DeploymentState,
): void {
  deployment.rolloutState = 'IN_PROGRESS';
  deployment.rolloutStateReason = rolloutReason.inProgress(deployment.id);
  deployment.failedTasks = 0;
  delete deployment.failingSinceMs;
  delete deployment.tripsAtMs;
  deployment.userStopped = 0;
  deployment.reasons = {};
  // Restart alarm monitoring, unless an alarm is already firing (ECS rules 4.41, 4.42).
  deployment.ignoresAlarms = hasFiringAlarm(context.state, service);
  deployment.bakesUntilMs = null;
  deployment.lifecycle = resumeLifecycle(service, deployment);
  deployment.resurrected = false; // The circuit breaker applies again.
  beginServiceDeployment(context, service, deployment);
  makePrimary(context, service, deployment);
}
