import { suggestName } from '../../../base/common/index.ts';
import type { UnknownHost } from '../../../base/events/index.ts';
import { listResourcesOfType } from '../../resources/index.ts';
import { listDiscoveryHostnames, lookUpNamespace } from '../../servicediscovery/index.ts';
import type { ContainerDefinition } from '../../task-runtime/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { findConnectNamespace, getDefaultNamespace } from '../requests/service-rules-connect.ts';
import type { TaskDefinition } from '../task-definition.ts';
import { type Address, findAddresses } from './addresses.ts';
import { type EndpointIndex, listRecordSets, toHostKey } from './endpoints.ts';
import { listLocalNames, listOwnResources } from './references.ts';
import { listContainerSettings } from './settings.ts';

/** A host in a container's configuration that is not an endpoint of the deployment. */
export interface ConfiguredHost extends UnknownHost {
  /**
   * - `aws`: an endpoint of an AWS service or resource.
   * - `external`: a host outside the deployment that may exist only in the VPC.
   * - `unknown`: a name that resolves nowhere on AWS.
   */
  readonly type: 'aws' | 'external' | 'unknown';
}

const AWS_HOST = /\.(amazonaws\.(com(\.cn)?|eu)|(on|api)\.aws)$/;
const IP_ADDRESS = /^\d+(\.\d+){3}$/;
const PRIVATE_ADDRESS = /^(10|192\.168|172\.(1[6-9]|2\d|3[01])|169\.254)\./;
const PRIVATE_NAME = /(^|[.-])(internal|local|corp|lan|private|intranet|vpc|consul)(\.|$)/;
const LOCAL_HOST = /(^|\.)localhost$|^(127|0)\.|^(\d+|true|false|none|null)$|\.dkr\.ecr\./;
/** URLs whose authority is not a host. */
const HOSTLESS_SCHEME = /^(s3[an]?|gs|file|unix|sqlite|ssm|secretsmanager|sqs|sns|dynamodb)$/;
/** What stands in place of a host if a whole URL is put into another. No service has such a name. */
const SCHEME = /^https?$/;
/** Variables that hold the container's own address, or the name of a program. */
const OWN_ADDRESS =
  /^(HOST(NAME)?|ADDR(ESS)?)$|BIND|LISTEN|ALLOWED|VIRTUAL|PUBLIC|(WEB|APP)_?SERVER$/i;
const MAX_SETTING_LENGTH = 16_384;

/** Lists the Service Connect and Cloud Map names of all services. */
export function listServiceNames(index: EndpointIndex): readonly string[] {
  return [...index].flatMap(([host, [first]]) => (first?.kind === 'service' ? host : []));
}

/**
 * Classifies the hosts in the variables, secrets and commands of a task definition. Public websites
 * are omitted, because they answer everywhere. A host may be part of a secret value.
 */
export function listConfiguredHosts(
  context: EcsContext,
  index: EndpointIndex,
  definition: Pick<TaskDefinition, 'containerDefinitions'>,
  service: ServiceState | undefined,
): readonly ConfiguredHost[] {
  const classify = createClassifier(context, index, service);
  const localNames = listLocalNames(definition);
  const listHosts = (container: ContainerDefinition) =>
    listContainerSettings(context.account, container).flatMap((setting) => {
      const { variable, text } = setting;
      const { hostname, dnsSearchDomains = [] } = container.settings ?? {};
      if (OWN_ADDRESS.test(variable ?? '') && !text.includes('amazonaws')) return [];
      const shortened = { ...setting, text: text.slice(0, MAX_SETTING_LENGTH) };
      const all = findAddresses(setting.isWholeSecret ? setting : shortened, { has: () => true });
      return all.flatMap((address) => {
        const { host } = address;
        const isCidr = IP_ADDRESS.test(host) && !address.form && text.includes(`${host}/`);
        if (isCidr || host === hostname || localNames.includes(host)) return [];
        const found = classify(address);
        const type = found === 'unknown' && dnsSearchDomains.length > 0 ? 'external' : found;
        return type === undefined ? [] : { container: container.name, variable, host, type };
      });
    });
  return definition.containerDefinitions.flatMap(listHosts);
}

