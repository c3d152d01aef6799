// A first run gets as far as it can, and its printed step can work.

import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import {
  buildTemplate,
  createDockerCli,
  image,
  KEEP_RUNNING,
  OFFLINE_REGISTRY,
} from './docker-cli.ts';
import { buildImage, removeImage } from './images.ts';

const toImage = (name: string) => `000000000000.dkr.ecr.us-east-1.amazonaws.com/${name}:1`;
const toTask = (name: string) => `  ${name}:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ExecutionRoleArn: arn:aws:iam::000000000000:role/execution
      ContainerDefinitions: [{ Name: ${name.toLowerCase()}, Memory: 64, Image: '${toImage(name.toLowerCase())}' }]
`;

async function openProject(t: TestContext) {
  const cli = createDockerCli(t, { predict: true });
  const base = await image(t, KEEP_RUNNING);
  return {
    cli,
    writeDockerfile: (path: string, ...lines: string[]) =>
      cli.write(path, [`FROM ${base}`, ...lines].join('\n')),
    async deploy(options = '') {
      const command = `deploy web.yml --runtime docker --invent --no-predict ${options}`;
      const { code, result } = await cli.json(command.trim());
      const { block = '', options: added = [], obstacles = [] } = result.setup ?? {};
      const texts = obstacles.map(({ text }) => text).join('\n');
      return {
        code,
        result,
        block,
        added,
        texts,
        story: JSON.stringify([result.diagnosis, texts]),
      };
    },
  };
}

