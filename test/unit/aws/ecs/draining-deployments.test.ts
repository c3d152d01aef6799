import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordAlarmState, registerInstances } from '../../../../src/aws/ecs/index.ts';
import type { JsonObject, ServiceArn } from '../../../../src/base/common/index.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  getEcs,
  getEcsApi,
  getEcsContext,
  getEcsState,
  getPrimary,
  getServiceState,
  listServiceTasks,
  setHookResponder,
  setImageBehavior,
} from '../../../support/ecs-world.ts';

// Draining container instances during a deployment that has failed or waits for a lifecycle hook.

const HOOK = { hookTargetArn: 'arn:hook', lifecycleStages: ['PRE_SCALE_UP'] };

/** Creates a service with two tasks whose first deployment is still in progress. */
function startService(deploymentConfiguration: JsonObject) {
  const world = createEcsWorld();
  const { api } = getEcs(world);
  api.createCluster({ clusterName: 'main' });
  addInstance(world);
  for (const image of ['web:1', 'web:2']) {
    const app = { name: 'app', image, memory: 256 };
    api.registerTaskDefinition({ family: 'web', containerDefinitions: [app] });
  }
  const input = { cluster: 'main', serviceName: 'web', launchType: 'EC2', desiredCount: 2 };
  const request = { ...input, taskDefinition: 'web:1', deploymentConfiguration };
  const { service } = getEcs(world).createService(request);
  advanceTime(world, 1_000);
  return { world, service };
}

function addInstance(world: World): void {
  registerInstances(getEcsContext(world), 'main', [{ cpuUnits: 4_096, memoryMebibytes: 4_096 }]);
}

function drainFirst(world: World): void {
  const containerInstances = [getEcsState(world).instances['main']?.[0]?.id ?? ''];
  const input = { cluster: 'main', containerInstances, status: 'DRAINING' };
  getEcsApi(world).updateContainerInstancesState(input);
}

function updateTo(world: World, service: ServiceArn, taskDefinition: string): void {
  getEcs(world).updateService({ cluster: 'main', service, taskDefinition });
}

test('7.18: a blue/green deployment completes while a FAILED one has tasks on a DRAINING instance', () => {
  const alarms = { alarmNames: ['errors'], enable: true, rollback: false };
  const { world, service } = startService({ strategy: 'BLUE_GREEN', bakeTimeInMinutes: 0, alarms });
  recordAlarmState(getEcsContext(world), 'errors', 'ALARM');
  advanceTime(world, 1_000);
  assert.equal(getPrimary(world, service).rolloutState, 'FAILED');
  recordAlarmState(getEcsContext(world), 'errors', 'OK');
  addInstance(world);
  drainFirst(world);
  updateTo(world, service, 'web:2');
  advanceTime(world, 60_000);
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
  assert.equal(listServiceTasks(world, service).length, 2);
});

test('7.18: while a lifecycle hook is pending, the previous deployment keeps its tasks and starts none', () => {
  const { world, service } = startService({ lifecycleHooks: [] });
  const deploymentConfiguration = { lifecycleHooks: [HOOK] };
  setHookResponder(world, () => ({ outcome: 'success', afterMs: 60_000 }));
  getEcs(world).updateService({
    cluster: 'main',
    service,
    taskDefinition: 'web:2',
    deploymentConfiguration,
  });
  setImageBehavior(world, { 'web:1': { pull: ['not-found'] } });
  addInstance(world);
  drainFirst(world);
  advanceTime(world, 30_000);
  const [, previous] = getServiceState(world, service).deployments;
  assert.equal(previous?.counts.counting, 2);
  assert.equal(previous.failedTasks, 0);
  advanceTime(world, 60_000);
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
  assert.equal(getEcsState(world).instances['main']?.[0]?.taskCount, 0);
});
