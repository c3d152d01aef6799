import { DATA_PATH, type Engine, REJECTED, SERVER_CERTIFICATE, SERVER_KEY } from './engine.ts';

/** `--image` can replace MySQL with MariaDB, whose client has another name. */
const MYSQL_CLIENT = '"$(command -v mariadb || echo mysql)" --protocol=socket -uroot -N';

/** The programs of MariaDB 11 have other names. An option that selects a defaults file must be first. */
const CLIENT_SCRIPT = `database=$2 program=$3
shift 3
case $program in
  mysql | mariadb)
    program=$(command -v "$program" || command -v mariadb || echo mysql)
    case $1 in --defaults-* | --no-defaults) ;; *) set -- \${database:+"--database=$database"} "$@" ;; esac ;;
  mysqldump | mariadb-dump) program=$(command -v "$program" || command -v mariadb-dump || echo mysqldump) ;;
esac
exec "$program" "$@"`;

/** All are dynamic, and last only while the server runs. */
const PARAMETERS = [
  'character_set_server',
  'collation_server',
  'explicit_defaults_for_timestamp',
  'group_concat_max_len',
  'log_bin_trust_function_creators',
  'max_allowed_packet',
  'sql_mode',
  'sql_require_primary_key',
  'time_zone',
  'transaction_isolation',
];
const APPLIED_PATH = '/tmp/overcast-cfn.parameters';

/** A parameter that is no longer set returns to its default. */
const SET_PARAMETERS = `for name in $(cat ${APPLIED_PATH} 2> /dev/null); do
  case " $NAMES " in *" $name "*) ;; *) ${MYSQL_CLIENT} -e "SET GLOBAL $name = DEFAULT" ;; esac
done
: > ${APPLIED_PATH}
for name in $NAMES; do
  if ${MYSQL_CLIENT} -e "SET GLOBAL $name = $(printenv "VALUE_$name")" 2> /dev/null
  then echo "$name" >> ${APPLIED_PATH}; else echo "${REJECTED}$name"; fi
done`;

export const MYSQL: Engine = {
  users: ['mysql'],
  parameters: PARAMETERS,
  clientScript: CLIENT_SCRIPT,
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
  configure({ tls, parameters = {} }, { user, password, database }) {
    const account = `${quoteMysql(user ?? '')}@'%'`;
    const names = PARAMETERS.filter((name) => name in parameters);
    const statements = [
      "SET SESSION sql_mode = ''", // A mode can change what a backslash means.
      ...(user === undefined || password === undefined
        ? []
        : [
            `CREATE USER IF NOT EXISTS ${account}`,
            `ALTER USER ${account} IDENTIFIED BY ${quoteMysql(password)}`,
            `GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`,
          ]),
      ...(user === undefined && password !== undefined ? changeMasterPassword(password) : []),
      ...(database === undefined
        ? []
        : [`CREATE DATABASE IF NOT EXISTS \`${database.replaceAll('`', '``')}\``]),
      // MySQL 8 logs a refused login only at this level. MariaDB ignores the comment, and logs it anyway.
      'SET @unused = 0 /*!80000 , GLOBAL log_error_verbosity = 3 */',
      `SET GLOBAL require_secure_transport = ${tls === 'required' ? 'ON' : 'OFF'}`,
    ];
    return {
      // A new database gets the character set of the server.
      script: `${SET_PARAMETERS}
printf '%s\\n' "$SQL" | ${MYSQL_CLIENT} --binary-mode`,
      variables: {
        SQL: `${statements.join(';\n')};`,
        NAMES: names.join(' '),
        ...Object.fromEntries(
          names.map((name) => [`VALUE_${name}`, formatValue(parameters[name])]),
        ),
      },
    };
  },
};

/** A later command can lack the name, if that is a NoEcho value. On RDS, no other user can have the SUPER privilege. */
function changeMasterPassword(password: string): readonly string[] {
  const change = `CONCAT('ALTER USER ', QUOTE(MIN(User)), '@''%'' IDENTIFIED BY ', ${quoteMysql(quoteMysql(password))})`;
  const masters = "mysql.user WHERE Host = '%' AND Super_priv = 'Y' AND Grant_priv = 'Y'";
  return [
    `SELECT IF(COUNT(*) = 1, ${change}, 'DO 0') INTO @change FROM ${masters}`,
    'PREPARE change_password FROM @change',
    'EXECUTE change_password',
  ];
}

function formatValue(value = ''): string {
  return /^(\d+|true|false)$/i.test(value) ? value : quoteMysql(value);
}

function quoteMysql(text: string): string {
  return `'${text.replace(/['\\]/g, '$&$&')}'`;
}
