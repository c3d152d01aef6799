import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { buildImage, type ImageBuild } from '../../../../src/runtime/docker/build/build-image.ts';
import { createTempDir } from '../../../support/command.ts';
import { setEnvironment } from '../../../support/environment.ts';
import { startContainerDaemon } from './container-daemon.ts';
import { createDriverHarness } from './driver-harness.ts';
import { container, createTask } from './tasks.ts';

const IN_VARIABLE = 'canary-in-a-variable';
const IN_PROFILE = 'canary-in-a-profile';

/** Records its arguments, and fails as a build whose instruction fails. */
const CLIENT = `require('fs').writeFileSync(__dirname + '/args', JSON.stringify(process.argv));
console.log('ERROR: failed to solve: process "x" did not complete successfully: exit code: 1');
process.exit(1);`;

function createHome(t: TestContext): string {
  const home = createTempDir(t);
  for (const name of ['.aws', 'app']) mkdirSync(join(home, name));
  writeFileSync(join(home, '.aws/credentials'), `[a]\naws_secret_access_key = ${IN_PROFILE}\n`);
  writeFileSync(join(home, 'app/.env'), `KEY=${IN_VARIABLE}\n`);
  writeFileSync(join(home, 'app/.npmrc'), 'token\n');
  writeFileSync(join(home, 'client.cjs'), CLIENT);
  return home;
}

async function build(t: TestContext, home: string, source: Partial<ImageBuild>) {
  const { connection } = await startContainerDaemon(t);
  const env = {
    HOME: home,
    AWS_SESSION_TOKEN: IN_VARIABLE,
    AWS_CONTAINER_CREDENTIALS_FULL_URI: 'http://credentials.invalid/',
    ALIAS: IN_VARIABLE,
    NPM_TOKEN: 'a-token-for-another-service',
    CDK_DOCKER: process.execPath,
    NODE_OPTIONS: `--require ${JSON.stringify(join(home, 'client.cjs'))}`,
  };
  const base = { reference: 'web', directory: join(home, 'app'), dockerFile: 'Dockerfile' };
  const result = await buildImage(
    connection,
    { ...base, buildArgs: {}, ...source },
    {
      tag: { inputs: 'a', series: 'b', builtAtMs: 1, holder: 'c' },
      env,
      signal: t.signal,
      onStart: () => undefined,
      onStep: () => undefined,
    },
  );
  assert.ok('failure' in result);
  return result.failure;
}

test('a build gets every input except those with AWS credentials', async (t) => {
  const home = createHome(t);
  const kept = [
    '--secret=id=npm,src=.npmrc',
    '--secret=id=token,env=NPM_TOKEN',
    '--build-context=docs=../docs',
    '--cache-from=type=registry,ref=cache',
  ];
  const leaks = [
    '--secret=id=a,env=AWS_SESSION_TOKEN',
    '--secret=id=b,"env=ALIAS"',
    '--secret=id=AWS_SESSION_TOKEN,type=env',
    `--secret=id=c,src=${join(home, '.aws/credentials')}`,
    '--secret=id=d,source=../.aws/sso/cache/token.json',
    '--secret=id=e,src=.env',
    '--build-context=home=..',
    '--cache-from=type=s3,bucket=cache',
    '--network=host',
  ];
  const failure = await build(t, home, {
    buildArgs: { MODE: 'test', KEY: IN_PROFILE, URL: `https://a:${IN_VARIABLE}@host` },
    buildOptions: [...leaks, ...kept],
  });
  const args: string[] = JSON.parse(readFileSync(join(home, 'args'), 'utf8'));
  assert.deepEqual(args.slice(4), ['--build-arg=MODE=test', ...kept, '.']);
  assert.equal(failure.cause, 'machine');
  assert.match(failure.message, /without the argument KEY and .* the secret a /);
  assert.doesNotMatch(failure.message, /canary/);
});

test('a build without such inputs fails by its own fault', async (t) => {
  assert.equal((await build(t, createHome(t), {})).cause, 'instruction');
});

test('a context that contains the credentials is not built', async (t) => {
  const home = createHome(t);
  assert.match((await build(t, home, { directory: home })).message, /could read your AWS/);
});

test('a container gets no credentials that were copied into its definition', async (t) => {
  setEnvironment(t, { HOME: createHome(t), AWS_SECRET_ACCESS_KEY: IN_VARIABLE });
  const harness = await createDriverHarness(t, { localImages: { 'app:1': 'linux/amd64' } });
  const environment = [{ name: 'KEY', value: IN_VARIABLE }];
  const task = createTask({
    containers: [container('app', { environment, command: [`--key=${IN_PROFILE}`] })],
  });
  harness.prepare(task);
  await harness.idle();
  harness.start(task, 'app');
  await harness.idle();
  const sent = harness.daemon.requests.map(({ body }) => body).join('\n');
  assert.match(sent, /KEY=not-a-real-key/);
  assert.doesNotMatch(sent, /canary/);
});
