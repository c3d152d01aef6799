import {
  type EpochMs,
  getAtPath,
  getMember,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type { NetworkLocation } from '../../ec2/index.ts';
import {
  containsUnresolved,
  findResource,
  isBeingCreated,
  listKnownStrings,
  listResourcesOfType,
  type ResourceStore,
  toKnownNumber,
  toKnownString,
} from '../../resources/index.ts';
import type { Endpoint } from './endpoint.ts';

interface DataStoreType {
  readonly kind: 'database' | 'cache';
  /** Attributes that hold a hostname, or an object with `Address` and `Port`. */
  readonly hosts: readonly string[];
  readonly groups: string;
  /** The property that lists the subnets, or that names a subnet group of the given type. */
  readonly subnets: readonly [property: string, groupType?: string];
}

const RDS_SUBNETS = ['DBSubnetGroupName', 'AWS::RDS::DBSubnetGroup'] as const;
const CACHE_SUBNETS = ['CacheSubnetGroupName', 'AWS::ElastiCache::SubnetGroup'] as const;
const CLUSTER = {
  kind: 'database',
  hosts: ['Endpoint', 'ReadEndpoint'],
  groups: 'VpcSecurityGroupIds',
} as const;
const PROXY: DataStoreType = { ...CLUSTER, hosts: ['Endpoint'], subnets: ['VpcSubnetIds'] };
const INSTANCE: DataStoreType = {
  kind: 'database',
  hosts: ['Endpoint'],
  groups: 'VPCSecurityGroups',
  subnets: RDS_SUBNETS,
};

const TYPES: { readonly [type: string]: DataStoreType } = {
  'AWS::RDS::DBInstance': INSTANCE,
  'AWS::RDS::DBCluster': { ...CLUSTER, subnets: RDS_SUBNETS },
  'AWS::RDS::DBProxy': PROXY,
  'AWS::RDS::DBProxyEndpoint': PROXY,
  'AWS::DocDB::DBInstance': INSTANCE,
  'AWS::DocDB::DBCluster': {
    ...CLUSTER,
    subnets: ['DBSubnetGroupName', 'AWS::DocDB::DBSubnetGroup'],
  },
  'AWS::ElastiCache::CacheCluster': {
    kind: 'cache',
    hosts: ['RedisEndpoint', 'ConfigurationEndpoint'],
    groups: 'VpcSecurityGroupIds',
    subnets: CACHE_SUBNETS,
  },
  'AWS::ElastiCache::ReplicationGroup': {
    kind: 'cache',
    hosts: ['PrimaryEndPoint', 'ReaderEndPoint', 'ConfigurationEndPoint'],
    groups: 'SecurityGroupIds',
    subnets: CACHE_SUBNETS,
  },
  'AWS::ElastiCache::ServerlessCache': {
    kind: 'cache',
    hosts: ['Endpoint', 'ReaderEndpoint'],
    groups: 'SecurityGroupIds',
    subnets: ['SubnetIds'],
  },
  'AWS::MemoryDB::Cluster': {
    kind: 'cache',
    hosts: ['ClusterEndpoint'],
    groups: 'SecurityGroupIds',
    subnets: ['SubnetGroupName', 'AWS::MemoryDB::SubnetGroup'],
  },
};

/** A proxy always listens on the default port of its engine family. */
const PROXY_PORTS: { readonly [family: string]: number } = {
  MYSQL: 3306,
  POSTGRESQL: 5432,
  SQLSERVER: 1433,
};

/** Lists the endpoints of databases and caches. */
export function listDataStoreEndpoints(store: ResourceStore, nowMs: EpochMs): readonly Endpoint[] {
  return Object.entries(TYPES).flatMap(([type, { kind, hosts }]) =>
    listResourcesOfType(store, type).flatMap(([id, model]) => {
      const [ownerType, owner] = findNetworkOwner(store, type, model);
      const resource = { type, id };
      const waitsFor = [resource, ...findFirstInstance(store, resource, nowMs)].find((needed) =>
        isBeingCreated(store, needed, nowMs),
      );
      const common = {
        kind,
        resource,
        location: owner === undefined ? null : findLocation(store, TYPES[ownerType], owner),
        isPublic: mayBePublic(type, model, owner),
        ...(waitsFor && { waitsFor }),
      };
      return hosts.flatMap((attribute) => {
        const host = toKnownString(getMember(model[attribute], 'Address') ?? model[attribute]);
        if (host === undefined) return [];
        return { ...common, host, ports: listPorts(store, model, hosts, attribute) };
      });
    }),
  );
}

/** An instance of a cluster uses the cluster's subnets and security groups. */
function findNetworkOwner(
  store: ResourceStore,
  type: string,
  model: JsonObject,
): readonly [string, JsonObject | undefined] {
  const cluster = model['DBClusterIdentifier'];
  if (!type.endsWith('Instance') || cluster === undefined) return [type, model];
  const clusterType = type.replace(/Instance$/, 'Cluster');
  return [clusterType, findResource(store, clusterType, String(cluster).toLowerCase())];
}

/** A cluster accepts connections once one of its instances does. */
function findFirstInstance(
  store: ResourceStore,
  cluster: Endpoint['resource'],
  nowMs: EpochMs,
): readonly Endpoint['resource'][] {
  if (!cluster.type.endsWith('DBCluster')) return [];
  const type = cluster.type.replace(/Cluster$/, 'Instance');
  const instances = listResourcesOfType(store, type)
    .filter(([, model]) => model['DBClusterIdentifier'] === cluster.id)
    .map(([id]) => ({ type, id }));
  return instances.every((instance) => isBeingCreated(store, instance, nowMs)) ? instances : [];
}

/** Outside a subnet group, a database is in the default VPC and public by default. */
function mayBePublic(type: string, model: JsonObject, owner: JsonObject | undefined): boolean {
  if (type === 'AWS::RDS::DBCluster') return true; // Its instances decide.
  if (type !== 'AWS::RDS::DBInstance') return false;
  return (model['PubliclyAccessible'] ?? owner?.['DBSubnetGroupName'] === undefined) !== false;
}

/** Whether an endpoint certainly has no public address. */
export function isPrivateEndpoint(store: ResourceStore, { isPublic, resource }: Endpoint): boolean {
  if (resource.type !== 'AWS::RDS::DBCluster') return isPublic !== true;
  const cluster = findResource(store, resource.type, resource.id) ?? {};
  const instances = listResourcesOfType(store, 'AWS::RDS::DBInstance')
    .map(([, instance]) => instance)
    .filter(({ DBClusterIdentifier }) => DBClusterIdentifier === resource.id);
  return [cluster, ...instances].every(
    (model) => !mayBePublic('AWS::RDS::DBInstance', model, cluster),
  );
}

/** These properties can supply security groups that the resource does not list. */
const OTHER_GROUP_SOURCES = [
  'DBSecurityGroups',
  'SourceDBInstanceIdentifier',
  'SourceDBClusterIdentifier',
  'PrimaryClusterId',
];

function findLocation(
  store: ResourceStore,
  type: DataStoreType | undefined,
  model: JsonObject,
): NetworkLocation | null {
  if (type === undefined || hasUnknownPort(store, model)) return null;
  const [property, groupType] = type.subnets;
  const name = String(model[property]).toLowerCase();
  const subnets =
    groupType === undefined ? model[property] : findResource(store, groupType, name)?.['SubnetIds'];
  const groups = model[type.groups];
  const hasOtherGroups =
    groups === undefined && OTHER_GROUP_SOURCES.some((source) => model[source] !== undefined);
  if (hasOtherGroups || containsUnresolved(groups)) return null;
  return {
    subnets: containsUnresolved(subnets) ? [] : listKnownStrings(subnets),
    securityGroups: listKnownStrings(groups),
  };
}

function listPorts(
  store: ResourceStore,
  model: JsonObject,
  hosts: readonly string[],
  attribute: string,
): readonly number[] {
  if (containsUnresolved(model['Port']) || hasUnknownPort(store, model)) return [];
  const proxy = findResource(store, 'AWS::RDS::DBProxy', String(model['DBProxyName']));
  const candidates: readonly (JsonValue | undefined)[] = [
    model['Port'],
    ...[attribute, ...hosts].map((name) => getAtPath(model, [name, 'Port'])),
    PROXY_PORTS[String(proxy?.['EngineFamily'])],
  ];
  return [...new Set(candidates.flatMap((port) => toKnownNumber(port) ?? []))];
}

/** A replica names its source by identifier or by ARN. */
export function findReplicaSource(store: ResourceStore, model: JsonObject): JsonObject | undefined {
  const find = (kind: string): JsonObject | undefined => {
    const name = toKnownString(model[`SourceDB${kind}Identifier`])
      ?.replace(/^arn:.*:/, '')
      .toLowerCase();
    return listResourcesOfType(store, `AWS::RDS::DB${kind}`).find(
      ([id]) => id.toLowerCase() === name,
    )?.[1];
  };
  return find('Instance') ?? find('Cluster');
}

/** The engine and the port of a replica can come from a source outside the stacks. */
function hasUnknownPort(store: ResourceStore, model: JsonObject): boolean {
  const isReplica = Boolean(
    model['SourceDBInstanceIdentifier'] ?? model['SourceDBClusterIdentifier'],
  );
  return (
    isReplica &&
    (model['Port'] ?? model['Engine']) === undefined &&
    !findReplicaSource(store, model)
  );
}
