import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { before, describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  buildTemplate,
  createDockerCli,
  type DockerCli,
  KEEP_RUNNING,
  listContainers,
} from './docker-cli.ts';
import { buildStandIn, DOCKER_CLI } from './stand-ins.ts';

// Databases, caches and file systems, with real servers and clients.

const CLIENT = 'registry.invalid/data-client:1';
const MYSQL = 'registry.invalid/mysql:8';
const PASSWORD = "it's\\$ecret`1";
const TOKEN = 'token-0123456789abcdef';
/** The first message of a PostgreSQL client that wants TLS. */
const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
const CA = '/overcast-cfn/tls/ca.pem';

const docker = async (...args: string[]) =>
  (await promisify(execFile)(DOCKER_CLI, args)).stdout.trim();

/** Lists backing objects too. */
function createCli(t: TestContext) {
  const cli = createDockerCli(t);
  const label = `overcast-cfn.state-folder=${join(cli.folder, '.overcast-cfn')}`;
  const list = async (type: 'volume' | 'network') =>
    (await docker(type, 'ls', '--quiet', '--filter', `label=${label}`)).split('\n').filter(Boolean);
  return { ...cli, list, containers: () => listContainers(label) };
}

function buildService(variables: { [name: string]: string }, more: string, resources: string) {
  const environment = Object.entries(variables).map(
    ([name, value]) => `{ Name: ${name}, Value: ${value} }`,
  );
  const container = `EntryPoint: [sh, -c, "${KEEP_RUNNING}"], Environment: [${environment}], ${more}`;
  return buildTemplate(CLIENT, { container, resources });
}

async function runInTask(cli: DockerCli, script: string): Promise<string> {
  const task = (await cli.containers()).find(
    ({ Labels, State }) => Labels['overcast-cfn.container'] === 'app' && State === 'running',
  );
  return docker('exec', task?.Id ?? 'no-task', 'sh', '-ec', script);
}

async function succeed(cli: DockerCli, command: string): Promise<string> {
  const { code, stdout, stderr } = await cli.run(command);
  assert.equal(code, 0, stdout + stderr);
  return stdout + stderr;
}

/** Sends statements to a client that `exec` runs. */
async function query(cli: DockerCli, command: string, input: string): Promise<string> {
  const { child, ended } = cli.begin(`exec ${command}`);
  child.stdin?.end(`${input}\n`);
  const { code, stdout, stderr } = await ended;
  assert.equal(code, 0, stdout + stderr);
  return stdout.trim();
}

/** Returns the local port of a database, which the result of a deployment shows. */
function findLocalPort(output: string, name: string): number {
  const [, port] = new RegExp(`  ${name} +\\S+ +127.0.0.1:(\\d+)`).exec(output) ?? [];
  assert(port, output);
  return Number(port);
}

async function assertHidden(cli: DockerCli, output: string, secrets: readonly string[]) {
  const state = readdirSync(join(cli.folder, '.overcast-cfn'), {
    recursive: true,
    withFileTypes: true,
  }).flatMap((entry) =>
    entry.isFile() ? readFileSync(join(entry.parentPath, entry.name), 'utf8') : [],
  );
  const texts = [output, ...state, JSON.stringify(await cli.containers())];
  for (const secret of secrets.flatMap((one) => [one, JSON.stringify(one).slice(1, -1)]))
    assert(!texts.some((text) => text.includes(secret)));
}

