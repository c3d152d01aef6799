import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import {
  createTempDir,
  listLastOperations,
  overcast,
  overcastJson,
} from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';
import { check, createApp, createRepository, git } from './sample-repository.ts';

const createFunction = (Runtime: string) => ({
  Type: 'AWS::Lambda::Function',
  Properties: {
    Runtime,
    Handler: 'index.handler',
    Code: { S3Bucket: 'code', S3Key: 'a.zip' },
    Role: 'arn:aws:iam::000000000000:role/function',
  },
});
const RETIRED = { ...createServiceResources(), Function: createFunction('nodejs4.3') };
const TOPIC = { Type: 'AWS::SNS::Topic' };
const BROKEN = {
  ...RETIRED,
  Queue: { Type: 'AWS::SQS::Queue', Properties: { QueueName: { Ref: 'Missing' } } },
};

const toFiles = (version: object | string) => ({
  'web.json': typeof version === 'string' ? version : JSON.stringify({ Resources: version }),
});

type Version = object | string;

/** Commits each version of the history, and leaves the change in the work tree. */
function createHistory(
  t: TestContext,
  history: readonly Version[],
  change: Version,
  write: (version: Version) => Record<string, string> = toFiles,
) {
  const directory = createRepository(t, write(history[0] ?? {}));
  for (const version of history.slice(1)) {
    writeFiles(directory, write(version));
    git(directory, 'commit', '--quiet', '--all', '--allow-empty', '--message', 'Change the stack');
  }
  return writeFiles(directory, write(change));
}

function checkDirectory(directory: string) {
  const args = ['check', '--base', 'HEAD', '--only-new', '--fail-on', 'warning'];
  const { result, code, stderr } = overcastJson(args, directory);
  const introduced = result.diagnosis
    .filter((one) => one.introduced && one.severity !== 'note')
    .map(({ code, logicalId }) => `${code} ${logicalId}`);
  return { ...result, introduced, code, stderr, operations: listLastOperations().length };
}

const checkChange = (...args: Parameters<typeof createHistory>) =>
  checkDirectory(createHistory(...args));

/** A new key replaces the table, which fails if it has a name. */
const withTable = (key: string, TableName?: string) => ({
  ...createServiceResources(),
  Orders: {
    Type: 'AWS::DynamoDB::Table',
    Properties: {
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      AttributeDefinitions: [{ AttributeName: key, AttributeType: 'S' }],
      KeySchema: [{ AttributeName: key, KeyType: 'HASH' }],
    },
  },
});
const [FIRST, FAILING] = [withTable('id', 'orders'), withTable('sku', 'orders')];

/** Takes the resources of each stack by its name. */
const toStacks = (version: Version) => ({
  'overcast-cfn.yml': JSON.stringify({
    stacks: { web: { template: 'web.json' }, jobs: { template: 'jobs.json' } },
  }),
  ...Object.fromEntries(
    Object.entries(version).map(([name, Resources]) => [
      `${name}.json`,
      JSON.stringify({ Resources }),
    ]),
  ),
});

const toEnvironments = (version: Version) => ({
  ...toFiles(version),
  'overcast-cfn.yml': JSON.stringify({
    stacks: { web: { template: 'web.json' } },
    environments: { dev: {}, test: { region: 'eu-west-1' }, prod: { region: 'us-west-2' } },
  }),
});

