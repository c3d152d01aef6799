/** Describes who sends a health check on AWS, which decides the request's `Host` header. */
import { findSubnetCidr, findVpcId, getNetworkTopology } from '../../../aws/ec2/index.ts';
import {
  findLoadBalancerLocation,
  isClassic,
  isTargetGroup,
  listLoadBalancerRouting,
  type TargetCheck,
} from '../../../aws/elbv2/index.ts';
import { findResource } from '../../../aws/resources/index.ts';
import { asText, type CidrBlock, type EnvironmentKey } from '../../../base/common/index.ts';
import type { ContainerTask } from '../../containers/index.ts';
import { createEcsContext, type World } from '../../world/index.ts';
import { isAppRunnerInstance } from '../workloads.ts';

export interface CheckSender {
  /**
   * Whose address is in the header. An Application Load Balancer sends that of the target, and a
   * Network Load Balancer that of its own node. AWS does not document it for other senders.
   */
  readonly addressOf: 'task' | 'instance' | 'load-balancer' | 'unknown';
  /** Undefined if the header has no port. */
  readonly port: number | undefined;
  /** The range of that address on AWS, if it is known. */
  readonly range: CidrBlock | undefined;
  /** The DNS names of the group's load balancers. */
  readonly names: readonly string[];
}

const DEFAULT_PORTS = { HTTP: 80, HTTPS: 443, TCP: 0 };

export function describeCheckSender(
  world: World,
  env: EnvironmentKey,
  task: ContainerTask,
  check: TargetCheck,
): CheckSender {
  const { targetGroup, request } = check;
  const checkedPort = findCheckedPort(task, check);
  const port = checkedPort === DEFAULT_PORTS[request.protocol] ? undefined : checkedPort;
  if (isAppRunnerInstance(task.spec) || !(isTargetGroup(targetGroup) || isClassic(targetGroup)))
    return { addressOf: 'unknown', port, range: undefined, names: [] };
  const { account, state } = createEcsContext(world, env);
  const store = account.other;
  const group = findResource(store, 'AWS::ElasticLoadBalancingV2::TargetGroup', targetGroup) ?? {};
  const balancers = listLoadBalancerRouting(store, (model) => model).filter(
    ({ groups }) => targetGroup in groups,
  );
  const names = balancers.flatMap(({ dnsName }) => dnsName?.toLowerCase() ?? []);
  const topology = getNetworkTopology(store, account.ec2);
  const findRange = (subnet = '') => {
    const vpc =
      asText(group['VpcId']) ?? findVpcId(topology, { subnets: [subnet], securityGroups: null });
    const range = findSubnetCidr(topology, subnet, vpc);
    return range?.width === 32 && range.prefix <= 28 ? range : undefined;
  };
  const [balancer] = balancers;
  const balancerSubnet = balancer && findLoadBalancerLocation(store, balancer.id)?.subnets[0];
  if (/^(TCP|TLS|UDP)/.test(asText(group['Protocol']) ?? '')) {
    const listener = balancer?.listeners.find(({ rules }) =>
      rules.some(
        ({ action }) =>
          action.type === 'forward' && action.groups.some((one) => one.group === targetGroup),
      ),
    );
    const range = findRange(balancerSubnet);
    return { addressOf: 'load-balancer', port: listener?.port ?? port, range, names };
  }
  if (task.spec.networkMode !== 'awsvpc')
    return { addressOf: 'instance', port, range: findRange(), names };
  const subnet = state.tasks[check.task]?.placement.subnet ?? undefined;
  return { addressOf: 'task', port, range: findRange(subnet), names };
}

/** In bridge mode, the load balancer connects to the host port. */
function findCheckedPort(
  { spec, containers }: ContainerTask,
  { container, port, otherPort }: TargetCheck,
): number {
  if (otherPort !== undefined || spec.networkMode !== 'bridge') return otherPort ?? port;
  const binding = containers[container]?.bindings.find((one) => one.containerPort === port);
  return binding?.hostPort ?? port;
}
