import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openFileStore } from '../../../src/base/store/index.ts';
import { main } from '../../../src/cli/main.ts';
import {
  type DeleteRequest,
  type DeployRequest,
  deleteStacks,
} from '../../../src/features/index.ts';
import type { World } from '../../../src/runtime/world/index.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';
import { fakeTerminal } from '../../unit/cli/fakes.ts';
import { createFolder, manifest, stack } from '../../unit/input/assembly/support.ts';

function setUp(t: TestContext) {
  const { folder, write, deploy } = createStackFolder(t);
  const stateDir = join(folder, 'state');
  const run = (stackNames: string[], options: Partial<DeleteRequest> = {}) =>
    deleteStacks({ stateDir, stackNames, dryRun: true, ...options });
  return {
    stateDir,
    write,
    run,
    async deploy(stackName: string, template: string, options: Partial<DeployRequest> = {}) {
      const result = await deploy(template, { stackName, predict: false, ...options });
      assert.equal(result.verdict, 'stable', JSON.stringify(result.diagnosis));
    },
    async preview(stackNames: string[], options: Partial<DeleteRequest> = {}) {
      const { deletion, result } = await run(stackNames, options);
      assert.ok(deletion, JSON.stringify(result.diagnosis));
      const actions = Object.fromEntries(deletion.resources.map((r) => [r.logicalId, r.action]));
      return { ...deletion, actions, verdict: result.verdict };
    },
    async cli(...args: string[]) {
      const terminal = fakeTerminal();
      const code = await main(['delete', ...args, '--state-dir', stateDir], terminal);
      return { code, ...terminal.written };
    },
  };
}

function readFiles(directory: string) {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [parentPath, name, readFileSync(join(parentPath, name))]);
}

const TOKEN = 'ServiceToken: "arn:aws:lambda:us-east-1:000000000000:function:cleanup"';
const DATA = `Resources:
  Topic: { Type: AWS::SNS::Topic }
  Queue: { Type: AWS::SQS::Queue }
  Kept: { Type: AWS::S3::Bucket, DeletionPolicy: Retain }
  Disk: { Type: AWS::EC2::Volume, DeletionPolicy: Snapshot, Properties: { AvailabilityZone: us-east-1a, Size: 8 } }`;

test('reports what is destroyed, snapshotted and retained, and changes no file', async (t) => {
  const { deploy, preview, stateDir, cli } = setUp(t);
  await deploy('web', DATA);
  const files = readFiles(stateDir);
  const { actions, resources } = await preview(['web']);
  assert.deepEqual(actions, {
    Topic: 'destroy',
    Queue: 'destroy',
    Kept: 'retain',
    Disk: 'snapshot',
  });
  assert.equal(resources.at(-1)?.logicalId, 'Topic');
  const { code, stdout } = await cli('web', '--dry-run');
  assert.equal(code, 0);
  assert.match(
    stdout,
    /^Deleting web would destroy 3 resources, retain 1 and run no Delete handler\n {2}! Data is lost: Queue\n/,
  );
  assert.equal((await cli('web', '--dry-run', '--fail-on', 'warning')).code, 6);
  assert.equal((await cli('web', '--dry-run', '--fail')).code, 1);
  assert.equal(JSON.parse((await cli('web', '--dry-run', '--output', 'json')).stdout).dryRun, true);
  // Options of a dry run must not delete anything if --dry-run is forgotten.
  assert.equal((await cli('web', '--fail')).code, 2);
  assert.equal((await cli('web', '--stack-name', 'web')).code, 2);
  assert.deepEqual(readFiles(stateDir), files);
});

