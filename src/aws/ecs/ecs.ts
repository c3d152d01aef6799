import {
  asText,
  type DeploymentId,
  type JsonObject,
  type ServiceArn,
} from '../../base/common/index.ts';
import {
  append,
  createRecord,
  type InstanceCapacity,
  omitEarlierSoundTasks,
  type PreconditionFailure,
  type ServiceView,
} from '../../base/events/index.ts';
import { createEcsApi, type EcsApi } from './api.ts';
import { createCluster, deleteCluster, findActiveCluster, resolveCluster } from './clusters.ts';
import { describeConnectionFailures } from './connections/index.ts';
import type { EcsContext } from './context.ts';
import { listDaemons } from './daemons/daemon.ts';
import { createDaemon, updateDaemon } from './daemons/operations.ts';
import { checkDeploymentPermissions, checkStagePermissions } from './deployments/role-denials.ts';
import {
  getRolloutStatus,
  type Rollout,
  type RolloutStatus,
  toRollout,
} from './deployments/rollout.ts';
import {
  createExpressService,
  requireExpressService,
  updateExpressService,
} from './express/operations.ts';
import { getExpressAttributes } from './express/views.ts';
import { lacksGateway } from './gateways/connections.ts';
import { hasUnassociatedProviders, toClusterProviders } from './instances/capacity-strategy.ts';
import { checkManagedScaling } from './instances/managed-scaling.ts';
import { listOccupants } from './instances/occupancy.ts';
import { awaitsFirstListener, findUnattachedTargetGroup } from './load-balancing/attachment.ts';
import { findUnreachableTargets } from './load-balancing/reachability.ts';
import { type Cluster, NO_FAILURES } from './model.ts';
import { type ContainerInstance, getInstanceAttribute } from './placement/index.ts';
import { parseStrategyItems } from './requests/strategy-items.ts';
import { scaleService, updateService } from './service-updates.ts';
import { createService, deleteService, findService, stopTask } from './services.ts';
import { findKnownDeployment } from './state.ts';
import { isDaemonDefinition, type TaskDefinition } from './task-definition.ts';
import {
  deregisterTaskDefinition,
  registerTaskDefinition,
} from './task-definition-registration.ts';
import { checkServicePreconditions } from './task-start/index.ts';
import { getDelayMs } from './tasks/interrupted-tasks.ts';
import { addPendingChecks } from './tasks/pending-checks.ts';
import { includeReportedDeployment, toServiceView } from './views/snapshots.ts';
import { getTaskSetStatus } from './views/task-set-views.ts';

/**
 * ECS for one account and region. Requests use API spelling (`desiredCount`) and errors are thrown
 * as `EcsException`. `api` is the client-facing API; the other members serve resource providers.
 */