const buildShop = (release: string) =>
  buildService(
    {
      RELEASE: release,
      PGHOST: '!GetAtt Db.Endpoint.Address',
      PGPORT: '!GetAtt Db.Endpoint.Port',
      PGUSER: 'shop',
      PGDATABASE: 'orders',
      CACHE_HOST: '!GetAtt Cache.PrimaryEndPoint.Address',
      REDISCLI_AUTH: '!Ref Token',
    },
    `User: '1234', ReadonlyRootFilesystem: true,
        MountPoints: [{ SourceVolume: uploads, ContainerPath: /uploads }, { SourceVolume: all, ContainerPath: /all }],
        Secrets: [{ Name: PGPASSWORD, ValueFrom: !Sub '\${Db.MasterUserSecret.SecretArn}:password::' }]`,
    `  Db:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: postgres, EngineVersion: '15', DBInstanceClass: db.t4g.micro, AllocatedStorage: '20',
      MasterUsername: shop, ManageMasterUserPassword: true, DBName: orders, Port: '6432' }
  Unused:
    Type: AWS::ElastiCache::ServerlessCache
    Properties: { Engine: redis, ServerlessCacheName: unused }
  Cache:
    Type: AWS::ElastiCache::ReplicationGroup
    Properties: { ReplicationGroupDescription: shop, Engine: redis, CacheNodeType: cache.t4g.micro,
      NumNodeGroups: 2, TransitEncryptionEnabled: true, AuthToken: !Ref Token }
  Files: { Type: AWS::EFS::FileSystem }
  Mount:
    Type: AWS::EFS::MountTarget
    Properties: { FileSystemId: !Ref Files, SubnetId: subnet-0aa10aa1, SecurityGroups: [sg-0aa10aa1] }
  Uploads:
    Type: AWS::EFS::AccessPoint
    Properties: { FileSystemId: !Ref Files, PosixUser: { Uid: '1000', Gid: '1000' },
      RootDirectory: { Path: /shop/uploads, CreationInfo: { OwnerUid: '1000', OwnerGid: '1000', Permissions: '750' } } }
Parameters:
  Token: { Type: String, NoEcho: true }`,
  ).replace(
    'Family: web',
    `Family: web
      Volumes:
        - { Name: all, EFSVolumeConfiguration: { FilesystemId: !Ref Files } }
        - Name: uploads
          EFSVolumeConfiguration: { FilesystemId: !Ref Files, TransitEncryption: ENABLED,
            AuthorizationConfig: { AccessPointId: !Ref Uploads } }`,
  );

const AURORA = `Resources:
  Aurora:
    Type: AWS::RDS::DBCluster
    DeletionPolicy: Delete
    Properties: { Engine: aurora-mysql, EngineVersion: '8.0', DatabaseName: shop,
      MasterUsername: admin, MasterUserPassword: '{{resolve:secretsmanager:database}}' }
  Writer:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: aurora-mysql, DBClusterIdentifier: !Ref Aurora, DBInstanceClass: db.r6g.large }
Outputs:
  Reader: { Value: !GetAtt Aurora.ReadEndpoint.Address, Export: { Name: reader } }
  Writer: { Value: !GetAtt Writer.Endpoint.Address, Export: { Name: writer } }
`;

