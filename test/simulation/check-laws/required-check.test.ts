// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  add,
  type Edit,
  GATE,
  NO_POLICY,
  RESTART,
  set,
  setContainer,
  writeService,
} from '../../integration/check/logged-service.ts';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository, git } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const STRICT = [...GATE, '--strict'];
const CONFIG = 'overcast-cfn.yml';

const table = (TableName: string) => ({
  Type: 'AWS::DynamoDB::Table',
  Properties: {
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
  },
});
const TABLES: Edit = (template) =>
  add('Resources', { Orders: table('orders'), Users: table('users') })(template);
const remove =
  (id: string): Edit =>
  ({ Resources }) =>
    Reflect.deleteProperty(Resources, id);
const REMOTE = add('Resources', {
  Alarms: {
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL: 'https://example.s3.amazonaws.com/alarms.yml' },
  },
});
const OUTSIDE = set('Service', { TaskDefinition: 'shop:7' });
const INVALID = add('Outputs', { Old: { Value: { Ref: 'Nothing' } } });
const MACRO: Edit = (template) => Object.assign(template, { Transform: 'TeamMacro' });

const CHANGES: Record<string, Edit[]> = {
  removal: [remove('Orders')],
  'two removals': [remove('Orders'), remove('Users')],
  replacement: [set('Orders', { TableName: 'orders-2' })],
  'another replacement': [set('Orders', { TableName: 'orders-3' })],
  risk: [NO_POLICY],
  error: [NO_POLICY, RESTART],
  'unchecked work': [OUTSIDE],
  'inconclusive run': [REMOTE],
};

async function pick<Item>(items: Item[], seed: number, count: number) {
  const picks = fc.shuffledSubarray(items, { minLength: count, maxLength: count });
  return (await fc.sample(picks, { seed, numRuns: 1 })).flat();
}

