import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined } from '../../../src/base/common/index.ts';
import { deployStacks } from '../../../src/deploy/execution/deploy-stacks.ts';
import { createRunner } from '../../../src/deploy/execution/run-operation.ts';
import { parseScenario } from '../../../src/input/scenario/index.ts';
import { createStackTarget, createTestDeployContext } from '../../support/deploy-context.ts';
import { createSession, createTestTransaction } from '../../support/world.ts';

const onFargate = (runtimePlatform: string) => `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ${runtimePlatform}
      ContainerDefinitions: [{ Name: web, Image: 'registry.example.com/assets:abc' }]
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0123456789abcdef0] } }
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }
`;
/** The instances of an external cluster may have either architecture. */
const EXTERNAL_CLUSTER = `
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: web, Image: 'registry.example.com/assets:abc', Memory: 128 }] }
  Service: { Type: AWS::ECS::Service, Properties: { Cluster: shared, TaskDefinition: !Ref Task } }
`;
const ARM = 'RuntimePlatform: { CpuArchitecture: ARM64, OperatingSystemFamily: LINUX }';

const CASES = [
  { when: 'tasks run on x86', text: onFargate(''), verdict: 'failed', code: 'WRONG-PLATFORM' },
  { when: 'tasks run on ARM', text: onFargate(ARM), verdict: 'stable' },
  { when: 'the architecture is unknown', text: EXTERNAL_CLUSTER, verdict: 'stable' },
];

test('K8: a scenario identifies an image asset by construct path, even after its digest changes', async () => {
  const session = createSession();
  const runner = createRunner(createTestTransaction(session), {}, { hidden: {}, secrets: {} }, {});
  const scenario = parseScenario(
    'images: { Web/Task/Image: { exits: { after: 1s, code: 3 } } }',
    's',
  );
  const deploy = async (tag: string, name: string, given?: typeof scenario) => {
    const text = onFargate('').replace(':abc', `:${tag}`);
    const target = { ...createStackTarget('web', text), builds: { [tag]: { name } } };
    const deploying = { ...createTestDeployContext(session), scenario: given };
    const [outcome] = await deployStacks(deploying, [target], [], runner);
    return assertDefined(outcome, 'it was deployed');
  };
  const other = await deploy('abc', 'Web/Other/Image', scenario);
  assert.equal(other.result.verdict, 'stable');
  assert.match(other.assumptions.join(), /Image Web\/Other\/Image starts and keeps running/);
  const own = await deploy('def', 'Web/Task/Image'); // the stack keeps its scenario
  assert.equal(own.findings[0]?.code, 'CONTAINER-EXITED');
});

for (const { when, text, verdict, code } of CASES) {
  for (const platform of ['linux/arm64', 'linux/arm64/v8']) {
    test(`K8 an image that is built for ${platform} is ${verdict} where ${when}`, async () => {
      const session = createSession();
      const target = { ...createStackTarget('web', text), builds: { abc: { platform } } };
      const runner = createRunner(
        createTestTransaction(session),
        {},
        { hidden: {}, secrets: {} },
        {},
      );
      const [outcome] = await deployStacks(createTestDeployContext(session), [target], [], runner);
      const { result, findings } = assertDefined(outcome, 'it was deployed');
      assert.deepEqual([result.verdict, findings[0]?.code], [verdict, code]);
    });
  }
}
