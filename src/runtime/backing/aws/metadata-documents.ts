import type { ContainerDefinition, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import {
  computeDigest,
  type Environment,
  formatArn,
  type JsonObject,
} from '../../../base/common/index.ts';
import { toPrivateDnsName } from '../../containers/index.ts';

/**
 * Stand for the values that the server takes from the request, so that all tasks of a service and
 * task definition share one set of documents.
 */
export const PLACEHOLDERS = {
  task: '\u0001',
  address: '\u0002',
  time: '\u0003',
  label: '\u0004',
  mac: '\u0005',
};

/** The range of the tasks' network in Docker. */
export interface TaskNetwork {
  readonly subnet: string;
  readonly gateway: string | undefined;
}

const MEBIBYTE = 1024 * 1024;

/** Returns the digits that follow the task ID in a container's ID, as on Fargate. */
export function toContainerNumber(spec: WorkloadSpec, container: string): string {
  const { taskDefinition, labels, onFargate, cpuUnits, memoryMebibytes } = spec;
  const identity = [taskDefinition, labels['cluster'], labels['service'], container];
  const text = JSON.stringify([...identity, onFargate, cpuUnits, memoryMebibytes]);
  return String(Number.parseInt(computeDigest('sha256', text).slice(0, 10), 16));
}

/**
 * Returns the responses of task metadata endpoint version 4 for one container, by path.
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-metadata-endpoint-v4.html
 */
export function buildMetadataDocuments(
  spec: WorkloadSpec,
  env: Environment,
  container: ContainerDefinition,
  network?: TaskNetwork,
): { readonly [path: string]: JsonObject } {
  const { cluster = '', service = '', 'task-definition': definition = '' } = spec.labels;
  const [Family = '', Revision = ''] = definition.split(':');
  const Cluster = formatArn('ecs', env, `cluster/${cluster}`);
  const TaskARN = formatArn('ecs', env, `task/${cluster}/${PLACEHOLDERS.task}`);
  const toId = (name: string) => `${PLACEHOLDERS.task}-${toContainerNumber(spec, name)}`;
  const status = { DesiredStatus: 'RUNNING', KnownStatus: 'RUNNING' };
  const describe = ({ name, image, cpuUnits, memoryMebibytes }: ContainerDefinition) => ({
    DockerId: toId(name),
    Name: name,
    DockerName: name,
    Image: image,
    Labels: {
      'com.amazonaws.ecs.cluster': Cluster,
      'com.amazonaws.ecs.container-name': name,
      'com.amazonaws.ecs.task-arn': TaskARN,
      'com.amazonaws.ecs.task-definition-family': Family,
      'com.amazonaws.ecs.task-definition-version': Revision,
    },
    ...status,
    Limits: { CPU: cpuUnits || 2, Memory: memoryMebibytes ?? 0 },
    Type: 'NORMAL',
    ContainerARN: formatArn('ecs', env, `container/${cluster}/${PLACEHOLDERS.task}/${toId(name)}`),
    Networks: [
      {
        NetworkMode: spec.networkMode,
        IPv4Addresses: [PLACEHOLDERS.address],
        ...(network && spec.networkMode === 'awsvpc' && describeInterface(network, env)),
      },
    ],
  });
  const toStats = ({ name, memoryMebibytes = spec.memoryMebibytes }: ContainerDefinition) => ({
    id: toId(name),
    name,
    ...buildIdleStats((memoryMebibytes ?? 512) * MEBIBYTE),
  });
  return {
    '': describe(container),
    '/task': {
      Cluster,
      TaskARN,
      Family,
      Revision,
      ...(service !== '' && { ServiceName: service }),
      ...status,
      Limits: {
        ...(spec.cpuUnits !== undefined && { CPU: spec.cpuUnits / 1024 }),
        ...(spec.memoryMebibytes !== undefined && { Memory: spec.memoryMebibytes }),
      },
      AvailabilityZone: `${env.region}a`,
      LaunchType: spec.onFargate ? 'FARGATE' : 'EC2',
      Containers: spec.containers.map(describe),
    },
    '/stats': toStats(container),
    '/task/stats': Object.fromEntries(spec.containers.map((one) => [toId(one.name), toStats(one)])),
  };
}

function describeInterface({ subnet, gateway }: TaskNetwork, { region }: Environment): JsonObject {
  return {
    AttachmentIndex: 0,
    MACAddress: PLACEHOLDERS.mac,
    IPv4SubnetCIDRBlock: subnet,
    PrivateDNSName: toPrivateDnsName(PLACEHOLDERS.label, region),
    ...(gateway && { SubnetGatewayIpv4Address: `${gateway}/${subnet.split('/')[1]}` }),
  };
}

/** Constant values in Docker's format: 1% of a CPU and a tenth of the memory. */
function buildIdleStats(limit: number): JsonObject {
  const usage = Math.round(limit / 10);
  const toCpuStats = (seconds: number) => ({
    cpu_usage: {
      total_usage: seconds * 1e7,
      percpu_usage: [seconds * 1e7],
      usage_in_kernelmode: 0,
      usage_in_usermode: seconds * 1e7,
    },
    system_cpu_usage: seconds * 1e9,
    online_cpus: 1,
    throttling_data: { periods: 0, throttled_periods: 0, throttled_time: 0 },
  });
  return {
    read: PLACEHOLDERS.time,
    preread: PLACEHOLDERS.time,
    pids_stats: { current: 1 },
    blkio_stats: { io_service_bytes_recursive: [] },
    cpu_stats: toCpuStats(2),
    precpu_stats: toCpuStats(1),
    memory_stats: { usage, max_usage: usage, limit, stats: { cache: 0, rss: usage } },
    networks: { eth0: { rx_bytes: 0, rx_packets: 0, tx_bytes: 0, tx_packets: 0 } },
  };
}
