// What waits for a healthy container starts at its first successful probe. The scheduled checks still decide.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';

const DEPLOY = 'deploy web.yml --runtime docker --no-predict';
const INTERVAL_SECONDS = 10;
const CHECK = `HealthCheck: { Command: [CMD, test, -f, /tmp/ready], Interval: ${INTERVAL_SECONDS}, Retries: 1 }`;
const READY = `touch /tmp/ready; ${KEEP_RUNNING}`;
const BREAKER =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } }';

const addClient = (client: string) => `
  ClientTask:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ExecutionRoleArn: arn:aws:iam::000000000000:role/execution
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: client, Image: '${client}' }]
  Client:
    Type: AWS::ECS::Service
    DependsOn: Web
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref ClientTask, LaunchType: FARGATE,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } } }`;

async function deployPair(t, server: string) {
  const cli = createDockerCli(t);
  const resources = addClient(await image(t, KEEP_RUNNING));
  cli.write(
    'web.yml',
    buildTemplate(await image(t, server), { container: CHECK, more: BREAKER, resources }),
  );
  const { result } = await cli.json(DEPLOY);
  const events = result.stacks[0].events.map(({ logicalId, status }) => `${logicalId} ${status}`);
  return { result, events };
}

test('a service starts while the one that it waits for has only passed a probe', async (t) => {
  const { result } = await deployPair(t, READY);
  assert.equal(result.verdict, 'stable');
  const { services, events } = result.stacks[0];
  const [{ startedAt }] = services.find(({ logicalId }) => logicalId === 'Client').tasks;
  const { at } = events.findLast(({ logicalId }) => logicalId === 'Web');
  assert.ok(Date.parse(startedAt) < Date.parse(at), `${startedAt} and ${at}`);
});

test('a service that passes a probe, and fails its scheduled check, still fails the stack', async (t) => {
  const { result, events } = await deployPair(
    t,
    `touch /tmp/ready; sleep 4; rm /tmp/ready; ${KEEP_RUNNING}`,
  );
  assert.ok(events.includes('Client CREATE_IN_PROGRESS'));
  assert.deepEqual([result.verdict, result.stacks[0].failure.logicalId], ['failed', 'Web']);
});

test('a container starts before the first scheduled check of its dependency', async (t) => {
  const cli = createDockerCli(t);
  const server = await image(t, `date +started=%s; ${READY}`);
  const next = `{ Name: next, Image: '${server}', DependsOn: [{ ContainerName: app, Condition: HEALTHY }]`;
  cli.write('web.yml', buildTemplate(server, { container: `${CHECK} }, ${next}` }));
  assert.equal((await cli.json(DEPLOY)).result.verdict, 'stable');
  const { stdout } = await cli.run('logs web');
  const times = [...stdout.matchAll(/started=(\d+)/g)].map(([, seconds]) => Number(seconds));
  assert.equal(times.length, 2, stdout);
  assert.ok(Math.abs(times[1] - times[0]) < INTERVAL_SECONDS - 2, stdout);
});
