import { findReplicaSource } from '../../../aws/ecs/index.ts';
import {
  findResource,
  listEntries,
  toKnownNumber,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  asString,
  defineFailure,
  getMember,
  getUrlSuffix,
  type JsonObject,
} from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import type { ResourceDefinition, RuleViolation, UpdateRule } from '../definition.ts';
import { randomLowercase } from '../generic/random-values.ts';
import { isTrueValue, rejectIf } from '../generic/rules.ts';

/** Engine changes that RDS makes in place. */
const ENGINE_UPGRADES: ReadonlyMap<unknown, string> = new Map([
  ['aurora', 'aurora-mysql'],
  ['oracle-ee', 'oracle-ee-cdb'],
  ['oracle-se', 'oracle-se2'],
  ['oracle-se1', 'oracle-se2'],
  ['oracle-se2', 'oracle-se2-cdb'],
]);

/** Engines of RDS and of the services that share its API. */
const ENGINE =
  /^(aurora(-mysql|-postgresql)?|mysql|mariadb|postgres|neptune|docdb|(custom-)?(oracle|sqlserver)-[\da-z-]+|db2-[a-z]+)$/i;
/** Aurora PostgreSQL accepts a leading underscore. An empty name counts as unset. */
const DATABASE_NAME = /^([A-Za-z_]\w*)?$/;
const PASSWORD_MIN = 8;
/** Reserved by PostgreSQL. */
const RESERVED_USERS = /^(admin|user)$/i;
const MYSQL_LOGS = /^(audit|error|general|slowquery|iam-db-auth-error)$/;

/** Log types that each engine can export to CloudWatch. */
const LOGS: { readonly [engine: string]: RegExp } = {
  mysql: MYSQL_LOGS,
  mariadb: MYSQL_LOGS,
  'aurora-mysql': /^(audit|error|general|slowquery|iam-db-auth-error|instance)$/,
  'aurora-postgresql': /^(postgresql|instance|iam-db-auth-error)$/,
  postgres: /^(postgresql|upgrade|iam-db-auth-error)$/,
};

export const ENGINE_DOWNGRADE = defineFailure(
  'engine-downgrade',
  'Cannot upgrade {engine} from {from} to {to}',
  {
    path: ['EngineVersion'],
    hint: 'A database cannot be downgraded. Use the current EngineVersion or a newer one.',
  },
);

/**
 * Exempts in-place engine upgrades, and empty strings, which RDS treats as unset.
 * Source: https://github.com/aws-cloudformation/aws-cloudformation-resource-providers-rds
 */
export function defineRdsImmutable(
  pointers: readonly string[],
): NonNullable<ResourceDefinition['immutable']> {
  return (before, desired) =>
    pointers.filter((pointer) =>
      pointer === '/Engine'
        ? ENGINE_UPGRADES.get(before['Engine']) !== desired['Engine']
        : desired[pointer.slice(1)] !== '',
    );
}

export const checkNoDowngrade: UpdateRule = (before, desired) => {
  const from = toKnownString(before['EngineVersion']) ?? '';
  const to = toKnownString(desired['EngineVersion']) ?? '';
  return isOlderVersion(to, from)
    ? ENGINE_DOWNGRADE.create({ engine: String(toKnownString(desired['Engine'])), from, to })
    : undefined;
};

/** Compares only the numeric components that both versions have: 16 means the latest 16.x. */
function isOlderVersion(candidate: string, other: string): boolean {
  if (![candidate, other].every((version) => /^\d+(\.\d+)*$/.test(version))) return false;
  const parts = other.split('.').map(Number);
  const difference = candidate
    .split('.')
    .map((part, index) => Number(part) - (parts[index] ?? Number(part)))
    .find((part) => part !== 0);
  return (difference ?? 0) < 0;
}

export function validateEngine({ Engine }: JsonObject): readonly RuleViolation[] {
  const engine = toKnownString(Engine);
  return rejectIf(
    engine !== undefined && !ENGINE.test(engine),
    'Invalid DB engine',
    ['Engine'],
    'Use an RDS engine such as mysql, postgres or aurora-postgresql.',
  );
}

/**
 * Password errors have an empty path, so that the report does not quote the line with the password.
 * Source: RDS API, CreateDBInstance, CreateDBCluster.
 * @param database - the property that names the initial database
 */
export function validateNameAndCredentials(
  properties: JsonObject,
  database: string,
): readonly RuleViolation[] {
  const { Engine: engine, MasterUsername: user, MasterUserPassword } = properties;
  const username = toKnownString(user) ?? '';
  const isReserved = /postgres/i.test(toKnownString(engine) ?? '') && RESERVED_USERS.test(username);
  return [
    ...rejectIf(
      !DATABASE_NAME.test(toKnownString(properties[database]) ?? ''),
      `${database} must begin with a letter and contain only alphanumeric characters.`,
      [database],
      'Start the name with a letter, and use only letters, digits and underscores.',
    ),
    ...rejectIf(
      isReserved || username.toLowerCase() === 'rdsadmin',
      `MasterUsername ${username} cannot be used as it is a reserved word used by the engine`,
      ['MasterUsername'],
      'Use a different username, such as postgres.',
    ),
    ...validatePassword(toKnownString(MasterUserPassword)),
  ];
}

