import {
  asText,
  extractName,
  type JsonObject,
  jsonEquals,
  withBlockers,
} from '../../base/common/index.ts';
import { parseSetting } from './account-settings.ts';
import { assertDefaultNamespace, describeConnectDefaults } from './cluster-namespace.ts';
import {
  assertClusterName,
  createCluster as create,
  findActiveCluster,
  isValidName,
  parseClusterOptions,
  deleteCluster as remove,
  requireCluster,
} from './clusters.ts';
import type { EcsContext } from './context.ts';
import { EcsException, invalidParameter, throwIfInvalid } from './exception.ts';
import { ecsFailures } from './failures.ts';
import { parseClusterCapacity } from './instances/capacity-strategy.ts';
import { trackClusterInstances } from './instances/instance-groups.ts';
import type { Cluster, EcsState, LaunchType, ServiceState, TaskState } from './model.ts';
import { asStringList, list } from './requests/request-values.ts';
import { validateExecLogging } from './requests/session-log-rules.ts';
import { parseStrategyItems } from './requests/strategy-items.ts';
import { getEcsTags, parseValidTags, toTagsResponse } from './tags.ts';
import {
  describeEach,
  type EcsReadContext,
  formatClusterArn,
  omitNullish,
  paginate,
} from './views/responses.ts';

/**
 * Returns an existing cluster unchanged, or throws if its settings differ from the request. A new
 * cluster has no container instances (ECS rule 7.50).
 */
export function createCluster(context: EcsContext, request: JsonObject): JsonObject {
  const name = asText(request['clusterName']) ?? 'default';
  assertClusterName(name);
  parseValidTags(request);
  const existing = findActiveCluster(context.state, name);
  if (existing !== undefined && !existing.assumed && !matchesRequest(existing, request)) {
    throw invalidParameter(
      'Arguments on this idempotent request are inconsistent with arguments used in previous request(s).',
    );
  }
  const cluster = create(context, request);
  if (existing === undefined) trackClusterInstances(context, name);
  return { cluster: describeCluster(context, cluster, FULL_RESPONSE) };
}

function matchesRequest({ options, capacityProviders }: Cluster, request: JsonObject): boolean {
  const providers = asStringList(request['capacityProviders']).map(extractName);
  return (
    Object.entries(parseClusterOptions(request)).every(([name, value]) =>
      jsonEquals(options[name], value),
    ) &&
    (providers.length === 0 || jsonEquals(providers, [...capacityProviders]))
  );
}

const FULL_RESPONSE = ['SETTINGS', 'CONFIGURATIONS', 'TAGS'];
const INCLUDABLE = ['ATTACHMENTS', 'CONFIGURATIONS', 'SETTINGS', 'STATISTICS', 'TAGS'];

/** Replaces only the options in the request. */
export function updateCluster(context: EcsContext, request: JsonObject): JsonObject {
  const cluster = getRequestedCluster(context, request);
  throwIfInvalid(validateExecLogging(request));
  assertDefaultNamespace(context, request);
  cluster.options = { ...cluster.options, ...parseClusterOptions(request) };
  return { cluster: describeCluster(context, cluster, FULL_RESPONSE) };
}

/** Merges settings by name. */
export function updateClusterSettings(context: EcsContext, request: JsonObject): JsonObject {
  const known = context.state.clusters[extractName(asText(request['cluster']) ?? 'default')];
  if (known?.status === 'INACTIVE') {
    throw new EcsException('ClientException', `Cluster ${known.name} is not in ACTIVE state`);
  }
  const cluster = getRequestedCluster(context, request);
  const input = list(request['settings']);
  for (const setting of input) parseSetting(setting);
  const others = getSettings(cluster).filter((setting) =>
    input.every(({ name }) => name !== setting['name']),
  );
  cluster.options = { ...cluster.options, settings: [...others, ...input] };
  return { cluster: describeCluster(context, cluster, FULL_RESPONSE) };
}

/**
 * Replaces the cluster's capacity providers.
 *
 * @throws EcsException if a service uses a removed provider; standalone tasks keep running
 */
export function putClusterCapacityProviders(context: EcsContext, request: JsonObject): JsonObject {
  const cluster = getRequestedCluster(context, request);
  const wanted = parseClusterCapacity(context, request, cluster.name);
  const retained = new Set(wanted.capacityProviders);
  const removed = cluster.capacityProviders.filter((name) => !retained.has(name));
  const users = listProviderUsers(context.state, cluster, removed);
  if (users.length > 0) {
    const failure = withBlockers(ecsFailures.capacityProviderInUse.create(), users);
    throw new EcsException('ResourceInUseException', failure);
  }
  Object.assign(cluster, wanted);
  return { cluster: describeCluster(context, cluster, FULL_RESPONSE) };
}

function listProviderUsers(
  state: EcsState,
  cluster: Cluster,
  providers: readonly string[],
): readonly string[] {
  return getContents(state, cluster)
    .services.filter(({ request }) =>
      parseStrategyItems(request['capacityProviderStrategy']).some((item) =>
        providers.includes(item.capacityProvider),
      ),
    )
    .map(({ arn }) => arn);
}

