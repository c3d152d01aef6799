import { asText, containsPlaceholder, type Path } from '../../../base/common/index.ts';
import { listGroupLoadBalancers } from '../../elbv2/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { list } from '../requests/request-values.ts';
import { findAddresses, findPortSetting } from './addresses.ts';
import type { Endpoint } from './endpoint.ts';
import { type EndpointIndex, findNamespaceId } from './endpoints.ts';
import { type ConfiguredContainer, listContainerSettings } from './settings.ts';

interface ConfiguredTask {
  readonly containerDefinitions: readonly ConfiguredContainer[];
}

/** An endpoint that a container's configuration names. */
export interface EndpointReference {
  readonly container: string;
  /** Null if the endpoint is in the command. */
  readonly variable: string | null;
  /** The setting in the task definition, in CloudFormation's spelling. */
  readonly path: Path;
  readonly endpoint: Endpoint;
  /** Undefined if the configuration leaves the port to the application. */
  readonly port: number | undefined;
  /** The environment variable that holds only the port. */
  readonly portPath: Path | null;
  /** False for a Service Connect name if the task does not use Service Connect. */
  readonly resolves: boolean;
  /** The secret or parameter that has the address, if the container has to read it itself. */
  readonly storedIn?: string;
}

/**
 * Lists the endpoints that the containers of a task definition refer to in their variables, secrets
 * and commands. A service's references to itself and its own load balancers are omitted.
 */
export function listEndpointReferences(
  context: EcsContext,
  endpoints: EndpointIndex,
  definition: ConfiguredTask,
  service: ServiceState | undefined,
): readonly EndpointReference[] {
  if (endpoints.size === 0) return [];
  const { account } = context;
  const namespace = service && findNamespaceId(context, service);
  const own = listOwnResources(context, service);
  const localNames = listLocalNames(definition);
  return definition.containerDefinitions.flatMap((container, index) => {
    const settings = listContainerSettings(account, container);
    const found = settings.flatMap((setting) =>
      findAddresses(setting, endpoints).flatMap((address) => {
        const endpoint = chooseEndpoint(endpoints.get(address.host) ?? [], namespace, address.port);
        if (endpoint === undefined || own.includes(endpoint.resource.id)) return [];
        return localNames.includes(address.host) ? [] : { setting, address, endpoint };
      }),
    );
    const hasExplicitDatabase = found.some(
      ({ setting, endpoint }) => !setting.isWholeSecret && endpoint.kind === 'database',
    );
    return found
      .filter(({ setting }) => !(setting.isWholeSecret && hasExplicitDatabase))
      .map(({ setting, address, endpoint }): EndpointReference => {
        const sibling = address.port === undefined ? findPortSetting(settings, setting) : undefined;
        const text = address.port ?? sibling?.text ?? address.schemePort ?? '';
        const isKnown =
          /^\d+$/.test(text) && !containsPlaceholder(text, account.other.invented ?? []);
        const base = ['ContainerDefinitions', index];
        return {
          container: container.name,
          variable: setting.variable,
          path: [...base, ...setting.path],
          endpoint,
          port: isKnown ? Number(text) : undefined,
          portPath: sibling?.source === 'environment' ? [...base, ...sibling.path] : null,
          resolves: endpoint.namespace === undefined || endpoint.namespace === namespace,
        };
      });
  });
}

/** Such a name is usually for links and allowed hosts, not for connections. */
export function listOwnResources(
  { account }: EcsContext,
  service: ServiceState | undefined,
): readonly string[] {
  if (service === undefined) return [];
  const loadBalancers = list(service.request['loadBalancers']).flatMap((entry) =>
    listGroupLoadBalancers(
      account.other,
      asText(entry['targetGroupArn']) ?? asText(entry['loadBalancerName']) ?? '',
    ),
  );
  return [service.arn, ...loadBalancers];
}

/** Names that may resolve inside the task. */
export function listLocalNames({ containerDefinitions }: ConfiguredTask): readonly string[] {
  return containerDefinitions.flatMap(({ settings: { links = [], extraHosts = [] } = {} }) => [
    ...links.flatMap((link) => link.split(':')),
    ...extraHosts.map(({ hostname }) => hostname),
  ]);
}

/** Service Connect takes precedence over DNS. The aliases of another namespace do not apply. */
function chooseEndpoint(
  candidates: readonly Endpoint[],
  namespace: string | undefined,
  port: string | undefined,
): Endpoint | undefined {
  const visible = [
    ...candidates.filter((endpoint) => namespace !== undefined && endpoint.namespace === namespace),
    ...candidates.filter((endpoint) => endpoint.namespace === undefined),
  ];
  const usable = visible.length === 0 && namespace === undefined ? candidates : visible;
  const matching = usable.find(({ ports }) => ports.includes(Number(port)));
  // One name can belong to several services, which the port tells apart.
  const isAmbiguous = new Set(usable.map(({ resource }) => resource.id)).size > 1;
  return matching ?? (isAmbiguous && port === undefined ? undefined : usable[0]);
}
