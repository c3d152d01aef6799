import { type JsonObject, pickMembers } from '../../../base/common/index.ts';
import { type Aws, readAll, unlessNotFound } from '../../../base/sdk/index.ts';
import { addMissing, addResource, type Facts, isDescribed, isOwned } from './facts.ts';
import { isLocal } from './named-resources.ts';
import { listUnnamedIds, referToNetwork } from './network.ts';
import { ABSENT, type Reader, refer } from './reader.ts';
import { listResources } from './references.ts';

// Converts the descriptions of Elastic Load Balancing to the properties of CloudFormation resources.
// Actions are omitted, because they can hold the secret of an identity provider.

const SERVICE = 'elasticloadbalancing';

const KINDS = {
  LoadBalancer: { missing: 'load_balancers', arn: ':loadbalancer/' },
  Listener: { missing: 'listeners', arn: ':listener/' },
  ListenerRule: { missing: 'listener_rules', arn: ':listener-rule/' },
  TargetGroup: { missing: 'target_groups', arn: ':targetgroup/' },
} as const;

type Kind = keyof typeof KINDS;

function findArns(kind: Kind): (facts: Facts) => readonly string[] {
  return ({ templates }) =>
    [...templates.references.balancing].filter((arn) => arn.includes(KINDS[kind].arn));
}

/** Records a resource outside the deployed stacks, or its absence. */
async function readResource<Found>(
  facts: Facts,
  kind: Kind,
  arn: string,
  describe: () => Promise<Found | undefined>,
  toModel: (found: Found) => JsonObject,
): Promise<Found | typeof ABSENT | undefined> {
  const [type, { missing }] = [`AWS::ElasticLoadBalancingV2::${kind}`, KINDS[kind]];
  if (!isLocal(facts, arn) || isOwned(facts, type, arn) || isDescribed(facts, missing, arn, type))
    return undefined;
  const reply = await unlessNotFound(
    /NotFound/,
    describe().then((found) => ({ found })),
  );
  if (reply === undefined) {
    addMissing(facts, missing, arn);
    return ABSENT;
  }
  if (reply.found !== undefined) addResource(facts, type, arn, toModel(reply.found));
  return reply.found;
}

export const balancerReader: Reader<string, readonly string[]> = {
  actions: ['elasticloadbalancing:DescribeLoadBalancers'],
  describe: (arn) => `load balancer ${arn}`,
  find: findArns('LoadBalancer'),
  async read(facts, arn) {
    const describe = async () => {
      const input = { LoadBalancerArns: [arn] };
      const all = await readAll(facts.reader, SERVICE, 'DescribeLoadBalancers', input);
      return all.LoadBalancers?.find(({ LoadBalancerArn }) => LoadBalancerArn === arn);
    };
    const found = await readResource(facts, 'LoadBalancer', arn, describe, (balancer) => ({
      ...pickMembers(balancer, ['Type', 'Scheme', 'IpAddressType', 'SecurityGroups', 'VpcId']),
      Subnets: listSubnets(balancer),
    }));
    if (found === undefined || found === ABSENT) return found;
    return listUnnamedIds(facts, [...listSubnets(found), ...(found.SecurityGroups ?? [])]);
  },
  follows: referToNetwork,
};

function listSubnets({ AvailabilityZones = [] }: Aws.LoadBalancer): string[] {
  return AvailabilityZones.flatMap(({ SubnetId }) => SubnetId ?? []).sort();
}

export const listenerReader: Reader<string, Aws.Listener> = {
  actions: ['elasticloadbalancing:DescribeListeners'],
  describe: (arn) => `listener ${arn}`,
  find: findArns('Listener'),
  read(facts, arn) {
    const describe = async () => {
      const all = await readAll(facts.reader, SERVICE, 'DescribeListeners', {
        ListenerArns: [arn],
      });
      return all.Listeners?.find(({ ListenerArn }) => ListenerArn === arn);
    };
    return readResource(facts, 'Listener', arn, describe, (listener) =>
      pickMembers(listener, ['LoadBalancerArn', 'Port', 'Protocol']),
    );
  },
  follows: ({ LoadBalancerArn: arn }) => (arn === undefined ? [] : [refer(balancerReader, arn)]),
};

export const listenerRuleReader: Reader<string, Aws.Rule> = {
  actions: ['elasticloadbalancing:DescribeRules'],
  describe: (arn) => `listener rule ${arn}`,
  find: findArns('ListenerRule'),
  read(facts, arn) {
    const describe = async () => {
      const all = await readAll(facts.reader, SERVICE, 'DescribeRules', { RuleArns: [arn] });
      return all.Rules?.find(({ RuleArn }) => RuleArn === arn);
    };
    return readResource(facts, 'ListenerRule', arn, describe, () => ({
      ListenerArn: toListenerArn(arn),
    }));
  },
  follows: (_rule, arn) => [refer(listenerReader, toListenerArn(arn))],
};

function toListenerArn(rule: string): string {
  return rule.replace(/:listener-rule\/(.+)\/[^/]+$/, ':listener/$1');
}

const TARGET_GROUP_PROPERTIES = [
  'HealthCheckIntervalSeconds',
  'HealthCheckPath',
  'HealthCheckPort',
  'HealthCheckProtocol',
  'HealthCheckTimeoutSeconds',
  'HealthyThresholdCount',
  'Matcher',
  'Port',
  'Protocol',
  'ProtocolVersion',
  'TargetType',
  'UnhealthyThresholdCount',
  'VpcId',
] as const;

export const targetGroupReader: Reader<string, Aws.TargetGroup> = {
  actions: ['elasticloadbalancing:DescribeTargetGroups'],
  describe: (arn) => `target group ${arn}`,
  find: findArns('TargetGroup'),
  read(facts, arn) {
    const describe = async () => {
      const input = { TargetGroupArns: [arn] };
      const all = await readAll(facts.reader, SERVICE, 'DescribeTargetGroups', input);
      return all.TargetGroups?.find(({ TargetGroupArn }) => TargetGroupArn === arn);
    };
    return readResource(facts, 'TargetGroup', arn, describe, (group) => {
      const { LoadBalancerArns = [] } = group;
      const isKnown = LoadBalancerArns.length > 0 || !mayBeAttachedLater(facts, arn);
      return {
        ...pickMembers(group, TARGET_GROUP_PROPERTIES),
        ...(isKnown && { LoadBalancerArns }),
      };
    });
  },
  follows: ({ LoadBalancerArns = [] }) => LoadBalancerArns.map((arn) => refer(balancerReader, arn)),
};

/**
 * Another stack or a custom resource can attach the group before a service needs it. A blue/green
 * deployment detaches the group of a deployed service, and the next one attaches it again.
 */
function mayBeAttachedLater({ templates: { base, head } }: Facts, arn: string): boolean {
  const others = listResources(head).filter(({ type }) => !type.startsWith('AWS::ECS::'));
  return [...listResources(base), ...others].some(({ properties }) =>
    JSON.stringify(properties).includes(arn),
  );
}
