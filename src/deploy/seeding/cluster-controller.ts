import { resolveGroupRegistration } from '../../aws/autoscaling/index.ts';
import {
  assumeNoInstances,
  createEcs,
  type EcsContext,
  EcsException,
  type InstanceSpec,
  registerInstances,
  UNKNOWN_SUBNET,
} from '../../aws/ecs/index.ts';
import {
  extractName,
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
  toEnvironmentKey,
  toStringMap,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { recordAssumptions } from '../../runtime/loop/assumptions.ts';
import type { Controller } from '../../runtime/loop/loop.ts';
import { createEcsContext, type World } from '../../runtime/world/index.ts';
import { ensureEnvironment } from '../workspace/environments.ts';
import { getFleetFacts, listsAllInstances } from './launch-facts.ts';
import { matchScenarioName } from './resource-names.ts';

/** Instances are spread over these zones. */
const ZONES = ['a', 'b', 'c'];

const RUN_TASK_COUNT_MAX = 10;
/** The default instance size. */
const CPU_UNITS = 2048;
const MEMORY_MEBIBYTES = 3840;

interface ClusterEntry {
  readonly kind: 'instances' | 'running_tasks';
  readonly stack: Stack;
  readonly entry: JsonObject;
  readonly key: string;
}

/** Applies each `instances` and `running_tasks` entry once, as soon as its resources exist. */
export function createClusterController(world: World): Controller {
  let waiting = listPendingEntries(world);
  return {
    step() {
      if (waiting.length === 0) return;
      waiting = waiting.filter((pending) =>
        pending.kind === 'instances' ? !register(world, pending) : !runTasks(world, pending),
      );
    },
    nextDueMs: () => undefined,
  };
}

/** Registers the instances that the scenario lists for the cluster of a CreateCluster response. */
export function addScenarioInstances(
  context: EcsContext,
  scenario: Scenario | undefined,
  { cluster }: JsonObject,
): void {
  const name = String(getMember(cluster, 'clusterName'));
  if (getMember(cluster, 'registeredContainerInstancesCount') !== 0) return;
  for (const entry of filterObjects(scenario?.world['instances'])) {
    if (extractName(String(entry['registers'] ?? entry['cluster'])) !== name) continue;
    const group = entry['group'] === undefined ? undefined : String(entry['group']);
    registerInstances(context, name, buildInstances(entry, group, context.env.region));
  }
}

function listPendingEntries(world: World): readonly ClusterEntry[] {
  return world.engine.active.flatMap((id) => {
    const stack = world.engine.stacks[id];
    const facts = world.settings[id]?.scenario?.world;
    if (stack === undefined) return [];
    const isDeleted = stack.operation?.kind === 'DELETE';
    if (listsAllInstances(facts) && !isDeleted) {
      assumeNoInstances(createEcsContext(world, toEnvironmentKey(stack.place)));
    }
    // Standalone tasks can start after a deployment, so they also affect deletion.
    const kinds = isDeleted
      ? (['running_tasks'] as const)
      : (['instances', 'running_tasks'] as const);
    return kinds.flatMap((kind) =>
      filterObjects(facts?.[kind])
        .map((entry, index) => {
          // A partial list describes clusters that all stacks share.
          const isShared = kind === 'instances' && !listsAllInstances(facts);
          const owner = isShared ? `${toEnvironmentKey(stack.place)} ${entry['cluster']}` : id;
          return { kind, stack, entry, key: `${owner} ${kind} ${index}` };
        })
        .filter(({ key }) => world.given[key] !== true),
    );
  });
}

/** Returns whether the entry was applied. */
function register(world: World, { stack, entry, key }: ClusterEntry): boolean {
  if (world.given[key] === true) return true;
  const { cluster, group: givenGroup, registers } = entry;
  const group =
    givenGroup === undefined ? undefined : resolveName(world, stack, String(givenGroup));
  if (group === undefined && givenGroup !== undefined) return false;
  const joined = registers ?? (group && findJoinedCluster(world, stack, group)) ?? cluster;
  const name = resolveName(world, stack, String(joined));
  if (name === undefined) return false;
  world.given[key] = true;
  const context = createEcsContext(world, toEnvironmentKey(stack.place));
  registerInstances(context, extractName(name), buildInstances(entry, group, stack.place.region));
  return true;
}

/** Reads the cluster from the group's user data. */
function findJoinedCluster(world: World, stack: Stack, group: string): string | undefined {
  const { other } = ensureEnvironment(world, toEnvironmentKey(stack.place));
  const registration = resolveGroupRegistration(other, group, getFleetFacts(world, group));
  return registration?.type === 'joins' ? registration.cluster : undefined;
}

/** Runs standalone tasks. Drops those without capacity and records rejected requests. */
function runTasks(world: World, { stack, entry, key }: ClusterEntry): boolean {
  const { cluster: onCluster, task_definition: runs, count = 1, started_by: startedBy } = entry;
  const cluster = resolveName(world, stack, String(onCluster));
  const taskDefinition = resolveName(world, stack, String(runs));
  if (cluster === undefined || taskDefinition === undefined) return false;
  world.given[key] = true;
  const { api } = createEcs(createEcsContext(world, toEnvironmentKey(stack.place)));
  try {
    const request = {
      cluster,
      taskDefinition,
      ...toLaunchOptions(api.describeTaskDefinition({ taskDefinition })),
      ...(startedBy === undefined ? {} : { startedBy }),
    };
    for (let remaining = Number(count); remaining > 0; remaining -= RUN_TASK_COUNT_MAX) {
      api.runTask({ ...request, count: Math.min(remaining, RUN_TASK_COUNT_MAX) });
    }
  } catch (error) {
    if (!(error instanceof EcsException)) throw error;
    const text = `The scenario's ${String(runs)} tasks do not run in cluster ${String(onCluster)}: ${error.message}`;
    recordAssumptions(world, [text]);
  }
  return true;
}

function toLaunchOptions({ taskDefinition }: JsonObject): JsonObject {
  const { requiresCompatibilities: needs, networkMode } = isObject(taskDefinition)
    ? taskDefinition
    : {};
  const network = { awsvpcConfiguration: { subnets: [UNKNOWN_SUBNET] } };
  return {
    ...(Array.isArray(needs) && needs.includes('FARGATE') ? { launchType: 'FARGATE' } : {}),
    ...(networkMode === 'awsvpc' ? { networkConfiguration: network } : {}),
  };
}

/**
 * Resolves a logical ID once its resource exists; anything else is a name. While that is undecided,
 * an existing cluster with the name matches, because services may be waiting for its instances.
 */
function resolveName(world: World, stack: Stack, reference: string): string | undefined {
  const match = matchScenarioName(world.engine, stack, reference);
  if (match.type === 'name') return reference;
  if (match.type === 'undecided') {
    const { clusters } = ensureEnvironment(world, toEnvironmentKey(stack.place)).ecs;
    return Object.values(clusters).some(({ name }) => name === extractName(reference))
      ? reference
      : undefined;
  }
  const { resource } = match;
  const exists = /^(CREATE|UPDATE|IMPORT)_COMPLETE$/.test(resource?.status ?? '');
  return exists ? (resource?.physicalId ?? undefined) : undefined;
}

function buildInstances(
  entry: JsonObject,
  group: string | undefined,
  region: string,
): readonly InstanceSpec[] {
  const { count = 1, cpu, memory, volume_plugins: plugins, attributes } = entry;
  const buildInstance = (zone: string): InstanceSpec => ({
    cpuUnits: typeof cpu === 'number' ? cpu : CPU_UNITS,
    memoryMebibytes: typeof memory === 'number' ? memory : MEMORY_MEBIBYTES,
    attributes: { 'ecs.availability-zone': `${region}${zone}`, ...toStringMap(attributes) },
    ...(group === undefined ? {} : { group }),
    ...(Array.isArray(plugins) ? { volumePlugins: plugins.map(String) } : {}),
  });
  return Array.from({ length: Number(count) }, (_, index) =>
    buildInstance(ZONES[index % 3] ?? 'a'),
  );
}
