// The laws of `check --before-update --test`: each kind of fault blocks, and its sound twin passes.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { renderResult } from '../../src/output/render/index.ts';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { commitProject } from '../integration/check/sample-repository.ts';
import { createTempDir } from '../support/command.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds } from '../support/seeds.ts';
import { createCli, image, listObjects } from './docker-cli.ts';
import { DOCKER_CLI, ensureStandIn } from './stand-ins.ts';

/** `call <service> <target> <body>` signs like a task. `save` and `has` use the table of the other stack. */
const TOOLS = `call() {
  wget -q -O - --post-data "$3" --header "X-Amz-Target: $2" --header "Content-Type: application/x-amz-json-1.0" \\
    --header "Authorization: AWS4-HMAC-SHA256 Credential=$AWS_ACCESS_KEY_ID/20200101/$AWS_REGION/$1/aws4_request, SignedHeaders=host, Signature=0" "$AWS_ENDPOINT_URL$4"
}
item() { call dynamodb "DynamoDB_20120810.$1" "{\\"TableName\\": \\"$TABLE\\", \\"$2\\": {\\"id\\": {\\"S\\": \\"$3\\"}}}"; }
save() { item PutItem Item "$1" >/dev/null; }
has() { item GetItem Key "$1" | grep -q "$1"; }
`;
const DATA = `Resources:
  Table:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions: [{ AttributeName: id, AttributeType: S }]
      KeySchema: [{ AttributeName: id, KeyType: HASH }]
Outputs:
  Name: { Value: !Ref Table, Export: { Name: notes-table } }
`;
const buildService = (name: string, containers: string) => `  ${name}Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      TaskRoleArn: !GetAtt Role.Arn
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [${containers}]
  ${name}:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref ${name}Task, LaunchType: FARGATE, DesiredCount: 1,
      NetworkConfiguration: { AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: [subnet-0aa1] } } }
`;
const SETTINGS = `Image: 'registry.invalid/notes:1', Environment: [{ Name: TABLE, Value: !ImportValue notes-table }, { Name: STAGE, Value: !Ref Stage }]`;
const buildWeb = (actions = 'dynamodb:GetItem, dynamodb:PutItem', more = '') => `Parameters:
  Stage: { Type: String, Default: none }
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }]
      Policies: [{ PolicyName: own, PolicyDocument: { Statement: [{ Effect: Allow, Action: [${actions}], Resource: '*' }] } }]
${buildService('Web', `{ Name: web, ${SETTINGS}, PortMappings: [{ ContainerPort: 8080 }] }, { Name: job, ${SETTINGS}, Essential: false, Command: [sh, /site/job] }`)}${more}`;
const buildConfig = (more = '') => `images:
  - { image: 'registry.invalid/notes:1', dockerfile: app/Dockerfile }
stacks:
  data: { template: data.yml }
  web: { template: web.yml }
${more}`;
const ENVIRONMENTS = `environments:
  prod: { stacks: { web: { parameters: { Stage: prod } } } }
  staging: { stacks: { web: { parameters: { Stage: staging } } } }
`;
const request = (path: string, label: string) =>
  `fetch(process.env.OVERCAST_CFN_URL + '${path}').then(async (answer) => {
  require('node:fs').appendFileSync(process.env.SEEN, '${label}:' + (await answer.text()).trim() + ' ');
  process.exitCode = answer.ok ? 0 : 1;
});`;

type Files = Record<string, string>;

