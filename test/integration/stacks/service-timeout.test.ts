import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createStackWaitFinding } from '../../../src/analysis/diagnosis/index.ts';
import { type EpochMs, HOUR_MS, type JsonObject } from '../../../src/base/common/index.ts';
import { deploy } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';

async function deployCrashLoop(t: TestContext, configuration: JsonObject, options = {}) {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.json'), join(folder, 'scenario.yml')];
  const Resources = {
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: { ContainerDefinitions: [{ Name: 'app', Image: 'app:1', Memory: 64 }] },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      Properties: { TaskDefinition: { Ref: 'Task' }, DeploymentConfiguration: configuration },
    },
  };
  writeFileSync(target, JSON.stringify({ Resources }));
  writeFileSync(scenario, "images: { 'app:1': { exits: { after: 1s, code: 1 } } }");
  const { result } = await deploy({ target, scenario, stateDir: join(folder, 's'), ...options });
  const [stack] = result.stacks;
  return [result.verdict, stack?.duration?.split('H')[0], stack?.onAws?.minutes.low];
}

for (const [configuration, hours] of [
  [{}, 3],
  [{ Strategy: 'ROLLING', BakeTimeInMinutes: 0 }, 3],
  [{ BakeTimeInMinutes: 5 }, 36],
  [{ Strategy: 'BLUE_GREEN' }, 36],
] as const) {
  test(`8.11, 8.12, 10.21, E2: a service with ${JSON.stringify(configuration)} times out after ${hours} h`, async (t) => {
    const outcome = await deployCrashLoop(t, configuration);
    assert.deepEqual(outcome, ['would-hang', `PT${hours}`, hours * 60]);
  });
}

test('a stabilization timeout above 3 h applies locally, but not to the prediction', async (t) => {
  const outcome = await deployCrashLoop(t, {}, { stabilizeTimeoutMs: 5 * HOUR_MS });
  assert.deepEqual(outcome, ['failed', 'PT5', 180]);
});

const CANARY = { DeploymentConfiguration: { Strategy: 'CANARY' } };

for (const [name, properties, deadline] of [
  ['a rolling service', { DesiredCount: 1 }, /until 1970-01-01 03:00 UTC$/],
  ['a canary deployment', CANARY, /until 1970-01-02 12:00 UTC$/],
  ['CodeDeploy', { ...CANARY, DeploymentController: { Type: 'CODE_DEPLOY' } }, /01 03:00 UTC$/],
  ['an unknown service', {}, /03:00 UTC \(1970-01-02 12:00 UTC with a bake time/],
] as const) {
  test(`8.12: a stack on AWS that waits for ${name} shows its deadline`, () => {
    const { evidence } = createStackWaitFinding({
      kind: 'CREATE',
      logicalId: 'Web',
      type: 'AWS::ECS::Service',
      sinceMs: 0 as EpochMs,
      properties,
      source: undefined,
    });
    assert.match(evidence?.[0]?.text ?? '', deadline);
  });
}
