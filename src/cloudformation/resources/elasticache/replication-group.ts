import { isDeferredValue, toKnownNumber, toKnownString } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { validateCacheVersion } from '../engines/versions.ts';
import { SECURITY_GROUP_ID } from '../generic/references.ts';
import { rejectIf } from '../generic/rules.ts';
import { validateNodeType } from './cache-cluster.ts';
import { generateGroupEndpoints } from './endpoints.ts';

/** Source: ElastiCache API, CreateReplicationGroup: AutomaticFailoverEnabled. */
function validateReplicationGroup(properties: JsonObject): readonly RuleViolation[] {
  const { AutomaticFailoverEnabled: failover, NumNodeGroups: groups } = properties;
  const { AuthToken: token, TransitEncryptionEnabled: isEncrypted } = properties;
  const tokenValue = toKnownString(token);
  return [
    ...validateNodeType(properties),
    ...rejectIf(
      /^memcached$/i.test(toKnownString(properties['Engine']) ?? ''),
      'Specified engine does not support replication.',
      ['Engine'],
      'Use an AWS::ElastiCache::CacheCluster for Memcached, or set Engine to valkey or redis.',
    ),
    ...rejectIf(
      token !== undefined && (isEncrypted === undefined || isEncrypted === false),
      'The AUTH token is only supported when encryption-in-transit is enabled',
      ['AuthToken'],
      'Add TransitEncryptionEnabled: true.',
    ),
    ...rejectIf(
      tokenValue !== undefined && !/^[^/'"@]{16,128}$/.test(tokenValue),
      'Invalid AuthToken provided.',
      ['AuthToken'],
      'Use 16 to 128 characters, excluding slashes, quotation marks and @.',
    ),
    ...rejectIf(
      failover === false && (toKnownNumber(groups) ?? 1) > 1,
      'Redis with cluster mode enabled cannot be created with auto failover turned off.',
      ['AutomaticFailoverEnabled'],
      'Set AutomaticFailoverEnabled to true, or use a single node group.',
    ),
    ...rejectIf(
      failover !== false &&
        !isDeferredValue(failover) &&
        toKnownNumber(properties['NumCacheClusters']) === 1,
      'When using automatic failover, there must be at least 2 cache clusters in the replication group.',
      ['NumCacheClusters'],
      'Set NumCacheClusters to 2 or more, or set AutomaticFailoverEnabled to false.',
      2,
    ),
  ];
}

/** Source: template reference, AWS::ElastiCache::ReplicationGroup: TransitEncryptionEnabled. */
function findDisputedEncryption(properties: JsonObject): readonly RuleViolation[] {
  return rejectIf(
    toKnownString(properties['Engine']) === 'valkey' &&
      properties['TransitEncryptionEnabled'] === undefined,
    'A Valkey replication group does not set TransitEncryptionEnabled',
    ['Engine'],
    'The template reference requires it for Valkey. Set it to true if the clients use TLS, and otherwise to false.',
  );
}

/** Source: the same check in Terraform's AWS provider. The message of the service is not known. */
function findDisputedFailover(properties: JsonObject): readonly RuleViolation[] {
  return rejectIf(
    properties['MultiAZEnabled'] === true && properties['AutomaticFailoverEnabled'] === false,
    'Multi-AZ is enabled without automatic failover',
    ['AutomaticFailoverEnabled'],
    'Multi-AZ requires it. Set AutomaticFailoverEnabled to true, or set MultiAZEnabled to false.',
  ).map((violation) => ({ ...violation, otherProperty: 'MultiAZEnabled' }));
}

export const elasticacheReplicationGroup: ResourceDefinition = {
  type: 'AWS::ElastiCache::ReplicationGroup',
  attributes: generateGroupEndpoints,
  requestRules: [validateReplicationGroup, validateCacheVersion],
  disputedRule: (properties) => [
    ...findDisputedEncryption(properties),
    ...findDisputedFailover(properties),
  ],
  references: { SecurityGroupIds: SECURITY_GROUP_ID },
};
