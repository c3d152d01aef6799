import { isDeferredValue, toKnownNumber, toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { formatProperty, isTrueValue, rejectIf } from '../generic/rules.ts';
import { validateEngine, validateNameAndCredentials } from './database.ts';

/** Properties through which an instance inherits its data or cluster. */
const SOURCE_PROPERTIES = [
  'DBClusterIdentifier',
  'DBSnapshotIdentifier',
  'DBClusterSnapshotIdentifier',
  'SourceDBInstanceIdentifier',
  'SourceDBClusterIdentifier',
  'SourceDbiResourceId',
];

/** Minimum storage at which gp3 IOPS and throughput are configurable. */
const TUNED_GIB = 400;

/** Minimum size by storage type. Magnetic storage is no longer offered. */
const MIN_GIB: { readonly [storageType: string]: number } = {
  gp2: 5,
  gp3: 20,
  io1: 100,
  io2: 100,
};

const MAX_BACKUP_DAYS = 35;

export const AURORA_STORAGE_SIZE = defineFailure(
  'aurora-storage-size',
  'Invalid storage size for engine name {engine} and storage type aurora: {storage}',
);

/** Source: RDS API, CreateDBInstance: Engine, DBClusterIdentifier, AllocatedStorage. */
export function validateInstance(properties: JsonObject): readonly RuleViolation[] {
  const { Engine, AllocatedStorage: storage } = properties;
  const engine = toKnownString(Engine) ?? '';
  const isStandalone = SOURCE_PROPERTIES.every((name) => properties[name] === undefined);
  const errors = [
    ...validateEngine(properties),
    ...validateNameAndCredentials(properties, 'DBName'),
    ...(isStandalone ? validateStandaloneInstance(properties) : []),
    ...validateClassPrefix(properties),
  ];
  if (!/^aurora/i.test(engine) || !isStandalone || isDeferredValue(storage)) return errors;
  // Aurora storage belongs to the cluster, so no size is valid for a standalone instance.
  const message =
    storage === undefined
      ? 'The parameter AllocatedStorage must be provided and must not be null.'
      : AURORA_STORAGE_SIZE.create({ engine, storage: String(toKnownString(storage)) }).message;
  const path = [storage === undefined ? 'Engine' : 'AllocatedStorage'];
  const hint = 'Create an AWS::RDS::DBCluster and refer to it in DBClusterIdentifier.';
  return [...errors, { message, path, hint }];
}

/** Source: RDS user guide, "Amazon RDS DB instance storage". */
export function validateIops(instance: JsonObject): readonly RuleViolation[] {
  const { Iops: iops, StorageThroughput: throughput, AllocatedStorage: storage } = instance;
  const engine = formatProperty(instance, 'Engine');
  const type = formatProperty(instance, 'StorageType');
  const isTuned = iops !== undefined || throughput !== undefined;
  const isSmall = (toKnownNumber(storage) ?? TUNED_GIB) < TUNED_GIB;
  return [
    ...rejectIf(
      /^io[12]$/.test(type) && iops === undefined,
      `The storage type ${type} requires iops to be specified.`,
      ['StorageType'],
      'Add Iops, or use gp3.',
    ),
    ...rejectIf(
      type === 'gp3' && /^(mysql|postgres)$/.test(engine) && isTuned && isSmall,
      `You can't specify IOPS or storage throughput for engine ${engine} and a storage size less than ${TUNED_GIB}.`,
      [iops === undefined ? 'StorageThroughput' : 'Iops'],
      'Remove Iops and StorageThroughput. By default, gp3 provides 3000 IOPS.',
    ),
  ];
}

/**
 * Source: RDS API, CreateDBInstance: AllocatedStorage, AvailabilityZone,
 * BackupRetentionPeriod, MaxAllocatedStorage, MonitoringRoleArn; messages observed on AWS.
 */
function validateStandaloneInstance(instance: JsonObject): readonly RuleViolation[] {
  return [...validateStorage(instance), ...validateAvailability(instance)];
}

function readStorage({ Engine, Iops, StorageType }: JsonObject) {
  const engine = toKnownString(Engine) ?? '';
  const type = toKnownString(StorageType ?? (Iops === undefined ? 'gp2' : 'io1')) ?? '';
  return {
    engine,
    type,
    min: /^(mysql|mariadb|postgres)$/i.test(engine) ? MIN_GIB[type] : undefined,
  };
}

/** The API reference requires 20 GiB of gp2 storage, but AWS's sample templates allocate 5. */
export function findDisputedStorage(instance: JsonObject): readonly RuleViolation[] {
  const { type, min } = readStorage(instance);
  const storage = toKnownNumber(instance['AllocatedStorage']) ?? 0;
  return rejectIf(
    type === 'gp2' && min !== undefined && storage >= min && storage < 20,
    `${storage} GiB of gp2 storage is below the documented minimum`,
    ['AllocatedStorage'],
    'The RDS API reference requires 20 GiB, although published templates allocate less. Set AllocatedStorage to 20 or more.',
  ).map((violation) => ({ ...violation, isTolerated: true }));
}

function validateStorage(instance: JsonObject): readonly RuleViolation[] {
  const { AllocatedStorage, MaxAllocatedStorage } = instance;
  const { engine, type, min } = readStorage(instance);
  const advised = Math.max(min ?? 0, 20);
  const [storage, max] = [toKnownNumber(AllocatedStorage), toKnownNumber(MaxAllocatedStorage)];
  return [
    ...rejectIf(
      min !== undefined && storage !== undefined && storage < min,
      `Invalid storage size for engine name ${engine} and storage type ${type}: ${storage}`,
      ['AllocatedStorage'],
      `Allocate at least ${advised} GiB.`,
      String(advised),
    ),
    ...rejectIf(
      storage !== undefined && max !== undefined && max < storage,
      'Max storage size must be greater than storage size',
      ['MaxAllocatedStorage'],
      'Raise MaxAllocatedStorage above AllocatedStorage, or remove it.',
    ),
  ];
}

function validateClassPrefix(instance: JsonObject): readonly RuleViolation[] {
  const name = formatProperty(instance, 'DBInstanceClass');
  return rejectIf(
    name !== '' && !name.startsWith('db.'),
    `Invalid DB Instance class: ${name}`,
    ['DBInstanceClass'],
    `Use db.${name}.`,
    `db.${name}`,
  );
}

function validateAvailability(instance: JsonObject): readonly RuleViolation[] {
  const { AvailabilityZone: zone, MultiAZ: isMultiAz, BackupRetentionPeriod } = instance;
  const days = toKnownNumber(BackupRetentionPeriod) ?? 0;
  return [
    ...rejectIf(
      isTrueValue(isMultiAz) && zone !== undefined && zone !== '',
      'Requesting a specific availability zone is not valid for Multi-AZ instances.',
      ['AvailabilityZone'],
      'A Multi-AZ database uses two zones of its subnet group. Remove AvailabilityZone.',
    ),
    ...rejectIf(
      days > MAX_BACKUP_DAYS,
      `Invalid backup retention period: ${days}. Retention period must be between 0 and ${MAX_BACKUP_DAYS}.`,
      ['BackupRetentionPeriod'],
      'RDS retains backups for at most 35 days. Use an AWS::Backup::BackupPlan for longer retention.',
      MAX_BACKUP_DAYS,
    ),
    ...validateMonitoring(instance),
  ];
}

function validateMonitoring({ MonitoringInterval, MonitoringRoleArn: role }: JsonObject) {
  const isMonitored =
    !isDeferredValue(MonitoringInterval) && (toKnownNumber(MonitoringInterval) ?? 0) !== 0;
  return rejectIf(
    isMonitored && role === undefined,
    'A MonitoringRoleARN value is required if you specify a MonitoringInterval value other than 0.',
    ['MonitoringRoleArn'],
    'Specify a role that trusts monitoring.rds.amazonaws.com and has AmazonRDSEnhancedMonitoringRole.',
  );
}
