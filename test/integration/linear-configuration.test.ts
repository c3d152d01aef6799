import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listFailures, toResource } from '../support/resource-rejections.ts';
import { SERVICE } from '../support/scaling-templates.ts';
import { openStacks } from '../support/stepped-stacks.ts';

const STEPS = { LinearConfiguration: { StepPercent: 50 } };
const REFUSED = /Linear configuration can only be present with LINEAR deployment strategy/;

function buildTemplate(Strategy: string, more = {}) {
  const { Service, ...others } = SERVICE;
  const properties = { ...Service.Properties, DeploymentConfiguration: { Strategy, ...more } };
  return { Resources: { ...others, Item: toResource('ECS::Service', properties) } };
}

test('1.206: linear settings fail a new blue/green service, but not a rolling one', async () => {
  const cfn = openStacks();
  assert.equal(
    (await cfn.create(buildTemplate('BLUE_GREEN', STEPS))).StackStatus,
    'ROLLBACK_COMPLETE',
  );
  assert.match((await listFailures(cfn)).join(), REFUSED);
  await cfn.run('DeleteStack');
  assert.equal((await cfn.create(buildTemplate('ROLLING', STEPS))).StackStatus, 'CREATE_COMPLETE');
});

test('1.206: a linear service changes its strategy only without the linear settings', async () => {
  const cfn = openStacks();
  await cfn.create(buildTemplate('LINEAR', STEPS));
  assert.equal(
    (await cfn.update(buildTemplate('CANARY', STEPS))).StackStatus,
    'UPDATE_ROLLBACK_COMPLETE',
  );
  assert.match((await listFailures(cfn)).join(), REFUSED);
  assert.equal((await cfn.update(buildTemplate('BLUE_GREEN'))).StackStatus, 'UPDATE_COMPLETE');
  const next = buildTemplate('BLUE_GREEN', { BakeTimeInMinutes: 3 });
  assert.equal((await cfn.update(next)).StackStatus, 'UPDATE_COMPLETE');
});
