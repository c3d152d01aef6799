import { asNumber, type JsonObject, type Path } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, isSpecified, list, toPropertyName } from './request-values.ts';

export function validateNetworkMode(
  { networkMode: mode }: JsonObject,
  container: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  if (mode === 'none') {
    const message = 'Port mappings are not supported when networkMode=none.';
    const hint = 'Remove PortMappings, or use another NetworkMode.';
    return errorIf(isSpecified(container['portMappings']), message, [...at, 'portMappings'], hint);
  }
  if (mode === 'awsvpc')
    return [...validateHostPorts(mode, container, at), ...validateAwsvpcSettings(container, at)];
  if (mode !== 'host') return [];
  return [...validateHostPorts(mode, container, at), ...validateHostSettings(container, at)];
}

/** See ECS rule 1.138. AWS's wording has not been observed. */
function validateHostSettings(
  { links, portMappings }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  const ranged = list(portMappings).findIndex(({ containerPortRange: range }) =>
    isSpecified(range),
  );
  return [
    ...errorIf(
      isSpecified(links),
      'Links are not supported when networkMode=host',
      [...at, 'links'],
      'Remove Links. The containers reach each other on localhost.',
    ),
    ...errorIf(
      ranged >= 0,
      'Port ranges are not supported when networkMode=host',
      [...at, 'portMappings', ranged, 'containerPortRange'],
      'Map single ports, or use the bridge or awsvpc network mode.',
    ),
  ];
}

/**
 * These modes cannot remap ports (ECS rules 7.9, 7.10). AWS's wording for mode `none` has not been
 * observed. Reserved ports such as 22 are checked at placement, because they are configurable.
 */
function validateHostPorts(
  mode: 'awsvpc' | 'host',
  { portMappings }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return list(portMappings).flatMap(({ hostPort, containerPort }, index) => {
    const [host, inside] = [asNumber(hostPort) ?? 0, asNumber(containerPort)];
    const message = `When networkMode=${mode}, the host ports and container ports in port mappings must match.`;
    const differs = host !== 0 && inside !== undefined && host !== inside;
    const hint = 'Remove HostPort, or set it to the same value as ContainerPort.';
    return errorIf(differs, message, [...at, 'portMappings', index, 'hostPort'], hint);
  });
}

/** The wording is from third-party quotations and may be partial. */
const UNSUPPORTED_WITH_AWSVPC = {
  links: 'Links are not supported',
  hostname: 'hostname is not supported on container',
  extraHosts: 'Extra hosts are not supported on container',
  dnsServers: 'DNS servers are not supported on container',
  disableNetworking: 'Disable Networking is not supported on container',
} as const;

/** Containers share the task's network namespace and cannot reconfigure it (ECS rule 1.82). */
function validateAwsvpcSettings(container: JsonObject, at: Path): readonly EcsRequestError[] {
  return Object.entries(UNSUPPORTED_WITH_AWSVPC).flatMap(([member, message]) => {
    const isSet = isSpecified(container[member]) && container[member] !== false;
    const hint = `Remove ${toPropertyName(member)}. The containers share the task's network and reach each other on localhost.`;
    return errorIf(isSet, `${message} when networkMode=awsvpc`, [...at, member], hint);
  });
}

/**
 * Service Connect identifies ports by name (ECS rule 1.86). The wording is from third-party
 * quotations and may be partial.
 */
export function validatePortNames(containers: readonly JsonObject[]): readonly EcsRequestError[] {
  const seen = new Set<string>();
  return containers.flatMap(({ portMappings }, index) =>
    list(portMappings).flatMap((mapping, at) => {
      const name = asResolvedString(mapping['name']) ?? '';
      const isDuplicate = name !== '' && seen.has(name);
      seen.add(name);
      const path = ['containerDefinitions', index, 'portMappings', at, 'name'];
      const hint = 'Give each port mapping in the task definition its own Name.';
      return errorIf(isDuplicate, `port mapping name ${name} is already used`, path, hint);
    }),
  );
}
