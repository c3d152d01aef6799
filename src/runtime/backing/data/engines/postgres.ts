import {
  CONFIG_PATH,
  DATA_PATH,
  type Engine,
  REJECTED,
  SERVER_CERTIFICATE,
  SERVER_KEY,
} from './engine.ts';

const HBA_PATH = `${CONFIG_PATH}/pg_hba.conf`;
const HBA_LOCAL = 'local all all trust\n';
/** Roles that migrations written for RDS grant. */
const RDS_ROLES = ['rds_superuser', 'rds_iam', 'rds_replication', 'rds_password'];

/** A later command can lack the name, if that is a NoEcho value. No role with a login is older. */
const MASTER_USER =
  "SELECT rolname FROM pg_roles WHERE rolsuper AND rolcanlogin AND rolname <> 'rdsadmin' ORDER BY oid LIMIT 1";

const CLIENT_SCRIPT = `export PGUSER="\${1:-rdsadmin}" PGDATABASE="\${2:-postgres}"
shift 2
exec "$@"`;

/** A bad default of the roles only causes a warning, whereas one in a configuration file stops the server. */
const PARAMETERS = [
  'datestyle',
  'default_transaction_isolation',
  'idle_in_transaction_session_timeout',
  'intervalstyle',
  'lock_timeout',
  'search_path',
  'statement_timeout',
  'timezone',
];

/**
 * Another image can have another C library, which sorts differently. PostgreSQL then creates no database
 * until the indexes are rebuilt. Versions before 15 do not record that.
 * Source: PostgreSQL manual, "ALTER COLLATION".
 */
const STALE = 'FROM pg_database WHERE datcollversion <> pg_database_collation_actual_version(oid)';
const REFRESH_COLLATIONS = `if [ -n "$(psql -XAt -d postgres -c 'SELECT 1 ${STALE}' 2> /dev/null)" ] && reindexdb -q --all; then
  echo "SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) ${STALE} \\gexec" | psql -Xq -d postgres
fi`;

export const POSTGRES: Engine = {
  users: ['postgres'],
  parameters: PARAMETERS,
  clientScript: CLIENT_SCRIPT,
  describeStart: ({ port }, adminPassword) => ({
    command: [
      'postgres',
      '--ssl=on',
      `--ssl_cert_file=${SERVER_CERTIFICATE}`,
      `--ssl_key_file=${SERVER_KEY}`,
      `--hba_file=${HBA_PATH}`,
      '--max_connections=500',
      '--log_min_error_statement=panic', // A failed statement can contain a password.
    ],
    environment: [
      'POSTGRES_USER=rdsadmin',
      'POSTGRES_DB=postgres',
      `POSTGRES_PASSWORD=${adminPassword}`,
      `PGDATA=${DATA_PATH}`,
      `PGPORT=${port}`,
    ],
    files: { [HBA_PATH]: HBA_LOCAL },
  }),
  readyCommand: 'pg_isready -q -h 127.0.0.1 -U rdsadmin -d postgres',
  configure({ tls, parameters = {} }, { user, password, database }) {
    const createRole = (name: string) =>
      `SELECT format('CREATE ROLE %I', ${name}) WHERE ${name} NOT IN (SELECT rolname FROM pg_roles) \\gexec`;
    const statements = [
      ...RDS_ROLES.map((role) => createRole(`'${role}'`)),
      ...(user === undefined || password === undefined ? [] : [createRole(quotePostgres(user))]),
      ...(password === undefined
        ? []
        : [
            `SELECT format('ALTER ROLE %I LOGIN SUPERUSER PASSWORD %L', name, ${quotePostgres(password)}) FROM (${user === undefined ? MASTER_USER : `SELECT ${quotePostgres(user)}::text`}) master (name) \\gexec`,
          ]),
      ...(user === undefined || database === undefined
        ? []
        : [
            `SELECT format('CREATE DATABASE %I OWNER %I', ${quotePostgres(database)}, ${quotePostgres(user)}) WHERE ${quotePostgres(database)} NOT IN (SELECT datname FROM pg_database) \\gexec`,
          ]),
      'SELECT pg_reload_conf();',
      ...PARAMETERS.map((name) => setParameter(name, parameters[name])),
    ];
    return {
      script: `printf %s "$HBA" > ${HBA_PATH}
export PGUSER=rdsadmin PGOPTIONS='-c statement_timeout=0 -c lock_timeout=0 -c search_path=public'
${REFRESH_COLLATIONS}
printf '%s\\n' "$SQL" | psql -Xq -v ON_ERROR_STOP=1 -v VERBOSITY=terse -d postgres > /dev/null`,
      variables: {
        // The md5 method also accepts SCRAM.
        HBA: `${HBA_LOCAL}${tls === 'required' ? 'hostssl' : 'host'} all all all md5\n`,
        SQL: statements.join('\n'),
      },
    };
  },
};

function setParameter(name: string, value: string | undefined): string {
  if (value === undefined) return `ALTER ROLE ALL RESET ${name};`;
  const block = `BEGIN
  PERFORM set_config('${name}', ${quotePostgres(value)}, true);
  ALTER ROLE ALL SET ${name} FROM CURRENT;
EXCEPTION WHEN OTHERS THEN
  ALTER ROLE ALL RESET ${name};
  RAISE WARNING '${REJECTED}${name}';
END`;
  return `DO ${quotePostgres(block)};`;
}

function quotePostgres(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
