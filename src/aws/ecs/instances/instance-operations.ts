import { asText, type JsonObject } from '../../../base/common/index.ts';
import { getRequestClusterName } from '../clusters.ts';
import { invalidParameter } from '../exception.ts';
import type { EcsState } from '../model.ts';
import { type ContainerInstance, matchesExpression, parseExpression } from '../placement/index.ts';
import { getEcsTags, toTagsResponse } from '../tags.ts';
import {
  type EcsReadContext,
  isIncluded,
  omitNullish,
  paginate,
  parseNameInCluster,
  requireNames,
  toApiFailure,
  toEpochSeconds,
} from '../views/responses.ts';
import { findContainerInstance, findDeregisteredInstance } from './task-placement.ts';

const MAX_BATCH_SIZE = 100;

export function describeContainerInstances(
  reader: EcsReadContext,
  request: JsonObject,
): JsonObject {
  const cluster = getRequestClusterName(reader, request);
  const requested = requireNames(request, 'containerInstances', MAX_BATCH_SIZE);
  const found = requested.flatMap((input) => {
    const id = parseNameInCluster(cluster, input);
    return (
      findContainerInstance(reader.state, cluster, id) ??
      findDeregisteredInstance(reader.state, cluster, id) ??
      []
    );
  });
  const ids = new Set(found.map(({ id }) => id));
  return {
    containerInstances: describeInstances(reader, found, isIncluded(request, 'TAGS')),
    failures: requested
      .filter((input) => !ids.has(parseNameInCluster(cluster, input)))
      .map((input) => toApiFailure(input, 'MISSING')),
  };
}

/** Filters by status and by a cluster query language expression (ECS rule 7.6). */
export function listContainerInstances(reader: EcsReadContext, request: JsonObject): JsonObject {
  const instances = reader.state.instances[getRequestClusterName(reader, request)] ?? [];
  const status = asText(request['status']);
  const matchesFilter = parseFilter(request);
  const arns = instances
    .filter((instance) => status === undefined || instance.status === status)
    .filter(matchesFilter)
    .map(({ arn }) => arn);
  return paginate(arns, request, { field: 'containerInstanceArns' });
}

function parseFilter({ filter }: JsonObject): (instance: ContainerInstance) => boolean {
  const input = asText(filter) ?? '';
  if (input === '') return () => true;
  const parsed = parseExpression(input);
  if ('expression' in parsed) return (instance) => matchesExpression(instance, parsed.expression);
  throw invalidParameter(
    `Invalid filter: ${parsed.error}, at character ${parsed.at} of “${input}”.`,
  );
}

/** Scans the tasks once for all instances. */
export function describeInstances(
  { state }: Pick<EcsReadContext, 'state'>,
  instances: readonly ContainerInstance[],
  withTags = false,
): JsonObject[] {
  const tasks = countTasksByInstance(state);
  return instances.map((instance) => ({
    ...describeInstance(state, instance),
    ...(tasks.get(instance.id) ?? { runningTasksCount: 0, pendingTasksCount: 0 }),
    tags: withTags ? toTagsResponse(getEcsTags(state, instance.arn)) : [],
  }));
}

interface InstanceTaskCounts {
  runningTasksCount: number;
  pendingTasksCount: number;
}

/** Excludes stopping tasks. */
function countTasksByInstance({ tasks }: EcsState): ReadonlyMap<string, InstanceTaskCounts> {
  const counts = new Map<string, InstanceTaskCounts>();
  for (const { phase, placement } of Object.values(tasks)) {
    if (placement.instance === null || phase === 'stopping') continue;
    const entry = counts.get(placement.instance) ?? { runningTasksCount: 0, pendingTasksCount: 0 };
    entry[phase === 'starting' ? 'pendingTasksCount' : 'runningTasksCount'] += 1;
    counts.set(placement.instance, entry);
  }
  return counts;
}

function describeInstance(
  { capacityProviders }: EcsState,
  instance: ContainerInstance,
): JsonObject {
  const { arn, ec2InstanceId, status, agentConnected, agentVersion, group } = instance;
  const provider = capacityProviders[group ?? '']?.name;
  return omitNullish({
    containerInstanceArn: arn,
    ec2InstanceId,
    capacityProviderName: provider,
    status,
    agentConnected,
    registeredAt: toEpochSeconds(instance.registeredAtMs),
    versionInfo: agentVersion === null ? undefined : { agentVersion },
    registeredResources: describeResources(instance, instance.registered),
    remainingResources: describeResources(instance, instance.remaining),
    attributes: Object.entries(instance.attributes).map(([name, value]) =>
      value === '' ? { name } : { name, value },
    ),
  });
}

function describeResources(
  { usedPorts }: ContainerInstance,
  { cpuUnits, memoryMebibytes, gpus }: ContainerInstance['registered'],
): JsonObject[] {
  const ports = (protocol: string) =>
    Object.keys(usedPorts)
      .filter((port) => port.endsWith(`/${protocol}`))
      .map((port) => port.split('/')[0] ?? '');
  return [
    { name: 'CPU', type: 'INTEGER', integerValue: cpuUnits },
    { name: 'MEMORY', type: 'INTEGER', integerValue: memoryMebibytes },
    { name: 'PORTS', type: 'STRINGSET', stringSetValue: ports('tcp') },
    { name: 'PORTS_UDP', type: 'STRINGSET', stringSetValue: ports('udp') },
    ...(gpus === null || gpus === 0 ? [] : [describeGpus(gpus)]),
  ];
}

/** Sequential IDs stand in for those that the GPU driver assigns. */
function describeGpus(gpus: number): JsonObject {
  const ids = Array.from({ length: gpus }, (_, index) => `GPU-${index}`);
  return { name: 'GPU', type: 'STRINGSET', stringSetValue: ids };
}
