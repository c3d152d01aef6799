import { asText, containsPlaceholder, parseCidrBlock } from '../../../base/common/index.ts';
import { isGatewayGroup, type PreconditionFailure } from '../../../base/events/index.ts';
import {
  checkConnection,
  checkExternalIngress,
  checkSecurityGroups,
  getNetworkTopology,
  listNetworkHops,
  type NetworkInterface,
  type Reachability,
} from '../../ec2/index.ts';
import {
  type CheckedPort,
  findLoadBalancerLocation,
  getTargetHealthCheck,
  isLatticeGroup,
  listForwardTargets,
  listGroupLoadBalancers,
} from '../../elbv2/index.ts';
import { findResource, listResourcesOfType } from '../../resources/index.ts';
import type { EcsContext } from '../context.ts';
import { recordEcsAssumption } from '../context.ts';
import { findContainerInstance } from '../instances/task-placement.ts';
import { stoppedReason } from '../messages.ts';
import type { ServiceState } from '../model.ts';
import { asStringList, getMember, list } from '../requests/request-values.ts';
import { findOwningService, getDeployment, getTaskDefinition } from '../state.ts';
import type { TaskDefinition } from '../task-definition.ts';
import { getTaskInterface } from '../task-start/index.ts';
import { listNamedPortTargets } from './named-port-targets.ts';
import { checkLoadBalancerZones, findDisabledZone } from './zones.ts';

/** The interface and port to which a load balancer sends health checks. */
interface CheckEndpoint {
  readonly interface: NetworkInterface | null; // Null if unknown.
  readonly port: number;
}

/** Whether any of the load balancers can reach the checked port on the task or its instance. */
export function canLoadBalancerReach(
  context: EcsContext,
  loadBalancers: readonly string[],
  { task: id, targetGroup, port, otherPort }: CheckedPort,
): boolean {
  if (isGatewayGroup(targetGroup)) return true; // A gateway adds its own ingress rule.
  const { state } = context;
  const task = state.tasks[id];
  const service = task && findOwningService(state, task);
  if (service === undefined || task?.deployment == null) return true;
  const { settings } = getDeployment(service, task.deployment).revision;
  const { subnet, instance } = task.placement;
  const target = resolveEndpoint(
    { taskInterface: getTaskInterface(settings['networkConfiguration'], subnet), port, otherPort },
    findContainerInstance(state, task.cluster, instance)?.agentSide?.interface ?? null,
    getTaskDefinition(state, task.taskDefinition),
  );
  const targetSubnet = target.interface?.subnet ?? '';
  return listSenders(targetGroup, loadBalancers).some(
    (loadBalancer) =>
      findDisabledZone(context.account.other, loadBalancer, targetSubnet) === undefined &&
      findRoute(context, { loadBalancer, group: targetGroup, target }).reaches,
  );
}

/** Stands for a load balancer that no stack created. */
const EXTERNAL_LOAD_BALANCER = '';

/**
 * Stands for VPC Lattice, which connects from the addresses of its managed prefix lists. The first
 * is in its user guide. The others only keep a rule for them from counting as a fault.
 */
const LATTICE = 'VPC Lattice';
const LATTICE_CIDR = '169.254.171.0/24';
const LATTICE_PEER = {
  name: LATTICE,
  addresses: [LATTICE_CIDR, '129.224.0.0/17', 'fd00:ec2:80::/64'].flatMap(
    (text) => parseCidrBlock(text) ?? [],
  ),
  securityGroups: [],
};

function listSenders(group: string, loadBalancers: readonly string[]): readonly string[] {
  if (isLatticeGroup(group)) return [LATTICE];
  return loadBalancers.length === 0 ? [EXTERNAL_LOAD_BALANCER] : loadBalancers;
}

/** Docker's dynamic host ports vary by system. `DYNAMIC_PORT` is in every commonly opened range. */
const DYNAMIC_PORTS = [32_768, 65_535] as const;
const DYNAMIC_PORT = 50_000;

interface EndpointQuery {
  readonly taskInterface: NetworkInterface | null;
  readonly port: number; // The container port.
  readonly otherPort: number | undefined;
}

function resolveEndpoint(
  { taskInterface, port, otherPort }: EndpointQuery,
  instanceInterface: NetworkInterface | null,
  { containerDefinitions, networkMode }: TaskDefinition,
): CheckEndpoint {
  if (taskInterface !== null || networkMode === 'awsvpc')
    return { interface: taskInterface, port: otherPort ?? port };
  if (otherPort !== undefined) return { interface: instanceInterface, port: otherPort };
  const mapping = containerDefinitions
    .flatMap(({ portMappings }) => portMappings)
    .find(({ containerPort }) => containerPort === port);
  const isMapped = mapping !== undefined && networkMode !== 'host';
  return { interface: instanceInterface, port: isMapped ? mapping.hostPort || DYNAMIC_PORT : port };
}

