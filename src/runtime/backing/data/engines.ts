import type { DataServer, EngineName } from './servers.ts';

/** The mount path of the data volume. */
export const VOLUME_PATH = '/data';
/** Exists once the server has been initialized. Files without it are from an interrupted start. */
export const READY_MARKER = `${VOLUME_PATH}/ready`;
export const DATA_PATH = `${VOLUME_PATH}/db`;
export const CONFIG_PATH = '/etc/overcast-cfn';
export const SERVER_CERTIFICATE = `${CONFIG_PATH}/server.pem`;
export const SERVER_KEY = `${CONFIG_PATH}/server.key`;

/** The values of a server's settings. Without a password, existing credentials stay. */
export interface Credentials {
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
}

/** A shell script. All template text is passed in variables. */
interface Script {
  readonly script: string;
  readonly variables: { readonly [name: string]: string };
}

/**
 * How to run an official image. The image initializes only an administrator, as RDS has one. The
 * template's credentials are applied afterward, so that updates and reused volumes get them too.
 */
export interface Engine {
  /** The server runs as the first of these operating system users that the image has. */
  readonly users: readonly string[];
  /** @param adminPassword - random, and known only inside the container */
  describeStart(
    server: DataServer,
    adminPassword: string,
  ): {
    readonly command: readonly string[];
    readonly environment: readonly string[];
    readonly files: { readonly [path: string]: string };
  };
  /** Succeeds once the final server runs. The image's temporary server has no TCP port. */
  readonly readyCommand: string;
  /** Idempotent. */
  configure(server: DataServer, credentials: Credentials, address: string): Script;
}

const HBA_PATH = `${CONFIG_PATH}/pg_hba.conf`;
const HBA_LOCAL = 'local all all trust\n';
/** Roles that migrations written for RDS grant. */
const RDS_ROLES = ['rds_superuser', 'rds_iam', 'rds_replication', 'rds_password'];

const POSTGRES: Engine = {
  users: ['postgres'],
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
  configure({ tls }, { user, password, database }) {
    const createRole = (name: string) =>
      `SELECT format('CREATE ROLE %I', ${name}) WHERE ${name} NOT IN (SELECT rolname FROM pg_roles) \\gexec`;
    const statements = [
      ...RDS_ROLES.map((role) => createRole(`'${role}'`)),
      ...(user === undefined || password === undefined
        ? []
        : [
            createRole(quotePostgres(user)),
            `SELECT format('ALTER ROLE %I LOGIN SUPERUSER PASSWORD %L', ${quotePostgres(user)}, ${quotePostgres(password)}) \\gexec`,
          ]),
      ...(user === undefined || database === undefined
        ? []
        : [
            `SELECT format('CREATE DATABASE %I OWNER %I', ${quotePostgres(database)}, ${quotePostgres(user)}) WHERE ${quotePostgres(database)} NOT IN (SELECT datname FROM pg_database) \\gexec`,
          ]),
      'SELECT pg_reload_conf();',
    ];
    return {
      script: `printf %s "$HBA" > ${HBA_PATH}
printf '%s\\n' "$SQL" | psql -Xq -v ON_ERROR_STOP=1 -v VERBOSITY=terse -U rdsadmin -d postgres > /dev/null`,
      variables: {
        // The md5 method also accepts SCRAM.
        HBA: `${HBA_LOCAL}${tls === 'required' ? 'hostssl' : 'host'} all all all md5\n`,
        SQL: statements.join('\n'),
      },
    };
  },
};

