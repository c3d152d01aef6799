// @slow
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { CheckRequest } from '../../../src/deploy/requests/index.ts';
import { check } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';
import { errorResponse } from '../../unit/runtime/docker/fake-daemon.ts';
import { writeFiles } from './sample-project.ts';

const Image = '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1';
const DOCKERFILE = 'FROM node:22\nCOPY . .\nCMD ["node", "server.js"]\n';

/** Every build succeeds, and every built image crashes. */
async function createProject(
  t: TestContext,
  files: Record<string, string>,
  sidecars: object[] = [],
) {
  const daemon = await startContainerDaemon(t, {
    reply({ path, query }, { containers, exit }) {
      if (query.get('fromImage')?.startsWith('vendor/'))
        return errorResponse(500, 'dial tcp: connect: network is unreachable');
      const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
      if (containers.get(name)?.body.Image === 'sha256:built')
        setTimeout(
          () => containers.has(name) && exit(name, 1, "Error: Cannot find module 'x'"),
          10,
        );
      if (!/^\/images\/(overcast-cfn-build|sha256):/.test(decodeURIComponent(path)))
        return undefined;
      const image = { Id: 'sha256:built', Os: 'linux', Architecture: 'amd64' };
      return { status: 200, body: JSON.stringify(image) };
    },
  });
  const tools = writeFiles(createTempDir(t), { 'builder.cjs': 'process.exit();\n' });
  setEnvironment(t, {
    DOCKER_HOST: toDockerHost(daemon.socketPath),
    CDK_DOCKER: process.execPath,
    NODE_OPTIONS: `--require ${JSON.stringify(`${tools}/builder.cjs`)}`,
  });
  const Resources = createServiceResources({
    task: { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' },
    container: { Image, PortMappings: [{ ContainerPort: 8080 }] },
  });
  Resources.Task.Properties.ContainerDefinitions.push(...sidecars);
  const directory = writeFiles(createTempDir(t), {
    'ecs.json': JSON.stringify({ Resources }),
    ...files,
  });
  const run = async (options: CheckRequest = {}) => {
    const { result } = await check({ directory, runtime: 'docker', ...options });
    return { verdict: result.verdict, help: result.diagnosis.map(({ hint }) => hint).join('\n') };
  };
  return { directory, run };
}

test('a crash of the only server of a project is an error', async (t) => {
  const { run } = await createProject(t, { Dockerfile: `${DOCKERFILE}EXPOSE 8080\n` });
  assert.equal((await run()).verdict, 'would-hang');
});

test('the printed entry turns the crash of a guessed Dockerfile into an error', async (t) => {
  const { directory, run } = await createProject(t, { Dockerfile: DOCKERFILE });
  const { verdict, help } = await run();
  assert.equal(verdict, 'undetermined');
  const [entry = ''] = /^images:(\n {2}- .*)+/m.exec(help) ?? [];
  writeFiles(directory, { 'overcast-cfn.yml': entry });
  assert.equal((await run()).verdict, 'would-hang', help);
});

test('a failed pull offers each fitting Dockerfile, and the printed option runs it', async (t) => {
  const { run } = await createProject(t, {
    'one/Dockerfile': DOCKERFILE,
    'two/Dockerfile': DOCKERFILE,
  });
  const { help } = await run();
  const options = [...help.matchAll(/--dockerfile '?([^=\s]+)=([^'\n]+)/g)];
  assert.equal(options.length, 2, help);
  const [, key = '', path = ''] = options[0] ?? [];
  assert.equal((await run({ dockerfiles: { [key]: path } })).verdict, 'would-hang', help);
});

test('the failed pull of a sidecar does not offer the Dockerfile of the application', async (t) => {
  const sidecar = { Name: 'mock', Image: 'vendor/mock:1' };
  const { run } = await createProject(t, { Dockerfile: DOCKERFILE }, [sidecar]);
  const { help } = await run();
  assert.match(help, /--dockerfile vendor\/mock=<path>/);
});
