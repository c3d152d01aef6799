import {
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
  toStrings,
} from '../../base/common/index.ts';
import {
  findResource,
  getStoreRevision,
  listResourcesOfType,
  type ResourceStore,
} from '../resources/index.ts';

export const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';
export const LOAD_BALANCER = 'AWS::ElasticLoadBalancingV2::LoadBalancer';
export const LISTENER = 'AWS::ElasticLoadBalancingV2::Listener';
export const RULE = 'AWS::ElasticLoadBalancingV2::ListenerRule';

/** Load balancer ARNs by the ARN of a target group that they forward to. */
interface ForwardingIndex {
  readonly [targetGroup: string]: readonly string[];
}

const cache = new WeakMap<
  ResourceStore,
  { readonly changes: number; readonly index: ForwardingIndex }
>();

export function getForwardingIndex(store: ResourceStore): ForwardingIndex {
  const changes = getStoreRevision(store);
  const cached = cache.get(store);
  if (cached?.changes === changes) return cached.index;
  const index = buildIndex(store);
  cache.set(store, { changes, index });
  return index;
}

function buildIndex(store: ResourceStore): ForwardingIndex {
  const found: { [targetGroup: string]: string[] } = {};
  const addActions = (actions: JsonValue | undefined, loadBalancer: string) => {
    for (const group of listForwardTargets(actions)) {
      const loadBalancers = found[group] ?? [];
      found[group] = loadBalancers;
      if (!loadBalancers.includes(loadBalancer)) loadBalancers.push(loadBalancer);
    }
  };
  for (const [arn, model] of listResourcesOfType(store, LISTENER)) {
    addActions(model['DefaultActions'], getLoadBalancerArn(store, arn));
  }
  for (const [arn, model] of listResourcesOfType(store, RULE)) {
    addActions(model['Actions'], getLoadBalancerArn(store, String(model['ListenerArn'] ?? arn)));
  }
  return found;
}

/**
 * Whether a listener or rule forwards to a target group. A group `outside` the stacks is assumed to
 * have a load balancer (decisions.md#assumptions).
 */
export function getTargetGroupAttachment(
  store: ResourceStore,
  targetGroup: string,
): 'forwarded' | 'none' | 'outside' {
  if (getForwardingIndex(store)[targetGroup] !== undefined) return 'forwarded';
  const model = findResource(store, TARGET_GROUP, targetGroup);
  if (model === undefined || model['LoadBalancerArns'] === null) return 'outside';
  return listDescribedBalancers(store, targetGroup).length > 0 ? 'forwarded' : 'none';
}

/** Lists the load balancers that a scenario gives a group. Only a stack's group has an ARN attribute. */
export function listDescribedBalancers(store: ResourceStore, group: string): readonly string[] {
  const { TargetGroupArn, LoadBalancerArns } = findResource(store, TARGET_GROUP, group) ?? {};
  return TargetGroupArn === undefined ? toStrings(LoadBalancerArns) : [];
}

/**
 * Finds a target group in `actions` that already belongs to another load balancer.
 * Source: Elastic Load Balancing API, error TargetGroupAssociationLimit.
 */
export function findConflictingTargetGroup(
  store: ResourceStore,
  loadBalancer: string,
  actions: JsonValue | undefined,
): string | undefined {
  const isInStack = (arn: string) => findResource(store, LOAD_BALANCER, arn) !== undefined;
  if (!isInStack(loadBalancer)) return undefined;
  const forwards = getForwardingIndex(store);
  return listForwardTargets(actions).find((group) =>
    forwards[group]?.some((other) => other !== loadBalancer && isInStack(other)),
  );
}

/** The target group settings that ECS validates. */
export interface TargetGroupSummary {
  readonly type: JsonValue;
  readonly healthCheckPort: JsonValue;
}

export function summarizeTargetGroup(model: JsonObject): TargetGroupSummary {
  return {
    type: model['TargetType'] ?? 'instance',
    healthCheckPort: model['HealthCheckPort'] ?? 'traffic-port',
  };
}

/** Returns undefined for a target group outside the stacks. */
export function findTargetGroupSummary(
  store: ResourceStore,
  targetGroup: string,
): TargetGroupSummary | undefined {
  const model = findResource(store, TARGET_GROUP, targetGroup);
  return model && summarizeTargetGroup(model);
}

/** Falls back to the load balancer name and ID embedded in a listener or rule ARN. */
export function getLoadBalancerArn(store: ResourceStore, listener: string): string {
  const arn = findResource(store, LISTENER, listener)?.['LoadBalancerArn'];
  if (typeof arn === 'string') return arn;
  return listener.replace(/:listener(?:-rule)?\/(\w+\/[^/]+\/[^/]+).*$/, ':loadbalancer/$1');
}

/** A target group with weight 0 still counts as in use. */
export function listForwardTargets(actions: JsonValue | undefined): readonly string[] {
  const all = filterObjects(actions);
  return all.flatMap(({ TargetGroupArn, ForwardConfig }: JsonObject) => {
    const groups = getMember(ForwardConfig, 'TargetGroups');
    const weighted = filterObjects(groups);
    const arns = [TargetGroupArn, ...weighted.map((group) => group['TargetGroupArn'])];
    return arns.filter((arn) => typeof arn === 'string');
  });
}
