import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SIMULATION_START_MS } from '../../../../src/base/common/index.ts';
import { createLookups } from '../../../../src/deploy/planning/lookups.ts';
import {
  addPending,
  createPendingOutputs,
} from '../../../../src/deploy/planning/pending-outputs.ts';
import { seedWorld } from '../../../../src/deploy/seeding/seed-world.ts';
import { parseScenario } from '../../../../src/input/scenario/index.ts';
import {
  createContainerWorld,
  createWorld,
  type World,
} from '../../../../src/runtime/world/index.ts';
import { createSession, deployText, ENV_KEY, REGISTRY, TEST_ENV } from '../../../support/world.ts';

function lookupsIn(world: World, place = TEST_ENV, pending = createPendingOutputs()) {
  const files = { folder: '.', assets: {}, world: {} };
  const environment = { world, worlds: [world], place, registry: REGISTRY, files };
  return createLookups(environment, { texts: [] }, pending);
}

test('F21: each region has its own number of Availability Zones', () => {
  const { availabilityZones } = lookupsIn(createWorld());
  const counts = ['us-east-1', 'us-west-2', 'eu-west-1'].map(
    (one) => availabilityZones(one).length,
  );
  assert.deepEqual(counts, [6, 4, 3]);
  assert.equal(availabilityZones('eu-west-1')[0], 'eu-west-1a');
});

test('C14, P13: names from Object.prototype match no export or SSM parameter', () => {
  const world = createWorld();
  seedWorld(world, ENV_KEY, parseScenario('world: { ssm: { /a: b } }', 'scenario.yml'));
  const lookups = lookupsIn(world);
  for (const name of ['constructor', 'toString', '__proto__']) {
    assert.equal(lookups.exportValue(name), undefined);
    assert.equal(lookups.ssmParameter(name), undefined);
  }
});

test('P13: an SSM parameter from a stack of another runtime is found', async () => {
  const session = createSession();
  const ssm = '{ Type: AWS::SSM::Parameter, Properties: { Name: /a, Type: String, Value: b } }';
  await deployText(session, `Resources: { Ssm: ${ssm} }`, { stackName: 'platform' });
  const containers = createContainerWorld('docker', 'home', SIMULATION_START_MS);
  seedWorld(containers, ENV_KEY, undefined);
  const files = { folder: '.', assets: {}, world: {} };
  const worlds = [session.world, containers];
  const environment = { world: containers, worlds, place: TEST_ENV, registry: REGISTRY, files };
  const { ssmParameter } = createLookups(environment, { texts: [] });
  assert.deepEqual(ssmParameter('/a'), { type: 'String', value: 'b' });
  assert.equal(ssmParameter('/c'), 'assumed');
});

test('F6: existing and pending stack outputs are looked up by account, region and stack', async () => {
  const session = createSession();
  const text = 'Resources: { T: { Type: AWS::SNS::Topic } }\nOutputs: { Url: { Value: here } }';
  await deployText(session, text, { stackName: 'web' });
  const pending = createPendingOutputs();
  const elsewhere = { ...TEST_ENV, region: 'eu-west-1' };
  addPending(pending, { place: elsewhere, stackName: 'api' }, { exports: [], outputs: ['Url'] });
  const { stackOutput } = lookupsIn(session.world, elsewhere, pending);
  const rows = [
    { place: TEST_ENV, stackName: 'web', outputName: 'Url', is: { value: 'here' } },
    { place: TEST_ENV, stackName: 'web', outputName: 'toString', is: 'no-output' },
    { place: TEST_ENV, stackName: 'api', outputName: 'Url', is: 'no-stack' },
    { place: elsewhere, stackName: 'web', outputName: 'Url', is: 'no-stack' },
    { place: elsewhere, stackName: 'api', outputName: 'Arn', is: 'no-output' },
  ];
  for (const { place, is, ...name } of rows) {
    assert.deepEqual(stackOutput({ ...place, ...name }), is);
  }
  const listPending = stackOutput({ ...elsewhere, stackName: 'api', outputName: 'Url' });
  assert.equal(typeof listPending, 'object');
});

test('C15: a pending export is visible only in its own region', () => {
  const pending = createPendingOutputs();
  addPending(pending, { place: TEST_ENV, stackName: 'a' }, { exports: ['x'], outputs: [] });
  const elsewhere = { ...TEST_ENV, region: 'eu-west-1' };
  assert.notEqual(lookupsIn(createWorld(), TEST_ENV, pending).exportValue('x'), undefined);
  assert.equal(lookupsIn(createWorld(), elsewhere, pending).exportValue('x'), undefined);
});
