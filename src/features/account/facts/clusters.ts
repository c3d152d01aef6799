import {
  extractName,
  filterObjects,
  type JsonObject,
  mapPairs,
} from '../../../base/common/index.ts';
import { type Aws, readAll } from '../../../base/sdk/index.ts';
import { LAUNCH_TYPES } from '../../../deploy/seeding/launch-facts.ts';
import { toBatches } from '../stack-services.ts';
import { addMissing, type Facts, isDescribed, isOwned } from './facts.ts';
import { ABSENT, type Reader } from './reader.ts';
import { isCreatedBy, listReferences, listResources } from './references.ts';

const CLUSTER = 'AWS::ECS::Cluster';
/** These can add a provider to an existing cluster. */
const PROVIDER_TYPES = /^AWS::ECS::(CapacityProvider|ClusterCapacityProviderAssociations)$/;
const BATCH_SIZE = 100;
/** Capability attributes are numerous, and placement does not use them. */
const CAPABILITY = /^(com\.amazonaws\.)?ecs\.capability\./;
const VOLUME_PLUGIN = /^ecs\.capability\.docker-plugin\.(?!local$)(.+)/;

/** Reads a cluster with its strategy and providers, and its instances unless more can be launched. */
export const clusterReader: Reader = {
  actions: [
    'ecs:DescribeClusters',
    'ecs:DescribeContainerInstances',
    'ecs:DescribeTasks',
    'ecs:ListContainerInstances',
    'ecs:ListTasks',
  ],
  isRequired: true,
  describe: (name) => `cluster ${name}`,
  find: ({ templates }) => templates.references.clusters,
  read: readCluster,
};

async function readCluster(facts: Facts, cluster: string) {
  const { all, base, references } = facts.templates;
  const isKnown = isDescribed(facts, 'clusters', cluster) || isOwned(facts, CLUSTER, cluster);
  const isListed = filterObjects(facts.own.world['instances']).some(
    (entry) => entry['cluster'] === cluster,
  );
  if (isKnown || isListed || isCreatedBy(all, CLUSTER, 'ClusterName', cluster)) return undefined;
  const response = await facts.reader.read('ecs', 'DescribeClusters', { clusters: [cluster] });
  if (reportFailures(facts, cluster, response.failures)) return undefined;
  const [found] = response.clusters ?? [];
  if (found === undefined || found.status === 'INACTIVE') {
    addMissing(facts, 'clusters', cluster);
    return ABSENT;
  }
  const { capacityProviders = [], defaultCapacityProviderStrategy: strategy = [] } = found;
  // A service keeps the capacity with which it was created, and the default may be newer.
  const mayUseInstances =
    (found.registeredContainerInstancesCount ?? 0) > 0 &&
    listReferences(base).defaultClusters.has(cluster);
  const types = listResources(all).map(({ type }) => type);
  // With its providers, the cluster counts as fully known.
  const isComplete = !mayUseInstances && !types.some((type) => PROVIDER_TYPES.test(type));
  facts.clusters.set(cluster, {
    ...(isComplete && { capacity_providers: capacityProviders }),
    default_strategy: (mayUseInstances ? [] : strategy).map(
      ({ capacityProvider = '', weight = 0, base = 0 }) => ({
        provider: capacityProvider,
        weight,
        base,
      }),
    ),
  });
  const usesInstances =
    references.instanceClusters.has(cluster) ||
    (references.defaultClusters.has(cluster) && strategy.length === 0);
  const canScale =
    capacityProviders.some((name) => !name.startsWith('FARGATE')) ||
    types.some((type) => LAUNCH_TYPES.test(type) || PROVIDER_TYPES.test(type));
  if (usesInstances && !canScale) await readInstances(facts, cluster);
  return found;
}

/** The capacity of an instance is what is free, plus what the deployed stacks use. */
async function readInstances(facts: Facts, cluster: string): Promise<void> {
  const { reader } = facts;
  const { containerInstanceArns = [] } = await readAll(reader, 'ecs', 'ListContainerInstances', {
    cluster,
    status: 'ACTIVE',
  });
  const instances = await describeAll(facts, cluster, containerInstanceArns, (containerInstances) =>
    reader.read('ecs', 'DescribeContainerInstances', { cluster, containerInstances }),
  );
  const taskArns: string[] = [];
  for (const arn of facts.owned.get('AWS::ECS::Service') ?? []) {
    const [, owner = cluster] = /:service\/([^/]+)\//.exec(arn) ?? [];
    if (owner !== cluster) continue;
    const serviceName = extractName(arn);
    const listed = await readAll(reader, 'ecs', 'ListTasks', { cluster, serviceName });
    taskArns.push(...(listed.taskArns ?? []));
  }
  const described = await describeAll(facts, cluster, taskArns, (tasks) =>
    reader.read('ecs', 'DescribeTasks', { cluster, tasks }),
  );
  if (instances === undefined || described === undefined) return;
  const tasks = described.flatMap((response) => response.tasks ?? []);
  const entries = instances
    .flatMap((response) => response.containerInstances ?? [])
    .filter(({ agentConnected }) => agentConnected !== false)
    .map((instance) => toEntry(cluster, instance, tasks));
  facts.instances.push(...(entries.length > 0 ? entries : [{ cluster, count: 0 }]));
}

function toEntry(
  cluster: string,
  instance: Aws.ContainerInstance,
  tasks: readonly Aws.Task[],
): JsonObject {
  const { containerInstanceArn, remainingResources = [], attributes: all = [] } = instance;
  const own = tasks.filter((task) => task.containerInstanceArn === containerInstanceArn);
  const getCapacity = (name: 'cpu' | 'memory') => {
    const free = remainingResources.find((item) => item.name === name.toUpperCase());
    return own.reduce((sum, task) => sum + Number(task[name] ?? 0), free?.integerValue ?? 0);
  };
  const attributes = all.filter(({ name = '' }) => !CAPABILITY.test(name));
  const plugins = all.flatMap(({ name = '' }) => VOLUME_PLUGIN.exec(name)?.[1] ?? []);
  return {
    cluster,
    cpu: getCapacity('cpu'),
    memory: getCapacity('memory'),
    ...(plugins.length > 0 && { volume_plugins: plugins }),
    attributes: mapPairs(attributes, 'name', 'value'),
  };
}

/** Returns undefined if the result is partial. */
async function describeAll<Response extends { failures?: Aws.Failure[] }>(
  facts: Facts,
  cluster: string,
  arns: readonly string[],
  describe: (batch: string[]) => Promise<Response>,
): Promise<readonly Response[] | undefined> {
  const all: Response[] = [];
  for (const batch of toBatches(arns, BATCH_SIZE)) {
    const response = await describe(batch);
    if (reportFailures(facts, cluster, response.failures)) return undefined;
    all.push(response);
  }
  return all;
}

/** `MISSING` is an answer. Any other failure in a batch leaves a gap. */
function reportFailures({ unread }: Facts, cluster: string, failures: Aws.Failure[] = []): boolean {
  const gaps = failures.filter(({ reason }) => reason !== 'MISSING');
  unread.resources.push(
    ...gaps.map(({ arn, reason }) => `Cannot read ${arn} of cluster ${cluster}: ${reason}`),
  );
  return gaps.length > 0;
}
