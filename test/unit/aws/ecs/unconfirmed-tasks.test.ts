import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PRESETS } from '../../../../src/aws/ecs/index.ts';
import { applyTaskObservation } from '../../../../src/aws/ecs/observations.ts';
import { assertDefined } from '../../../../src/base/common/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcsContext,
  getEcsState,
  listServiceTasks,
  NO_TARGETS,
  putAttachedTargetGroup,
  register,
} from '../../../support/ecs-world.ts';

const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';

/** Ends a task that AWS would still wait for, and returns what its stopped record says about that. */
function crash(steps: readonly ('ending' | 'stopped')[], hasFailedCheck: boolean) {
  const world = createEcsWorld({ 'web:1': { output: [] } });
  putAttachedTargetGroup(world, GROUP, {});
  const app = { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] };
  register(world, 'web:1', { containerDefinitions: [app] });
  const loadBalancers = [{ targetGroupArn: GROUP, containerName: 'app', containerPort: 80 }];
  const service = createWeb(world, { loadBalancers });
  advanceTime(world, 5_000);
  const task = assertDefined(listServiceTasks(world, service)[0], 'the service has a task');
  task.unconfirmed = {};
  const targets = { ...NO_TARGETS, describeNewTarget: () => ({ hasFailedCheck }) };
  const runtime = { isOutcomeRepeatable: () => false };
  const context = { ...getEcsContext(world), runtime, targets, getRules: () => PRESETS.local };
  const because = { kind: 'essential-exited', container: 'app', exitCode: 1, othersTookMs: 0 };
  for (const type of steps) {
    const observation = { type, task: task.id, containers: task.containers, because };
    applyTaskObservation(context as never, observation as never);
  }
  return getEcsState(world).stoppedTasks[task.id]?.unconfirmed;
}

// Without this, the prediction for AWS lets a container that never listened pass its checks.
test('a task that exits after a failed health check keeps that fact when it has stopped', () => {
  assert.deepEqual(crash(['stopped'], true), { hasFailedCheck: true });
  assert.deepEqual(crash(['ending', 'stopped'], true), { hasFailedCheck: true });
  assert.deepEqual(crash(['stopped'], false), {});
});
