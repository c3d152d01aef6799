import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeProjectWithHistory } from '../../scripts/bench/projects.ts';
import { nextInt, seedRandom } from '../../src/base/common/index.ts';
import { runWithReuse } from '../../src/base/host/index.ts';
import { compileOnce } from '../../src/deploy/planning/compile-once.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { narrowToFaults } from '../../src/features/check/select/partial-check.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { compile } from '../../src/input/language/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { createRepository, git } from '../integration/check/sample-repository.ts';
import { createTempDir, listLastOperations, overcast } from '../support/command.ts';
import { listSeeds } from '../support/seeds.ts';
import { createServiceResources } from '../support/stack-folder.ts';
import { INPUTS, LOOKUPS } from '../unit/input/language/compiled.ts';

const TEMPLATE = `
Parameters:
  Stage: { Type: String }
  Owner: { Type: 'AWS::SSM::Parameter::Value<String>', Default: /owner }
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties: { TopicName: !Sub '\${Stage}-\${Owner}', DisplayName: !ImportValue title }
`;

test('a template is compiled once for each set of values, with the result of a new compilation', async () => {
  const template = parseTemplate(TEMPLATE, 'topic.yml');
  for (const seed of listSeeds(10))
    await runWithReuse(async () => {
      const random = seedRandom(`compile ${seed}`);
      const [requests, results] = [new Set(), new Set()];
      for (let step = 0; step < 20; step++) {
        const [Stage, value, title] = [0, 1, 2].map(() => 'ab'[nextInt(random, 2)]);
        const inputs = { ...INPUTS, parameters: { Stage } };
        const lookups = {
          ...LOOKUPS,
          ssmParameter: () => ({ type: 'String', value }),
          exportValue: () => title,
        };
        const result = compileOnce(template, inputs, lookups);
        assert.deepEqual(result.model, compile(template, inputs, lookups).model, `SEED=${seed}`);
        requests.add(Stage + value + title);
        results.add(result);
      }
      assert.equal(results.size, requests.size, `SEED=${seed}`);
    });
});

test('the trials of a blocked change share the replay of a faulty base', (t) => {
  const root = createTempDir(t);
  writeProjectWithHistory(root);
  const { code, stdout } = overcast(['check', '--base', 'HEAD', '--only-new'], root);
  assert.equal(code, 1, stdout);
  const operations = listLastOperations();
  assert.deepEqual([...new Set(operations)].sort(), ['shared', 'web1', 'web8']);
  // A replay for each trial would take over 400.
  assert.ok(operations.length <= 180, `${operations.length} operations`);
  assert.equal(stdout.match(/^error\[/gm)?.length, 1, stdout);
});

test('beside a nested template that stays invalid, a new error is traced from the ancestor alone', (t) => {
  const toText = (Resources) => JSON.stringify({ Resources });
  const nest = (TemplateURL) => ({
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL },
  });
  const toTopic = (DisplayName) => ({
    Topic: { Type: 'AWS::SNS::Topic', Properties: { DisplayName } },
  });
  const Files = { Type: 'AWS::S3::Bucket' };
  const toWeb = (others, task = {}) => toText({ ...createServiceResources({ task }), ...others });
  const root = createRepository(
    t,
    {
      'main.json': toText({ Web: nest('web.json'), Mail: nest('mail.json') }),
      'web.json': toWeb({ Files }),
      'mail.json': toText(toTopic('mail')),
    },
    { 'mail.json': toText(toTopic({ Ref: 'Gone' })) },
  );
  git(root, 'commit', '--all', '--message', 'Break the nested template');
  const check = (web) => {
    writeFileSync(join(root, 'web.json'), web);
    return overcast(['check', '--base', 'HEAD', '--only-new'], root);
  };
  const refused = check(toWeb({ Files }, { Memory: '3000' }));
  assert.equal(refused.code, 1, refused.stdout);
  assert.match(refused.stdout, /^error\[ECS-TASK-SIZE\].*compared with its ancestor/s);
  // A further comparison with the accepted parts of the base would take 35.
  assert.ok(listLastOperations().length <= 30, `${listLastOperations().length} operations`);
  for (const task of [{}, { Memory: '3000' }])
    assert.match(check(toWeb({}, task)).stdout, /^warning\[DATA-LOSS\]/m);
  assert.equal(check(toWeb({ Files, Jobs: { Type: 'AWS::SQS::Queue' } })).code, 0);
});

test('a search for placeholders is repeated only for another template', async (t) => {
  let count = 0;
  const onOperation = () => {
    count += 1;
  };
  subscribe('overcast-cfn:operation', onOperation);
  t.after(() => unsubscribe('overcast-cfn:operation', onOperation));
  const target = join(createTempDir(t), 'data.yml');
  const deploy = async (version: string) => {
    writeFileSync(
      target,
      `Parameters: { Name: { Type: String } }
Resources:
  Data:
    Type: AWS::RDS::DBInstance
    Properties: { DBName: !Ref Name, Engine: postgres, EngineVersion: '${version}', AllocatedStorage: '20',
      DBInstanceClass: db.t3.micro, MasterUsername: shop, ManageMasterUserPassword: true }`,
    );
    count = 0;
    const { result } = await runDeploy(createWorkspace(), {
      target,
      invent: true,
      runtime: 'simulation',
    });
    return {
      count,
      answer: [result.verdict, result.inventions, result.diagnosis.map(({ code }) => code)],
    };
  };
  const versions = ['15.3', '15.3', '17', '14.2'];
  const alone = [];
  for (const version of versions) alone.push(await deploy(version));
  await runWithReuse(async () => {
    for (const [at, version] of versions.entries()) {
      const shared = await deploy(version);
      assert.deepEqual(shared.answer, alone[at].answer, version);
      assert.equal(
        shared.count < alone[at].count,
        at === 1,
        `${version}: ${shared.count} of ${alone[at].count}`,
      );
    }
  });
});

test('a trial keeps the base unless the check has a new error or another base', () => {
  const keepsBase = (...diagnosis) =>
    narrowToFaults({ result: { diagnosis }, all: [], selected: [] }, {}).keepsBase;
  const warning = { code: 'DATA-LOSS', severity: 'warning', stackName: 'web', introduced: true };
  assert.equal(keepsBase(warning), true);
  assert.equal(keepsBase(warning, { ...warning, severity: 'error' }), undefined);
  assert.equal(keepsBase(warning, { ...warning, code: 'BASE-FAILED' }), undefined);
});
