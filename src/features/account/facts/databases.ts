import {
  collectAtPath,
  getAtPath,
  parseObject,
  pickMembers,
  toStrings,
} from '../../../base/common/index.ts';
import { unlessNotFound } from '../../../base/sdk/index.ts';
import { addResource, type Facts, isOwned } from './facts.ts';
import { listUnnamedIds, referToNetwork } from './network.ts';
import type { Reader } from './reader.ts';
import { isCreatedBy, listResources } from './references.ts';

/** The first label of an endpoint is the identifier of its instance or cluster. */
const HOST =
  /[a-z][a-z0-9-]{0,62}\.(?:cluster-(?:ro-)?)?[a-z0-9]{12}\.[a-z0-9-]{1,30}\.rds\.amazonaws\.com/g;

const INSTANCE = {
  type: 'AWS::RDS::DBInstance',
  name: 'DBInstanceIdentifier',
  groups: 'VPCSecurityGroups',
};
const CLUSTER = {
  type: 'AWS::RDS::DBCluster',
  name: 'DBClusterIdentifier',
  groups: 'VpcSecurityGroupIds',
};
const ENDPOINTS = ['Endpoint', 'ReadEndpoint'];

/**
 * Reads the port and security groups of a database whose endpoint is in a container's environment.
 * A database that is not found may belong to another account, so it is unknown.
 */
export const databaseReader: Reader<string, readonly string[]> = {
  actions: ['cloudcontrol:GetResource'],
  impliedActions: ['rds:DescribeDBClusters', 'rds:DescribeDBInstances'],
  describe: (host) => `database ${host}`,
  find: listHosts,
  async read(facts, host) {
    const [id = '', domain = '', region] = host.split('.');
    const { type, name, groups } = domain.startsWith('cluster-') ? CLUSTER : INSTANCE;
    const isKnown =
      isOwned(facts, type, id) ||
      isCreatedBy(facts.templates.all, type, name, id) ||
      getAtPath(facts.own.world, ['resources', type, id]) !== undefined;
    if (isKnown || region !== facts.reader.region) return undefined;
    const reply = await unlessNotFound(
      /^ResourceNotFound/,
      facts.reader.read('cloudcontrol', 'GetResource', { TypeName: type, Identifier: id }),
    );
    const model = parseObject(reply?.ResourceDescription?.Properties ?? '') ?? {};
    const ids = toStrings(model[groups]);
    const hasHost = ENDPOINTS.some((key) => getAtPath(model, [key, 'Address']) === host);
    if (!hasHost || ids.length === 0) return undefined;
    addResource(facts, type, id, pickMembers(model, [...ENDPOINTS, groups]));
    return listUnnamedIds(facts, ids);
  },
  follows: referToNetwork,
};

function listHosts({ templates }: Facts): readonly string[] {
  return listResources(templates.head)
    .filter(({ type }) => type === 'AWS::ECS::TaskDefinition')
    .flatMap(({ properties }) =>
      toStrings([...collectAtPath(properties, 'ContainerDefinitions.Environment.Value')]),
    )
    .flatMap((value) => value.toLowerCase().match(HOST) ?? []);
}
