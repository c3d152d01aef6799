import { getAtPath, type Path } from '../../../base/common/index.ts';
import type { ResourceChange } from '../../../cloudformation/change-sets/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import type { ResourceModel } from '../../../input/language/index.ts';

/** Most of the types that `@aws-cdk/aws-service-spec` marks as stateful, and image repositories. */
const STATEFUL_TYPES: ReadonlySet<string> = new Set([
  'AWS::Cognito::UserPool',
  'AWS::DocDB::DBCluster',
  'AWS::DynamoDB::GlobalTable',
  'AWS::DynamoDB::Table',
  'AWS::EC2::Volume',
  'AWS::ECR::Repository',
  'AWS::EFS::FileSystem',
  'AWS::ElastiCache::CacheCluster',
  'AWS::ElastiCache::ReplicationGroup',
  'AWS::ElastiCache::ServerlessCache',
  'AWS::Elasticsearch::Domain',
  'AWS::FSx::FileSystem',
  'AWS::Kinesis::Stream',
  'AWS::KMS::Key',
  'AWS::MemoryDB::Cluster',
  'AWS::Neptune::DBCluster',
  'AWS::OpenSearchService::Domain',
  'AWS::RDS::DBCluster',
  'AWS::RDS::DBInstance',
  'AWS::Redshift::Cluster',
  'AWS::S3::Bucket',
  'AWS::SecretsManager::Secret',
  'AWS::SQS::Queue',
]);

/** The data of a cluster member or read replica belongs to its cluster or source. */
export function holdsData({
  type,
  properties,
}: Pick<ResourceModel, 'type' | 'properties'>): boolean {
  const source = properties['DBClusterIdentifier'] ?? properties['SourceDBInstanceIdentifier'];
  return STATEFUL_TYPES.has(type) && (type !== 'AWS::RDS::DBInstance' || source === undefined);
}

/**
 * The schema of a DB instance lists these as conditional, but its handler changes them in place.
 * Source: https://github.com/aws-cloudformation/aws-cloudformation-resource-providers-rds
 */
const IN_PLACE_PROPERTIES: ReadonlySet<string | undefined> = new Set([
  'AutoMinorVersionUpgrade',
  'BackupRetentionPeriod',
  'DBParameterGroupName',
  'MultiAZ',
  'PreferredMaintenanceWindow',
]);

/** The RDS and DynamoDB properties whose condition for replacement is not simulated. */
const UNDECIDED_PROPERTIES: ReadonlySet<string | undefined> = new Set([
  'GlobalTableSourceArn',
  'MasterUsername',
  'PerformanceInsightsKMSKeyId',
  'SourceDBInstanceAutomatedBackupsArn',
  'UseLatestRestorableTime',
]);

type ChangeTarget = ResourceChange['Details'][number]['Target'];

export function canReplace(type: string, target: ChangeTarget): boolean {
  const { Name, RequiresRecreation, AttributeChangeType } = target;
  if (RequiresRecreation !== 'Conditionally') return RequiresRecreation === 'Always';
  if (type !== 'AWS::RDS::DBInstance') return true;
  if (Name === 'PerformanceInsightsKMSKeyId') return AttributeChangeType !== 'Add';
  // Removing a restore or replica source makes the instance standalone.
  return !IN_PLACE_PROPERTIES.has(Name) && AttributeChangeType !== 'Remove';
}

/** Whether a completed update shows that the change does not replace the resource on AWS. */
export function isDecidedByUpdate(
  type: string,
  { Name, RequiresRecreation }: ChangeTarget,
): boolean {
  if (RequiresRecreation === 'Always') return true;
  return /^AWS::(RDS|DynamoDB)::/.test(type) && !UNDECIDED_PROPERTIES.has(Name);
}

const RESTORE_PROPERTIES = [
  'DBClusterSnapshotIdentifier',
  'DBSnapshotIdentifier',
  'ImportSourceSpecification',
  'SnapshotArns',
  'SnapshotId',
  'SnapshotIdentifier',
  'SnapshotName',
  'SourceDBClusterIdentifier',
  'SourceDBInstanceIdentifier',
  'SourceDbiResourceId',
];

/** Completes a sentence about a new resource, such as "starts empty". */
export function describeInitialData({ type, properties }: ResourceModel): string {
  if (type === 'AWS::SecretsManager::Secret') return 'does not get the current secret value';
  if (type === 'AWS::KMS::Key') return 'cannot decrypt what the old key encrypted';
  const source = findRestoreSource(properties);
  return source === undefined
    ? 'starts empty, so the application no longer sees its data'
    : `starts with only the data from its ${source}`;
}

/** The kinds of store whose loss blocks a change. Caches, queues, secrets and logs are not among them. */
const PRIMARY_STORES: { readonly [kind: string]: RegExp } = {
  database: /::(RDS|DocDB|Neptune|Redshift|MemoryDB)::/,
  table: /::DynamoDB::/,
  'file system': /::(EFS|FSx)::/,
  bucket: /::S3::/,
  'user pool': /::Cognito::/,
};

/** For a resource that holds data, returns the kind of store if it is a primary one. */
export function findStoreKind(type: string): string | undefined {
  return Object.keys(PRIMARY_STORES).find((kind) => PRIMARY_STORES[kind]?.test(type));
}

/** Where a resource names the bucket that gets its logs. */
const LOG_SETTINGS: { readonly [type: string]: Path } = {
  'AWS::CloudFront::Distribution': ['DistributionConfig', 'Logging'],
  'AWS::CloudTrail::Trail': ['S3BucketName'],
  'AWS::EC2::FlowLog': ['LogDestination'],
  'AWS::ElasticLoadBalancingV2::LoadBalancer': ['LoadBalancerAttributes'],
  'AWS::S3::Bucket': ['LoggingConfiguration'],
};

/** Whether a stack sends logs to a bucket, and gives it to no application or other stack. */
export function isLogBucket({ resources, outputs }: Stack, logicalId: string): boolean {
  const { type, physicalId } = resources[logicalId] ?? {};
  if (type !== 'AWS::S3::Bucket' || !physicalId) return false;
  const names = (value: unknown): boolean => JSON.stringify(value ?? null).includes(physicalId);
  const others = Object.values(resources).filter((one) => one.logicalId !== logicalId);
  return (
    others.some((one) => names(getAtPath(one.properties, LOG_SETTINGS[one.type] ?? ['']))) &&
    !others.some((one) => /::(ECS|AppRunner|Lambda)::/.test(one.type) && names(one.properties)) &&
    !names(outputs)
  );
}

export function isRestored({ properties }: Pick<ResourceModel, 'properties'>): boolean {
  return findRestoreSource(properties) !== undefined;
}

function findRestoreSource(properties: ResourceModel['properties']): string | undefined {
  return RESTORE_PROPERTIES.find((name) => (properties[name] ?? '') !== '');
}
