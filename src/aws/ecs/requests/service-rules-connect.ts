import {
  asNumber,
  asText,
  formatChoices,
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  withDetail,
} from '../../../base/common/index.ts';
import { getNamespaceStatus, lookUpNamespace } from '../../servicediscovery/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { ecsFailures } from '../failures.ts';
import type { Cluster, ServiceState } from '../model.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  findDuplicateIndex,
  getMember,
  isSpecified,
  list,
} from './request-values.ts';

const PATH = ['serviceConnectConfiguration'];
const MAX_ALIASES = 1;
const ALIAS_NAME = /^[a-z0-9_.][a-z0-9_.-]{0,126}$/;
const DISCOVERY_NAME = /^[a-z0-9_][a-z0-9_-]{0,63}$/;

/** Checks discovery names and client aliases (ECS rules 1.72, 1.73, 7.16). */
export function validateServiceConnect(request: JsonObject): readonly EcsRequestError[] {
  const services = listEndpoints(request);
  const names = services.map(getDiscoveryName);
  const duplicate = findDuplicateIndex(names);
  return [
    ...services.flatMap(validateEndpoint),
    ...errorIf(duplicate >= 0, formatDuplicateName(names[duplicate] ?? ''), [
      ...PATH,
      'services',
      duplicate,
    ]),
  ];
}

function validateEndpoint(exposed: JsonObject, index: number): readonly EcsRequestError[] {
  const aliases = list(exposed['clientAliases']);
  const path = [...PATH, 'services', index];
  const tooMany = `${aliases.length} clientAliases exceeds the max limit of ${MAX_ALIASES}`;
  return [
    ...errorIf(aliases.length > MAX_ALIASES, tooMany, [...path, 'clientAliases']),
    ...aliases.flatMap(({ port, dnsName }, at) => [
      ...errorIf(!isValidName(dnsName, ALIAS_NAME), 'The DNS name that you provided is invalid', [
        ...path,
        'clientAliases',
        at,
        'dnsName',
      ]),
      ...errorIf(!isSpecified(port), 'A client alias requires a port.', [
        ...path,
        'clientAliases',
        at,
      ]),
    ]),
    ...errorIf(
      !isValidName(exposed['discoveryName'], DISCOVERY_NAME), // AWS's wording has not been observed.
      'A discovery name can have up to 64 lowercase letters, digits, underscores and hyphens, and cannot start with a hyphen.',
      [...path, 'discoveryName'],
    ),
  ];
}

function isValidName(value: JsonValue | undefined, pattern: RegExp): boolean {
  const name = asResolvedString(value) ?? '';
  return name === '' || pattern.test(name);
}

/** Each `portName` must match a port mapping (ECS rule 1.71). */
export function validateConnectPorts(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  const mappings = containers.flatMap(({ portMappings }) => list(portMappings));
  const portNames = mappings.map(({ name }) => name);
  if (portNames.some((name) => isSpecified(name) && asResolvedString(name) === undefined))
    return [];
  return listEndpoints(request).flatMap(({ portName }, index) => {
    const name = asResolvedString(portName);
    const isUnknown = name !== undefined && !portNames.includes(name);
    const message = `portName(${name ?? ''}) does not refer to any named PortMapping in the container definitions`;
    const hint = formatPortNameHint(name, portNames.map(asResolvedString));
    return errorIf(isUnknown, message, [...PATH, 'services', index, 'portName'], hint);
  });
}

/**
 * Each `portName` must match a port mapping (ECS rule 1.131). AWS's wording has not been observed.
 */
export function validateLatticePorts(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  return validatePortNames(
    request,
    containers,
    'vpcLatticeConfigurations',
    (name) =>
      `portName(${name}) does not refer to any named PortMapping in the container definitions`,
  );
}

/** Reports each entry of the field whose `portName` no port mapping has. */
export function validatePortNames(
  request: JsonObject,
  containers: readonly JsonObject[],
  field: string,
  formatMessage: (name: string | undefined) => string,
): readonly EcsRequestError[] {
  const mappings = containers.flatMap(({ portMappings }) => list(portMappings));
  const portNames = mappings.flatMap(({ name }) =>
    name === undefined ? [] : [asResolvedString(name)],
  );
  return list(request[field]).flatMap(({ portName }, index) => {
    const name = asResolvedString(portName);
    const isUnknown =
      name !== undefined && !portNames.includes(name) && !portNames.includes(undefined);
    const hint = formatPortNameHint(name, portNames);
    return errorIf(isUnknown, formatMessage(name), [field, index, 'portName'], hint);
  });
}

