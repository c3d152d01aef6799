// Law: a client with its default authorities accepts the servers that it accepts on AWS, whatever else the stack has.

import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { buildTemplate, createDockerCli, KEEP_RUNNING } from './docker-cli.ts';
import { addTaskRole, STORES } from './restarts.ts';
import { ensureStandIn } from './stand-ins.ts';
import { succeed } from './store-project.ts';

const RESOURCES = `
  Db: { Type: AWS::RDS::DBInstance, Properties: { Engine: postgres, EngineVersion: '15', DBInstanceClass: db.t4g.micro,
    AllocatedStorage: '20', MasterUsername: shop, MasterUserPassword: for-tests } }
  Proxy: { Type: AWS::RDS::DBProxy, Properties: { DBProxyName: shop, EngineFamily: POSTGRESQL, Auth: [{ AuthScheme: SECRETS }],
    RoleArn: 'arn:aws:iam::000000000000:role/proxy', VpcSubnetIds: [subnet-0aa1, subnet-0aa2] } }
  Group: { Type: AWS::RDS::DBProxyTargetGroup, Properties: { DBProxyName: !Ref Proxy, TargetGroupName: default, DBInstanceIdentifiers: [!Ref Db] } }
  Cache: { Type: AWS::ElastiCache::ReplicationGroup, Properties: { ReplicationGroupDescription: shop, Engine: redis,
    CacheNodeType: cache.t4g.micro, NumCacheClusters: 1, AutomaticFailoverEnabled: false, TransitEncryptionEnabled: true } }`;
const HOSTS = {
  DATABASE: '!GetAtt Db.Endpoint.Address',
  PROXY: '!GetAtt Proxy.Endpoint',
  CACHE: '!GetAtt Cache.PrimaryEndPoint.Address',
  EMULATOR: 'sqs.us-east-1.amazonaws.com',
};
const PORTS = 'DATABASE: 5432, PROXY: 5432, CACHE: 6379, EMULATOR: 443';

/** Both print the names of the servers that they accept. Their argument is a file of authorities. */
const CLIENTS = {
  node: `const ca = process.argv[2] && require('fs').readFileSync(process.argv[2]);
    for (const [name, port] of Object.entries({ ${PORTS} })) {
      const host = process.env[name];
      if (!host) continue;
      const socket = require('net').connect(port, host);
      const verify = () => require('tls').connect({ socket, servername: host, ca }, () => { console.log(name); socket.destroy(); }).on('error', () => {});
      if (port !== 5432) verify();
      else socket.once('data', verify).write(Buffer.from('0000000804d2162f', 'hex'));
    }`,
  python3: `import os, socket, ssl, sys
for name, port in dict(${PORTS.replaceAll(': ', '=')}).items():
    if name not in os.environ: continue
    plain = socket.create_connection((os.environ[name], port))
    if port == 5432: plain.send(bytes.fromhex("0000000804d2162f")); plain.recv(1)
    context = ssl.create_default_context(cafile=(sys.argv[1:] or [None])[0])
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    try: context.wrap_socket(plain, server_hostname=os.environ[name]); print(name)
    except ssl.SSLCertVerificationError: pass`,
};

describe('the authorities of a container', { concurrency: 2 }, () => {
  before(async () => {
    await ensureStandIn('moto', MOTO_IMAGE);
    await ensureStandIn('postgres', 'postgres:15');
    await ensureStandIn('redis', 'redis:7.0');
  });

  for (const used of [
    ['DATABASE', 'EMULATOR'],
    ['CACHE', 'DATABASE'],
    ['CACHE', 'DATABASE', 'EMULATOR'],
    ['CACHE', 'EMULATOR', 'PROXY'],
  ])
    test(`accept ${used.join(', ')} with ca.pem, and all but a database by default`, async (t) => {
      const cli = createDockerCli(t);
      const variables = used.map((name) => `{ Name: ${name}, Value: ${HOSTS[name]} }`);
      const template = buildTemplate('registry.invalid/debian-servers:12', {
        container: `Command: [sh, -c, "${KEEP_RUNNING}"], Environment: [${variables}]`,
        resources: RESOURCES + (used.includes('EMULATOR') ? STORES : ''),
      }).replace('  Web:\n', '  Web:\n    DependsOn: Group\n');
      cli.write('web.yml', addTaskRole(template));
      await succeed(cli, 'deploy web.yml --runtime docker');
      for (const [program, script] of Object.entries(CLIENTS)) {
        const list = async (file = '') =>
          (await succeed(cli, `exec Web -- ${program} - ${file}`.trim(), script)).stdout
            .match(/\w+/g)
            ?.sort();
        assert.deepEqual(await list('/overcast-cfn/tls/ca.pem'), used, program);
        assert.deepEqual(
          await list(),
          used.filter((name) => name !== 'DATABASE'),
          program,
        );
      }
    });
});
