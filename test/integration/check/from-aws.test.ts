import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { CloudFormation, waitUntilStackCreateComplete } from '@aws-sdk/client-cloudformation';
import { parse } from 'yaml';
import { openAccountReader } from '../../../src/base/sdk/index.ts';
import type { CheckRequest } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { matchesScenarioSchema } from '../../support/scenario-schema.ts';
import { startTestServer } from '../../support/serve.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';
import { writeFiles } from './sample-project.ts';

const [ACCOUNT, REGION] = ['111122223333', 'eu-west-1'];

const NETWORK = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
Outputs:
  Cluster: { Value: !Ref Cluster, Export: { Name: !Sub '\${AWS::StackName}-Cluster' } }
`;
const IMPORT = `{ Fn::ImportValue: !Sub '\${Network}-Cluster' }`;
const WEB = `Parameters:
  Network: { Type: String }
  Key: { Type: String, Default: id }
  Token: { Type: String, NoEcho: true, Default: hidden-default }
Resources:
  Orders:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions: [{ AttributeName: !Ref Key, AttributeType: S }]
      KeySchema: [{ AttributeName: !Ref Key, KeyType: HASH }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions:
        - { Name: web, Image: 'example.com/web:1', Environment: [{ Name: TOKEN, Value: !Ref Token }] }
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: ${IMPORT}
      LaunchType: FARGATE
      TaskDefinition: !Ref Task
      NetworkConfiguration:
        AwsvpcConfiguration: { Subnets: [!ImportValue subnet], AssignPublicIp: ENABLED }
`;
const VPC = `Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Association: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Table } }
  Route:
    Type: AWS::EC2::Route
    DependsOn: Attachment
    Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway }
Outputs:
  Subnet: { Value: !Ref Subnet, Export: { Name: subnet } }
`;
const NAMES = `stacks:
  shop-network: { template: network.yml }
  shop-web: { template: web.yml }
