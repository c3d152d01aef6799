import { findGroupInOtherVpc } from '../../../aws/ec2/index.ts';
import {
  findResource,
  listKnownStrings,
  type ResourceStore,
  toKnownNumber,
  toKnownString,
} from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition, UpdateRule } from '../definition.ts';
import { findVpcWithoutGateway, VPC_MISMATCH_HINT } from '../ec2/networking.ts';
import { validateDatabaseClass } from '../engines/classes.ts';
import { randomUppercase } from '../generic/random-values.ts';
import { ANY_ARN, SECURITY_GROUP_ID } from '../generic/references.ts';
import {
  findReferenced,
  isTrueValue,
  PROTECTION_HINT,
  protectedBy,
  readString,
} from '../generic/rules.ts';
import { checkCluster, validateNewInstance, withScalingCheck } from './creation-rules.ts';
import {
  checkNoDowngrade,
  defineRdsImmutable,
  ENGINE_DOWNGRADE,
  generateDatabaseHost,
  getDatabasePort,
  validateDatabaseSettings,
} from './database.ts';
import {
  AURORA_STORAGE_SIZE,
  findDisputedStorage,
  validateInstance,
  validateIops,
} from './db-instance-rules.ts';
import { generateMasterSecret, withManagedPassword } from './managed-password.ts';

const INVALID_STORAGE_SIZE = defineFailure(
  'invalid-storage-size',
  'Invalid storage size for engine name {engine} and storage type {type}: {size}',
  {
    variants: /^Invalid storage size for engine name \S+ and storage type (?!aurora)/,
    path: ['AllocatedStorage'],
    hint: 'Storage has a minimum size and cannot shrink. Keep or raise AllocatedStorage, or restore the data into a new, smaller database.',
  },
);
const MAJOR_UPGRADE_NOT_ALLOWED = defineFailure(
  'major-upgrade-not-allowed',
  'The AllowMajorVersionUpgrade flag must be present when upgrading to a new major version.',
  {
    variants: /^The AllowMajorVersionUpgrade flag must be present/,
    path: ['EngineVersion'],
    hint: 'Set AllowMajorVersionUpgrade to true, and use a parameter group for the new version. The upgrade causes minutes of downtime and can be undone only by restoring a snapshot.',
  },
);
const VPC_MISMATCH = defineFailure(
  'vpc-mismatch',
  'The DB instance and EC2 security group are in different VPCs. The DB instance is in {vpc} and the EC2 security group is in {other}',
  { variants: /in different VPCs\. The DB instance is in/, hint: VPC_MISMATCH_HINT },
);
const WRONG_PARAMETER_FAMILY = defineFailure(
  'wrong-parameter-family',
  "The parameter group {name} with DBParameterGroupFamily {family} can't be used for this instance. Use a parameter group with DBParameterGroupFamily {expected}.",
  {
    variants: /^The parameter group \S+ with DBParameterGroupFamily/,
    path: ['DBParameterGroupName'],
    hint: 'A parameter group is specific to an engine version. Create one with the matching Family under a new logical ID, and use it for the database.',
  },
);
const NO_GATEWAY = defineFailure(
  'dependency-not-ready',
  'Cannot create a publicly accessible DBInstance. The specified VPC has no internet gateway attached.',
  {
    variants: /^Cannot create a publicly accessible DBInstance/,
    path: ['PubliclyAccessible'],
    hint: 'Set PubliclyAccessible: false, or attach an internet gateway to the VPC and make the database depend on the attachment.',
  },
);
const PROTECTED = defineFailure(
  'deletion-protected',
  'Cannot delete protected DB Instance, please disable deletion protection and try again.',
  { hint: PROTECTION_HINT },
);
const MONITORING_ROLE_UNTRUSTED = defineFailure(
  'monitoring-role-untrusted',
  'IAM role ARN value is invalid or does not include the required permissions for: ENHANCED_MONITORING',
  {
    variants: /required permissions for: ENHANCED_MONITORING/,
    path: ['MonitoringRoleArn'],
    hint: "Add monitoring.rds.amazonaws.com as a Service principal in the role's AssumeRolePolicyDocument, and attach AmazonRDSEnhancedMonitoringRole.",
  },
);

const checkMajorUpgrade: UpdateRule = (before, desired) => {
  const from = getMajorVersion(before);
  const to = getMajorVersion(desired);
  const isAllowed = isTrueValue(desired['AllowMajorVersionUpgrade']);
  return isAllowed || from === undefined || to === undefined || from === to
    ? undefined
    : MAJOR_UPGRADE_NOT_ALLOWED.create();
};

/** Source: RDS API, ModifyDBInstance: AllocatedStorage, EngineVersion. */
const checkInstanceUpdate: UpdateRule = (before, desired) => {
  const { Engine: engine, StorageType: type = 'gp2' } = desired;
  const size = toKnownNumber(desired['AllocatedStorage']);
  const previous = toKnownNumber(before['AllocatedStorage']);
  if (size !== undefined && previous !== undefined && size < previous) {
    return INVALID_STORAGE_SIZE.create({
      engine: String(toKnownString(engine)),
      type: String(toKnownString(type)),
      size,
    });
  }
  return checkNoDowngrade(before, desired) ?? checkMajorUpgrade(before, desired);
};

/**
 * The major version has two components for MySQL, MariaDB and PostgreSQL before 10, and one
 * otherwise. Aurora instances use their cluster's version.
 */
