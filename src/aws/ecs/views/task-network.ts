import {
  asText,
  filterObjects,
  HEX,
  type JsonObject,
  nextInt,
  nextString,
  nextUuid,
  parseCidrBlock,
  pickHost,
  seedRandom,
} from '../../../base/common/index.ts';
import { findSubnetZone } from '../../ec2/index.ts';
import { findResource } from '../../resources/index.ts';
import type { ContainerDefinition, NetworkMode } from '../../task-runtime/index.ts';
import type { EcsContext } from '../context.ts';
import type { TaskState } from '../model.ts';

/** The range for a subnet whose own is unknown. */
const DEFAULT_RANGE = { width: 32, address: 0x0a_00_00_00n, prefix: 16 } as const;
const EPHEMERAL_PORTS = { first: 32_768, count: 28_232 };

interface TaskInterface {
  readonly attachments: JsonObject[];
  /** What each container reports. */
  readonly networkInterfaces: JsonObject[];
}

/** Adds the network interface, connectivity, zone and host ports to the description of a task. */
export function addTaskNetwork(
  context: EcsContext,
  task: TaskState,
  described: JsonObject,
): JsonObject {
  const { attachments, networkInterfaces } = describeTaskInterface(context, task);
  const { subnet } = task.placement;
  const availabilityZone = subnet && findSubnetZone(context.account.other, subnet);
  const { containerDefinitions = [], networkMode = 'none' } =
    context.state.taskDefinitions[task.taskDefinition] ?? {};
  const containers = filterObjects(described['containers']).map((container) => {
    const definition = containerDefinitions.find(({ name }) => name === container['name']);
    const isUnbound =
      container['lastStatus'] === 'RUNNING' &&
      filterObjects(container['networkBindings']).length === 0;
    return {
      ...container,
      ...(definition &&
        isUnbound && { networkBindings: listHostBindings(task, networkMode, definition) }),
      networkInterfaces,
    };
  });
  return {
    ...described,
    ...(availabilityZone && { availabilityZone }),
    ...(task.startedAtMs !== null && { connectivity: 'CONNECTED' }),
    attachments,
    containers,
  };
}

/**
 * Describes the elastic network interface of an `awsvpc` task (ECS rule 6.153). Its identifiers are
 * derived from the task ID, and so is the address unless the task has a real one.
 */
function describeTaskInterface(
  { account }: Pick<EcsContext, 'account'>,
  { id, lastStatus, containers, placement: { subnet } }: TaskState,
): TaskInterface {
  if (subnet === null) return { attachments: [], networkInterfaces: [] };
  const random = seedRandom(id);
  const attachment = { id: nextUuid(random), type: 'ElasticNetworkInterface' };
  const details = [{ name: 'subnetId', value: subnet }];
  if (lastStatus === 'PROVISIONING') {
    return {
      attachments: [{ ...attachment, status: 'PRECREATED', details }],
      networkInterfaces: [],
    };
  }
  const block = asText(findResource(account.other, 'AWS::EC2::Subnet', subnet)?.['CidrBlock']);
  const parsed = parseCidrBlock(block ?? '');
  const range = parsed?.width === 32 && parsed.prefix <= 28 ? parsed : DEFAULT_RANGE;
  const picked = pickHost(range, (count) => nextInt(random, count));
  const privateIpv4Address = containers[0]?.privateIpv4Address ?? picked;
  details.push(
    { name: 'networkInterfaceId', value: `eni-${nextString(random, 17, HEX)}` },
    { name: 'macAddress', value: `02${nextString(random, 10, HEX).replace(/../g, ':$&')}` },
    { name: 'privateIPv4Address', value: privateIpv4Address },
  );
  const status = lastStatus === 'STOPPED' ? 'DELETED' : 'ATTACHED';
  return {
    attachments: [{ ...attachment, status, details }],
    networkInterfaces: [{ attachmentId: attachment.id, privateIpv4Address }],
  };
}

/** The ports of a simulated container on its instance. A dynamic one is derived from the task ID. */
function listHostBindings(
  task: TaskState,
  networkMode: NetworkMode,
  { name, portMappings }: ContainerDefinition,
): JsonObject[] {
  if (task.placement.instance === null || !['bridge', 'host'].includes(networkMode)) return [];
  const random = seedRandom(`${task.id} ${name}`);
  const choosePort = () => EPHEMERAL_PORTS.first + nextInt(random, EPHEMERAL_PORTS.count);
  return portMappings.map(({ containerPort, hostPort, protocol }) => ({
    bindIP: '0.0.0.0',
    containerPort,
    hostPort: networkMode === 'host' ? containerPort : hostPort || choosePort(),
    protocol,
  }));
}
