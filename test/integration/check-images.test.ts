import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { openWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { findImageProfile } from '../../src/input/images/index.ts';
import { createTempDir } from '../support/command.ts';
import { NO_NETWORK_SETTINGS, startProxy } from '../support/company-network.ts';
import { setEnvironment } from '../support/environment.ts';
import { createImageTemplate, startRegistry } from '../support/image-registry.ts';

type Options = Partial<Parameters<typeof runDeploy>[1]>;

async function check(t: TestContext, template: object, options: Options = {}) {
  const request = { target: 'web', runtime: 'simulation', checkImages: true } as const;
  const workspace = openWorkspace({ stateDir: createTempDir(t) });
  const templateBody = JSON.stringify(template);
  return (await runDeploy(workspace, { ...request, templateBody, ...options })).result;
}

test('an image that exists for the platform is stable', async (t) => {
  const { host, push } = await startRegistry(t);
  push('1', ['linux/arm64', 'linux/amd64']);
  const result = await check(t, createImageTemplate({ Image: `${host}/app:1` }));
  assert.deepEqual([result.verdict, result.diagnosis], ['stable', []]);
});

test('a missing tag decides the verdict, and selects the simulation', async (t) => {
  const { host } = await startRegistry(t);
  const result = await check(t, createImageTemplate({ Image: `${host}/app:1` }), {
    runtime: 'auto',
  });
  assert.deepEqual([result.verdict, result.runtime.kind], ['would-hang', 'simulation']);
  assert.equal(result.diagnosis[0]?.code, 'IMAGE-NOT-PULLED');
  assert.match(result.assumptions.join(), /its registry reports that it does not exist/);
});

test('a missing platform decides the verdict, and the fix is verified', async (t) => {
  const { host, push } = await startRegistry(t);
  push('1', ['linux/arm64']);
  const { verdict, diagnosis } = await check(t, createImageTemplate({ Image: `${host}/app:1` }));
  assert.deepEqual([verdict, diagnosis[0]?.code], ['would-hang', 'WRONG-PLATFORM']);
  assert.match(diagnosis[0]?.hint ?? '', /built for linux\/arm64/);
  assert.match(diagnosis[0]?.fix?.summary ?? '', /ARM64/);
});

test("the image's entry point decides whether a command in one string can run", async (t) => {
  const { host, push } = await startRegistry(t);
  push('direct', ['linux/amd64'], {});
  push('shell', ['linux/amd64'], { Entrypoint: ['/bin/sh', '-c'] });
  const run = (tag: string) =>
    check(t, createImageTemplate({ Image: `${host}/app:${tag}`, Command: ['node server.js'] }));
  assert.equal((await run('direct')).verdict, 'would-hang');
  const { verdict, diagnosis } = await run('shell');
  assert.deepEqual([verdict, diagnosis], ['stable', []]);
});

test('a registry that denies access is reported and does not decide the verdict', async (t) => {
  const { host } = await startRegistry(t, (_, response) => response.writeHead(403).end());
  const result = await check(t, createImageTemplate({ Image: `${host}/app:1` }));
  assert.deepEqual([result.verdict, result.diagnosis], ['stable', []]);
  assert.match(result.assumptions.join(), /app:1 exists \(not checked: registry .*access denied/);
});

test('nothing is sent by default, or for an image that a scenario or custom resource covers', async (t) => {
  const { host, requests } = await startRegistry(t);
  const container = { Image: `${host}/app:1` };
  const Copy = {
    Type: 'Custom::CopyImage',
    Properties: {
      ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:copy',
      ...container,
    },
  };
  const stateDir = createTempDir(t);
  const templateBody = JSON.stringify(createImageTemplate(container));
  const results = [
    (
      await runDeploy(openWorkspace({ stateDir }), {
        target: 'web',
        templateBody,
        runtime: 'simulation',
      })
    ).result,
    await check(t, createImageTemplate(container), { scenario: { images: { '*/app:1': {} } } }),
    await check(t, createImageTemplate(container, { Copy })),
  ];
  assert.deepEqual(
    results.map(({ verdict }) => verdict),
    ['stable', 'stable', 'stable'],
  );
  assert.equal(requests.length, 0);
});

test('a made-up image name is not looked up', async (t) => {
  const proxy = await startProxy(t);
  setEnvironment(t, { ...NO_NETWORK_SETTINGS, https_proxy: proxy.url });
  const ecr = `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/app:1`;
  const Repository = { Type: 'AWS::ECR::Repository', Properties: { RepositoryName: 'app' } };
  const account = '210987654321';
  const cases: readonly [image: string, options: Options, reason: RegExp][] = [
    [`registry.invalid/app:\${Tag}`, {}, /contains a placeholder/],
    [ecr, {}, /000000000000 is not a real account/],
    [ecr, { account }, /only the default Region/],
    [ecr, { account, region: 'eu-west-1' }, /until Repository is created/],
    [`\${Repository.RepositoryUri}:1`, {}, /of Task exists .*not known before deployment/],
  ];
  for (const [image, options, reason] of cases) {
    const template = createImageTemplate({ Image: { 'Fn::Sub': image } }, { Repository });
    const Parameters = { Tag: { Type: 'String' } };
    const result = await check(t, { ...template, Parameters }, { invent: true, ...options });
    assert.match(result.assumptions.join(), reason);
  }
  assert.deepEqual(proxy.requests, []);
});

test("a registry's answer applies only to the exact reference", () => {
  const profiles = { app: { source: 'registry', origin: 'the registry', exists: false } } as const;
  assert.equal(findImageProfile(profiles, 'app')?.exists, false);
  assert.equal(findImageProfile(profiles, 'example.com/app:1'), undefined);
});
