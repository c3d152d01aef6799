import {
  extractName,
  filterObjects,
  type JsonObject,
  mapPairs,
} from '../../../base/common/index.ts';
import { type Aws, readAll, tryRead } from '../../../base/sdk/index.ts';
import { LAUNCH_TYPES } from '../../../deploy/seeding/launch-facts.ts';
import { toBatches } from '../stack-services.ts';
import type { CompiledStack } from './compile-stacks.ts';
import { addMissing, type Facts, isDescribed, isOwned } from './facts.ts';
import { isCreatedBy, listResources } from './references.ts';

const CLUSTER = 'AWS::ECS::Cluster';
const BATCH_SIZE = 100;
/** Capability attributes are numerous, and placement does not use them. */
const CAPABILITY = /^(com\.amazonaws\.)?ecs\.capability\./;
const VOLUME_PLUGIN = /^ecs\.capability\.docker-plugin\.(?!local$)(.+)/;

/** Checks that a cluster exists, and reads its instances unless more can be launched. */
export async function readCluster(
  facts: Facts,
  stacks: readonly CompiledStack[],
  cluster: string,
  usesInstances: boolean,
): Promise<void> {
  const isKnown = isDescribed(facts, 'clusters', cluster) || isOwned(facts, CLUSTER, cluster);
  const isListed = filterObjects(facts.own.world['instances']).some(
    (entry) => entry['cluster'] === cluster,
  );
  if (isKnown || isListed || isCreatedBy(stacks, CLUSTER, 'ClusterName', cluster)) return;
  await tryRead(`cluster ${cluster}`, facts.unread.resources, async () => {
    const response = await facts.reader.read('ecs', 'DescribeClusters', { clusters: [cluster] });
    if (reportFailures(facts, cluster, response.failures)) return;
    const [found] = response.clusters ?? [];
    if (found === undefined || found.status === 'INACTIVE')
      return addMissing(facts, 'clusters', cluster);
    const canScale =
      found.capacityProviders?.some((name) => !name.startsWith('FARGATE')) ||
      listResources(stacks).some(
        ({ type }) => LAUNCH_TYPES.test(type) || type === 'AWS::ECS::CapacityProvider',
      );
    if (usesInstances && !canScale) await readInstances(facts, cluster);
  });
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