function readBlock(argv: string[], directory: string): string {
  const { code, stdout } = overcast([...argv, '--verbose'], directory);
  assert.notEqual(code, 0, stdout);
  assert.doesNotMatch(stdout, /--ignore|waivers|Metadata of/);
  const [block] = /^(accept:\n)?( {2}- \{ finding.*\n)+/m.exec(stdout) ?? assert.fail(stdout);
  return block.replaceAll(/<.*>/g, 'Agreed in review');
}

for (const seed of listSeeds(SEEDS / 50))
  test(`a change outside every input passes, seed ${seed}`, async (t) => {
    const [first, second] = await pick([REMOTE, OUTSIDE, INVALID, MACRO], seed, 2);
    const base = {
      'web.json': writeService(REMOTE, first),
      'jobs.json': writeService(second),
      'api.json': writeService(),
    };
    const paths = await pick(
      ['README.md', 'src/app.js', 'package.json', 'locales/en.json'],
      seed,
      2,
    );
    const directory = createRepository(
      t,
      base,
      Object.fromEntries(paths.map((one) => [one, '{}'])),
    );
    assert.equal(overcast(STRICT, directory).code, 0);
    writeFiles(directory, { 'api.json': writeService(RESTART) });
    assert.equal(overcastJson(STRICT, directory).code, 0);
    writeFiles(directory, { 'web.json': writeService(REMOTE, first, RESTART) });
    assert.equal(overcast(STRICT, directory).code, 5);
  });

for (const [index, [name, edits]] of Object.entries(CHANGES).entries())
  test(`the printed block accepts its change and no other: ${name}`, async (t) => {
    const write = (...more: Edit[]) => ({ 'web.json': writeService(TABLES, ...more) });
    const directory = createRepository(t, write(), write(...edits));
    const { verdict } = overcastJson(STRICT, directory).result;
    writeFiles(directory, { [CONFIG]: readBlock(STRICT, directory) });
    const { code, result } = overcastJson(STRICT, directory);
    assert.deepEqual([code, result.verdict, result.acceptance?.stale], [0, verdict, []]);

    const others = Object.keys(CHANGES).filter(
      (one) => one !== name && !(name === 'two removals' && one === 'removal'),
    );
    for (const seed of listSeeds(SEEDS / 200))
      for (const other of await pick(others, seed + index, 3))
        assert.notEqual(
          overcast(STRICT, writeFiles(directory, write(...(CHANGES[other] ?? [])))).code,
          0,
          other,
        );
    writeFiles(directory, write(...edits, setContainer({ Memory: 99_999 })));
    assert.notEqual(overcast(STRICT, directory).code, 0);
  });

const merge = (directory: string) => {
  git(directory, 'add', '.');
  git(directory, 'commit', '-m', 'Merge the change');
};

const ERRORS: Record<string, Edit> = {
  'an unknown property': add('Resources', {
    Jobs: { Type: 'AWS::SQS::Queue', Properties: { QueueNames: 'jobs' } },
  }),
  'an unknown property of the lost table': set('Orders', { Colour: 'red' }),
  'an unknown key of a container': setContainer({ Colour: 'red' }),
  'a rejected value': set('Task', { Cpu: '300' }),
  'an unknown type': add('Resources', { Other: { Type: 'AWS::SQS::Queues' } }),
  'an unknown attribute': add('Outputs', { Old: { Value: { 'Fn::GetAtt': 'Users.Colour' } } }),
  'an unresolved name': INVALID,
  'an unknown section': add('Colours', { Red: {} }),
  'a malformed condition': add('Conditions', { Never: { 'Fn::Equals': ['a'] } }),
  'an unknown type of a parameter': add('Parameters', { Size: { Type: 'Colour', Default: 'a' } }),
  'a cycle': ({ Resources }) => Object.assign(Resources.Task, { DependsOn: 'Service' }),
  'a task that cannot start': (template) => [NO_POLICY(template), RESTART(template)],
};

for (const [name, error] of Object.entries(ERRORS))
  test(`an accepted error does not hide a later loss of data: ${name}`, (t) => {
    const argv = [...GATE, '--fail-on', 'warning'];
    const write = (...more: Edit[]) => ({ 'web.json': writeService(TABLES, ...more) });
    const directory = createRepository(t, write(), write(error));
    const isOffered = overcastJson(argv, directory).result.acceptance?.offered.length !== 0;
    assert.equal(isOffered, !/section|condition/.test(name));
    if (!isOffered) return;
    merge(writeFiles(directory, { [CONFIG]: readBlock(argv, directory) }));
    assert.equal(
      overcast(
        argv,
        writeFiles(directory, write(error, set('Users', { DeletionProtectionEnabled: true }))),
      ).code,
      0,
    );
    for (const loss of [remove('Orders'), set('Orders', { TableName: 'sales' })]) {
      const { code, result } = overcastJson(argv, writeFiles(directory, write(error, loss)));
      const added = result.diagnosis.filter(({ introduced }) => introduced).map((one) => one.code);
      assert.deepEqual([code, added], [6, ['DATA-LOSS']]);
    }
  });

for (const seed of listSeeds(SEEDS / 100))
  test(`an old error of a nested stack does not return as a failed rollback, seed ${seed}`, async (t) => {
    const nest = (TemplateURL: string, Parameters = {}) => ({
      Type: 'AWS::CloudFormation::Stack',
      Properties: { TemplateURL, Parameters },
    });
    const users = await pick(['Jobs', 'Mail', 'Reports'], seed, 1 + (seed % 2));
    const Subnet = { 'Fn::GetAtt': 'Network.Outputs.SubnetId' };
    const write = (...more: Edit[]) => ({
      'network.json': JSON.stringify({
        Resources: { Topic: { Type: 'AWS::SNS::Topic' } },
        Outputs: { Subnet: { Value: 'a' } },
      }),
      'user.json': JSON.stringify({
        Parameters: { Subnet: { Type: 'String' } },
        Resources: { Topic: { Type: 'AWS::SNS::Topic', Properties: { TopicName: { Ref: 'No' } } } },
        Outputs: { Arn: { Value: { Ref: 'Topic' } } },
      }),
      'web.json': writeService(
        TABLES,
        add('Resources', { Network: nest('network.json') }),
        ...users.flatMap((id) => [
          add('Resources', { [id]: nest('user.json', { Subnet }) }),
          add('Outputs', { [id]: { Value: { 'Fn::GetAtt': `${id}.Outputs.Arn` } } }),
        ]),
        ...more,
      ),
    });
    const directory = createRepository(t, write(), write());
    const listNew = (edit: Edit) =>
      overcastJson(GATE, writeFiles(directory, write(edit)))
        .result.diagnosis.filter(({ introduced, severity }) => introduced && severity !== 'note')
        .map(({ logicalId }) => logicalId);
    assert.deepEqual(listNew(set('Users', { TableClass: 'STANDARD' })), []);
    assert.deepEqual(listNew(set('Task', { Cpu: '300' })), ['Task']);
    assert.deepEqual(listNew(remove('Orders')), ['Orders']);
  });

test('every report shows the reason, and a stale entry is only a note', (t) => {
  const write = (name: string) => ({
    'web.json': writeService(TABLES, set('Orders', { TableName: name })),
  });
  const directory = createRepository(t, write('first'), write('second'));
  const block = readBlock(STRICT, directory);
  writeFiles(directory, { [CONFIG]: block });
  const reports = ['markdown', 'html', 'junit', 'sarif'].map((name) =>
    join(createTempDir(t), name),
  );
  const { stdout } = overcast(
    [...STRICT, ...reports.flatMap((one) => ['--report', `${basename(one)}=${one}`])],
    directory,
  );
  for (const text of [stdout, ...reports.map((one) => readFileSync(one, 'utf8'))])
    assert.match(text, /Agreed\s+in\s+review/);
  overcast([...STRICT, '--apply'], directory);
  assert.match(readFileSync(join(directory, 'web.json'), 'utf8'), /second/);

  git(directory, 'add', '.');
  git(directory, 'commit', '-m', 'Rename the table');
  const later = overcast(STRICT, directory);
  assert.equal(later.code, 0);
  assert.match(later.stdout, /note: .*accepts DATA-LOSS of web\/Orders[\s\S]*NOTHING SIMULATED/);
  writeFiles(directory, write('third'));
  writeFiles(directory, { [CONFIG]: block + readBlock(STRICT, directory) });
  assert.equal(overcast(STRICT, directory).code, 0);
});

test('a change between two assemblies can be accepted', (t) => {
  const artifacts = {
    web: {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile: 'web.template.json' },
    },
  };
  const write = (folder: string, ...edits: Edit[]) => ({
    [`${folder}/manifest.json`]: JSON.stringify({ version: '36.0.0', artifacts }),
    [`${folder}/web.template.json`]: writeService(TABLES, ...edits),
  });
  const directory = writeFiles(createTempDir(t), {
    ...write('old'),
    ...write('new', remove('Orders')),
  });
  const argv = ['check', '--assembly', 'new', '--base-assembly', 'old', '--only-new', '--strict'];
  writeFiles(directory, { [CONFIG]: readBlock(argv, directory) });
  assert.equal(overcast(argv, directory).code, 0);
  assert.equal(overcast(argv, writeFiles(directory, write('new', remove('Users')))).code, 6);
});