/** Reports load balancers that cannot reach the service's tasks, so that health checks time out. */
export function findUnreachableTargets(
  context: EcsContext,
  service: ServiceState,
  deployment = service.deployments[0],
): readonly PreconditionFailure[] {
  return listBalancedTargets(context, service, deployment).flatMap((checked) => {
    const { loadBalancer, group, taskSubnets } = checked;
    return [
      ...checkLoadBalancerZones(context.account.other, { loadBalancer, group }, taskSubnets),
      ...describeBlockedRoute(context, findRecordedRoute(context, checked), checked),
    ];
  });
}

/** Reports load balancers that reach the health check port of the tasks, but not their traffic port. */
export function findBlockedTraffic(
  context: EcsContext,
  service: ServiceState,
): readonly PreconditionFailure[] {
  return listBalancedTargets(context, service).flatMap(
    ({ loadBalancer, group, target, traffic }) => {
      if (
        traffic.port === target.port ||
        !findRoute(context, { loadBalancer, group, target }).reaches
      )
        return [];
      const model = findResource(
        context.account.other,
        'AWS::ElasticLoadBalancingV2::TargetGroup',
        group,
      );
      const protocol = String(model?.['Protocol']);
      if (!/^(HTTPS?|TCP|TLS)$/.test(protocol)) return [];
      const checked = { loadBalancer, group, target: traffic };
      // A Network Load Balancer can preserve the client's address, which a rule may allow instead.
      if (
        !protocol.startsWith('HTTP') &&
        findRoute(context, { ...checked, loadBalancer: EXTERNAL_LOAD_BALANCER }).reaches
      )
        return [];
      return describeBlockedRoute(context, findRoute(context, checked), checked);
    },
  );
}

interface BalancedTarget extends CheckedTarget {
  /** Where requests go. */
  readonly traffic: CheckEndpoint;
  readonly taskSubnets: readonly string[];
}

function listBalancedTargets(
  context: EcsContext,
  service: ServiceState,
  deployment = service.deployments[0],
): readonly BalancedTarget[] {
  const { state, account } = context;
  if (deployment === undefined) return [];
  const { settings, taskDefinition } = deployment.revision;
  const network = settings['networkConfiguration'];
  const subnets = asStringList(getMember(getMember(network, 'awsvpcConfiguration'), 'subnets'));
  const taskInterface = getTaskInterface(network, subnets[0] ?? null);
  const [instance] = state.instances[service.cluster] ?? [];
  const definition = getTaskDefinition(state, taskDefinition);
  const balanced = list(settings['loadBalancers']).map((entry) => ({
    group: asText(entry['targetGroupArn']) ?? asText(entry['loadBalancerName']) ?? '',
    port: Number(entry['containerPort']),
  }));
  const named = Object.entries(listNamedPortTargets(context, service, deployment.revision))
    .filter(([group]) => isLatticeGroup(group))
    .map(([group, { port }]) => ({ group, port }));
  return [...balanced, ...named].flatMap(({ group, port }) => {
    const { port: otherPort } = getTargetHealthCheck(account.other, group);
    const query = { taskInterface, port, otherPort };
    const host = instance?.agentSide?.interface ?? null;
    const target = resolveEndpoint(query, host, definition);
    const traffic = resolveEndpoint({ ...query, otherPort: undefined }, host, definition);
    const taskSubnets = taskInterface === null ? [target.interface?.subnet ?? []].flat() : subnets;
    return listSenders(group, listGroupLoadBalancers(account.other, group)).map((loadBalancer) => ({
      loadBalancer,
      group,
      target,
      traffic,
      taskSubnets,
    }));
  });
}

interface CheckedTarget {
  readonly loadBalancer: string;
  readonly group: string;
  readonly target: CheckEndpoint;
}

