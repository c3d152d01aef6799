import {
  addMs,
  asText,
  extractName,
  formatArn,
  getMember,
  isObject,
  type JsonObject,
  type ServiceArn,
} from '../../../base/common/index.ts';
import { resolveCluster } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { startDeployment } from '../deployments/deployments.ts';
import { EcsException, invalidParameter, throwIfInvalid } from '../exception.ts';
import { assumeProviderExists, findActiveProvider } from '../instances/capacity-strategy.ts';
import type { ServiceRevision } from '../model.ts';
import { errorIf } from '../requests/request-error.ts';
import { createServiceState, parseDeploymentConfiguration } from '../requests/service-request.ts';
import { markDirty, recordClientToken, scheduleVisit } from '../state.ts';
import { parseValidTags, setTags } from '../tags.ts';
import { omitNullish } from '../views/responses.ts';
import {
  type Daemon,
  getDaemonSettings,
  getTransitionMs,
  listDaemons,
  listProviderNames,
} from './daemon.ts';
import { resolveDaemonDefinition } from './task-definitions.ts';

export function findDaemon({ state }: Pick<EcsContext, 'state'>, arn: unknown): Daemon | undefined {
  return listDaemons(state).find((daemon) => daemon.arn === arn);
}

/** A cluster, capacity provider or task definition that is unknown is assumed to exist. */
export function createDaemon(context: EcsContext, request: JsonObject): Daemon {
  const { state, env } = context;
  const name = asText(request['daemonName']) ?? '';
  if (name === '') throw invalidParameter('Daemon name cannot be empty.');
  const { name: cluster } = resolveCluster(context, asText(request['clusterArn']) ?? 'default');
  const arn = formatArn('ecs', env, `daemon/${cluster}/${name}`) as ServiceArn;
  const existing = findDaemon(context, arn);
  if (existing !== undefined) {
    if (existing.clientToken === request['clientToken']) return existing;
    throw invalidParameter(`Daemon ${name} already exists in cluster ${cluster}.`);
  }
  const tags = parseValidTags(request);
  const revision = createRevision(context, request, {});
  const base = omitNullish({
    desiredCount: 0,
    launchType: 'EC2',
    placementConstraints: [{ type: 'distinctInstance' }],
    clientToken: request['clientToken'],
  });
  const daemon: Daemon = {
    ...createServiceState(base, { arn, name, cluster, controller: 'ECS' }, context),
    daemon: { held: [] },
  };
  state.daemons = [...listDaemons(state).map((other) => other.arn), arn];
  state.services[arn] = daemon;
  setTags(state, arn, tags);
  recordClientToken(state, request['clientToken'], arn);
  deploy(context, daemon, revision);
  return daemon;
}

/** Every update starts a deployment, which replaces one that is in progress (ECS rule 11.4). */
export function updateDaemon(context: EcsContext, request: JsonObject): Daemon {
  const daemon = findDaemon(context, request['daemonArn']);
  if (daemon === undefined) throw invalidParameter('Daemon service not found');
  if (daemon.status !== 'ACTIVE') throw invalidParameter(`${daemon.arn} deletion is in progress`);
  const current = daemon.deployments[0]?.revision.taskDefinition;
  deploy(context, daemon, createRevision(context, request, getDaemonSettings(daemon), current));
  return daemon;
}

export function deleteDaemon(context: EcsContext, request: JsonObject): Daemon {
  const daemon = findDaemon(context, request['daemonArn']);
  if (daemon === undefined)
    throw new EcsException('DaemonNotFoundException', 'No daemon metadata found.');
  if (daemon.status !== 'ACTIVE') return daemon;
  daemon.status = 'DRAINING';
  daemon.desiredCount = 0;
  daemon.daemon.goneAtMs = addMs(context.nowMs, getTransitionMs(daemon));
  markDirty(context.state, daemon);
  scheduleVisit(context, daemon, getTransitionMs(daemon));
  return daemon;
}

const REVISION_FIELDS = [
  'capacityProviderArns',
  'deploymentConfiguration',
  'propagateTags',
  'enableECSManagedTags',
  'enableExecuteCommand',
  'critical',
];

/** @param current - The task definition in use, which may have been deleted since */
function createRevision(
  context: EcsContext,
  request: JsonObject,
  previous: JsonObject,
  current?: string,
): ServiceRevision {
  const settings = omitNullish(
    Object.fromEntries(REVISION_FIELDS.map((field) => [field, request[field] ?? previous[field]])),
  );
  assertManagedProviders(context, listProviderNames(settings));
  const name = asText(request['daemonTaskDefinitionArn']) ?? '';
  const path = ['daemonTaskDefinitionArn'];
  const hint = 'Set DaemonTaskDefinitionArn to the ARN of an AWS::ECS::DaemonTaskDefinition.';
  const isOtherKind = name === '' || name.includes(':task-definition/');
  throwIfInvalid(errorIf(isOtherKind, 'The Daemon Task Definition is invalid', path, hint));
  const { arn, status } = resolveDaemonDefinition(context, name);
  const isDeleted = status !== 'ACTIVE' && arn !== current;
  throwIfInvalid(
    errorIf(isDeleted, `Daemon task definition ${extractName(arn)} is deleted.`, path),
  );
  return { taskDefinition: arn, settings };
}

function assertManagedProviders(context: EcsContext, names: readonly string[]): void {
  const isOtherKind = names.some((name) => {
    const provider = findActiveProvider(context, name);
    return provider?.assumed === false && provider.managedInstances === undefined;
  });
  const path = ['capacityProviderArns'];
  const hint =
    'List capacity providers that have a ManagedInstancesProvider. On other EC2 instances, use an AWS::ECS::Service with SchedulingStrategy DAEMON. On Fargate, use a sidecar container.';
  const message = 'All capacity providers must be of MANAGED_INSTANCES type for Daemon services';
  throwIfInvalid([
    ...errorIf(names.length === 0, 'CapacityProviderArns can not be blank.', path, hint),
    ...errorIf(isOtherKind, message, path, hint),
  ]);
  for (const name of names) assumeProviderExists(context, name);
}

/**
 * ECS replaces each instance, so the new task starts before the old one stops, unless they share an
 * instance from a scenario. The circuit breaker and alarms always roll back (ECS rule 11.5).
 */
function deploy(context: EcsContext, daemon: Daemon, revision: ServiceRevision): void {
  const alarms = getMember(revision.settings['deploymentConfiguration'], 'alarms');
  daemon.configuration = parseDeploymentConfiguration(
    {
      minimumHealthyPercent: 0,
      deploymentCircuitBreaker: { enable: true, rollback: true },
      ...(isObject(alarms) && { alarms: { ...alarms, rollback: true } }),
    },
    false,
  );
  startDeployment(context, daemon, revision);
}