describe('check --only-new with an invalid base', () => {
  test('finds lost data in each environment that a malformed template hides', async (t) => {
    const stages = ['dev', 'staging', 'prod'];
    const toText = (key: string, stage: string, hasFiles: boolean) => {
      const Stage = { Type: 'String', ...(!hasFiles && { AllowedValues: stages, Default: 'dev' }) };
      const Conditions = { IsChanged: { 'Fn::Equals': [{ Ref: 'Stage' }, stage] } };
      const Resources = withTable({ 'Fn::If': ['IsChanged', key, 'id'] });
      return JSON.stringify({ Parameters: { Stage }, Conditions, Resources });
    };
    const files = Object.fromEntries(
      stages.map((Stage) => [`params/${Stage}.json`, JSON.stringify({ Stage })]),
    );
    const property = fc.property(
      fc.constantFrom(...stages),
      fc.constantFrom('id', 'sku'),
      fc.boolean(),
      (stage, key, hasFiles) => {
        const [valid, next] = ['id', key].map((one) => toText(one, stage, hasFiles));
        const write = (version) => ({ ...toFiles(version), ...(hasFiles && files) });
        const { code, introduced } = checkChange(t, [valid, `${valid}}`], next, write);
        assert.deepEqual([code, introduced], key === 'id' ? [0, []] : [6, ['DATA-LOSS Orders']]);
      },
    );
    const examples = [
      ['prod', 'sku', false],
      ['dev', 'sku', true],
      ['dev', 'id', true],
    ];
    await fc.assert(property, { seed: 1, numRuns: 8, examples, endOnFailure: true });
  });

  test('passes a repair of a stack that could not be created today', (t) => {
    const malformed = `${toFiles(RETIRED)['web.json']}}`;
    for (const invalid of [[BROKEN], [BROKEN, malformed], Array(6).fill(BROKEN)]) {
      const result = checkChange(t, [RETIRED, ...invalid], RETIRED);
      assert.deepEqual(
        [result.verdict, result.introduced, result.failedOnWarnings],
        ['stable', [], undefined],
      );
      assert.deepEqual(result.base, { target: 'HEAD', deployed: true, onlyNew: true });
      const warning = result.diagnosis.find(({ code }) => code === 'BASE-FAILED');
      assert.match(warning?.title ?? '', /compared with its ancestor [0-9a-f]{12}$/);
    }
  });

  test('offers no waiver for data that a change loses behind an old error', (t) => {
    const create = (key: string) => ({ ...withTable(key), Queue: BROKEN.Queue });
    const directory = createHistory(t, [withTable('id'), create('id')], create('sku'));
    const { code, stdout } = overcast(['check', '--base', 'HEAD', '--only-new'], directory);
    assert.equal(code, 5, stdout);
    assert.match(stdout, /DATA-LOSS.*^accept:.*finding: NOT-CHECKED/ms);
    assert.doesNotMatch(stdout, /waivers/);
  });

  test('does not blame the revert of a loss that an old error has kept from deploying', (t) => {
    const create = (key: string) => ({ ...withTable(key), Queue: BROKEN.Queue });
    const history = [withTable('id'), create('id'), create('sku')];
    const run = (key: string) =>
      overcast(['check', '--base', 'HEAD', '--only-new'], createHistory(t, history, create(key)));
    const [revert, other] = [run('id'), run('code')];
    assert(revert.code === 0 && !revert.stdout.includes('DATA-LOSS'), revert.stdout);
    assert(other.code !== 0 && other.stdout.includes('DATA-LOSS'), other.stdout);
  });

  test('does not let a waiver pass a repair whose deployed version is too old to find', (t) => {
    const broken = [1, 2, 3, 4, 5, 6, 7].map((at) => ({ ...BROKEN, [`Topic${at}`]: TOPIC }));
    const write = (version) => ({
      ...toFiles(version),
      'overcast-cfn.yml': 'waivers: { web: Old }',
    });
    const { code, acceptance } = checkChange(
      t,
      [withTable('id'), ...broken],
      withTable('sku'),
      write,
    );
    assert.deepEqual([code, acceptance?.offered.map((one) => one.finding)], [5, ['NOT-CHECKED']]);
    assert.equal(checkChange(t, [withTable('id'), BROKEN], withTable('id'), write).code, 0);
  });

  test('fails a repair only for the fault that it adds', (t) => {
    const change = { ...RETIRED, Other: createFunction('python2.7') };
    const result = checkChange(t, [RETIRED, BROKEN], change);
    assert.deepEqual([result.verdict, result.failsLikeBase], ['failed', undefined]);
    assert.deepEqual(result.introduced, ['SERVICE-REQUEST Other']);
  });

  test('fails a repair of one of two faults, unless the other was deployed before', (t) => {
    const faults = {
      Logs: [7, 8].map((days) => ({
        Type: 'AWS::Logs::LogGroup',
        Properties: { RetentionInDays: days },
      })),
      Task: ['512', '4096'].map((Memory) => createServiceResources({ task: { Memory } }).Task),
    };
    const create = (...faulty: string[]) => ({
      ...RETIRED,
      ...Object.fromEntries(
        Object.entries(faults).map(([id, versions]) => [id, versions[Number(faulty.includes(id))]]),
      ),
    });
    const history = [create(), create('Logs', 'Task')];
    for (const id of Object.keys(faults)) {
      const { introduced } = checkChange(t, history, create(id));
      assert.match(introduced.join(), new RegExp(`^\\S+ ${id}$`));
    }
    for (const [versions, change] of [
      [history, create()],
      [[create(), create('Logs'), create('Logs', 'Task')], create('Logs')],
    ]) {
      const { code, introduced } = checkChange(t, versions, change);
      assert.deepEqual([code, introduced], [0, []]);
    }
  });

  test('passes the upgrade of one of two resources that AWS has retired since', (t) => {
    const Properties = {
      Engine: 'aurora-mysql',
      EngineMode: 'serverless',
      MasterUsername: 'app',
      ManageMasterUserPassword: true,
    };
    const old = { ...RETIRED, Db: { Type: 'AWS::RDS::DBCluster', Properties } };
    const change = { ...old, Function: createFunction('nodejs22.x') };
    const { code, introduced } = checkChange(t, [createServiceResources(), old], change);
    assert.deepEqual([code, introduced], [0, []]);
  });

  test('synthesizes the app of the ancestor', (t) => {
    const directory = createRepository(t, createApp("'id'"), createApp('undeclared'));
    git(directory, 'commit', '--quiet', '--all', '--message', 'Break the app');
    const files = createApp("'sku'");
    const misspelled = files['web.in'].replace('Name: web', '$&\n          Comand: []');
    writeFiles(directory, { ...files, 'web.in': misspelled });
    const { base, losesData } = check(directory, '--only-new');
    assert.deepEqual([base?.deployed, losesData], [true, true]);
  });

  test('does not blame a change for the error of the base', (t) => {
    const result = checkChange(t, [RETIRED, BROKEN], BROKEN);
    assert.deepEqual([result.introduced, result.failsLikeBase], [[], true]);
  });

  test('creates the new version if none of the five ancestors is valid', (t) => {
    const invalid = [1, 2, 3, 4, 5, 6].map((at) => ({ ...BROKEN, [`Topic${at}`]: TOPIC }));
    for (const history of [[BROKEN], [RETIRED, ...invalid]]) {
      const result = checkChange(t, history, RETIRED);
      assert.deepEqual(
        [result.base?.createdInstead, result.verdict, result.introduced],
        [true, 'failed', []],
      );
    }
  });
});