function describeBlockedRoute(
  { account }: EcsContext,
  route: Reachability,
  { loadBalancer, group, target: { port, interface: target } }: CheckedTarget,
): readonly PreconditionFailure[] {
  if (route.reaches || target === null) return [];
  const isKnown = port > 0;
  const { text: cause, resource, property, peerGroup } = route.blocker;
  const isDynamic = port === DYNAMIC_PORT;
  const [first, last] = isDynamic ? DYNAMIC_PORTS : ([port, port] as const);
  const fixed = isKnown ? `port ${port}` : 'their port';
  const ports = isDynamic ? `ports ${first} to ${last}` : fixed;
  const known = isKnown && !isDynamic && { port };
  const at = resource === null ? null : { ...resource, path: property === null ? [] : [property] };
  const reason = stoppedReason.failedTargetChecks(group);
  if (loadBalancer === LATTICE) {
    const title = `VPC Lattice cannot reach the tasks on ${ports}`;
    const hint = `In this security group, allow inbound traffic on ${ports} from the managed prefix list com.amazonaws.<region>.vpc-lattice. Health checks come from its addresses, not from the VPC.`;
    const lacks = { ports: [first, last] as const, from: null, cidr: LATTICE_CIDR };
    return [
      {
        kind: 'network',
        container: null,
        ...known,
        title,
        text: `${title}: ${cause}`,
        hint,
        reason,
        at,
        ...(isKnown && { lacks }),
      },
    ];
  }
  const from = findLoadBalancerLocation(account.other, loadBalancer);
  const groups = from?.securityGroups;
  const hops = listNetworkHops(getNetworkTopology(account.other, account.ec2), {
    from: from ?? null,
    to: { subnets: [target.subnet], securityGroups: target.securityGroups },
    port: isDynamic ? `${first} to ${last}` : isKnown ? port : 'traffic',
    blockers: [route.blocker],
  });
  const peer =
    groups === null
      ? "the VPC's CIDR block, because the load balancer has no security group"
      : "the load balancer's security group";
  const hint =
    property === 'SecurityGroupEgress'
      ? `Allow outbound traffic to the tasks on ${ports} in the load balancer's security group.`
      : `In this security group, allow inbound traffic on ${ports} from ${peer}.`;
  return [
    {
      kind: 'network',
      container: null,
      hint,
      reason,
      ...known,
      title: `The load balancer cannot reach the tasks on ${ports}`,
      text: `The load balancer ${loadBalancer === EXTERNAL_LOAD_BALANCER ? `for ${group}` : loadBalancer} cannot reach the tasks on ${ports}: ${cause.replace(`${DYNAMIC_PORT}`, `${first} to ${last}`)}`,
      at,
      networkPath: [
        {
          kind: 'load-balancer',
          names: loadBalancer === EXTERNAL_LOAD_BALANCER ? [] : [loadBalancer],
        },
        ...hops,
        { kind: 'task', names: [] },
      ],
      ...(isKnown &&
        (property === 'SecurityGroupIngress' || property === 'SecurityGroupEgress') && {
          lacks: {
            ports: [first, last],
            from: groups?.[0] ?? null,
            ...(peerGroup && { to: peerGroup }),
          },
        }),
    },
  ];
}

const OPEN: Reachability = { reaches: true, by: 'a network outside the stacks', assumed: [] };

/** Records the assumptions of a route that is open only because of an actor or a placeholder. */
function findRecordedRoute(context: EcsContext, checked: CheckedTarget): Reachability {
  const { findActor, mayStandFor, ...account } = context.account;
  const declared = findRoute({ account }, checked);
  if (declared.reaches) return declared;
  const route = findRoute(context, checked);
  for (const text of route.reaches ? route.assumed : [])
    recordEcsAssumption(context, text, 'network');
  return route;
}

/** A placeholder for a target group, or for what forwards to it, stands for any load balancer. */
function isBehindPlaceholder(account: EcsContext['account'], group: string): boolean {
  const placeholders = account.listPlaceholders?.() ?? [];
  const listeners = listResourcesOfType(account.other, 'AWS::ElasticLoadBalancingV2::ListenerRule')
    .filter(([, rule]) => listForwardTargets(rule['Actions']).includes(group))
    .map(([, rule]) => rule['ListenerArn']);
  return [group, ...listeners, ...listGroupLoadBalancers(account.other, group)].some((arn) =>
    containsPlaceholder(arn, placeholders),
  );
}

function findRoute(
  { account }: Pick<EcsContext, 'account'>,
  { loadBalancer, group, target }: CheckedTarget,
): Reachability {
  if (target.interface === null) return OPEN;
  const { subnet, securityGroups } = target.interface;
  const to = { subnets: [subnet], securityGroups };
  const facts = getNetworkTopology(account.other, account.ec2, account);
  if (loadBalancer === LATTICE)
    return checkSecurityGroups(facts, to, 'in', LATTICE_PEER, target.port);
  const from = findLoadBalancerLocation(account.other, loadBalancer);
  return from === undefined
    ? checkExternalIngress(facts, to, target.port, isBehindPlaceholder(account, group))
    : checkConnection(facts, from, to, target.port);
}
