import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { writeFiles } from './sample-project.ts';

const buildTemplate = (name: string, count: number) => `
Parameters: { Name: { Type: String, Default: api } }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: ${name}, Image: nginx }]
  Cluster: { Type: AWS::ECS::Cluster }
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, LaunchType: FARGATE, DesiredCount: ${count},
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1], AssignPublicIp: ENABLED } } }
`;

function check(t: TestContext, config: string, name = 'api', count = 1) {
  const files = { 'shop.yml': buildTemplate(name, count), 'overcast-cfn.yml': config };
  const { result, code } = overcastJson(['check'], writeFiles(createTempDir(t), files));
  return {
    result,
    code,
    unused: result.diagnosis.filter((one) => one.code === 'SETTING-NOT-USED'),
  };
}

for (const [name, count] of [
  ['!Ref Name', 1],
  ['api', 0],
] as const) {
  test(`an entry that matches no container lists the candidates (name ${name}, count ${count})`, (t) => {
    const config = 'containers:\n  shop/Web/api: {}\n  apj: {}';
    const { unused, code } = check(t, config, name, count);
    assert.deepEqual([code, unused.map(({ where }) => where?.line)], [0, [3]]);
    assert.match(unused[0]?.hint ?? '', /Did you mean api\?.*Web\/api/);
  });
}

test('an entry is not reported if the name of a container is unknown', (t) => {
  assert.deepEqual(check(t, 'containers: { api: {} }', '!Ref Name', 0).unused, []);
});

test('the simulation ignores the entries', (t) => {
  const entry = '{ environment: { A: b }, preStart: { command: exit 1 }, image: other }';
  const [plain, configured] = ['{}', entry].map(
    (one) => check(t, `containers: { api: ${one} }`).result,
  );
  assert.equal(configured?.verdict, 'stable');
  assert.deepEqual(configured?.assumptions, plain?.assumptions);
});
