import {
  asNumber,
  asText,
  formatArn,
  isObject,
  type JsonObject,
  type JsonValue,
  type ServiceArn,
} from '../../../base/common/index.ts';
import { getReadableClusterName } from '../clusters.ts';
import { invalidParameter } from '../exception.ts';
import type { LaunchType, ServiceState } from '../model.ts';
import { asStringList, getMember, list } from '../requests/request-values.ts';
import { BREAKER_DEFAULTS, getEffectiveRequest } from '../requests/service-request.ts';
import { toStrategyJson } from '../requests/strategy-items.ts';
import { findPrimaryDeployment, getDeployment } from '../state.ts';
import { getEcsTags, toTagsResponse } from '../tags.ts';
import type { TaskDefinition } from '../task-definition.ts';
import {
  describeEach,
  type EcsReadContext,
  formatClusterArn,
  isIncluded,
  omitNullish,
  paginate,
  parseNameInCluster,
  requireNames,
  type TimestampFormatter,
  toEpochSeconds,
} from './responses.ts';
import { describeCurrentDeployment } from './service-deployment-views.ts';
import { summarizeService } from './snapshots.ts';
import { describeServiceTaskSets } from './task-set-views.ts';

const MAX_BATCH_SIZE = 10;

/** Includes INACTIVE services, and lists unknown ones under `failures` (ECS rules 1.5, 1.8). */
export function describeServices(reader: EcsReadContext, request: JsonObject): JsonObject {
  const cluster = getReadableClusterName(reader, request);
  const withTags = isIncluded(request, 'TAGS');
  const arns = requireNames(request, 'services', MAX_BATCH_SIZE).map((input) => {
    const name = parseNameInCluster(cluster, input, 'Service is not within the provided Cluster.');
    return formatArn('ecs', reader.env, `service/${cluster}/${name}`);
  });
  const names = asStringList(request['services']);
  if (new Set(names).size < names.length) {
    throw invalidParameter('Malformed request with duplicate service names.');
  }
  return describeEach('services', arns, (arn) => {
    const service = reader.state.services[arn as ServiceArn];
    return service && describeService(reader, service, { withTags });
  });
}

/** Lists only ACTIVE services (ECS rule 1.3). */
export function listServices(reader: EcsReadContext, request: JsonObject): JsonObject {
  const cluster = getReadableClusterName(reader, request);
  const { launchType, schedulingStrategy } = request;
  const arns = Object.values(reader.state.services)
    .filter((service) => service.cluster === cluster && service.status === 'ACTIVE')
    .filter((service) => service.daemon === undefined)
    .filter((service) => launchType === undefined || service.launchType === launchType)
    .filter(
      (service) =>
        schedulingStrategy === undefined || service.schedulingStrategy === schedulingStrategy,
    )
    .map(({ arn }) => arn);
  return paginate(arns, request, { field: 'serviceArns', size: 10 });
}

export interface DescribeOptions {
  readonly withTags?: boolean;
  readonly time?: TimestampFormatter;
}

/** Events are listed newest first (ECS rule 1.10). */
export function describeService(
  reader: EcsReadContext,
  service: ServiceState,
  { withTags = false, time = toEpochSeconds }: DescribeOptions = {},
): JsonObject {
  const { state, env } = reader;
  const view = summarizeService(service);
  const primary = findPrimaryDeployment(service);
  const request = getEffectiveRequest(service, primary);
  return omitNullish({
    serviceArn: service.arn,
    serviceName: service.name,
    clusterArn: formatClusterArn(reader, service.cluster),
    status: service.status,
    desiredCount: view.desiredCount,
    runningCount: view.runningCount,
    pendingCount: view.pendingCount,
    taskDefinition: primary?.revision.taskDefinition,
    ...describeCapacity(state, service, primary?.revision.taskDefinition),
    ...describeSettings(service, request),
    schedulingStrategy: service.schedulingStrategy,
    deploymentController: { type: service.controller },
    deploymentConfiguration: describeConfiguration(service, request),
    healthCheckGracePeriodSeconds: asNumber(request['healthCheckGracePeriodSeconds']) ?? 0,
    ...describePlacement(request),
    roleArn: request['role'],
    enableECSManagedTags: request['enableECSManagedTags'] === true,
    propagateTags: asText(request['propagateTags']) ?? 'NONE', // ECS rule 1.12
    enableExecuteCommand: request['enableExecuteCommand'] === true,
    availabilityZoneRebalancing: request['availabilityZoneRebalancing'] ?? 'DISABLED', // ECS rule 1.78
    resourceManagementType: service.express === undefined ? 'CUSTOMER' : 'ECS',
    ...describeCurrentDeployment(service, env),
    ...describeServiceTaskSets(service, env, time),
    createdAt: time(service.createdAtMs),
    deployments: view.deployments.map(({ createdAtMs, ...deployment }) =>
      omitNullish({
        ...deployment,
        createdAt: time(createdAtMs),
        ...describeCapacity(state, service, deployment.taskDefinition),
        ...describeSettings(service, getDeployment(service, deployment.id).revision.settings),
      }),
    ),
    events: service.events
      .map(({ id, createdAtMs, message }) => ({ id, createdAt: time(createdAtMs), message }))
      .reverse(),
    tags: withTags ? toTagsResponse(getEcsTags(state, service.arn)) : undefined,
  });
}

