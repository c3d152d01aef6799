import { type InferredFault, mayMentionPort, type ProfiledContainer } from './container.ts';
import type { Listener } from './listener.ts';
import type { MainProcess } from './process.ts';
import { locateCommand } from './start-faults.ts';

/** A container, with the process that it runs and where that listens. */
export interface ResolvedContainer extends ProfiledContainer {
  readonly process: MainProcess;
  readonly listener: Listener;
}

interface ClosedPort {
  readonly isProven: boolean;
  readonly evidence: string;
  /** The ports that are open instead. */
  readonly open: readonly number[];
  readonly caveat?: string;
}

/**
 * Finds evidence that nothing listens on a port.
 *
 * @param neighbors - the other containers in the same network namespace
 * @param port - 0 or NaN if it is unknown
 */
export function findClosedPort(
  container: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
  port: number,
): ClosedPort | undefined {
  const { listener, process, ports: mapped, profile } = container;
  if (listener.ports === undefined || !(port > 0) || mayServe(neighbors, port)) return undefined;
  const { value: open, basis, evidence } = listener.ports;
  const isSecondPort = mapped.includes(port) && open.some((other) => mapped.includes(other));
  if (open.includes(port) || (isSecondPort && profile?.server === undefined)) return undefined;
  const isOpenToOthers = basis === 'convention' || !process.isAlone;
  if (isOpenToOthers && basis !== 'proven' && mayMentionPort(container, port)) return undefined;
  // EXPOSE is only documentation, and is often left behind when a port changes.
  if (listener.ports.isFromExpose && profile?.mentionedPorts?.includes(port)) return undefined;
  // A script may start a proxy in front of the server.
  const mayBeProxied = profile?.ports?.includes(port) ?? basis === 'server';
  if (!process.isAlone && basis !== 'proven' && mayBeProxied) return undefined;
  const isProven = basis === 'proven' && !hasUnknownListener(neighbors);
  const caveat = profile?.ports?.includes(port)
    ? `the image exposes port ${port}, so it may be configured to listen there`
    : open.length > 1
      ? `the container listens on several ports (${open.join(', ')})`
      : undefined;
  return { isProven, evidence, open, ...(caveat !== undefined && { caveat }) };
}

export function mayServe(containers: readonly ResolvedContainer[], port: number): boolean {
  return containers.some(
    (other) =>
      other.ports.includes(port) ||
      other.listener.ports?.value.includes(port) ||
      mayMentionPort(other, port),
  );
}

function hasUnknownListener(containers: readonly ResolvedContainer[]): boolean {
  return containers.some(
    ({ listener, process }) => listener.ports?.basis !== 'proven' && process.end === undefined,
  );
}

/** Checks whether a load balancer can connect to a port of a container. */
export function findTargetFault(
  container: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
  port: number,
): InferredFault | undefined {
  const closed = findClosedPort(container, neighbors, port);
  if (closed === undefined) return findLoopbackFault(container, neighbors, port);
  const { isProven, evidence, open, caveat } = closed;
  const isFromExpose = container.listener.ports?.isFromExpose === true;
  const doubt = isFromExpose
    ? `EXPOSE may be out of date, so check the application first. If it listens on ${port}, correct EXPOSE. Otherwise set`
    : `${isProven ? '' : 'The port is only inferred, so check the application first. '}Set`;
  return {
    isProven,
    key: `${port} ${open.join(' ')}`,
    symptom: { port },
    title: `Container ${container.name} receives traffic on port ${port}, but ${isProven ? 'listens' : 'appears to listen'} on ${open.join(' and ')}`,
    evidence,
    hint: `The load balancer marks the target unhealthy if nothing listens on that port. ${doubt} the container port to ${open.join(' or ')} (containerPort in the CDK, default 80), or make the application listen on ${port}.`,
    property: ['PortMappings'],
    ...(isFromExpose && { isFromExpose }),
    ...(open[0] !== undefined && { openPort: open[0] }),
    ...(caveat !== undefined && { caveat }),
  };
}

function findLoopbackFault(
  container: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
  port: number,
): InferredFault | undefined {
  const { name, command, process, listener } = container;
  const { loopback, ports } = listener;
  const isSamePort = ports?.value.includes(port) ?? (process.isAlone && neighbors.length === 0);
  if (loopback === undefined || !isSamePort) return undefined;
  const bindAll = (word: string) => word.replaceAll(loopback.value, '0.0.0.0');
  const value = command.map(bindAll);
  const imageCommand = command.length === 0 ? (container.profile?.cmd ?? []) : [];
  const isInCommand = value.join() !== command.join();
  return {
    isProven: loopback.basis === 'proven' && ports?.basis === 'proven',
    key: `${port}`,
    symptom: { port },
    title: `Container ${name} listens on port ${port} only on ${loopback.value}`,
    evidence: loopback.evidence,
    hint: 'A load balancer cannot reach a loopback address, so it marks the target unhealthy. Bind the application to 0.0.0.0.',
    property: locateCommand(container),
    ...(isInCommand && { fix: { summary: 'Listen on 0.0.0.0', value } }),
    ...(imageCommand.some((word) => word.includes(loopback.value)) && {
      imageCommand: imageCommand.map(bindAll),
    }),
  };
}
