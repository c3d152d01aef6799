import {
  computeDigest,
  filterObjects,
  formatArn,
  getUrlSuffix,
  type JsonObject,
  type JsonValue,
  type ServiceArn,
} from '../../../base/common/index.ts';
import { findResource, putResource, removeResource } from '../../resources/index.ts';
import type { EcsContext } from '../context.ts';
import type { ExpressGateway, ServiceState } from '../model.ts';
import { getExpressNames } from './names.ts';
import { assertTwoZones, type ExpressNetwork } from './network.ts';

const LOAD_BALANCER = 'AWS::ElasticLoadBalancingV2::LoadBalancer';
const LISTENER = 'AWS::ElasticLoadBalancingV2::Listener';
const RULE = 'AWS::ElasticLoadBalancingV2::ListenerRule';
const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';
const SECURITY_GROUP = 'AWS::EC2::SecurityGroup';
const MAX_SERVICES_PER_LOAD_BALANCER = 25;

function listGatewaysInUse({ state }: EcsContext): readonly ExpressGateway[] {
  return Object.values(state.services).flatMap(({ status, express }) =>
    status === 'ACTIVE' && express ? express.gateway : [],
  );
}

/** Creates the load balancer, unless one can be shared, and the service's route through it. */
export function createGateway(
  context: EcsContext,
  arn: ServiceArn,
  network: ExpressNetwork,
): ExpressGateway {
  const { other: store } = context.account;
  const { subnets, vpc, isPublic } = network;
  const scope = `${isPublic} ${vpc ?? subnets.toSorted()}`;
  const peers = listGatewaysInUse(context).filter((gateway) => gateway.scope === scope);
  const listUsers = (id: string) => peers.filter(({ loadBalancer }) => loadBalancer === id);
  const shared =
    peers.find((peer) => listUsers(peer.loadBalancer).length < MAX_SERVICES_PER_LOAD_BALANCER) ??
    createLoadBalancer(context, arn, network);
  const { targetGroups, securityGroup, endpoint, digest } = getExpressNames(arn);
  const rule = `${shared.listener.replace(':listener/', ':listener-rule/')}/${digest.slice(0, 16)}`;
  const priority = Math.max(0, ...listUsers(shared.loadBalancer).map((peer) => peer.priority)) + 1;
  const inVpc = vpc === undefined ? {} : { VpcId: vpc };
  putResource(store, SECURITY_GROUP, securityGroup, { GroupId: securityGroup, ...inVpc });
  for (const group of targetGroups) {
    putResource(store, TARGET_GROUP, group, {
      TargetGroupArn: group,
      TargetGroupName: group.split('/')[1] ?? '',
      TargetType: 'ip',
      Protocol: 'HTTP',
      ...inVpc,
    });
  }
  const weights = targetGroups.map((TargetGroupArn, at) => ({ TargetGroupArn, Weight: 1 - at }));
  putResource(store, RULE, rule, {
    RuleArn: rule,
    ListenerArn: shared.listener,
    Priority: priority,
    Conditions: [{ Field: 'host-header', Values: [endpoint] }],
    Actions: [{ Type: 'forward', ForwardConfig: { TargetGroups: weights } }],
  });
  return { ...shared, scope, isPublic, rule, priority };
}

function createLoadBalancer(context: EcsContext, service: ServiceArn, network: ExpressNetwork) {
  assertTwoZones(context, network);
  const { env, account, nowMs } = context;
  const { subnets, vpc, isPublic } = network;
  const digest = computeDigest('sha256', `${service} ${nowMs}`);
  const name = `ecs-express-gateway-alb-${digest.slice(0, 8)}`;
  const id = `app/${name}/${digest.slice(8, 24)}`;
  const loadBalancer = formatArn('elasticloadbalancing', env, `loadbalancer/${id}`);
  const listener = formatArn('elasticloadbalancing', env, `listener/${id}/${digest.slice(24, 40)}`);
  const securityGroup = `sg-0${digest.slice(40, 56)}`;
  putResource(account.other, SECURITY_GROUP, securityGroup, {
    GroupId: securityGroup,
    ...(vpc !== undefined && { VpcId: vpc }),
    SecurityGroupIngress: [{ IpProtocol: 'tcp', FromPort: 443, ToPort: 443, CidrIp: '0.0.0.0/0' }],
  });
  putResource(account.other, LOAD_BALANCER, loadBalancer, {
    LoadBalancerArn: loadBalancer,
    LoadBalancerName: name,
    DNSName: `${isPublic ? '' : 'internal-'}${name}.${env.region}.elb.${getUrlSuffix(env.region)}`,
    Type: 'application',
    Scheme: isPublic ? 'internet-facing' : 'internal',
    Subnets: [...subnets],
    SecurityGroups: [securityGroup],
  });
  putResource(account.other, LISTENER, listener, {
    ListenerArn: listener,
    LoadBalancerArn: loadBalancer,
    Protocol: 'HTTPS',
    Port: 443,
    DefaultActions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '404' } }],
  });
  return { loadBalancer, listener, securityGroup };
}

/** Sets the check of the newest deployment's target group. The other one keeps serving as it is. */
export function configureTargets(
  { account: { other: store } }: EcsContext,
  { arn, deployments: [deployment] }: ServiceState,
  gateway: ExpressGateway,
  { port, path }: { readonly port: number; readonly path: JsonValue },
): void {
  const { targetGroups, securityGroup } = getExpressNames(arn);
  const update = (type: string, id: string, change: (model: JsonObject) => JsonObject) => {
    const model = findResource(store, type, id) ?? {};
    putResource(store, type, id, { ...model, ...change(model) });
  };
  const group = targetGroups[deployment?.lifecycle?.alternate ? 1 : 0];
  update(TARGET_GROUP, group, () => ({ Port: port, HealthCheckPath: path }));
  const source = { IpProtocol: 'tcp', SourceSecurityGroupId: gateway.securityGroup };
  update(SECURITY_GROUP, securityGroup, ({ SecurityGroupIngress: rules }) => ({
    SecurityGroupIngress: [
      ...filterObjects(rules).filter(({ FromPort }) => FromPort !== port),
      { ...source, FromPort: port, ToPort: port },
    ],
  }));
}

/** Removes the service's route, and the load balancer if no active service uses it. */
export function deleteGateway(context: EcsContext, arn: ServiceArn, gateway: ExpressGateway): void {
  const { other: store } = context.account;
  const { targetGroups, securityGroup } = getExpressNames(arn);
  removeResource(store, RULE, gateway.rule);
  for (const group of targetGroups) removeResource(store, TARGET_GROUP, group);
  removeResource(store, SECURITY_GROUP, securityGroup);
  if (listGatewaysInUse(context).some((other) => other.listener === gateway.listener)) return;
  removeResource(store, LISTENER, gateway.listener);
  removeResource(store, LOAD_BALANCER, gateway.loadBalancer);
  removeResource(store, SECURITY_GROUP, gateway.securityGroup);
}
