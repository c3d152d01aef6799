import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../src/base/common/index.ts';
import {
  type TranslateRequest,
  translate,
} from '../../../src/features/migrate/commands/translate.ts';
import { parseTemplate } from '../../../src/input/template/index.ts';
import { createTempDir } from '../../support/command.ts';
import { startRegistry } from '../../support/image-registry.ts';
import { createServiceError, createTableReader } from '../../support/migration.ts';

const toDigest = (digit: string) => `sha256:${digit.repeat(64)}`;
const DIGEST = toDigest('a');
const REPOSITORY = '111122223333.dkr.ecr.eu-west-1.amazonaws.com/shop/web';
const DECISIONS = {
  subnets: ['subnet-0aaaaaaaaaaaaaaa1'],
  assign_public_ip: true,
  health_check_path: '/',
  health_check_healthy_threshold: 2,
  health_check_grace_period_seconds: 60,
  min_size: 1,
  max_size: 2,
  scaling_metric: 'cpu',
  scaling_target: 60,
  idle_timeout: 120,
  background_work: 'none',
  log_retention_days: 30,
  web_acl: 'none',
  new_host: 'shop.example.com',
};

function setUp(t: TestContext, ImageIdentifier: JsonValue, configuration: JsonObject = {}) {
  const at = (name: string) => join(folder, name);
  const folder = createTempDir(t);
  const ImageConfiguration = { Port: '8000', ...configuration };
  const ImageRepository = { ImageIdentifier, ImageRepositoryType: 'ECR', ImageConfiguration };
  const Resources = {
    Images: { Type: 'AWS::ECR::Repository' },
    Web: {
      Type: 'AWS::AppRunner::Service',
      Properties: { SourceConfiguration: { ImageRepository } },
    },
  };
  writeFileSync(at('web.json'), JSON.stringify({ Resources }));
  const read = (name: string) => readFileSync(at(`out/${name}`), 'utf8');
  const run = async (decisions = {}, options: Partial<TranslateRequest> = {}) => {
    writeFileSync(at('decisions.yml'), JSON.stringify({ ...DECISIONS, ...decisions }));
    const files = { target: at('web.json'), decisions: at('decisions.yml'), out: at('out') };
    const report = await translate({ ...files, related: [], format: 'fargate', ...options });
    const body = report.verdict && parseTemplate(read('template.yml'), 'template.yml').body;
    const { Resources: { TaskDefinition } = {} } = JSON.parse(JSON.stringify(body ?? {}));
    const [container] = TaskDefinition?.Properties.ContainerDefinitions ?? [];
    return { ...report, keys: report.blockers.map(({ key }) => key), container };
  };
  return { run, read };
}

test('a tag blocks with the command that prints its digest, and a decided digest translates', async (t) => {
  const { run, read } = setUp(t, `${REPOSITORY}:v1`);
  const command =
    "aws ecr describe-images --region eu-west-1 --registry-id 111122223333 --repository-name shop/web --image-ids imageTag=v1 --query 'imageDetails[0].imageDigest' --output text";
  const blocked = await run();
  assert.deepEqual(blocked.keys, ['ImageIdentifier']);
  assert(blocked.blockers[0]?.hint.endsWith(command));
  assert(read('decisions.template.yml').includes(command));
  const resolveWith = { openReader: () => assert.fail('A decision needs no request') };
  for (const image_digest of [DIGEST, `${REPOSITORY}:v1@${DIGEST}`]) {
    const { verdict, container, summary } = await run({ image_digest }, { resolveWith });
    assert.deepEqual([verdict, container.Image], ['stable', `${REPOSITORY}@${DIGEST}`]);
    for (const text of [summary.join(), read('REPORT.md')]) assert.match(text, /may have moved/);
  }
  const other = await run({ image_digest: `${REPOSITORY}-admin@${DIGEST}` });
  assert.deepEqual(other.keys, ['image_digest']);
  await assert.rejects(run({ image_digest: 'latest' }), /Invalid value for image_digest/);
});