function formatPortNameHint(
  name: string | undefined,
  portNames: readonly (string | undefined)[],
): string {
  const named = portNames.filter((portName) => portName !== undefined);
  if (named.length === 0) return `Set Name to ${name} on the port mapping.`;
  return `Set PortName to a named port mapping (${formatChoices(name ?? '', named)}), or give a port mapping the Name ${name}.`;
}

/**
 * The request or cluster must specify a namespace, in which discovery names are unique (ECS rules
 * 1.70, 1.97, 7.16). An external namespace is assumed to exist.
 */
export function validateConnectNamespace(
  context: EcsContext,
  request: JsonObject,
  self: Pick<ServiceState, 'arn' | 'cluster'>,
): readonly EcsRequestError[] {
  if (!isConnectEnabled(request)) return [];
  const { clusters } = context.state;
  const cluster = clusters[self.cluster];
  const namespace = resolveNamespace(request, cluster);
  const path = [...PATH, 'namespace'];
  if (namespace === undefined) {
    // An external cluster may have a default namespace.
    return errorIf(cluster?.assumed === false, 'Namespace is missing', path);
  }
  if (!checkNamespaceExists(context, namespace)) {
    const failure = ecsFailures.namespaceNotFound.create({ namespace });
    return [{ ...failure, path, code: 'NamespaceNotFoundException' }];
  }
  return validateUniqueNames(context, request, { ...self, namespace });
}

/** ECS creates a cluster's default namespace if necessary. */
function checkNamespaceExists(context: EcsContext, namespace: string): boolean {
  const { account, state } = context;
  const isClusterDefault = Object.values(state.clusters).some(
    (cluster) => getDefaultNamespace(cluster) === namespace,
  );
  if (isClusterDefault) return true;
  const status = getNamespaceStatus(account.discovery, account.other, namespace);
  if (status === 'outside') {
    recordEcsAssumption(
      context,
      `Cloud Map namespace ${namespace} exists outside the template`,
      'dependency',
    );
  }
  return status === 'there' || status === 'outside';
}

function validateUniqueNames(
  context: EcsContext,
  request: JsonObject,
  { arn: own, namespace }: Pick<ServiceState, 'arn'> & { readonly namespace: string },
): readonly EcsRequestError[] {
  const { arn: namespaceArn } = lookUpNamespace(context.account.other, namespace);
  const usedNames = listOtherEndpoints(context, own, namespace).map(getDiscoveryName);
  return listEndpoints(request).flatMap((exposed, index): readonly EcsRequestError[] => {
    const name = getDiscoveryName(exposed);
    const holder = name && findOutsideHolder(context, namespace, name);
    if (name === undefined || !(holder || usedNames.includes(name))) return [];
    const failure = ecsFailures.discoveryNameInUse.create({ namespace: namespaceArn });
    const summary = `The discovery name ${name} is already used by ${holder}`;
    const described = holder ? withDetail(failure, { summary }) : failure;
    return [{ ...described, path: [...PATH, 'services', index], code: 'ClientException' }];
  });
}

/** Returns the ECS service outside the stacks that the facts of the account list for a name. */
function findOutsideHolder(
  context: EcsContext,
  namespace: string,
  name: string,
): string | undefined {
  const { taken, other } = context.account;
  const { id } = lookUpNamespace(other, namespace);
  const holder = list(getAtPath(taken, ['resources', 'AWS::ServiceDiscovery::Service'])).find(
    ({ NamespaceId, Name }) => Name === name && lookUpNamespace(other, `${NamespaceId}`).id === id,
  );
  const service = asText(holder?.['ManagedBy']);
  if (holder !== undefined && service === undefined)
    recordEcsAssumption(
      context,
      `Service Connect can use the name ${name}, although its namespace has a Cloud Map service of that name`,
      'dependency',
    );
  return service;
}