describe('the first run', { concurrency: 3 }, () => {
  test('a step gives a container the Dockerfile with its name, and a public server none', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const grafana = `{ Name: GrafanaContainer, Image: '${OFFLINE_REGISTRY}/grafana/grafana:11' }`;
    const template = buildTemplate(`${OFFLINE_REGISTRY}/python:3`);
    cli.write('web.yml', template.replace('[{ Name: app', `[${grafana}, { Name: WorkerContainer`));
    for (const name of ['Dockerfile', 'Dockerfile.worker']) writeDockerfile(name, 'ENV OWN=1');
    const { added, story } = await deploy();
    assert.deepEqual(added, ['--dockerfile', 'WorkerContainer=Dockerfile.worker'], story);
  });

  test('an image that no service needs stops it only if the project is at fault', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const resources = `${toTask('Report')}  Images: { Type: AWS::ECR::Repository }`;
    const template = buildTemplate('OWN', { resources });
    cli.write('web.yml', template.replace("'OWN'", '!GetAtt Images.RepositoryUri'));
    cli.write('build.sh', `docker build -f report/Dockerfile -t ${toImage('report')} report`);
    for (const name of ['report', 'shared']) mkdirSync(join(cli.folder, name));
    writeDockerfile('Dockerfile', 'ENV OWN=1');
    writeDockerfile('report/Dockerfile', 'COPY shared/totals /');
    cli.write('shared/totals', '');
    const listUnchecked = async () => {
      const { code, result, story } = await deploy('--dockerfile app=Dockerfile --assume-existing');
      assert.equal(code, 0, story);
      return result.diagnosis.flatMap((one) =>
        /was not checked/.test(one.title) ? one.logicalId : [],
      );
    };
    assert.deepEqual(await listUnchecked(), ['Report']);
    cli.write(
      'compose.yml',
      'services: { report: { build: { context: ., dockerfile: report/Dockerfile } } }',
    );
    assert.deepEqual(await listUnchecked(), []);

    writeDockerfile('report/Dockerfile', 'COPYY a b');
    assert.equal((await deploy()).code, 1);
    writeDockerfile('report/Dockerfile', 'COPY dist/absent /');
    assert.equal((await deploy()).code, 0);
    cli.write('overcast-cfn.yml', 'containers: { app: { preStart: { task: Report } } }');
    assert.equal((await deploy()).result.stacks[0]?.failure?.code, 'ImageNotBuilt');
  });

  test('a step scales no service without an image', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const resources = `${toTask('Agent')}  Helper:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Agent, DesiredCount: 0 }`;
    const container = 'PortMappings: [{ ContainerPort: 80 }]';
    cli.write('web.yml', buildTemplate(toImage('shop'), { desiredCount: 0, container, resources }));
    writeDockerfile('Dockerfile', 'ENV OWN=1');
    const { added } = await deploy('--dockerfile app=Dockerfile --test false');
    assert.deepEqual(added, ['--scale', 'Web=1']);
  });

  test('a preStart is proposed only if the image has its files, and is withdrawn if it fails', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const line = `echo 'ERROR: relation "orders" does not exist'; exit 1`;
    cli.write('web.yml', buildTemplate(toImage('shop')));
    cli.write('alembic.ini', '');
    cli.write('.dockerignore', 'alembic.ini\n.overcast-cfn');
    writeDockerfile('Dockerfile', 'COPY . /app', `CMD ${JSON.stringify(['sh', '-c', line])}`);
    const excluded = await deploy('--dockerfile app=Dockerfile');
    assert.deepEqual(
      [excluded.block, /lacks alembic\.ini.*--test/.test(excluded.texts)],
      ['', true],
    );

    cli.write('.dockerignore', '.overcast-cfn');
    cli.write('requirements.txt', 'flask');
    assert.match((await deploy()).texts, /lacks alembic,/);

    cli.write('requirements.txt', 'alembic');
    const { block, story } = await deploy();
    assert.match(block, /alembic upgrade head/, story);
    appendFileSync(join(cli.folder, 'overcast-cfn.yml'), block);
    const failed = await deploy();
    assert.equal(failed.block, '');
    assert.match(
      failed.texts,
      /^The preStart at overcast-cfn\.yml:\d failed with ".*not found"\. Remove/,
    );
    cli.write('overcast-cfn.yml', '');
    const again = await deploy();
    assert.match(again.texts, /has failed before.*--test/);
    assert.doesNotMatch(again.block, /^[^#]/m);
  });

  test('a proposed preStart runs in the directory of its files', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const line = `echo 'ERROR: relation "orders" does not exist'; exit 1`;
    const command = `CMD ${JSON.stringify(['sh', '-c', line])}`;
    cli.write('web.yml', buildTemplate(toImage('shop')));
    mkdirSync(join(cli.folder, 'apps/api'), { recursive: true });
    cli.write('apps/api/alembic.ini', '');
    for (const [copy, expected] of [
      ['COPY apps/api ./apps/api', /command: "?cd apps\/api && alembic upgrade head/],
      ['COPY apps/api .', /command: "?alembic upgrade head/],
    ] as const) {
      writeDockerfile('Dockerfile', 'WORKDIR /app', copy, command);
      const { block, story } = await deploy('--dockerfile app=Dockerfile');
      assert.match(block, expected, story);
    }
  });

  test('an empty build argument gets a step, and only an error about it is excused', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const write = (error: string) => {
      const line = `test -n "$STORE_URL" || { echo 'Error: ${error}'; exit 1; }; ${KEEP_RUNNING}`;
      const command = `CMD ${JSON.stringify(['sh', '-c', line])}`;
      writeDockerfile('Dockerfile', 'ARG STORE_URL', 'ENV STORE_URL=$STORE_URL', command);
    };
    cli.write('web.yml', buildTemplate(toImage('shop')));
    write('division by zero');
    assert.equal((await deploy('--dockerfile app=Dockerfile')).code, 3);
    write('Invalid URL');
    const { code, block, story } = await deploy('--dockerfile app=Dockerfile');
    assert.equal(code, 5, story);
    cli.write(
      'overcast-cfn.yml',
      block.replaceAll('# ', '').replace('<test value>', 'file:///tmp'),
    );
    const filled = await deploy('--dockerfile app=Dockerfile');
    assert.equal(filled.code, 0, filled.story);
  });

  test('an empty build argument gets a step after a return to the sample image', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const sample = 'nginx:latest';
    await buildImage(sample, {}, { cmd: ['/bin/sh', '-c', KEEP_RUNNING] });
    t.after(() => removeImage(sample));
    const line = "sleep 8; echo 'Error: Invalid URL'; exit 1";
    const command = `CMD ${JSON.stringify(['sh', '-c', line])}`;
    const container = 'PortMappings: [{ ContainerPort: 8080 }]';
    cli.write(
      'web.yml',
      `Parameters: { Image: { Type: String, Default: '${sample}' } }
${buildTemplate('OWN', { container }).replace("'OWN'", '!Ref Image')}`,
    );
    writeDockerfile('Dockerfile', 'ARG DATABASE_URL', 'ENV DATABASE_URL=$DATABASE_URL', command);
    assert.equal((await deploy()).code, 0);
    cli.write('overcast-cfn.yml', 'images: [{ image: app, dockerfile: Dockerfile }]');
    const { code, result } = await cli.json('deploy web.yml --runtime docker --invent');
    assert.equal(code, 5, JSON.stringify(result.diagnosis));
    assert.match(
      result.setup?.block ?? '',
      /buildArgs.*DATABASE_URL.*postgres\.test.*servers: \[postgres\]/s,
    );
  });

  test('a scaled service that fails is withdrawn, in a creation and later', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    cli.write('web.yml', buildTemplate(toImage('shop'), { desiredCount: 0 }));
    writeDockerfile('Dockerfile', `CMD ["sh", "-c", "echo 'KeyError: 7'; exit 1"]`);
    for (const round of ['creation', 'forced deployment']) {
      const { texts, story } = await deploy('--dockerfile app=Dockerfile --scale Web=1');
      assert.match(texts, /^Web has a DesiredCount of 0.*--scale Web=0$/, round + story);
      assert.equal((await deploy('--dockerfile app=Dockerfile --scale Web=0')).code, 0);
    }
  });

  test('a JDBC URL for a server without a schema creates the one that the template names', async (t) => {
    const { cli, deploy } = await openProject(t);
    const container = `Environment: [{ Name: DB_URL, Value: !Sub 'jdbc:mysql://\${Host}:3306/shop' }]`;
    const resources = `  Data:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: mysql, DBInstanceClass: db.t4g.micro, AllocatedStorage: '20', MasterUsername: shop, ManageMasterUserPassword: true }`;
    const crashing = await image(t, "echo 'Error: Communications link failure'; exit 1");
    const template = buildTemplate(crashing, { container, resources });
    cli.write('web.yml', `Parameters: { Host: { Type: String } }\n${template}`);
    const { block, story } = await deploy();
    assert.match(block, /DB_URL: "jdbc:mysql:.*\/shop\?createDatabaseIfNotExist=true"/, story);
  });

  test('of a remembered option and an entry, the newer one builds the image', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    for (const name of ['option', 'entry'])
      writeDockerfile(name, `CMD ${JSON.stringify(['sh', '-c', `echo ${name}; ${KEEP_RUNNING}`])}`);
    cli.write('web.yml', buildTemplate(toImage('shop')));
    const run = async (options = '') => {
      const { code, story } = await deploy(options);
      assert.equal(code, 0, story);
      return /echo (option|entry)/.exec(JSON.stringify(await cli.containers()))?.[1];
    };
    assert.equal(await run('--dockerfile app=option'), 'option');
    cli.write('overcast-cfn.yml', 'images: [{ image: app, dockerfile: entry }]');
    assert.equal(await run(), 'entry');
    assert.equal(await run('--dockerfile app=option'), 'option');
    assert.equal(await run(), 'option');
  });

  test('a filler in a secret of the stack gets a step', async (t) => {
    const { cli, deploy } = await openProject(t);
    const name = await image(t, "echo 'ValueError: cannot parse the address'; exit 1");
    const container = 'Secrets: [{ Name: DATABASE_URL, ValueFrom: !Ref Address }]';
    const resources =
      '  Address: { Type: AWS::SecretsManager::Secret, Properties: { SecretString: REPLACE_ME } }';
    cli.write('web.yml', buildTemplate(name, { container, resources }));
    const { block, story } = await deploy();
    assert.match(block, /servers: \[postgres\].*DATABASE_URL/s, story);
  });

  test('a filler gets no step if the previous version works with it', async (t) => {
    const { cli, writeDockerfile, deploy } = await openProject(t);
    const container = 'Secrets: [{ Name: API_KEY, ValueFrom: !Ref Key }]';
    const resources =
      '  Key: { Type: AWS::SecretsManager::Secret, Properties: { SecretString: REPLACE_ME } }';
    cli.write('web.yml', buildTemplate(toImage('shop'), { container, resources }));
    writeDockerfile('Dockerfile', 'ENV OWN=1');
    assert.equal((await deploy('--dockerfile app=Dockerfile')).code, 0);
    const crash = ['sh', '-c', "echo 'RuntimeError: broken edit'; exit 1"];
    writeDockerfile('Dockerfile', `CMD ${JSON.stringify(crash)}`);
    const { code, block, story } = await deploy('--dockerfile app=Dockerfile');
    assert.deepEqual([code, block], [1, ''], story);
  });
});
