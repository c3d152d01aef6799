import { getAtPath, type JsonValue } from '../../../base/common/index.ts';
import { findGroupInOtherVpc, findVpcId, instanceHasPublicIp } from '../../ec2/index.ts';
import { findResource } from '../../resources/index.ts';
import { getTaskRequirements } from '../placement/index.ts';
import { asStringList } from '../requests/request-values.ts';
import type { TaskDefinition } from '../task-definition.ts';
import {
  locateInDefinition,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkTaskEgress } from './network.ts';

const CPU_UNITS_PER_VCPU = 1024;

const DIMENSIONS = [
  {
    needs: 'memoryMebibytes',
    has: 'memoryMebibytes',
    scale: 1,
    member: 'memoryMiB',
    property: 'MemoryMiB.Max',
    size: 'Memory',
    unit: 'MiB of memory',
  },
  {
    needs: 'cpuUnits',
    has: 'vcpus',
    scale: CPU_UNITS_PER_VCPU,
    member: 'vCpuCount',
    property: 'VCpuCount.Max',
    size: 'Cpu',
    unit: 'CPU units',
  },
] as const;

/**
 * A task must fit on the largest instance that a Managed Instances provider may launch (ECS rule
 * 7.52). Only the start of AWS's message has been observed.
 */
export function checkManagedCapacity(
  task: TaskStartContext,
  definition: TaskDefinition,
  provider: string,
): readonly TaskStartFailure[] {
  const limits = getAtPath(task.managedInstances, [
    'instanceLaunchTemplate',
    'instanceRequirements',
  ]);
  if (limits === undefined) return [];
  const requirements = getTaskRequirements(definition);
  // A pattern or an unknown type can be of any size.
  const types = asStringList(getAtPath(limits, ['allowedInstanceTypes'])).map((name) =>
    task.account.findInstanceType?.(name),
  );
  return DIMENSIONS.flatMap(({ needs, has, scale, member, property, size, unit }) => {
    const byRange = toLimit(getAtPath(limits, [member, 'max']));
    const byType = toLimit(Math.max(...types.map((type) => type?.[has] ?? Number.NaN)));
    const most = Math.min(byRange, byType) * scale;
    if (requirements[needs] <= most) return [];
    const change =
      byRange <= byType ? `Raise ${property}` : 'Add a larger type to AllowedInstanceTypes';
    const path = definition.request[size.toLowerCase()] === undefined ? [] : [size];
    return {
      ...createLaunchFailure(provider),
      title: 'The task does not fit on the instances of its capacity provider',
      text: `The task needs ${requirements[needs]} ${unit}, and capacity provider ${provider} launches instances with at most ${most}`,
      hint: `${change} in the provider's InstanceRequirements, or reduce the task's size.`,
      at: locateInDefinition(task, path),
    };
  });
}

/** The task, the instances and their security groups must have compatible networks (ECS rule 7.56). */
export function checkManagedCompatibility(
  task: TaskStartContext,
  subnet: string | null,
  provider: string,
): readonly TaskStartFailure[] {
  if (task.managedInstances === undefined) return [];
  const { other, mayStandFor } = task.account;
  const fail = (title: string, text: string, hint: string, at: TaskStartFailure['at']) => [
    { ...createLaunchFailure(provider), title, text, hint, at },
  ];
  if (task.definition['networkMode'] === 'bridge') {
    return fail(
      'Managed Instances do not support the bridge network mode',
      `Capacity provider ${provider} launches instances that cannot run this task definition`,
      'Set NetworkMode to awsvpc or host.',
      locateInDefinition(task, ['NetworkMode']),
    );
  }
  const path = ['ManagedInstancesProvider', 'InstanceLaunchTemplate', 'NetworkConfiguration'];
  const at = { type: 'AWS::ECS::CapacityProvider', id: provider, path };
  const subnets = readNetworkIds(task, 'subnets');
  const mismatch = findGroupInOtherVpc(
    { ...other, mayStandFor },
    [...readNetworkIds(task, 'securityGroups')],
    [...subnets],
  );
  if (mismatch !== undefined) {
    return fail(
      'The security groups and subnets of the capacity provider are in different VPCs',
      `Security group ${mismatch.group} is not in ${mismatch.vpc}, the VPC of ${mismatch.subnet}`,
      "Use security groups of the subnets' VPC.",
      at,
    );
  }
  // The IDs of VPCs outside the stacks can be placeholders for the same VPC.
  const [taskVpc, instanceVpc] = [subnet === null ? [] : [subnet], subnets]
    .map((ids) => findVpcId(task.network, { subnets: ids, securityGroups: null }) ?? '')
    .filter((vpc) => findResource(other, 'AWS::EC2::VPC', vpc) !== undefined);
  if (instanceVpc === undefined || taskVpc === instanceVpc) return [];
  return fail(
    'The task and the instances of its capacity provider are in different VPCs',
    `The task uses ${taskVpc}, and capacity provider ${provider} launches instances in ${instanceVpc}`,
    'Give the service and the capacity provider subnets of one VPC.',
    at,
  );
}

function createLaunchFailure(provider: string) {
  const reason = `ResourceInitializationError: Unable to launch instance(s) for capacity provider ${provider}.`;
  return { kind: 'capacity', before: 'pull', timesOut: false, container: null, reason } as const;
}

function readNetworkIds({ managedInstances }: TaskStartContext, member: string): readonly string[] {
  return asStringList(
    getAtPath(managedInstances, ['instanceLaunchTemplate', 'networkConfiguration', member]),
  );
}

export const REGISTRATION: StartStep = {
  container: null,
  before: 'pull',
  purpose: 'to join the cluster',
  formatReason: (error) => `No managed instance has registered with the cluster: ${error}`,
};

const PUBLIC_IP_HINT =
  'Give the capacity provider subnets that route through a NAT gateway, or set MapPublicIpOnLaunch on its subnets.';

/** Managed Instances must reach ECS from one of their subnets (ECS rule 7.53). */
export function checkManagedNetwork(task: TaskStartContext): readonly TaskStartFailure[] {
  const bySubnet = readNetworkIds(task, 'subnets').map((subnet) => {
    const publicIp = instanceHasPublicIp(task.network, subnet);
    const from = { subnet, securityGroups: readNetworkIds(task, 'securityGroups'), publicIp };
    return ['ecs', 'ecs-agent'].flatMap((service) =>
      checkTaskEgress({ ...task, interface: from }, service, REGISTRATION),
    );
  });
  if (bySubnet.some((failures) => failures.length === 0)) return [];
  return bySubnet
    .flat()
    .map((failure) => (failure.at ? failure : { ...failure, hint: PUBLIC_IP_HINT }));
}

function toLimit(value: JsonValue | undefined): number {
  return Number(value) > 0 ? Number(value) : Number.POSITIVE_INFINITY;
}
