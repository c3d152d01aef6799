import {
  askAboutName,
  type Hint,
  joinHelp,
  listContainerDefinitions,
  suggestName,
} from '../../../base/common/index.ts';
import type { FailedServiceSnapshot, ServiceFailureCause } from './service-snapshot.ts';

const NAMES_SHOWN = 3;

/** Explains a host name that does not resolve for a service's containers. */
export function getUnknownHostHint(
  { definition, hostNames }: FailedServiceSnapshot,
  host: string,
): Hint {
  const { known = [], unknown = [] } = hostNames ?? {};
  const named = unknown.find((entry) => entry.host === host);
  const source = named === undefined ? '' : ` in ${named.variable ?? 'the command'}`;
  const cause = `The hostname "${host}"${source} does not resolve.`;
  const isSibling = listContainerDefinitions(definition).some(({ Name }) => Name === host);
  if (isSibling && definition?.properties['NetworkMode'] === 'awsvpc')
    return `${cause} Containers in an awsvpc task share a network, so connect to localhost instead.`;
  if (known.includes(host))
    return `${cause} Enable Service Connect on this service, in the namespace of the service that has this name, and add that service to DependsOn.`;
  const instruction =
    'Unlike Docker Compose, ECS does not register service names. Use Service Connect or Cloud Map, or pass the address to this container.';
  const closest = findClosestName(host, known);
  if (closest !== undefined)
    return joinHelp(
      cause,
      askAboutName(closest),
      'Only the names that Service Connect or Cloud Map registers resolve.',
    );
  const names =
    known.length === 0
      ? ''
      : ` Registered names include ${known.slice(0, NAMES_SHOWN).join(', ')}.`;
  return `${cause} ${instruction}${names}`;
}

/** Also matches a name with another namespace or suffix, such as `api-service` for `api.shop`. */
function findClosestName(host: string, known: readonly string[]): string | undefined {
  const getFirstWord = (name: string) => name.split(/[._-]/)[0];
  return (
    suggestName(host, known) ?? known.find((name) => getFirstWord(name) === getFirstWord(host))
  );
}

/** Adds a name in the configuration of a failing container that resolves nowhere on AWS. */
export function addUnknownHost(
  service: FailedServiceSnapshot,
  cause: ServiceFailureCause,
): ServiceFailureCause {
  const { unknown = [] } = service.hostNames ?? {};
  const failing = unknown.length === 0 ? [] : (service.findFailingClients?.() ?? []);
  const found = unknown.find(({ container }) => failing.includes(container));
  if (found === undefined) return cause;
  if (cause.unknownHost === found.host) return cause;
  return { ...cause, ...joinHelp(cause.hint, getUnknownHostHint(service, found.host)) };
}
