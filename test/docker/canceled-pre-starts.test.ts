import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';
import { DOCKER_CLI } from './stand-ins.ts';

const DEPLOY = 'deploy web.yml --runtime docker';

describe('a canceled preStart ends before its successor starts', { concurrency: 2 }, () => {
  for (const kind of ['task', 'command'])
    for (const signal of ['SIGINT', 'SIGKILL'] as const)
      test(`a ${kind} after ${signal}`, async (t) => {
        const cli = createDockerCli(t);
        const name = await image(t, KEEP_RUNNING);
        const write = (line: string) => {
          const Command = ['sh', '-c', kind === 'task' ? line : 'true'];
          const resources = `  Migrate:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: migrate, Memory: 64, Image: '${name}', Command: ${JSON.stringify(Command)} }] }`;
          cli.write('web.yml', buildTemplate(name, { resources }));
          const preStart = kind === 'task' ? { task: 'Migrate' } : { command: line };
          cli.write('overcast-cfn.yml', JSON.stringify({ containers: { app: { preStart } } }));
        };
        const listRunning = () =>
          execFileSync(
            DOCKER_CLI,
            ['ps', '--no-trunc', '--filter', `ancestor=${name}`, '--format', '{{.Command}}'],
            { encoding: 'utf8' },
          ).match(/echo \w+/g) ?? [];
        write('echo first');
        assert.equal((await cli.run(DEPLOY)).code, 0);

        write('sleep 600; echo canceled');
        const canceled = cli.begin(DEPLOY);
        while (listRunning().length === 0 && canceled.child.exitCode === null) await sleep(200);
        canceled.child.kill(signal);
        await canceled.ended;
        assert.deepEqual(listRunning(), signal === 'SIGINT' ? [] : ['echo canceled']);

        write('sleep 3; echo corrected');
        const next = cli.begin(`${DEPLOY} --output json`);
        const seen = new Set<string>();
        while (next.child.exitCode === null) {
          seen.add(listRunning().join());
          await sleep(200);
        }
        const { code, stdout } = await next.ended;
        assert.equal(code, 0, stdout);
        assert.deepEqual(
          [...seen].filter((one) => one.includes('corrected')),
          ['echo corrected'],
        );
        assert.deepEqual(listRunning(), []);
        assert.doesNotMatch(stdout, /"severity": "(error|warning)"/);
      });
});

test('the rollback of a canceled update gives its preStart task no time to go on', async (t) => {
  const cli = createDockerCli(t);
  const name = await image(t, KEEP_RUNNING);
  const line = "trap 'sleep 3; echo row$((1 + 1))' TERM; echo row$((0 + 1)); sleep 600 & wait";
  const resources = `  Migrate:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: migrate, Memory: 64, Image: '${name}', Command: ${JSON.stringify(['sh', '-c', line])} }] }`;
  cli.write('web.yml', buildTemplate(name, { resources }));
  assert.equal((await cli.run(DEPLOY)).code, 0);

  cli.write('web.yml', buildTemplate(name, { resources, container: 'StopTimeout: 2' }));
  cli.write('overcast-cfn.yml', 'containers: { app: { preStart: { task: Migrate } } }');
  const update = cli.begin(`${DEPLOY} --follow`);
  const cancel = (text: unknown) => String(text).includes('row1') && update.child.kill('SIGINT');
  update.child.stdout?.on('data', cancel);
  update.child.stderr?.on('data', cancel);
  const { code, stdout, stderr } = await update.ended;
  assert.equal(code, 130, stderr);
  assert.doesNotMatch(stdout + stderr, /row2/);
});
