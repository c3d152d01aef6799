import { asNumber, asText, extractName, type TaskId } from '../../../base/common/index.ts';
import type { ConnectionProblem } from '../../../base/events/index.ts';
import { listResourcesOfType, type ResourceStore } from '../../resources/index.ts';
import {
  findDiscoveryHostname,
  findDiscoveryService,
  findDiscoveryVpc,
} from '../../servicediscovery/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { list } from '../requests/request-values.ts';
import { listConnectAliases } from '../requests/service-rules-connect.ts';
import { findOwningService, getDeployment, getTaskDefinition } from '../state.ts';
import { getEffectiveDefinition } from '../tasks/task-overrides.ts';
import {
  checkEndpointAccess,
  describeClient,
  isLateEndpoint,
  listTaskReferences,
  type TaskConnection,
} from './access.ts';
import { type EndpointIndex, findNamespaceId } from './endpoints.ts';
import { listLocalNames } from './references.ts';

/** A host name that a task can use: one that it refers to, or that of another service. */
export interface TaskName {
  readonly host: string;
  /** The ID of the Service Connect namespace. Undefined for a name in DNS. */
  readonly namespace: string | undefined;
  readonly ports: readonly number[];
  /** Whether the task's configuration contains the name. */
  readonly isReferenced: boolean;
  /** Whether only the task's own service answers at the name. */
  readonly isOwn: boolean;
  /** Whether security groups, network ACLs, routes or DNS prevent every connection. */
  readonly isBlocked: boolean;
}

const BLOCKING: readonly ConnectionProblem['type'][] = [
  'rules',
  'network',
  'private-dns',
  'outside-vpc',
];
const HOST_NAME = /^\w[\w.-]*$/;

export function listTaskNames(
  context: EcsContext,
  index: EndpointIndex,
  id: TaskId,
): readonly TaskName[] {
  const task = context.state.tasks[id];
  if (task === undefined) return [];
  const service = findOwningService(context.state, task);
  const definition = getEffectiveDefinition(context.state, task);
  const client = describeClient(context, task);
  const ownNamespace = service && findNamespaceId(context, service);
  const references = listTaskReferences(context, index, task);
  const localNames = listLocalNames(definition);
  return [...index].flatMap(([host, all]) => {
    if (!HOST_NAME.test(host) || localNames.includes(host)) return [];
    const isConnect = all.some(
      (one) => one.namespace && one.namespace === ownNamespace && !isLateEndpoint(one, client),
    );
    const namespace = isConnect ? ownNamespace : undefined;
    const endpoints = all.filter((one) => one.namespace === namespace);
    const referenced = references.filter(({ endpoint }) => endpoints.includes(endpoint));
    const services = endpoints
      .filter(({ kind }) => kind === 'service')
      .map((endpoint) => ({ endpoint, port: undefined, portPath: null, resolves: true }));
    const uses = referenced.length > 0 ? referenced : services;
    if (uses.length === 0) return [];
    const isOwn = endpoints.every(({ resource }) => resource.id === service?.arn);
    const isBlocked = uses.every((use) => {
      const problem = checkEndpointAccess(context, client, use);
      return problem !== undefined && BLOCKING.includes(problem.type);
    });
    const ports = [...new Set(uses.flatMap(({ port, endpoint }) => port ?? endpoint.ports))];
    const isReferenced = referenced.some(({ storedIn }) => storedIn === undefined);
    return { host, namespace, ports, isReferenced, isOwn, isBlocked: isBlocked && !isOwn };
  });
}

/** Like `listTaskNames`, for a container outside ECS, which can use only names in DNS. */
export function listReferencedNames(connections: readonly TaskConnection[]): readonly TaskName[] {
  const usable = connections.filter(
    ({ endpoint, resolves }) => resolves && HOST_NAME.test(endpoint.host),
  );
  return [...new Set(usable.map(({ endpoint }) => endpoint.host))].map((host) => {
    const uses = usable.filter(({ endpoint }) => endpoint.host === host);
    const ports = [...new Set(uses.flatMap(({ port, endpoint }) => port ?? endpoint.ports))];
    const isBlocked = uses.every(
      ({ blocked }) => blocked && BLOCKING.includes(blocked.problem.type),
    );
    const isReferenced = uses.some(({ storedIn }) => storedIn === undefined);
    return { host, namespace: undefined, ports, isReferenced, isOwn: false, isBlocked };
  });
}

/** Lists the Cloud Map names that resolve to the address of a task. */
export function listDiscoveryNames({ state, account }: EcsContext, id: TaskId): readonly string[] {
  const task = state.tasks[id];
  const service = task && findOwningService(state, task);
  if (service === undefined || !task?.deployment) return [];
  const { settings } = getDeployment(service, task.deployment).revision;
  return list(settings['serviceRegistries']).flatMap(
    ({ registryArn }) =>
      findAddressRecord(account.other, extractName(asText(registryArn) ?? '')) ?? [],
  );
}

/** Lists all Cloud Map names that can resolve to the address of a task. */
export function listDiscoveryHosts({ account }: EcsContext): readonly string[] {
  return listResourcesOfType(account.other, 'AWS::ServiceDiscovery::Service').flatMap(
    ([id]) => findAddressRecord(account.other, id) ?? [],
  );
}

function findAddressRecord(store: ResourceStore, serviceId: string): string | undefined {
  const host = findDiscoveryHostname(store, serviceId)?.toLowerCase() ?? '';
  const resolves =
    findDiscoveryService(store, serviceId)?.recordTypes.includes('A') &&
    findDiscoveryVpc(store, serviceId)?.resolvesPrivateNames !== false;
  return resolves && HOST_NAME.test(host) ? host : undefined;
}

/** A port of a Service Connect name, and the containers that answer at it. */
export interface ConnectRoute {
  readonly port: number;
  /** Whether the proxy balances HTTP/1.1 requests instead of connections. */
  readonly isHttp: boolean;
  readonly targets: readonly { task: TaskId; container: string; port: number }[];
}

export function listConnectRoutes(
  context: EcsContext,
  namespace: string,
  host: string,
): readonly ConnectRoute[] {
  return Object.values(context.state.services)
    .filter((service) => service.status === 'ACTIVE')
    .filter((service) => findNamespaceId(context, service) === namespace)
    .flatMap((service) =>
      listConnectAliases(context, service).flatMap(({ host: name, port, exposed }) => {
        if (name.toLowerCase() !== host || port === undefined) return [];
        const targets = listTargets(context, service, asText(exposed['portName']));
        const isHttp = targets.length > 0 && targets.every((target) => target.isHttp);
        return { port, isHttp, targets };
      }),
    );
}

/** Only running tasks receive connections. An earlier revision may use another container port. */
function listTargets({ state }: EcsContext, service: ServiceState, portName: string | undefined) {
  return (Object.keys(service.taskIds) as TaskId[]).flatMap((id) => {
    const task = state.tasks[id];
    if (task === undefined || task.phase === 'starting' || task.phase === 'stopping') return [];
    const { request } = getTaskDefinition(state, task.taskDefinition);
    return list(request['containerDefinitions']).flatMap(({ name: container, portMappings }) =>
      list(portMappings).flatMap(({ name, containerPort, appProtocol }) => {
        const port = asNumber(containerPort);
        if (name !== portName || port === undefined) return [];
        return { task: id, container: String(container), port, isHttp: appProtocol === 'http' };
      }),
    );
  });
}
