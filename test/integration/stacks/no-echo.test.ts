import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildResultDocument } from '../../../src/deploy/documents/result-document.ts';
import { toStoredScenario } from '../../../src/deploy/workspace/stored-scenario.ts';
import type { ParameterModel } from '../../../src/input/language/index.ts';
import { parseScenario } from '../../../src/input/scenario/index.ts';
import { buildUndeployedResult } from '../../../src/output/result/index.ts';
import { createSession, deployText } from '../../support/world.ts';

const plain: ParameterModel = { type: 'String', shown: 'a', value: 'a', noEcho: false };
const secret: ParameterModel = { ...plain, shown: '****', noEcho: true };

const rows: readonly {
  what: string;
  parameters: { readonly [name: string]: ParameterModel };
  stored: object;
}[] = [
  { what: 'keeps visible parameters', parameters: { A: plain }, stored: { A: '1' } },
  { what: 'omits NoEcho parameters', parameters: { A: secret, B: plain }, stored: { B: '2' } },
  { what: 'omits parameters of other stacks', parameters: {}, stored: {} },
];

for (const { what, parameters, stored } of rows) {
  test(`P17: a stored scenario ${what}`, () => {
    const scenario = parseScenario('parameters: {A: 1, B: 2}\nregion: eu-west-1\n', 's.yml');
    const result = toStoredScenario(scenario, { parameters });
    assert.deepEqual(result, { ...scenario, parameters: stored });
  });
}

test('P17: a result document shows asterisks for every placeholder', () => {
  const reason = 'No export named {{resolve:noecho:P}}-vpc found';
  const failure = { logicalId: '<stack>', reason, source: 'engine', then: null } as const;
  const document = buildResultDocument({
    seed: 0,
    runtime: 'simulation' as const,
    deterministic: true,
    findings: [],
    inventions: [],
    stacks: [buildUndeployedResult('demo', failure)],
    assumptions: ['{{resolve:noecho:P}} is there'],
  });
  assert.equal(document.stacks[0]?.failure?.reason, 'No export named ****-vpc found');
  assert.equal(document.assumptions[0], '**** is there');
});

test('P17: a NoEcho number falls back to the default, and NoEcho values are not stored', async () => {
  const session = createSession();
  const template = `
Parameters:
  Count: { Type: Number, NoEcho: true }
  Name: { Type: String, NoEcho: true }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: app
      ContainerDefinitions:
        - Name: app
          Image: worker:1
          Memory: !Ref Count
          Environment: [{ Name: PASSWORD, Value: !Ref Name }]
  Service:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, DesiredCount: !Ref Count }
`;
  const parameters = { Count: '256', Name: 'correct-horse' };
  const { result, assumptions } = await deployText(session, template, { parameters });
  assert.equal(result.status, 'CREATE_COMPLETE', JSON.stringify(result.failure));
  assert.equal(result.services[0]?.desiredCount, 1);
  const unknown = assumptions.filter((text) => text.includes('is unknown locally'));
  assert.deepEqual(unknown, [
    'ContainerDefinitions.0.Memory of Task is unknown locally and assumed to be unset',
    'DesiredCount of Service is unknown locally and assumed to be 1',
  ]);
  assert.doesNotMatch(JSON.stringify(session.world), /correct-horse/);
});