describe('check --only-new after a failed update', () => {
  test('compares a revert with the version to which the stack rolled back', (t) => {
    const { code, diagnosis } = checkChange(t, [FIRST, FAILING], { ...FIRST, Topic: TOPIC });
    const warning = diagnosis.find((one) => one.code === 'BASE-FAILED');
    assert.equal(code, 0);
    assert.match(warning?.title ?? '', /compared with its ancestor [0-9a-f]{12}$/);
    assert.equal(warning?.evidence.length, 1);
  });

  test('passes the revert in every environment', (t) => {
    const { code, stacks } = checkChange(t, [FIRST, FAILING], FIRST, toEnvironments);
    assert.deepEqual([code, stacks.length], [0, 4]);
  });

  test('passes the revert of a CDK app', (t) => {
    const toApp = (key: Version) => {
      const files = createApp(`'${key}'`);
      const named = files['web.in'].replace(/( +)BillingMode/, '$1TableName: orders\n$&');
      return { ...files, 'web.in': named };
    };
    const { code, diagnosis } = checkChange(t, ['id', 'sku'], 'id', toApp);
    assert.deepEqual([code, diagnosis.some((one) => one.code === 'BASE-FAILED')], [0, true]);
  });

  test('blocks the failed change if it is made again after its revert', (t) => {
    assert.equal(checkChange(t, [FIRST, FAILING, FIRST], FAILING).code, 1);
  });

  test('blocks the revert of two steps that succeed only one after the other', (t) => {
    assert.equal(checkChange(t, [FIRST, withTable('id', 'other'), FAILING], FIRST).code, 1);
  });

  test('blocks a repair that fails in the same way as the base', (t) => {
    const { code, introduced } = checkChange(t, [FIRST, FAILING], withTable('other', 'orders'));
    assert.equal(code, 1);
    assert.ok(introduced.some((one) => one.endsWith(' Orders')));
  });

  test('checks the revert of another stack, which was deployed, as an update', (t) => {
    const first = { web: FIRST, jobs: withTable('id') };
    const history = [first, { web: FAILING, jobs: withTable('sku') }];
    const { diagnosis } = checkChange(t, history, first, toStacks);
    const found = diagnosis.filter(({ severity }) => severity !== 'note');
    assert.deepEqual(found.map(({ stackName, code }) => `${stackName} ${code}`).sort(), [
      'jobs DATA-LOSS',
      'web BASE-FAILED',
    ]);
  });

  test('says what a shallow clone cannot show, and how to fetch it', (t) => {
    const origin = pathToFileURL(createHistory(t, [FIRST, FAILING], FAILING)).href;
    const clone = createTempDir(t);
    git(clone, 'clone', '--quiet', '--depth=1', origin, '.');
    const { code, stderr, assumptions } = checkDirectory(writeFiles(clone, toFiles(FIRST)));
    assert.equal(code, 1);
    assert.ok(assumptions.some((text) => text.includes('shallow clone')));
    git(clone, ...(/run "git (.*?)"/.exec(stderr)?.[1] ?? '').split(' '));
    assert.equal(checkDirectory(clone).code, 0);
  });
});

