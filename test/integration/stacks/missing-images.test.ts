// @slow
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';
import { writeFiles } from '../check/sample-project.ts';

const toImage = (name: string) => `000000000000.dkr.ecr.us-east-1.amazonaws.com/${name}:1`;
const RETIRED = {
  Type: 'AWS::Lambda::Function',
  Properties: {
    Runtime: 'nodejs4.3',
    Handler: 'index.handler',
    Code: { S3Bucket: 'code', S3Key: 'a.zip' },
    Role: 'arn:aws:iam::000000000000:role/function',
  },
};

const toTemplate = (image: string, more = {}) =>
  JSON.stringify({
    Resources: {
      ...createServiceResources({
        task: { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' },
        container: { Image: toImage(image) },
      }),
      Retired: RETIRED,
      ...more,
    },
  });

/** The options of each command, and whether the last one has the fault of a first creation as an error. */
const HISTORIES = [
  ['a creation', [{}], true],
  ['a creation with --assume-existing', [{ assumeExisting: true }], false],
  ['an update with --assume-existing', [{ assumeExisting: true }, { assumeExisting: true }], false],
  ['an update of a stack that remembers it', [{ assumeExisting: true }, {}], false],
  [
    'an update with --no-assume-existing',
    [{ assumeExisting: true }, { assumeExisting: false }],
    true,
  ],
] as const;

// The tests share one fake daemon, because DOCKER_HOST is process-wide.
test('a missing image adds no other error', { concurrency: true }, async (t) => {
  const localImages = { [toImage('first')]: 'linux/amd64', [toImage('present')]: 'linux/amd64' };
  const daemon = await startContainerDaemon(t, { localImages });
  setEnvironment(t, { DOCKER_HOST: toDockerHost(daemon.socketPath) });
  const run = async (template: string, history: readonly object[]) => {
    const directory = createTempDir(t);
    const request = {
      target: join(directory, 'web.json'),
      stateDir: join(directory, 'state'),
      runtime: 'docker',
      predict: false,
    } as const;
    writeFiles(directory, { 'web.json': toTemplate('first') });
    for (const options of history.slice(0, -1)) await deploy({ ...request, ...options });
    writeFiles(directory, { 'web.json': template });
    const { result } = await deploy({ ...request, ...history.at(-1) });
    const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
    return { codes: errors.map(({ code }) => code), text: JSON.stringify(result) };
  };

  await Promise.all(
    HISTORIES.map(([name, history, fails]) =>
      t.test(name, async () => {
        const expected = fails ? ['SERVICE-REQUEST'] : [];
        assert.deepEqual((await run(toTemplate('present'), history)).codes, expected);
        const { codes, text } = await run(toTemplate('absent'), history);
        assert.deepEqual(codes.toSorted(), ['ONLY-HERE', ...expected]);
        assert.equal(/add --assume-existing|"--assume-existing"/.test(text), fails);
      }),
    ),
  );
  await t.test('a rejected template does not ask for the option that was given', async () => {
    const Topic = { Type: 'AWS::SNS::Topic', Properties: { Tags: 'none' } };
    const { text } = await run(toTemplate('absent', { Topic }), [{ assumeExisting: true }]);
    assert.doesNotMatch(text, /add --assume-existing|run it as it is/);
  });
});