function quotePostgres(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** `--image` can replace MySQL with MariaDB, whose client has another name. */
const MYSQL_CLIENT = '"$(command -v mariadb || echo mysql)" --protocol=socket -uroot -N';

const MYSQL: Engine = {
  users: ['mysql'],
  describeStart: ({ port, image }) => ({
    command: [
      `--datadir=${DATA_PATH}`,
      `--port=${port}`,
      `--ssl-cert=${SERVER_CERTIFICATE}`,
      `--ssl-key=${SERVER_KEY}`,
      '--max-connections=500',
      // RDS keeps this default for 8.0, and some clients support nothing else.
      ...(image === 'mysql:8.0'
        ? ['--loose-default-authentication-plugin=mysql_native_password']
        : []),
    ],
    // The administrator can connect only from inside the container.
    environment: ['MYSQL_ALLOW_EMPTY_PASSWORD=yes', 'MYSQL_ROOT_HOST=localhost'],
    files: {},
  }),
  readyCommand: `[ "$(${MYSQL_CLIENT} -e 'SELECT @@skip_networking + 0' 2> /dev/null)" = 0 ]`,
  configure({ tls }, { user, password, database }) {
    const account = `${quoteMysql(user ?? '')}@'%'`;
    const statements = [
      ...(user === undefined || password === undefined
        ? []
        : [
            `CREATE USER IF NOT EXISTS ${account}`,
            `ALTER USER ${account} IDENTIFIED BY ${quoteMysql(password)}`,
            `GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`,
          ]),
      ...(database === undefined
        ? []
        : [`CREATE DATABASE IF NOT EXISTS \`${database.replaceAll('`', '``')}\``]),
      `SET GLOBAL require_secure_transport = ${tls === 'required' ? 'ON' : 'OFF'}`,
    ];
    return {
      script: `printf '%s\\n' "$SQL" | ${MYSQL_CLIENT} --binary-mode`,
      variables: { SQL: `${statements.join(';\n')};` },
    };
  },
};

function quoteMysql(text: string): string {
  return `'${text.replace(/['\\]/g, '$&$&')}'`;
}

const REDIS_CONFIG = `${CONFIG_PATH}/server.conf`;
const REDIS_SOCKET = '/tmp/overcast-cfn.sock';
/** `ADMIN` has the options that log in, because an auth token locks the default user. */
const REDIS_CLIENT = `"$(command -v valkey-cli || echo redis-cli)" -s ${REDIS_SOCKET} $ADMIN`;

const REDIS: Engine = {
  users: ['valkey', 'redis'],
  describeStart({ port, tls, image, isClusterMode }, adminPassword) {
    const hasUsers = Number(image.split(':')[1]) >= 6;
    const lines = [
      `dir ${DATA_PATH}`,
      'appendonly yes',
      'protected-mode no',
      `unixsocket ${REDIS_SOCKET}`,
      ...(hasUsers ? [`user admin on >${adminPassword} ~* +@all`] : []),
      ...(tls === 'off'
        ? [`port ${port}`]
        : [
            'port 0',
            `tls-port ${port}`,
            `tls-cert-file ${SERVER_CERTIFICATE}`,
            `tls-key-file ${SERVER_KEY}`,
            'tls-auth-clients no',
            `tls-ca-cert-file ${SERVER_CERTIFICATE}`,
            'tls-cluster yes',
          ]),
      ...(isClusterMode ? ['cluster-enabled yes'] : []),
    ];
    return {
      command: [REDIS_CONFIG],
      environment: hasUsers ? [`ADMIN=--no-auth-warning --user admin --pass ${adminPassword}`] : [],
      files: { [REDIS_CONFIG]: `${lines.join('\n')}\n` },
    };
  },
  readyCommand: `[ "$(${REDIS_CLIENT} PING 2> /dev/null)" = PONG ]`,
  configure({ isClusterMode, hosts, password: declared }, { password }, address) {
    // A single node serves all slots. Versions before 7 reject the host name settings.
    const cluster = `
client CONFIG SET cluster-announce-ip "$ADDRESS"
client CONFIG SET cluster-announce-hostname "$HOST" cluster-preferred-endpoint-type hostname
client CLUSTER INFO | grep -q cluster_slots_assigned:16384 || client CLUSTER ADDSLOTS $(seq 0 16383)
for attempt in $(seq 300); do client CLUSTER INFO | grep -q cluster_state:ok && exit; sleep 0.1; done
echo 'The cluster did not become ready.'
exit 1`;
    const token =
      declared !== undefined && password === undefined
        ? ''
        : 'printf %s "$TOKEN" | client -x CONFIG SET requirepass | grep -qx OK';
    return {
      script: `client() { ${REDIS_CLIENT} "$@"; }\n${token}${isClusterMode ? cluster : ''}`,
      variables: { TOKEN: password ?? '', ADDRESS: address, HOST: hosts.at(-1) ?? '' },
    };
  },
};

export const ENGINES: { readonly [name in EngineName]: Engine } = {
  postgres: POSTGRES,
  mysql: MYSQL,
  mariadb: MYSQL,
  redis: REDIS,
  valkey: REDIS,
};
