// Combinations of properties that RDS rejects for a new database.

import { isDeferredValue, toKnownNumber, toKnownString } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { Precondition, ProviderDecorator, RuleViolation } from '../definition.ts';
import { validateDatabaseClass } from '../engines/classes.ts';
import { getOffering } from '../engines/offerings.ts';
import { hasDataSource, validateDatabaseVersion } from '../engines/versions.ts';
import { toFailedEvent, withCheck } from '../generic/handlers.ts';
import {
  findReferenced,
  formatProperty,
  isNonEmptyList,
  isTrueValue,
  rejectIf,
} from '../generic/rules.ts';
import { selectFailures, withSource } from '../generic/sources.ts';

const MEMBER = 'The requested DB Instance will be a member of a DB Cluster.';

/** How the error names each property that only the cluster can have. */
const CLUSTER_SETTINGS = {
  MasterUserPassword: 'master user password',
  BackupRetentionPeriod: 'backup retention period',
  PreferredBackupWindow: 'backup window',
  DBName: 'database name',
  VPCSecurityGroups: 'vpc security group',
};

const isSet = (properties: JsonObject, name: string): boolean =>
  (toKnownString(properties[name]) ?? '') !== '';

/** Source: RDS API, CreateDBInstance; https://github.com/aquasecurity/tfsec/issues/495 */
export function validateNewInstance(
  instance: JsonObject,
  previous?: JsonObject,
): readonly RuleViolation[] {
  if (previous || hasDataSource(instance)) return [];
  const { DBClusterIdentifier: cluster, StorageEncrypted: isEncrypted } = instance;
  const engine = formatProperty(instance, 'Engine');
  if (cluster) return /^aurora/i.test(engine) ? validateMember(instance) : [];
  return [
    ...validateDatabaseVersion(instance),
    ...rejectIf(
      /^(mysql|mariadb|postgres)$/i.test(engine) &&
        (instance['KmsKeyId'] ?? '') !== '' &&
        !isDeferredValue(isEncrypted) &&
        !isTrueValue(isEncrypted),
      `You must enable StorageEncrypted when you specify KmsKeyId for DB engine ${engine}`,
      ['KmsKeyId'],
      'Set StorageEncrypted to true, or remove KmsKeyId. Encrypting an existing database replaces it.',
    ),
  ];
}

/**
 * An instance of a cluster has the cluster's version and settings. The password error has an empty
 * path, so that the report does not quote the line with the password.
 * Source: RDS API, CreateDBInstance; the messages of the failures are observed on AWS.
 */
function validateMember(instance: JsonObject): readonly RuleViolation[] {
  const move = (name: string) =>
    `Remove ${name} from the instance. This setting belongs to the cluster.`;
  return [
    ...Object.entries(CLUSTER_SETTINGS).flatMap(([name, setting]) =>
      rejectIf(
        isSet(instance, name) || isNonEmptyList(instance[name]),
        `${MEMBER} Set ${setting} for the DB Cluster.`,
        name === 'MasterUserPassword' ? [] : [name],
        move(name),
      ),
    ),
    ...[
      'MasterUsername',
      'AllocatedStorage',
      'DeletionProtection',
      'EnableIAMDatabaseAuthentication',
    ].flatMap((name) =>
      withSource(
        'documented',
        rejectIf(
          isSet(instance, name) && toKnownString(instance[name]) !== 'false',
          `${name} does not apply to an instance of an Aurora cluster`,
          [name],
          move(name),
        ),
      ),
    ),
  ];
}

/** The engine and class of a new instance must suit its cluster. The messages are observed on AWS. */
export const checkCluster: Precondition = (instance, store, ownId) => {
  const name = toKnownString(instance['DBClusterIdentifier'])?.toLowerCase();
  const cluster = findReferenced(store, 'AWS::RDS::DBCluster', name);
  if (ownId !== undefined || cluster === undefined) return undefined;
  const [own = '', expected = ''] = [instance, cluster].map((properties) =>
    formatProperty(properties, 'Engine').toLowerCase(),
  );
  if (own !== expected && [own, expected].every((engine) => getOffering(engine).classes)) {
    return {
      message: `The engine name requested for your DB instance (${own}) doesn't match the engine name of your DB cluster (${expected}).`,
      detail: { kind: 'invalid-request', path: ['Engine'], hint: `Set Engine to ${expected}.` },
    };
  }
  const EngineVersion = formatProperty(cluster, 'EngineVersion');
  if (!/^\d+\.\d/.test(EngineVersion)) return undefined;
  return selectFailures(validateDatabaseClass({ ...instance, EngineVersion }))[0];
};

/**
 * A serverless instance needs a capacity range on its cluster. Older CDK apps set it with a custom resource.
 * Source: the error in the Aurora user guide's examples for Aurora Serverless v2.
 */
export const withScalingCheck: ProviderDecorator = (base, { account, ecs }) =>
  withCheck(base, ['create', 'update'], ({ desired, previous, isRollback, placeholders = [] }) => {
    const { DBInstanceClass: size } = desired;
    if (size !== 'db.serverless' || size === previous?.['DBInstanceClass']) return;
    if (isRollback || placeholders.includes(size)) return;
    const name = formatProperty(desired, 'DBClusterIdentifier');
    const cluster = findReferenced(account.other, 'AWS::RDS::DBCluster', name.toLowerCase());
    if (!cluster || hasDataSource(cluster) || cluster['ServerlessV2ScalingConfiguration']) return;
    if (ecs.account.findActor?.({ kind: 'database', names: [name] })) return;
    return toFailedEvent({
      message:
        'Set the Serverless v2 scaling configuration on the parent DB cluster before creating a Serverless v2 DB instance.',
      detail: {
        kind: 'invalid-request',
        path: ['DBInstanceClass'],
        hint: 'Add ServerlessV2ScalingConfiguration with MinCapacity and MaxCapacity to the cluster.',
      },
    });
  });

/** Source: RDS API, CreateDBCluster: DBClusterInstanceClass, Engine, MonitoringInterval. */
export function findDisputedClusterSettings(cluster: JsonObject): readonly RuleViolation[] {
  if (hasDataSource(cluster)) return [];
  const engine = formatProperty(cluster, 'Engine').toLowerCase();
  return [
    ...rejectIf(
      /^(mysql|postgres)$/.test(engine) && cluster['DBClusterInstanceClass'] === undefined,
      `A cluster with the engine ${engine} is a Multi-AZ DB cluster, and needs DBClusterInstanceClass`,
      ['Engine'],
      'Set DBClusterInstanceClass and AllocatedStorage. For Aurora, use aurora-mysql or aurora-postgresql.',
    ),
    ...rejectIf(
      engine === 'aurora',
      'The engine aurora is Aurora MySQL version 1, which AWS no longer lists',
      ['Engine'],
      'Use aurora-mysql, with a matching version and parameter group family.',
    ),
    ...rejectIf(
      (toKnownNumber(cluster['MonitoringInterval']) ?? 0) !== 0 &&
        cluster['MonitoringRoleArn'] === undefined,
      'MonitoringInterval needs MonitoringRoleArn',
      ['MonitoringInterval'],
      'Specify a role that trusts monitoring.rds.amazonaws.com, or set the interval to 0.',
    ),
  ];
}
