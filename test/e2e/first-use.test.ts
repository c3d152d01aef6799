// @slow
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { COMMANDS } from '../../src/cli/main-help.ts';
import {
  COLUMNS,
  renderCheck,
  renderListing,
  renderResult,
} from '../../src/output/render/index.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createTempDir, overcast, overcastJson } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

const PARAMETER = 'Parameters:\n  Team: { Type: String }\n';
const BROKEN = PARAMETER + readFileSync(join(ROOT, 'templates/tutorial/web.yml'), 'utf8');
const SOUND = BROKEN.replaceAll('8080', '80');
const TOPIC = 'Resources:\n  Topic: { Type: AWS::SNS::Topic }\n';
const DEPLOY = ['deploy', 'web.yml', '--runtime', 'simulation'];
const create = (t, files) => writeFiles(createTempDir(t), files);
const countRows = (text) =>
  text
    .trimEnd()
    .split('\n')
    .reduce((sum, line) => sum + (Math.ceil(line.length / 80) || 1), 0);

test('-h fits 50 rows of 80 columns, and the main help has every command', () => {
  for (const command of [[], ...Object.keys(COMMANDS).map((name) => [name])]) {
    const { stdout, code } = overcast([...command, '-h']);
    assert.ok(code === 0 && countRows(stdout) <= 50, `${countRows(stdout)} rows: ${stdout}`);
  }
  assert.deepEqual(
    overcast(['-h'])
      .stdout.match(/(?<=^ {2})[a-z][a-z-]+(?= {2})/gm)
      .toSorted(),
    Object.keys(COMMANDS).toSorted(),
  );
});

for (const [template, rows, verdict] of [
  [SOUND, 12, 'STABLE'],
  [BROKEN, 25, 'WOULD HANG'],
])
  test(`${verdict} ends a result of at most ${rows} rows`, (t) => {
    const cwd = create(t, { 'web.yml': template });
    for (const [args, render] of [
      [[...DEPLOY, '--invent'], renderResult],
      [['explain'], renderResult],
      [['check'], renderCheck],
    ]) {
      const { result } = overcastJson(args, cwd);
      if (result.proof?.next) result.proof.next.command = 'overcast-cfn check';
      const text = render(result, { color: 0, verbose: false, width: 80 });
      assert.ok(countRows(text) <= rows, text);
      assert.match(text, new RegExp(`\n${verdict}  web.*\n(  .*\n)?$`));
      assert.equal(text.split(verdict).length, 2);
    }
  });

test('the sound samples fit 12 rows of 80 columns, and name the containers as the worry', (t) => {
  const outdir = createTempDir(t);
  const env = { ...process.env, CDK_OUTDIR: outdir };
  execFileSync(process.execPath, ['shop.js'], { cwd: join(ROOT, 'templates/shop'), env });
  const cwd = create(t, {
    'web.yml': readFileSync(join(ROOT, 'templates/web-service.yml'), 'utf8'),
  });
  for (const target of [outdir, 'web.yml'])
    for (const [args, render] of [
      [['deploy', target, '--runtime', 'simulation', '--ephemeral'], renderResult],
      [['check', target], renderCheck],
    ]) {
      const { result } = overcastJson(args, cwd);
      if (result.proof?.next) result.proof.next.command = 'overcast-cfn check';
      const text = render(result, { color: 0, verbose: false, width: 80 });
      assert.ok(countRows(text) <= 12, text);
      assert.match(text, /^Not checked {2}whether the containers start and stay healthy/m);
    }
});

test('a pasted line of the AWS CLI deploys locally, and other commands find its stack', (t) => {
  const cwd = create(t, {
    'web.yml': PARAMETER + TOPIC,
    'p.json': '[{"ParameterKey":"Team","ParameterValue":"blue"}]',
  });
  const line =
    'aws cloudformation deploy --template-file web.yml --stack-name shop --s3-bucket b --profile prod --notification-arns arn:a arn:b --no-fail-on-empty-changeset --parameter-overrides file://p.json';
  const { code, stderr } = overcast(line.split(' '), cwd);
  assert.equal(code, 0, stderr);
  assert.match(stderr, /--s3-bucket, --profile, .* have no effect/);
  assert.match(overcast(['describe'], cwd).stdout, /shop.*blue/s);
  assert.match(overcast(['delete', '--stack-name', 'shop'], cwd).stdout, /DELETE_COMPLETE/);
});

