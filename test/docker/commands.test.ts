import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import { assertDefined } from '../../src/base/common/index.ts';
import {
  buildTemplate,
  createDockerCli,
  type DockerCli,
  image,
  KEEP_RUNNING,
  OFFLINE_REGISTRY,
  startDaemonProxy,
} from './docker-cli.ts';
import { buildImage, callDaemon, pushImage, removeImage } from './images.ts';

const SERVES =
  "trap 'exit 0' TERM; mkdir /tmp/www; echo hello > /tmp/www/index.html; httpd -f -p 8080 -h /tmp/www & wait";
const BREAKER =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }';

function fetchBody(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const requested = request({ host: '127.0.0.1', port, path: '/' }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => {
        text += chunk.toString('utf8');
      });
      response.on('end', () => resolve(text));
    });
    requested.on('error', reject).end();
  });
}

async function getPublishedPort(cli: DockerCli): Promise<number> {
  const [task] = await cli.items('tasks web');
  const [container] = assertDefined(task, 'there is a task')['containers'] as JsonObject[];
  const [binding] = assertDefined(container, 'it has a container')[
    'networkBindings'
  ] as JsonObject[];
  return Number(binding?.['hostPort']);
}

function findFreePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' ? (address?.port ?? 0) : 0));
    });
  });
}

const ONE_INSTANCE = `
  Instance:
    Type: AWS::EC2::Instance
    Properties:
      ImageId: ami-0123456789abcdef0
      InstanceType: t3.large
      IamInstanceProfile: instances
      UserData:
        Fn::Base64: !Sub "#!/bin/bash\\necho ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config"
`;

