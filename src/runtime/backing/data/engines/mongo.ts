// MongoDB as a replica set of one member, as which DocumentDB presents a cluster.

import { AUTHORITY_PATH } from '../../../containers/index.ts';
import {
  CONFIG_PATH,
  type Engine,
  SERVER_CERTIFICATE,
  SERVER_PAIR,
  VOLUME_PATH,
} from './engine.ts';

/** The image mounts volumes of its own at /data/db and /data/configdb, which last only as long as a container. */
const DATA_PATH = `${VOLUME_PATH}/mongo`;
const KEY_PATH = `${CONFIG_PATH}/members.key`;

/** The key of the replica set is also the password of its internal user, so any volume can be administered. */
const LOGIN = `--host 127.0.0.1 --port "$PORT" --username __system --password "$(cat ${KEY_PATH})" --authenticationDatabase local`;
/** The shell saves its history and logs in the home directory. */
const SHELL = `env HOME=/tmp "$(command -v mongosh || echo mongo)" --quiet --tls --tlsAllowInvalidCertificates ${LOGIN}`;

const CLIENT_SCRIPT = `program=$3
shift 3
case $program in
  mongosh | mongo) exec ${SHELL} "$@" ;;
  mongodump | mongorestore | mongoexport | mongoimport) exec "$program" --ssl --tlsInsecure ${LOGIN} "$@" ;;
esac
exec "$program" "$@"`;

/** A volume can come from a resource with another endpoint. The server refuses the new one while it looks for the old. */
const CONFIGURE = `const run = (name, command) => {
  const reply = db.getSiblingDB(name).runCommand(command);
  if (!reply.ok) throw new Error(reply.errmsg);
  return reply;
};
const members = [{ _id: 0, host }];
const saved = db.getSiblingDB('local').getCollection('system.replset').findOne();
if (!saved) run('admin', { replSetInitiate: { _id: 'rs0', members } });
let isMoved = saved && saved.members[0].host !== host;
let problem = 'The replica set has no primary';
for (const until = Date.now() + 120000; isMoved || !run('admin', { isMaster: 1 }).ismaster; sleep(50)) {
  if (Date.now() > until) throw new Error(problem);
  try {
    if (isMoved) run('admin', { replSetReconfig: Object.assign(saved, { members }), force: true });
    isMoved = false;
  } catch (error) {
    problem = error.message;
  }
}
const users = db.getSiblingDB('admin').getCollection('system.users');
// A later command can lack the name, if that is a NoEcho value.
const masters = users.distinct('user', { 'roles.role': 'root' });
const user = login || (masters.length === 1 && masters[0]);
if (user && pwd) {
  const known = users.find({ user }).toArray().map((one) => one.db);
  for (const name of known) run(name, { updateUser: user, pwd });
  for (const name of databases)
    if (!known.includes(name)) run(name, { createUser: user, pwd, roles: [{ role: 'root', db: 'admin' }] });
}`;

export const MONGO: Engine = {
  users: ['mongodb'],
  dataPath: DATA_PATH,
  fileMode: 0o600,
  needsDocker: true,
  difference:
    'MongoDB accepts more than DocumentDB, such as retryable writes and operators that DocumentDB lacks',
  clientScript: CLIENT_SCRIPT,
  describeStart: ({ port, tls }, adminPassword) => ({
    command: [
      'mongod',
      `--dbpath=${DATA_PATH}`,
      `--port=${port}`,
      '--bind_ip_all',
      '--replSet=rs0',
      `--keyFile=${KEY_PATH}`,
      `--tlsMode=${tls === 'required' ? 'requireTLS' : 'allowTLS'}`,
      `--tlsCertificateKeyFile=${SERVER_PAIR}`,
      `--tlsCAFile=${SERVER_CERTIFICATE}`,
      '--tlsAllowConnectionsWithoutCertificates',
      // By default, these follow the size of the machine.
      '--wiredTigerCacheSizeGB=0.25',
      '--oplogSize=128',
    ],
    // The image's own setting turns on the allocator that version 8 cannot use on newer kernels.
    environment: [`PORT=${port}`, 'GLIBC_TUNABLES=glibc.pthread.rseq=1'],
    files: { [KEY_PATH]: adminPassword.replaceAll('-', '') },
  }),
  readyCommand: `${SHELL} --eval 'quit(0)' > /dev/null 2>&1`,
  configure({ hosts, port }, { user, password, database, loginDatabases = [] }) {
    const databases = [...new Set(['admin', database ?? 'admin', ...loginDatabases])];
    const values = { host: `${hosts[0]}:${port}`, login: user, pwd: password, databases };
    return {
      script: `umask 077
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
printf %s "$SCRIPT" > "$folder/configure.js"
${SHELL} "$folder/configure.js"`,
      variables: {
        SCRIPT: `const { host, login, pwd, databases } = ${JSON.stringify(values)};\n${CONFIGURE}`,
      },
    };
  },
  formatQuery({ tls }, isOutside) {
    const trust = isOutside ? 'tlsInsecure=true' : `tlsCAFile=${AUTHORITY_PATH}`;
    const options = [isOutside ? 'directConnection=true' : 'replicaSet=rs0', 'retryWrites=false'];
    return [...options, ...(tls === 'required' ? ['tls=true', trust] : [])].join('&');
  },
};
