import { filterObjects, listContainerDefinitions } from '../../../base/common/index.ts';
import { type ContainerView, isFailedTask } from '../../../base/events/index.ts';
import { hasTrait } from '../../../base/findings/index.ts';
import {
  type FailedServiceSnapshot,
  findContainerDefinition,
  locateContainer,
  type ServiceFailureCause,
} from './service-snapshot.ts';

const PORT_SYSCTL = 'net.ipv4.ip_unprivileged_port_start';
const FIRST_UNPRIVILEGED_PORT = 1024;

const DENIED =
  /permission ?denied(?! (for|to) )|EACCES|requires elevated privileges|permission to access that port/i;
/** Gunicorn reports a failed bind as a failed connection to its own address. */
const GUNICORN_BIND = /Can't connect to \('/;
const BIND = /\bbind|listen|socket|\bport\b|connection to \('/i;
const PORT = /(?:[\d\]*\s"']:|::|localhost:|\bport[:= ]+|', )(\d{1,5})(?![\d:.])/gi;
const TIME = /\d\d:\d\d:\d\d([.,]\d+)?( ?[+-]\d\d:?\d\d)?/g;
const PATH = /(^|[\s'"`(:=])\.{0,2}\/[\w.]|\.sock\b/;
/** An error that says nothing of what was denied. */
const BARE_DENIAL =
  /^[^'"/]*(?:^|error\b[\s:\]]*|exception:|\])\s*(EACCES|permission denied|EACCES: permission denied)( \(os error 13\))?\W*$|Os \{ code: 13,/i;

/** Explains a failure by output that shows a denied attempt to listen on a port below 1024. */
export function addLowPortCause(
  service: FailedServiceSnapshot,
  cause: ServiceFailureCause,
): ServiceFailureCause {
  if (!hasTrait(cause.code, 'may-be-low-port')) return cause;
  const [member, index] = cause.path;
  const isExit = hasTrait(cause.code, 'exit');
  const exited =
    member === 'ContainerDefinitions'
      ? listContainerDefinitions(service.definition)[Number(index)]
      : undefined;
  const task = service.view.tasks.find(isFailedTask);
  for (const container of task?.containers ?? []) {
    const { name } = container;
    if (isExit && exited !== undefined && exited['Name'] !== name) continue;
    const denial = findDenial(service, container, isExit);
    if (denial === undefined) continue;
    const { port, isCertain } = denial;
    const fix = describeFix(service, name, port);
    if (!isCertain) {
      const hint = `Permission was denied, probably for port ${port}: only root can listen on a port below 1024. ${fix}`;
      return { ...cause, hint };
    }
    return {
      code: cause.code,
      symptom: { ...cause.symptom, port },
      title: `${cause.title}: ${isExit ? 'it' : `container ${name}`} is not allowed to listen on port ${port}`,
      ...locateContainer(service, name),
      hint: `Unlike with "docker run", only root can listen on a port below 1024 on Fargate or in host mode. ${fix}`,
    };
  }
  return cause;
}

function findDenial(
  service: FailedServiceSnapshot,
  { name, logTail }: ContainerView,
  hasExited: boolean,
): { readonly port: number; readonly isCertain: boolean } | undefined {
  const lines = logTail
    .filter((line) => DENIED.test(line) || GUNICORN_BIND.test(line))
    .map((line) => line.replace(TIME, ''));
  // Gunicorn prints the same line if its address is wrong or in use.
  const hasOtherReason = logTail.some((line) => /in use|invalid address/i.test(line));
  const binds = lines.filter((line) =>
    GUNICORN_BIND.test(line) ? !hasOtherReason : BIND.test(line),
  );
  const isDenied = (port: number) => port > 0 && port < getFirstAllowedPort(service);
  const named = binds.flatMap((line) =>
    [...line.matchAll(PORT)].slice(-1).map((match) => Number(match[1])),
  );
  const { PortMappings } = findContainerDefinition(service, name)?.properties ?? {};
  const ports = filterObjects(PortMappings).map(({ ContainerPort }) => Number(ContainerPort));
  // A container that keeps running may not need a port that it does not map.
  const port = named.find((one) => isDenied(one) && (hasExited || ports.includes(one)));
  if (port !== undefined && !binds.every((line) => /\.sock\b|unix:/.test(line)))
    return { port, isCertain: true };
  const mapped = ports.find(isDenied);
  if (mapped === undefined || named.length > 0) return undefined;
  if (binds.some((line) => !PATH.test(line))) return { port: mapped, isCertain: true };
  const isBare = hasExited && lines.some((line) => BARE_DENIAL.test(line));
  return isBare ? { port: mapped, isCertain: false } : undefined;
}

/** Docker, which runs the tasks on EC2, lifts the restriction in every network that it creates. */
function getFirstAllowedPort({ service, definition }: FailedServiceSnapshot): number {
  const control = listContainerDefinitions(definition)
    .flatMap(({ SystemControls }) => filterObjects(SystemControls))
    .findLast(({ Namespace }) => Namespace === PORT_SYSCTL);
  if (control !== undefined) return Number(control['Value']);
  const { NetworkMode: mode } = definition?.properties ?? {};
  const isDocker = mode === 'bridge' || service.properties['LaunchType'] === 'EC2';
  return isDocker && mode !== 'host' ? 0 : FIRST_UNPRIVILEGED_PORT;
}

function describeFix({ definition }: FailedServiceSnapshot, name: string, port: number): string {
  const move = `Make the application listen on a port such as ${8000 + port}, and use that as the container port in the port mapping, load balancer target, health checks and security group rules.`;
  return definition?.properties['NetworkMode'] === 'host'
    ? move
    : `${move} To keep port ${port}, set ${PORT_SYSCTL} to 0 in the SystemControls of container ${name}.`;
}