function listOtherEndpoints(
  { state: { services, clusters }, account: { other } }: EcsContext,
  own: ServiceState['arn'],
  namespace: string,
): readonly JsonObject[] {
  const { id } = lookUpNamespace(other, namespace);
  return Object.values(services)
    .filter(({ arn, status }) => arn !== own && status === 'ACTIVE')
    .filter((service) => {
      const otherNamespace = resolveNamespace(service.request, clusters[service.cluster]);
      return otherNamespace !== undefined && lookUpNamespace(other, otherNamespace).id === id;
    })
    .flatMap((service) => listEndpoints(service.request));
}

/** Returns undefined if the service does not use Service Connect. */
export function findConnectNamespace(
  { state }: EcsContext,
  { cluster, request }: ServiceState,
): string | undefined {
  return isConnectEnabled(request) ? resolveNamespace(request, state.clusters[cluster]) : undefined;
}

interface ConnectAlias {
  readonly host: string;
  readonly port: number | undefined;
  /** The entry in the `services` of the Service Connect configuration. */
  readonly exposed: JsonObject;
}

/** Lists the names under which Service Connect clients reach a service. */
export function listConnectAliases(
  context: EcsContext,
  service: ServiceState,
): readonly ConnectAlias[] {
  const namespace = findConnectNamespace(context, service) ?? '';
  return listEndpoints(service.request).flatMap((exposed) =>
    toAliases(context, exposed, namespace),
  );
}

function toAliases(
  { account }: EcsContext,
  exposed: JsonObject,
  namespace: string,
): readonly ConnectAlias[] {
  const own = `${getDiscoveryName(exposed)}.${lookUpNamespace(account.other, namespace).name}`;
  const aliases = list(exposed['clientAliases']);
  if (aliases.length === 0) return [{ host: own, port: undefined, exposed }];
  return aliases.map(({ dnsName, port }) => ({
    host: asText(dnsName) ?? own,
    port: asNumber(port),
    exposed,
  }));
}

/**
 * The protocols of an exposed port cannot change (ECS rule 7.16). AWS's wording has not been
 * observed.
 */
export function validateProtocolChange(
  current: { readonly request: JsonObject; readonly containers: readonly JsonObject[] },
  requested: { readonly request: JsonObject; readonly containers: readonly JsonObject[] },
): readonly EcsRequestError[] {
  const exposed = listEndpoints(current.request).map(({ portName }) => asText(portName));
  return listEndpoints(requested.request).flatMap(({ portName }, index) => {
    if (!exposed.includes(asText(portName))) return [];
    const before = findPortMapping(current.containers, portName);
    const after = findPortMapping(requested.containers, portName);
    if (before === undefined || after === undefined) return [];
    const changed = ['protocol', 'appProtocol'].find(
      (member) => getProtocol(before, member) !== getProtocol(after, member),
    );
    const message = `The ${changed} of port ${asText(portName)} cannot be changed in a service that uses Service Connect.`;
    return errorIf(changed !== undefined, message, [...PATH, 'services', index, 'portName']);
  });
}

function findPortMapping(containers: readonly JsonObject[], name: JsonValue | undefined) {
  return containers
    .flatMap(({ portMappings }) => list(portMappings))
    .find((mapping) => isSpecified(name) && mapping['name'] === name);
}

function getProtocol(mapping: JsonObject, member: string): string {
  return asText(mapping[member]) ?? 'tcp';
}

function formatDuplicateName(name: string): string {
  return `The discovery name ${name} is used twice in the Service Connect namespace.`;
}

function isConnectEnabled({ serviceConnectConfiguration: configuration }: JsonObject): boolean {
  return isObject(configuration) && configuration['enabled'] === true;
}

function listEndpoints(request: JsonObject): readonly JsonObject[] {
  const { serviceConnectConfiguration: configuration } = request;
  return isConnectEnabled(request) && isObject(configuration)
    ? list(configuration['services'])
    : [];
}

function getDiscoveryName({ discoveryName, portName }: JsonObject): string | undefined {
  return asResolvedString(isSpecified(discoveryName) ? discoveryName : portName);
}

function resolveNamespace(
  { serviceConnectConfiguration: configuration }: JsonObject,
  cluster: Cluster | undefined,
): string | undefined {
  const namespace = isObject(configuration) ? asText(configuration['namespace']) : undefined;
  return namespace === undefined || namespace === '' ? getDefaultNamespace(cluster) : namespace;
}

export function getDefaultNamespace(cluster: Cluster | undefined): string | undefined {
  return asText(getMember(cluster?.options['serviceConnectDefaults'], 'namespace'));
}
