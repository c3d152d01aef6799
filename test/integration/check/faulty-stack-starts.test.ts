// @slow
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { CheckRequest } from '../../../src/deploy/requests/index.ts';
import { check } from '../../../src/features/index.ts';
import { renderCheck } from '../../../src/output/render/check/format.ts';
import { createTempDir } from '../../support/command.ts';
import { withEnvironment } from '../../support/environment.ts';
import { listSeeds, sampleCases } from '../../support/seeds.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';
import { writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

type Files = Record<string, string>;

/** The ID of an image is the text of its `app.txt`, which also says how its build ends. */
const BUILDER = `const { readFileSync, writeFileSync } = require('fs');
const { tag } = require('util').parseArgs({ strict: false }).values;
if (!tag) return;
const app = readFileSync('app.txt', 'utf8');
const errors = {
  unbuildable: 'process "/bin/sh -c make" did not complete successfully: exit code: 2',
  incomplete: 'failed to compute cache key: "/dist": not found',
};
writeFileSync(require('path').join(__dirname, 'built'), app + ' ', { flag: 'a' });
if (errors[app]) console.error('ERROR: failed to solve: ' + errors[app]);
else writeFileSync(require('path').join(__dirname, tag.split(':').pop()), app);
process.exit(errors[app] ? 1 : 0);
`;
const GATE = { base: 'HEAD', onlyNew: true } as const;
const NAMES = ['api', 'jobs'];
const toImage = (name: string) => `000000000000.dkr.ecr.us-east-1.amazonaws.com/${name}:latest`;
const createQueue = (Properties: object) => ({ Type: 'AWS::SQS::Queue', Properties });

/** Each stops a stack at another stage. */
const FAULTS: Record<string, object> = {
  'a missing property': { Type: 'AWS::S3::BucketPolicy', Properties: { Bucket: 'site' } },
  'an unresolved reference': createQueue({ QueueName: { Ref: 'Nothing' } }),
  'a refused request': {
    Type: 'AWS::CloudFront::Distribution',
    Properties: {
      DistributionConfig: {
        Enabled: true,
        Aliases: ['app.example.com'],
        Origins: [
          {
            Id: 'site',
            DomainName: 'example.com',
            CustomOriginConfig: { OriginProtocolPolicy: 'https-only' },
          },
        ],
        DefaultCacheBehavior: {
          TargetOriginId: 'site',
          ViewerProtocolPolicy: 'allow-all',
          ForwardedValues: { QueryString: false },
        },
      },
    },
  },
  'an unknown type': { Type: 'AWS::SQS::Quue' },
  'an unknown attribute': createQueue({ QueueName: { 'Fn::GetAtt': ['Cluster', 'Nothing'] } }),
  'a withdrawn version': createDatabase({ EngineVersion: '11.4' }),
};

function createDatabase(properties: object) {
  return {
    Type: 'AWS::RDS::DBInstance',
    DeletionPolicy: 'Delete',
    Properties: {
      Engine: 'postgres',
      DBInstanceClass: 'db.t3.micro',
      AllocatedStorage: '20',
      MasterUsername: 'app',
      ManageMasterUserPassword: true,
      ...properties,
    },
  };
}

function createStack(others: object = {}, api: object = {}, service: object = {}): Files {
  const task = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' };
  const services = NAMES.map((Name) => {
    const own = { Name, Image: toImage(Name), HealthCheck: { Command: ['CMD', 'true'] } };
    const { Task, Service, Cluster } = createServiceResources({
      task,
      container: { ...own, ...(Name === 'api' && api) },
      service: { TaskDefinition: { Ref: `${Name}Task` }, ...service },
    });
    return { Cluster, [`${Name}Task`]: Task, [Name]: Service };
  });
  return {
    'web.json': JSON.stringify({ Resources: Object.assign({}, ...services, others) }, null, 1),
  };
}

const IMAGES = NAMES.map((name) => ({ image: toImage(name), dockerfile: `${name}/Dockerfile` }));
const PROJECT: Files = Object.assign(
  { ...createStack(), 'overcast-cfn.yml': JSON.stringify({ images: IMAGES }) },
  ...NAMES.map((name) => ({
    [`${name}/Dockerfile`]: 'FROM node:22\nCOPY app.txt .\nCMD ["node", "app.txt"]\n',
    [`${name}/app.txt`]: name,
  })),
);

async function checkProject(t: TestContext, base: Files, change: Files, options: CheckRequest) {
  const tools = writeFiles(createTempDir(t), { 'builder.cjs': BUILDER });
  const started = new Set<string>();
  const daemon = await startContainerDaemon(t, {
    reply({ path }, { containers, exit, setHealth }) {
      const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
      const { Image = '', Env = [] } = containers.get(name)?.body ?? {};
      const app = /^sha256:(.*)/.exec(Image)?.[1];
      const crashes = app === 'crash' || Env.some((one) => /^QUEUE=(?!real)/.test(one));
      const act = () => (crashes ? exit(name, 1, 'Error: no') : setHealth(name, 'healthy', 'ok'));
      if (app) started.add(app);
      if (app) setTimeout(() => containers.has(name) && act(), 10);
      const [, kind, id = ''] =
        /^\/images\/(overcast-cfn-build|sha256):(.+)\/json$/.exec(decodeURIComponent(path)) ?? [];
      if (kind === undefined || (kind !== 'sha256' && !existsSync(join(tools, id))))
        return undefined;
      const Id = `sha256:${kind === 'sha256' ? id : readFileSync(join(tools, id), 'utf8')}`;
      return { status: 200, body: JSON.stringify({ Id, Os: 'linux', Architecture: 'amd64' }) };
    },
  });
  const directory = createRepository(t, { ...PROJECT, ...base }, change);
  const variables = {
    DOCKER_HOST: toDockerHost(daemon.socketPath),
    CDK_DOCKER: process.execPath,
    NODE_OPTIONS: `--require ${JSON.stringify(join(tools, 'builder.cjs'))}`,
  };
  const { result } = await withEnvironment(variables, () =>
    check({ directory, runtime: 'docker', startWatchMs: 0, ...options }),
  );
  const text = renderCheck(result, { color: 0, verbose: false, width: undefined });
  const errors = result.diagnosis
    .filter(({ severity, introduced }) => severity === 'error' && introduced !== false)
    .map(({ code }) => code);
  const built = existsSync(join(tools, 'built')) ? readFileSync(join(tools, 'built'), 'utf8') : '';
  return { result, text, errors, built, started: [...started].sort() };
}

/** Each fault comes with a sound change and with a crash. */
function listCases(isDefault: (seed: number) => boolean) {
  const faults = Object.entries(FAULTS);
  return sampleCases(listSeeds(faults.length * 2), isDefault).map((seed) => {
    const [name = '', Fault] = faults[seed % faults.length] ?? [];
    return {
      seed,
      name,
      faulty: createStack({ Fault }),
      app: seed > faults.length ? 'sound' : 'crash',
    };
  });
}

for (const { seed, name, faulty, app } of listCases((seed) => [4, 7].includes(seed))) {
  test(`SEED=${seed}: ${name} in both versions changes neither the starts nor their judgment`, async (t) => {
    const { result, text, errors, started } = await checkProject(
      t,
      faulty,
      { 'api/app.txt': app },
      GATE,
    );
    const crashes = app === 'crash';
    assert.deepEqual(started, crashes ? ['api', 'crash'] : ['sound'], text);
    assert.deepEqual(errors, crashes ? ['CONTAINER-EXITED'] : [], text);
    assert.equal(result.verdict === 'stable' || result.failsLikeBase === true, !crashes, text);
  });
}

for (const { seed, name, faulty, app } of listCases((seed) => [2, 12].includes(seed))) {
  test(`SEED=${seed}: without a base, each service starts although ${name} stops its stack`, async (t) => {
    const files = { ...faulty, 'api/app.txt': app };
    const simulated = await checkProject(t, files, {}, { runtime: 'simulation' });
    const { result, text, errors, started } = await checkProject(t, files, {}, {});
    assert.deepEqual(started, [app, 'jobs'].sort(), text);
    assert.deepEqual(
      errors,
      [...simulated.errors, ...(app === 'crash' ? ['CONTAINER-EXITED'] : [])],
      text,
    );
    const [stack, expected] = [result, simulated.result].map(({ stacks }) => stacks[0]);
    assert.deepEqual([stack?.verdict, stack?.status], [expected?.verdict, expected?.status], text);
  });
}

test('a failed build does not keep the other services from starting', async (t) => {
  const files = { 'jobs/app.txt': 'unbuildable', 'api/app.txt': 'crash' };
  const { text, errors, built } = await checkProject(t, files, {}, {});
  assert.deepEqual(errors, ['IMAGE-BUILD-FAILED', 'CONTAINER-EXITED'], text);
  assert.equal(built.match(/unbuildable/g)?.length, 1);
});

test('a service whose own definition is rejected is not built, and the result says what to do', async (t) => {
  const broken = createStack({}, { Command: [{ Ref: 'Nothing' }] });
  const instruction = /correct apiTask first, which cannot be created: .*Nothing/;
  const change = await checkProject(t, broken, { 'api/app.txt': 'sound' }, GATE);
  assert.equal(change.built, '');
  assert.match(change.text, instruction);
  const alone = await checkProject(t, broken, {}, {});
  assert.deepEqual(alone.started, ['jobs'], alone.text);
  assert.match(JSON.stringify(alone.result.diagnosis), instruction);
});

test('the simulation suggests Docker only if that can start the application', async (t) => {
  const options = { ...GATE, runtime: 'simulation' } as const;
  const change = { 'api/app.txt': 'sound' };
  const faulty = createStack({ Fault: FAULTS['a missing property'] });
  assert.match((await checkProject(t, faulty, change, options)).text, /--runtime docker/);
  const circular = createStack({
    A: { ...createQueue({}), DependsOn: 'B' },
    B: { ...createQueue({}), DependsOn: 'A' },
  });
  for (const [base, onlyNew] of [
    [circular, false],
    [
      { 'web.json': JSON.stringify({ ...JSON.parse(faulty['web.json'] ?? ''), Conditions: 1 }) },
      true,
    ],
  ] as const) {
    const { text } = await checkProject(t, base, change, { ...options, onlyNew });
    assert.doesNotMatch(text, /--runtime docker/);
    assert.match(text, /was not started; (correct|use)/);
  }
});

test('the value of a resource that cannot be created does not make a start an error', async (t) => {
  const read = (Value: unknown) => ({ Environment: [{ Name: 'QUEUE', Value }] });
  const base = createStack({}, read('real'));
  const change = createStack({ Fault: FAULTS['an unresolved reference'] }, read({ Ref: 'Fault' }));
  for (const options of [GATE, {}]) {
    const { text, errors } = await checkProject(t, base, change, options);
    assert.deepEqual(errors, ['TEMPLATE-REFUSED'], text);
    assert.match(text, /api has stand-ins for the values of Fault/);
  }
});

test('a stack that does not deploy in Docker keeps the findings of its files', async (t) => {
  const VpcId = { Ref: 'Vpc' };
  const group = { Type: 'AWS::EC2::SecurityGroup', Properties: { GroupDescription: 'x', VpcId } };
  const Value = { 'Fn::GetAtt': ['Database', 'Endpoint.Address'] };
  const AwsvpcConfiguration = {
    Subnets: [{ Ref: 'Subnet' }],
    SecurityGroups: [{ Ref: 'Clients' }],
  };
  const files = createStack(
    {
      Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } },
      Subnet: { Type: 'AWS::EC2::Subnet', Properties: { VpcId, CidrBlock: '10.0.0.0/24' } },
      Gateway: { Type: 'AWS::EC2::InternetGateway' },
      Attachment: {
        Type: 'AWS::EC2::VPCGatewayAttachment',
        Properties: { VpcId, InternetGatewayId: { Ref: 'Gateway' } },
      },
      Table: { Type: 'AWS::EC2::RouteTable', Properties: { VpcId } },
      Association: {
        Type: 'AWS::EC2::SubnetRouteTableAssociation',
        Properties: { SubnetId: { Ref: 'Subnet' }, RouteTableId: { Ref: 'Table' } },
      },
      Route: {
        Type: 'AWS::EC2::Route',
        DependsOn: 'Attachment',
        Properties: {
          RouteTableId: { Ref: 'Table' },
          DestinationCidrBlock: '0.0.0.0/0',
          GatewayId: { Ref: 'Gateway' },
        },
      },
      Database: createDatabase({
        DBSubnetGroupName: 'outside',
        VPCSecurityGroups: [{ Ref: 'Servers' }],
      }),
      Servers: group,
      Clients: group,
    },
    { Environment: [{ Name: 'DB_HOST', Value }] },
    {
      NetworkConfiguration: {
        AwsvpcConfiguration: { ...AwsvpcConfiguration, AssignPublicIp: 'ENABLED' },
      },
    },
  );
  for (const runtime of ['simulation', 'docker'] as const) {
    const { text } = await checkProject(t, files, { 'api/app.txt': 'unbuildable' }, { runtime });
    assert.match(text, /CONNECTION-BLOCKED/);
  }
});

