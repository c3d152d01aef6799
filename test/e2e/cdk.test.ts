import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTempDir, overcastJson } from '../support/command.ts';
import { ROOT } from '../support/root.ts';
import { spawnCli, spawnCliJson } from '../support/spawn-cli.ts';

const APP = `"${process.execPath}" "${join(ROOT, 'test/e2e/cdk-app.mjs')}"`;

test('a CDK app with two stacks deploys unchanged, as an assembly and as template files', (t) => {
  const folder = createTempDir(t);
  // Deploy the whole assembly first, which also runs the app.
  const argv = ['deploy', '--app', APP, 'cdk.out', '--state-dir', join(folder, 'assembly')];
  // Unlike the other tests, this one keeps the CDK's own validation, which users have by default.
  const { result, code, stderr } = overcastJson(argv, folder, (args, cwd) =>
    spawnCli(args, cwd, { CDK_VALIDATION: undefined }),
  );
  assert.equal(code, 0, stderr);
  assert.deepEqual(
    result.stacks.map(({ stackName, status }) => `${stackName} ${status}`),
    ['Web CREATE_COMPLETE', 'Jobs CREATE_COMPLETE'],
  );
  assert.equal(result.verdict, 'stable');
  const service = result.stacks[0]?.resources.find(({ type }) => type === 'AWS::ECS::Service');
  assert.equal(service?.constructPath, 'Web/Service/Service/Service');
  assert.equal(service?.source?.file, 'cdk.out/Web.template.json');

  const again = overcastJson(
    ['deploy', 'cdk.out', '--state-dir', join(folder, 'assembly')],
    folder,
  );
  assert.equal(again.code, 0, 'an unchanged assembly causes no update');
  assert.deepEqual(
    again.result.stacks.map(({ changes, verdict }) => `${changes} ${verdict}`),
    ['0 stable', '0 stable'],
  );

  // Then each template file by itself, unchanged.
  for (const stack of ['Web', 'Jobs']) {
    const file = `cdk.out/${stack}.template.json`;
    const args = ['deploy', file, '--stack-name', stack, '--state-dir', join(folder, 'files')];
    const alone = overcastJson(args, folder).result;
    assert.equal(alone.stacks[0]?.status, 'CREATE_COMPLETE');
    assert.equal(alone.verdict, 'stable');
    assert.equal(alone.stacks[0]?.services.length, 1);
  }
});

test('--app receives the context from cdk.json and cdk.context.json', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'cdk.json'), '{"context": {"stage": "dev"}}');
  writeFileSync(join(folder, 'cdk.context.json'), '{"stage": "old", "vpc": "vpc-0a1b"}');
  const app = `"${process.execPath}" -e "console.log(process.env.CDK_CONTEXT_JSON)"`;
  const { stderr } = spawnCli(['deploy', '--app', app, 'cdk.out'], folder);
  assert.match(stderr, /"stage":"dev","vpc":"vpc-0a1b"/);
  assert.match(stderr, /"@aws-cdk\/core:failSynthOnValidationErrors":false/);
});

test("an image of the app's own directory leaves out cdk.out", (t) => {
  const folder = createTempDir(t);
  const library = JSON.stringify(join(ROOT, 'node_modules/aws-cdk-lib'));
  const app = `const cdk = require(${library});
const stack = new cdk.Stack(new cdk.App(), 'Web');
new cdk.aws_ecr_assets.DockerImageAsset(stack, 'Image', { directory: '.' });
new cdk.aws_sns.Topic(stack, 'Topic');`;
  writeFileSync(join(folder, 'app.js'), app);
  writeFileSync(join(folder, 'Dockerfile'), 'FROM scratch\n');
  writeFileSync(join(folder, 'cdk.json'), '{"app": "app.js"}');
  assert.equal(spawnCliJson(['deploy', '.'], folder).result.verdict, 'stable');
});

test('an app that changes its directory still writes to cdk.out', (t) => {
  const folder = createTempDir(t);
  const app = `cd .. && "${process.execPath}" -p process.env.CDK_OUTDIR`;
  const { stderr } = spawnCli(['deploy', '--app', app, 'cdk.out'], folder);
  assert.match(stderr, /^.+[\\/]cdk\.out$/m);
});

test('--app runs a .js file with Node.js, as the CDK does', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'app.js'), 'console.log("stage", process.argv[2])');
  const { stderr } = spawnCli(['deploy', '--app', 'app.js dev', 'cdk.out'], folder);
  assert.match(stderr, /^stage dev$/m);
});

test('context that is too large for an environment variable is passed in a file', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'cdk.context.json'), JSON.stringify({ zones: 'x'.repeat(140_000) }));
  const read = `const { CONTEXT_OVERFLOW_LOCATION_ENV: file } = process.env; console.log(require(file).zones.length)`;
  const { stderr } = spawnCli(
    ['deploy', '--app', `"${process.execPath}" -e "${read}"`, 'cdk.out'],
    folder,
  );
  assert.match(stderr, /^140000$/m);
});

test('P13: a stack cannot read an SSM parameter that a later stack of the app creates', (t) => {
  const folder = createTempDir(t);
  const reads = {
    Parameters: { Vpc: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/net/vpc' } },
    Resources: { Topic: { Type: 'AWS::SNS::Topic', Properties: { DisplayName: { Ref: 'Vpc' } } } },
  };
  const Properties = { Name: '/net/vpc', Type: 'String', Value: 'vpc-1' };
  const creates = { Resources: { Vpc: { Type: 'AWS::SSM::Parameter', Properties } } };
  const stack = (templateFile: string) => ({
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile },
  });
  const deployed = (first: object, second: object) => {
    writeFileSync(join(folder, 'first.json'), JSON.stringify(first));
    writeFileSync(join(folder, 'second.json'), JSON.stringify(second));
    const artifacts = { First: stack('first.json'), Second: stack('second.json') };
    writeFileSync(join(folder, 'manifest.json'), JSON.stringify({ version: '54.0.0', artifacts }));
    return spawnCliJson(['deploy', '.', '--runtime', 'simulation'], folder).result;
  };
  const { stacks, diagnosis } = deployed(reads, creates);
  assert.match(stacks[0]?.failure?.reason ?? '', /^Unable to fetch parameters \[\/net\/vpc\]/);
  assert.match(diagnosis[0]?.hint ?? '', /^The SSM parameter is read before it is created/);
  assert.equal(deployed(creates, reads).verdict, 'stable');
});