test('a stack without a service or a command is created and updated like any other', (t) => {
  const write = (name: string) => ({
    'data.json': JSON.stringify({ Resources: { Orders: table(name) } }),
  });
  const web = { 'web.json': writeService() };
  const { code, result } = overcastJson(STRICT, createRepository(t, web, write('first')));
  assert.deepEqual([code, result.stacks.at(-1)?.operation], [0, 'CREATE']);
  assert.equal(
    overcast(STRICT, createRepository(t, { ...web, ...write('first') }, write('second'))).code,
    6,
  );
});

const APP = {
  'cdk.json': '{ "app": "node app.js" }',
  'app.js': `const { readFileSync, writeFileSync } = require('fs');
    const write = (name, body) => writeFileSync(process.env.CDK_OUTDIR + '/' + name, JSON.stringify(body));
    const Data = { type: 'aws:cloudformation:stack', properties: { templateFile: 'data.json' } };
    write('manifest.json', { version: '36.0.0', artifacts: { Data } });
    write('data.json', { Resources: require('./tables.js') });`,
};

for (const [name, others] of Object.entries({
  alone: {},
  'beside a service': { 'web.json': writeService() },
}))
  test(`a CDK app without a service is checked if its stacks change, ${name}`, (t) => {
    const write = (tables: object) => ({
      'tables.js': `module.exports = ${JSON.stringify(tables)}`,
    });
    const Orders = table('orders');
    const base = { ...others, ...APP, ...write({ Orders }) };
    const directory = createRepository(t, base, { 'README.md': 'Shop' });
    assert.match(overcast(STRICT, directory).stdout, /^NOTHING SIMULATED.*passes/ms);
    writeFiles(directory, write({ Orders, Users: table('users') }));
    const { code, result } = overcastJson(STRICT, directory);
    assert.deepEqual([code, result.stacks.at(-1)?.operation], [0, 'UPDATE']);
    writeFiles(directory, write({ Orders: table('sales') }));
    writeFiles(directory, { [CONFIG]: readBlock(STRICT, directory) });
    assert.equal(overcast(STRICT, directory).code, 0);
  });