/** Commits the base, and edits the work tree. */
async function createProject(t: TestContext, base: Files, change: Files) {
  const [folder, temporary, notes] = [createTempDir(t), createTempDir(t), createTempDir(t)];
  const parent = await image(t, 'false');
  const start = `. /site/tools; . /site/start; echo $(cat /site/version) $STAGE >/tmp/said; trap 'exit 0' TERM; httpd -f -p 8080 -h /site & wait`;
  const script = (line: string) =>
    `#!/bin/sh\n. /site/tools\n${line}\nprintf 'Content-Type: text/plain\\r\\n\\r\\n'; cat /tmp/said\n`;
  commitProject(
    writeFiles(folder, {
      'data.yml': DATA,
      'web.yml': buildWeb(),
      'overcast-cfn.yml': buildConfig(),
      'README.md': 'Notes\n',
      'app/Dockerfile': `FROM ${parent}\nCOPY . /site/\nRUN --network=none chmod +x /site/cgi-bin/*\nCMD ${JSON.stringify(['sh', '-c', start])}\n`,
      'app/tools': TOOLS,
      'app/start': 'true',
      'app/job': 'true',
      'app/version': '1',
      'app/cgi-bin/save': script('save row || exit 1'),
      'app/cgi-bin/read': script('has row || exit 1'),
      'fill.cjs': request('/cgi-bin/save', 'before'),
      'probe.cjs': request('/cgi-bin/read', 'test'),
      ...base,
    }),
  );
  writeFiles(folder, change);
  const file = join(notes, 'seen');
  const cli = createCli(folder, true, { CDK_DOCKER: DOCKER_CLI, TMPDIR: temporary, SEEN: file });
  const command = `check --base HEAD --only-new --all-environments --start-watch 4s --before-update node\tfill.cjs --test node\tprobe.cjs`;
  const assertNoCopies = () =>
    assert.deepEqual(
      readdirSync(temporary).filter((one) => !one.includes('cache')),
      [],
    );
  async function check(options = '') {
    const ended = await cli.json(`${command} ${options}`.trim());
    assertNoCopies();
    assert(!existsSync(join(folder, '.overcast-cfn')));
    const seen = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
    const faults = ended.result.diagnosis.filter(({ severity }) => severity !== 'note');
    const log = ended.stderr + JSON.stringify([faults, ended.result.test], null, 1);
    const find = (code: string) => faults.find((one) => one.code === code);
    return { ...ended, seen, log, find };
  }
  return { check, begin: () => cli.begin(command), assertNoCopies };
}

const PLAIN_PAGE = '#!/bin/sh\nprintf "Content-Type: text/plain\\r\\n\\r\\n"\n';
const NEW = { 'app/version': '2' };
const fail = (status: number) => `{ echo "Error: the row is in the way"; exit ${status}; }`;

/** Each kind has a fault, and a twin that differs from it as little as possible. */
const KINDS = [
  {
    name: 'a start that fails only on the data',
    fault: (status: number) => ({ 'app/start': `! has row || ${fail(status)}` }),
    twin: (status: number) => ({ 'app/start': `! has other || ${fail(status)}` }),
    expected: [
      3,
      'CONTAINER-EXITED',
      /"app\/start".*without the data of the base.*the row is in the way/,
    ],
  },
  {
    name: 'a job that fails only on the data',
    fault: (status: number) => ({ 'app/job': `. /site/tools; ! has row || ${fail(status)}` }),
    twin: (status: number) => ({ 'app/job': `. /site/tools; ! has other || ${fail(status)}` }),
    expected: [6, 'JOB-FAILED', /it succeeds in the base/],
  },
  {
    name: 'a role that no longer allows what the test needs',
    fault: () => ({ 'web.yml': buildWeb('dynamodb:PutItem') }),
    twin: () => ({ 'web.yml': buildWeb('dynamodb:GetItem') }),
    expected: [7, 'AWS-CALL-DENIED', /dynamodb:GetItem/],
  },
  {
    name: 'a denied call that only the data provokes',
    fault: () => ({ 'app/start': '! has row || item DeleteItem Key old || exit 1' }),
    twin: () => ({ 'app/start': 'item DeleteItem Key old || true' }),
    expected: [6, 'AWS-CALL-DENIED', /a trial task did not/],
  },
  {
    name: 'a test that fails after an error at the start',
    fault: () => ({
      'app/start': 'echo "ERROR the migration was skipped"',
      'app/cgi-bin/read': '#!/bin/sh\nprintf "Status: 500 Failed\\r\\n\\r\\n"\n',
    }),
    twin: () => ({ 'app/start': 'echo "ERROR the migration was skipped"' }),
    expected: [7, 'TEST-FAILED', /before the test \| ERROR the migration was skipped/],
  },
] as const;

const SIGNATURE = (service: string) =>
  `--header "Authorization: AWS4-HMAC-SHA256 Credential=$AWS_ACCESS_KEY_ID/20200101/$AWS_REGION/${service}/aws4_request, SignedHeaders=host, Signature=0"`;
