/** Judges the subnets of a rebuild. Generation, rehearsal and verification all use this. */
import {
  checkEgress,
  createEc2State,
  type EgressDestination,
  getNetworkTopology,
  isPublicSubnet,
  type NetworkInterface,
  type NetworkTopology,
} from '../../../../aws/ec2/index.ts';
import { listLayerCalls } from '../../../../aws/iam/index.ts';
import { createResourceStore, putResource } from '../../../../aws/resources/index.ts';
import type { Blocker, Migration, VpcNetwork } from '../../index.ts';
import { listStartCalls, parseEcrImage } from '../verify/task-calls.ts';

export interface Placement extends Omit<NetworkInterface, 'subnet'> {
  readonly subnets: readonly string[];
  readonly balancerSubnets: readonly string[];
}

export interface RouteFindings {
  /** What is certain to fail. */
  readonly faults: readonly Blocker[];
  /** What the account does not show. It blocks only a live verification. */
  readonly unknowns: readonly Blocker[];
  readonly notes: readonly string[];
}

interface Context {
  readonly network: VpcNetwork;
  readonly topology: NetworkTopology;
  readonly migration: Migration;
}

/** Stands for the group of the tasks until it exists. Like that group, it allows all egress. */
const NEW_GROUP = 'the new security group of the tasks';

const ENDPOINTS =
  'VPC endpoints for ecr.api, ecr.dkr, s3, logs and the services that hold the secrets';
/** Other workloads share the route tables, so no hint replaces a route that works for them. */
const KEEP_ROUTE = 'Do not replace the default route, on which other resources can depend.';

export const formatSet = (items: readonly string[]) =>
  [...new Set(items)].sort().join(', ') || '(none)';

export function isDescribed({ resources }: VpcNetwork, id: string): boolean {
  return Object.values(resources).some((models) => Object.hasOwn(models, id));
}

export function createTopology({ resources }: VpcNetwork): NetworkTopology {
  const store = createResourceStore();
  for (const [type, models] of Object.entries(resources))
    for (const [id, model] of Object.entries(models)) putResource(store, type, id, model);
  putResource(store, 'AWS::EC2::SecurityGroup', NEW_GROUP, {});
  return getNetworkTopology(store, createEc2State());
}

/** Checks the subnets that the decisions name. */
export function checkDecidedRoutes(network: VpcNetwork, migration: Migration): RouteFindings {
  const { service, names } = migration;
  const { subnets, securityGroups, assignPublicIp } = service.network;
  return checkRoutes(network, migration, {
    subnets,
    securityGroups: [network.groupIds[names.taskSecurityGroup] ?? NEW_GROUP, ...securityGroups],
    publicIp: assignPublicIp,
    balancerSubnets: service.loadBalancer.subnets,
  });
}

/** Checks the decisions against the network that the manifest records. Only a certain fault blocks. */
export function checkRecordedRoutes(migration: Migration) {
  const { network, service } = migration;
  if (network?.vpc !== service.network.vpc) {
    const note = `The routes of the subnets are not checked, because the inventory does not describe ${service.network.vpc}. The pre-create verification checks them.`;
    return { blockers: [], summary: [note] };
  }
  const { faults, unknowns } = checkDecidedRoutes(network, migration);
  return {
    blockers: faults.map((fault) => ({
      ...fault,
      hint: `${fault.hint} After a change of the VPC, run "migrate inventory --mode rebuild" again.`,
    })),
    summary: unknowns.map(
      ({ message, hint }) =>
        `Warning: ${message} The pre-create verification blocks while that is so. ${hint}`,
    ),
  };
}

export function checkRoutes(
  network: VpcNetwork,
  migration: Migration,
  placement: Placement,
): RouteFindings {
  const context = { network, migration, topology: createTopology(network) };
  const balancerSubnets = migration.shared ? [] : placement.balancerSubnets;
  const isUsable = (id: string) => network.subnets.includes(id) && isDescribed(network, id);
  const unusable = [...new Set([...placement.subnets, ...balancerSubnets])].filter(
    (id) => !isUsable(id),
  );
  const usable = network.subnets.filter(isUsable);
  const results = [
    ...unusable.map((id) => describeUnusable(network, id, usable)),
    ...placement.subnets.filter(isUsable).map((id) => checkTasks(context, id, placement, usable)),
    ...balancerSubnets.filter(isUsable).map((id) => checkBalancer(context, id, usable)),
  ];
  return {
    faults: results.flatMap(({ faults = [] }) => faults),
    unknowns: results.flatMap(({ unknowns = [] }) => unknowns),
    notes: [...new Set(results.flatMap(({ notes = [] }) => notes))],
  };
}

function describeUnusable(
  { vpc, subnets }: VpcNetwork,
  id: string,
  usable: readonly string[],
): Partial<RouteFindings> {
  const key = 'network_unknown';
  const hint = `Use subnets that this account owns in ${vpc}: ${formatSet(usable)}.`;
  return subnets.includes(id)
    ? { unknowns: [{ key, message: `Cannot evaluate ${id}: another account owns it.`, hint }] }
    : { faults: [{ key, message: `${vpc} has no subnet ${id}.`, hint }] };
}

