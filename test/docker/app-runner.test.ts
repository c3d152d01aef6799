import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { assertDefined } from '../../src/base/common/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createDockerCli, type DockerCli, image, listContainers } from './docker-cli.ts';

const IMAGE = `public.ecr.aws/shop/web@sha256:${'0a'.repeat(32)}`;
/** Serves its greeting and port, or exits if it has no greeting. */
const SERVER = `test -n "$GREETING" || { echo 'GREETING is empty'; exit 1; }
mkdir /tmp/www; echo "$GREETING" > /tmp/www/index.html; echo "listening on $PORT"
trap 'exit 0' TERM; httpd -f -p \${PORT:-8000} -h /tmp/www & wait`;
const DECISIONS = `
subnets: [subnet-0aa1]
assign_public_ip: true
health_check_healthy_threshold: 2
health_check_grace_period_seconds: 60
min_size: 1
max_size: 2
scaling_metric: cpu
scaling_target: 60
idle_timeout: 120
background_work: none
log_retention_days: 7
web_acl: none
new_host: shop.example.com
certificate_arn: arn:aws:acm:us-east-1:000000000000:certificate/0a1b
vpc_id: vpc-0aa1
alb_subnets: [subnet-0aa1, subnet-0aa2]
`;

function writeService(cli: DockerCli, greeting: string): void {
  cli.write(
    'shop.yml',
    `Resources:
  Web:
    Type: AWS::AppRunner::Service
    Properties:
      ServiceName: shop
      HealthCheckConfiguration: { Protocol: HTTP, Path: /index.html }
      SourceConfiguration:
        ImageRepository:
          ImageIdentifier: ${IMAGE}
          ImageRepositoryType: ECR_PUBLIC
          ImageConfiguration:
            Port: '8000'
            RuntimeEnvironmentVariables: [{ Name: GREETING, Value: '${greeting}' }]
Outputs:
  Url: { Value: !Sub 'https://\${Web.ServiceUrl}/index.html' }
`,
  );
}

async function get(url: string): Promise<string> {
  const response = await fetch(url, { headers: { connection: 'close' } });
  return `${response.status} ${(await response.text()).trim()}`;
}

const getLocalUrl = ({ stacks }: ResultDocument) =>
  assertDefined(stacks[0]?.localOutputs?.['Url'], 'the output has a local URL');

describe('App Runner in Docker', { concurrency: true }, () => {
  test('the URL answers through an update and a rollback', async (t) => {
    const cli = createDockerCli(t);
    const deploy = `deploy shop.yml --image ${IMAGE}=${await image(t, SERVER)}`;
    writeService(cli, 'hello');
    const { result: created } = await cli.json(deploy);
    assert.equal(created.verdict, 'stable');
    const url = getLocalUrl(created);
    assert.equal(await get(url), '200 hello');

    const responses = new Set<string>();
    const update = async (greeting: string) => {
      writeService(cli, greeting);
      let isDone = false;
      const ended = cli.json(deploy).finally(() => {
        isDone = true;
      });
      for (; !isDone; await sleep(50)) responses.add(await get(url));
      return (await ended).result;
    };
    assert.equal(getLocalUrl(await update('welcome')), url);
    assert.equal((await update('')).verdict, 'reverted');
    assert.deepEqual([...responses], ['200 hello', '200 welcome']);

    const [logs, exec] = await Promise.all([cli.run('logs shop'), cli.run('exec Web -- env')]);
    assert.match(logs.stdout, /GREETING is empty.*listening on 8000/s);
    assert.match(exec.stdout, /^GREETING=welcome$/m);
  });

  test('delete leaves nothing after a killed deployment', async (t) => {
    const cli = createDockerCli(t);
    writeService(cli, 'hello');
    const killed = cli.begin(`deploy shop.yml --image ${IMAGE}=${await image(t, SERVER)}`);
    while ((await cli.containers()).length < 2) await sleep(20);
    killed.child.kill('SIGKILL');
    await killed.ended;
    const deleted = await cli.run('delete shop');
    assert.equal(deleted.code, 0, deleted.stderr);
    const label = `overcast-cfn.state-folder=${join(cli.folder, '.overcast-cfn')}`;
    assert.deepEqual(await listContainers(label), []);
  });

  test('a service and its translation give the same response', async (t) => {
    const cli = createDockerCli(t);
    const replace = `--image ${IMAGE}=${await image(t, SERVER)}`;
    writeService(cli, 'hello');
    cli.write('decisions.yml', DECISIONS);
    const [original, translated] = await Promise.all([
      cli.json(`deploy shop.yml ${replace}`),
      cli.run('migrate translate shop.yml --out ecs'),
    ]);
    assert.equal(translated.code, 0, translated.stdout + translated.stderr);
    const { result } = await cli.json(
      `deploy ecs/template.yml --stack-name ecs ${replace} --parameter-overrides StartTasks=true`,
    );
    assert.equal(result.verdict, 'stable');
    const listener = result.stacks[0]?.listeners?.find(({ port }) => port === 443);
    const urls = [getLocalUrl(original.result), `${listener?.url}/index.html`];
    assert.deepEqual(await Promise.all(urls.map(get)), ['200 hello', '200 hello']);
  });
});