/** The object is missing, which is no refusal. */
const READ_NEW_KEY = `wget -O /dev/null ${SIGNATURE('s3')} "$AWS_ENDPOINT_URL/notes-files/probe/$(cat /proc/sys/kernel/random/uuid)" 2>&1 | grep -q 404`;
const BUCKET = '  Files: { Type: AWS::S3::Bucket, Properties: { BucketName: notes-files } }\n';
/** The subnet has no route out, and endpoints for the image. */
const buildNetwork = (
  allowsTable: boolean,
) => `  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16, EnableDnsHostnames: true } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 } }
  Routes: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Link: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Routes } }
${['s3', ...(allowsTable ? ['dynamodb'] : [])].map((name) => `  To${name}: { Type: AWS::EC2::VPCEndpoint, Properties: { VpcId: !Ref Vpc, RouteTableIds: [!Ref Routes], ServiceName: com.amazonaws.us-east-1.${name} } }`).join('\n')}
${['api', 'dkr'].map((name) => `  To${name}: { Type: AWS::EC2::VPCEndpoint, Properties: { VpcId: !Ref Vpc, VpcEndpointType: Interface, PrivateDnsEnabled: true, SubnetIds: [!Ref Subnet], ServiceName: com.amazonaws.us-east-1.ecr.${name} } }`).join('\n')}
`;
const PRIVATE_IMAGE = '000000000000.dkr.ecr.us-east-1.amazonaws.com/notes:1';
const isolate = (allowsTable: boolean): Files => ({
  'overcast-cfn.yml': buildConfig().replace('registry.invalid/notes:1', PRIVATE_IMAGE),
  'web.yml': buildWeb(undefined, buildNetwork(allowsTable))
    .replaceAll('registry.invalid/notes:1', PRIVATE_IMAGE)
    .replace(
      'TaskRoleArn:',
      'ExecutionRoleArn: arn:aws:iam::000000000000:role/execution\n      TaskRoleArn:',
    )
    .replace('AssignPublicIp: ENABLED, Subnets: [subnet-0aa1]', 'Subnets: [!Ref Subnet]'),
  'app/cgi-bin/save': PLAIN_PAGE,
  'app/cgi-bin/read': PLAIN_PAGE,
});

