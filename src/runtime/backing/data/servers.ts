import {
  findResource,
  listResourcesOfType,
  type ResourceStore,
  toKnownNumber,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  getAtPath,
  getMember,
  isServerType,
  type JsonObject,
  type JsonValue,
  SERVERS,
  selectServer,
} from '../../../base/common/index.ts';
import type { ResourceReference } from '../../../base/events/index.ts';
import type { DataServer } from './data-server.ts';
import { READERS, toText } from './settings.ts';

const INSTANCE = 'AWS::RDS::DBInstance';
const CLUSTER = 'AWS::RDS::DBCluster';
const PROXY = 'AWS::RDS::DBProxy';
const ENDPOINTS = [
  'Endpoint',
  'ReadEndpoint',
  'ReaderEndpoint',
  'RedisEndpoint',
  'ConfigurationEndpoint',
  'PrimaryEndPoint',
  'ReaderEndPoint',
  'ConfigurationEndPoint',
];

/**
 * Describes the server behind an endpoint, or returns a clause that says why there is none.
 *
 * @param reveal - Resolves a port that is in a secret or an SSM parameter
 */
export function describeServer(
  store: ResourceStore,
  endpoint: ResourceReference,
  reveal: (text: string) => string | undefined = () => undefined,
): DataServer | string {
  const resource = findDataOwner(store, endpoint);
  const model = resource && findResource(store, resource.type, resource.id);
  if (resource === undefined || model === undefined) return 'its database is not in a local stack';
  if (!isServerType(resource.type)) return `${resource.type} has no local server`;
  const name = toKnownString(model['Engine']);
  const version = toKnownString(model['EngineVersion'] ?? model['MajorEngineVersion']);
  const { engine, image: stock } = selectServer(resource.type, name, version) ?? {};
  if (engine === undefined || engine === 'mail' || stock === undefined)
    return `the engine ${name?.toLowerCase() ?? 'unknown'} has no local server`;
  const { kind, port: usual } = SERVERS[engine];
  const ports = ENDPOINTS.flatMap((key) => getAtPath(model, [key, 'Port']) ?? []);
  if (kind === 'documents') ports.push(model['Port'] ?? usual);
  const toPort = (text: JsonValue): number => Number(reveal(String(text))) || usual;
  const port =
    ports.map(toKnownNumber).find(Boolean) ??
    ports.filter((one) => String(one).startsWith('{{')).map(toPort)[0];
  if (port === undefined) return 'its port is unknown';
  const settings = READERS[engine]({
    store,
    resource,
    model,
    proxies: listProxies(store, resource),
  });
  // ElastiCache encrypts Redis 4 and 5, whose images are built without TLS.
  const needsNewer = settings.tls !== 'off' && /^redis:[345]$/.test(stock);
  const image = needsNewer ? 'redis:6' : stock;
  return { resource, engine, image, hosts: listHosts(model), port, ...settings };
}

export function listHosts(model: JsonObject): readonly string[] {
  const hosts = ENDPOINTS.map((key) => getMember(model[key], 'Address') ?? model[key]);
  return [...new Set(hosts.flatMap((host) => toKnownString(host)?.toLowerCase() ?? []))];
}

/** Follows proxies, cluster members and read replicas to the resource that holds the data. */
function findDataOwner(
  store: ResourceStore,
  start: ResourceReference,
): ResourceReference | undefined {
  const visited = new Set<JsonObject>();
  for (let current: ResourceReference | undefined = start; current !== undefined;) {
    const model = findResource(store, current.type, current.id);
    if (model === undefined || visited.has(model)) break;
    visited.add(model);
    const source = findSource(store, current, model);
    if (source === null) return current;
    current = source;
  }
  return undefined;
}

/** Returns null if the resource holds its own data, and undefined if the source is unknown. */
function findSource(
  store: ResourceStore,
  { type, id }: ResourceReference,
  model: JsonObject,
): ResourceReference | null | undefined {
  const refer = (sourceType: string, value: unknown) => {
    const name = toText(value)
      ?.replace(/^arn:.*:/, '')
      .toLowerCase();
    const [found] =
      listResourcesOfType(store, sourceType).find(([one]) => one.toLowerCase() === name) ?? [];
    return name === undefined ? undefined : { type: sourceType, id: found ?? name };
  };
  if (type === 'AWS::RDS::DBProxyEndpoint') return refer(PROXY, model['DBProxyName']);
  if (type === 'AWS::DocDB::DBInstance')
    return refer('AWS::DocDB::DBCluster', model['DBClusterIdentifier']);
  if (type === INSTANCE) {
    const cluster = model['DBClusterIdentifier'] ?? model['SourceDBClusterIdentifier'];
    return refer(CLUSTER, cluster) ?? refer(INSTANCE, model['SourceDBInstanceIdentifier']) ?? null;
  }
  if (type !== PROXY) return null;
  const [, group = {}] =
    listResourcesOfType(store, 'AWS::RDS::DBProxyTargetGroup').find(
      ([, { DBProxyName }]) => refer(PROXY, DBProxyName)?.id === id,
    ) ?? [];
  return (
    refer(CLUSTER, getAtPath(group, ['DBClusterIdentifiers', 0])) ??
    refer(INSTANCE, getAtPath(group, ['DBInstanceIdentifiers', 0]))
  );
}

function listProxies(store: ResourceStore, { id: own }: ResourceReference): readonly JsonObject[] {
  return listResourcesOfType(store, PROXY).flatMap(([id, proxy]) =>
    findDataOwner(store, { type: PROXY, id })?.id === own ? [proxy] : [],
  );
}
