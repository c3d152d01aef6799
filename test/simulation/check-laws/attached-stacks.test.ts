// @slow
// Moving a resource that attaches to another into a stack of its own changes no verdict.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository, git } from '../../integration/check/sample-repository.ts';
import {
  ATTACHMENTS,
  createResources,
  deployInOrder,
  ref,
  resource,
  rule,
  splitIntoStacks,
} from '../../support/attached-project.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  listNewCodes,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const OLD_FAULTS = {
  'an unknown reference': resource('SQS::Queue', { QueueName: ref('Nothing') }),
  'an unknown property': resource('SQS::Queue', { Color: 'red' }),
  'a failing resource': resource('EC2::Subnet', { VpcId: ref('Vpc'), CidrBlock: '192.168.0.0/24' }),
  'a failing attachment': resource('EC2::VPCEndpoint', { VpcId: ref('Vpc'), Color: 'red' }),
};

for (const seed of listSeeds(SEEDS / 16)) {
  const { one } = createChooser(seed);
  const moved = ATTACHMENTS[seed % ATTACHMENTS.length];
  const [egress, link, name] = [
    one(['route', 'endpoints'] as const),
    one(['export', 'ssm']),
    one(['extras', 'zone']),
  ];
  test(`${moved} counts in a stack of its own: ${egress}, ${link}, ${name}, seed ${seed}`, async (t) => {
    const resources = createResources(egress);
    const { [moved]: _, ...lacking } = resources;
    const places = { [one(ATTACHMENTS)]: 'second', [moved]: name };
    const run = async (files) => (await checkProject(t, files)).result.verdict;
    assert.equal(await run(splitIntoStacks(resources, {}, link)), 'stable');
    assert.equal(await run(splitIntoStacks(resources, places, link)), 'stable');
    assert.notEqual(await run(splitIntoStacks(lacking, places, link)), 'stable');
  });
}

for (const [title, Old] of Object.entries(OLD_FAULTS))
  test(`${title} in such a stack neither blocks the service nor hides a new fault`, async (t) => {
    const build = (edit = (_resources): unknown => undefined) => {
      const resources = { ...createResources(), Old };
      edit(resources);
      return splitIntoStacks(resources, { Ingress: 'extras', Old: 'extras' });
    };
    const gate = async (edit) => (await checkPullRequest(t, build(), build(edit), '--strict')).code;
    assert.equal((await checkProject(t, build())).code, 0);
    assert.equal(await gate((all) => (all.Task.Properties.Memory = '1024')), 0);
    assert.notEqual(await gate((all) => (all.Task.Properties.Memory = '100')), 0);
    const closed = await checkPullRequest(
      t,
      build(),
      build((all) => Object.assign(all.Ingress.Properties, { FromPort: 9, ToPort: 9 })),
    );
    assert.notEqual(closed.code, 0);
    const sound = build((all) => {
      all.Old = resource('EC2::RouteTable', { VpcId: ref('Vpc') });
    });
    assert.notEqual(
      (await checkPullRequest(t, sound, { ...sound, 'extras.json': build()['extras.json'] })).code,
      0,
    );
  });

test('a stack is left out if the commands omit it, or if it is for another environment', async (t) => {
  const files = splitIntoStacks(createResources(), { Egress: 'routes' });
  const run = async (all) => (await checkProject(t, all)).code;
  assert.equal(await run({ ...files, ...deployInOrder('platform', 'routes', 'web') }), 0);
  assert.equal(await run({ ...files, 'overcast-cfn.yml': 'region: us-east-1' }), 0);
  assert.equal(await run({ ...files, ...deployInOrder('platform', 'web') }), 1);
  assert.equal(
    await run(
      splitIntoStacks(createResources(), {
        Egress: 'routes-dev',
        Task: 'web-prod',
        Service: 'web-prod',
      }),
    ),
    1,
  );
});

