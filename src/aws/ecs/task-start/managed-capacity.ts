import { getAtPath, type JsonValue } from '../../../base/common/index.ts';
import { instanceHasPublicIp } from '../../ec2/index.ts';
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
      kind: 'capacity',
      before: 'pull',
      timesOut: false,
      container: null,
      reason: `ResourceInitializationError: Unable to launch instance(s) for capacity provider ${provider}.`,
      title: 'The task does not fit on the instances of its capacity provider',
      text: `The task needs ${requirements[needs]} ${unit}, and capacity provider ${provider} launches instances with at most ${most}`,
      hint: `${change} in the provider's InstanceRequirements, or reduce the task's size.`,
      at: locateInDefinition(task, path),
    };
  });
}

const REGISTRATION: StartStep = {
  container: null,
  before: 'pull',
  purpose: 'to join the cluster',
  formatReason: (error) => `No managed instance has registered with the cluster: ${error}`,
};

const PUBLIC_IP_HINT =
  'Give the capacity provider subnets that route through a NAT gateway, or set MapPublicIpOnLaunch on its subnets.';

/** Managed Instances must reach ECS from one of their subnets (ECS rule 7.53). */
export function checkManagedNetwork(task: TaskStartContext): readonly TaskStartFailure[] {
  const read = (member: string) =>
    asStringList(
      getAtPath(task.managedInstances, ['instanceLaunchTemplate', 'networkConfiguration', member]),
    );
  const bySubnet = read('subnets').map((subnet) => {
    const publicIp = instanceHasPublicIp(task.network, subnet);
    const from = { subnet, securityGroups: read('securityGroups'), publicIp };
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
