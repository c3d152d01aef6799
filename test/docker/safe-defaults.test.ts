// With default settings, no secret leaks, no container reaches a live system, and no data is lost.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds } from '../support/seeds.ts';
import {
  buildTemplate,
  createDockerCli,
  type DockerCli,
  image,
  KEEP_RUNNING,
  listContainers,
} from './docker-cli.ts';
import { buildStandIn, DOCKER_CLI, ensureStandIn } from './stand-ins.ts';

const [GIVEN, HIDDEN, ARGUMENT] = ['gV7k2 Qp9+xT4w', 'hN3m8Zr5Lc1b', 'aR6t1Wy8Kd4s'];
const FORMS = [GIVEN, encodeURIComponent(GIVEN), HIDDEN, ARGUMENT];
const ORDINARY = 'https://shop.invalid/catalog';

const docker = (...args: string[]) => execFileSync(DOCKER_CLI, args, { encoding: 'utf8' }).trim();
const toLabel = ({ folder }: DockerCli) =>
  `overcast-cfn.state-folder=${join(folder, '.overcast-cfn')}`;

function readAll(directory: string): string {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile())
    .map((path) => readFileSync(path, 'utf8'))
    .join('\n');
}

async function succeed(cli: DockerCli, command: string, env = {}): Promise<string> {
  const { code, stdout, stderr } = await cli.run(command, env);
  assert.equal(code, 0, stdout + stderr);
  return stdout + stderr;
}

