// @slow
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { addGivenImages } from '../../../src/deploy/targets/given-images.ts';
import { openTargets } from '../../../src/deploy/targets/targets.ts';
import { check, deploy, type ResultDocument } from '../../../src/index.ts';
import { findReplacement } from '../../../src/input/images/index.ts';
import { createRepository } from './sample-repository.ts';

const ECR = '111122223333.dkr.ecr.eu-west-1.amazonaws.com';
const OWN = `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com`;
const TEXT = { Type: 'String' };

function toTemplate(images: { [name: string]: unknown }, Parameters = {}, more = {}): string {
  const ContainerDefinitions = Object.entries(images).map(([Name, Image]) => ({
    Name,
    Image,
    Memory: 64,
  }));
  const Service = { TaskDefinition: { Ref: 'Task' }, DesiredCount: 0 };
  const Resources = {
    Task: { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions } },
    Service: { Type: 'AWS::ECS::Service', Properties: Service },
    ...more,
  };
  return JSON.stringify({ Parameters, Resources });
}

function listChanged({ stacks }: ResultDocument): readonly string[] {
  return stacks
    .flatMap(({ resources }) => resources)
    .flatMap(({ logicalId, status }) => (status === 'UPDATE_COMPLETE' ? logicalId : []))
    .sort();
}

function listUnused({ diagnosis }: ResultDocument) {
  return diagnosis.filter(({ code }) => code === 'IMAGE-OPTION-UNUSED');
}

describe('an image that a parameter names', () => {
  const table = {
    Type: 'AWS::SQS::Queue',
    Properties: { QueueName: { 'Fn::Sub': `jobs-\${Stage}` } },
  };
  const forms = [
    [{ Ref: 'Build' }, TEXT, 'web-ci:1'],
    [{ Ref: 'Build' }, { ...TEXT, Default: 'example.com/web:1' }, 'example.com/web:2'],
    [{ Ref: 'Build' }, TEXT, `example.com/web@sha256:${'a'.repeat(64)}`],
    [{ 'Fn::Sub': `example.com/web:\${Build}` }, TEXT, 'abc123'],
    [{ 'Fn::Sub': `example.com/web:v\${Build}` }, { Type: 'Number' }, '17'],
    [
      { 'Fn::Sub': `example.com/web:\${Build}` },
      { ...TEXT, AllowedPattern: '[a-f0-9]{6}' },
      'abc123',
    ],
    [{ 'Fn::Sub': `\${Build}:latest` }, TEXT, 'web-ci'],
  ] as const;
  for (const [image, Build, value] of forms) {
    test(`belongs to the change only, as ${JSON.stringify(image)} with ${value}`, async (t) => {
      const side = { 'Fn::Sub': `example.com/side:\${Stage}` };
      const text = toTemplate({ web: image, side }, { Build, Stage: TEXT }, { Queue: table });
      const directory = createRepository(t, { 'web.json': text, 'old.txt': text });
      const options = { parameterOverrides: { Build: value, Stage: 'prod' }, predict: false };
      const [target, base] = [join(directory, 'web.json'), join(directory, 'old.txt')];
      for (const { result } of [
        await check({ ...options, directory, base: 'HEAD' }),
        await deploy({ ...options, target, base }),
      ])
        assert.deepEqual([result.verdict, listChanged(result)], ['stable', ['Service', 'Task']]);
    });
  }
});

describe('the name in --image', () => {
  async function select(images: { [name: string]: unknown }, name: string) {
    const templateBody = toTemplate(images, { Tag: TEXT, Uri: TEXT });
    const options = { target: 'web.json', templateBody, stacks: [], parameterOverrides: {} };
    const [stack] = await addGivenImages(openTargets(options, undefined).stacks, {
      images: { [name]: 'local:1' },
    });
    return stack?.givenImages ?? [];
  }

  test('selects its container, whatever was invented, and no other', async () => {
    const registries = fc.constantFrom(OWN, ECR);
    const tags = fc.constantFrom(`\${Tag}`, 'v1');
    const names = fc.constantFrom(`${ECR}/shop/api:v1`, 'shop/api:v1', 'shop/api', 'api', 'main');
    await fc.assert(
      fc.property(registries, tags, names, async (registry, tag, name) => {
        const toImage = (repository: string) => ({ 'Fn::Sub': `${registry}/${repository}:${tag}` });
        const images = {
          main: toImage('shop/api'),
          side: toImage('shop/web-api'),
          log: { Ref: 'Uri' },
        };
        const selected = await select(images, name);
        assert.deepEqual(
          selected.map(({ container }) => container),
          ['main'],
        );
        const host = registry === ECR ? ECR : '000000000000.dkr.ecr.us-east-1.amazonaws.com';
        const replacements = selected.map((one) => ({ ...one, local: 'local:1' }));
        const image = `${host}/shop/api:${tag === 'v1' ? tag : 'latest'}`;
        assert.equal(findReplacement(replacements, { name: 'main', image }), 'local:1');
        assert.equal(findReplacement(replacements, { name: 'side', image }), undefined);
      }),
      { seed: Number(process.env['SEED'] ?? 1), numRuns: 30 },
    );
  });

  test('selects nothing if it fits different images, or has another tag', async () => {
    const images = { a: 'example.com/one/api:1', b: 'example.com/two/api:1' };
    for (const name of ['api', 'one/api:2']) assert.deepEqual(await select(images, name), []);
  });

  test('selects the only image that is unknown, unless it names a database', async () => {
    const images = { web: { Ref: 'Uri' }, proxy: 'nginx:1' };
    assert.equal((await select(images, `${ECR}/web:1`))[0]?.container, 'web');
    assert.deepEqual(await select(images, 'postgres:17'), []);
  });

  test('causes one warning with the candidates if no stack has it', async (t) => {
    const directory = createRepository(t, {
      'api.json': toTemplate({ api: 'example.com/api:1' }),
      'web.json': toTemplate({ web: 'example.com/web:1' }),
    });
    const options = { images: { api: 'api:ci', wbe: 'web:ci' }, failOn: 'warning' } as const;
    const { result: checked } = await check({ ...options, directory, base: 'HEAD', onlyNew: true });
    const { result: deployed } = await deploy({
      ...options,
      target: join(directory, 'api.json'),
      ephemeral: true,
      runtime: 'simulation',
    });
    for (const result of [checked, deployed]) {
      const [unused, ...others] = listUnused(result);
      assert.deepEqual(others, []);
      assert.match(unused?.title ?? '', /--image wbe/);
      assert.match(unused?.hint ?? '', /api \(example.com\/api:1\).*--runtime docker/);
    }
    assert.equal(listUnused(checked)[0]?.introduced, true);
    const { result: ignored } = await check({
      ...options,
      directory,
      ignore: ['IMAGE-OPTION-UNUSED'],
    });
    assert.deepEqual(listUnused(ignored), []);
  });
});
