import {
  asNumber,
  asText,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, isSpecified, list } from './request-values.ts';

const MAX_PORT = 65_535;

interface PortRange {
  readonly first: number;
  readonly last: number;
  readonly protocol: string;
}

/** A mapping has either one port or an ascending range (ECS rule 1.114). */
export function validatePortRanges(
  { name, portMappings }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return list(portMappings).flatMap((mapping, index) => {
    const { containerPort, containerPortRange: range } = mapping;
    const path = [...at, 'portMappings', index, 'containerPortRange'];
    const { first, last } = parseRange(range) ?? { first: 0, last: 0 };
    const container = `container '${asText(name) ?? ''}'`;
    return [
      // Source: the ECS team in aws/amazon-ecs-agent#3584. The message follows that of a range.
      ...['containerPort', 'hostPort'].flatMap((member) => {
        const port = asNumber(mapping[member]) ?? 0;
        return errorIf(
          port < 0 || port > MAX_PORT,
          `Invalid '${member}' setting for ${container}.`,
          path.with(-1, member),
          `Use a port from 1 to ${MAX_PORT}.`,
        );
      }),
      ...errorIf(
        isSpecified(range) && isSpecified(containerPort),
        `Invalid port mapping for ${container}, cannot specify both single port and port range.`,
        path,
        'Remove either ContainerPort or ContainerPortRange.',
      ),
      ...errorIf(
        first > last || last > MAX_PORT,
        `Invalid 'containerPortRange' setting for ${container}.`,
        path,
        `Write the lower port first, and use ports up to ${MAX_PORT}.`,
      ),
    ];
  });
}

/**
 * Containers share the task's ports with `awsvpc`, otherwise the host's (ECS rules 1.105, 1.125).
 */
export function validateUniquePorts(
  { networkMode }: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  const isAwsvpc = networkMode === 'awsvpc';
  const member = isAwsvpc ? 'containerPort' : 'hostPort';
  const used: (PortRange & { readonly owner: string })[] = [];
  return containers.flatMap(({ name, portMappings }, index) =>
    list(portMappings).flatMap((mapping, at) => {
      const ports = isAwsvpc ? readContainerPorts(mapping) : readHostPort(mapping);
      if (ports === undefined) return [];
      const other = used.find((range) => rangesOverlap(range, ports));
      const owner = asText(name) ?? '';
      used.push({ ...ports, owner });
      if (other === undefined) return [];
      const port = Math.max(other.first, ports.first);
      const protocol = ports.protocol.toUpperCase();
      const message = isAwsvpc
        ? `${protocol} container port '${port}' is used multiple times in task when networkMode=awsvpc.`
        : `${protocol} host port '${port}' is mapped multiple times in task.`;
      const path = ['containerDefinitions', index, 'portMappings', at, member];
      const instruction = isAwsvpc
        ? `Configure ${owner} to listen on a different port and map that port.`
        : 'Use a different host port.';
      const hint =
        other.owner === owner
          ? 'Remove the duplicate port mapping.'
          : `Container ${other.owner} already uses this port. ${instruction}`;
      return [{ message, path, hint }];
    }),
  );
}

function rangesOverlap(range: PortRange, other: PortRange): boolean {
  return (
    range.protocol === other.protocol && range.first <= other.last && other.first <= range.last
  );
}

function readContainerPorts({
  containerPort,
  containerPortRange,
  protocol,
}: JsonObject): PortRange | undefined {
  const port = asNumber(containerPort);
  const range = port === undefined ? parseRange(containerPortRange) : { first: port, last: port };
  return range && { ...range, protocol: asResolvedString(protocol) ?? 'tcp' };
}

/** A missing or zero host port is assigned dynamically. */
function readHostPort({ hostPort, protocol }: JsonObject): PortRange | undefined {
  const port = asNumber(hostPort) ?? 0;
  return port === 0
    ? undefined
    : { first: port, last: port, protocol: asResolvedString(protocol) ?? 'tcp' };
}

/** `8080-8090` */
function parseRange(range: JsonValue | undefined): { first: number; last: number } | undefined {
  const [, first, last] = /^(\d+)-(\d+)$/.exec(asResolvedString(range) ?? '') ?? [];
  return first === undefined ? undefined : { first: Number(first), last: Number(last) };
}