function validatePassword(password: string | undefined): readonly RuleViolation[] {
  if (password === undefined) return [];
  return [
    ...rejectIf(
      /[^!-~]|[/@"]/.test(password),
      `The parameter MasterUserPassword is not a valid password. Only printable ASCII characters besides '/', '@', '"', ' ' may be used.`,
      [],
      'Remove those characters from MasterUserPassword.',
    ),
    ...rejectIf(
      password.length < PASSWORD_MIN,
      'The parameter MasterUserPassword is not a valid password because it is shorter than 8 characters.',
      [],
      'Use a longer MasterUserPassword.',
    ),
  ];
}

/** Source: RDS API, CreateDBInstance, CreateDBCluster; messages observed on AWS. */
export function validateDatabaseSettings(database: JsonObject): readonly RuleViolation[] {
  const { ManageMasterUserPassword: isManaged, MasterUserPassword: password } = database;
  const { EngineVersion: version, EnableCloudwatchLogsExports: logs } = database;
  const engine = toKnownString(database['Engine'])?.toLowerCase() ?? '';
  const known = Object.hasOwn(LOGS, engine) ? LOGS[engine] : undefined;
  const { PreferredBackupWindow: backup, PreferredMaintenanceWindow: maintenance } = database;
  return [
    ...rejectIf(
      isTrueValue(isManaged) && password !== undefined,
      'MasterUserPassword and ManageMasterUserPassword are mutually exclusive. Specify only one of these parameters.',
      ['MasterUserPassword'],
      'RDS manages the password in a secret. Remove MasterUserPassword.',
    ),
    ...listEntries(logs).flatMap(([index, log]) =>
      rejectIf(
        toKnownString(log) !== undefined && known?.test(toKnownString(log) ?? '') === false,
        `You cannot use the log types '${toKnownString(log)}' with engine version ${engine} ${toKnownString(version) ?? ''}. For supported log types, see the documentation.`,
        ['EnableCloudwatchLogsExports', index],
        engine.includes('postgres')
          ? 'Use the log type postgresql.'
          : 'Use the log types audit, error, general or slowquery.',
      ),
    ),
    ...rejectIf(
      windowsOverlap(toKnownString(backup), toKnownString(maintenance)),
      'The backup window and maintenance window must not overlap.',
      ['PreferredBackupWindow'],
      'Start one window after the other ends.',
    ),
    ...rejectIf(
      engine.startsWith('sqlserver') && database['DBName'] !== undefined,
      `DBName must be null for engine: ${engine}`,
      ['DBName'],
      'Remove DBName, and create the database from your application.',
    ),
    ...validateInsights(database),
  ];
}

/** Source: RDS user guide, "Overview of Performance Insights: pricing and data retention". */
function validateInsights(database: JsonObject): readonly RuleViolation[] {
  const days = toKnownNumber(database['PerformanceInsightsRetentionPeriod']);
  return rejectIf(
    days !== undefined &&
      days !== 7 &&
      days !== 731 &&
      (days % 31 !== 0 || days < 31 || days > 713),
    'Invalid Performance Insights retention period. Valid values are: [7, 31, 62, ... 731]',
    ['PerformanceInsightsRetentionPeriod'],
    'Use 7 days, a multiple of 31 days, or 731 days.',
  );
}

/** Compares `03:00-04:00` with `sun:03:30-sun:04:30`. Windows that cross midnight are skipped. */
function windowsOverlap(daily = '', weekly = ''): boolean {
  const [from = '', to = ''] = daily.replace(/\b\d:/g, '0$&').split('-');
  const [, day, start = '', lastDay, end = ''] =
    /^(\w{3}):(\d\d:\d\d)-(\w{3}):(\d\d:\d\d)$/i.exec(weekly) ?? [];
  const isWithinDays = from < to && day !== undefined && day === lastDay && start < end;
  return isWithinDays && from < end && start < to;
}

export function generateDatabaseHost(
  { name, env: { region }, random }: AttributeContext,
  kind: string,
  service = 'rds',
): string {
  return `${name}.${kind}${randomLowercase(random, 12)}.${region}.${service}.${getUrlSuffix(region)}`;
}

/**
 * CloudFormation's handler gives provisioned Aurora PostgreSQL the port of MySQL, unlike the RDS
 * API (aws-cloudformation-resource-providers-rds#336).
 */
export function getClusterPort(context: AttributeContext): string {
  const { Engine, EngineMode, Port } = context.desired;
  return Engine === 'aurora-postgresql' && EngineMode !== 'serverless'
    ? String(Port ?? 3306)
    : getDatabasePort(context);
}

/** An instance listens on the port of its cluster. A read replica inherits that of its source (RDS API, CreateDBInstanceReadReplica). */
export function getDatabasePort({ desired, store }: AttributeContext): string {
  const origin =
    findResource(store, 'AWS::RDS::DBCluster', String(desired['DBClusterIdentifier'])) ??
    (desired['Port'] === undefined ? findReplicaSource(store, desired) : undefined);
  const inherited = toKnownString(getMember(origin?.['Endpoint'], 'Port'));
  if (inherited !== undefined) return inherited;
  const engine = asString(desired['Engine']) ?? '';
  const defaultPort = /postgres/.test(engine) ? 5432 : /sqlserver/.test(engine) ? 1433 : 3306;
  return String(desired['Port'] ?? (/oracle/.test(engine) ? 1521 : defaultPort));
}
