import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { commitProject, git } from '../integration/check/sample-repository.ts';
import { assertGuideCommands } from '../support/guides.ts';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';
import { DOCKER_CLI } from './stand-ins.ts';

describe('check with Docker', { concurrency: true }, () => {
  test('check builds and runs a discovered image with its context, stage and arguments', async (t) => {
    const cli = createDockerCli(t);
    const base = await image(t, KEEP_RUNNING);
    mkdirSync(join(cli.folder, 'docker'));
    cli.write('word', 'open');
    cli.write(
      'docker/shop.Dockerfile',
      `FROM ${base} AS run\nARG WORD\nCOPY word /word\nRUN test "$WORD" = "$(cat /word)"\nFROM run\nRUN false\n`,
    );
    const writeScript = (word: string) =>
      cli.write(
        'push.sh',
        `docker build -f docker/shop.Dockerfile --target run --build-arg WORD=${word} -t "$REGISTRY/shop" .\n`,
      );
    cli.write('web.yml', buildTemplate('000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1'));
    const check = () => cli.json('check --runtime docker --no-predict', { CDK_DOCKER: DOCKER_CLI });

    // A discovered build may need steps that were not run, so its failure decides nothing.
    writeScript('closed');
    const failed = await check();
    assert.equal(failed.result.verdict, 'undetermined', failed.stdout);

    writeScript('open');
    const { result, stdout } = await check();
    assert.deepEqual([result.verdict, result.runtime.kind], ['stable', 'docker'], stdout);
  });

  test('a change that crashes is reported as the guide to CI shows', async (t) => {
    const cli = createDockerCli(t);
    cli.write('Dockerfile', `FROM ${await image(t, '. /start.sh')}\nCOPY start.sh /\n`);
    cli.write('start.sh', KEEP_RUNNING);
    const name = '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:latest';
    cli.write('web.yml', buildTemplate(name));
    cli.write('push.sh', `docker build -t ${name} .\n`);
    git(commitProject(cli.folder), 'branch', '-M', 'main');
    cli.write('start.sh', 'echo "Error: QUEUE_URL is not set"; exit 1');
    await assertGuideCommands('ci-with-docker-and-aws', async (args) => {
      return (await cli.run(args.join(' '), { CDK_DOCKER: DOCKER_CLI })).stdout;
    });
  });

  test('a crash of a guessed Dockerfile is undetermined until the configuration names it', async (t) => {
    const cli = createDockerCli(t);
    cli.write('Dockerfile', `FROM ${await image(t, 'exit 3')}\n`);
    cli.write('web.yml', buildTemplate('000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1'));
    const check = () => cli.json('check --runtime docker --no-predict', { CDK_DOCKER: DOCKER_CLI });
    const guessed = await check();
    assert.equal(guessed.result.verdict, 'undetermined', guessed.stdout);
    const { name } =
      guessed.result.diagnosis[0]?.restsOn?.find(({ input }) => input === 'dockerfile') ?? {};

    cli.write('overcast-cfn.yml', `images: [{ image: ${name}, dockerfile: Dockerfile }]\n`);
    const { result, stdout } = await check();
    assert.deepEqual(
      [result.verdict, result.diagnosis[0]?.code],
      ['would-hang', 'CONTAINER-EXITED'],
      stdout,
    );
  });

  test('check runs each container of a task with the image of its own Dockerfile', async (t) => {
    const cli = createDockerCli(t);
    const base = await image(t, KEEP_RUNNING);
    const names = ['api', 'jobs'];
    for (const name of names) {
      mkdirSync(join(cli.folder, name));
      cli.write(`${name}/Dockerfile`, `FROM ${base}\nRUN touch /${name}\n`);
    }
    const containers = names.map(
      (name) =>
        `{ Name: ${name}, Image: !Ref ${name}Image, HealthCheck: { Command: [CMD-SHELL, 'test -f /${name}'], Interval: 5, Retries: 1 } }`,
    );
    const template = buildTemplate('unused').replace(
      /ContainerDefinitions: .*/,
      `ContainerDefinitions: [${containers.join(', ')}]`,
    );
    cli.write(
      'web.yml',
      `Parameters: { apiImage: { Type: String }, jobsImage: { Type: String } }${template}`,
    );
    const { result, stdout } = await cli.json('check --runtime docker --no-predict', {
      CDK_DOCKER: DOCKER_CLI,
    });
    assert.equal(result.verdict, 'stable', stdout);
    const start = result.proof?.areas.find(({ area }) => area === 'container-start');
    assert.equal(start?.status, 'checked');
  });
});