describe('the rehearsal of check', { concurrency: 3 }, () => {
  let objects: readonly string[] = [];
  before(async () => {
    await ensureStandIn('moto', MOTO_IMAGE);
    objects = await listObjects();
  });

  for (const seed of listSeeds(KINDS.length)) {
    const { name, fault, twin, expected } = KINDS[seed % KINDS.length] ?? KINDS[0];
    const status = createChooser(seed).one([1, 3, 70]);
    test(`SEED=${seed}: ${name} blocks`, async (t) => {
      const { code, find, log } = await (await createProject(t, {}, fault(status))).check();
      assert.equal(code, expected[0], log);
      assert.match(JSON.stringify(find(expected[1]) ?? ''), expected[2], log);
    });
    test(`SEED=${seed}: the twin of ${name} passes`, async (t) => {
      const { code, result, log } = await (await createProject(t, {}, twin(status))).check();
      assert.deepEqual([code, result.test?.status], [0, 'passed'], log);
    });
  }

  test('a start that fails only on the data does not hang with a circuit breaker', async (t) => {
    const breaker = `DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } },`;
    const base = { 'web.yml': buildWeb().replace('DesiredCount: 1,', `$& ${breaker}`) };
    const { code, find, log } = await (await createProject(t, base, KINDS[0].fault(1))).check();
    assert.deepEqual([code, find('CONTAINER-EXITED')?.severity], [1, 'error'], log);
  });

  for (const isGranted of [false, true])
    test(`a generated key at the start ${isGranted ? 'passes with' : 'blocks without'} its permission`, async (t) => {
      const actions = `dynamodb:GetItem, dynamodb:PutItem${isGranted ? ', s3:GetObject' : ''}`;
      const base = { 'web.yml': buildWeb(actions, BUCKET) };
      const { check } = await createProject(t, base, { 'app/start': `${READ_NEW_KEY} || exit 1` });
      const { code, find, log } = await check();
      const expected = isGranted ? [0, undefined] : [3, 'error'];
      assert.deepEqual([code, find('AWS-CALL-DENIED')?.severity], expected, log);
    });

  for (const hasRoute of [false, true])
    test(`a call at the start ${hasRoute ? 'passes with' : 'blocks without'} a route`, async (t) => {
      const change = { 'app/start': 'save started || exit 1' };
      const { code, find, log } = await (await createProject(t, isolate(hasRoute), change)).check();
      const expected = hasRoute ? [0, undefined] : [3, 'error'];
      assert.deepEqual([code, find('AWS-CALL-UNREACHABLE')?.severity], expected, log);
    });

  test('avoids production, builds each image once, and starts the service of each environment', async (t) => {
    const base = { 'overcast-cfn.yml': buildConfig(ENVIRONMENTS) };
    const { code, result, seen, stderr, log } = await (await createProject(t, base, NEW)).check();
    assert.deepEqual(
      [code, seen, result.test?.environment],
      [0, 'before:1 staging test:2 staging', 'staging'],
      log,
    );
    assert.deepEqual(
      result.project?.services?.map(({ environment, outcome }) => [environment, outcome]).sort(),
      [
        ['(default)', 'healthy'],
        ['prod', 'healthy'],
        ['staging', 'healthy'],
      ],
    );
    assert.match(renderResult(result, { color: 0, verbose: false }), /the test in staging passed/);
    assert.equal(stderr.match(/Built /g)?.length, 2, log);
  });

  test('takes the environment of the option, and still checks the others', async (t) => {
    const base = { 'overcast-cfn.yml': buildConfig(ENVIRONMENTS) };
    const change = { 'app/start': `[ $STAGE = prod ] || ${fail(1)}` };
    const { check } = await createProject(t, base, change);
    const { code, seen, result, log } = await check('--environment prod');
    assert.deepEqual([code, seen], [3, 'before:1 prod test:1 prod'], log);
    const crashed = result.diagnosis.filter((one) => one.code === 'CONTAINER-EXITED');
    assert.deepEqual(
      crashed.flatMap((one) => one.environments),
      ['(default)', 'staging'],
      log,
    );
  });

  test('starts nothing for a document, and runs for an edited script', async (t) => {
    const { code, result, seen, stderr } = await (
      await createProject(t, {}, { 'README.md': 'More notes\n' })
    ).check();
    assert.deepEqual([code, seen, result.test?.isUnneeded], [0, '', true], stderr);
    assert.doesNotMatch(stderr, /Building|Starting one task/);
    const edited = await (await createProject(t, {}, { 'probe.cjs': 'process.exit(4)' })).check();
    assert.deepEqual([edited.code, edited.result.test?.exitCode], [7, 4], edited.log);
  });

  test('runs no command if the files do not pass', async (t) => {
    const change = {
      'data.yml': DATA.replace('  Table:', '  Other:').replace('Ref Table', 'Ref Other'),
    };
    const { code, seen, result, log } = await (await createProject(t, {}, change)).check();
    assert.notEqual(code, 0, log);
    assert.deepEqual([seen, result.test?.status], ['', 'skipped'], log);
  });

  test('does not pass if the first command fails, and blames no container', async (t) => {
    const { check } = await createProject(t, { 'fill.cjs': 'process.exit(9)' }, NEW);
    const { code, find, seen, log } = await check();
    assert.deepEqual([code, seen], [5, ''], log);
    assert.match(find('BASE-FAILED')?.title ?? '', /--before-update failed with exit code 9/);
  });

  test('names the waiver for a service that cannot run here, and then leaves it out', async (t) => {
    const absent = buildService(
      'Reports',
      `{ Name: reports, Image: 'registry.invalid/amazon/reports:1' }`,
    );
    const base = { 'web.yml': buildWeb(undefined, absent) };
    const blocked = await (await createProject(t, base, NEW)).check();
    assert.equal(blocked.code, 5, blocked.log);
    assert.match(blocked.log, /waivers: \{ \\"web\/Reports/);
    const waived = {
      ...base,
      'overcast-cfn.yml': buildConfig('waivers: { web/Reports: private }'),
    };
    const { code, seen, log } = await (await createProject(t, waived, NEW)).check();
    assert.deepEqual([code, seen], [0, 'before:1 none test:2 none'], log);
  });

  test('warns if the base does not start on the migrated data, and only then', async (t) => {
    const base = { 'app/start': `! has migrated || ${fail(1)}` };
    const check = async (row: string) =>
      (await createProject(t, base, { 'app/start': `save ${row}` })).check();
    const [forward, sound] = [await check('migrated'), await check('other')];
    assert.deepEqual([forward.code, sound.code], [0, 0], forward.log + sound.log);
    assert.match(
      JSON.stringify(forward.find('ROLLBACK-AT-RISK') ?? ''),
      /the row is in the way/,
      forward.log,
    );
    assert.equal(sound.find('ROLLBACK-AT-RISK'), undefined);
  });

  test('ends the rehearsal and the starts beside it after a signal', async (t) => {
    const base = {
      'overcast-cfn.yml': buildConfig(ENVIRONMENTS),
      'fill.cjs': `console.error('fill' + 'ing'); setInterval(() => {}, 1000);`,
    };
    const { begin, assertNoCopies } = await createProject(t, base, { 'app/start': 'sleep 600' });
    const { child, ended, waitFor } = begin();
    await waitFor(/filling/);
    child.kill('SIGTERM');
    const { code, stderr } = await ended;
    assert.equal(code, 143, stderr);
    assertNoCopies();
  });

  after(async () => {
    const left = (await listObjects()).filter((one) => !objects.includes(one));
    assert.deepEqual(left, [], 'no container, network or volume remains');
  });
});