/** Like the CDK, it copies its image asset unless staging is disabled. */
const APP = `const fs = require('fs');
const { CDK_OUTDIR: out, CDK_CONTEXT_JSON: context } = process.env;
const hash = 'a'.repeat(64);
const isStaged = !JSON.parse(context)['aws:cdk:disable-asset-staging'];
const directory = isStaged ? 'asset.' + hash : require('path').resolve('api');
const write = (name, value) => fs.writeFileSync(out + '/' + name, JSON.stringify(value));
fs.mkdirSync(out, { recursive: true });
if (isStaged) fs.cpSync('api', out + '/' + directory, { recursive: true });
write('web.template.json', JSON.parse(JSON.stringify({ Resources: require('./resources.cjs') }).replace('HASH', hash)));
const destinations = { own: { repositoryName: 'assets', imageTag: hash } };
write('web.assets.json', { version: '36.0.0', dockerImages: { [hash]: { source: { directory }, destinations } } });
write('manifest.json', { version: '36.0.0', artifacts: {
  assets: { type: 'cdk:asset-manifest', properties: { file: 'web.assets.json' } },
  web: { type: 'aws:cloudformation:stack', properties: { templateFile: 'web.template.json' }, dependencies: ['assets'] },
} });
`;

test('a copy of an excluded folder into an asset is an error with and without Docker', async (t) => {
  const container = { Image: toImage('assets').replace('latest', 'HASH') };
  const task = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' };
  const base = {
    'cdk.json': JSON.stringify({ app: 'node app.cjs' }),
    'app.cjs': APP,
    'web.json': '{}',
    'overcast-cfn.yml': '{}',
    'resources.cjs': `module.exports = ${JSON.stringify({ Cluster: createServiceResources().Cluster })}`,
  };
  const change = {
    'resources.cjs': `module.exports = ${JSON.stringify(createServiceResources({ task, container }))}`,
    'api/.dockerignore': 'dist',
    'api/Dockerfile': 'FROM node:22\nCOPY dist dist\nCMD ["node", "dist"]\n',
    'api/app.txt': 'incomplete',
  };
  for (const runtime of ['simulation', 'docker'] as const) {
    const { text } = await checkProject(t, base, change, { ...GATE, runtime });
    assert.match(text, /error\[IMAGE-BUILD-FAILED\]: .*copies dist, which .*dockerignore excludes/);
    assert.doesNotMatch(text, /START-NOT-CHECKED/);
  }
});

test('an interrupted build is no failure', async (t) => {
  const interruptible = (interrupt: () => void, effect: string) => {
    if (effect.includes('builds')) interrupt();
  };
  const { result, text } = await checkProject(t, {}, {}, { interruptible });
  assert.deepEqual([result.verdict, result.interrupted], ['undetermined', true], text);
  assert.doesNotMatch(text, /FAILED|failed/);
});