describe('safe defaults', { concurrency: 2 }, () => {
  before(() => ensureStandIn('moto', MOTO_IMAGE));

  for (const seed of listSeeds(2))
    test(`no command shows or saves a secret that another container has (SEED=${seed})`, async (t) => {
      const { one } = createChooser(seed);
      const cli = createDockerCli(t);
      // The file stands for a request that carries the secrets to the container that prints them.
      const printer = `trap 'cat /tmp/heard; exit 0' TERM; until [ -e /tmp/end ]; do sleep 0.2; done; cat /tmp/heard; exit 1`;
      const name = await image(t, printer);
      const holder = `{ Name: holder, Image: '${name}', Essential: false, Command: [sh, -c, "${KEEP_RUNNING}", !Sub 'key:\${Argument}'],
        Secrets: [{ Name: PARTNER, ValueFrom: /shop/partner }, { Name: SITE, ValueFrom: !Ref Site }],
        Environment: [{ Name: LOGIN, Value: !Sub 'shop/\${Hidden}/1' }] }`;
      const resources = `  Site: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: '${ORDINARY}' } }`;
      const hidden = '{ Type: String, NoEcho: true }';
      cli.write(
        'web.yml',
        `Parameters: { Hidden: ${hidden}, Argument: ${hidden} }${buildTemplate(name, { resources }).replace("' }]", `' }, ${holder}]`)}`,
      );
      cli.write('secrets.json', JSON.stringify({ '/shop/partner': GIVEN }));
      const deploy = 'deploy web.yml --runtime docker';
      const values = `--secrets-file secrets.json --parameter-overrides Hidden=${HIDDEN} Argument=${ARGUMENT}`;
      await succeed(cli, `${deploy} ${values}`);
      const { Id } = (await cli.containers()).find(
        ({ Labels }) => Labels['overcast-cfn.container'] === 'app',
      );
      const line = `heard ${FORMS.join(' and ')} from ${ORDINARY}`;
      docker('exec', Id, 'sh', '-c', `echo '${line}' | tee /tmp/heard > /proc/1/fd/1`);
      cli.write('crash.sh', `#!/bin/sh\n${DOCKER_CLI} exec ${Id} touch /tmp/end; sleep 2; exit 1`);
      const reads = [
        'logs Web',
        'tasks web --output json',
        'logs web --output json',
        'describe web',
      ];
      const last = [`${deploy} --report json=.overcast-cfn/r --test sh\tcrash.sh`, 'stop'][
        seed % 2
      ];
      assert.match(await succeed(cli, 'logs Web'), RegExp(`heard (\\*{4} \\w+ ){4}${ORDINARY}`));
      assert.match(
        await succeed(cli, 'exec Web --container app -- cat /tmp/heard'),
        RegExp(HIDDEN),
      );
      cli.write('label.sh', `#!/bin/sh\necho 'PASSWORD=${GIVEN}'`);
      assert.match(await succeed(cli, `${deploy} --test sh\tlabel.sh`), /PASSWORD=\*{4}\n/);
      for (const command of [one(reads), one([deploy, ...reads]), last, 'logs Web', one(reads)]) {
        // A container that ended between two commands is first seen by `stop`.
        if (command === 'stop') {
          docker('exec', Id, 'touch', '/tmp/end');
          docker('wait', Id);
        }
        const { stdout, stderr } = await cli.run(command);
        const all = stdout + stderr + readAll(join(cli.folder, '.overcast-cfn'));
        for (const form of FORMS) assert.ok(!all.includes(form), `${command}: ${form}`);
      }
      assert.match(readAll(join(cli.folder, '.overcast-cfn')), /heard \*{4}/);
    });

  test('a withheld variable excuses only the crash that it can explain', async (t) => {
    const container =
      "Environment: [{ Name: DATABASE_URL, Value: 'postgres://db.acme.invalid/shop' }]";
    const deploy = async (cli: DockerCli, program: string, options = '') => {
      cli.write('web.yml', buildTemplate(await image(t, program), { container }));
      const { result } = await cli.json(`deploy web.yml${options}`);
      const warning = result.diagnosis.find(({ code }) => code === 'VARIABLE-WITHHELD');
      assert.match(warning?.title ?? '', /does not get DATABASE_URL/);
      return result.verdict;
    };
    const needsUrl = `[ -n "$DATABASE_URL" ] || { echo 'Error: DATABASE_URL is not set'; exit 1; }; ${KEEP_RUNNING}`;
    const cli = createDockerCli(t);
    assert.equal(await deploy(cli, needsUrl), 'undetermined');
    assert.equal(await deploy(cli, "echo 'Error: APP_PORT is not set'; exit 1"), 'would-hang');
    assert.equal(await deploy(cli, KEEP_RUNNING), 'stable');
    assert.notEqual(await deploy(cli, "echo 'Error: no such route'; exit 1"), 'undetermined');
    assert.equal(await deploy(cli, needsUrl), 'undetermined');
    const refused = "echo 'Error: connect ECONNREFUSED 127.0.0.1:5432'; exit 1";
    assert.equal(await deploy(cli, refused), 'undetermined');
  });

  const STORES = `  Files: { Type: AWS::S3::Bucket, Properties: { BucketName: files } }
  Spare: { Type: AWS::S3::Bucket }
  Jobs: { Type: AWS::SQS::Queue, Properties: { QueueName: jobs.fifo, FifoQueue: true, ContentBasedDeduplication: true } }
  Cursor: { Type: AWS::SSM::Parameter, Properties: { Name: /shop/cursor, Type: String, Value: start } }
  Login: { Type: AWS::SecretsManager::Secret, Properties: { Name: login, SecretString: !Ref Hidden } }
  Session: { Type: AWS::SecretsManager::Secret, Properties: { Name: session, SecretString: first } }
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: sts:AssumeRole, Principal: { Service: ecs-tasks.amazonaws.com } }] }
      Policies: [{ PolicyName: all, PolicyDocument: { Statement: [{ Effect: Allow, Action: '*', Resource: '*' }] } }]`;

  async function openStores(t) {
    const cli = createDockerCli(t, { predict: true });
    const container = `EntryPoint: [sh, -c, "${KEEP_RUNNING}"], Environment: [{ Name: BUCKET, Value: !Ref Files }]`;
    const template = buildTemplate(MOTO_IMAGE, { container, resources: STORES });
    cli.write(
      'web.yml',
      `Parameters: { Hidden: { Type: String, NoEcho: true } }${template.replace('Family: web', 'TaskRoleArn: !GetAtt Role.Arn')}`,
    );
    const deploy = () =>
      succeed(
        cli,
        `deploy web.yml --runtime docker --no-predict --parameter-overrides Hidden=${HIDDEN}`,
      );
    const find = async (name: RegExp) =>
      (await listContainers(toLabel(cli))).find(({ Names }) => name.test(Names[0])).Id;
    const clients =
      "import boto3; s3, sqs, ssm, sm = map(boto3.client, ['s3', 'sqs', 'ssm', 'secretsmanager'])";
    const python = async (code: string) =>
      docker('exec', await find(/-app$/), 'python3', '-c', `${clients}\n${code}`);
    await deploy();
    return { cli, deploy, python, find };
  }

  test('stop saves what the application wrote, without the values of the command', async (t) => {
    const { cli, deploy, python, find } = await openStores(t);
    await python(`url = sqs.get_queue_url(QueueName='jobs.fifo')['QueueUrl']
for body in ['one', 'has ${HIDDEN}', 'two']:
  sqs.send_message(QueueUrl=url, MessageBody=body, MessageGroupId='a', MessageAttributes={'k': {'DataType': 'Binary', 'BinaryValue': b'\\xff'}})
sqs.receive_message(QueueUrl=url)
ssm.put_parameter(Name='/shop/cursor', Value='page-7', Overwrite=True)
ssm.put_parameter(Name='/shop/own', Value='mine', Type='SecureString')
sm.put_secret_value(SecretId='session', SecretString='rotated')
sm.create_secret(Name='copy', SecretString=sm.get_secret_value(SecretId='login')['SecretString'])`);
    await succeed(cli, 'stop');
    assert.match(await deploy(), /EMULATOR-DATA-LOST.*1 message of queue jobs.fifo.*secret copy/);
    await succeed(cli, 'stop');
    assert.doesNotMatch(await deploy(), /EMULATOR-DATA-LOST/);
    const read = `url = sqs.get_queue_url(QueueName='jobs.fifo')['QueueUrl']
print(*[one['Body'] for one in sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=9, MessageAttributeNames=['All'])['Messages']],
  *[ssm.get_parameter(Name=name, WithDecryption=True)['Parameter']['Value'] for name in ['/shop/cursor', '/shop/own']],
  *[sm.get_secret_value(SecretId=name)['SecretString'] for name in ['session', 'login']])
sm.put_secret_value(SecretId='session', SecretString='again')`;
    assert.equal(await python(read), `one two page-7 mine rotated ${HIDDEN}`);
    const saved = docker('exec', await find(/-aws-/), 'grep', '-r', '', '/overcast-cfn/data');
    assert.doesNotMatch(saved, RegExp(HIDDEN));
  });

  test('delete keeps the objects that AWS would not delete, unless it has --volumes', async (t) => {
    const { cli, deploy, python } = await openStores(t);
    const listVolumes = () =>
      docker('volume', 'ls', '-q', '-f', `label=${toLabel(cli)}`).match(/\S+/g) ?? [];
    const put = "s3.put_object(Bucket='files', Key='invoice', Body=b'kept')";
    await python(put);
    const deleted = await succeed(cli, 'delete web');
    assert.match(deleted, /DELETE_FAILED, because bucket Files has objects/);
    assert.doesNotMatch(deleted, /On AWS: completes|Spare/);
    const [volume, ...others] = listVolumes();
    assert.deepEqual([deleted.includes(volume), others], [true, []]);
    await deploy();
    const count = "print(s3.list_objects_v2(Bucket='files')['KeyCount'])";
    assert.equal(await python(count), '0');
    await succeed(cli, `restore-data ${volume}`);
    await deploy();
    assert.equal(await python(count), '1');
    assert.doesNotMatch(await succeed(cli, 'delete web --volumes'), /DELETE_FAILED/);
    assert.deepEqual(listVolumes(), []);
    await deploy();
    assert.match(await succeed(cli, 'delete web'), /On AWS: completes/);
    assert.deepEqual(listVolumes(), []);
  });

  test('a database keeps its rows and is verified after the keys are gone', async (t) => {
    const cli = createDockerCli(t);
    await buildStandIn('postgres', 'postgres:15');
    const resources = `  Db:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: postgres, EngineVersion: '15', DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: shop, MasterUserPassword: long-enough-1 }`;
    const env = { XDG_STATE_HOME: join(cli.folder, 'home') };
    const run = async (revision: number, sql: string) => {
      const container = `EntryPoint: [sh, -c, "${KEEP_RUNNING}", r${revision}], Environment: [{ Name: PGHOST, Value: !GetAtt Db.Endpoint.Address }]`;
      cli.write('web.yml', buildTemplate('postgres:15', { container, resources }));
      await succeed(cli, 'deploy web.yml --runtime docker', env);
      const { Id } = (await cli.containers()).find(({ Names }) => Names[0].endsWith('-app'));
      const options = 'user=shop password=long-enough-1 dbname=postgres sslmode=verify-full';
      return docker(
        'exec',
        Id,
        'psql',
        '-qAtc',
        sql,
        `${options} sslrootcert=/overcast-cfn/tls/ca.pem`,
      );
    };
    await run(1, 'CREATE TABLE t AS SELECT 46');
    assert.doesNotMatch(readAll(join(cli.folder, '.overcast-cfn')), /PRIVATE KEY/);
    rmSync(env.XDG_STATE_HOME, { recursive: true });
    assert.equal(await run(2, 'TABLE t'), '46');
  });

  test('only the restored database answers at its name while the deployment runs', async (t) => {
    const cli = createDockerCli(t);
    await buildStandIn('postgres', 'postgres:15');
    const deploy = (name: string, ...options: string[]) => {
      const resources = `  Db:
    Type: AWS::RDS::DBInstance
    Properties: { DBInstanceIdentifier: ${name}, Engine: postgres, EngineVersion: '15', DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: shop, MasterUserPassword: long-enough-1 }`;
      const container = `EntryPoint: [sh, -c, "${KEEP_RUNNING}"], Environment: [{ Name: PGHOST, Value: !GetAtt Db.Endpoint.Address }]`;
      cli.write('web.yml', buildTemplate('postgres:15', { container, resources }));
      return succeed(cli, ['deploy web.yml --runtime docker', ...options].join(' '));
    };
    await deploy('first');
    const [command = '', volume] = /restore-data ([\w-]+)/.exec(await deploy('second')) ?? [];
    await succeed(cli, command);
    const filters = `-f label=${toLabel(cli)} -f name=-data-`;
    cli.write('servers.sh', `docker ps ${filters} --format '{{.Names}}' > servers\n`);
    chmodSync(join(cli.folder, 'servers.sh'), 0o755);
    await deploy('second', '--test ./servers.sh');
    assert.equal(readFileSync(join(cli.folder, 'servers'), 'utf8').trim(), volume);
  });
});