describe('data stores in containers', { concurrency: 2 }, () => {
  before(async () => {
    await buildStandIn('postgres', 'postgres:15', CLIENT);
    await buildStandIn('redis', 'redis:7.0');
    await buildStandIn('mariadb', MYSQL);
  });

  test('PostgreSQL, Redis and EFS survive a kill and an update, and follow their policies', async (t) => {
    const cli = createCli(t);
    const deploy = `deploy web.yml --runtime docker --parameter-overrides Token=${TOKEN}`;
    const listServers = async () =>
      (await cli.containers()).filter(({ Labels }) =>
        Labels['overcast-cfn.backing']?.startsWith('data-'),
      );
    cli.write('web.yml', buildShop('one'));
    const killed = cli.begin(deploy);
    await killed.waitFor(/Preparing postgres:15 for Db/);
    while ((await listServers()).filter(({ State }) => State === 'running').length < 2) {
      assert.equal(killed.child.exitCode, null, 'the deployment starts two servers');
      await sleep(20);
    }
    killed.child.kill('SIGKILL');
    await docker('kill', ...(await listServers()).map(({ Id }) => Id));
    await killed.ended;

    let output = await succeed(cli, deploy);
    assert.equal((await listServers()).length, 2, 'no container refers to the third');
    const redis = 'redis-cli -c --tls -h $CACHE_HOST';
    await runInTask(
      cli,
      `PGSSLMODE=verify-full PGSSLROOTCERT=${CA} psql -c 'CREATE TABLE t AS SELECT 41 AS n'
      ${redis} SET n 42; echo 43 > /uploads/n`,
    );
    await assert.rejects(runInTask(cli, 'PGSSLMODE=disable psql -l'), /no encryption/);
    await assert.rejects(runInTask(cli, 'PGPASSWORD=wrong psql -l'), /authentication failed/);
    await assert.rejects(runInTask(cli, 'touch /all/n'), /Permission denied/);
    assert.match(await runInTask(cli, `unset REDISCLI_AUTH; ${redis} GET n`), /NOAUTH/);

    await docker('kill', ...(await listServers()).map(({ Id }) => Id));
    cli.write('web.yml', buildShop('two'));
    const updated = await succeed(cli, deploy);
    const port = findLocalPort(updated, 'Db');
    assert.equal(port, findLocalPort(output, 'Db'));
    const socket = connect(port, '127.0.0.1');
    socket.write(SSL_REQUEST);
    assert.equal(String(await once(socket, 'data')), 'S');
    socket.destroy();
    const [row, value, log] = await Promise.all([
      query(cli, 'db -- psql -At', 'SELECT n, current_user FROM t'),
      query(cli, 'Cache -- redis-cli', 'GET n'),
      succeed(cli, 'logs Db'),
    ]);
    assert.deepEqual([row, value], ['41|shop', '42']);
    assert.match(log, /ready to accept connections/);
    output += updated + log;
    const read = `echo $RELEASE; psql -Atc 'TABLE t'; ${redis} GET n; cat /all/shop/uploads/n`;
    assert.equal(await runInTask(cli, read), 'two\n41\n42\n43');
    await assertHidden(cli, output, [TOKEN, await runInTask(cli, 'echo $PGPASSWORD')]);

    const deleted = await succeed(cli, 'delete web');
    const kept = /data of Db because its policy is Snapshot.*volume rm ([\w-]+)/.exec(deleted);
    assert.deepEqual(await cli.list('volume'), [kept?.[1]], deleted);
    assert.deepEqual([await cli.containers(), await cli.list('network')], [[], []]);

    const [doctor, preview] = await Promise.all([
      cli.run('doctor'),
      succeed(cli, 'delete web --volumes --dry-run'),
    ]);
    assert.match(doctor.stdout, /kept data +web\/Db \(.*\n.*delete --volumes web/);
    assert.match(preview, new RegExp(`web/Db \\(.*volume ${kept?.[1]}`));
    assert.deepEqual(await cli.list('volume'), [kept?.[1]]);
    assert.match(await succeed(cli, 'delete web --volumes'), /Removed the data of web\/Db/);
    assert.deepEqual(await cli.list('volume'), []);
  });

  // Source: ElastiCache's supported versions. Its Redis OSS 7.1 is compatible with Redis 7.0.
  test('a new cache runs as Redis 7.0, and one that a later Redis wrote keeps that image and its data', async (t) => {
    const cli = createCli(t);
    await buildStandIn('redis', 'redis:7');
    const cache = `  Cache: { Type: AWS::ElastiCache::CacheCluster, Properties: { Engine: redis, EngineVersion: '7.1',
    CacheNodeType: cache.t4g.micro, NumCacheNodes: 1 } }`;
    const host = { CACHE_HOST: '!GetAtt Cache.RedisEndpoint.Address' };
    cli.write('web.yml', buildService(host, 'Essential: true', cache));
    const deploy = async () => {
      await succeed(cli, 'deploy web.yml --runtime docker --no-predict');
      const all = await cli.containers();
      return all.find(({ Labels }) => Labels['overcast-cfn.backing']?.startsWith('data-'))?.Image;
    };
    assert.equal(await deploy(), 'redis:7.0');
    await runInTask(cli, 'redis-cli -h $CACHE_HOST SET n 42');
    await succeed(cli, 'stop');
    // Earlier releases ran `redis:7`, and saved no release.
    const file = join(cli.folder, '.overcast-cfn', 'docker.json');
    const omitRelease = (key: string, value: unknown) => (key === 'release' ? undefined : value);
    writeFileSync(file, JSON.stringify(JSON.parse(readFileSync(file, 'utf8')), omitRelease));
    assert.equal(await deploy(), 'redis:7');
    assert.equal(await runInTask(cli, 'redis-cli -h $CACHE_HOST GET n'), '42');
  });

  test('a changed password takes effect without a new task, also if the user is unknown', async (t) => {
    const cli = createCli(t);
    const instance = (engine: string) =>
      `{ Type: AWS::RDS::DBInstance, DeletionPolicy: Delete, Properties: { ${engine}, DBName: shop,
    DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: !Ref Login, MasterUserPassword: !Ref Password } }`;
    const resources = `  Orders: ${instance("Engine: postgres, EngineVersion: '15'")}
  Users: ${instance("Engine: mysql, EngineVersion: '8.0'")}`;
    const hosts = {
      PGHOST: '!GetAtt Orders.Endpoint.Address',
      MYSQL_HOST: '!GetAtt Users.Endpoint.Address',
    };
    cli.write(
      'web.yml',
      `Parameters: { Login: { Type: String, NoEcho: true }, Password: { Type: String, NoEcho: true } }
${buildService(hosts, 'Essential: true', resources)}`,
    );
    const deploy = `deploy web.yml --runtime docker --no-predict --image mysql:8.0=${MYSQL} --parameter-overrides`;
    const runSql = (password: string, sql: string) =>
      Promise.allSettled([
        runInTask(cli, `PGPASSWORD=${password} psql -U keeper -qAtc '${sql}' shop`),
        runInTask(cli, `mariadb -ukeeper -p${password} -N shop -e '${sql}'`),
      ]).then((all) => all.map((one) => one.value ?? 'refused'));
    await succeed(cli, `${deploy} Login=keeper Password=first-pass-1`);
    assert.deepEqual(await runSql('first-pass-1', 'CREATE TABLE t AS SELECT 45'), ['', '']);
    const output = await succeed(cli, `${deploy} Password=second-pass-2`);
    assert.deepEqual(await runSql('second-pass-2', 'SELECT * FROM t'), ['45', '45'], output);
    assert.deepEqual(await runSql('first-pass-1', 'SELECT 1'), ['refused', 'refused']);
    await assertHidden(cli, output, ['first-pass-1', 'second-pass-2']);
  });

  test('a server starts once its login is given, and a rollback restores its password', async (t) => {
    const cli = createCli(t);
    const write = (variables: Record<string, string>, program = KEEP_RUNNING) => {
      const resources = `  Db: { Type: AWS::RDS::DBInstance, DeletionPolicy: Delete, Properties: { Engine: postgres, EngineVersion: '15',
    DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: keeper, MasterUserPassword: !Ref Password } }`;
      const service = buildService(
        { PGHOST: '!GetAtt Db.Endpoint.Address', ...variables },
        'Essential: true',
        resources,
      );
      cli.write(
        'web.yml',
        `Parameters: { Password: { Type: String, NoEcho: true } }${service.replace(KEEP_RUNNING, program)}`,
      );
    };
    const deploy = 'deploy web.yml --runtime docker';
    const first = '--parameter-overrides Password=first-pass-1';
    const login = () =>
      runInTask(cli, "PGPASSWORD=first-pass-1 psql -U keeper -Atc 'SELECT 1' postgres");
    write({});
    await succeed(cli, `deploy web.yml --runtime simulation ${first}`);
    assert.match(await succeed(cli, deploy), /Db does not start/);
    await succeed(cli, `${deploy} ${first}`);
    assert.equal(await login(), '1');
    write({ PGPASSWORD: '!Ref Password' });
    await succeed(cli, `${deploy} ${first}`);
    write({ PGPASSWORD: '!Ref Password' }, 'exit 1');
    const { stdout } = await cli.run(`${deploy} --parameter-overrides Password=second-pass-2`);
    assert.match(stdout, /UPDATE_ROLLBACK_COMPLETE/);
    assert.equal(await login(), '1');
  });

  test('Aurora MySQL of a simulated stack answers, and its data ends with that stack', async (t) => {
    const cli = createCli(t);
    cli.write('db.yml', AURORA);
    cli.write('secrets.json', JSON.stringify({ database: PASSWORD }));
    const variables = {
      READER_HOST: '!ImportValue reader',
      WRITER_HOST: '!ImportValue writer',
      MYSQL_PWD: "'{{resolve:secretsmanager:database}}'",
    };
    cli.write('web.yml', buildService(variables, 'Essential: true', ''));
    let output = await succeed(cli, 'deploy db.yml --runtime simulation');
    const deploy = 'deploy web.yml --runtime docker --secrets-file secrets.json';
    output += await succeed(cli, `${deploy} --image mysql:8.0=${MYSQL}`);
    const client = `mariadb -uadmin --ssl-ca=${CA} --ssl-verify-server-cert -N shop`;
    const script = `${client} -h $WRITER_HOST -e 'CREATE TABLE t AS SELECT 44'
      ${client} -h $READER_HOST -e 'SELECT * FROM t'`;
    assert.equal(await runInTask(cli, script), '44');
    const [row, [reader]] = await Promise.all([
      query(cli, 'Writer -- mysql -N', 'SELECT * FROM t'),
      cli.items('outputs db'),
    ]);
    assert.equal(row, '44');
    assert.equal(reader?.['LocalUrl'], `tcp://127.0.0.1:${findLocalPort(output, 'Aurora')}`);
    await assertHidden(cli, output, [PASSWORD]);

    await succeed(cli, 'delete web');
    assert.deepEqual([await cli.containers(), await cli.list('network')], [[], []]);
    assert.equal((await cli.list('volume')).length, 1);
    await succeed(cli, 'delete db');
    assert.deepEqual(await cli.list('volume'), []);
  });
});