export interface Ecs {
  readonly api: EcsApi;
  createCluster(request: JsonObject): Cluster;
  deleteCluster(nameOrArn: string): void;
  describeCluster(nameOrArn: string): Cluster | undefined;
  listClusters(): readonly Cluster[];
  /** Assumes that an unknown cluster exists. */
  resolveCluster(nameOrArn: string): Cluster;
  registerTaskDefinition(request: JsonObject): TaskDefinition;
  deregisterTaskDefinition(arn: string): void;
  describeTaskDefinition(arn: string): TaskDefinition | undefined;
  listTaskDefinitions(): readonly TaskDefinition[];
  /** Whether the cluster lacks a capacity provider that the request uses (ECS rule 1.89). */
  lacksProviders(request: JsonObject): boolean;
  /** Whether the cluster has no gateway for the request's connector. */
  lacksGateway(request: JsonObject): boolean;
  /** Whether a target group in the request has no load balancer (ECS rule 1.33). */
  lacksLoadBalancer(request: JsonObject): boolean;
  /** Whether that may be so only because a load balancer has no listener yet. */
  awaitsFirstListener(request: JsonObject): boolean;
  createService(request: JsonObject): Rollout;
  updateService(request: JsonObject): Rollout;
  /** Sets the desired count. Does nothing if the service does not exist. */
  scaleService(service: ServiceArn, desiredCount: number): void;
  deleteService(request: JsonObject): void;
  createDaemon(request: JsonObject): Rollout;
  updateDaemon(request: JsonObject): Rollout;
  createExpressService(request: JsonObject): Rollout;
  updateExpressService(request: JsonObject): Rollout;
  /** Returns the endpoint and managed resources, spelled as in a template. */
  getExpressAttributes(service: ServiceArn): JsonObject;
  /** Accepts a service that no longer exists. */
  getTaskSetStatus(service: ServiceArn, taskSet: DeploymentId): RolloutStatus;
  stopTask(request: JsonObject): void;
  listServices(): readonly ServiceArn[];
  /** Whether the service is ACTIVE or DRAINING. */
  isListed(service: ServiceArn): boolean;
  /** Whether the service is INACTIVE or unknown, and all its tasks have stopped. */
  isGone(service: ServiceArn): boolean;
  /** Returns undefined if the service is INACTIVE or unknown. */
  describeService(service: ServiceArn): ServiceView | undefined;
  /** Returns the ARN of the resource created with the token. */
  findByClientToken(clientToken: string): string | undefined;
  /** Returns undefined if the service is INACTIVE or unknown. */
  getCurrentRollout(service: ServiceArn): Rollout | undefined;
  /** Excludes past failures from hang detection, because a missing dependency may now exist. */
  resetFailureStreaks(service: ServiceArn): void;
  getRolloutStatus(watched: Rollout): RolloutStatus;
  /** Returns the time lost to the cluster that runs the tasks, which extends a timeout. */
  getDelayMs(service: ServiceArn): number;
  /** Lists the problems that would prevent the next task from starting on AWS. */
  checkPreconditions(service: ServiceArn): readonly PreconditionFailure[];
  /** Lists what the load balancer role and the hook roles lack for the service's next deployment. */
  checkDeploymentRoles(service: ServiceArn): readonly PreconditionFailure[];
  /**
   * Records a snapshot of the service when a handler stops waiting for the `watched` deployment.
   */
  recordEnd(service: ServiceArn, watched?: DeploymentId): void;
}

function getInstanceCapacity(instance: ContainerInstance): InstanceCapacity {
  const { cpuUnits, memoryMebibytes, enis } = instance.registered;
  const { logDrivers, remaining } = instance;
  const instanceType = getInstanceAttribute(instance, 'ecs.instance-type');
  const architecture = getInstanceAttribute(instance, 'ecs.cpu-architecture');
  return {
    cpuUnits,
    memoryMebibytes,
    free: { cpuUnits: remaining.cpuUnits, memoryMebibytes: remaining.memoryMebibytes },
    ...(instanceType !== undefined && { instanceType }),
    ...(architecture !== undefined && { architecture }),
    ...(enis !== null && { taskInterfaces: enis }),
    ...(logDrivers && { logDrivers }),
    ...(instance.group !== null && { startedBy: instance.group }),
  };
}

