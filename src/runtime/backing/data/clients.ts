import type { Credentials } from './engines.ts';
import type { DataServer } from './servers.ts';

/**
 * Each script takes the user and the database, then the command. It runs in the server's container,
 * where clients connect through a socket, so no password is passed to it.
 */
const POSTGRES = `export PGUSER="\${1:-rdsadmin}" PGDATABASE="\${2:-postgres}"
shift 2
exec "$@"`;

/** The programs of MariaDB 11 have other names. An option that selects a defaults file must be first. */
const MYSQL = `database=$2 program=$3
shift 3
case $program in
  mysql | mariadb)
    program=$(command -v "$program" || command -v mariadb || echo mysql)
    case $1 in --defaults-* | --no-defaults) ;; *) set -- \${database:+"--database=$database"} "$@" ;; esac ;;
  mysqldump | mariadb-dump) program=$(command -v "$program" || command -v mariadb-dump || echo mysqldump) ;;
esac
exec "$program" "$@"`;

/** The administrator reads the auth token, so that the client logs in as an application does. */
const REDIS = `shift 2
case $1 in redis-cli | valkey-cli)
  shift
  client="$(command -v valkey-cli || echo redis-cli) -s /tmp/overcast-cfn.sock"
  token=\${ADMIN:+$(REDISCLI_AUTH=\${ADMIN##* } $client --user admin CONFIG GET requirepass | sed -n 2p)}
  [ -z "$token" ] || export REDISCLI_AUTH="$token"
  set -- $client "$@"
esac
exec "$@"`;

const SCRIPTS = { postgres: POSTGRES, mysql: MYSQL, mariadb: MYSQL, redis: REDIS, valkey: REDIS };

/** Wraps a command so that the engine's client programs connect to the template's database. */
export function toClientCommand(
  { engine }: Pick<DataServer, 'engine'>,
  { user = '', database = '' }: Partial<Omit<Credentials, 'password'>>,
  command: readonly string[],
): readonly string[] {
  return ['sh', '-c', SCRIPTS[engine], 'sh', user, database, ...command];
}