`;
const PROJECT = { 'network.yml': NETWORK, 'web.yml': WEB, 'overcast-cfn.yml': NAMES };

type Values = Readonly<Record<string, string>>;

/** The server has no DescribeVpcEndpoints, and its account has no endpoints. */
const openReader: typeof openAccountReader = async (options) => {
  const reader = await openAccountReader(options);
  return {
    ...reader,
    read: async (service, operation, input) =>
      operation === 'DescribeVpcEndpoints' ? ({} as never) : reader.read(service, operation, input),
  };
};
const check = (request: CheckRequest) =>
  runCheck(createWorkspace({ openAccountReader: openReader }), request);

/** Serves an account with a VPC and a network stack. */
async function startAccount(t: TestContext) {
  isolateAwsEnvironment(t, { AWS_REGION: REGION });
  const server = await startTestServer(t, {
    runtime: 'simulation',
    account: ACCOUNT,
    region: REGION,
  });
  const client = new CloudFormation(server.config);
  t.after(() => client.destroy());
  const create = async (StackName: string, TemplateBody: string, values: Values = {}) => {
    const Parameters = Object.entries(values).map(([ParameterKey, ParameterValue]) => ({
      ParameterKey,
      ParameterValue,
    }));
    await client.createStack({ StackName, TemplateBody, Parameters });
    await waitUntilStackCreateComplete(
      { client, maxWaitTime: 60, minDelay: 0.02, maxDelay: 0.1 },
      { StackName },
    );
  };
  await create('vpc', VPC);
  await create('shop-network', NETWORK);
  const access = { fromAws: true, endpointUrl: server.url, predict: false };
  /** Also checks that the saved scenario gives the same result without the account. */
  const run = async (files: Values, options: CheckRequest = {}) => {
    const directory = writeFiles(createTempDir(t), files);
    const file = join(directory, 'facts.yml');
    const { result } = await check({ directory, ...access, ...options, saveScenario: file });
    const replay = await check({ directory, predict: false, ...options, scenario: file });
    const summarize = (one: ResultDocument) => [
      one.verdict,
      listOperations(one),
      one.diagnosis,
      one.project,
      one.base,
    ];
    assert.deepEqual(summarize(replay.result), summarize(result));
    const saved = readFileSync(file, 'utf8');
    assert(matchesScenarioSchema(parse(saved)), JSON.stringify(matchesScenarioSchema.errors));
    const choices =
      result.project?.choices.map(({ chosen, reason }) => `${chosen}: ${reason}`) ?? [];
    return {
      result,
      saved,
      choices,
      codes: result.diagnosis.map(({ code }) => code),
      text: JSON.stringify(result.diagnosis),
    };
  };
  return { client, create, access, run };
}

async function startShop(t: TestContext, name = 'shop-web') {
  const account = await startAccount(t);
  await account.create(name, WEB, { Network: 'shop-network', Key: 'order', Token: 'hidden-value' });
  return account;
}

function listOperations({ stacks }: ResultDocument): readonly string[] {
  return stacks.map(({ stackName, operation, changes }) => `${stackName} ${operation} ${changes}`);
}

function toAssembly(stacks: Readonly<Record<string, readonly [string, string]>>): Values {
  const artifacts = Object.entries(stacks).map(([id, [environment]]) => [
    id,
    {
      type: 'aws:cloudformation:stack',
      environment,
      properties: { templateFile: `${id}.template.json` },
    },
  ]);
  return {
    'cdk.out/manifest.json': JSON.stringify({
      version: '36.0.0',
      artifacts: Object.fromEntries(artifacts),
    }),
    ...Object.fromEntries(
      Object.entries(stacks).map(([id, [, text]]) => [
        `cdk.out/${id}.template.json`,
        text.replace('AWS::ECS::Service', '"AWS::ECS::Service"'),
      ]),
    ),
  };
}

describe('check --from-aws', () => {
  it('checks linked stacks as updates with their deployed parameters, and changes nothing', async (t) => {
    const { client, run } = await startShop(t);
    const readEvents = async () =>
      (await client.describeStackEvents({ StackName: 'shop-web' })).StackEvents;
    const before = await readEvents();
    const same = await run(PROJECT);
    assert.deepEqual([same.result.verdict, same.codes], ['stable', []], same.text);
    assert.deepEqual(same.result.base, {
      target: 'deployed/shop-network,shop-web',
      deployed: true,
    });
    assert(
      same.choices.includes(
        'an update of the deployed stack shop-web: the project states the name',
      ),
    );
    const changed = await run(PROJECT, { parameterOverrides: { Key: 'customer' } });
    assert.deepEqual(changed.codes, ['DATA-LOSS'], changed.text);
    assert.deepEqual(await readEvents(), before);
  });

  it('fails a change to an export that another stack of the project imports', async (t) => {
    const { run } = await startShop(t);
    const network = NETWORK.replace(
      'ECS::Cluster }',
      'ECS::Cluster, Properties: { ClusterName: new } }',
    );
    const { result, text } = await run({ ...PROJECT, 'network.yml': network });
    assert.equal(result.verdict, 'failed');
    assert.match(text, /shop-network-Cluster.+shop-web/);
  });

  it('fails an import that the account lacks, instead of generating a placeholder', async (t) => {
    const { run } = await startShop(t);
    const { result, text } = await run({
      ...PROJECT,
      'web.yml': WEB.replace('ImportValue subnet', 'ImportValue private'),
    });
    assert.equal(result.verdict, 'failed', text);
    assert.match(text, /No export named private found/);
  });

  it('is undetermined if no stack has a guessed name, and creates a stack with a stated name', async (t) => {
    const { run } = await startAccount(t);
    const files = { 'network.yml': NETWORK, 'web.yml': WEB };
    const guessed = await run(files);
    assert.deepEqual(
      [guessed.result.verdict, guessed.codes],
      ['undetermined', ['STACK-NOT-MATCHED', 'STACK-NOT-MATCHED']],
    );
    assert.equal((await run(files, { ignore: ['STACK-NOT-MATCHED'] })).result.verdict, 'stable');
    const stated = await run(PROJECT);
    assert.equal(stated.result.verdict, 'stable', stated.text);
    assert(
      stated.choices.includes('the new stack shop-web: the account has no stack of that name'),
    );
  });

  it('prefers a deployed parameter value to a guessed one', async (t) => {
    const { run } = await startShop(t, 'web');
    const { result, choices } = await run({ 'network.yml': NETWORK, 'web.yml': WEB });
    assert(choices.includes('an update of the deployed stack web: the name is a guess'));
    assert.deepEqual(listOperations(result), ['network CREATE 1', 'web UPDATE 0']);
  });

  it('sees no change in a parameter that takes the output of a deployed stack', async (t) => {
    const { client, create, run } = await startAccount(t);
    const web = WEB.replace(IMPORT, '!Ref Network');
    const { Stacks } = await client.describeStacks({ StackName: 'shop-network' });
    await create('shop-web', web, { Network: String(Stacks?.[0]?.Outputs?.[0]?.OutputValue) });
    const link = 'web.yml, parameters: { Network: { stack: shop-network, output: Cluster } }';
    const files = {
      ...PROJECT,
      'web.yml': web,
      'overcast-cfn.yml': NAMES.replace('web.yml', link),
    };
    const { result, text } = await run(files, { parameterOverrides: { Token: 'hidden' } });
    assert.deepEqual(listOperations(result), ['shop-network UPDATE 0', 'shop-web UPDATE 0'], text);
  });

  it('saves no NoEcho value and no secret', async (t) => {
    const { run } = await startShop(t);
    const own = `parameters: { Token: hidden-own, Unused: hidden-unused }
