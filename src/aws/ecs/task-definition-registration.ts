import {
  asNumber,
  asText,
  formatArn,
  isObject,
  type JsonObject,
  type JsonValue,
  SECOND_MS,
  type TaskDefinitionArn,
} from '../../base/common/index.ts';
import type {
  ContainerDefinition,
  ContainerDependency,
  NetworkMode,
  Platform,
  PortMapping,
  WorkloadSpec,
} from '../task-runtime/index.ts';
import { type EcsContext, recordEcsAssumption } from './context.ts';
import { EcsException, toRequestFailure } from './exception.ts';
import {
  CONTAINER_SETTING_FIELDS,
  parseContainerSettings,
  parseTaskVolumes,
} from './requests/container-settings.ts';
import { measureDefinitionQuotas, reportExceededQuotas } from './requests/quotas.ts';
import { asStringList, isUnresolved, list } from './requests/request-values.ts';
import { validateTaskDefinition } from './requests/task-definition-rules.ts';
import { recordClientToken } from './state.ts';
import { parseEcsTags, setTags } from './tags.ts';
import type { TaskDefinition } from './task-definition.ts';

/** Validates the request and adds the family's next revision. */
export function registerTaskDefinition(context: EcsContext, request: JsonObject): TaskDefinition {
  const [violation] = validateTaskDefinition(request);
  if (violation !== undefined)
    throw new EcsException('ClientException', toRequestFailure(violation));
  const family = asText(request['family']);
  if (family === undefined) {
    throw new EcsException('ClientException', 'Family should not be null or empty.');
  }
  const definition = addRevision(context, family, request, false);
  recordClientToken(context.state, request['clientToken'], definition.arn);
  setTags(context.state, definition.arn, parseEcsTags(request));
  reportExceededQuotas(
    context,
    `task definition ${family}`,
    measureDefinitionQuotas(request, definition.revision),
  );
  return definition;
}

/** Marks the revision INACTIVE. Running tasks are unaffected. */
export function deregisterTaskDefinition(context: EcsContext, arn: string): void {
  const definition = context.state.taskDefinitions[arn];
  if (definition === undefined || definition.status !== 'ACTIVE') {
    throw new EcsException('ClientException', 'Unable to describe task definition.');
  }
  definition.status = 'INACTIVE';
  definition.deregisteredAtMs = context.nowMs;
}

/**
 * Accepts an ARN, `family:revision` or a family (its latest ACTIVE revision). An unknown task
 * definition is assumed to exist with one working container (decisions.md#assumptions).
 */
export function resolveTaskDefinition(context: EcsContext, name: string): TaskDefinition {
  const { families, taskDefinitions } = context.state;
  const short = name.split('task-definition/').at(-1) ?? name;
  const [, family = short, input] = /^(.*?)(?::(\d+))?$/s.exec(short) ?? [];
  // A family cannot contain a colon, but an unresolved dynamic reference can.
  if (family.includes(':') && !isUnresolved(family)) {
    throw new EcsException('ClientException', 'Unable to describe task definition.');
  }
  const revision = Number(
    input ?? findLatestActiveRevision(context, family) ?? getLastRevision(families, family) + 1,
  );
  const known = taskDefinitions[formatTaskDefinitionArn(context, family, revision)];
  if (known !== undefined && !known.assumed) return known;
  // A missing revision of a known family was deregistered and pruned.
  if (known === undefined && revision <= getLastRevision(families, family)) {
    throw new EcsException('ClientException', 'TaskDefinition is inactive');
  }
  recordEcsAssumption(
    context,
    `Task definition ${short} exists and has one working container (defined outside the template)`,
    'container-start',
  );
  const image = family.toLowerCase().replaceAll(/^[_-]+|[_-]+$/g, ''); // A valid repository name.
  const containerDefinitions = [{ name: family, image }];
  return known ?? addRevision(context, family, { containerDefinitions }, true, revision);
}

export function findLatestActiveRevision(
  context: Pick<EcsContext, 'state' | 'env'>,
  family: string,
): number | undefined {
  const { families, taskDefinitions } = context.state;
  for (let revision = getLastRevision(families, family); revision > 0; revision -= 1) {
    const found = taskDefinitions[formatTaskDefinitionArn(context, family, revision)];
    if (found?.status === 'ACTIVE') return revision;
  }
  return undefined;
}

