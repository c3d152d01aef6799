import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createServiceResources } from '../support/stack-folder.ts';
import { createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';
import { DOCKER_CLI } from './stand-ins.ts';

test('check starts the task definition file of a service, with the image of its Dockerfile', async (t) => {
  const cli = createDockerCli(t);
  const Resources = createServiceResources({
    container: { Image: await image(t, KEEP_RUNNING) },
    service: { DesiredCount: 1 },
  });
  const container = {
    name: 'api',
    image: '111122223333.dkr.ecr.eu-west-1.amazonaws.com/shop:<TAG>',
    environment: [{ name: 'MODE', value: 'from-the-file' }],
  };
  const definition = {
    family: 'shop',
    requiresCompatibilities: ['FARGATE'],
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    executionRoleArn: '<ROLE_ARN>',
    containerDefinitions: [container],
  };
  cli.write('web.json', JSON.stringify({ Resources }));
  cli.write('task.json', JSON.stringify(definition, null, 2));
  cli.write('Dockerfile', `FROM ${await image(t, 'echo "unknown mode $MODE"; exit 3')}\n`);
  cli.write('push.sh', 'docker build -t "$REGISTRY/shop:$TAG" .\n');
  cli.write('overcast-cfn.yml', 'taskDefinitions: [{ file: task.json, service: Service }]\n');
  const { result, stdout } = await cli.json('check --runtime docker --no-predict', {
    CDK_DOCKER: DOCKER_CLI,
  });
  const { code, where, evidence = [] } = result.diagnosis[0] ?? {};
  assert.deepEqual(
    [result.verdict, result.stacks[0]?.status, code, where?.file],
    ['failed', 'CREATE_COMPLETE', 'CONTAINER-EXITED', 'task.json'],
    stdout,
  );
  assert.ok(evidence.some(({ text }) => text.includes('unknown mode from-the-file')));
});
