import { getUnknownHostHint } from '../../../analysis/diagnosis/ecs/host-names.ts';
import {
  type ContainerSnapshot,
  type FailedServiceSnapshot,
  findContainerDefinition,
  type ServiceFailureCause,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { filterObjects, findErrorLines, toHelp } from '../../../base/common/index.ts';
import {
  findOutputCause,
  NO_TEMPORARY_DIRECTORY,
  omitSurvivedLines,
  selectFinalLines,
  showsSymptom,
} from '../../../base/messages/index.ts';

/** Reads a name without dots from the error that it does not resolve. */
const UNKNOWN_HOST =
  /(?:ENOTFOUND|EAI_AGAIN|bad address|host name|in upstream|dial tcp: lookup|resolve host:?|UnknownHostException:?|getaddrinfo for|server host)\s+["'`]?([a-z0-9][a-z0-9_-]*)(?![\w.-])/i;

/** Recognizes common template mistakes in a container's last log lines. */
export function explainExit(
  service: FailedServiceSnapshot,
  name: string,
  logTail: readonly string[],
): Pick<ServiceFailureCause, 'hint' | 'unknownHost'> {
  const { definition } = service;
  const { ContainerDefinitions: all, NetworkMode: network, Volumes } = definition?.properties ?? {};
  const containers = filterObjects(all);
  const denied = logTail.filter((line) => /permission denied|EACCES/i.test(line));
  const mounts = filterObjects(containers.find(({ Name }) => Name === name)?.['MountPoints']);
  const lacksTemporary = logTail.some((line) => NO_TEMPORARY_DIRECTORY.test(line));
  const mount = mounts.find(
    ({ ContainerPath: path }) =>
      (lacksTemporary && path === '/tmp') || denied.some((line) => line.includes(String(path))),
  );
  if (mount !== undefined) {
    const volume = filterObjects(Volumes).find(({ Name }) => Name === mount['SourceVolume']);
    return {
      hint:
        volume?.['EFSVolumeConfiguration'] === undefined
          ? 'Only root can write to a new volume, unless the image declares the directory as a VOLUME. Change its owner in the Dockerfile and then declare it, or change its owner first from a container that runs as root.'
          : 'Only root can write to a new EFS file system. Mount it through an access point with a PosixUser and its own root directory.',
    };
  }
  const explainHost = (host: string) => ({
    ...toHelp(getUnknownHostHint(service, host)),
    unknownHost: host,
  });
  const misspelled = service.hostNames?.unknown.find(
    ({ container, host }) =>
      container === name &&
      logTail.some((line) => showsSymptom(line, 'unknown-host') && line.includes(host)),
  );
  if (misspelled !== undefined) return explainHost(misspelled.host);
  const zone = getCloudMapHint(service, logTail);
  if (zone !== undefined) return { hint: zone };
  if (hasEntryPointWithoutCommand(findContainerDefinition(service, name)))
    return { hint: MISSING_COMMAND_HINT };
  const host = logTail.map((line) => UNKNOWN_HOST.exec(line)?.[1]).findLast(Boolean);
  if (host !== undefined && host !== 'localhost') return explainHost(host);
  if (network === 'host' || !logTail.some((line) => showsSymptom(line, 'refused-at-localhost')))
    return {
      hint:
        adviseOnOutput(logTail, definition !== undefined) ??
        "Check the container's last log lines, then correct its image, command or configuration.",
    };
  return {
    hint:
      network === 'awsvpc' && containers.length > 1
        ? 'A connection to localhost was refused, and the containers in a task start at the same time. Use DependsOn to wait until the other container is HEALTHY, or retry the connection.'
        : 'A connection to localhost was refused, and localhost is the container itself. Pass it the address of the service that it needs.',
  };
}

/** Returns undefined if the output shows no error. */
export function adviseOnOutput(
  logTail: readonly string[],
  hasDefinition: boolean,
): string | undefined {
  const known = findOutputCause(selectFinalLines(logTail));
  if (known && !(known.isInDefinition && hasDefinition)) return `${known.title}. ${known.hint}`;
  if (!known && findErrorLines(omitSurvivedLines(logTail)).length === 0) return undefined;
  return 'Correct what its output names, in the image, the command or the configuration.';
}

/** Recognizes a program that Linux could not start, so that its exit code means nothing. */
export function explainFailedExec(logTail: readonly string[]): string | undefined {
  const log = logTail.join('\n');
  const remedy = 'Save the script with LF line endings, and build the image again.';
  if (/(\\r|\r|\^M)['’]?: (bad interpreter|No such file|(command )?not found)/.test(log))
    return `A start script has CRLF line endings. ${remedy}`;
  const [found, path = 'The program'] =
    /(?:^exec (\S+):|exec user process caused:?) "?no such file or directory/m.exec(log) ?? [];
  return (
    found &&
    `${path} exists, but its interpreter does not. For a script, the usual cause is CRLF line endings. ${remedy} Otherwise, the image lacks the program in the #! line, or the C library of a binary.`
  );
}

export const MISSING_COMMAND_HINT =
  "Setting EntryPoint also discards the image's CMD. Set Command to the program to run.";

/** Entry points that do nothing without arguments. */
const LAUNCHER =
  /entrypoint|\.sh$|(^|\/)((ba|da|a|z)?sh|python[\d.]*|node|ruby|php|java|tini|dumb-init)$/;

export function hasEntryPointWithoutCommand(containerDef: ContainerSnapshot | undefined): boolean {
  const { EntryPoint: words, Command } = containerDef?.properties ?? {};
  if (!Array.isArray(words) || (Array.isArray(Command) && Command.length > 0)) return false;
  const last = String(words.at(-1));
  return (
    last === '--' ||
    (words.length === 2 && last === '-c') ||
    (words.length === 1 && LAUNCHER.test(last))
  );
}

/** A Cloud Map name needs a registered task and a VPC with DNS hostnames. */
function getCloudMapHint(
  { resources }: FailedServiceSnapshot,
  logTail: readonly string[],
): string | undefined {
  const lines = logTail.filter((line) => showsSymptom(line, 'unknown-host'));
  const zone = resources.find(
    ({ type, properties }) =>
      type === 'AWS::ServiceDiscovery::PrivateDnsNamespace' &&
      lines.some((line) => line.includes(`.${properties['Name']}`)),
  );
  if (zone === undefined) return undefined;
  const { Name: name, Vpc: id } = zone.properties;
  const vpc = resources.find(({ physicalId }) => physicalId === id);
  const hostNames = String(vpc?.properties['EnableDnsHostnames'] ?? false);
  if (vpc !== undefined && hostNames === 'false')
    return `Names in ${name} resolve only in a VPC with DNS hostnames. Set EnableDnsHostnames to true on ${vpc.logicalId}.`;
  const condition = vpc === undefined ? ` and ${id} has EnableDnsHostnames set` : '';
  return `A name in ${name} resolves only if its service has a running task${condition}. Add that service to this service's DependsOn.`;
}
