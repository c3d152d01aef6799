import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { inspectImage } from '../../src/runtime/docker/index.ts';
import { createTempDir } from '../support/command.ts';
import { createImageTemplate } from '../support/image-registry.ts';
import { spawnCliJson } from '../support/spawn-cli.ts';
import { buildImage, loadImage, pushImage, removeImage } from './images.ts';

const REPOSITORY = `${process.env['OVERCAST_TEST_REGISTRY'] ?? assert.fail('Use scripts/with-docker.sh')}/${randomUUID()}`;

function check(t: TestContext, image: string) {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'web.json'), JSON.stringify(createImageTemplate({ Image: image })));
  const argv = ['deploy', 'web.json', '--check-images', '--runtime', 'simulation'];
  const { result } = spawnCliJson(argv, folder);
  return [result.verdict, result.diagnosis[0]?.code];
}

test('reads the configuration of a pushed image, and finds a missing tag', async (t) => {
  const image = `${REPOSITORY}:1`;
  await buildImage(image, {}, { entrypoint: ['httpd'], cmd: ['-f'], env: ['PORT=80'] });
  t.after(() => removeImage(image));
  await pushImage(image);
  const { profile } = await inspectImage({ image, platform: 'linux/amd64', login: 'user' }, {});
  assert.deepEqual(
    [profile?.entrypoint, profile?.cmd, profile?.env],
    [['httpd'], ['-f'], { PORT: '80' }],
  );
  assert.deepEqual(check(t, `${REPOSITORY}:2`), ['would-hang', 'IMAGE-NOT-PULLED']);
  assert.deepEqual(check(t, `${REPOSITORY}-other:1`), ['would-hang', 'IMAGE-NOT-PULLED']);
});

for (const [architecture, expected] of [
  ['amd64', ['stable', undefined]],
  ['arm64', ['would-hang', 'WRONG-PLATFORM']],
] as const) {
  test(`an ${architecture} image in an x86-64 task is ${expected[0]}`, async (t) => {
    const image = `${REPOSITORY}:${architecture}`;
    await loadImage(image, { '/server': '' }, { cmd: ['/server'], architecture });
    t.after(() => removeImage(image));
    await pushImage(image);
    assert.deepEqual(check(t, image), expected);
  });
}