test('a failed deletion has its reason, and the resources that it does not reach', async (t) => {
  const { deploy, preview, write, stateDir, cli } = setUp(t);
  await deploy(
    'web',
    `Resources:
    Topic: { Type: AWS::SNS::Topic }
    Queue: { Type: AWS::SQS::Queue }
    Files: { Type: AWS::S3::Bucket, DependsOn: Topic }`,
  );
  assert.match((await preview(['web'])).assumptions.join(), /Files is empty/);
  const scenario = write('full.yml', 'world: { not_empty: [Files] }');
  const { actions, resources } = await preview(['web'], { scenario });
  assert.deepEqual(actions, { Topic: 'blocked', Queue: 'destroy', Files: 'fail' });
  assert.match(resources.find(({ reason }) => reason)?.reason ?? '', /not empty/);
  const { code, stdout } = await cli('web', '--dry-run', '--scenario', scenario);
  assert.equal(code, 1);
  assert.match(stdout, /^Deleting web would end in DELETE_FAILED/);
  await deleteStacks({ stateDir, stackNames: ['web'], scenario });
  const retry = await preview(['web'], { retainResources: ['Files'] });
  assert.deepEqual(retry.actions, { Files: 'retain', Topic: 'destroy' });
});

test('a handler is unknown unless its provider is well known, and a retained one does not run', async (t) => {
  const { deploy, preview } = setUp(t);
  await deploy(
    'web',
    `Resources:
    Files: { Type: AWS::S3::Bucket, Properties: { BucketName: files-1 } }
    Empty: { Type: Custom::S3AutoDeleteObjects, Properties: { ${TOKEN}, BucketName: !Ref Files } }
    Mine: { Type: Custom::LogRetention, DependsOn: Empty, Properties: { ${TOKEN} } }
    Call: { Type: Custom::AWS, DependsOn: Mine, Properties: { ${TOKEN}, Delete: '{"service":"SSM","action":"deleteParameter","parameters":{"Name":"hunter2"}}' } }
    Kept: { Type: Custom::Seed, DeletionPolicy: Retain, Properties: { ${TOKEN} } }`,
  );
  const { handlers, assumptions } = await preview(['web']);
  assert.deepEqual(
    handlers.map(({ logicalId, knowledge, effect }) => `${logicalId} ${knowledge}: ${effect}`),
    [
      'Call described: Calls deleteParameter of SSM',
      'Mine unknown: Sends a Delete request to function cleanup. Read its code to see what it deletes',
      'Empty described: Deletes every object and version in bucket files-1',
    ],
  );
  assert.doesNotMatch(assumptions.join(), /Files is empty/);
});

test('names the resources of other stacks that lose something, but not similar names', async (t) => {
  const { deploy, preview } = setUp(t);
  const arn = 'arn:aws:sns:us-east-1:000000000000:orders';
  const topic = (name: string) => `{ Type: AWS::SNS::Topic, Properties: { TopicName: ${name} } }`;
  const subscribe = (to: string) =>
    `{ Type: AWS::SNS::Subscription, Properties: { TopicArn: "${to}", Protocol: email, Endpoint: a@example.com } }`;
  await deploy('web', `Resources: { Topic: ${topic('orders')} }`);
  await deploy(
    'worker',
    `Resources:
    Own: ${topic('orders-v2')}
    Orders: ${subscribe(arn)}
    Other: ${subscribe(`${arn}-v2`)}
    Name: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: orders } }`,
  );
  const { dependents } = await preview(['web']);
  assert.deepEqual(
    dependents.map(({ logicalId, loses, effect }) => [logicalId, loses.logicalId, effect]),
    [['Orders', 'Topic', 'Stops delivering messages']],
  );
  const both = await preview(['web', 'worker']);
  assert.deepEqual([both.dependents, both.resources.length, both.hasWarnings], [[], 5, false]);
});

test('exports in use and termination protection reject it, as they reject the deletion', async (t) => {
  const { deploy, run, preview } = setUp(t);
  await deploy('base', `${DATA}\nOutputs: { A: { Value: a, Export: { Name: shared } } }`);
  const user =
    'Resources: { T: { Type: AWS::SNS::Topic, Properties: { DisplayName: !ImportValue shared } } }';
  await deploy('user', user);
  const { result, deletion } = await run(['base']);
  assert.deepEqual([result.verdict, deletion], ['invalid', undefined]);
  assert.match(result.diagnosis[0]?.title ?? '', /shared.*user/);
  assert.equal((await preview(['base', 'user'])).resources.length, 5);
  await deploy('safe', DATA, { terminationProtection: true });
  assert.match((await run(['safe'])).result.diagnosis[0]?.title ?? '', /TerminationProtection/);
});

