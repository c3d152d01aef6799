import type { JsonObject, JsonValue, LogicalId } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { toTemplateError } from '../errors.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import type { ResourceModel } from '../model.ts';

/** Each policy is a name or a function that returns one (CloudFormation rule F41). */
export interface DeclaredPolicies {
  readonly DeletionPolicy?: JsonValue;
  readonly UpdateReplacePolicy?: JsonValue;
}

const DELETION_POLICIES = ['Delete', 'Retain', 'RetainExceptOnCreate', 'Snapshot'] as const;
const REPLACE_POLICIES = ['Delete', 'Retain', 'Snapshot'] as const;
const ALLOWED = { DeletionPolicy: DELETION_POLICIES, UpdateReplacePolicy: REPLACE_POLICIES };

interface PolicyOwner {
  readonly template: Template;
  readonly logicalId: LogicalId;
  readonly at: LinkedPath;
}

/** Validates literal policies. Functions are validated after evaluation. */
export function readPolicies(body: JsonObject, owner: PolicyOwner): DeclaredPolicies {
  const policies: JsonObject = {};
  for (const key of ['DeletionPolicy', 'UpdateReplacePolicy'] as const) {
    const value = body[key];
    if (value === undefined) continue;
    if (!isStringFunction(value)) parseResourcePolicyName(value, key, owner);
    policies[key] = value;
  }
  return policies;
}

const LIST_FUNCTIONS: ReadonlySet<string> = new Set(['Fn::Cidr', 'Fn::GetAZs', 'Fn::Split']);

function isStringFunction(value: JsonValue): boolean {
  const call = parseIntrinsic(value);
  return call !== undefined && !LIST_FUNCTIONS.has(call.name);
}

export function parseResourcePolicyName<Key extends keyof DeclaredPolicies>(
  value: JsonValue,
  key: Key,
  { template, logicalId, at }: PolicyOwner,
): (typeof ALLOWED)[Key][number] {
  const allowed: readonly (typeof ALLOWED)[Key][number][] = ALLOWED[key];
  const found = allowed.find((policy) => policy === value);
  if (found !== undefined) return found;
  const message =
    typeof value === 'string'
      ? `Template format error: Unrecognized ${key} ${value} for resource ${logicalId}`
      : `Template format error: Every ${key} member must be a string.`;
  throw toTemplateError(template, message, descend(at, key), `Use one of ${allowed.join(', ')}.`);
}

/** Source: user guide, "DeletionPolicy attribute", resources that support snapshots. */
export const SNAPSHOT_TYPES: ReadonlySet<string> = new Set([
  'AWS::DocDB::DBCluster',
  'AWS::Neptune::DBCluster',
  'AWS::Redshift::Cluster',
  'AWS::EC2::Volume',
  'AWS::ElastiCache::CacheCluster',
  'AWS::ElastiCache::ReplicationGroup',
  'AWS::RDS::DBCluster',
  'AWS::RDS::DBInstance',
]);

/** These accept the policy and take no snapshot on AWS (CloudFormation rule A3). For EFS, see https://github.com/aws/aws-cdk/issues/13876 */
export const SNAPSHOT_IGNORING_TYPES: ReadonlySet<string> = new Set([
  'AWS::EFS::FileSystem',
  'AWS::SSM::Parameter',
]);

/** Snapshot support is checked here, not for UpdateReplacePolicy (CloudFormation rules A3, A6). */
export function parseDeletionPolicy(
  value: JsonValue,
  type: string,
  owner: PolicyOwner,
): ResourceModel['deletionPolicy'] {
  const policy = parseResourcePolicyName(value, 'DeletionPolicy', owner);
  if (policy !== 'Snapshot' || SNAPSHOT_TYPES.has(type)) return policy;
  if (SNAPSHOT_IGNORING_TYPES.has(type)) return 'Delete';
  const message = `Template error: resource type ${type} does not support deletion policy Snapshot`;
  const hint = 'Use Retain to keep the resource instead.';
  throw toTemplateError(owner.template, message, descend(owner.at, 'DeletionPolicy'), hint);
}

/** RDS clusters and standalone instances default to Snapshot (CloudFormation rule A3). */
export function getDefaultDeletionPolicy(
  type: string,
  properties: JsonObject,
): ResourceModel['deletionPolicy'] {
  if (type === 'AWS::RDS::DBCluster') return 'Snapshot';
  const isStandalone = properties['DBClusterIdentifier'] === undefined;
  return type === 'AWS::RDS::DBInstance' && isStandalone ? 'Snapshot' : 'Delete';
}
