import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SIMULATION_START_MS } from '../../../src/base/common/index.ts';
import { planTarget } from '../../../src/deploy/planning/plan-stacks.ts';
import {
  beginOperation,
  createContainerWorld,
  createWorld,
  type World,
} from '../../../src/runtime/world/index.ts';
import { createStackTarget, createTestDeployContext } from '../../support/deploy-context.ts';
import { createSession, TEST_ENV } from '../../support/world.ts';

const TOPIC = createStackTarget('web', 'Resources: { Topic: { Type: AWS::SNS::Topic } }');
const docker = (home: string) => createContainerWorld('docker', home, SIMULATION_START_MS);

/** Returns the inputs from which the stack's first operation derives its IDs. */
function getIdSources(world: World) {
  const { stackId } = planTarget(createTestDeployContext(createSession(world)), TOPIC);
  beginOperation(world, TEST_ENV, 'web', 1);
  return { stackId, random: world.random };
}

test('stacks with the same name get different IDs in each world', () => {
  const each = [
    getIdSources(createWorld()),
    getIdSources(docker('one')),
    getIdSources(docker('two')),
  ];
  assert.equal(new Set(each.map(({ stackId }) => stackId)).size, 3);
  assert.equal(new Set(each.map(({ random }) => JSON.stringify(random))).size, 3);
  assert.deepEqual(getIdSources(createWorld()), each[0], 'simulated IDs are reproducible');
});