function getMajorVersion({ Engine: engine, EngineVersion }: JsonObject): string | undefined {
  const [, first, second] = /^(\d+)(?:\.(\d+))?/.exec(toKnownString(EngineVersion) ?? '') ?? [];
  if (toKnownString(engine)?.startsWith('aurora')) return undefined;
  const hasTwo =
    /^(mysql|mariadb)$/.test(toKnownString(engine) ?? '') ||
    (engine === 'postgres' && Number(first) < 10);
  if (!hasTwo) return first;
  return second === undefined ? undefined : `${first}.${second}`;
}

/** Source: RDS API, CreateDBInstance: VpcSecurityGroupIds; message observed on AWS. */
const checkSecurityGroups: Precondition = (database, store) => {
  const groups = database['VPCSecurityGroups'] ?? database['VpcSecurityGroupIds'];
  const found = findGroupInOtherVpc(store, groups, findSubnets(database, store));
  if (found === undefined) return undefined;
  const other = readString(findResource(store, 'AWS::EC2::SecurityGroup', found.group), 'VpcId');
  return VPC_MISMATCH.create({ vpc: found.vpc, other: other ?? 'the default VPC' });
};

/** Returns undefined for an external subnet group. */
function findSubnets({ DBSubnetGroupName: reference }: JsonObject, store: ResourceStore) {
  const name = toKnownString(reference)?.toLowerCase();
  return findReferenced(store, 'AWS::RDS::DBSubnetGroup', name)?.['SubnetIds'];
}

/**
 * The group's family must match the engine and version. The default version is unknown, so only the
 * engine is compared if `EngineVersion` is omitted.
 * Source: RDS API, CreateDBParameterGroup: DBParameterGroupFamily; message observed on AWS.
 */
const checkParameterGroup: Precondition = (database, store) => {
  const { DBParameterGroupName, Engine, EngineVersion } = database;
  const name = toKnownString(DBParameterGroupName);
  const family = readString(
    findReferenced(store, 'AWS::RDS::DBParameterGroup', name),
    'Family',
  )?.toLowerCase();
  const engine = toKnownString(Engine)?.toLowerCase();
  if (family === undefined || engine === undefined || !/^(mysql|mariadb|postgres)$/.test(engine)) {
    return undefined;
  }
  const version = toKnownString(EngineVersion);
  const expected = version === undefined ? undefined : getFamily(engine, version);
  const matches =
    expected === undefined ? /^[a-z]+/.exec(family)?.[0] === engine : expected === family;
  if (matches) return undefined;
  return WRONG_PARAMETER_FAMILY.create({
    name: String(name),
    family,
    expected: expected ?? engine,
  });
};

/** Returns `postgres16` for 16.4 and `mysql8.0` for 8.0.39, or undefined for a partial version. */
function getFamily(engine: string, version: string): string | undefined {
  const [major = '', minor] = version.split('.');
  if (engine === 'postgres' && Number(major) >= 10) return `${engine}${major}`;
  return minor === undefined ? undefined : `${engine}${major}.${minor}`;
}

/** Source: observed response of CreateDBInstance with PubliclyAccessible. */
const checkInternetGateway: Precondition = (database, store) => {
  const subnets = listKnownStrings(findSubnets(database, store));
  const isPublic = isTrueValue(database['PubliclyAccessible']);
  if (!isPublic || findVpcWithoutGateway(store, subnets) === undefined) return undefined;
  return { ...NO_GATEWAY.create(), retry: true };
};

export const rdsDbInstance: ResourceDefinition = {
  type: 'AWS::RDS::DBInstance',
  maxNameLength: 63,
  attributes: (context) => ({
    Endpoint: { Address: generateDatabaseHost(context, ''), Port: getDatabasePort(context) },
    DbiResourceId: `db-${randomUppercase(context.random, 26)}`,
    ...generateMasterSecret(context, 'db'),
  }),
  requestRules: [
    validateInstance,
    validateDatabaseSettings,
    validateIops,
    validateNewInstance,
    validateDatabaseClass,
  ],
  disputedRule: findDisputedStorage,
  references: { VPCSecurityGroups: SECURITY_GROUP_ID, MonitoringRoleArn: ANY_ARN },
  preconditions: [checkSecurityGroups, checkParameterGroup, checkInternetGateway, checkCluster],
  serviceRole: {
    paths: ['MonitoringRoleArn'],
    service: 'monitoring.rds',
    failure: () => MONITORING_ROLE_UNTRUSTED.create(),
  },
  // A restore or replica source may be removed later, which makes the database standalone.
  immutable: defineRdsImmutable([
    '/AvailabilityZone',
    '/DBClusterSnapshotIdentifier',
    '/DBSnapshotIdentifier',
    '/Engine',
    '/RestoreTime',
    '/SourceDBClusterIdentifier',
    '/SourceDBInstanceIdentifier',
    '/SourceDbiResourceId',
  ]),
  updateRule: checkInstanceUpdate,
  deletionProtection: protectedBy('DeletionProtection', () => PROTECTED.create()),
  provider: (base, context) =>
    withScalingCheck(withManagedPassword(base, context.account.other), context),
  failures: [
    AURORA_STORAGE_SIZE,
    VPC_MISMATCH,
    WRONG_PARAMETER_FAMILY,
    NO_GATEWAY,
    MONITORING_ROLE_UNTRUSTED,
    INVALID_STORAGE_SIZE,
    ENGINE_DOWNGRADE,
    MAJOR_UPGRADE_NOT_ALLOWED,
    PROTECTED,
  ],
};
