import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ajv } from 'ajv';
import { REPORTS, renderResult, renderTreeFrame } from '../../../src/output/render/index.ts';
import { buildLanes } from '../../../src/output/render/reports/lanes.ts';
import { outlineStacks } from '../../../src/output/render/reports/outline.ts';
import { ROOT } from '../../support/root.ts';
import { createStackFolder } from '../../support/stack-folder.ts';

const WEB = readFileSync(join(ROOT, 'templates/web-service.yml'), 'utf8');
const validate = new Ajv({ strict: false }).compile(
  JSON.parse(readFileSync(join(ROOT, 'data/result.schema.json'), 'utf8')),
);

async function deployChanged(t: TestContext, from: string | RegExp, to: string, base = WEB) {
  const template = base.replace(from, to);
  assert.notEqual(template, base);
  const result = await createStackFolder(t).deploy(template, { predict: false });
  assert.equal(validate(result), true, JSON.stringify(validate.errors));
  const hops = result.diagnosis[0]?.networkPath ?? [];
  const path = hops.map(({ kind, problem }) => (problem ? `${kind} ✗ ${problem}` : kind));
  return { result, hops, path: path.join(' → ') };
}

test('a missing public IP marks the task, and every format states the cause once', async (t) => {
  const { result, hops, path } = await deployChanged(t, 'Ip: ENABLED', 'Ip: DISABLED');
  assert.equal(
    path,
    'task ✗ No public IP address → subnet → route-table → security-group → destination',
  );
  assert.deepEqual([hops[0]?.names, hops[1]?.names], [['Service'], ['SubnetOne']]);
  const terminal = renderResult(result, { color: 0, verbose: false });
  for (const text of [terminal, REPORTS.markdown(result), REPORTS.html(result)]) {
    assert.equal(text.split('network interface has no public IP').length - 1, 1, text);
    assert.match(text, /same cause blocks access to CloudWatch Logs/);
  }
  assert.match(REPORTS.html(result), /<li class="blocked"><b>Task<\/b> <span>Service<\/span>/);
});

/** Adds a second service with its own task definition and image. */
function addService(template: string): string {
  const copy = (id: string) =>
    new RegExp(`^  ${id}:\\n( {4}.*\\n)+`, 'm').exec(template)?.[0] ?? '';
  const task = copy('TaskDefinition')
    .replace('TaskDefinition:', 'SecondTask:')
    .replace('!Ref Image', 'example.com/second:1');
  const service = copy('Service')
    .replace('Service:', 'Second:')
    .replace('!Ref TaskDefinition', '!Ref SecondTask');
  return template.replace(/^Resources:\n/m, (heading) => `${heading}${task}${service}`);
}

test('a missing route that stops two services is one finding, and marks the route table', async (t) => {
  const route = /AWS::EC2::Route\n( {4}.*\n)+/;
  const nothing = 'AWS::CloudFormation::WaitConditionHandle\n';
  const { result, path } = await deployChanged(t, route, nothing, addService(WEB));
  assert.equal(
    path,
    'task → subnet → route-table ✗ No usable route → security-group → destination',
  );
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  assert.equal(errors.length, 1);
  for (const name of ['Service', 'Second']) {
    assert.match(JSON.stringify(errors[0]?.evidence), new RegExp(`service web-${name}-`));
    assert.match(REPORTS.markdown(result), new RegExp(`^- \`${name}\` .*CREATE_FAILED`, 'm'));
  }
});

test('two services that each lack a public IP remain two findings', async (t) => {
  const { result } = await deployChanged(t, /Ip: ENABLED/g, 'Ip: DISABLED', addService(WEB));
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  assert.deepEqual(errors.map(({ logicalId }) => logicalId).sort(), ['Second', 'Service']);
});

test('a network ACL that blocks is added as a hop', async (t) => {
  const associate = (subnet: string) =>
    `  ${subnet}Acl: { Type: AWS::EC2::SubnetNetworkAclAssociation, Properties: { SubnetId: !Ref ${subnet}, NetworkAclId: !Ref Acl } }\n`;
  const acl = `  Acl: { Type: AWS::EC2::NetworkAcl, Properties: { VpcId: !Ref Vpc } }\n${associate('SubnetOne')}${associate('SubnetTwo')}`;
  const { path } = await deployChanged(t, /^Resources:\n/m, `$&${acl}`);
  assert.match(path, /^task → subnet → route-table → network-acl ✗ Blocks TCP 443 .* → security/);
});

test('a load balancer that cannot reach its tasks marks their security group', async (t) => {
  const { path } = await deployChanged(
    t,
    /SourceSecurityGroupId: [^,}\n]*/,
    'CidrIp: 192.0.2.0/24',
  );
  assert.equal(
    path,
    'load-balancer → subnet → route-table → security-group → security-group ✗ No inbound rule for TCP 80 → task',
  );
});

test('the HTML report has no empty route table, and draws the container of a failed task as failed', async (t) => {
  const { result, hops } = await deployChanged(
    t,
    /SourceSecurityGroupId: .*/,
    'CidrIp: 192.0.2.0/24',
  );
  const networkPath = hops.map((hop) => (hop.kind === 'route-table' ? { ...hop, names: [] } : hop));
  const diagnosis = [{ ...result.diagnosis[0], networkPath }];
  assert.match(REPORTS.html(result), /<b>Route table/);
  assert.doesNotMatch(REPORTS.html({ ...result, diagnosis }), /<b>Route table/);
  const container = buildLanes(outlineStacks(result)[0]).find(({ depth }) => depth === 4);
  assert.equal(container?.bars[0]?.tone, 'bad');
});

test('reports lead with the failed stack and resource, and fold the rest', async (t) => {
  const { result } = await deployChanged(t, 'Ip: ENABLED', 'Ip: DISABLED');
  const stable = await createStackFolder(t).deploy(WEB, { stackName: 'first', predict: false });
  const both = { ...result, stacks: [...stable.stacks, ...result.stacks] };
  const markdown = REPORTS.markdown(both);
  assert.match(
    markdown,
    /^# ❌ FAILED\n[^#]*## ❌ web.*TASK-CANNOT-REACH.*Failed resources\*\*\n\n- `Service`/s,
  );
  assert.match(markdown, /other resources<\/summary>.*- `AWS::EC2::Subnet`: 2 `DELETE_COMPLETE`/s);
  assert.match(markdown, /<summary>1 stable stack<\/summary>\n\n## ✅ first/);
  const html = REPORTS.html(both);
  const lanes = [...html.matchAll(/class="name" title="([^"]*)"/g)].map(([, name]) => name);
  assert.deepEqual(lanes.slice(0, 2), ['web', 'Service']);
  assert.match(
    html,
    /<summary class="lane"[^>]*><span class="name" title="AWS::EC2::Subnet \(2\)"/,
  );
  assert.match(html, /<details class="stack"><summary><b class="stable">stable<\/b> first/);
});

test('the live tree keeps the failed service and its reason on top during the rollback', async (t) => {
  const frames: string[][] = [];
  await createStackFolder(t).deploy(WEB.replace('Ip: ENABLED', 'Ip: DISABLED'), {
    predict: false,
    view: (snapshot) =>
      frames.push(renderTreeFrame(snapshot(), { width: 80, height: 6, color: 0 })),
  });
  const rollback = frames.filter(([heading]) => heading?.includes('ROLLBACK'));
  assert.notEqual(rollback.length, 0);
  for (const [, first, reason] of rollback) {
    assert.match(`${first}\n${reason}`, /^ {2}✗ Service .*\n {6}\(service /);
  }
});