test('a rule that needs the stack of the service follows it', async (t) => {
  const resources = createResources();
  resources.Database = resource('RDS::DBInstance', {
    Engine: 'postgres',
    DBInstanceClass: 'db.t4g.micro',
    AllocatedStorage: '20',
    MasterUsername: 'shop',
    ManageMasterUserPassword: true,
    DBSubnetGroupName: ref('Subnets'),
    VPCSecurityGroups: [ref('Shared')],
  });
  resources.Subnets = resource('RDS::DBSubnetGroup', {
    DBSubnetGroupDescription: 'shop',
    SubnetIds: [ref('A'), ref('B')],
  });
  resources.Task.Properties.ContainerDefinitions[0].Environment = [
    { Name: 'DB_HOST', Value: { 'Fn::GetAtt': ['Database', 'Endpoint.Address'] } },
  ];
  const places = { Database: 'web', Tasks: 'web', Ingress: 'web', Access: 'access' };
  const isBlocked = async () =>
    (await checkProject(t, splitIntoStacks(resources, places))).result.diagnosis.some(
      ({ code }) => code === 'CONNECTION-BLOCKED',
    );
  assert.equal(await isBlocked(), true);
  resources.Access = resource('EC2::SecurityGroupIngress', {
    IpProtocol: 'tcp',
    FromPort: 5432,
    ToPort: 5432,
    GroupId: ref('Shared'),
    SourceSecurityGroupId: ref('Tasks'),
  });
  assert.equal(await isBlocked(), false);
});

test('an attachment keeps the resources whose attributes it needs', async (t) => {
  const resources = { ...createResources(), Old: OLD_FAULTS['an unknown property'] };
  resources.Egress.Properties.GatewayId = { 'Fn::GetAtt': ['Gateway', 'InternetGatewayId'] };
  const places = Object.fromEntries(
    ['Egress', 'Gateway', 'Attached', 'Old'].map((id) => [id, 'extras']),
  );
  assert.equal((await checkProject(t, splitIntoStacks(resources, places))).code, 0);
});

test('an example adds nothing, and an old conflict with an unstated stack hides no new fault', async (t) => {
  assert.equal(
    (await checkProject(t, splitIntoStacks(createResources(), { Egress: 'examples/routes' }))).code,
    1,
  );
  const resources = { ...createResources(), Rival: rule(1) };
  resources.Service.DependsOn = ['Rule'];
  const base = splitIntoStacks(resources, { Rule: 'web', Rival: 'maintenance' });
  assert.equal((await checkProject(t, base)).code, 0);
  const head = { ...base, 'web.json': base['web.json'].replace('"ENABLED"', '"DISABLED"') };
  assert.equal((await checkPullRequest(t, base, head)).code, 1);
});

test('a script must deploy an attachment before the change that needs it', async (t) => {
  const base = splitIntoStacks(createResources(), { Ingress: 'extras' });
  const head = {
    ...base,
    'web.json': base['web.json'].replaceAll('3000', '3001'),
    'extras.json': base['extras.json'].replace('"ToPort": 3000', '"ToPort": 3001'),
  };
  const run = async (script) =>
    (await checkPullRequest(t, { ...base, ...script }, { ...head, ...script })).code;
  assert.equal(await run(deployInOrder('platform', 'extras', 'web')), 0);
  assert.equal(await run(deployInOrder('platform', 'web', 'extras')), 1);
});

test('an attachment that only one environment deploys does not serve another', async (t) => {
  const scripts = (...names: string[][]) =>
    Object.fromEntries(
      ['dev', 'prod'].map((stage, at) => [
        `deploy-${stage}.sh`,
        deployInOrder(...names[at])['deploy.sh'].replace(/--stack-name \w+/g, `$&-${stage}`),
      ]),
    );
  const [without, all] = [
    ['platform', 'web'],
    ['platform', 'routes', 'web'],
  ];
  const base = { ...splitIntoStacks(createResources()), ...scripts(without, without) };
  const moved = splitIntoStacks(createResources(), { Egress: 'routes' });
  const run = async (stated) =>
    (await checkProject(t, { ...base, ...moved, ...stated }, '--environment', 'prod')).code;
  assert.equal(await run(scripts(all, all)), 0);
  assert.equal(await run(scripts(all, without)), 1);
});

