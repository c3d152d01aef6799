import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addGivenImages } from '../../../src/deploy/targets/given-images.ts';
import { openTargets } from '../../../src/deploy/targets/targets.ts';
import { findImages, getProjectSources } from '../../../src/input/discovery/index.ts';
import { findProfileKey, selectsContainer } from '../../../src/input/images/index.ts';
import { parseTemplate } from '../../../src/input/template/index.ts';
import { listSeeds } from '../../support/seeds.ts';

const ECR = '111122223333.dkr.ecr.us-east-1.amazonaws.com';
const ONE = { Name: 'web', Image: `${ECR}/web:1` };
const OTHERS = [
  { Name: 'db', Image: 'postgres:16' },
  { Name: 'jobs', Image: `${ECR}/jobs:1` },
];
const ALL = [ONE, ...OTHERS];
const INCLUDE = { 'Fn::Transform': { Name: 'AWS::Include', Parameters: { Location: 'a.yml' } } };
const SPELLINGS: readonly ((key: string) => string)[] = [
  (key) => key,
  (key) => key.replace(/^./, (first) => first.toLowerCase()),
  (key) => key.toLowerCase(),
  (key) => key.toUpperCase(),
];

function toTask(ContainerDefinitions: unknown) {
  return { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions } };
}

/** Each form deploys the containers of `ALL`, and some also another container named `web`. */
const FORMS: readonly { Resources: object; twin?: true }[] = [
  { Resources: { Task: toTask(ALL) } },
  { Resources: { Task: toTask({ 'Fn::If': ['On', ALL, [ONE]] }) } },
  {
    Resources: {
      Task: toTask(ALL.map((one) => ({ 'Fn::If': ['On', one, { Ref: 'AWS::NoValue' }] }))),
    },
  },
  { Resources: { Task: toTask(INCLUDE) } },
  { Resources: { Task: toTask([ONE, INCLUDE]) } },
  { Resources: { Task: { Type: 'AWS::ECS::TaskDefinition', Properties: INCLUDE } } },
  {
    Resources: {
      Task: toTask(
        ALL.map(({ Name, Image }) => ({
          Name: { Ref: Name },
          Image: { 'Fn::If': ['On', Image, 'x'] },
        })),
      ),
    },
  },
  {
    Resources: {
      Task: toTask([{ Name: 'web', Image: { Ref: 'web' } }]),
      'Fn::ForEach::Tasks': [
        'Id',
        ['A'],
        { [`Task\${Id}`]: toTask([...OTHERS, { Name: 'web', Image: 'httpd' }]) },
      ],
    },
    twin: true,
  },
];

function toText(Resources: object, spell: (key: string) => string = String): string {
  const Parameters = Object.fromEntries(ALL.map(({ Name }) => [Name, { Type: 'String' }]));
  const Conditions = { On: { 'Fn::Equals': [{ Ref: 'db' }, 'db'] } };
  return JSON.stringify({ Parameters, Conditions, Resources }).replace(
    /"(ContainerDefinitions|Image|Name(?!":"AWS))"/g,
    (_, key) => `"${spell(key)}"`,
  );
}

async function giveImage(templateBody: string, name: string) {
  const options = { target: 'web.json', templateBody, stacks: [], parameterOverrides: {} };
  const { stacks } = openTargets(options, undefined);
  const [stack] = await addGivenImages(stacks, { images: { [name]: 'local:1' } });
  return stack?.givenImages ?? [];
}

function discover(text: string) {
  const files = {
    directory: '.',
    unread: new Map(),
    paths: ['web/Dockerfile'],
    read: () => 'FROM node:22',
  };
  return findImages(files, [
    {
      name: 'web',
      template: parseTemplate(text, 'web.json'),
      parameters: {},
      sources: getProjectSources(files),
    },
  ]);
}

test('the case of the keys of a task definition changes nothing that is found', async () => {
  for (const { Resources } of FORMS) {
    const [expected, ...others] = await Promise.all(
      SPELLINGS.map((spell) => toText(Resources, spell)).map(async (text) => [
        await giveImage(text, 'web'),
        await discover(text),
      ]),
    );
    for (const found of others) assert.deepEqual(found, expected);
  }
});

test('neither --image nor a discovered Dockerfile replaces different images', async () => {
  const failed: string[] = [];
  for (const seed of listSeeds(FORMS.length * SPELLINGS.length)) {
    const { Resources = {}, twin } = FORMS[seed % FORMS.length] ?? {};
    const text = toText(Resources, SPELLINGS[Math.floor(seed / FORMS.length) % SPELLINGS.length]);
    const deployed = [...ALL, ...(twin ? [{ Name: 'web', Image: 'httpd' }] : [])];
    for (const name of ['web', ONE.Image, 'example.com/other:1']) {
      const given = await giveImage(text, name);
      const replaced = deployed.filter(({ Name, Image }) =>
        given.some((one) => selectsContainer(one, { name: Name, image: Image })),
      );
      if (replaced.length > 1) failed.push(`SEED=${seed}: --image ${name}`);
    }
    const keys = (await discover(text)).images.map(({ image }) => image);
    const built = deployed.filter(
      ({ Name, Image }) => findProfileKey(keys, Name) ?? findProfileKey(keys, Image),
    );
    if (built.length > 1) failed.push(`SEED=${seed}: images ${keys}`);
  }
  assert.deepEqual(failed, []);
});

test('a container in a branch of an unknown condition can be named', async () => {
  for (const { Resources } of FORMS.slice(0, 3)) {
    const given = await giveImage(toText(Resources), 'web');
    assert.deepEqual([...new Set(given.map(({ image }) => image))], [ONE.Image]);
  }
});
