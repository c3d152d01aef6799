import { getShiftedWeights, listRecordSets } from '../../../aws/ecs/index.ts';
import { type LoadBalancerRouting, listLoadBalancerRouting } from '../../../aws/elbv2/index.ts';
import { listKnownStrings, type ResourceStore } from '../../../aws/resources/index.ts';
import {
  type EnvironmentKey,
  getMember,
  type JsonObject,
  type ServiceArn,
  type TaskId,
} from '../../../base/common/index.ts';
import {
  type ContainerTask,
  getsRequests,
  type TaskInterface,
  toBackingKey,
} from '../../containers/index.ts';
import {
  type ContainerSettings,
  getAccount,
  getContainerSettings,
  isStackStopped,
} from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { splitExpressRouting } from './express.ts';

/** What the proxy of one load balancer should be doing now. */
export interface ProxyPlan
  extends LoadBalancerRouting,
    Pick<ContainerSettings, 'publish' | 'images'> {
  readonly key: string;
  /** What the proxy stands for, if not a load balancer. */
  readonly noun?: string;
  readonly env: EnvironmentKey;
  readonly stackId?: string | undefined;
  /** Identifies the load balancer even after its stack is created again. */
  readonly seed: string;
  /** The DNS name and the records that point to it, in lowercase. */
  readonly hostnames: readonly string[];
  /** The names of `publicUrls` that lead to it from tasks too. */
  readonly aliases?: readonly string[];
  readonly healthy: readonly PlannedTarget[];
  /** Set if its stack is stopped, and no other stack has targets. It keeps its ports. */
  readonly isPaused?: boolean;
  /** For a service's own proxy: stand-ins for listeners outside the stacks, which are not published. */
  readonly innerListeners?: LoadBalancerRouting['listeners'];
  /** For a service's own proxy: the ARNs of its Cloud Map services. */
  readonly registries?: readonly string[];
}

interface PlannedTarget {
  readonly group: string;
  readonly at: TaskInterface;
  readonly port: number;
}

/** Plans a proxy for every load balancer with a listener that belongs to a stack. */
export function planProxies(context: BackingContext): readonly ProxyPlan[] {
  const { world, home, values } = context;
  const reveal = (model: JsonObject, arn: string) =>
    JSON.parse(JSON.stringify(model), (_, value: unknown) => {
      // Only the Region and account of the ARN matter.
      const revealed = typeof value === 'string' && values.reveal(arn as ServiceArn, value);
      return typeof revealed === 'string' ? revealed : value;
    }) as JsonObject;
  return (Object.keys(world.docker) as EnvironmentKey[]).flatMap((env) => {
    const { other: store, ecs } = getAccount(world, env);
    const routings = listLoadBalancerRouting(store, reveal);
    return routings
      .flatMap((routing) => splitExpressRouting(routing, ecs))
      .flatMap((routing) => {
        const owner = findOwner(context, routing);
        if (owner === undefined) return [];
        const { listeners, groups } = shiftTraffic(routing, getShiftedWeights(ecs));
        const { publish, images } = getContainerSettings(world, owner.stack);
        const { healthy, omitted } = listHealthyTargets(context, env, Object.keys(groups));
        return {
          ...routing,
          publish,
          images,
          key: toBackingKey('load-balancer', `${env} ${routing.id}`),
          env,
          stackId: owner.stack.stackId,
          seed: `${home.folder} ${owner.stack.stackName} ${owner.logicalId}`,
          hostnames: listHostnames(store, routing.dnsName),
          listeners,
          groups,
          healthy,
          isPaused: isStackStopped(world, owner.stack) && healthy.length === 0,
          omitted: [...routing.omitted, ...omitted],
        };
      });
  });
}

