import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { assertDefined } from '../../src/base/common/index.ts';
import { buildStandIn } from '../docker/stand-ins.ts';
import { waitUntil } from '../support/shop.ts';
import { createKubernetesCli, type KubernetesCli, mirrorImages } from './support.ts';

const TOKEN = 'token-0123456789abcdef';
const DEPLOY = `deploy web.yml --runtime kubernetes --parameter-overrides Token=${TOKEN}`;
const REDIS = 'redis-cli -c --tls -h $CACHE_HOST';

/** The stand-in for PostgreSQL also has the clients and Python. */
const TEMPLATE = `
Parameters:
  Token: { Type: String, NoEcho: true }
Resources:
  Db:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: postgres, EngineVersion: '16', DBInstanceClass: db.t4g.micro, AllocatedStorage: '20',
      MasterUsername: shop, ManageMasterUserPassword: true, DBName: shop }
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
  Namespace:
    Type: AWS::ServiceDiscovery::PrivateDnsNamespace
    Properties: { Name: shop.test, Vpc: vpc-0aa1 }
  Name:
    Type: AWS::ServiceDiscovery::Service
    Properties: { Name: web, NamespaceId: !Ref Namespace, DnsConfig: { DnsRecords: [{ Type: A, TTL: 10 }] } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ExecutionRoleArn: arn:aws:iam::000000000000:role/execution
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '1024'
      Memory: '2048'
      Volumes:
        - { Name: all, EFSVolumeConfiguration: { FilesystemId: !Ref Files } }
        - Name: uploads
          EFSVolumeConfiguration: { FilesystemId: !Ref Files, TransitEncryption: ENABLED,
            AuthorizationConfig: { AccessPointId: !Ref Uploads } }
      ContainerDefinitions:
        - Name: app
          Image: postgres:16
          User: '1234'
          EntryPoint: [sh, -c, 'trap exit TERM; python3 -m http.server -d /uploads 8000 & wait']
          PortMappings: [{ ContainerPort: 8000 }]
          MountPoints: [{ SourceVolume: uploads, ContainerPath: /uploads }, { SourceVolume: all, ContainerPath: /all }]
          Environment:
            - { Name: PGHOST, Value: !GetAtt Db.Endpoint.Address }
            - { Name: PGUSER, Value: shop }
            - { Name: CACHE_HOST, Value: !GetAtt Cache.PrimaryEndPoint.Address }
            - { Name: REDISCLI_AUTH, Value: !Ref Token }
          Secrets: [{ Name: PGPASSWORD, ValueFrom: !Sub '\${Db.MasterUserSecret.SecretArn}:password::' }]
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, ServiceName: web, LaunchType: FARGATE, DesiredCount: 2,
      ServiceRegistries: [{ RegistryArn: !GetAtt Name.Arn }],
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } } }
`;

async function listPods(cli: KubernetesCli, label: string) {
  return (await cli.pods()).filter(({ metadata }) => metadata?.labels?.[`overcast-cfn.${label}`]);
}

async function runInTask(cli: KubernetesCli, script: string, index = 0): Promise<string> {
  const name = assertDefined((await listPods(cli, 'task'))[index]?.metadata?.name, 'a task runs');
  return (await cli.kubectl(['exec', name, '--', 'sh', '-ec', script])).trim();
}

const fetchText = (url: string) =>
  `python3 -c "import urllib.request as r; print(r.urlopen('${url}').read().decode().strip())"`;

describe('backing services in pods', { concurrency: 2 }, () => {
  before(async () => {
    await Promise.all([
      buildStandIn('postgres', 'postgres:16'),
      buildStandIn('redis', 'redis:7.0'),
    ]);
    await mirrorImages('postgres:16', 'redis:7.0');
  });

  test('servers, files and names answer, survive an eviction, and follow their policies', async (t) => {
    const cli = await createKubernetesCli(t);
    cli.write('web.yml', TEMPLATE);
    const following = cli.begin(`${DEPLOY} --follow`);
    t.after(() => following.child.kill());
    await following.waitFor(/Ctrl-C/);
    await runInTask(
      cli,
      `PGSSLMODE=verify-full PGSSLROOTCERT=/overcast-cfn/tls/ca.pem psql -c 'CREATE TABLE t AS SELECT 41'
      ${REDIS} SET n 42; echo 43 > /uploads/n; ! touch /all/n`,
    );
    assert.match(await runInTask(cli, fetchText('$ECS_CONTAINER_METADATA_URI_V4')), /"app"/);

    const servers = (await listPods(cli, 'backing')).filter(({ spec }) =>
      /^(postgres|redis)/.test(spec?.containers[0]?.image ?? ''),
    );
    await cli.deletePods(servers);
    const read = `psql -Atc 'TABLE t'; ${REDIS} GET n; cat /all/shop/uploads/n
      ${fetchText('http://web.shop.test:8000/n')}`;
    await waitUntil('the servers are replaced', async () => {
      const output = await runInTask(cli, `(${read}) 2>&1 || true`, 1);
      return output === '41\n42\n43\n43';
    });
    const [rows, log] = await Promise.all([cli.run('exec Db -- psql -Atl'), cli.run('logs Db')]);
    assert.match(rows.stdout, /^postgres\|/m, rows.stderr);
    assert.match(log.stdout, /ready to accept connections/, log.stderr);
    const specs = await cli.kubectl('get pods,services --output yaml');
    for (const secret of [TOKEN, await runInTask(cli, 'echo $PGPASSWORD'), 'PRIVATE KEY'])
      assert.ok(!specs.includes(secret));
    following.child.kill('SIGINT');
    await following.ended;

    const { stdout, stderr } = await cli.run('delete web');
    const [, claim] = /data of Db because.*delete pvc ([\w-]+)/.exec(stdout + stderr) ?? [];
    assert.ok(claim, stdout + stderr);
    await waitUntil('only the claim remains', async () => {
      return `${await cli.objects()}` === `persistentvolumeclaim/${claim}`;
    });
    assert.match((await cli.run('doctor')).stdout, new RegExp(`kept data .*volume ${claim}`));
    assert.match((await cli.run('delete web --volumes')).stderr, /Removed the data of web\/Db/);
    await waitUntil('the claim is removed', async () => `${await cli.objects()}` === '');
  });

  test('a namespace without claims keeps data in pods and names the difference', async (t) => {
    const cli = await createKubernetesCli(t);
    await cli.kubectl('create quota storage --hard persistentvolumeclaims=0');
    cli.write('web.yml', TEMPLATE.replace('DesiredCount: 2', 'DesiredCount: 1'));
    const { result } = await cli.json(DEPLOY);
    assert.equal(result.verdict, 'stable', JSON.stringify(result.diagnosis));
    const assumed = result.assumptions.join('\n');
    assert.match(assumed, /data of Db lasts only as long as its pod: .*quota/);
    assert.match(assumed, /Volume uploads is empty locally/);
    assert.equal(await runInTask(cli, "psql -Atc 'SELECT 1'"), '1');

    const { stdout, stderr } = await cli.run('delete web');
    assert.doesNotMatch(stdout + stderr, /Kept the data/);
    await waitUntil('the namespace is empty', async () => (await cli.objects()).length === 0);
  });
});