test('a template is deployed to the copy first, with its nested stacks', async (t) => {
  const { write, preview, stateDir } = setUp(t);
  write('child.yml', 'Resources: { Jobs: { Type: AWS::SQS::Queue } }');
  const parent = (policy: string) =>
    write(
      'parent.yml',
      `Resources: { Child: { Type: AWS::CloudFormation::Stack, DeletionPolicy: ${policy}, Properties: { TemplateURL: child.yml } } }`,
    );
  const deleted = await preview([parent('Delete')]);
  assert.deepEqual(deleted.actions, { Jobs: 'destroy', Child: 'destroy' });
  assert.deepEqual(
    deleted.stacks.map(({ role }) => role),
    ['requested', 'nested'],
  );
  assert.deepEqual((await preview([parent('Retain')])).actions, {
    Jobs: 'retain',
    Child: 'retain',
  });
  assert.equal(deleted.stacks[1]?.path, 'parent/Child');
  assert.throws(() => readdirSync(stateDir), /ENOENT/);
});

test('a stack of a cloud assembly is deleted without the stacks that it depends on', async (t) => {
  const { preview } = setUp(t);
  const assembly = createFolder(t, {
    'manifest.json': manifest({ Data: stack(), Web: stack(['Data']) }),
    't.json': { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } },
  });
  const listDeleted = async (...names: string[]) =>
    (await preview([assembly, ...names])).stacks.map(({ path }) => path).sort();
  assert.deepEqual(await listDeleted('W*'), ['Web']);
  assert.deepEqual(await listDeleted(), ['Data', 'Web']);
});

test('says so if the template differs from the deployed stack', async (t) => {
  const { deploy, write, preview } = setUp(t);
  await deploy('web', 'Resources: { Queue: { Type: AWS::SQS::Queue } }');
  const file = write(
    'web.yml',
    'Resources: { Queue: { Type: AWS::SQS::Queue, DeletionPolicy: Retain } }',
  );
  const { actions, assumptions } = await preview([file]);
  assert.deepEqual(actions, { Queue: 'retain' });
  assert.match(assumptions[0] ?? '', /first updated/);
  assert.deepEqual((await preview(['web'])).actions, { Queue: 'destroy' });
});

test('a stack of the Docker runtime is deleted in simulation, without a daemon', async (t) => {
  const [simulated, docker] = [setUp(t), setUp(t)];
  const ImageRepository = {
    ImageIdentifier: 'public.ecr.aws/example/web:1',
    ImageRepositoryType: 'ECR_PUBLIC',
  };
  const Properties = { SourceConfiguration: { ImageRepository } };
  const Runner = { Type: 'AWS::AppRunner::Service', Properties };
  const Resources = { ...createServiceResources(), Runner };
  await simulated.deploy('web', JSON.stringify({ Resources }));
  const world = openFileStore<World>(simulated.stateDir).readWorld('simulation');
  assert.ok(world);
  const store = openFileStore<World>(docker.stateDir);
  const unlock = await store.lock({ command: 'test', timeoutMs: 0 });
  store.commit('docker', { ...world, kind: 'docker', home: 'home', simulated: {} }, {});
  unlock();
  const files = readFiles(docker.stateDir);
  const { actions, verdict } = await docker.preview(['web']);
  assert.equal(verdict, 'stable');
  assert.deepEqual(Object.values(actions), ['destroy', 'destroy', 'destroy', 'destroy']);
  assert.deepEqual(readFiles(docker.stateDir), files);
});

test('an unknown name is an error', async (t) => {
  const { code, stderr } = await setUp(t).cli('wbe', '--dry-run');
  assert.equal(code, 2);
  assert.match(stderr, /Stack wbe does not exist[\s\S]*template file/);
});
