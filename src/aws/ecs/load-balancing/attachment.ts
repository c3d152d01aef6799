import {
  asText,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from '../../../base/common/index.ts';
import { findListenerRoute, getTargetGroupAttachment } from '../../elbv2/index.ts';
import { listResourcesOfType, wasDeleted } from '../../resources/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { invalidParameter, throwIfInvalid } from '../exception.ts';
import { ecsFailures } from '../failures.ts';
import { type ListenerRouteLookup, validateTrafficRoutes } from '../requests/listener-rules.ts';
import { errorIf } from '../requests/request-error.ts';
import { getMember, list } from '../requests/request-values.ts';

/**
 * Requires a listener or rule that forwards to each target group (ECS rule 1.33). A target group
 * outside the template is assumed to have one (decisions.md#assumptions). Also validates the
 * listener rules that ECS uses to shift traffic.
 *
 * @param before - the service's current load balancers; unchanged ones are not validated again
 */
export function assertLoadBalancersAttached(
  context: EcsContext,
  request: JsonObject,
  before?: JsonValue,
): void {
  const { loadBalancers } = request;
  if (before !== undefined && jsonEquals(loadBalancers, before)) return;
  assertClassicNames(context, request);
  const { other } = context.account;
  const deleted = getTargetGroupArns(request).find((group) =>
    wasDeleted(other, 'AWS::ElasticLoadBalancingV2::TargetGroup', (id) => id === group),
  );
  if (deleted !== undefined) {
    throw invalidParameter(ecsFailures.targetGroupNotFound.create({ targetGroup: deleted }));
  }
  assertRoutesExist(context, request);
  const arn = findUnattachedTargetGroup(context, request);
  if (arn !== undefined) {
    throw invalidParameter(ecsFailures.targetGroupUnattached.create({ targetGroup: arn }));
  }
  throwIfInvalid(
    validateTrafficRoutes(request, (route) => findListenerRoute(other, asText(route) ?? '')),
  );
  for (const group of getTargetGroupArns(request)) {
    if (getTargetGroupAttachment(other, group) !== 'outside') continue;
    const name = group.split('/').at(-2) ?? group;
    recordEcsAssumption(
      context,
      `Target group ${name} has a load balancer (defined outside the template)`,
      'network',
    );
  }
}

/** A deployment that starts finds the weights that an earlier one, or a person, has left in the rule. */
export function assertTrafficSettled({ account }: EcsContext, request: JsonObject): void {
  const findRoute: ListenerRouteLookup = (route) => {
    const weights = getOwnMember(account.splitRules, asText(route) ?? '');
    if (!isObject(weights)) return undefined;
    const shares = Object.entries(weights).map(([group, one]) => ({ group, weight: Number(one) }));
    return { kind: 'rule', shares, onlyForwards: false };
  };
  const hint =
    'The listener rule in the account is split, so ECS rolls back every deployment. Before you deploy, give all the weight to the target group whose targets are healthy. "explain --service <cluster>/<service> --from-aws" prints the command.';
  throwIfInvalid(validateTrafficRoutes(request, findRoute).map((error) => ({ ...error, hint })));
}

/** The message is that of Elastic Load Balancing. The wording of ECS has not been observed. */
function assertRoutesExist({ account }: EcsContext, { loadBalancers }: JsonObject): void {
  const errors = list(loadBalancers).flatMap(({ advancedConfiguration }, index) =>
    ['productionListenerRule', 'testListenerRule'].flatMap((name) => {
      const arn = asText(getMember(advancedConfiguration, name)) ?? '';
      const isRule = arn.includes(':listener-rule/');
      const type = `AWS::ElasticLoadBalancingV2::Listener${isRule ? 'Rule' : ''}`;
      return errorIf(
        wasDeleted(account.other, type, (id) => id === arn),
        `One or more ${isRule ? 'rules' : 'listeners'} not found`,
        ['loadBalancers', index, 'advancedConfiguration', name],
        `${arn} does not exist. Specify one that exists in this account and Region.`,
      );
    }),
  );
  throwIfInvalid(errors);
}

/**
 * Only Classic Load Balancers are referenced by name; other types need a target group (ECS rule
 * 1.126).
 */
function assertClassicNames({ account }: EcsContext, { loadBalancers }: JsonObject): void {
  const v2LoadBalancers = listResourcesOfType(
    account.other,
    'AWS::ElasticLoadBalancingV2::LoadBalancer',
  );
  for (const { loadBalancerName: name } of list(loadBalancers)) {
    if (name === undefined || !v2LoadBalancers.some(([arn]) => getLoadBalancerName(arn) === name))
      continue;
    throw invalidParameter(ecsFailures.loadBalancerNotFound.create({ name: String(name) }));
  }
}

/** Extracts `shop` from `…:loadbalancer/app/shop/50dc6c495c0c9188`. */
function getLoadBalancerName(arn: string): string | undefined {
  return arn.split('/').at(-2);
}

export function findUnattachedTargetGroup(
  { account: { other } }: Pick<EcsContext, 'account'>,
  request: JsonObject,
): string | undefined {
  return getTargetGroupArns(request).find(
    (group) => getTargetGroupAttachment(other, group) === 'none',
  );
}

/** Whether a target group is unattached while a stack's load balancer has no listener. */
export function awaitsFirstListener(context: EcsContext, request: JsonObject): boolean {
  if (findUnattachedTargetGroup(context, request) === undefined) return false;
  const listOfType = (name: string) =>
    listResourcesOfType(context.account.other, `AWS::ElasticLoadBalancingV2::${name}`);
  const served = new Set(listOfType('Listener').map(([, model]) => model['LoadBalancerArn']));
  return listOfType('LoadBalancer').some(
    ([arn, { LoadBalancerArn }]) => LoadBalancerArn !== undefined && !served.has(arn),
  );
}

function getTargetGroupArns({ loadBalancers }: JsonObject): readonly string[] {
  return list(loadBalancers).flatMap(({ targetGroupArn }) => asText(targetGroupArn) ?? []);
}
