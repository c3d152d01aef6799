import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { publishImages } from '../../../../src/runtime/backends/kubernetes/publish-images.ts';
import { setEnvironment } from '../../../support/environment.ts';
import { INFO_RESPONSES, startFakeDaemon } from '../docker/fake-daemon.ts';

const REGISTRY = '127.0.0.1:5000/team';
const REPOSITORY = `${REGISTRY}/overcast-cfn-build`;
const DIGEST = `sha256:${'d'.repeat(64)}`;
const ASSET = {
  name: 'Api',
  subject: 'web Task',
  reference: 'asset:1',
  hash: '1',
  directory: '.',
  dockerFile: 'Dockerfile',
  buildArgs: {},
};

// Docker 20.10 reported both for concurrent pushes to Distribution 2.8.2.
const BLOB_UNKNOWN = 'errors:\ndigest invalid\nmanifest blob unknown: blob unknown to registry';
const SERVER_ERROR = 'received unexpected HTTP status: 500 Internal Server Error';

const ok = (body: unknown) => ({ status: 200, body: `${JSON.stringify(body)}\n` });

/** Publishes an asset that the daemon has. Its pushes fail with `failures`, and then succeed. */
async function publish(t: TestContext, failures: readonly string[], registry = REGISTRY) {
  let pushes = 0;
  const { env } = await startFakeDaemon(t, {
    others: {
      ...INFO_RESPONSES,
      '/images/json': ok([]),
      '/images/asset:1/json': ok({ Id: 'sha256:abc', Os: 'linux', Architecture: 'amd64' }),
      '/images/sha256:abc/tag': { status: 201, body: '' },
      [`/images/${registry}/overcast-cfn-build/push`]() {
        const message = failures[pushes++];
        return ok(message ? { errorDetail: { message } } : { status: `abc: digest: ${DIGEST}` });
      },
    },
  });
  setEnvironment(t, env);
  const results = publishImages([ASSET], {
    holders: { own: 'test', needsImage: () => true },
    registry,
    signal: t.signal,
  });
  return { results, countPushes: () => pushes };
}

test('a push that collides with another one is retried', async (t) => {
  const { results, countPushes } = await publish(t, [BLOB_UNKNOWN, SERVER_ERROR]);
  assert.deepEqual((await results).get('asset:1'), {
    image: `${REPOSITORY}@${DIGEST}`,
    isCached: true,
  });
  assert.equal(countPushes(), 3);
});

for (const [what, failure, attempts, hint] of [
  [
    'a registry that keeps failing',
    `unexpected status from PUT request to http://127.0.0.1:5000/v2/a: 503 Service Unavailable`,
    3,
    /^The registry failed to store the image in several attempts\. .* of 127\.0\.0\.1:5000,/,
  ],
  [
    'an unreachable registry',
    'Get "http://127.0.0.1:5000/v2/": dial tcp 127.0.0.1:5000: connect: connection refused',
    1,
    /^Check that the Docker daemon can reach 127\.0\.0\.1:5000\. /,
  ],
  [
    'a registry that denies access',
    'unexpected status from POST request to http://127.0.0.1:5000/v2/a: 401 Unauthorized',
    1,
    /^Run "docker login 127\.0\.0\.1:5000"/,
  ],
] as const) {
  test(`a push to ${what} fails after attempt ${attempts} with a hint for that cause`, async (t) => {
    const { results, countPushes } = await publish(t, Array(9).fill(failure));
    await assert.rejects(results, {
      code: 'EngineUnavailable',
      message: `Image Api cannot be pushed to ${REPOSITORY}: ${failure}`,
      hint,
    });
    assert.equal(countPushes(), attempts);
  });
}

test('an unreachable ECR registry does not get the hint to log in', async (t) => {
  const host = '111122223333.dkr.ecr.us-east-1.amazonaws.com';
  const failure = `Get "https://${host}/v2/": dial tcp: lookup ${host}: no such host`;
  const { results } = await publish(t, [failure], `${host}/team`);
  await assert.rejects(results, { hint: /^Check that the Docker daemon can reach 111122223333\./ });
});