test('of --disable-rollback and its negation, the later one applies, as in the AWS CLI', (t) => {
  const options = ['--disable-rollback', '--no-disable-rollback'];
  const statuses = [options, options.toReversed(), []].map((given) => {
    const args = [...DEPLOY, '--invent', '--output', 'json', ...given];
    return JSON.parse(overcast(args, create(t, { 'web.yml': BROKEN })).stdout).stacks[0].status;
  });
  assert.deepEqual(statuses, ['ROLLBACK_COMPLETE', 'CREATE_FAILED', 'ROLLBACK_COMPLETE']);
});

test('only a pasted line can have global options and undeclared overrides', (t) => {
  const cwd = create(t, { 'topic.yml': TOPIC });
  const run = (line: string) => overcast(line.split(' '), cwd);
  const rest = '--stack-name shop --parameter-overrides Token=hunter2';
  assert.equal(run(`deploy topic.yml ${rest}`).code, 2);
  const { code, stdout, stderr } = run(
    `aws --region eu-west-1 --no-cli-pager cloudformation deploy --template-file topic.yml --output table ${rest}`,
  );
  assert.equal(code, 0, stderr);
  const explained = run('explain shop --output json').stdout;
  assert.match(explained, /eu-west-1/);
  assert.doesNotMatch(stdout + stderr + explained, /hunter2/);
});

test('check takes several templates, and refuses one that it would skip', (t) => {
  const cwd = create(t, {
    'topic.yml': TOPIC,
    'web.yml': BROKEN,
    'other.yml': SOUND,
    'notes.txt': 'Hello',
  });
  const { code, result } = overcastJson(['check', 'topic.yml', 'web.yml'], cwd);
  assert.deepEqual(
    [code, result.stacks.map(({ stackName }) => stackName).toSorted()],
    [3, ['topic', 'web']],
  );
  for (const second of ['absent.yml', 'notes.txt', '.'])
    assert.equal(overcast(['check', 'topic.yml', second], cwd).code, 2, second);
});

test('a stack that is created again keeps its placeholders, but not its given values', (t) => {
  for (const [options, code] of [
    [['--invent'], 0],
    [['--parameter-overrides', 'Team=a'], 2],
  ]) {
    const cwd = create(t, { 'web.yml': BROKEN });
    assert.match(overcast(DEPLOY, cwd).stdout, /deploy web\.yml --runtime simulation --invent$/m);
    assert.equal(overcast([...DEPLOY, ...options], cwd).code, 3);
    assert.equal(overcast(DEPLOY, writeFiles(cwd, { 'web.yml': SOUND })).code, code);
  }
});

test('a narrow table keeps its heading and its reasons', () => {
  const event = {
    Timestamp: '2026-01-01T00:00:00.000Z',
    ResourceStatus: 'CREATE_FAILED',
    LogicalResourceId: 'Balancer',
    ResourceType: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
    ResourceStatusReason: 'No subnets',
  };
  assert.match(
    renderListing([event], COLUMNS.events, 0, 80),
    /^Timestamp +ResourceStatus +LogicalResourceId\n.*Balancer\n {2}No subnets\n$/,
  );
});

test('a service event names the service, and not its scaling target', (t) => {
  const scaling = `  ServiceScaling:
    Type: AWS::ApplicationAutoScaling::ScalableTarget
    Properties: { MinCapacity: 1, MaxCapacity: 2, ServiceNamespace: ecs, ScalableDimension: "ecs:service:DesiredCount", ResourceId: !Sub "service/\${Cluster}/\${Service.Name}" }\n`;
  const cwd = create(t, { 'web.yml': BROKEN.replace('      ServiceName: web\n', '') + scaling });
  assert.match(overcast(['check'], cwd).stdout, /\(service Service\)/);
});

test('every page that the source names exists', () => {
  const pages = readdirSync(join(ROOT, 'src'), { recursive: true })
    .filter((name) => name.endsWith('.ts'))
    .flatMap(
      (name) =>
        readFileSync(join(ROOT, 'src', name), 'utf8').match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? [],
    );
  assert.ok(pages.length > 10);
  assert.deepEqual(
    pages.filter((page) => !existsSync(join(ROOT, page))),
    [],
  );
});
