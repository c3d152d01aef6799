// @slow
// A finding is as certain as its evidence: unknown values do not fail a change, and certain faults do.

import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository } from '../../integration/check/sample-repository.ts';
import { createResources, ref, resource } from '../../support/attached-project.ts';
import { overcast, overcastJson } from '../../support/command.ts';
import { type Files, listNewCodes } from '../../support/generated-project.ts';
import { sampleCases } from '../../support/seeds.ts';

function check(t: TestContext, base: Files, head: Files, ...options: string[]) {
  const command = ['check', '--base', 'HEAD', '--only-new', ...options];
  return overcastJson(command, createRepository(t, base, head));
}

function toFiles(edit: (all) => unknown = () => {}, Parameters = {}, more = {}) {
  const Resources = createResources();
  Resources.Service.DependsOn = ['Rule'];
  edit(Resources);
  return { 'web.json': JSON.stringify({ Parameters, Resources, ...more }, null, 2) };
}

const STRING = { Type: 'String' };
const sub = (text: string) => ({ 'Fn::Sub': text });
const addGroup = (VpcId: unknown) => (all) => {
  all.Other = resource('ElasticLoadBalancingV2::TargetGroup', {
    Name: 'other',
    Port: 80,
    Protocol: 'HTTP',
    VpcId,
  });
};
const addDatabase = (properties: object) => (all) => {
  all.Db = {
    ...resource('RDS::DBInstance', {
      Engine: 'postgres',
      DBInstanceClass: 'db.t3.micro',
      AllocatedStorage: '20',
      MasterUsername: 'shop',
      ManageMasterUserPassword: true,
      ...properties,
    }),
    UpdateReplacePolicy: 'Delete',
  };
};

describe('renaming a parameter changes no result', () => {
  const USES: readonly (readonly [string, object, (name: string) => (all) => void])[] = [
    ['an ID', { Type: 'AWS::EC2::VPC::Id' }, (name) => addGroup(ref(name))],
    [
      'the name of an import',
      STRING,
      (name) => addGroup({ 'Fn::ImportValue': sub(`\${${name}}-vpc`) }),
    ],
    [
      'a part of a name',
      STRING,
      (name) => addDatabase({ DBInstanceIdentifier: sub(`db-\${${name}}`) }),
    ],
    [
      'a NoEcho value',
      { ...STRING, NoEcho: true },
      (name) => addDatabase({ MasterUsername: ref(name) }),
    ],
    ['an SSM value', { Type: 'AWS::SSM::Parameter::Value<String>' }, (name) => addGroup(ref(name))],
    [
      'an allowed value',
      { ...STRING, AllowedValues: ['one', 'two'] },
      (name) => addDatabase({ DBName: ref(name) }),
    ],
  ];
  const NAMES = [
    ['First', 'Second'],
    ['NetworkId', 'Owner'],
    ['Account', 'SubnetName'],
  ];
  const cases = USES.flatMap((use) => NAMES.map((names) => [...use, names] as const));
  for (const [use, declaration, toEdit, names] of sampleCases(
    cases,
    (_, at) => at % 3 === Math.floor(at / 3) % 3,
  ))
    test(`for ${use}, from ${names.join(' to ')}`, (t) => {
      const [base, head] = names.map((name) => toFiles(toEdit(name), { [name]: declaration }));
      const { code, result } = check(t, base, head, '--strict');
      assert.deepEqual([code, listNewCodes(result)], [0, []]);
    });
});

