import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JsonObject } from '../../src/base/common/index.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { createTempDir } from '../support/command.ts';
import { startTestServer } from '../support/serve.ts';
import { createWebTemplate, WEB_SCENARIO } from '../support/web-stack.ts';
import { createClients } from './support.ts';

/** Waiters poll at once and then every 5 to 30 seconds, so each test has at most one slow wait. */
const FAST = 100_000;

async function start(t: TestContext, service: JsonObject = {}, speed = FAST) {
  const directory = createTempDir(t);
  const [scenario, template] = [join(directory, 'scenario.json'), join(directory, 'template.json')];
  writeFileSync(scenario, JSON.stringify(WEB_SCENARIO));
  writeFileSync(template, JSON.stringify(createWebTemplate(service)));
  const server = await startTestServer(t, { scenario, speed });
  const clients = createClients(server.url);
  t.after(clients.close);
  const run = (command: string, ...more: string[]) =>
    clients.run('aws', [...command.split(' '), ...more]);
  const aws = async (command: string, ...more: string[]) => {
    const { status, stdout, stderr } = await run(command, ...more);
    assert.equal(status, 0, `aws ${command}: ${stderr}`);
    return stdout.trim();
  };
  const query = (command: string, path: string, ...more: string[]) =>
    aws(command, ...more, '--query', path, '--output', 'text');
  const deploy = (image: string) =>
    run(
      'cloudformation deploy --stack-name shop --template-file',
      template,
      '--parameter-overrides',
      `Image=${image}`,
    );
  return { aws, query, deploy, template, server };
}

test('the AWS CLI', { concurrency: true }, async (t) => {
  await Promise.all([
    t.test('creates a stack', async (t) => {
      const { stdout, stderr } = await (await start(t)).deploy('web:1');
      assert.match(stdout, /Successfully created\/updated stack - shop/, stderr);
    }),

    t.test('updates a stack, and then detects that nothing changed', async (t) => {
      const { deploy, query, template, server } = await start(t);
      await runDeploy(server.workspace, { target: template, stackName: 'shop' });
      const { stdout, stderr } = await deploy('web:2');
      assert.match(stdout, /Successfully created\/updated stack - shop/, stderr);
      const unchanged = await deploy('web:2');
      assert.deepEqual(
        [unchanged.status, /No changes to deploy/.test(unchanged.stdout)],
        [0, true],
      );
      const service = await query(
        'ecs describe-services --cluster shop --services web',
        'services[0].[runningCount, taskDefinition]',
      );
      assert.match(service, /^2\t.*\/shop:2$/);
    }),

    t.test('fails a deployment whose tasks crash, and shows why', async (t) => {
      const breaker = { DeploymentCircuitBreaker: { Enable: true, Rollback: false } };
      const { deploy, query } = await start(t, { DeploymentConfiguration: breaker });
      const { status, stderr } = await deploy('web:crash');
      assert.notEqual(status, 0);
      assert.match(stderr, /Failed to create\/update the stack/);
      const reason = await query(
        'cloudformation describe-stack-events --stack-name shop',
        "StackEvents[?ResourceStatus=='CREATE_FAILED'].ResourceStatusReason",
      );
      assert.match(reason, /deployment failed: tasks failed to start/);
    }),

    t.test('cancels an update that hangs', async (t) => {
      const { aws, query, template, server } = await start(t, {}, 20);
      await runDeploy(server.workspace, { target: template, stackName: 'shop' });
      await aws(
        'cloudformation update-stack --stack-name shop --use-previous-template --parameters ParameterKey=Image,ParameterValue=web:crash',
      );
      await aws('cloudformation cancel-update-stack --stack-name shop');
      const getStatus = () =>
        query('cloudformation describe-stacks --stack-name shop', 'Stacks[0].StackStatus');
      let status = await getStatus();
      for (; /^UPDATE_ROLLBACK.*_IN_PROGRESS$/.test(status); status = await getStatus())
        await sleep(1_000);
      assert.equal(status, 'UPDATE_ROLLBACK_COMPLETE');
    }),

    t.test('scales a service, runs a task and reads its log', async (t) => {
      const { aws, query, template, server } = await start(t);
      await runDeploy(server.workspace, { target: template, stackName: 'shop' });
      await aws(
        'ecs update-service --cluster shop --service web --desired-count 3 --force-new-deployment',
      );
      await aws('ecs wait services-stable --cluster shop --services web');
      assert.equal(
        await query('ecs list-tasks --cluster shop --page-size 2', 'length(taskArns)'),
        '2\n1',
      );

      const options = {
        'awslogs-group': 'shop',
        'awslogs-region': 'us-east-1',
        'awslogs-stream-prefix': 'job',
      };
      await aws(
        'ecs register-task-definition --family migrate --network-mode awsvpc --cpu 256 --memory 512',
        '--execution-role-arn=arn:aws:iam::000000000000:role/execution',
        `--container-definitions=${JSON.stringify([{ name: 'app', image: 'migrate:1', logConfiguration: { logDriver: 'awslogs', options } }])}`,
      );
      const task = await query(
        'ecs run-task --cluster shop --task-definition migrate --launch-type FARGATE',
        'tasks[0].taskArn',
        '--network-configuration=awsvpcConfiguration={subnets=[subnet-0a1b2c3d]}',
      );
      await aws('ecs wait tasks-stopped --cluster shop --tasks', task);
      assert.match(await aws('logs tail shop'), /job\/app\/\w+ applied 3 migrations$/);
    }),
  ]);
});