describe('the CLI with Docker', { concurrency: 6 }, () => {
  test('a service responds on the port that `tasks` shows and outlives the command', async (t) => {
    const cli = createDockerCli(t);
    const ports = 'PortMappings: [{ ContainerPort: 8080 }]';
    cli.write('web.yml', buildTemplate(await image(t, SERVES), { container: ports }));
    const { code, result, stderr } = await cli.json('deploy web.yml');
    assert.equal(code, 0, stderr);
    assert.match(stderr, /^runtime: docker \(the image is available locally\)\n/);
    assert.deepEqual([result.runtime.kind, result.runtime.deterministic], ['docker', false]);
    assert.equal(await fetchBody(await getPublishedPort(cli)), 'hello\n');
    const labels = (await cli.containers()).map(({ Labels }) => Labels);
    assert.equal(labels.length, 2, 'the app and pause containers');
    for (const label of labels) {
      const of = ['stack', 'service', 'task', 'deployment'].map(
        (name) => label[`overcast-cfn.${name}`],
      );
      assert.deepEqual([of[0], of[1]], ['web', 'web']);
      assert.match(of[2] ?? '', /^[0-9a-f]{32}$/);
      assert.match(of[3] ?? '', /^ecs-svc\/\d{19}$/);
    }
    assert.equal((await cli.json('delete web')).result.stacks[0]?.status, 'DELETE_COMPLETE');
    assert.deepEqual(await cli.containers(), []);
  });

  test('three failed tasks trigger the circuit breaker and roll back the stack', async (t) => {
    const cli = createDockerCli(t);
    const crash = await image(t, 'echo fatal: DATABASE_URL is not set >&2; exit 1');
    cli.write('web.yml', buildTemplate(crash, { more: BREAKER }));
    const { code, result } = await cli.json('deploy web.yml');
    const [stack] = result.stacks;
    assert.deepEqual([code, result.verdict, stack?.status], [1, 'failed', 'ROLLBACK_COMPLETE']);
    assert.match(stack?.failure?.reason ?? '', /deployment failed: tasks failed to start\.$/);
    assert.equal(stack?.services[0]?.deployments[0]?.failedTasks, 3);
    const [task] = stack.services[0].tasks;
    assert.equal(task?.containers[0]?.exitCode, 1);
    assert.deepEqual(task?.containers[0]?.logTail, ['fatal: DATABASE_URL is not set']);
    assert.deepEqual(await cli.containers(), []);
  });

  test('an update rolls out a new image, and a crashing update rolls back', async (t) => {
    const cli = createDockerCli(t);
    const [first, second] = [
      await image(t, KEEP_RUNNING),
      await image(t, `echo second; ${KEEP_RUNNING}`),
    ];
    cli.write('web.yml', buildTemplate(first, { more: BREAKER }));
    assert.equal((await cli.json('deploy web.yml')).code, 0);
    cli.write('web.yml', buildTemplate(second, { more: BREAKER }));
    const updated = await cli.json('deploy web.yml');
    assert.deepEqual(
      [updated.code, updated.result.stacks[0]?.operation, updated.result.stacks[0]?.status],
      [0, 'UPDATE', 'UPDATE_COMPLETE'],
    );
    const running = async () => (await cli.containers()).map(({ Id }) => Id).sort();
    const before = await running();
    assert.equal(before.length, 2, 'the old task is gone');
    cli.write('web.yml', buildTemplate(await image(t, 'exit 7'), { more: BREAKER }));
    const failed = await cli.json('deploy web.yml');
    assert.deepEqual(
      [failed.code, failed.result.stacks[0]?.status],
      [1, 'UPDATE_ROLLBACK_COMPLETE'],
    );
    assert.deepEqual(await running(), before, 'the previous task never stopped');
  });

  test('the next command resumes a killed update', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    assert.equal((await cli.json('deploy web.yml')).code, 0);
    cli.write('web.yml', buildTemplate(await image(t, `echo second; ${KEEP_RUNNING}`)));
    const command = cli.begin('deploy web.yml');
    await command.waitFor(/UPDATE_IN_PROGRESS {2}Web/);
    command.child.kill('SIGKILL');
    await command.ended;
    const next = await cli.json('deploy web.yml');
    assert.deepEqual([next.code, next.result.stacks[0]?.status], [0, 'UPDATE_COMPLETE']);
    assert.equal((await cli.containers()).length, 2, 'the app and pause containers');
  });

  test('three identical failures without a circuit breaker are reported as a hang', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, 'exit 3')));
    const { code, result } = await cli.json('deploy web.yml');
    assert.deepEqual([code, result.verdict], [3, 'would-hang']);
    const [cause] = result.diagnosis;
    assert.match(cause?.title ?? '', /exit code 3 after .* \(3 tasks\)$/);
    assert(cause?.evidence.some(({ source }) => source === 'inference'));
    assert.deepEqual(await cli.containers(), []);
  });

  test('exceeding an explicit stabilization timeout fails the deployment', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, 'exit 3')));
    const set = await cli.json('deploy web.yml --no-fail-fast --stabilize-timeout 4s');
    assert.deepEqual([set.code, set.result.verdict], [1, 'failed']);
  });

  test('a host port that a local process holds makes the verdict undetermined', async (t) => {
    const cli = createDockerCli(t);
    const port = await findFreePort();
    const server = createServer().listen(port, '127.0.0.1');
    t.after(() => server.close());
    const name = await image(t, KEEP_RUNNING);
    cli.write('web.yml', buildBridgeTemplate(name, port));
    const { code, result } = await cli.json('deploy web.yml');
    assert.deepEqual([code, result.verdict], [5, 'undetermined']);
    assert.equal(result.diagnosis[0]?.code, 'ONLY-HERE');
    assert.match(
      result.diagnosis[0]?.hint ?? '',
      new RegExp(`Port ${port} on this machine is in use`),
    );
    server.close();
    const again = await cli.json('deploy web.yml');
    assert.equal(again.code, 0, again.stderr);
    assert.equal(await getPublishedPort(cli), port);
  });

  test('a host port conflict between tasks that can have an instance each is a local problem', async (t) => {
    const cli = createDockerCli(t);
    const text = buildBridgeTemplate(await image(t, KEEP_RUNNING), await findFreePort());
    cli.write('web.yml', text.replace('DesiredCount: 1', 'DesiredCount: 2'));
    const { code, result } = await cli.json('deploy web.yml --stabilize-timeout 60s');
    assert.deepEqual([code, result.verdict], [5, 'undetermined']);
    assert.match(JSON.stringify(result.diagnosis), /Docker has only one host/);
  });

  test('a host port conflict with the replaced task on the only instance would hang', async (t) => {
    const cli = createDockerCli(t, { predict: true });
    const text =
      buildBridgeTemplate(await image(t, KEEP_RUNNING), await findFreePort()) + ONE_INSTANCE;
    cli.write('web.yml', text);
    assert.equal((await cli.json('deploy web.yml --no-predict')).code, 0);
    cli.write('web.yml', text.replace('Memory: 64', 'Memory: 96'));
    const { code, result } = await cli.json('deploy web.yml --stabilize-timeout 60s');
    assert.deepEqual([code, result.verdict], [3, 'would-hang']);
    assert.equal(result.diagnosis[0]?.code, 'PORT-TAKEN');
  });

  test('a NoEcho value is redacted from daemon errors', async (t) => {
    const cli = createDockerCli(t);
    const parameters = 'Parameters:\n  Pw: { Type: String, NoEcho: true }';
    const container = `Command: [!Sub "node app --pw \${Pw}"]`;
    const name = await image(t, KEEP_RUNNING);
    cli.write('web.yml', buildTemplate(name, { container, resources: parameters, more: BREAKER }));
    const ran = await cli.json('deploy web.yml --parameter-overrides Pw=hunter2secret --verbose');
    assert.deepEqual([ran.code, ran.result.verdict], [1, 'failed'], ran.stderr);
    assert.match(ran.stdout, /node app --pw \*\*\*\*/);
    for (const text of [ran.stdout, ran.stderr, readSavedState(cli)]) {
      assert.doesNotMatch(text, /hunter2secret/);
    }
  });

  test('the next command detects a dead task, and an unchanged deploy replaces it', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, `echo up; ${KEEP_RUNNING}`)));
    assert.equal((await cli.json('deploy web.yml')).code, 0);
    assert.deepEqual(
      (await cli.items('logs web')).map(({ text }) => text),
      ['up'],
    );
    const app = (await cli.containers()).find(({ Names }) => Names[0]?.endsWith('-app'));
    await callDaemon('POST', `/containers/${app?.Id}/kill`);
    const [dead] = await cli.items('tasks web');
    assert.deepEqual(
      [dead?.['lastStatus'], dead?.['stopCode']],
      ['STOPPED', 'EssentialContainerExited'],
    );
    assert.equal((await cli.items('services'))[0]?.['runningCount'], 0);
    const repaired = await cli.json('deploy web.yml');
    assert.deepEqual([repaired.code, repaired.result.stacks[0]?.changes], [0, 0]);
    assert.equal((await cli.items('services'))[0]?.['runningCount'], 1);
    const tasks = await cli.items('tasks web');
    assert.deepEqual(
      tasks.map(({ lastStatus }) => lastStatus),
      ['RUNNING', 'STOPPED'],
    );
  });

  test('a task is replaced if its pause container is removed', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    const followed = cli.begin('deploy web.yml --follow');
    await followed.waitFor(/Following services/);
    const holder = (await cli.containers()).find(({ Names }) => Names[0]?.endsWith('.pause'));
    await callDaemon('DELETE', `/containers/${holder?.Id}?force=1`);
    await followed.waitFor(/the network of the task is gone[\s\S]*has started 1 tasks/);
    followed.child.kill('SIGINT');
    assert.equal((await followed.ended).code, 0);
  });

  test('an unchanged deploy is not stable if the service does not recover', async (t) => {
    const cli = createDockerCli(t);
    const name = await image(t, KEEP_RUNNING);
    cli.write('web.yml', buildTemplate(name));
    assert.equal((await cli.json('deploy web.yml')).code, 0);
    const apps = await cli.containers();
    await Promise.all(apps.map(({ Id }) => callDaemon('DELETE', `/containers/${Id}?force=1`)));
    await callDaemon('DELETE', `/images/${name}?force=1`);
    const { code, result } = await cli.json('deploy web.yml');
    assert.deepEqual([code, result.verdict], [5, 'undetermined'], 'the image cannot be pulled');
    assert.equal(result.stacks[0]?.services[0]?.runningCount, 0);
    assert.deepEqual(
      result.diagnosis.map((finding) => finding.code),
      ['ONLY-HERE'],
    );
    await buildImage(name, {}, { cmd: ['/bin/sh', '-c', 'exit 4'] });
    const hangs = await cli.json('deploy web.yml');
    assert.deepEqual([hangs.code, hangs.result.verdict], [3, 'would-hang']);
  });

  test('--rm removes the stack and its containers', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    assert.equal((await cli.json('deploy web.yml --rm')).code, 0);
    assert.deepEqual(await cli.containers(), []);
    assert.deepEqual(await cli.items('list'), []);
  });

  test('--follow keeps scheduling and streams container output until Ctrl-C', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, `echo hello from here; ${KEEP_RUNNING}`)));
    const followed = cli.begin('deploy web.yml --follow');
    await followed.waitFor(/Following services/);
    await followed.waitFor(/[0-9a-f]{8} app \| hello from here/);
    const app = (await cli.containers()).find(({ Names }) => Names[0]?.endsWith('-app'));
    await callDaemon('POST', `/containers/${app?.Id}/kill`);
    await followed.waitFor(/stopped \(EssentialContainerExited\)[\s\S]*has started 1 tasks/);
    await followed.waitFor(/hello from here[\s\S]*hello from here/); // from the replacement
    followed.child.kill('SIGINT');
    const { code, stderr } = await followed.ended;
    assert.equal(code, 0, stderr);
    assert.ok((await cli.containers()).length > 0, 'containers keep running');
  });

  test('Ctrl-C rolls back a create, and a killed create is resumed', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    const first = cli.begin('deploy web.yml');
    await first.waitFor(/has started 1 tasks/);
    first.child.kill('SIGINT');
    assert.equal((await first.ended).code, 130);
    assert.equal((await cli.items('list'))[0]?.['StackStatus'], 'ROLLBACK_COMPLETE');
    assert.deepEqual(await cli.containers(), []);

    const second = cli.begin('deploy web.yml');
    await second.waitFor(/has started 1 tasks/);
    second.child.kill('SIGKILL');
    await second.ended;
    assert.equal((await cli.items('list'))[0]?.['StackStatus'], 'CREATE_IN_PROGRESS');
    const { code, result, stderr } = await cli.json('deploy web.yml');
    assert.equal(code, 0, stderr);
    assert.match(stderr, /Stack web is in CREATE_IN_PROGRESS; resuming that operation first/);
    assert.equal(result.stacks[0]?.status, 'CREATE_COMPLETE');
    assert.equal((await cli.containers()).length, 2);
  });

  test('a lost daemon is reported, and the next command resumes', async (t) => {
    const cli = createDockerCli(t);
    const proxy = await startDaemonProxy(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    const command = cli.begin('deploy web.yml --output json', { DOCKER_HOST: proxy.host });
    await command.waitFor(/has started 1 tasks/);
    proxy.cut();
    const { code, stdout } = await command.ended;
    assert.equal(code, 5);
    const result = JSON.parse(stdout) as {
      diagnosis: { code: string }[];
      stacks: { status: string }[];
    };
    assert.equal(result.diagnosis[0]?.code, 'ENGINE-LOST');
    assert.equal(result.stacks[0]?.status, 'CREATE_IN_PROGRESS');
    const again = await cli.json('deploy web.yml');
    assert.equal(again.code, 0, again.stderr);
    assert.equal(again.result.stacks[0]?.status, 'CREATE_COMPLETE');
  });

  test('commands that need Docker change nothing without a daemon', async (t) => {
    const cli = createDockerCli(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    const none = { DOCKER_HOST: `unix://${cli.folder}/missing.sock` };
    const requested = await cli.run('deploy web.yml --runtime docker', none);
    assert.equal(requested.code, 2);
    assert.match(requested.stdout, /No Docker daemon found at unix:\/\/\/\S+\/missing\.sock/);
    const remote = await cli.run('deploy web.yml --runtime docker', {
      DOCKER_HOST: `ssh://${process.env['OVERCAST_TEST_REGISTRY']}`,
    });
    assert.match(remote.stdout, /points to a remote Docker daemon/);
    const auto = await cli.json('deploy web.yml --stack-name other', none);
    assert.deepEqual([auto.code, auto.result.runtime.kind], [0, 'simulation']);

    assert.equal((await cli.json('deploy web.yml')).code, 0);
    const gone = await cli.run('delete web', none);
    assert.equal(gone.code, 2);
    const tasks = await cli.run('tasks web', none);
    assert.equal(tasks.code, 0);
    assert.match(tasks.stderr, /Showing the last saved task status/);
    const other = await cli.run('deploy web.yml --runtime simulation');
    assert.equal(other.code, 2);
    assert.match(other.stdout, /Stack web was created with the docker runtime/);
    assert.equal((await cli.json('delete web other')).code, 0);
    assert.deepEqual(await cli.containers(), []);
  });

  test('images are pulled with progress, overridden, or reported as unavailable', async (t) => {
    const cli = createDockerCli(t);
    const registry = assertDefined(process.env['OVERCAST_TEST_REGISTRY'], 'a registry');
    const local = await image(t, KEEP_RUNNING);
    const remote = local.replace(OFFLINE_REGISTRY, registry);
    const [repo = ''] = remote.split(/:(?=[^/]*$)/);
    await callDaemon('POST', `/images/${local}/tag?repo=${encodeURIComponent(repo)}&tag=1`);
    await pushImage(remote);
    await removeImage(remote);
    cli.write('web.yml', buildTemplate(remote));
    const pulled = await cli.json('deploy web.yml --rm');
    assert.equal(pulled.code, 0, pulled.stderr);
    assert.match(pulled.stderr, /can be pulled\)\n[\s\S]*Pulling .*\n[\s\S]*Pulled /);
    await removeImage(remote);

    const unreachable = `${OFFLINE_REGISTRY}/shop/app:1`;
    cli.write('other.yml', buildTemplate(unreachable));
    const replaced = await cli.json(`deploy other.yml --rm --image ${unreachable}=${local}`);
    assert.equal(replaced.code, 0, replaced.stderr);
    assert.ok(
      replaced.result.assumptions.includes(
        `Image ${unreachable} is replaced with ${local} (--image)`,
      ),
    );

    const auto = await cli.json('deploy other.yml --rm');
    assert.equal(auto.result.runtime.kind, 'simulation');
    assert.match(
      auto.stderr,
      /^runtime: simulation \(Image \S+\/shop\/app:1 is not available locally and cannot be pulled/,
    );
    const forced = await cli.json('deploy other.yml --rm --runtime docker');
    assert.deepEqual([forced.code, forced.result.diagnosis[0]?.code], [5, 'ONLY-HERE']);

    cli.write('missing.yml', buildTemplate(`${registry}/nobody/knows:7`, { more: BREAKER }));
    const missing = await cli.json('deploy missing.yml --rm --runtime docker');
    assert.deepEqual([missing.code, missing.result.verdict], [1, 'failed']);
    assert.match(
      missing.result.stacks[0]?.failure?.reason ?? '',
      /CannotPullContainerError: .*(manifest unknown|knows:7: not found)/,
    );
  });

  test('secrets from the file and the template reach only the container', async (t) => {
    const cli = createDockerCli(t);
    const arn = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:db-AbCdEf';
    const shows = await image(
      t,
      `test "$DB" = hunter2 && test "$OWN" = swordfish && test "$PIN" = 271828 || exit 9; ${KEEP_RUNNING}`,
    );
    const container = `Secrets: [{ Name: DB, ValueFrom: '${arn}:password::' }, { Name: OWN, ValueFrom: !Ref Own }], Environment: [{ Name: PIN, Value: !Ref Pin }]`;
    const resources = `
  Own: { Type: AWS::SecretsManager::Secret, Properties: { SecretString: swordfish } }
Parameters:
  Pin: { Type: String, NoEcho: true }`;
    cli.write('web.yml', buildTemplate(shows, { container, resources }));
    cli.write('secrets.json', JSON.stringify({ db: { password: 'hunter2' } }));
    const args = 'deploy web.yml --parameter-overrides Pin=271828';
    const without = await cli.json(`${args} --rm`);
    assert.deepEqual([without.code, without.result.diagnosis[0]?.code], [5, 'ONLY-HERE']);
    const given = await cli.run(`${args} --secrets-file secrets.json --output json --verbose`);
    assert.equal(given.code, 0, given.stderr + given.stdout);
    const state = readSavedState(cli);
    for (const text of [given.stdout, given.stderr, state])
      assert.doesNotMatch(text, /hunter2|271828/);
  });

  test('doctor finds only our orphaned containers, and --clean removes them', async (t) => {
    const cli = createDockerCli(t);
    const name = await image(t, KEEP_RUNNING);
    cli.write('web.yml', buildTemplate(name));
    assert.equal((await cli.json('deploy web.yml')).code, 0);
    const running = await cli.containers();
    const { Labels } = assertDefined(running[0], 'it runs');
    const labelSets = [
      { ...Labels, 'overcast-cfn.task': 'f'.repeat(32) },
      {
        ...Labels,
        'overcast-cfn.state-id': 'gone',
        'overcast-cfn.state-folder': '/nowhere/at/all',
      },
      {
        ...Labels,
        'overcast-cfn.state-id': 'elsewhere',
        'overcast-cfn.state-folder': '/nowhere/at/all',
        'overcast-cfn.host': 'another-machine',
      },
      { 'com.example.owner': 'somebody else' },
    ];
    const ids = await Promise.all(
      labelSets.map(async (labels) => {
        const { json } = await callDaemon('POST', '/containers/create', {
          Image: name,
          Labels: labels,
        });
        return String((json as { Id: string }).Id);
      }),
    );
    t.after(() => Promise.all(ids.map((id) => callDaemon('DELETE', `/containers/${id}?force=1`))));
    const report = await cli.run('doctor');
    assert.equal(report.code, 1);
    assert.match(report.stdout, /leftovers/);
    const clean = await cli.run('doctor --clean');
    assert.equal(clean.code, 0, clean.stdout);
    const left = await Promise.all(ids.map((id) => callDaemon('GET', `/containers/${id}/json`)));
    assert.deepEqual(
      left.map(({ status }) => status),
      [404, 404, 200, 200],
    );
    assert.equal((await cli.containers()).length, running.length, 'tracked containers are kept');
  });
});

function readSavedState({ folder }: DockerCli): string {
  const state = join(folder, '.overcast-cfn');
  const files = readdirSync(state, { recursive: true, encoding: 'utf8' });
  return files
    .filter((name) => name.endsWith('.json'))
    .map((name) => readFileSync(join(state, name), 'utf8'))
    .join('');
}

/** An EC2 service with bridge networking and a static host port. */
function buildBridgeTemplate(name: string, port: number): string {
  return `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: web
      NetworkMode: bridge
      ContainerDefinitions: [{ Name: app, Image: '${name}', Memory: 64, PortMappings: [{ ContainerPort: 8080, HostPort: ${port} }] }]
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, ServiceName: web, DesiredCount: 1 }
`;
}
