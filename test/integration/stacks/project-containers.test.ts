import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { check, deploy } from '../../../src/features/index.ts';
import { setEnvironment } from '../../support/environment.ts';
import { createChooser } from '../../support/generated-project.ts';
import { listSeeds } from '../../support/seeds.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';
import { createRepository } from '../check/sample-repository.ts';

const VARIABLES = {
  PLAIN: { Ref: 'PLAIN' },
  HIDDEN: { Ref: 'HIDDEN' },
  PART: { 'Fn::Join': ['', [{ Ref: 'PART' }, '/v1']] },
  REFERENCE: '{{resolve:secretsmanager:REFERENCE}}',
};
const PARAMETERS = ['PLAIN', 'HIDDEN', 'PART', 'STORED'];
const SECRETS = ['REFERENCE', 'SECRET'];
const toValues = (names: string[], prefix: string) =>
  Object.fromEntries(names.map((name) => [name, `${prefix}-${name}`]));

const TEMPLATE = {
  Parameters: Object.fromEntries(
    PARAMETERS.map((name) => [
      name,
      { Type: 'String', Default: 'usual', NoEcho: name === 'HIDDEN' },
    ]),
  ),
  Resources: {
    Stored: {
      Type: 'AWS::SecretsManager::Secret',
      Properties: { SecretString: { Ref: 'STORED' } },
    },
    ...createServiceResources({
      task: { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' },
      container: {
        Environment: Object.entries(VARIABLES).map(([Name, Value]) => ({ Name, Value })),
        Secrets: [
          { Name: 'SECRET', ValueFrom: 'SECRET' },
          { Name: 'STORED', ValueFrom: { Ref: 'Stored' } },
        ],
      },
    }),
  },
};

// The tests share one fake daemon, because DOCKER_HOST is process-wide.
test('deploy in a project', { concurrency: true }, async (t) => {
  const localImages = { 'example.com/api:1': 'linux/amd64', 'nginx:latest': 'linux/amd64' };
  const daemon = await startContainerDaemon(t, { localImages });
  setEnvironment(t, { DOCKER_HOST: toDockerHost(daemon.socketPath) });
  const toRequest = (directory: string) =>
    ({
      target: join(directory, 'web.json'),
      stateDir: join(directory, 'state'),
      runtime: 'docker',
      watchMs: 0,
    }) as const;

  const laws = listSeeds(4).map((seed) =>
    t.test(
      `a variable has the value of an option, or else its test value, seed ${seed}`,
      async (own) => {
        const { one } = createChooser(seed);
        const [parameters = [], secrets = []] = [PARAMETERS, SECRETS].map((names) =>
          names.filter(() => seed === 1 || one([true, false])),
        );
        const environment = toValues([...PARAMETERS, ...SECRETS], 'test');
        const directory = createRepository(own, {
          'web.json': JSON.stringify(TEMPLATE),
          'secrets.json': JSON.stringify(toValues(secrets, 'given')),
          'overcast-cfn.yml': JSON.stringify({ containers: { api: { environment } } }),
        });
        const request = toRequest(directory);
        if (seed % 2 === 0) await deploy(request);
        await deploy({
          ...request,
          parameterOverrides: toValues(parameters, 'given'),
          secretsFile: join(directory, 'secrets.json'),
        });
        const { Env = [] } =
          [...daemon.containers.values()].findLast(
            ({ body: { Labels } }) => Labels['overcast-cfn.state-folder'] === request.stateDir,
          )?.body ?? {};
        const expected = { ...environment, ...toValues([...parameters, ...secrets], 'given') };
        for (const [name, value] of Object.entries(expected))
          assert(
            Env.some((line) => line.startsWith(`${name}=${value}`)),
            `${name}: ${Env}`,
          );
      },
    ),
  );

  const sample = t.test(
    'nginx beside other Dockerfiles passes with a warning, unlike in check',
    async (own) => {
      const container = { Image: 'nginx:latest', PortMappings: [{ ContainerPort: 80 }] };
      const directory = createRepository(own, {
        'web.json': JSON.stringify({ Resources: createServiceResources({ container }) }),
        'app/Dockerfile': 'FROM node:22\nEXPOSE 80\nCMD ["node", "one.js"]',
        'server/Dockerfile': 'FROM node:22\nEXPOSE 80\nCMD ["node", "two.js"]',
      });
      const outcomes = await Promise.all([
        deploy(toRequest(directory)),
        check({ directory, runtime: 'docker', startWatchMs: 0 }),
      ]);
      assert.deepEqual(
        outcomes.map(({ result }) => [result.verdict, result.diagnosis[0]?.code]),
        [
          ['stable', 'IMAGE-PLACEHOLDER'],
          ['undetermined', 'IMAGE-PLACEHOLDER'],
        ],
      );
    },
  );
  const imports = t.test(
    'an import that an edit adds gets its stack, unless one has a placeholder',
    async (own) => {
      for (const earlier of [[], ['outside']]) {
        const toWeb = (names: string[]) =>
          JSON.stringify({
            Resources: createServiceResources({ container: { Image: 'example.com/api:1' } }),
            Outputs: Object.fromEntries(
              names.map((name) => [name, { Value: { 'Fn::ImportValue': name } }]),
            ),
          });
        const directory = createRepository(own, {
          'web.json': toWeb(earlier),
          'jobs.json': JSON.stringify({
            Resources: { Topic: { Type: 'AWS::SNS::Topic' } },
            Outputs: { Mode: { Value: 'slow', Export: { Name: 'mode' } } },
          }),
        });
        const request = { ...toRequest(directory), invent: true, predict: false };
        await deploy(request);
        writeFileSync(request.target, toWeb([...earlier, 'mode']));
        const { result } = await deploy(request);
        assert.equal(result.stacks[0]?.outputs['mode'] === 'slow', earlier.length === 0);
      }
    },
  );
  await Promise.all([...laws, sample, imports]);
});