export function describeClusters(context: EcsContext, request: JsonObject): JsonObject {
  const include = asStringList(request['include']);
  if (include.some((part) => !INCLUDABLE.includes(part))) {
    throw invalidParameter(`include should be one of [${INCLUDABLE.join(',')}]`);
  }
  const input = asStringList(request['clusters']).map(extractName);
  if (!input.every(isValidName)) {
    throw invalidParameter(String.raw`ClusterName must match ^[a-zA-Z0-9\\-_]{1,255}$`);
  }
  const names = input.length > 0 ? input : ['default'];
  const arns = names.map((name) => formatClusterArn(context, name));
  return describeEach('clusters', arns, (arn) => {
    const cluster = context.state.clusters[extractName(arn)];
    return cluster && describeCluster(context, cluster, include);
  });
}

/** Omits assumed clusters. */
export function listClusters({ state }: EcsReadContext, request: JsonObject): JsonObject {
  const arns = Object.values(state.clusters)
    .filter(({ status, assumed }) => status === 'ACTIVE' && !assumed)
    .map(({ arn }) => arn);
  const rejectToken = (token: string) => invalidParameter(`Invalid token ${token}`);
  return paginate(arns, request, { field: 'clusterArns', rejectToken });
}

/**
 * Rejects a cluster with container instances. The resource provider skips this check, because a
 * stack's instances are deleted with the resource that launched them. An INACTIVE cluster is
 * returned unchanged.
 */
export function deleteCluster(context: EcsContext, request: JsonObject): JsonObject {
  const name = asText(request['cluster']) ?? '';
  const known = context.state.clusters[extractName(name)];
  if (known?.status === 'INACTIVE') {
    return { cluster: describeCluster(context, known, FULL_RESPONSE) };
  }
  if ((context.state.instances[extractName(name)] ?? []).length > 0) {
    throw new EcsException(
      'ClusterContainsContainerInstancesException',
      ecsFailures.clusterHasInstances.create(),
    );
  }
  return { cluster: describeCluster(context, remove(context, name), FULL_RESPONSE) };
}

function getRequestedCluster({ state }: EcsContext, request: JsonObject): Cluster {
  return requireCluster(state, asText(request['cluster']) ?? 'default');
}

interface ClusterContents {
  readonly services: readonly ServiceState[]; // Excludes INACTIVE services.
  readonly tasks: readonly TaskState[]; // Excludes STOPPED tasks.
}

function getContents({ services, tasks }: EcsState, { name }: Cluster): ClusterContents {
  return {
    services: Object.values(services).filter(
      ({ cluster, status }) => cluster === name && status !== 'INACTIVE',
    ),
    tasks: Object.values(tasks).filter(({ cluster }) => cluster === name),
  };
}

function describeCluster(
  context: EcsContext,
  cluster: Cluster,
  include: readonly string[],
): JsonObject {
  const { state } = context;
  const { arn, name, status, options, capacityProviders, defaultStrategy } = cluster;
  const contents = getContents(state, cluster);
  const has = (part: string) => include.includes(part);
  return omitNullish({
    clusterArn: arn,
    clusterName: name,
    status,
    registeredContainerInstancesCount: (state.instances[name] ?? []).length,
    runningTasksCount: contents.tasks.filter(isRunning).length,
    pendingTasksCount: contents.tasks.filter(isPending).length,
    activeServicesCount: contents.services.filter((service) => service.status === 'ACTIVE').length,
    statistics: has('STATISTICS') ? computeStatistics(contents) : [],
    tags: has('TAGS') ? toTagsResponse(getEcsTags(state, arn)) : [],
    settings: has('SETTINGS') ? getSettings(cluster) : [],
    configuration: has('CONFIGURATIONS') ? options['configuration'] : undefined,
    capacityProviders: [...capacityProviders],
    defaultCapacityProviderStrategy: defaultStrategy.map((item) => ({ ...item })),
    serviceConnectDefaults: describeConnectDefaults(context, options),
    attachmentsStatus:
      has('ATTACHMENTS') && capacityProviders.length > 0 ? 'UPDATE_COMPLETE' : undefined,
  });
}

function getSettings({ options }: Cluster): JsonObject[] {
  const settings = list(options['settings']);
  return settings.length > 0 ? [...settings] : [{ name: 'containerInsights', value: 'disabled' }];
}

function isRunning({ startedAtMs, phase }: TaskState): boolean {
  return startedAtMs !== null && phase !== 'stopping';
}

function isPending({ phase }: TaskState): boolean {
  return phase === 'starting';
}

const STATISTIC_LABELS: readonly { readonly launchType: LaunchType; readonly name: string }[] = [
  { launchType: 'EC2', name: 'EC2' },
  { launchType: 'FARGATE', name: 'Fargate' },
  { launchType: 'EXTERNAL', name: 'External' },
];

function computeStatistics({ services, tasks }: ClusterContents): JsonObject[] {
  return STATISTIC_LABELS.flatMap(({ launchType: type, name }) => {
    const typeTasks = tasks.filter(({ launchType }) => launchType === type);
    const typeServices = services.filter(({ launchType }) => launchType === type);
    const countServices = (wanted: ServiceState['status']) =>
      typeServices.filter(({ status }) => status === wanted).length;
    return [
      { name: `running${name}TasksCount`, value: String(typeTasks.filter(isRunning).length) },
      { name: `pending${name}TasksCount`, value: String(typeTasks.filter(isPending).length) },
      { name: `active${name}ServiceCount`, value: String(countServices('ACTIVE')) },
      { name: `draining${name}ServiceCount`, value: String(countServices('DRAINING')) },
    ];
  });
}