const LOOKS_GENERATED = [
  fc.stringMatching(/^[0-9a-f]{64}$/),
  fc.stringMatching(/^19\d{11}$/),
  fc.stringMatching(/^20[1-9]\d-0[1-9]-1\dT1\d$/),
];

for (const seed of listSeeds(SEEDS / 200))
  for (const [kind, values] of LOOKS_GENERATED.entries())
    for (const isApp of [false, true])
      test(`an entry does not accept another hash or time that ${isApp ? 'an app' : 'a template'} states, seed ${seed}.${kind}`, async (t) => {
        const unique = fc.uniqueArray(values, { minLength: 3, maxLength: 3 });
        const [base = {}, first = {}, second = {}] = (await fc.sample(unique, { seed, numRuns: 1 }))
          .flat()
          .map(
            (TableName): Record<string, string> =>
              isApp
                ? {
                    ...APP,
                    'tables.js': `const Orders = ${JSON.stringify(table(TableName))};
                  const built = [Date.now(), new Date().toISOString(), require('crypto').randomBytes(32).toString('hex')];
                  module.exports = { Orders: { ...Orders, Metadata: { built } } };`,
                  }
                : { 'web.json': writeService(TABLES, set('Orders', { TableName })) },
          );
        const directory = createRepository(t, base, first);
        writeFiles(directory, { [CONFIG]: readBlock(STRICT, directory) });
        assert.equal(overcast(STRICT, directory).code, 0);
        assert.equal(overcast(STRICT, writeFiles(directory, second)).code, 6);
      });

test('an app whose service an unset variable may enable is refused, unless no input changed', (t) => {
  const tables = `module.exports = process.env.WITH_SERVICE === 'sure' ? {} : ${JSON.stringify({ Orders: table('orders') })}`;
  const directory = createRepository(t, { ...APP, 'tables.js': tables }, { 'README.md': 'Shop' });
  assert.equal(overcast(STRICT, directory).code, 0);
  const { code, stdout } = overcast(STRICT, writeFiles(directory, { 'tables.js': `${tables};` }));
  assert.deepEqual([code, /has a container service/.test(stdout)], [2, true]);
});

test('a repair passes, unless it harms the last valid version', (t) => {
  const [valid = {}, invalid = {}] = [undefined, INVALID].map((edit) => ({
    'web.json': writeService(TABLES, edit),
  }));
  assert.equal(overcast(STRICT, createRepository(t, invalid, valid)).code, 0);
  const directory = createRepository(t, valid, invalid);
  git(directory, 'commit', '-am', 'Add an output');
  const codes = [RESTART, remove('Orders')].map(
    (edit) =>
      overcast(STRICT, writeFiles(directory, { 'web.json': writeService(TABLES, edit) })).code,
  );
  assert.deepEqual(codes, [0, 6]);
});
