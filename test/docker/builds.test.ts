import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import {
  buildTemplate,
  createDockerCli,
  type DockerCli,
  image,
  KEEP_RUNNING,
} from './docker-cli.ts';
import { callDaemon } from './images.ts';
import { DOCKER_CLI } from './stand-ins.ts';

const BUILDKIT = { CDK_DOCKER: DOCKER_CLI };
const LEGACY = { ...BUILDKIT, DOCKER_BUILDKIT: '0' };
const REPOSITORY = '000000000000.dkr.ecr.us-east-1.amazonaws.com/assets';
const BREAKER =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } }';

async function setUp(t: TestContext): Promise<{ cli: DockerCli; base: string }> {
  const cli = createDockerCli(t);
  mkdirSync(join(cli.folder, 'out/app'), { recursive: true });
  return { cli, base: await image(t, KEEP_RUNNING) };
}

/** Writes an assembly with one asset that the service runs, and one that nothing uses. */
function writeAssembly(cli: DockerCli, dockerfile: string, source: object = {}): void {
  const hash = randomUUID();
  const toAsset = (imageTag: string, own: object) => ({
    displayName: 'Web/Image',
    source: own,
    destinations: { only: { repositoryName: 'assets', imageTag } },
  });
  const dockerImages = {
    [hash]: toAsset(hash, { directory: 'app', ...source }),
    unused: toAsset('unused', { directory: 'missing' }),
  };
  const artifacts = {
    assets: { type: 'cdk:asset-manifest', properties: { file: 'assets.json' } },
    web: {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile: 'web.yml' },
      dependencies: ['assets'],
    },
  };
  cli.write('out/app/Dockerfile', dockerfile);
  cli.write('out/assets.json', JSON.stringify({ version: '36.0.0', dockerImages }));
  cli.write('out/manifest.json', JSON.stringify({ version: '36.0.0', artifacts }));
  cli.write('out/web.yml', buildTemplate(`${REPOSITORY}:${hash}`, { more: BREAKER }));
}

describe('image builds', { concurrency: 3 }, () => {
  test('builds an asset once with its settings, and keeps it after a failed update', async (t) => {
    const { cli, base } = await setUp(t);
    cli.write('token', 'open');
    writeAssembly(
      cli,
      `FROM ${base} AS run\nARG WORD\nRUN --mount=type=secret,id=token test "$WORD" = "$(cat /run/secrets/token)"\nFROM run\nRUN false`,
      {
        dockerBuildTarget: 'run',
        dockerBuildArgs: { WORD: 'open' },
        dockerBuildSecrets: { token: `src=${join(cli.folder, 'token')}` },
        networkMode: 'none',
      },
    );
    const template = readFileSync(join(cli.folder, 'out/web.yml'), 'utf8');
    const first = await cli.json('deploy out', BUILDKIT);
    assert.deepEqual([first.result.verdict, first.result.runtime.kind], ['stable', 'docker']);
    assert.match(first.stderr, /Built Web\/Image in/);
    assert.doesNotMatch(first.result.assumptions.join(), /replaced/);
    assert.equal((await cli.run('deploy out', { CDK_DOCKER: '/missing' })).code, 0);

    writeAssembly(cli, `FROM ${base}\nENTRYPOINT ["/missing"]`);
    const { result } = await cli.json('deploy out', BUILDKIT);
    assert.deepEqual(
      [result.verdict, result.stacks[0]?.status],
      ['failed', 'UPDATE_ROLLBACK_COMPLETE'],
    );
    // The rollback must still be able to start the earlier asset.
    for (const { Id, Names } of await cli.containers()) {
      if (Names[0]?.endsWith('-app')) await callDaemon('DELETE', `/containers/${Id}?force=1`);
    }
    cli.write('out/web.yml', template);
    const restored = await cli.run('deploy out/web.yml', { CDK_DOCKER: '/missing' });
    assert.equal(restored.code, 0, restored.stderr);
    assert.equal((await cli.run('delete web')).code, 0);
  });

  test('a failed build names its line and output, and changes nothing', async (t) => {
    const { cli, base } = await setUp(t);
    writeAssembly(cli, `FROM ${base}\n# Compile\nRUN echo "no rule" && \\\n  exit 3\n`, {
      networkMode: 'none',
    });
    for (const env of [BUILDKIT, LEGACY]) {
      const { code, result } = await cli.json('deploy out', env);
      const [finding] = result.diagnosis;
      assert.deepEqual(
        [code, finding?.code, finding?.where?.line, finding?.evidence[0]?.text],
        [1, 'IMAGE-BUILD-FAILED', 3, 'no rule'],
      );
    }
    assert.deepEqual(await cli.containers(), []);
  });

  test('a local build problem falls back to simulation, unless Docker is requested', async (t) => {
    const { cli } = await setUp(t);
    writeAssembly(cli, `FROM ${process.env['OVERCAST_TEST_REGISTRY']}/missing:1`);
    const { result } = await cli.json('deploy out --runtime docker', BUILDKIT);
    assert.deepEqual(
      [result.verdict, result.diagnosis[0]?.code, result.diagnosis[0]?.where?.line],
      ['undetermined', 'IMAGE-BUILD-UNAVAILABLE', 1],
    );
    const { stdout, stderr } = await cli.run('deploy out', { CDK_DOCKER: '/missing' });
    assert.match(stdout, /^STABLE .*containers not run because an image cannot be built/m);
    assert.match(stderr, /Cannot run \/missing: it is not installed/);
  });

  test('--build runs a directory, and warns if a new build is not deployed', async (t) => {
    const { cli, base } = await setUp(t);
    cli.write('web.yml', buildTemplate('registry.invalid/web:1'));
    const deploy = async (version: number) => {
      cli.write('out/app/Dockerfile', `FROM ${base}\nENV VERSION=${version}`);
      const { result } = await cli.json(
        'deploy web.yml --build registry.invalid/web:1=out/app',
        BUILDKIT,
      );
      assert.deepEqual([result.verdict, result.runtime.kind], ['stable', 'docker']);
      return result.diagnosis.some(({ code }) => code === 'IMAGE-NOT-DEPLOYED');
    };
    assert.deepEqual([await deploy(1), await deploy(1), await deploy(2)], [false, false, true]);
    assert.equal((await cli.run('delete web')).code, 0);
  });

  test('Ctrl-C cancels a build before anything changes', async (t) => {
    const { cli, base } = await setUp(t);
    writeAssembly(cli, `FROM ${base}\nRUN sleep 600`, { networkMode: 'none' });
    const running = cli.begin('deploy out', BUILDKIT);
    await running.waitFor(/Building Web\/Image/);
    running.child.kill('SIGINT');
    const { code, stdout } = await running.ended;
    assert.equal(code, 130);
    assert.match(stdout, /nothing was changed/);
    assert.deepEqual(await cli.containers(), []);
  });
});
