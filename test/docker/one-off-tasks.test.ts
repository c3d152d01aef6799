import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { commitProject, git } from '../integration/check/sample-repository.ts';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';
import { buildStandIn } from './stand-ins.ts';

const OWN_IMAGE = '000000000000.dkr.ecr.us-east-1.amazonaws.com/app:1';
const listJobs = ({ diagnosis }) =>
  diagnosis
    .filter(({ code }) => code === 'JOB-FAILED')
    .map(({ severity, evidence }) => `${severity}: ${evidence[0]?.text}`)
    .sort();

test('run starts a task in a stack without a service or a cluster', async (t) => {
  await buildStandIn('postgres', 'postgres:16');
  const cli = createDockerCli(t);
  cli.write('Dockerfile', 'FROM postgres:16\nENTRYPOINT []\n');
  cli.write('overcast-cfn.yml', 'containers: { app: { environment: { MODE: trial } } }');
  cli.write(
    'jobs.yml',
    `
Parameters: { Password: { Type: String, NoEcho: true } }
Resources:
  Data: { Type: AWS::RDS::DBInstance, Properties: { Engine: postgres, EngineVersion: '16', DBInstanceClass: db.t4g.micro, AllocatedStorage: '20', DBName: notes, MasterUsername: notes, MasterUserPassword: !Ref Password } }
  Migrate:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - { Name: app, Image: '${OWN_IMAGE}', Memory: 256, Command: [psql, -c, 'create table notes as select 7'],
            Environment: [{ Name: MODE, Value: live }, { Name: PGHOST, Value: !GetAtt Data.Endpoint.Address }, { Name: PGUSER, Value: notes }, { Name: PGPASSWORD, Value: !Ref Password }] }`,
  );
  const { stdout } = await cli.run('deploy jobs.yml --runtime docker --invent');
  const [printed] = /run jobs\/\w+/.exec(stdout) ?? assert.fail(stdout);
  const first = await cli.run(printed);
  assert.equal(first.code, 0, first.stderr);
  const script = (text: string) => `run migrate -- sh -c ${text.replaceAll(' ', '\t')}`;
  const ran = await cli.run(
    script('psql -Atc "table notes"; echo $MODE; seq 200000; echo warned >&2; exit 9'),
  );
  assert.deepEqual(
    [ran.code, ran.stdout.slice(0, 8), ran.stdout.slice(-7)],
    [9, '7\ntrial\n', '200000\n'],
  );
  assert.match(ran.stderr, /^warned$/m);
  assert.equal((await cli.run('run migrate -- absent')).code, 125);
  assert.match((await cli.run('run other')).stderr, /Specify one of jobs\/Migrate/);
  const running = cli.begin(script(`echo begun >&2; ${KEEP_RUNNING}`));
  await running.waitFor(/begun/);
  running.child.kill('SIGINT');
  assert.deepEqual([(await running.ended).code, await cli.containers()], [130, []]);
});

test('run passes bytes unchanged, and saves neither them nor its command', async (t) => {
  const cli = createDockerCli(t);
  cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
  await cli.json('deploy web.yml --runtime docker');
  const bytes = String.raw`printf '\377\000\r\n::error::\033[1m'; busybox head -c 30000000 /dev/zero; printf end`;
  const script = `${bytes}; echo; echo given-word $((600 * 70707)); echo $((601 * 70707)) >&2; printf '\\376'`;
  const { child, ended } = cli.begin(`run web -- sh -c ${script.replaceAll(' ', '\t')}`);
  const chunks: Buffer[] = [];
  child.stdout?.on('data', (chunk) => chunks.push(chunk));
  const { code, stderr } = await ended;
  const expected = `\xff\0\r\n::error::\x1b[1m${'\0'.repeat(30_000_000)}end\ngiven-word 42424200\n\xfe`;
  assert.deepEqual([code, stderr], [0, '42494907\n']);
  assert.ok(Buffer.concat(chunks).equals(Buffer.from(expected, 'latin1')));
  const search = ['-rlE', 'given-word|42424200|42494907', '.overcast-cfn'];
  assert.equal(spawnSync('grep', search, { cwd: cli.folder }).status, 1);
});

test('run prints an error that follows more output than the log of the daemon keeps', async (t) => {
  const cli = createDockerCli(t);
  cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
  await cli.json('deploy web.yml --runtime docker');
  const script = 'busybox head -c 30000000 /dev/urandom; echo incomplete >&2; exit 3';
  const { code, stderr } = await cli.run(`run web -- sh -c ${script.replaceAll(' ', '\t')}`);
  assert.equal(code, 3);
  assert.match(stderr, /^incomplete$/m);
});

test('a failed migration is a warning, which blocks only the change that causes it', async (t) => {
  const cli = createDockerCli(t);
  cli.write('Dockerfile', `FROM ${await image(t, KEEP_RUNNING)}\nCOPY migrate.sh /\n`);
  const overrides = {
    containerOverrides: [{ name: 'app', command: ['sh', '/migrate.sh', 'task'] }],
  };
  const call = {
    service: 'ECS',
    action: 'runTask',
    parameters: {
      taskDefinition: 'web',
      overrides,
      launchType: 'FARGATE',
      networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
    },
  };
  cli.write(
    'web.yml',
    buildTemplate(OWN_IMAGE, {
      container: `Essential: true }, { Name: migrate, Image: '${OWN_IMAGE}', Essential: false, Command: [sh, /migrate.sh, container]`,
      resources: `  Once: { Type: Custom::AWS, DependsOn: [Task, Cluster], Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:call', Create: '${JSON.stringify(call)}' } }`,
    }),
  );
  cli.write('migrate.sh', 'true');
  commitProject(cli.folder);
  const broken = 'echo "ERROR: duplicate column in $1"; exit 1';
  const expect = (severity: string) =>
    ['container', 'task'].map((kind) => `${severity}: ERROR: duplicate column in ${kind}`);
  const check = () =>
    cli.json('check --base HEAD --only-new --fail-on warning --runtime docker --start-watch 2s');
  cli.write('migrate.sh', broken);
  const blocked = await check();
  assert.deepEqual([blocked.code, listJobs(blocked.result)], [6, expect('warning')]);
  git(cli.folder, 'commit', '-am', 'Break the migration');
  cli.write('migrate.sh', `${broken} # edited`);
  const passed = await check();
  assert.deepEqual([passed.code, listJobs(passed.result)], [0, expect('note')]);

  const deploy = async () => (await cli.json('deploy web.yml --runtime docker')).result;
  assert.deepEqual(listJobs(await deploy()), expect('warning'));
  cli.write('migrate.sh', 'true');
  const { command } = (await deploy()).diagnosis.find(({ code }) => code === 'JOB-FAILED');
  assert.equal((await cli.run(command.replace(/.* run /, 'run '))).code, 0);
  assert.deepEqual(listJobs(await deploy()), []);
  assert.equal((await cli.run('run web --container migrate -- echo done')).stdout, 'done\n');

  const killed = cli.begin(
    `run web -- sh -c ${`echo begun >&2; ${KEEP_RUNNING}`.replaceAll(' ', '\t')}`,
  );
  await killed.waitFor(/begun/);
  killed.child.kill('SIGKILL');
  await killed.ended;
  assert.deepEqual([(await cli.run('delete web')).code, await cli.containers()], [0, []]);
});