/** Reports a strategy or a launch type, never both (ECS rule 1.30). */
function describeCapacity(
  { taskDefinitions }: EcsReadContext['state'],
  { request, launchType }: ServiceState,
  taskDefinition: string | undefined,
): JsonObject {
  const strategy = toStrategyJson(request['capacityProviderStrategy']);
  const platform = describePlatformFamily(launchType, taskDefinitions[taskDefinition ?? '']);
  if (strategy.length === 0) return { launchType, ...platform };
  return { capacityProviderStrategy: strategy, ...platform };
}

/** Reported only for Fargate. */
export function describePlatformFamily(
  launchType: LaunchType,
  definition: TaskDefinition | undefined,
): { platformFamily?: string } {
  if (launchType !== 'FARGATE') return {};
  const family = asText(getMember(definition?.request['runtimePlatform'], 'operatingSystemFamily'));
  return { platformFamily: family === undefined || family === 'LINUX' ? 'Linux' : family };
}

/** Describes revision fields. A service reports those of its PRIMARY deployment. */
function describeSettings({ launchType }: ServiceState, settings: JsonObject): JsonObject {
  const latest = launchType === 'FARGATE' ? 'LATEST' : undefined; // ECS rule 1.12
  return omitNullish({
    platformVersion: settings['platformVersion'] ?? latest,
    networkConfiguration: describeNetworkConfiguration(settings['networkConfiguration']),
    loadBalancers: [...list(settings['loadBalancers'])],
    serviceRegistries: [...list(settings['serviceRegistries'])],
    serviceConnectConfiguration: settings['serviceConnectConfiguration'],
    volumeConfigurations: settings['volumeConfigurations'],
    vpcLatticeConfigurations: settings['vpcLatticeConfigurations'],
  });
}

/** Public IP assignment is disabled by default (ECS rule 1.15). */
export function describeNetworkConfiguration(input: JsonValue | undefined): JsonValue | undefined {
  const awsvpc = isObject(input) ? input['awsvpcConfiguration'] : undefined;
  if (!isObject(awsvpc)) return undefined;
  return { awsvpcConfiguration: { securityGroups: [], assignPublicIp: 'DISABLED', ...awsvpc } };
}

function describePlacement(request: JsonObject): JsonObject {
  return {
    placementConstraints: [...list(request['placementConstraints'])],
    // CloudFormation calls them PlacementStrategies.
    placementStrategy: list(request['placementStrategy'] ?? request['placementStrategies']).map(
      (item) =>
        item['type'] === 'binpack' ? { ...item, field: String(item['field']).toUpperCase() } : item,
    ),
  };
}

function describeConfiguration(
  { configuration, controller }: ServiceState,
  request: JsonObject,
): JsonObject {
  const { maximumPercent, minimumHealthyPercent, circuitBreaker, alarms, shifting } = configuration;
  const input = request['deploymentConfiguration'];
  const { threshold, ...breaker } = circuitBreaker;
  return {
    ...(isObject(input) ? input : {}), // Echo settings that are not simulated.
    maximumPercent,
    minimumHealthyPercent,
    deploymentCircuitBreaker: {
      ...structuredClone(BREAKER_DEFAULTS),
      ...breaker,
      ...(threshold === undefined ? {} : { thresholdConfiguration: { ...threshold } }),
    },
    ...(controller === 'ECS' && { alarms: { ...alarms, alarmNames: [...alarms.alarmNames] } }),
    strategy: getMember(input, 'strategy') ?? shifting?.strategy ?? 'ROLLING',
  };
}
