import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { Client } from '@modelcontextprotocol/client';
import { InMemoryTransport, McpServer } from '@modelcontextprotocol/server';
import { addTools } from '../../../src/cli/mcp/tools.ts';
import * as app from '../../../src/features/index.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { linkDirectory } from '../../support/links.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { createRepository, git } from './sample-repository.ts';

const WEB = `Parameters:
  Size: { Type: String, Default: '512' }
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Orders:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      KeySchema: [{ AttributeName: sku, KeyType: HASH }]
      AttributeDefinitions: [{ AttributeName: sku, AttributeType: S }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: !Ref Size
      ContainerDefinitions: [{ Name: web, Image: 'registry.example.com/web:1' }]
  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0123456789abcdef0] } }
`;
const OVERSIZED = WEB.replace('!Ref Size', "'8192'");
const REKEYED = WEB.replaceAll('sku', 'code');
const PULL_REQUEST = { base: 'HEAD', onlyNew: true, failOn: 'warning' };
const FLAGS = '--base HEAD --fail-on warning --only-new';

const configure = (size: number) => ({
  'overcast-cfn.yml': `stacks: { web: { template: web.yml } }
environments:
  prod: { stacks: { web: { parameters: { Size: 1024 } } } }
  staging: { stacks: { web: { parameters: { Size: ${size} } } } }`,
});

/** An app that creates a file when it runs, and writes an assembly without the CDK. */
const createApp = (folder: string, marker: string) => ({
  [`${folder}/cdk.json`]: '{"app":"node app.js"}',
  [`${folder}/app.js`]: `const fs = require('node:fs');
    const out = process.env.CDK_OUTDIR;
    fs.writeFileSync(${JSON.stringify(marker)}, '');
    fs.writeFileSync(out + '/t.json', ${JSON.stringify(WEB.replace('AWS::ECS::Service', '"$&"'))});
    const App = { type: 'aws:cloudformation:stack', properties: { templateFile: 't.json' } };
    fs.writeFileSync(out + '/manifest.json', JSON.stringify({ version: '36.0.0', artifacts: { App } }));`,
});

async function connect(t: TestContext, root: string, synthesize = true) {
  const identity = { name: 'test', version: '1.0.0' };
  const [server, client] = [new McpServer(identity), new Client(identity)];
  const loadApp = () => Promise.resolve(app);
  addTools(server, { root, synthesize, cache: app.createCheckCache(), loadApp, log: t.mock.fn() });
  const [near, far] = InMemoryTransport.createLinkedPair();
  t.after(() => client.close());
  await Promise.all([server.connect(far), client.connect(near)]);
  return async (input: { [name: string]: unknown }, name = 'check') => {
    const { content, isError = false } = await client.callTool({ name, arguments: input });
    const [block] = content;
    assert.equal(block?.type, 'text');
    return { text: block.text, isError };
  };
}

describe('the first line of the MCP tool check agrees with the exit code of the CLI', () => {
  const sound = { 'web.yml': WEB };
  const faulty = { ...sound, 'batch.yml': OVERSIZED };
  const staged = { ...sound, ...configure(512) };
  for (const [title, base, change, expected] of [
    [
      'a sound edit',
      sound,
      { 'web.yml': WEB.replace('web:1', 'web:2') },
      /^STABLE .*check passes\n/,
    ],
    [
      'an old error',
      faulty,
      { 'batch.yml': OVERSIZED.replace('web:1', 'web:2') },
      /^NOT CHECKED \(verdict FAILED\) .*check passes\n/,
    ],
    [
      'a new error beside an old one',
      faulty,
      { 'web.yml': OVERSIZED },
      /^FAILED .*does not pass\n/,
    ],
    ['a faulty new stack', sound, { 'jobs.yml': OVERSIZED }, /^FAILED .*does not pass\n/],
    ['data loss', sound, { 'web.yml': REKEYED }, /^BLOCKED .*DATA-LOSS.*does not pass\n/],
    [
      'another environment',
      staged,
      configure(8192),
      /^FAILED +staging: 1 new error.*does not pass\n/,
    ],
  ] as const) {
    test(`for ${title}`, async (t) => {
      const project = createRepository(t, base, change);
      const { text } = await (await connect(t, project))(PULL_REQUEST);
      assert.match(text, expected);
      const { code } = overcast(['check', ...FLAGS.split(' ')], project);
      assert.equal(text.includes('The check passes'), code === 0);
    });
  }
});