describe('the operations of check --only-new', () => {
  const faulty = { ...FIRST, Function: RETIRED.Function };

  test('a blocked change needs at most twice as many as a passing one', (t) => {
    const passing = checkChange(t, [FIRST], { ...FIRST, Topic: TOPIC });
    const blocked = checkChange(t, [FIRST], faulty);
    assert.deepEqual([passing.code, blocked.code], [0, 1]);
    assert.ok(blocked.operations <= 2 * passing.operations, `${blocked.operations} operations`);
  });

  test('a trial of the cause search only updates the base', (t) => {
    const write = (Resources: Version) => toFiles(JSON.stringify({ Resources }, null, 2));
    const alone = checkChange(t, [FIRST], faulty, write);
    const searched = checkChange(t, [FIRST], { Topic: TOPIC, ...faulty }, write);
    assert.equal(searched.operations - alone.operations, 2);
  });

  test('invalid ancestors are tried in one environment only', (t) => {
    const invalid = [1, 2, 3].map((at) => ({ ...BROKEN, ...FIRST, [`Topic${at}`]: TOPIC }));
    const change = { ...FIRST, Other: createFunction('python2.7') };
    const valid = checkChange(t, [FIRST], change, toEnvironments);
    const searched = checkChange(t, [FIRST, ...invalid], change, toEnvironments);
    assert.deepEqual(searched.introduced, valid.introduced);
    assert.ok(searched.operations <= 2 * valid.operations, `${searched.operations} operations`);
  });
});