test('a restriction that no command deploys neither blocks a service nor hides its fault', async (t) => {
  const resources = {
    ...createResources(),
    Acl: resource('EC2::NetworkAcl', { VpcId: ref('Vpc') }),
    Isolation: resource('EC2::SubnetNetworkAclAssociation', {
      SubnetId: ref('A'),
      NetworkAclId: ref('Acl'),
    }),
  };
  const files = splitIntoStacks(resources, { Acl: 'quarantine', Isolation: 'quarantine' });
  const { code, result } = await checkProject(t, files);
  assert.equal(code, 0);
  assert.match(JSON.stringify(result.diagnosis), /If quarantine\.json is deployed/);
  assert.equal(
    (await checkProject(t, { ...files, ...deployInOrder('platform', 'quarantine', 'web') })).code,
    1,
  );
  const closed = { ...files, 'web.json': files['web.json'].replaceAll('3000', '3001') };
  assert.equal((await checkPullRequest(t, files, closed)).code, 1);
});

test('a change that needs an attachment which no command deploys passes with that condition', async (t) => {
  const resources = createResources();
  resources.Debug = resource('EC2::SecurityGroupIngress', {
    ...resources.Ingress.Properties,
    ToPort: 9000,
  });
  const { Ingress, ...lacking } = resources;
  const [base, head] = [resources, lacking].map((all) => splitIntoStacks(all, { Debug: 'debug' }));
  const { code, result } = await checkPullRequest(t, base, head);
  assert.deepEqual([code, listNewCodes(result)], [6, ['MAY-BE-REJECTED']]);
  const stated = { 'overcast-cfn.yml': 'stacks: { debug: {} }' };
  assert.equal((await checkPullRequest(t, { ...base, ...stated }, { ...head, ...stated })).code, 0);
});

test('a stack with an old fault cannot add what a change needs', async (t) => {
  const resources = { ...createResources(), Old: OLD_FAULTS['an unknown reference'] };
  const script = deployInOrder('platform', 'extras', 'web');
  const base = { ...splitIntoStacks(resources, { Ingress: 'extras', Old: 'extras' }), ...script };
  const head = {
    ...base,
    'web.json': base['web.json'].replaceAll('3000', '3001'),
    'extras.json': base['extras.json'].replace('"ToPort": 3000', '"ToPort": 3001'),
  };
  const { result } = await checkPullRequest(t, base, head);
  assert.deepEqual(
    [result.failsLikeBase, listNewCodes(result).includes('TASK-CANNOT-REACH')],
    [undefined, true],
  );
});

test('a repair replays the history once, whatever readings are tried', async (t) => {
  const script = deployInOrder('platform', 'extras', 'web');
  const generate = (version: number, isBroken: boolean, Old?: object) => {
    const resources = {
      ...createResources(),
      ...(Old && { Old }),
      Jobs: resource('SQS::Queue', { DelaySeconds: version }),
    };
    const files = splitIntoStacks(resources, { Ingress: 'extras', Old: 'extras', Jobs: 'web' });
    const web = isBroken ? files['web.json'].replaceAll('3000', '3001') : files['web.json'];
    return { ...files, ...script, 'web.json': web };
  };
  const countReplays = async (Old?: object) => {
    const directory = createRepository(t, generate(1, false, Old));
    writeFiles(directory, generate(2, true, Old));
    git(directory, 'commit', '--quiet', '--all', '--message', 'Change the port');
    writeFiles(directory, generate(2, false, Old));
    const steps: string[] = [];
    const { result } = await runCheck(createWorkspace(), {
      directory,
      base: 'HEAD',
      onlyNew: true,
      step: (text) => steps.push(text),
    });
    assert.deepEqual(listNewCodes(result), []);
    return steps.filter((text) => text.includes('still deployed')).length;
  };
  const once = await countReplays();
  assert.ok(once > 0);
  assert.equal(await countReplays(OLD_FAULTS['a failing resource']), once);
});
