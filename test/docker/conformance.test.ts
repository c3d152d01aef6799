/** What a process sees in its task. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { type ContainerDefinition, ECS } from '@aws-sdk/client-ecs';
import { poll } from '../support/poll.ts';
import { createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';

type Script = Omit<ContainerDefinition, 'command'> & { readonly script: string };

const READ_ONLY = /^sh: .*Read-only file system$/;
const PRINT_LIMITS = 'echo $(ulimit -Sn) $(ulimit -Hn)';
const mount = (readOnly: boolean) => [{ sourceVolume: 'work', containerPath: '/work', readOnly }];
const after = (containerName: string) => [{ containerName, condition: 'SUCCESS' as const }];

test('containers of tasks that `serve` runs', { concurrency: true }, async (t) => {
  const cli = createDockerCli(t);
  const imageName = await image(t, 'true');
  const server = cli.begin('serve --runtime docker --port 0 --output json');
  t.after(() => server.child.kill('SIGKILL'));
  assert(server.child.stdout !== null);
  const endpoint = JSON.parse(String((await once(server.child.stdout, 'data'))[0])).url;
  const config = {
    endpoint,
    region: 'us-east-1',
    credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
  };
  const [ecs, logs] = [new ECS(config), new CloudWatchLogs(config)];
  await ecs.createCluster({});
  await logs.createLogGroup({ logGroupName: 'jobs' });

  const start = async (family: string, ...containers: Script[]) => {
    const options = {
      'awslogs-group': 'jobs',
      'awslogs-region': 'us-east-1',
      'awslogs-stream-prefix': family,
    };
    await ecs.registerTaskDefinition({
      family,
      requiresCompatibilities: ['FARGATE'],
      networkMode: 'awsvpc',
      cpu: '256',
      memory: '512',
      executionRoleArn: 'arn:aws:iam::000000000000:role/execution',
      volumes: [{ name: 'work' }],
      containerDefinitions: containers.map(({ script, ...container }) => ({
        name: 'app',
        image: imageName,
        command: ['sh', '-c', script],
        logConfiguration: { logDriver: 'awslogs', options },
        ...container,
      })),
    });
    const { tasks } = await ecs.runTask({
      taskDefinition: family,
      launchType: 'FARGATE',
      networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
    });
    const task = tasks?.[0]?.taskArn ?? '';
    const read = async (name = 'app') => {
      const logStreamNames = [`${family}/${name}/${task.split('/').at(-1)}`];
      const { events = [] } = await logs.filterLogEvents({ logGroupName: 'jobs', logStreamNames });
      return events.map(({ message }) => message ?? '');
    };
    const waitForExit = async () => {
      const { containers = [] } = await poll(async () =>
        (await ecs.describeTasks({ tasks: [task] })).tasks?.find(({ stoppedAt }) => stoppedAt),
      );
      return containers.map(({ exitCode }) => exitCode);
    };
    return { task, read, waitForExit };
  };

  await Promise.all([
    t.test(
      'a volume is shared, and read-only where its mount point says so (ecs__logs/ecs_shared_volume_passes_bytes_between_two_containers_in_one_task, ecs__logs/ecs_readonly_mount_point_write_rejected_while_the_writer_sibling_still_writes)',
      async () => {
        const { read, waitForExit } = await start(
          'volume',
          {
            name: 'setup',
            essential: false,
            mountPoints: mount(false),
            script: 'echo data >/work/a && echo done',
          },
          {
            dependsOn: after('setup'),
            mountPoints: mount(true),
            script: '(echo >/work/b) 2>&1; cat /work/a',
          },
        );
        assert.deepEqual(await waitForExit(), [0, 0]);
        const [error = '', ...rest] = await read();
        assert.match(error, READ_ONLY);
        assert.deepEqual([await read('setup'), rest], [['done'], ['data']]);
      },
    ),
    t.test(
      'a read-only root leaves volumes writable (ecs__logs/ecs_readonly_root_filesystem_write_rejected_while_a_mounted_volume_still_accepts_the_write)',
      async () => {
        const { read, waitForExit } = await start('root', {
          readonlyRootFilesystem: true,
          mountPoints: mount(false),
          script: '(echo >/a) 2>&1; echo data >/work/a; cat /work/a',
        });
        assert.deepEqual(await waitForExit(), [0]);
        const [error = '', ...rest] = await read();
        assert.match(error, READ_ONLY);
        assert.deepEqual(rest, ['data']);
      },
    ),
    t.test(
      'a limit applies to one container (ecs__logs/ecs_ulimit_nofile_override_is_visible_to_the_container_process)',
      async () => {
        const ulimits = [{ name: 'nofile' as const, softLimit: 300, hardLimit: 700 }];
        const { read, waitForExit } = await start(
          'limits',
          { name: 'other', essential: false, script: PRINT_LIMITS },
          { dependsOn: after('other'), ulimits, script: PRINT_LIMITS },
        );
        assert.deepEqual([await waitForExit(), await read()], [[0, 0], ['300 700']]);
        assert.match(String(await read('other')), /^(?!300 )\d+ \d+$/);
      },
    ),
    t.test(
      'each line of both outputs is one event (ecs__logs/ecs_task_awslogs_stream_name_and_stdout)',
      async () => {
        const script = String.raw`printf ' a\tb \n\ngrößer 語\n'; echo error >&2`;
        const { read, waitForExit } = await start('lines', { script });
        assert.deepEqual(await waitForExit(), [0]);
        assert.deepEqual((await read()).sort(), [' a\tb ', 'error', 'größer 語']);
      },
    ),
    t.test(
      'a long line is split (ecs__logs/log_workload_producers_awslogs_long_line_split_at_event_size_limit)',
      async () => {
        const script = String.raw`head -c 270000 /dev/zero | tr '\0' a; echo`;
        const { read, waitForExit } = await start('long', { script });
        assert.deepEqual(await waitForExit(), [0]);
        assert.deepEqual(
          (await read()).map(({ length }) => length),
          [262_118, 7882],
        );
      },
    ),
    t.test(
      'the metadata names the task of the stream (ecs__logs/log_workload_producers_awslogs_stream_addresses_exactly_its_own_task)',
      async () => {
        const script =
          'wget -qO- $ECS_CONTAINER_METADATA_URI_V4/task | busybox grep -o \'"TaskARN":"[^"]*\'';
        const { task, read, waitForExit } = await start('metadata', { script });
        assert.deepEqual([await waitForExit(), await read()], [[0], [`"TaskARN":"${task}`]]);
      },
    ),
    ...(
      [
        [30, 0, ['up', 'down']],
        [2, 137, ['up']],
      ] as const
    ).map(([stopTimeout, code, lines]) =>
      t.test(
        `a 5 s shutdown with a stop timeout of ${stopTimeout} s exits with ${code} (ecs__logs/ecs_stop_timeout_grace_period_lets_a_sigterm_handler_flush_its_final_log_line)`,
        async () => {
          const script = KEEP_RUNNING.replace(
            "'exit 0' TERM;",
            "'sleep 5; echo down; exit 0' TERM; echo up;",
          );
          const { task, read, waitForExit } = await start(`stop${stopTimeout}`, {
            stopTimeout,
            script,
          });
          await poll(async () => (await read())[0]);
          await ecs.stopTask({ task });
          assert.deepEqual([await waitForExit(), await read()], [[code], lines]);
        },
      ),
    ),
  ]);
  server.child.kill('SIGINT');
  assert.equal((await server.ended).code, 0);
});
