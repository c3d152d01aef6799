import { filterObjects, type JsonObject } from '../../base/common/index.ts';

/** Whether a container definition maps a port, mentions it, or has settings that cannot be read. */
export function mayUsePort(containers: readonly JsonObject[], port: number): boolean {
  const mapsPort = ({ ContainerPort, HostPort, ContainerPortRange }: JsonObject) =>
    ContainerPortRange !== undefined || [Number(ContainerPort), Number(HostPort)].includes(port);
  const mention = new RegExp(`(?<!\\d)${port}(?!\\d)`);
  return containers.some(
    ({ PortMappings, Environment, Command, EntryPoint, EnvironmentFiles }) =>
      filterObjects(PortMappings).some(mapsPort) ||
      EnvironmentFiles !== undefined ||
      mention.test(JSON.stringify([Environment, Command, EntryPoint])),
  );
}
