import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { findImages, getProjectSources } from '../../../../src/input/discovery/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import { listSeeds } from '../../../support/seeds.ts';

type Texts = { readonly [path: string]: string };

const ECR = '111122223333.dkr.ecr.us-east-1.amazonaws.com';
const SERVER = 'FROM node:22\nCOPY . .\nEXPOSE 8080\nCMD ["node", "server.js"]\n';
const SHOP = { Name: 'shop', Image: `${ECR}/shop:1`, PortMappings: [{ ContainerPort: 8080 }] };

function find(
  containers: readonly object[],
  texts: Texts,
  stack = {},
  file = 'ecs.json',
  given = {},
) {
  const files = {
    directory: '.',
    unread: new Map(),
    paths: Object.keys(texts).sort(),
    read: (path: string) => texts[path],
  };
  const Properties = { ContainerDefinitions: containers };
  const body = {
    Parameters: { Uri: { Type: 'String' } },
    Resources: { Task: { Type: 'AWS::ECS::TaskDefinition', Properties } },
  };
  const template = parseTemplate(JSON.stringify(body), file);
  return findImages(
    files,
    [{ name: 'prod', template, parameters: {}, sources: getProjectSources(files), ...stack }],
    given,
  );
}

async function summarize(...input: Parameters<typeof find>): Promise<string> {
  const { images } = await find(...input);
  return images.map(({ dockerfile, match }) => `${dockerfile} ${match}`).join(', ');
}

describe('the only Dockerfile of a project', () => {
  test('is not guessed for another image of a task if an option gives it to one', async () => {
    const web = { Name: 'web', Image: 'notes:1' };
    const search = (containers, web, texts = { Dockerfile: SERVER }) =>
      summarize(containers, texts, {}, 'ecs.json', { web });
    for (const path of ['Dockerfile', './Dockerfile', '.'])
      assert.equal(await search([web, SHOP], path), '', path);
    assert.equal(await search([web, SHOP], '../other/Dockerfile'), 'Dockerfile stated');
    assert.match(await search([{ ...web, Image: SHOP.Image }, SHOP], '.'), /^Dockerfile stated/);
    const script = `docker build -t ${SHOP.Image} .\n`;
    const stated = await search([web, SHOP], '.', { Dockerfile: SERVER, 'build.sh': script });
    assert.equal(stated, 'Dockerfile stated');
  });

  test('is certain if it packages a server for the port of the only private image', async () => {
    const side = { Name: 'db', Image: 'postgres:16' };
    const worker = { Name: 'worker', Image: SHOP.Image };
    const command = 'FROM python:3\nADD . .\nCMD /usr/local/bin/uvicorn app:app --port 8080\n';
    for (const containers of [[SHOP], [SHOP, side, worker], [{ ...SHOP, Image: { Ref: 'Uri' } }]]) {
      for (const path of ['Dockerfile', 'backend/Dockerfile', 'shop/Dockerfile']) {
        for (const text of [SERVER, SERVER.replaceAll('\n', '\r\n'), command]) {
          const found = await summarize(containers, { [path]: text, 'Dockerfile.dev': SERVER });
          assert.deepEqual([...new Set(found.split(', '))], [`${path} stated`], text);
        }
      }
    }
  });

  const doubts: { readonly [reason: string]: readonly [Texts, (readonly object[])?] } = {
    'is a tool': [{ Dockerfile: 'FROM node:22\nCOPY . .\nCMD npx cdk deploy\n' }],
    'has no source': [{ Dockerfile: SERVER.replace('COPY . .\n', '') }],
    'starts a development server': [{ Dockerfile: `${SERVER}CMD npm run dev\n` }],
    'has another port': [{ Dockerfile: SERVER.replace('8080', '18080') }],
    'names the port only in a comment': [{ Dockerfile: SERVER.replace('EXPOSE', '# EXPOSE') }],
    'has another purpose': [{ 'docs/Dockerfile': SERVER }],
    'is pushed to another repository': [
      { Dockerfile: SERVER, 'push.sh': 'docker build -t $REGISTRY/admin .' },
    ],
    'cannot be compared with a port': [{ Dockerfile: SERVER }, [{ ...SHOP, PortMappings: [] }]],
    'can build only one of two tags': [
      { Dockerfile: SERVER },
      [SHOP, { Name: 'jobs', Image: `${ECR}/shop:jobs` }],
    ],
    'is not the only one': [{ 'shop/Dockerfile': SERVER, 'admin/Dockerfile': SERVER }],
  };
  for (const [reason, [texts, containers = [SHOP]]] of Object.entries(doubts)) {
    test(`remains a guess if it ${reason}`, async () => {
      assert.match(await summarize(containers, texts), /^(\S+ guessed(, )?)+$/);
    });
  }
});

