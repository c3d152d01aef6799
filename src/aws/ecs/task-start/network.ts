import {
  getMember,
  getUrlSuffix,
  isObject,
  type JsonValue,
  type NetworkHop,
} from '../../../base/common/index.ts';
import type { PreconditionFailure } from '../../../base/events/index.ts';
import {
  checkEgress,
  isFetchedByFargate,
  listNetworkHops,
  type NetworkBlocker,
  type NetworkInterface,
} from '../../ec2/index.ts';
import type { ApiCall } from '../../iam/index.ts';
import {
  omitWaivedFailures,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';

/**
 * Checks that a task can reach an AWS service (`ecr.api`) or the internet.
 *
 * @param calls - API calls that a VPC endpoint policy must allow
 */
export function checkTaskEgress(
  task: TaskStartContext,
  to: string | 'internet',
  step: StartStep,
  calls: readonly ApiCall[] = [],
): readonly TaskStartFailure[] {
  const { network, interface: from, onFargate, assume, platformVersion, env } = task;
  if (from === null || (onFargate && isFetchedByFargate(to, platformVersion))) return [];
  const result = checkEgress(
    network,
    from,
    to === 'internet' ? { internet: true } : { service: to, calls },
  );
  if (result.reaches) {
    for (const text of result.assumed) assume(text, 'network');
    return [];
  }
  const [service = '', part] = to.split('.'); // `ecr.api` has the host `api.ecr.…`
  const name = part === undefined ? service : `${part}.${service}`;
  const host = to === 'internet' ? 'registry' : `${name}.${env.region}.${getUrlSuffix(env.region)}`;
  const isForbidden = result.blocker.property === 'PolicyDocument';
  const error = isForbidden
    ? `unexpected status code from ${host}: 403 Forbidden`
    : `dial tcp: lookup ${host}: i/o timeout`;
  const destination = DESTINATION_NAMES[to] ?? to;
  const subject = onFargate ? 'The task' : 'The container instance';
  const failures: readonly TaskStartFailure[] = [
    {
      kind: 'network',
      before: step.before,
      timesOut: !isForbidden,
      container: step.container,
      reason: step.formatReason(error),
      title: `${subject} cannot reach ${destination}`,
      text: `${subject} needs access to ${destination} ${step.purpose}, but ${result.blocker.text}`,
      hint: getEgressHint(result.blocker, task),
      ...describeMissingRule(result.blocker, from, HTTPS_PORT),
      ...(result.blocker.endpoint && { endpoint: result.blocker.endpoint }),
      at: locateBlocker(task, result.blocker),
      networkPath: traceEgress(task, from, result.blocker, destination),
    },
  ];
  // A step reports only its first failure, so a waived one must not hide that a call is denied.
  return calls.length > 0 ? omitWaivedFailures(task, failures) : failures;
}

function traceEgress(
  { network, onFargate }: TaskStartContext,
  { subnet, securityGroups }: NetworkInterface,
  blocker: NetworkBlocker,
  destination: string,
): readonly NetworkHop[] {
  const from = { subnets: [subnet], securityGroups };
  return [
    {
      kind: onFargate ? 'task' : 'instance',
      names: [],
      ...(blocker.resource === null && { problem: 'No public IP address' }),
    },
    ...listNetworkHops(network, { from, port: HTTPS_PORT, blockers: [blocker] }),
    { kind: 'destination', names: [destination] },
  ];
}

const HTTPS_PORT = 443;
const DESTINATION_NAMES: { readonly [endpoint: string]: string } = {
  'ecr.api': 'the ECR API (ecr.api)',
  'ecr.dkr': 'the ECR registry (ecr.dkr)',
  ecs: 'ECS',
  internet: 'the internet',
  logs: 'CloudWatch Logs',
  s3: 'S3',
  secretsmanager: 'Secrets Manager',
  ssm: 'SSM Parameter Store',
};

/** Describes the rule to add, if a security group blocks the way to another. */
export function describeMissingRule(
  { property, peerGroup: to }: NetworkBlocker,
  { securityGroups }: NetworkInterface,
  port: number,
): Pick<PreconditionFailure, 'lacks'> {
  if (property !== 'SecurityGroupIngress' && to === undefined) return {};
  return { lacks: { ports: [port, port], from: securityGroups[0] ?? null, ...(to && { to }) } };
}

/** Keyed by the property that blocks the connection. */
const EGRESS_HINTS: { readonly [property: string]: string } = {
  SecurityGroupEgress: 'Allow outbound TCP 443 in this security group.',
  SecurityGroupIngress:
    'In this security group, allow inbound TCP 443 from the tasks or instances.',
  BlackholeRoutes:
    'Point that route to a gateway that exists, with "aws ec2 replace-route" or in the stack that owns it.',
  PrivateDnsEnabled: 'Set PrivateDnsEnabled to true on the VPC endpoint.',
  EnableDnsHostnames: 'Set EnableDnsHostnames to true on the VPC.',
  EnableDnsSupport: 'Set EnableDnsSupport to true on the VPC.',
  PolicyDocument: 'Allow the action in the VPC endpoint policy.',
  RouteTableIds: "Add the subnet's route table to RouteTableIds on the VPC endpoint.",
};

export function getEgressHint(
  { property, endpoint }: NetworkBlocker,
  { onFargate, interface: from }: Pick<TaskStartContext, 'onFargate' | 'interface'>,
): string {
  const hint = property === null ? undefined : EGRESS_HINTS[property];
  if (hint !== undefined) return hint;
  if (endpoint?.service === 's3') {
    return 'Add a gateway VPC endpoint for S3 to the route tables of these subnets. ECR stores image layers in S3.';
  }
  if (endpoint !== undefined) {
    return `Add an interface VPC endpoint for ${endpoint.service} with private DNS, or a route to a NAT gateway.`;
  }
  if (property === 'AssignPublicIp') {
    const publicIp = onFargate
      ? 'set AssignPublicIp to ENABLED'
      : 'assign a public IP to the instances';
    return `Use subnets that route through a NAT gateway, or ${publicIp}.`;
  }
  const gateway = from?.publicIp === true ? 'an internet gateway' : 'a NAT gateway';
  return `Add a route from the subnet to ${gateway}. VPC endpoints are an alternative for AWS services and ECR images, but not for other registries.`;
}

function locateBlocker(
  { service, onFargate }: TaskStartContext,
  { resource, property }: NetworkBlocker,
): PreconditionFailure['at'] {
  if (resource !== null) {
    return { ...resource, path: property === null ? [] : [property] };
  }
  if (service === null || !onFargate) return null;
  const path = ['NetworkConfiguration', 'AwsvpcConfiguration', 'AssignPublicIp'];
  return { type: 'AWS::ECS::Service', id: service, path };
}

export function getTaskInterface(
  network: JsonValue | undefined,
  subnet: string | null,
): NetworkInterface | null {
  const awsvpc = getMember(network, 'awsvpcConfiguration');
  if (!isObject(awsvpc) || subnet === null) return null;
  const groups = awsvpc['securityGroups'];
  return {
    subnet,
    securityGroups: Array.isArray(groups) ? groups.map(String) : [],
    publicIp: awsvpc['assignPublicIp'] === 'ENABLED',
  };
}