function checkTasks(
  context: Context,
  subnet: string,
  { securityGroups, publicIp }: Placement,
  candidates: readonly string[],
): Partial<RouteFindings> {
  const destinations = listDestinations(context.migration);
  const from = { subnet, securityGroups, publicIp };
  const { problems, opaque, assumed } = followPaths(context, from, destinations);
  if (problems.length + opaque.length === 0)
    return { notes: assumed.map((text) => `Assumed: ${text}.`) };
  const listWorking = (hasAddress: boolean) =>
    candidates.filter((id) => {
      const found = followPaths(
        context,
        { ...from, subnet: id, publicIp: hasAddress },
        destinations,
      );
      return found.problems.length + found.opaque.length === 0;
    });
  const closed = listWorking(false);
  const open = listWorking(true).filter((id) => !closed.includes(id));
  const choices = [
    ...(closed.length > 0 ? [`${formatSet(closed)} with assign_public_ip: false`] : []),
    ...(open.length > 0 ? [`${formatSet(open)} with assign_public_ip: true`] : []),
  ];
  // The subnets of a VPC connector are not decisions.
  const { EgressConfiguration } = context.migration.appRunner.Service.NetworkConfiguration ?? {};
  const advice =
    choices.length === 0
      ? 'No subnet of the VPC would work as it is.'
      : EgressConfiguration?.EgressType === 'VPC'
        ? `The tasks use the subnets of the VPC connector, without public addresses. Subnets that have a path: ${formatSet(closed)}.`
        : `Or change the decision subnets, and generate again. These would work: ${choices.join('; ')}.`;
  const { unusableGateways } = context.network;
  const note = unusableGateways.length > 0 ? ` Not available: ${formatSet(unusableGateways)}.` : '';
  const remedy =
    isPublicSubnet(context.topology, subnet) || opaque.length > 0
      ? `${KEEP_ROUTE} Add ${ENDPOINTS}.`
      : `Route 0.0.0.0/0 to an available NAT gateway, or add ${ENDPOINTS}.`;
  const toBlocker = (problem: string) => ({
    key: 'no_route',
    message: `Tasks in ${subnet} have no verified path to what they need to start: ${problem}.${note}`,
    hint: `${remedy} ${advice}`,
  });
  return {
    faults: problems.length > 0 ? [toBlocker(mergeProblems(problems))] : [],
    unknowns: opaque.map((id) => toBlocker(`what lies behind route target ${id} cannot be read`)),
  };
}

/** States a missing route once, with all the endpoints that could replace it. */
function mergeProblems(problems: readonly string[]): string {
  const parts = problems.map((text) => text.split(', and there is no VPC endpoint for '));
  return [...new Set(parts.map(([cause]) => cause))]
    .map((cause) => {
      const services = parts.flatMap(([other, service]) => (other === cause && service) || []);
      if (services.length === 0) return cause;
      return `${cause}, and there is no VPC endpoint for ${formatSet(services)}`;
    })
    .join('; ');
}

function followPaths(
  { network, topology }: Context,
  from: NetworkInterface,
  destinations: readonly EgressDestination[],
) {
  const results = destinations.map((to) => checkEgress(topology, from, to));
  const targets = Object.values(network.resources['AWS::EC2::Route'] ?? {}).flatMap(Object.values);
  // The next hop is a bare ID only if it is neither a NAT gateway nor an internet gateway.
  const opaque = results.flatMap((result) =>
    result.reaches && result.assumed.length > 0 && targets.includes(result.by) ? result.by : [],
  );
  return {
    problems: results.flatMap((result) => (result.reaches ? [] : result.blocker.text)),
    opaque: [...new Set(opaque)],
    assumed: results.flatMap((result) => (result.reaches ? result.assumed : [])),
  };
}

/** A route through a firewall can also serve an internet-facing load balancer. */
function checkBalancer(
  context: Context,
  subnet: string,
  candidates: readonly string[],
): Partial<RouteFindings> {
  const { topology } = context;
  if (isPublicSubnet(topology, subnet) !== false) return {};
  const from = { subnet, securityGroups: [NEW_GROUP], publicIp: true };
  const [target] = followPaths(context, from, [{ internet: true }]).opaque;
  if (target !== undefined)
    return { notes: [`Assumed: clients reach the load balancer in ${subnet} through ${target}.`] };
  const others = candidates.filter((id) => isPublicSubnet(topology, id));
  const fault = {
    key: 'load_balancer_not_public',
    message: `Clients cannot reach a load balancer in ${subnet}, which has no route to an internet gateway.`,
    hint: `If alb_subnets is one of your decisions, choose from the public subnets: ${formatSet(others)}. Route 0.0.0.0/0 to an internet gateway only if the subnet has no such route, because its other resources would lose a NAT gateway.`,
  };
  return { faults: [fault] };
}

function listDestinations(migration: Migration): readonly EgressDestination[] {
  const { account: accountId, region } = migration;
  const image = parseEcrImage(migration);
  const calls = listStartCalls(migration);
  const isLocalImage = image?.region === region;
  // VPC endpoints serve only their own Region.
  const isRemote = calls.some(({ resource }) => (resource.split(':')[3] ?? region) !== region);
  const select = (prefix: string) => calls.filter(({ action }) => action.startsWith(`${prefix}:`));
  const services = [
    ...['logs', 'secretsmanager', 'ssm'].map((service) => ({ service, calls: select(service) })),
    ...(isLocalImage
      ? [
          { service: 'ecr.api', calls: select('ecr').slice(0, 1) },
          { service: 'ecr.dkr', calls: select('ecr').slice(1) },
          { service: 's3', calls: listLayerCalls({ accountId, region }) },
        ]
      : []),
  ];
  const internet = isLocalImage && !isRemote ? [] : [{ internet: true } as const];
  return [...services.filter((to) => to.calls.length > 0), ...internet];
}