world: { secrets: { db: { password: hidden-secret } } }`;
    const web = WEB.replace('Key: { Type: String,', 'Key: { Type: String, NoEcho: true,');
    const directory = writeFiles(createTempDir(t), { 'own.yml': own });
    const { saved } = await run(
      { ...PROJECT, 'web.yml': web },
      {
        scenario: join(directory, 'own.yml'),
        parameterOverrides: { Key: 'order' },
      },
    );
    assert.doesNotMatch(saved, /hidden|order\b/);
  });

  it('checks the stacks of an assembly that are for the account, and lists the others', async (t) => {
    const { run, access } = await startShop(t);
    const other = ['aws://444455556666/us-east-2', WEB] as const;
    const { result, choices, text } = await run({
      ...toAssembly({ 'shop-web': ['aws://unknown-account/unknown-region', WEB], prod: other }),
    });
    assert.deepEqual(
      [result.verdict, listOperations(result)],
      ['stable', ['shop-web UPDATE 0']],
      text,
    );
    assert(
      choices.includes('null: it is for account 444455556666 in us-east-2, which was not read'),
    );
    const directory = writeFiles(createTempDir(t), toAssembly({ prod: other }));
    await assert.rejects(
      check({ directory, ...access }),
      /No stack of the project is for account 111122223333 in eu-west-1/,
    );
  });

  it('reads an export of a deployed stack that is checked in another account', async (t) => {
    const { run } = await startShop(t);
    const { saved, result, text } = await run({
      ...toAssembly({ 'shop-web': [`aws://${ACCOUNT}/${REGION}`, WEB] }),
      'network.yml': NETWORK,
      'overcast-cfn.yml': 'stacks: { shop-network: { template: network.yml } }',
    });
    assert.deepEqual(
      [result.verdict, result.inventions.filter(({ kind }) => kind === 'export')],
      ['stable', []],
      text,
    );
    assert.deepEqual(Object.keys(parse(saved).world.exports), ['shop-network-Cluster', 'subnet']);
  });

  it('reads the Region of the configuration, unless the request has one', async (t) => {
    const { run } = await startShop(t);
    const files = { ...PROJECT, 'overcast-cfn.yml': `region: us-east-2\n${NAMES}` };
    assert.equal(parse((await run(files)).saved).region, 'us-east-2');
    assert.equal((await run(files, { region: REGION })).result.base?.deployed, true);
  });

  it('overwrites only a saved scenario', async (t) => {
    const { access } = await startShop(t);
    const directory = writeFiles(createTempDir(t), PROJECT);
    const save = (name: string) =>
      check({ directory, ...access, saveScenario: join(directory, name) });
    await assert.rejects(save('web.yml'), /not a saved scenario/);
    assert.equal(readFileSync(join(directory, 'web.yml'), 'utf8'), WEB);
    await save('facts.yml');
    assert.equal((await save('facts.yml')).result.verdict, 'stable');
  });

  it('rejects conflicting options before it reads', (t) => {
    const directory = writeFiles(createTempDir(t), PROJECT);
    const cases = [
      ['--from-aws --init', /Cannot use --init with --from-aws/],
      ['--from-aws --watch --save-scenario facts.yml', /Cannot use --watch with --save-scenario/],
      ['--save-scenario facts.yml', /require --from-aws/],
    ] as const;
    for (const [options, message] of cases) {
      // Without the guard, this invalid endpoint would be rejected before any request.
      const { code, stderr } = overcast(
        ['check', ...options.split(' '), '--endpoint-url', 'none'],
        directory,
      );
      assert.equal(code, 2);
      assert.match(stderr, message);
    }
    assert(!existsSync(join(directory, 'facts.yml')));
  });
});
