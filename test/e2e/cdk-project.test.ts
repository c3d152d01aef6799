import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTempDir, overcast } from '../support/command.ts';
import { ROOT } from '../support/root.ts';
import { spawnCli } from '../support/spawn-cli.ts';

/** Writes an assembly without the CDK: `Api` depends on `Data`, and `Jobs` is independent. */
const PLAIN_APP = `
const fs = require('node:fs');
const { CDK_OUTDIR: out, CDK_CONTEXT_JSON: json } = process.env;
const { stage = 'dev' } = JSON.parse(json);
console.log('chatter');
fs.mkdirSync(out, { recursive: true });
fs.writeFileSync(out + '/t.json', JSON.stringify({ Resources: { Queue: { Type: 'AWS::SQS::Queue' } } }));
const stack = (id, dependencies = []) => [id, {
  type: 'aws:cloudformation:stack', dependencies, displayName: 'App/' + id,
  properties: { templateFile: 't.json', stackName: id + '-' + stage },
}];
const artifacts = Object.fromEntries([stack('Data'), stack('Api', ['Data']), stack('Jobs')]);
fs.writeFileSync(out + '/manifest.json', JSON.stringify({ version: '36.0.0', artifacts }));`;

function createProject(t: TestContext, app = PLAIN_APP, settings = {}) {
  const folder = createTempDir(t);
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  write('app.js', app);
  write('cdk.json', JSON.stringify({ app: 'app.js', ...settings }));
  // Only a new process can have its own environment variables.
  const run = (line: string, env?: NodeJS.ProcessEnv) =>
    env ? spawnCli(line.split(' '), folder, env) : overcast(line.split(' '), folder);
  const listNames = (line: string) => {
    const { stacks, items } = JSON.parse(run(`${line} --output json`).stdout);
    const all: { stackName?: string; StackName?: string }[] = stacks ?? items;
    return all.map(({ stackName, StackName }) => stackName ?? StackName).sort();
  };
  return { folder, write, run, listNames };
}

test('beside a cdk.json, arguments select stacks and -c overrides the context', (t) => {
  const settings = { context: { stage: 'live' }, output: 'build/assembly' };
  const { folder, write, run, listNames } = createProject(t, PLAIN_APP, settings);
  mkdirSync(join(folder, 'Api')); // Source code, not a target
  assert.deepEqual(listNames('deploy Api -c stage=test'), ['Api-test', 'Data-test']);
  assert.ok(existsSync(join(folder, 'build/assembly/manifest.json')));
  assert.deepEqual(listNames('validate --all'), ['Api-live', 'Data-live', 'Jobs-live']);
  const { stdout, stderr } = run('diff Jobs');
  assert.match(stdout, /Jobs-live/);
  assert.match(stderr, /Running the CDK app: app\.js/);
  assert.doesNotMatch(stderr, /chatter/);

  write('queue.yml', 'Resources: { Queue: { Type: AWS::SQS::Queue } }');
  assert.deepEqual(listNames('validate queue.yml'), ['queue']);
  assert.match(run('validate queue.yml -c stage=a').stderr, /Cannot use --context with queue/);
  assert.match(run('deploy Api --all').stderr, /Cannot use --all with stack names/);
  assert.match(run('deploy -c stage').stderr, /not a valid context value/);
});

test('ls lists the stacks of the app, and destroy deletes only those and their dependents', (t) => {
  const { write, run, listNames } = createProject(t);
  assert.equal(run('ls App/A*').stdout, 'App/Api (Api-dev)\n');
  write('other.yml', 'Resources: { Queue: { Type: AWS::SQS::Queue } }');
  run('deploy other.yml');
  run('deploy', { CDK_DEFAULT_REGION: 'eu-north-1' });
  assert.match(run('describe Jobs-dev').stdout, /cloudformation:eu-north-1:/);
  assert.match(run('destroy').stderr, /requires stack names or --all/);
  assert.deepEqual(listNames('destroy App/D* -f'), ['Api-dev', 'Data-dev']);
  assert.deepEqual(listNames('destroy --all'), ['Jobs-dev']);
  assert.deepEqual(listNames('list'), ['other']);
});

test('without a CDK app, ls and destroy apply to the deployed stacks', (t) => {
  const folder = createTempDir(t);
  const run = (line: string) => overcast(line.split(' '), folder);
  writeFileSync(join(folder, 'q.yml'), 'Resources: { Queue: { Type: AWS::SQS::Queue } }');
  for (const name of ['web-a', 'jobs']) run(`deploy q.yml --stack-name ${name}`);
  assert.match(run('destroy api-*').stderr, /No deployed stack matches "api-\*"/);
  assert.equal(run('destroy web-*').code, 0);
  assert.deepEqual(run('ls').stdout.match(/web-a|jobs/g), ['jobs']);
  assert.equal(run('destroy --all').code, 0);
  assert.match(run('ls').stderr, /No results/);
});

test('a service in the public subnets of a cached VPC hangs without a public IP address', (t) => {
  const { write, run } = createProject(
    t,
    `const { App, Stack, aws_ec2: { Vpc }, aws_ecs: ecs } = require('aws-cdk-lib');
    const { CDK_DEFAULT_ACCOUNT: account, CDK_DEFAULT_REGION: region } = process.env;
    const shop = new Stack(new App(), 'Shop', { env: { account, region } });
    const cluster = new ecs.Cluster(shop, 'Main', { vpc: Vpc.fromLookup(shop, 'Net', { vpcId: 'vpc-0c1d' }) });
    const task = new ecs.FargateTaskDefinition(shop, 'Cart');
    task.addContainer('cart', { image: ecs.ContainerImage.fromRegistry('httpd:2.4') });
    new ecs.FargateService(shop, 'Carts', { cluster, taskDefinition: task });`,
    { output: 'build/assembly' },
  );
  const key =
    'vpc-provider:account=444455556666:filter.vpc-id=vpc-0c1d:region=eu-north-1:returnAsymmetricSubnets=true';
  const subnet = { subnetId: 'subnet-0c1d', availabilityZone: 'eu-north-1a', routeTableId: 'r' };
  const subnetGroups = [{ name: 'Edge', type: 'Public', subnets: [subnet] }];
  const vpc = { vpcId: 'vpc-0c1d', availabilityZones: [], subnetGroups };
  write('cdk.context.json', JSON.stringify({ [key]: vpc }));
  const { code, stderr } = run('deploy --ephemeral --runtime simulation', {
    NODE_PATH: join(ROOT, 'node_modules'),
  });
  assert.equal(code, 3, stderr);
  assert.match(stderr, /Using account 444455556666 in eu-north-1/);
});