function createClassifier(
  context: EcsContext,
  index: EndpointIndex,
  service: ServiceState | undefined,
): (address: Address) => ConfiguredHost['type'] | undefined {
  const { other: store } = context.account;
  const discovered = listDiscoveryHostnames(store);
  const records = listRecordSets(store).map(({ Name }) => toHostKey(String(Name)));
  const zones = ['PrivateDns', 'Http']
    .flatMap((type) => listResourcesOfType(store, `AWS::ServiceDiscovery::${type}Namespace`))
    .map(([, { Name }]) => String(Name).toLowerCase());
  const ownIds = listOwnResources(context, service);
  const ownHosts = ['ElasticLoadBalancingV2', 'ElasticLoadBalancing']
    .flatMap((type) => listResourcesOfType(store, `AWS::${type}::LoadBalancer`))
    .flatMap(([id, { DNSName }]) => (ownIds.includes(id) ? toHostKey(String(DNSName)) : []));
  const names = listServiceNames(index).filter((name) => name.includes('.'));
  const absent = usesExternalNamespace(context, service) ? 'external' : 'unknown';
  return ({ host, form, port }) => {
    if (LOCAL_HOST.test(host) || HOSTLESS_SCHEME.test(form ?? '')) return undefined;
    if (discovered.has(host)) return discovered.get(host) ? undefined : 'external';
    if (index.has(host) || ownHosts.includes(host)) return undefined;
    if (AWS_HOST.test(host)) return 'aws';
    if (IP_ADDRESS.test(host)) return PRIVATE_ADDRESS.test(host) ? 'external' : undefined;
    if (form === undefined && port === undefined) return undefined; // such as a file name
    if (!host.includes('.')) return absent;
    const isInZone = zones.includes(host.slice(host.indexOf('.') + 1));
    if (!records.includes(host) && (isInZone || suggestName(host, names))) return absent;
    const isWebsite = form === undefined || /^(http|ws)s?$/.test(form);
    return PRIVATE_NAME.test(host) || !isWebsite ? 'external' : undefined;
  };
}

/** Such a namespace can have endpoints that no stack defines. */
function usesExternalNamespace(context: EcsContext, service: ServiceState | undefined): boolean {
  const namespace = service && findConnectNamespace(context, service);
  if (namespace === undefined || lookUpNamespace(context.account.other, namespace).isInStack)
    return false;
  const isCreatedByEcs = Object.values(context.state.clusters).some(
    (cluster) => getDefaultNamespace(cluster) === namespace,
  );
  return !isCreatedByEcs || namespace.startsWith('arn:');
}

/** Lists the names that resolve nowhere on AWS, except those that come from a secret. */
export function listUnknownHosts(
  context: EcsContext,
  index: EndpointIndex,
  definition: TaskDefinition,
  service: ServiceState,
): readonly UnknownHost[] {
  return listConfiguredHosts(context, index, definition, service).flatMap(({ type, ...found }) =>
    type === 'unknown' && !SCHEME.test(found.host) && isWrittenHost(definition, found) ? found : [],
  );
}

/** Whether the task definition itself shows the host, so that it may be reported. */
export function isWrittenHost(
  { containerDefinitions }: Pick<TaskDefinition, 'containerDefinitions'>,
  { container, variable, host }: UnknownHost,
): boolean {
  const {
    environment = [],
    entryPoint = [],
    command = [],
  } = containerDefinitions.find(({ name }) => name === container) ?? {};
  const texts =
    variable === null
      ? [...entryPoint, ...command]
      : environment.flatMap(({ name, value }) => (name === variable ? value : []));
  return texts.some((text) => text.toLowerCase().includes(host));
}
