import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { ECS, type TaskOverride } from '@aws-sdk/client-ecs';
import { FARGATE_SIZE, NETWORK } from '../support/ecs-api.ts';
import { poll } from '../support/poll.ts';
import { createDockerCli, image } from './docker-cli.ts';

test('a process has its directory, user, limits and overridden environment (ecs/container_workdir_user_and_ulimit_apply_inside_the_running_container, ecs/run_task_environment_override_injected)', async (t) => {
  const cli = createDockerCli(t);
  const name = await image(
    t,
    '[ "$(pwd) $(id -u) $(ulimit -Sn) $(ulimit -Hn)" = "/bin 70 600 900" ] && exit $CODE; exit 3',
  );
  const server = cli.begin('serve --runtime docker --port 0 --output json');
  t.after(() => server.child.kill('SIGKILL'));
  const [line] = await once(server.child.stdout ?? assert.fail(), 'data');
  const ecs = new ECS({
    endpoint: JSON.parse(String(line)).url,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  });
  const toEnvironment = (value: string) => ({ environment: [{ name: 'CODE', value }] });
  await ecs.createCluster({});
  await ecs.registerTaskDefinition({
    ...FARGATE_SIZE,
    family: 'job',
    networkMode: 'awsvpc',
    requiresCompatibilities: ['FARGATE'],
    containerDefinitions: [
      {
        name: 'app',
        image: name,
        workingDirectory: '/bin',
        user: '70',
        ulimits: [{ name: 'nofile', softLimit: 600, hardLimit: 900 }],
        dependsOn: [{ containerName: 'plain', condition: 'COMPLETE' }],
        ...toEnvironment('5'),
      },
      { name: 'plain', image: name, essential: false },
    ],
  });
  const runToExit = async (overrides: TaskOverride) => {
    const started = await ecs.runTask({
      taskDefinition: 'job',
      launchType: 'FARGATE',
      ...NETWORK,
      overrides,
    });
    const tasks = [started.tasks?.[0]?.taskArn ?? ''];
    const { stopCode, containers = [] } = await poll(async () =>
      (await ecs.describeTasks({ tasks })).tasks?.find(({ stoppedAt }) => stoppedAt),
    );
    assert.equal(stopCode, 'EssentialContainerExited');
    return Object.fromEntries(containers.map(({ name, exitCode }) => [name, exitCode]));
  };
  const override = { containerOverrides: [{ name: 'app', ...toEnvironment('6') }] };
  assert.deepEqual(await Promise.all([{}, override].map(runToExit)), [
    { app: 5, plain: 3 },
    { app: 6, plain: 3 },
  ]);
  server.child.kill('SIGINT');
  assert.equal((await server.ended).code, 0);
});