describe('an unknown value in the place of another', () => {
  const NETWORK = { Network: STRING };
  const VALUES: Record<string, readonly [unknown, object]> = {
    'a literal': ['vpc-12345678', {}],
    'an import': [{ 'Fn::ImportValue': 'shared-vpc' }, {}],
    'a parameter': [ref('Network'), NETWORK],
    'an SSM value': [
      ref('Stored'),
      { Stored: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/shop/vpc' } },
    ],
  };
  const pairs = Object.keys(VALUES).flatMap((from) =>
    Object.keys(VALUES).flatMap((to) => (from === to ? [] : [[from, to]])),
  );
  for (const pair of sampleCases(
    pairs,
    ([from, to]) => to === 'a parameter' || from === 'a parameter',
  ))
    test(`is a warning if ${pair.join(' becomes ')}`, (t) => {
      const [base, head] = pair.map((name) => toFiles(addGroup(VALUES[name][0]), VALUES[name][1]));
      const { code, result } = check(t, base, head);
      const [warning, ...others] = result.diagnosis.filter(
        (one) => one.introduced && one.severity !== 'note',
      );
      assert.deepEqual([code, warning?.severity, others], [0, 'warning', []]);
      assert.match(warning.title, /if these differ/);
    });

  test('fails --strict if it would lose data, until the value is stated', (t) => {
    const base = toFiles(addDatabase({ DBInstanceIdentifier: 'db-orders' }));
    const head = toFiles(addDatabase({ DBInstanceIdentifier: sub(`db-\${Team}`) }), {
      Team: STRING,
    });
    const { code, result } = check(t, base, head, '--strict');
    const loss = result.diagnosis.find((one) => one.code === 'DATA-LOSS');
    assert.equal(code, 6);
    assert.match(`${loss.title} ${loss.hint}`, /if these differ: parameter Team .*Team=<value>/s);
    const state = (value: string) =>
      check(t, base, head, '--strict', '--parameter-overrides', `Team=${value}`);
    assert.equal(state('orders').code, 0);
    assert.doesNotMatch(
      state('other').result.diagnosis.find((one) => one.code === 'DATA-LOSS').title,
      /differ/,
    );
  });

  test('hides no other fault, and stated values that differ stay an error', (t) => {
    const base = toFiles(addGroup('vpc-12345678'));
    assert.equal(check(t, base, toFiles(addGroup('vpc-87654321'))).code, 1);
    const head = toFiles(addGroup(ref('Network')), NETWORK);
    assert.equal(check(t, base, head, '--parameter-overrides', 'Network=vpc-87654321').code, 1);
    const broken = check(t, base, {
      'web.json': head['web.json'].replace('"ENABLED"', '"DISABLED"'),
    });
    assert.ok(broken.code !== 0 && listNewCodes(broken.result).includes('TASK-CANNOT-REACH'));
  });
});

describe('an allowed value that a change breaks is named', () => {
  const size = (Cpu: string, AllowedValues: readonly string[]) =>
    toFiles((all) => Object.assign(all.Task.Properties, { Cpu, Memory: ref('Size') }), {
      Size: { ...STRING, AllowedValues },
    });
  for (const [before, after, allowed, broken] of [
    ['256', '1024', ['512', '2048'], '512'],
    ['1024', '256', ['2048', '4096'], '4096'],
    ['256', '512', ['2048', '1024', '8192'], undefined],
  ] as const)
    test(`from ${before} to ${after} CPU units with ${allowed}`, (t) => {
      const { code, result } = check(t, size(before, allowed), size(after, allowed), '--strict');
      const titles = result.diagnosis
        .filter((one) => one.introduced && one.severity !== 'note')
        .map(({ title }) => title.split(':')[0]);
      assert.deepEqual([code, titles], broken ? [6, [`If Size is ${broken}`]] : [0, []]);
    });
});

describe('a name that the schemas know', () => {
  for (const [logicalId, name, value] of [
    ['Service', 'PlacementStrategy', []],
    ['Service', 'ClusterArn', 'shop'],
    ['Service', 'ExecutionRoleArn', 'arn:aws:iam::000000000000:role/shop'],
    ['Task', 'EnableExecuteCommand', true],
    ['Task', 'DesiredCount', 1],
  ] as const)
    test(`${name} on ${logicalId} is an error, unless the CDK wrote it`, (t) => {
      const add = (all) => Object.assign(all[logicalId].Properties, { [name]: value });
      const findSeverity = (files: Files) =>
        overcastJson(['validate', 'web.json'], createRepository(t, files)).result.diagnosis.find(
          ({ code }) => code === 'PROPERTY-UNKNOWN',
        ).severity;
      const addPath = (all) =>
        add(all) && Object.assign(all[logicalId], { Metadata: { 'aws:cdk:path': 'Shop/Web' } });
      const bootstrapped = toFiles(add, { BootstrapVersion: { ...STRING, Default: '6' } });
      assert.deepEqual([toFiles(add), toFiles(addPath), bootstrapped].map(findSeverity), [
        'error',
        'warning',
        'warning',
      ]);
      assert.deepEqual(
        [check(t, toFiles(), toFiles(add)).code, check(t, toFiles(), bootstrapped).code],
        [1, 0],
      );
    });
});

test('a malformed declaration is an error, although the value of the parameter is a guess', (t) => {
  const command = {
    'deploy.sh':
      'aws cloudformation deploy --stack-name web --template-file web.json --capabilities CAPABILITY_IAM --parameter-overrides $(cat values)\n',
  };
  const declare = (declaration: object) => ({
    ...toFiles(undefined, { Image: { ...STRING, Default: 'a', ...declaration } }),
    ...command,
  });
  for (const declaration of [
    { Type: 'AWS::EC2::Image::Image::Id' },
    { MinLength: 'one' },
    { Type: undefined },
  ])
    assert.equal(check(t, declare({}), declare(declaration)).code, 2, JSON.stringify(declaration));
});

test('a new fault is reported behind an old error of its resource', (t) => {
  const edit = (more: object) =>
    toFiles((all) =>
      Object.assign(all.Targets.Properties, {
        HealthCheckIntervalSeconds: 10,
        HealthCheckTimeoutSeconds: 30,
        ...more,
      }),
    );
  for (const Name of ['a'.repeat(33), sub(`\${AWS::StackName}-${'a'.repeat(32)}`)])
    assert.equal(check(t, edit({}), edit({ Name })).code, 1);
});

test('percentages that block the next rollout get a warning, which is old afterward', (t) => {
  const stuck = (more = {}) =>
    toFiles((all) =>
      Object.assign(all.Service.Properties, {
        DesiredCount: 1,
        DeploymentConfiguration: {
          ...all.Service.Properties.DeploymentConfiguration,
          MinimumHealthyPercent: 50,
          MaximumPercent: 150,
        },
        ...more,
      }),
    );
  const { code, result } = check(t, toFiles(), stuck());
  assert.deepEqual([code, listNewCodes(result)], [0, ['ECS-ROLLOUT-HOLDS']]);
  assert.equal(check(t, stuck(), stuck({ HealthCheckGracePeriodSeconds: 90 }), '--strict').code, 0);
  assert.ok(
    listNewCodes(
      check(t, toFiles(), {
        'web.json': stuck()['web.json'].replace('"Cpu": "256"', '"Cpu": "256", "Family": "next"'),
      }).result,
    ).includes('ECS-ROLLOUT-HOLDS'),
  );
});

describe('an export that is removed with its import', () => {
  const topic = { Resources: { Topic: resource('SNS::Topic') } };
  const exported = {
    ...topic,
    Outputs: { Arn: { Value: ref('Topic'), Export: { Name: 'news' } } },
  };
  const importing = toFiles((all) =>
    Object.assign(all.Task.Properties.ContainerDefinitions[0], {
      Environment: [{ Name: 'TOPIC', Value: { 'Fn::ImportValue': 'news' } }],
    }),
  );
  for (const [order, code, codes] of [
    [['web', 'news'], 0, []],
    [['news', 'web'], 1, ['STACK-FAILED']],
    [[], 0, ['MAY-BE-REJECTED']],
  ] as const)
    test(`exits with ${code} if the order is ${order.join(', ') || 'open'}`, (t) => {
      const script = {
        'deploy.sh': order
          .map(
            (name) =>
              `aws cloudformation deploy --stack-name ${name} --template-file ${name}.json --capabilities CAPABILITY_IAM\n`,
          )
          .join(''),
      };
      const run = check(
        t,
        { ...importing, 'news.json': JSON.stringify(exported), ...script },
        { ...toFiles(), 'news.json': JSON.stringify(topic), ...script },
      );
      assert.deepEqual([run.code, listNewCodes(run.result)], [code, codes]);
    });

  test('fails if the importer, which the configuration puts first, needs a new export', (t) => {
    const config = { 'overcast-cfn.yml': 'stacks: { news: { dependsOn: [web] } }\n' };
    const base = { ...importing, 'news.json': JSON.stringify(exported) };
    const renamed = Object.entries(base).map(([name, text]) => [
      name,
      text.replace('"news"', '"letters"'),
    ]);
    assert.equal(check(t, base, { ...Object.fromEntries(renamed), ...config }).code, 2);
    assert.equal(
      check(t, base, { ...toFiles(), 'news.json': JSON.stringify(topic), ...config }, '--strict')
        .code,
      0,
    );
  });

  test('passes if a pipeline that is not read names the importer first', (t) => {
    const codes = [
      ['web', 'news'],
      ['news', 'web'],
    ].map((order) => {
      const Jenkinsfile = order
        .map((name) => `cfnUpdate(stack: '${name}', file: '${name}.json')\n`)
        .join('');
      return check(
        t,
        { ...importing, 'news.json': JSON.stringify(exported), Jenkinsfile },
        { ...toFiles(), 'news.json': JSON.stringify(topic), Jenkinsfile },
      ).code;
    });
    assert.deepEqual(codes, [0, 1]);
  });
});

test('a failed check prints its entries with --verbose, and one without a reason works with a note', (t) => {
  const addLogs = (all) => {
    for (const name of 'ABCDE')
      all[`Logs${name}`] = resource('Logs::LogGroup', { RetentionInDays: 2 });
  };
  const directory = createRepository(t, toFiles(), toFiles(addLogs));
  const run = (...options: string[]) =>
    overcast(['check', '--base', 'HEAD', '--only-new', ...options], directory);
  const [short, full] = [run().stdout, run('--verbose').stdout];
  assert.deepEqual(
    [short, full].map((text) => text.split('finding:').length - 1),
    [0, 5],
  );
  assert.match(short, /--verbose prints an entry/);
  writeFiles(directory, { 'overcast-cfn.yml': /^accept:\n( .*\n)+/m.exec(full)[0] });
  const { code, stdout } = run();
  assert.equal(code, 0);
  assert.match(stdout, /without a\s+reason/);
});

test('a renamed parameter that gets another variable can differ', (t) => {
  const version = (name: string, variable: string) => ({
    ...toFiles(addDatabase({ DBInstanceIdentifier: ref(name) }), { [name]: STRING }),
    'deploy.sh': `aws cloudformation deploy --stack-name web --template-file web.json --capabilities CAPABILITY_IAM --parameter-overrides ${name}="$${variable}"\n`,
  });
  const codes = ['OLD_NAME', 'NEW_NAME', 'SALES'].map(
    (variable) =>
      check(t, version('OldName', 'OLD_NAME'), version('NewName', variable), '--strict').code,
  );
  assert.deepEqual(codes, [0, 0, 6]);
});

test('an allowed value is named if it loses data or is removed, also under a new name', (t) => {
  const version = (name: string, large: string, AllowedValues = ['small', 'large']) =>
    toFiles(
      addDatabase({ DBInstanceIdentifier: { 'Fn::FindInMap': ['Names', ref(name), 'Db'] } }),
      { [name]: { ...STRING, AllowedValues } },
      { Mappings: { Names: { small: { Db: 'few' }, large: { Db: large } } } },
    );
  const list = (head: Files) => listNewCodes(check(t, version('Size', 'many'), head).result);
  assert.deepEqual(list(version('Tier', 'many')), []);
  for (const name of ['Size', 'Tier'])
    assert.ok(list(version(name, 'more')).includes('DATA-LOSS'), name);
  assert.deepEqual(list(version('Size', 'many', ['small'])), ['TEMPLATE-REFUSED']);
});

test('a new fault is reported behind an old invalid type of a parameter', (t) => {
  const version = (Memory: string) =>
    toFiles((all) => Object.assign(all.Task.Properties, { Memory }), { Team: { Type: 'Strin' } });
  assert.deepEqual(
    listNewCodes(check(t, version('512'), version('500')).result).filter(
      (code) => code !== 'BASE-FAILED',
    ),
    ['ECS-TASK-SIZE'],
  );
});