test('a repository of the stack becomes a parameter, unless the decision names it', async (t) => {
  const { run } = setUp(t, { 'Fn::Join': [':', [{ 'Fn::GetAtt': 'Images.RepositoryUri' }, 'v1']] });
  assert.deepEqual((await run({}, { resolveWith: {} })).keys, ['image_unresolved']);
  const { verdict, container } = await run({ image_digest: DIGEST });
  const Image = { 'Fn::Sub': `\${ImageRepository}@${DIGEST}` };
  assert.deepEqual([verdict, container.Image], ['stable', Image]);
  const image_digest = `${REPOSITORY}@${DIGEST}`;
  assert.equal((await run({ image_digest })).container.Image, image_digest);
});

test('an asset is resolved in ECR to its linux/amd64 image, once its account and Region are known', async (t) => {
  const toAsset = (account: string, region: string) =>
    `${account}.dkr.ecr.${region}.amazonaws.com/cdk-hnb659fds-container-assets-${account}-${region}`;
  const { run, read } = setUp(t, {
    'Fn::Sub': `${toAsset(`\${AWS::AccountId}`, `\${AWS::Region}`)}:0123abc`,
  });
  const manifests = ['arm64', 'amd64'].map((architecture, index) => ({
    digest: toDigest(`${index}`),
    platform: { os: 'linux', architecture },
  }));
  const regions: unknown[] = [];
  const connect = (found: () => JsonObject) => ({
    openReader: async ({ region }: { region?: string | undefined }) => {
      regions.push(region);
      return createTableReader({
        'ecr:DescribeImages': found,
        'ecr:BatchGetImage': { images: [{ imageManifest: JSON.stringify({ manifests }) }] },
      });
    },
  });
  const resolveWith = connect(() => ({ imageDetails: [{ imageDigest: DIGEST }] }));
  const unplaced = await run({}, { resolveWith });
  assert.deepEqual([unplaced.keys, regions], [['region', 'account', 'image_unresolved'], []]);
  const place = { account: '111122223333', region: 'eu-west-1' };
  const { container, summary } = await run({}, { ...place, resolveWith });
  assert.equal(container.Image, `${toAsset(place.account, place.region)}@${toDigest('1')}`);
  assert.deepEqual([...new Set(regions)], ['eu-west-1']);
  assert(summary.includes(`  image_digest: ${toDigest('1')}`));
  assert.match(read('REPORT.md'), /cdk gc/);
  const missing = connect(() => {
    throw createServiceError('ImageNotFoundException');
  });
  assert.deepEqual((await run({}, { ...place, resolveWith: missing })).keys, ['image_unresolved']);
});

test('another registry is asked only on request', async (t) => {
  const { host, requests, push } = await startRegistry(t);
  const digest = push('latest', ['linux/amd64']);
  push('both', ['linux/arm64', 'linux/amd64']);
  push('others', ['linux/arm64', 'linux/s390x']);
  const { blockers } = await setUp(t, `${host}/web`).run();
  assert.match(`${blockers[0]?.hint}`, /docker buildx imagetools inspect \S+\/web --format/);
  assert.equal(requests.length, 0);
  const resolve = (tag: string) => setUp(t, `${host}/web${tag}`).run({}, { resolveWith: {} });
  for (const tag of ['', ':both'])
    assert.equal((await resolve(tag)).container.Image, `${host}/web@${digest}`);
  assert.match(`${(await resolve(':others')).blockers[0]?.message}`, /no image for linux.amd64/);
  assert.match(`${(await resolve(':gone')).blockers[0]?.message}`, /no such tag/);
});

test('the container gets PORT, unless the service defines it', async (t) => {
  const listVariables = async (configuration: JsonObject, decisions = {}) =>
    (await setUp(t, `${REPOSITORY}@${DIGEST}`, configuration).run(decisions)).container.Environment;
  assert.deepEqual(await listVariables({}), [{ Name: 'PORT', Value: '8000' }]);
  const own = [{ Name: 'PORT', Value: '3000' }];
  assert.deepEqual(await listVariables({ RuntimeEnvironmentVariables: own }), own);
  const RuntimeEnvironmentSecrets = [{ Name: 'PORT', Value: '/shop/port' }];
  const secret = await listVariables({ RuntimeEnvironmentSecrets }, { secrets_kms_keys: [] });
  assert.equal(secret, undefined);
});
