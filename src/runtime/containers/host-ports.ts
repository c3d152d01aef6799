import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import type { ContainerTask } from './state.ts';

/** An omitted field is unknown and matches any value. */
export interface HostPort {
  readonly port: number;
  readonly protocol?: 'tcp' | 'udp';
  readonly address?: string;
}

const ANY_ADDRESS = [undefined, '0.0.0.0', '::'];

export function hasPortConflict(a: HostPort, b: HostPort): boolean {
  return (
    a.port === b.port &&
    (a.protocol === undefined || b.protocol === undefined || a.protocol === b.protocol) &&
    (ANY_ADDRESS.includes(a.address) || ANY_ADDRESS.includes(b.address) || a.address === b.address)
  );
}

/** Excludes dynamic ports, for which the daemon picks a free one. */
export function listStaticHostPorts({ spec, owner }: ContainerTask): readonly HostPort[] {
  const { networkMode, containers } = spec;
  const mappings = containers.flatMap(({ portMappings }) => portMappings);
  switch (networkMode) {
    case 'bridge':
      return mappings.flatMap(({ hostPort = 0, protocol }) =>
        hostPort === 0 ? [] : [{ port: hostPort, protocol, address: owner.publish }],
      );
    case 'host':
      return mappings.map(({ containerPort: port, protocol }) => ({ port, protocol }));
    default:
      return [];
  }
}

/** Newer Docker versions use the second form. */
const PORT =
  /(\[[^\]]*\]|[\d.]*):(\d+)(?= failed: port is| ?: bind:)|host port (?:for )?(\[[^\]]*\]|[\d.]+):(\d+)/g;
const PORT_TAKEN =
  /port is already allocated|address already in use|only one usage of each socket address/i;
const PROTOCOL = /\blisten (tcp|udp)|:\d+\/(tcp|udp)\b/;

/** Extracts the port from a "port in use" error. Returns undefined for other errors. */
export function parsePortConflict({ message }: { readonly message: string }): HostPort | undefined {
  if (!PORT_TAKEN.test(message)) return undefined;
  const [, before = '', first, after = '', second] = [...message.matchAll(PORT)].at(-1) ?? [];
  const address = (before || after).replace(/[[\]]/g, '');
  const [, listened, published] = PROTOCOL.exec(message) ?? [];
  const protocol = (listened ?? published) as HostPort['protocol'];
  return {
    port: Number(first ?? second ?? 0),
    ...(protocol === undefined ? {} : { protocol }),
    ...(address === '' ? {} : { address }),
  };
}

/** Fills in the protocol and address from the spec if the daemon's error omits them. */
export function completeHostPort(task: ContainerTask, taken: HostPort): HostPort {
  const [requested, ...more] = listStaticHostPorts(task).filter((candidate) =>
    hasPortConflict(candidate, taken),
  );
  return more.length === 0 ? { ...requested, ...taken } : taken;
}

interface CompetingTask {
  readonly task: ContainerTask;
  readonly refused: readonly HostPort[];
}

/**
 * Whether another task requests the port and did not fail to bind it. Listing containers is not
 * enough: a container binds its ports long before the daemon lists it.
 */
export function isHeldByTask(taken: HostPort, others: readonly CompetingTask[]): boolean {
  return others.some(
    ({ task, refused }) =>
      listStaticHostPorts(task).some((candidate) => hasPortConflict(candidate, taken)) &&
      !refused.some((candidate) => hasPortConflict(candidate, taken)),
  );
}

/** A port that is held by anything other than one of our tasks is a local problem. */
export function describePortInUse(port: number, holder: string | undefined): LocalProblem {
  const user = holder === undefined ? 'another process' : `container ${holder}`;
  return {
    text: `Port ${port} on this machine is in use by ${user}`,
    hint: 'Free the port, or publish on another address, for example with --publish 127.0.0.2.',
  };
}

/**
 * A conflict is local if the instances are unknown, or if the port's holders are on others. The latter
 * excludes the service's earlier deployments, whose tasks the scheduler can stop to free the port.
 */
export function findSharedHostProblem(
  { spec: { owner, labels, host, hostCount = 1 } }: ContainerTask,
  port: number,
  holders: readonly CompetingTask[],
): LocalProblem | undefined {
  const isElsewhere = ({ task: { spec } }: CompetingTask): boolean =>
    hostCount > 1 ||
    (spec.host !== host &&
      (spec.owner !== owner || spec.labels['deployment'] === labels['deployment']));
  if (!holders.every(isElsewhere)) return undefined;
  return {
    text: `Several tasks use host port ${port}, but Docker has only one host`,
    hint: 'Run one task that uses the port at a time, or check the container instances with --runtime simulation, which does not run the container.',
  };
}
