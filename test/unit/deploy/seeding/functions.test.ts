import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getFindingText } from '../../../support/finding-text.ts';
import { createSession, deployText } from '../../../support/world.ts';

const template = (token: string, more = '') => `
Resources:
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Principal: { Service: lambda.amazonaws.com }, Action: sts:AssumeRole }]
  Seeder:
    Type: AWS::Lambda::Function
    Properties: { Role: !GetAtt Role.Arn, Runtime: nodejs20.x, Handler: index.handler, Code: { ZipFile: '' } }
  Asked: { Type: AWS::SNS::Topic }
  Seed:
    Type: Custom::Seed
    Properties: { ServiceToken: ${token}${more} }
`;
const SEEDER = '!GetAtt Seeder.Arn';
const buildScenario = (name: string, response: string) =>
  `world: { functions: { ${name}: { ${response} } } }`;

const cases: readonly {
  when: string;
  token?: string;
  more?: string;
  scenario?: string;
  outcome: [status: string, verdict: string, hours: number];
  assumes?: true;
}[] = [
  {
    when: 'the scenario omits its function (C23)',
    outcome: ['CREATE_COMPLETE', 'stable', 0],
    assumes: true,
  },
  {
    when: 'its function succeeds (C23)',
    scenario: buildScenario('Seeder', 'responds: success, after: 30m'),
    outcome: ['CREATE_COMPLETE', 'stable', 0.5],
  },
  {
    when: 'its function also fails during the rollback (C26)',
    scenario: buildScenario('Seeder', 'responds: failed'),
    outcome: ['ROLLBACK_FAILED', 'failed', 0],
  },
  {
    when: 'its function fails only on Create (C26)',
    scenario: buildScenario('Seeder', 'responds: { Create: failed }'),
    outcome: ['ROLLBACK_COMPLETE', 'failed', 0],
  },
  {
    when: 'its function would fail only on Update or Delete (C26)',
    scenario: buildScenario('Seeder', 'responds: { Delete: failed, Update: never }'),
    outcome: ['CREATE_COMPLETE', 'stable', 0],
  },
  {
    when: 'its function never responds, even during the rollback (C25)',
    scenario: buildScenario('Seeder', 'responds: never'),
    outcome: ['ROLLBACK_FAILED', 'would-hang', 2],
  },
  {
    when: 'its function exceeds ServiceTimeout (C25)',
    more: ', ServiceTimeout: "900"',
    scenario: buildScenario('Seeder', 'responds: never'),
    outcome: ['ROLLBACK_FAILED', 'failed', 0.5],
  },
  {
    when: 'its ServiceToken is a topic that never responds (C22)',
    token: '!Ref Asked',
    scenario: buildScenario('Asked', 'responds: never'),
    outcome: ['ROLLBACK_FAILED', 'would-hang', 2],
  },
  {
    when: 'its ServiceToken is an alias of a function that fails (C22)',
    token: '!Join [":", [!GetAtt Seeder.Arn, live]]',
    scenario: buildScenario('Seeder', 'responds: failed'),
    outcome: ['ROLLBACK_FAILED', 'failed', 0],
  },
  {
    when: 'its ServiceToken is an external function (C22)',
    token: 'arn:aws:lambda:us-east-1:000000000000:function:other',
    scenario: buildScenario('Seeder', 'responds: failed'),
    outcome: ['CREATE_COMPLETE', 'stable', 0],
    assumes: true,
  },
];

for (const { when, token = SEEDER, more, scenario, outcome, assumes = false } of cases) {
  test(`a stack with a custom resource ends in ${outcome[0]} when ${when}`, async () => {
    const options = scenario === undefined ? {} : { scenario };
    const { result, assumptions } = await deployText(
      createSession(),
      template(token, more),
      options,
    );
    const hours = (Date.parse(result.finishedAt ?? '') - Date.parse(result.startedAt ?? '')) / 36e5;
    assert.deepEqual([result.status, result.verdict, Math.round(hours * 10) / 10], outcome);
    const matching = assumptions.filter((text) => text.startsWith('Custom resource Seed succeeds'));
    assert.equal(matching.length, assumes ? 1 : 0);
  });
}

test('C22: a custom resource hangs if another stack has deleted its function', async () => {
  const session = createSession();
  const makers = (more: string) => `Resources:
    Topic: { Type: AWS::SNS::Topic }
    ${more}`;
  const maker = makers(
    "Maker: { Type: AWS::Lambda::Function, Properties: { FunctionName: maker, Role: 'arn:aws:iam::000000000000:role/fn', Runtime: python3.13, Handler: index.run, Code: { ZipFile: a } } }",
  );
  const seed = (size: number) =>
    `Resources: { Seed: { Type: Custom::Seed, Properties: { Size: ${size}, ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:maker' } } }`;
  await deployText(session, maker, { stackName: 'makers' });
  assert.equal((await deployText(session, seed(1))).result.verdict, 'stable');
  await deployText(session, makers(''), { stackName: 'makers' });
  const { result, findings } = await deployText(session, seed(2));
  assert.deepEqual([result.status, result.verdict], ['UPDATE_ROLLBACK_FAILED', 'would-hang']);
  assert.match(
    getFindingText(findings[0]),
    /function maker no longer exists because a stack deleted it/,
  );
});