/** A family can have a name such as `constructor`. */
function getLastRevision(families: EcsContext['state']['families'], family: string): number {
  return (Object.hasOwn(families, family) && families[family]) || 0;
}

function addRevision(
  context: EcsContext,
  family: string,
  request: JsonObject,
  assumed: boolean,
  revision = getLastRevision(context.state.families, family) + 1,
): TaskDefinition {
  const { state } = context;
  const [cpu, memory] = [asText(request['cpu']), asText(request['memory'])];
  const definition: TaskDefinition = {
    arn: formatTaskDefinitionArn(context, family, revision),
    family,
    revision,
    status: 'ACTIVE',
    registeredAtMs: context.nowMs,
    deregisteredAtMs: null,
    networkMode: parseNetworkMode(request),
    ...(cpu !== undefined && { cpu }),
    ...(memory !== undefined && { memory }),
    platform: parsePlatform(request),
    volumes: parseTaskVolumes(request),
    unread: findUnsupportedFields(request, TASK_FIELDS),
    containerDefinitions: list(request['containerDefinitions']).map(parseContainer),
    assumed,
    request,
  };
  if (!assumed) state.families[family] = revision;
  state.taskDefinitions[definition.arn] = definition;
  return definition;
}

export function formatTaskDefinitionArn(
  { env }: Pick<EcsContext, 'env'>,
  family: string,
  revision: number,
): TaskDefinitionArn {
  return formatArn('ecs', env, `task-definition/${family}:${revision}`) as TaskDefinitionArn;
}

/** Reads what a registration request would run, without validating or registering it. */
export function parseTaskContents(
  request: JsonObject,
): Pick<WorkloadSpec, 'containers' | 'volumes' | 'networkMode'> {
  return {
    containers: list(request['containerDefinitions']).map(parseContainer),
    volumes: parseTaskVolumes(request),
    networkMode: parseNetworkMode(request),
  };
}

function parseNetworkMode(request: JsonObject): NetworkMode {
  const mode = request['networkMode'];
  if (mode === 'awsvpc' || mode === 'host' || mode === 'none' || mode === 'bridge') return mode;
  return asStringList(request['requiresCompatibilities']).includes('FARGATE') ? 'awsvpc' : 'bridge';
}

function parsePlatform(request: JsonObject): Platform {
  const platform = request['runtimePlatform'];
  if (!isObject(platform)) return 'linux/amd64';
  const family = asText(platform['operatingSystemFamily']) ?? 'LINUX';
  if (family.startsWith('WINDOWS')) return 'windows/amd64';
  return platform['cpuArchitecture'] === 'ARM64' ? 'linux/arm64' : 'linux/amd64';
}

/** Fields that are supported or have no effect on running tasks. */
const TASK_FIELDS = new Set([
  'family',
  'containerDefinitions',
  'cpu',
  'memory',
  'networkMode',
  'runtimePlatform',
  'requiresCompatibilities',
  'executionRoleArn',
  'taskRoleArn',
  'tags',
  'clientToken',
  'placementConstraints',
  'enableFaultInjection',
  'volumes',
  'ephemeralStorage',
]);
const CONTAINER_FIELDS = new Set([
  'name',
  'image',
  'essential',
  'entryPoint',
  'command',
  'environment',
  'secrets',
  'user',
  'workingDirectory',
  'cpu',
  'memory',
  'memoryReservation',
  'portMappings',
  'dependsOn',
  'healthCheck',
  'startTimeout',
  'stopTimeout',
  'dockerLabels',
  'logConfiguration',
  'versionConsistency',
  'restartPolicy',
  ...CONTAINER_SETTING_FIELDS,
]);

function findUnsupportedFields(request: JsonObject, known: ReadonlySet<string>): readonly string[] {
  return Object.keys(request).filter((key) => !known.has(key) && isSet(request[key]));
}

/** Empty values and `false` count as unset. */
function isSet(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length > 0;
  if (isObject(value)) return Object.keys(value).length > 0;
  return value !== undefined && value !== null && value !== false && value !== '';
}

