import {
  checkConnection,
  checkSecurityGroups,
  type NetworkTopology,
  type Reachability,
} from '../../../../aws/ec2/index.ts';
import { parseCidrBlock } from '../../../../base/common/index.ts';
import { type Aws, readAll } from '../../../../base/sdk/index.ts';
import { readVpcNetwork } from '../network/read-vpc.ts';
import {
  checkDecidedRoutes,
  checkRoutes,
  createTopology,
  formatSet,
  isDescribed,
  type RouteFindings,
} from '../network/routes.ts';
import type { LiveMigration } from './live.ts';
import {
  blockUnless,
  combineChecks,
  describeGaps,
  type StepBlocker,
  type StepResult,
} from './step.ts';

const LISTENER_PORTS = [443, 80];
const RESTORE = 'Restore the generated configuration, and apply it.';

const toResult = ({ faults, unknowns, notes }: RouteFindings): StepResult => ({
  blockers: [...faults, ...unknowns],
  summary: notes,
});

/** Checks, before the service exists, what `checkNetwork` will require of its subnets. */
export async function checkDecidedNetwork(live: LiveMigration): Promise<StepResult> {
  const { reader, migration } = live;
  const { vpc } = migration.service.network;
  const { network, gaps } = await readVpcNetwork(reader, migration.account, vpc);
  if (!network) return { blockers: describeGaps(gaps) };
  return combineChecks(toResult(checkDecidedRoutes(network, migration)), checkVpcDns(live));
}

/** Checks that tasks will reach what they need to start, and that clients will reach them. */
export async function checkNetwork(
  live: LiveMigration,
  service: Aws.Service,
  balancer: Aws.LoadBalancer,
): Promise<StepResult> {
  const { migration } = live;
  const { network, container } = migration.service;
  const configuration = service.networkConfiguration?.awsvpcConfiguration;
  const { subnets = [], securityGroups = [], assignPublicIp } = configuration ?? {};
  const publicIp = assignPublicIp === 'ENABLED';
  const front = {
    subnets: (balancer.AvailabilityZones ?? []).flatMap(({ SubnetId }) => SubnetId ?? []),
    securityGroups: balancer.SecurityGroups ?? [],
  };
  const taskGroup = await findTaskGroup(live);
  const groups = [...securityGroups, ...front.securityGroups, ...(taskGroup ? [taskGroup] : [])];
  const { network: vpc, gaps } = await readVpcNetwork(
    live.reader,
    migration.account,
    network.vpc,
    groups,
  );
  if (!vpc) return { blockers: describeGaps(gaps) };

  const topology = createTopology(vpc);
  const unknown = groups.filter((id) => !isDescribed(vpc, id));
  const expected = [taskGroup ?? migration.names.taskSecurityGroup, ...network.securityGroups];
  const blockers = [
    ...blockUnless(
      unknown.length === 0,
      'network_unknown',
      `Cannot evaluate ${formatSet(unknown)}: it does not exist or belongs to another account.`,
      'Use security groups of this account.',
    ),
    ...blockUnless(
      formatSet(subnets) === formatSet(network.subnets) && publicIp === network.assignPublicIp,
      'network_mismatch',
      `The service uses ${formatSet(subnets)} with assign_public_ip = ${publicIp}, but must use ${formatSet(network.subnets)} with ${network.assignPublicIp}.`,
      RESTORE,
    ),
    ...blockUnless(
      formatSet(securityGroups) === formatSet(expected),
      'security_groups_mismatch',
      `The service has security groups ${formatSet(securityGroups)}, but must have ${formatSet(expected)}.`,
      RESTORE,
    ),
    ...(taskGroup === undefined
      ? []
      : requireCertain(
          checkConnection(
            topology,
            front,
            { subnets, securityGroups: [taskGroup] },
            container.port,
          ),
          'task_ingress_missing',
          'The load balancer cannot reach the tasks',
        )),
    ...(migration.shared ? [] : checkSources(topology, front, migration.ingressSources)),
  ];
  const placement = { subnets, securityGroups, publicIp, balancerSubnets: front.subnets };
  const routes = toResult(checkRoutes(vpc, migration, placement));
  return combineChecks({ blockers }, checkVpcDns(live), routes);
}

export async function findTaskGroup({
  reader,
  migration,
}: LiveMigration): Promise<string | undefined> {
  const Filters = [
    { Name: 'vpc-id', Values: [migration.service.network.vpc] },
    { Name: 'group-name', Values: [migration.names.taskSecurityGroup] },
  ];
  const { SecurityGroups } = await readAll(reader, 'ec2', 'DescribeSecurityGroups', { Filters });
  return SecurityGroups?.[0]?.GroupId;
}

function checkSources(
  topology: NetworkTopology,
  balancer: Parameters<typeof checkSecurityGroups>[1],
  sources: readonly string[],
): StepBlocker[] {
  return sources.flatMap((name) => {
    const peer = { name, addresses: [parseCidrBlock(name) ?? []].flat(), securityGroups: [] };
    return LISTENER_PORTS.flatMap((port) =>
      requireCertain(
        checkSecurityGroups(topology, balancer, 'in', peer, port),
        'load_balancer_ingress_missing',
        `Clients cannot reach port ${port} of the load balancer`,
      ),
    );
  });
}

/** The generated rules name their peers exactly, so a rule that only might match is not one of them. */
function requireCertain(result: Reachability, key: string, problem: string): StepBlocker[] {
  if (result.reaches && result.assumed.length === 0) return [];
  const cause = result.reaches
    ? `this is unproven: ${result.assumed.join('; ')}`
    : result.blocker.text;
  return [
    {
      key,
      message: `${problem}: ${cause}.`,
      hint: 'Restore the security group rule with Terraform.',
    },
  ];
}

async function checkVpcDns({ reader, migration }: LiveMigration): Promise<StepResult> {
  const VpcId = migration.service.network.vpc;
  const checks = (['DnsSupport', 'DnsHostnames'] as const).map(async (name) => {
    const Attribute = `enable${name}` as const;
    const response = await reader.read('ec2', 'DescribeVpcAttribute', { VpcId, Attribute });
    return blockUnless(
      response[`Enable${name}`]?.Value === true,
      'vpc_dns_disabled',
      `Enable${name} is false in ${VpcId}.`,
      'Enable the attribute.',
    );
  });
  return { blockers: (await Promise.all(checks)).flat() };
}
