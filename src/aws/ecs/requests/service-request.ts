import {
  asNumber,
  asText,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import { parseTrafficShifting } from '../deployments/traffic-shifting.ts';
import type {
  CircuitBreaker,
  DeploymentAlarms,
  DeploymentConfiguration,
  DeploymentState,
  ServiceRevision,
  ServiceState,
} from '../model.ts';
import type { TaskDefinition } from '../task-definition.ts';
import { asStringList, omitUnspecified } from './request-values.ts';
import { getRequestLaunchType } from './strategy-items.ts';

/** Changing these fields, or the task definition, starts a deployment (ECS rule 2.50). */
export const REVISION_FIELDS: readonly string[] = [
  'networkConfiguration',
  'platformVersion',
  'loadBalancers',
  'serviceRegistries',
  'serviceConnectConfiguration',
  'volumeConfigurations',
  'vpcLatticeConfigurations',
  'gatewayConnectors',
];

export function createServiceState(
  request: JsonObject,
  identity: Pick<ServiceState, 'arn' | 'name' | 'cluster' | 'controller'>,
  { nowMs, timing, account }: EcsContext,
): ServiceState {
  const daemon = request['schedulingStrategy'] === 'DAEMON';
  return {
    ...identity,
    status: 'ACTIVE',
    // A DAEMON service runs one task per instance. Use 1 until the cluster has instances.
    desiredCount: daemon ? 1 : (asNumber(request['desiredCount']) ?? 1),
    launchType: getRequestLaunchType(request),
    schedulingStrategy: daemon ? 'DAEMON' : 'REPLICA',
    timing,
    configuration: parseDeploymentConfiguration(request['deploymentConfiguration'], daemon),
    request,
    clientToken: asText(request['clientToken']) ?? null,
    createdAtMs: nowMs,
    deployments: [],
    lastFailed: null,
    lastCompleted: null,
    serviceDeployments: [],
    revisions: {},
    steady: false,
    steadyEdges: 0,
    steadySaidAtMs: null,
    said: { placements: {}, consistently: false, holdingSinceMs: null, percentages: false },
    taskIds: {},
    shares: { providers: {}, subnets: {} },
    awaitsRoom: false,
    toRegister: [],
    stopped: {},
    events: [],
    isDirty: false,
    ...(account.holdsServices && { trial: 'held' }),
  };
}

export function parseDeploymentController(request: JsonObject): ServiceState['controller'] {
  const controller = request['deploymentController'];
  const type = isObject(controller) ? controller['type'] : undefined;
  return type === 'CODE_DEPLOY' || type === 'EXTERNAL' ? type : 'ECS';
}

/** See ECS rules 3.5, 3.6. */
export function getDefaultPercents(daemon: boolean) {
  return daemon
    ? { maximumPercent: 100, minimumHealthyPercent: 0 }
    : { maximumPercent: 200, minimumHealthyPercent: 100 };
}

/** The optional circuit breaker settings that ECS reports unless they are set (ECS rule 2.34). */
export const BREAKER_DEFAULTS: JsonObject = {
  resetOnHealthyTask: true,
  thresholdConfiguration: { type: 'BOUNDED_PERCENT', value: 50 },
};

/** Omitted settings keep their previous value or take the default. */
export function parseDeploymentConfiguration(
  input: JsonValue | undefined,
  daemon: boolean,
  previous?: DeploymentConfiguration,
): DeploymentConfiguration {
  const requested = isObject(input) ? input : {};
  const { maximumPercent, minimumHealthyPercent, deploymentCircuitBreaker, alarms } = requested;
  const percents = previous ?? getDefaultPercents(daemon);
  return {
    maximumPercent: asNumber(maximumPercent) ?? percents.maximumPercent,
    minimumHealthyPercent: asNumber(minimumHealthyPercent) ?? percents.minimumHealthyPercent,
    circuitBreaker: isObject(deploymentCircuitBreaker)
      ? { ...previous?.circuitBreaker, ...parseCircuitBreaker(deploymentCircuitBreaker) }
      : (previous?.circuitBreaker ?? { enable: false, rollback: false }),
    alarms: isObject(alarms) ? parseAlarms(alarms) : (previous?.alarms ?? NO_ALARMS),
    shifting: daemon ? null : parseTrafficShifting(requested, previous?.shifting ?? null),
  };
}

/** The threshold and reset settings are recent and usually absent (ECS rules 4.4, 4.6). */
function parseCircuitBreaker(input: JsonObject): CircuitBreaker {
  const { enable, rollback, thresholdConfiguration, resetOnHealthyTask } = input;
  const { type, value } = isObject(thresholdConfiguration) ? thresholdConfiguration : {};
  const known = type === 'COUNT' || type === 'UNBOUNDED_PERCENT' || type === 'BOUNDED_PERCENT';
  const threshold = asNumber(value);
  return {
    enable: enable === true,
    rollback: rollback === true,
    ...(known && threshold !== undefined ? { threshold: { type, value: threshold } } : {}),
    ...(typeof resetOnHealthyTask === 'boolean' ? { resetOnHealthyTask } : {}),
  };
}

const NO_ALARMS: DeploymentAlarms = { alarmNames: [], enable: false, rollback: false };

/** The CDK emits a disabled, empty list by default (ECS rules 4.40, 4.43). */
function parseAlarms({ alarmNames, enable, rollback }: JsonObject): DeploymentAlarms {
  return {
    alarmNames: asStringList(alarmNames),
    enable: enable === true,
    rollback: rollback === true,
  };
}

export function createServiceRevision(
  definition: TaskDefinition,
  request: JsonObject,
): ServiceRevision {
  const settings: JsonObject = {};
  for (const field of REVISION_FIELDS) {
    const value = request[field];
    if (value !== undefined) settings[field] = value;
  }
  return { taskDefinition: definition.arn, settings };
}

/**
 * Overlays the PRIMARY deployment's revision on the service's request. After a circuit breaker
 * rollback it differs from the last request, and it supplies the fields that an update omits.
 */
export function getEffectiveRequest(
  { request }: ServiceState,
  primary: DeploymentState | undefined,
): JsonObject {
  if (primary === undefined) return request;
  const { taskDefinition, settings } = primary.revision;
  return { ...omitRevisionFields(request), taskDefinition, ...settings };
}

export function omitRevisionFields(request: JsonObject): JsonObject {
  const entries = Object.entries(request).filter(
    ([key]) => key !== 'taskDefinition' && !REVISION_FIELDS.includes(key),
  );
  return Object.fromEntries(entries);
}

/** An empty list equals a setting that was never specified (ECS rule 2.30). */
export function isSameRevision(a: ServiceRevision, b: ServiceRevision): boolean {
  return (
    a.taskDefinition === b.taskDefinition &&
    jsonEquals(omitUnspecified(a.settings), omitUnspecified(b.settings))
  );
}