describe('the MCP tools', () => {
  test('point out a new warning that does not fail the check', async (t) => {
    const call = await connect(t, createRepository(t, { 'web.yml': WEB }, { 'web.yml': REKEYED }));
    assert.match(
      (await call({ base: 'HEAD', onlyNew: true, failOn: 'error' })).text,
      /passes, but review 1 new warning\n/,
    );
  });

  test('count a warning that belongs to no stack, and repeat the options in a command', async (t) => {
    const script = 'aws cloudformation deploy --stack-name jobs --template-file jobs.yml';
    const call = await connect(t, createRepository(t, { 'web.yml': WEB, 'deploy.sh': script }, {}));
    const { text } = await call({ failOn: 'warning', onlyNew: true, allEnvironments: false });
    assert.match(text, /^BLOCKED .*1 warning.*does not pass\n/);
    assert.match(text, /check --fail-on warning --only-new --runtime docker/);
  });

  test('simulate only the stacks that a change affects', async (t) => {
    const files = { 'web.yml': WEB, 'jobs.yml': WEB.replace('web:1', 'jobs:1') };
    const change = { 'web.yml': WEB.replace('web:1', 'web:2') };
    const call = await connect(t, createRepository(t, files, change));
    assert.match((await call(PULL_REQUEST)).text, /^STABLE .*1 stack is not affected.*passes\n/);
    const unchanged = await connect(t, createRepository(t, files, {}));
    assert.match((await unchanged(PULL_REQUEST)).text, /^NOTHING SIMULATED .*The check passes\n/);
  });

  test('check one environment or all', async (t) => {
    const call = await connect(t, createRepository(t, { 'web.yml': WEB, ...configure(8192) }, {}));
    assert.match((await call({ environment: 'prod' })).text, /^STABLE /);
    assert.match(
      (await call({ allEnvironments: true })).text,
      /^FAILED +staging: 1 error\. prod is stable/,
    );
  });

  test('reject what the CLI rejects, with its message', async (t) => {
    const project = createRepository(t, { 'web.yml': WEB, ...configure(512) }, {});
    const call = await connect(t, project);
    for (const [tool, input, line] of [
      ['check', { region: 'us-east' }, 'check --region us-east'],
      ['check', { account: '1234' }, 'check --account 1234'],
      ['check', { parameters: { 'a-b': 1 } }, 'check --parameter-overrides a-b=1'],
      ['check', { context: { '=': 1 } }, 'check -c ==1'],
      ['check', { base: 'absent' }, 'check --base absent'],
      ['check', { environment: 'moon' }, 'check --environment moon'],
      [
        'check',
        { environment: 'prod', allEnvironments: true },
        'check --environment prod --all-environments',
      ],
      [
        'explain_evidence',
        { text: '', parameters: { 'a-b': 1 } },
        'explain --parameter-overrides a-b=1',
      ],
      ['explain_finding', { code: 'DATA-LOS' }, 'explain --code DATA-LOS'],
    ] as const) {
      const { stderr } = overcast(line.split(' '), project);
      assert.deepEqual(await call(input, tool), { text: stderr, isError: true });
    }
  });
});

describe('the base of the MCP tool check', () => {
  test('reads no template outside the directory', async (t) => {
    const child = `${WEB}  Child: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: ../other/web.yml } }`;
    const project = createRepository(
      t,
      { 'other/web.yml': WEB.replace('Orders', 'Sesame'), 'infra/web.yml': child },
      { 'infra/web.yml': WEB },
    );
    const call = await connect(t, join(project, 'infra'));
    const { text } = await call({ ...PULL_REQUEST, verbose: true });
    assert.doesNotMatch(text, /Sesame/);
    assert.match(text, /is outside the/);
    const whole = await connect(t, project);
    assert.match((await whole({ ...PULL_REQUEST, directory: 'infra' })).text, /Sesame/);
  });

  test('copies no package that links out of the directory', async (t) => {
    const child = `${WEB}  Child: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: node_modules/parts/web.yml } }`;
    const project = createRepository(t, { 'web.yml': child }, { 'web.yml': WEB });
    const outside = writeProjectFolder(t, { 'web.yml': WEB.replace('Orders', 'Sesame') });
    mkdirSync(join(project, 'node_modules'));
    linkDirectory(outside, join(project, 'node_modules/parts'));
    assert.doesNotMatch((await (await connect(t, project))(PULL_REQUEST)).text, /Sesame/);
    assert.match(overcast(['check', '--base', 'HEAD'], project).stdout, /Sesame/);
  });

  test('runs no app outside the directory', async (t) => {
    const [outer, inner] = [join(createTempDir(t), 'ran'), join(createTempDir(t), 'ran')];
    const project = createRepository(
      t,
      { ...createApp('other', outer), 'infra/overcast-cfn.yml': 'apps: { ../other: {} }' },
      { ...createApp('infra', inner), 'infra/overcast-cfn.yml': null },
    );
    await (await connect(t, join(project, 'infra')))(PULL_REQUEST);
    assert.deepEqual([existsSync(outer), existsSync(inner)], [false, true]);
  });

  test('runs its app only if the server may run apps', async (t) => {
    const marker = join(createTempDir(t), 'ran');
    const change = createApp('infra', join(createTempDir(t), 'ran'));
    const root = join(createRepository(t, createApp('infra', marker), change), 'infra');
    const { text } = await (await connect(t, root, false))(PULL_REQUEST);
    assert.match(text, /^UNDETERMINED /);
    assert.doesNotMatch(text, /check passes/);
    assert.equal(existsSync(marker), false);
    assert.match(
      (await (await connect(t, root))(PULL_REQUEST)).text,
      /^NOTHING SIMULATED .*The check passes\n/,
    );
    assert.equal(existsSync(marker), true);
  });

  test('is complete if a submodule outside the directory is not checked out', async (t) => {
    const project = createRepository(t, { 'infra/web.yml': WEB }, { 'infra/web.yml': REKEYED });
    mkdirSync(join(project, 'theme'));
    git(project, 'update-index', '--add', '--cacheinfo', `160000,${'1'.repeat(40)},theme`);
    git(project, 'commit', '-m', 'Add a submodule');
    const { text } = await (await connect(t, join(project, 'infra')))(PULL_REQUEST);
    assert.match(text, /DATA-LOSS/);
    assert.doesNotMatch(text, /base incomplete/);
  });
});