export function createEcs(context: EcsContext): Ecs {
  const { state, env } = context;
  const findListed = (arn: ServiceArn) => {
    const service = state.services[arn];
    return service?.status === 'INACTIVE' ? undefined : service;
  };
  let api: EcsApi | undefined;
  const ecs: Ecs = {
    // Most callers use only the methods below, and binding every operation is costly.
    get api() {
      api ??= createEcsApi(context);
      return api;
    },
    createCluster: (request) => createCluster(context, request),
    deleteCluster: (name) => {
      deleteCluster(context, name);
    },
    describeCluster: (name) => findActiveCluster(state, name),
    listClusters: () =>
      Object.values(state.clusters).filter(
        ({ status, assumed }) => status === 'ACTIVE' && !assumed,
      ),
    resolveCluster: (name) => resolveCluster(context, name),
    registerTaskDefinition: (request) => registerTaskDefinition(context, request),
    deregisterTaskDefinition: (arn) => deregisterTaskDefinition(context, arn),
    describeTaskDefinition: (arn) => state.taskDefinitions[arn],
    listTaskDefinitions: () =>
      Object.values(state.taskDefinitions).filter(
        (one) => one.status === 'ACTIVE' && !one.assumed && !isDaemonDefinition(one),
      ),
    lacksProviders({ cluster: name, capacityProviderStrategy }) {
      const cluster = findActiveCluster(state, asText(name) ?? 'default');
      return (
        cluster !== undefined &&
        hasUnassociatedProviders(
          toClusterProviders(state, cluster),
          parseStrategyItems(capacityProviderStrategy),
        )
      );
    },
    lacksGateway: (request) => lacksGateway(context, request),
    lacksLoadBalancer: (request) => findUnattachedTargetGroup(context, request) !== undefined,
    awaitsFirstListener: (request) => awaitsFirstListener(context, request),
    createService: (request) => toRollout(createService(context, request)),
    updateService: (request) => toRollout(updateService(context, request)),
    deleteService: (request) => {
      deleteService(context, request);
    },
    createDaemon: (request) => toRollout(createDaemon(context, request)),
    updateDaemon: (request) => toRollout(updateDaemon(context, request)),
    createExpressService: (request) => toRollout(createExpressService(context, request)),
    updateExpressService: (request) => toRollout(updateExpressService(context, request)),
    getExpressAttributes: (serviceArn) =>
      getExpressAttributes(context, requireExpressService(context, { serviceArn })),
    getTaskSetStatus: (arn, id) => getTaskSetStatus(findListed(arn), id),
    stopTask: (request) => stopTask(context, request),
    listServices: () =>
      Object.values(state.services)
        .filter(({ status, daemon }) => status === 'ACTIVE' && daemon === undefined)
        .map(({ arn }) => arn),
    isListed: (arn) => findListed(arn) !== undefined,
    isGone: (arn) =>
      findListed(arn) === undefined && Object.keys(state.services[arn]?.taskIds ?? {}).length === 0,
    describeService: (arn) => {
      const service = findListed(arn);
      return service === undefined ? undefined : toServiceView(state, service, env, context.nowMs);
    },
    findByClientToken: (clientToken) => state.madeWith[clientToken],
    getCurrentRollout: (arn) => {
      const service = findListed(arn);
      return service === undefined ? undefined : toRollout(service);
    },
    scaleService: (arn, desiredCount) => {
      const service = findListed(arn);
      if (service?.daemon !== undefined) service.daemon.hasTrialInstance = true;
      if (service !== undefined) scaleService(context, service, desiredCount);
    },
    resetFailureStreaks: (arn) => {
      for (const deployment of findListed(arn)?.deployments ?? []) {
        deployment.alikeFailures = NO_FAILURES;
      }
    },
    getDelayMs: (arn) => getDelayMs(state.services[arn]?.delay, context.nowMs),
    getRolloutStatus: (watched) => {
      const service = findService(context, { service: watched.service });
      const status = getRolloutStatus(service, watched);
      if (status.state !== 'in-progress') return status;
      return { ...status, reason: () => addPendingChecks(state, service, status.reason()) };
    },
    checkPreconditions: (arn) => {
      const service = findListed(arn);
      // This query does not affect the run, so discard its assumptions.
      const scratchContext = { ...context, record: createRecord() };
      return service === undefined ? [] : checkServicePreconditions(scratchContext, service);
    },
    checkDeploymentRoles: (arn) =>
      checkDeploymentPermissions(
        { ...context, record: createRecord() },
        findListed(arn)?.deployments.find(({ status }) => status === 'PRIMARY'),
      ),
    recordEnd: (arn, watched) => {
      const service = state.services[arn];
      if (service === undefined) return;
      for (const other of listDaemons(state))
        if (other.daemon.held.includes(arn)) ecs.recordEnd(other.arn, other.deployments[0]?.id);
      const { nowMs, record } = context;
      const view = includeReportedDeployment(
        toServiceView(state, service, env, nowMs),
        service,
        watched ?? null,
      );
      const deployment = findKnownDeployment(service, watched ?? null);
      const obstacles = [
        ...checkStagePermissions({ ...context, record: createRecord() }, deployment),
        ...checkServicePreconditions(context, service, deployment),
        ...findUnreachableTargets(context, service, deployment),
        ...checkManagedScaling(context, service),
      ];
      const instances = (state.instances[service.cluster] ?? []).map(getInstanceCapacity);
      const hasStopped = view.tasks.some(({ stopCode }) => stopCode !== null);
      const occupants =
        hasStopped || deployment?.refused ? listOccupants(state, service.cluster) : [];
      append(record, {
        type: 'ecs-service-ended',
        atMs: nowMs,
        service: arn,
        view: omitEarlierSoundTasks(view, record),
        obstacles,
        instances,
        ...(occupants.length > 0 && { occupants }),
        ...((hasStopped || view.pendingCount > 0) &&
          describeConnectionFailures(context, service, deployment)),
      });
    },
  };
  return ecs;
}