function parseContainer(request: JsonObject): ContainerDefinition {
  const [user, workingDirectory] = [asText(request['user']), asText(request['workingDirectory'])];
  return {
    name: asText(request['name']) ?? '',
    image: asText(request['image']) ?? '',
    essential: request['essential'] !== false, // ECS rule 6.7
    entryPoint: asStringList(request['entryPoint']),
    command: asStringList(request['command']),
    environment: list(request['environment']).map(({ name, value }) => ({
      name: asText(name) ?? '',
      value: asText(value) ?? '',
    })),
    secrets: list(request['secrets']).map(({ name, valueFrom }) => ({
      name: asText(name) ?? '',
      valueFrom: asText(valueFrom) ?? '',
    })),
    ...(user && { user }),
    ...(workingDirectory && { workingDirectory }),
    ...parseNumberFields(request),
    portMappings: parsePortMappings(request),
    dependsOn: [
      ...list(request['dependsOn']).map(parseDependency),
      ...getImplicitDependencies(request),
    ],
    ...parseHealthCheck(request['healthCheck']),
    ...parseRestartPolicy(request['restartPolicy']),
    ...parseContainerSettings(request),
    unread: [
      ...findUnsupportedFields(request, CONTAINER_FIELDS),
      ...findUnsupportedPortFields(request),
    ],
  };
}

/**
 * Applies the defaults (ECS rules 6.70 to 6.73). ECS ignores an image's own health check (ECS rule
 * 6.32).
 */
function parseHealthCheck(input: JsonValue | undefined): Pick<ContainerDefinition, 'healthCheck'> {
  if (!isObject(input)) return {};
  const seconds = (field: string, fallback: number) =>
    (asNumber(input[field]) ?? fallback) * SECOND_MS;
  const healthCheck = {
    command: asStringList(input['command']),
    intervalMs: seconds('interval', 30),
    timeoutMs: seconds('timeout', 5),
    retries: asNumber(input['retries']) ?? 3,
    startPeriodMs: seconds('startPeriod', 0),
  };
  return healthCheck.command[0] === 'NONE' ? {} : { healthCheck };
}

/** The attempt period defaults to 300 s (ECS rule 6.40). */
function parseRestartPolicy(
  input: JsonValue | undefined,
): Pick<ContainerDefinition, 'restartPolicy'> {
  if (!isObject(input) || input['enabled'] !== true) return {};
  const { ignoredExitCodes, restartAttemptPeriod } = input;
  const codes = Array.isArray(ignoredExitCodes) ? ignoredExitCodes : [];
  return {
    restartPolicy: {
      ignoredExitCodes: codes.map(Number),
      attemptPeriodMs: (asNumber(restartAttemptPeriod) ?? 300) * SECOND_MS,
    },
  };
}

/** Skips port ranges, which are not supported. */
function parsePortMappings(request: JsonObject): readonly PortMapping[] {
  return list(request['portMappings'])
    .filter(({ containerPort }) => containerPort !== undefined)
    .map(({ containerPort, hostPort, protocol }) => ({
      containerPort: Number(containerPort),
      ...(typeof hostPort === 'number' && { hostPort }),
      protocol: protocol === 'udp' ? 'udp' : 'tcp',
    }));
}

function findUnsupportedPortFields(request: JsonObject): readonly string[] {
  const hasRange = list(request['portMappings']).some(({ containerPortRange: range }) =>
    isSet(range),
  );
  return hasRange ? ['containerPortRange'] : [];
}

function parseNumberFields(request: JsonObject): Partial<ContainerDefinition> {
  const { cpu, memory, memoryReservation, startTimeout, stopTimeout } = request;
  return {
    ...(typeof cpu === 'number' && { cpuUnits: cpu }),
    ...(typeof memory === 'number' && { memoryMebibytes: memory }),
    ...(typeof memoryReservation === 'number' && { memoryReservationMebibytes: memoryReservation }),
    ...(typeof startTimeout === 'number' && { startTimeoutSeconds: startTimeout }),
    ...(typeof stopTimeout === 'number' && { stopTimeoutSeconds: stopTimeout }),
  };
}

/** A container starts after those in its `links` and `volumesFrom`. */
function getImplicitDependencies(request: JsonObject): readonly ContainerDependency[] {
  const linked = asStringList(request['links']).map((link) => link.split(':')[0]);
  const sources = list(request['volumesFrom']).map(({ sourceContainer }) =>
    asText(sourceContainer),
  );
  return [...linked, ...sources].map((name = '') => ({ containerName: name, condition: 'START' }));
}

function parseDependency({ containerName, condition }: JsonObject): ContainerDependency {
  const known = condition === 'COMPLETE' || condition === 'SUCCESS' || condition === 'HEALTHY';
  return { containerName: asText(containerName) ?? '', condition: known ? condition : 'START' };
}
