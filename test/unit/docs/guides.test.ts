// @slow
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { stringify } from 'yaml';
import { matchers, simulate } from '../../../src/testing/index.ts';
import { createTempDir } from '../../support/command.ts';
import { NO_NETWORK_SETTINGS, startProxy } from '../../support/company-network.ts';
import { setEnvironment } from '../../support/environment.ts';
import {
  assertGuideCommands,
  assertGuideText,
  GUIDE_TESTS,
  matchesShown,
} from '../../support/guides.ts';
import { createImageTemplate, startRegistry } from '../../support/image-registry.ts';
import { ROOT } from '../../support/root.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';
import { runBesideServer } from './console-samples.ts';
import { findCodeBlocks, listUserPages, readPage } from './pages.ts';

test('each guide shows tested output in one of its first three blocks', () => {
  const tests = new Map(Object.entries(GUIDE_TESTS));
  for (const page of listUserPages().filter(({ path }) => path.startsWith('docs/guides/'))) {
    const name = basename(page.path, '.md');
    const own = tests.get(name);
    const languages = findCodeBlocks(page)
      .slice(0, 3)
      .map(({ language }) => language);
    assert(languages.includes('console') || (own && languages.includes('text')), page.path);
    if (own) assert(readPage(own).text.includes(`'${name}'`), `${own} does not run ${name}`);
  }
});

test('shown output can omit lines and words, and must otherwise be exact', () => {
  assert(matchesShown('a (…)\n  …\nd\n', 'a (1)\nb\nc\nd\n'));
  for (const shown of ['a…\n', 'a\n', 'b\n', '.\nb\n', '…\nb\n…\na\n'])
    assert(!matchesShown(shown, 'a\nb\n'), shown);
});

test('the guide to checking images shows a missing tag', async (t) => {
  const [{ host }, folder] = [await startRegistry(t), createTempDir(t)];
  writeFileSync(
    join(folder, 'web.yml'),
    stringify(createImageTemplate({ Image: `${host}/web:2` })),
  );
  await assertGuideCommands(
    'check-images',
    async (args) => (await runBesideServer(args, folder)).stdout,
  );
});

test('the guide to company networks shows a proxy that needs a login', async (t) => {
  const { url } = await startProxy(t, { login: 'user:password' });
  setEnvironment(t, { ...NO_NETWORK_SETTINGS, HTTPS_PROXY: url });
  isolateAwsEnvironment(t, { AWS_ENDPOINT_URL: 'https://aws.test' });
  const folder = createTempDir(t);
  await assertGuideCommands(
    'company-network',
    async (args) => (await runBesideServer(args, folder)).stderr,
  );
});

test('the guide to serve shows the variables for a client', async (t) => {
  await assertGuideCommands('serve', async (args) => {
    const argv = ['bin/overcast-cfn.js', ...args, '--port', '0', '--state-dir', createTempDir(t)];
    const child = spawn(process.execPath, argv, { cwd: ROOT });
    const closed = once(child, 'close');
    let printed = '';
    for await (const line of createInterface(child.stdout)) {
      printed += `${line}\n`;
      if (line.includes('AWS_SECRET_ACCESS_KEY')) child.kill();
    }
    await closed;
    return `${printed.trimEnd()}\n`;
  });
});

test('the guide to unit tests shows the message of a matcher, which has no hashed logical ID', async (t) => {
  const { App, Stack } = await import('aws-cdk-lib/core');
  const { ContainerImage } = await import('aws-cdk-lib/aws-ecs');
  const { ApplicationLoadBalancedFargateService } = await import('aws-cdk-lib/aws-ecs-patterns');
  const app = new App({ outdir: createTempDir(t), builtinCloudFormationValidation: false });
  const stack = new Stack(app, 'Web');
  new ApplicationLoadBalancedFargateService(stack, 'Api', {
    taskImageOptions: { image: ContainerImage.fromRegistry('example/web:1') },
    minHealthyPercent: 100,
  });
  const scenario = { images: { '*': { memory: '1GiB' } } };
  const message = matchers.toStabilize(await simulate(stack, { scenario })).message();
  assertGuideText('unit-tests', message);
  assert.doesNotMatch(message, /[a-z][\dA-F]{8}\b/);
});