/** The template may name only one target group of a pair. The other uses the same protocol. */
function shiftTraffic(
  routing: LoadBalancerRouting,
  weights: ReturnType<typeof getShiftedWeights>,
): Pick<LoadBalancerRouting, 'listeners' | 'groups'> {
  const groups = { ...routing.groups };
  const listeners = routing.listeners.map((listener) => ({
    ...listener,
    rules: listener.rules.map((rule) => {
      const pair = weights.get(rule.id);
      const [connection] = pair?.flatMap(({ group }) => groups[group] ?? []) ?? [];
      if (pair === undefined || connection === undefined) return rule;
      for (const { group } of pair) groups[group] ??= connection;
      return { ...rule, action: { type: 'forward' as const, groups: pair } };
    }),
  }));
  return { listeners, groups };
}

/** Prefers the load balancer's stack. A load balancer that outlived its stack has no owner. */
function findOwner({ world }: BackingContext, { id, listeners }: LoadBalancerRouting) {
  const resources = Object.values(world.engine.stacks)
    .filter(({ deletedAtMs }) => deletedAtMs === null)
    .flatMap((stack) => Object.values(stack.resources).map((item) => ({ stack, ...item })));
  const ids = [id, ...listeners.map(({ rules }) => rules.at(-1)?.id)];
  return ids.flatMap((own) => resources.filter(({ physicalId }) => physicalId === own))[0];
}

function listHealthyTargets(
  context: BackingContext,
  env: EnvironmentKey,
  groups: readonly string[],
): Pick<ProxyPlan, 'healthy' | 'omitted'> {
  const { targets } = getAccount(context.world, env).balancing;
  const omitted = new Set<string>();
  const healthy = groups.flatMap((group) =>
    Object.entries(targets[group] ?? {}).flatMap(([id, target]) => {
      const task = context.world.docker[env]?.tasks[id as TaskId];
      if (task === undefined || !getsRequests(task, group, target)) return [];
      const at = findInterface(task, target.container);
      if (at === undefined) omitted.add('targets in host network mode');
      return at === undefined ? [] : { group, at, port: target.port };
    }),
  );
  return { healthy: omitEarlierVersions(context, env, healthy), omitted: [...omitted] };
}

/** With `prefersNewTasks`, omits the old tasks of a service whose new version serves in the same group. */
export function omitEarlierVersions(
  { world, prefersNewTasks }: Pick<BackingContext, 'world' | 'prefersNewTasks'>,
  env: EnvironmentKey,
  targets: readonly PlannedTarget[],
  serves: (task: TaskId) => boolean = () => true,
): readonly PlannedTarget[] {
  if (!prefersNewTasks) return targets;
  const { tasks, services } = getAccount(world, env).ecs;
  const getService = ({ at }: PlannedTarget) => tasks[at.task]?.service;
  const isNew = (target: PlannedTarget): boolean => {
    const service = getService(target);
    return !service || tasks[target.at.task]?.deployment === services[service]?.deployments[0]?.id;
  };
  const isReplaced = (old: PlannedTarget): boolean =>
    targets.some(
      (one) =>
        one.group === old.group &&
        getService(one) === getService(old) &&
        isNew(one) &&
        serves(one.at.task),
    );
  return targets.filter((one) => isNew(one) || !isReplaced(one));
}

/** Returns undefined if the task has no address in the shared network. */
export function findInterface(
  { spec: { task, networkMode } }: ContainerTask,
  container: string,
): TaskInterface | undefined {
  if (networkMode === 'awsvpc') return { task };
  return networkMode === 'bridge' ? { task, container } : undefined;
}

function listHostnames(store: ResourceStore, dnsName: string | undefined): readonly string[] {
  if (dnsName === undefined) return [];
  const normalize = (name: string) => name.toLowerCase().replace(/^dualstack\.|\.$/g, '');
  const records = listRecordSets(store).filter(({ AliasTarget, ResourceRecords }) =>
    listKnownStrings(ResourceRecords ?? [getMember(AliasTarget, 'DNSName') ?? null]).some(
      (target) => normalize(target) === normalize(dnsName),
    ),
  );
  const names = [dnsName, ...listKnownStrings(records.map(({ Name }) => Name ?? null))];
  return [...new Set(names.map(normalize))].filter((name) => /^[\w.-]+$/.test(name));
}