describe('among several Dockerfiles', () => {
  const web = [{ Name: 'web', Image: `${ECR}/orders:1` }];
  const texts = { Dockerfile: SERVER, 'one/Dockerfile': SERVER, 'two/Dockerfile': SERVER };

  test('the only one nearest to the template or the CDK app is guessed', async () => {
    assert.equal(await summarize(web, texts, {}, 'two/aws/ecs.json'), 'two/Dockerfile guessed');
    const app = { appDirectory: 'one/cdk' };
    assert.equal(await summarize(web, texts, app, '/out/ecs.json'), 'one/Dockerfile guessed');
  });

  test('a near one with the name of the image precedes a distant one that is built', async () => {
    const more = { ...texts, 'orders/Dockerfile': SERVER, 'push.sh': 'docker build -t $URI .' };
    assert.equal(await summarize(web, more, {}, 'orders/ecs.json'), 'orders/Dockerfile guessed');
  });

  test('none is used if two are near, or if the near one is among the infrastructure', async () => {
    assert.equal(
      await summarize(web, { ...texts, 'two/b/Dockerfile': SERVER }, {}, 'two/ecs.json'),
      '',
    );
    assert.equal(
      await summarize(web, { ...texts, 'infra/Dockerfile': SERVER }, {}, 'infra/ecs.json'),
      '',
    );
  });
});

describe('an invented stack name', () => {
  const texts = {
    'api/Dockerfile': SERVER,
    'web/Dockerfile': SERVER,
    'setup/Dockerfile': SERVER,
    'compose.yml': 'services: { app: { build: setup } }',
    'push.sh': 'docker build -t $REGISTRY/web web',
  };

  test('never changes a match', async () => {
    const own = { Ref: 'AWS::StackName' };
    const names = ['main', own, { 'Fn::Sub': `\${AWS::StackName}-container` }];
    const images = [
      `${ECR}/orders:1`,
      { Ref: 'Uri' },
      { 'Fn::Sub': `${ECR}/\${AWS::StackName}:1` },
      { 'Fn::ImportValue': { 'Fn::Sub': `\${AWS::StackName}-image` } },
    ];
    const failed: number[] = [];
    for (const seed of listSeeds(names.length * images.length)) {
      const container = { Name: names[seed % names.length], Image: images[seed % images.length] };
      const found = await Promise.all(
        ['app-ecs', 'api', 'web', 'x'].map((name) =>
          summarize([container], texts, { name, isNameInvented: true }),
        ),
      );
      if (new Set(found).size > 1) failed.push(seed);
    }
    assert.deepEqual(failed, []);
  });

  test('gives way to the path of the template, and still selects the container', async () => {
    const container = { Name: { Ref: 'AWS::StackName' }, Image: { Ref: 'Uri' } };
    const { 'push.sh': _script, ...rest } = texts;
    for (const file of ['aws/api.json', 'stacks/api/template.json']) {
      const { images } = await find([container], rest, { name: 'x', isNameInvented: true }, file);
      assert.deepEqual(
        images.map(({ image, dockerfile }) => [image, dockerfile]),
        [['x', 'api/Dockerfile']],
      );
    }
  });
});
