import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, virtualClock } from '../../../../src/base/common/index.ts';
import type { DeployRequest } from '../../../../src/deploy/requests/index.ts';
import {
  createWorkspace,
  DEFAULT_CLOCK,
  type Workspace,
} from '../../../../src/deploy/workspace/workspace.ts';
import { runDelete } from '../../../../src/features/stacks/delete.ts';
import { runDeploy } from '../../../../src/features/stacks/deploy.ts';
import { runDiff } from '../../../../src/features/stacks/diff.ts';
import { runExplain } from '../../../../src/features/stacks/explain.ts';
import { queryServices, queryStacks } from '../../../../src/features/stacks/read.ts';
import { runValidate } from '../../../../src/features/stacks/validate.ts';
import { startCommand } from '../../../support/operation-handle.ts';

const SCENARIO = { images: { 'good:1': {}, 'crash:1': { exits: { after: '0s', code: 1 } } } };

function createRequest(image: string, desiredCount = 1) {
  const Resources = {
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: { ContainerDefinitions: [{ Name: 'app', Image: image, Memory: 64 }] },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      Properties: { TaskDefinition: { Ref: 'Task' }, DesiredCount: desiredCount },
    },
  };
  return { target: 'web', templateBody: { Resources }, scenario: SCENARIO };
}

function listStatuses(workspace: Workspace) {
  return queryStacks(workspace, {}).items.map((stack) => stack['StackStatus']);
}

/** Simulated time stands still until `release` is called. */
function createPausedWorkspace() {
  let open: () => void;
  const gate = new Promise<void>((resolve) => {
    open = resolve;
  });
  const simulated: Clock = { advance: (wait) => gate.then(() => virtualClock.advance(wait)) };
  return {
    workspace: createWorkspace({ clock: { ...DEFAULT_CLOCK, simulated } }),
    release: () => open(),
  };
}

function startDeploy(workspace: Workspace, options: Partial<DeployRequest> = {}) {
  return startCommand((progress) =>
    runDeploy(workspace, { ...createRequest('good:1'), ...options, ...progress }),
  );
}

test('two workspaces deploy, explain, update and delete the same stack in parallel', async () => {
  const runLifecycle = async (count: number) => {
    const workspace = createWorkspace();
    assert.equal((await runValidate(workspace, createRequest('good:1'))).result.verdict, 'stable');
    const created = await runDeploy(workspace, createRequest('good:1'));
    assert.equal(created.result.verdict, 'stable');
    const { proof: _, ...saved } = created.result;
    assert.deepEqual((await runExplain(workspace, {})).result, saved);

    const preview = await runDiff(workspace, createRequest('good:1', count));
    assert('changes' in preview);
    assert.equal(preview.changes.stacks[0]?.rolloutPlans?.[0]?.ends, 'completed');
    await runDeploy(workspace, createRequest('good:1', count));
    assert.deepEqual(listStatuses(workspace), ['UPDATE_COMPLETE']);
    const { items } = await queryServices(workspace, {});

    const deleted = await runDelete(workspace, { stackNames: ['web'] });
    assert.equal(deleted.result.stacks[0]?.status, 'DELETE_COMPLETE');
    assert.deepEqual(listStatuses(workspace), []);
    return items.map((service) => service['runningCount']);
  };
  assert.deepEqual(await Promise.all([runLifecycle(2), runLifecycle(3)]), [[2], [3]]);
});

test('a scenario object controls the images and is validated', async () => {
  const request = createRequest('crash:1');
  const { result } = await runDeploy(createWorkspace(), request);
  assert.notEqual(result.verdict, 'stable');
  assert.equal(result.diagnosis[0]?.where?.file, 'web');
  const invalid = await runDeploy(createWorkspace(), { ...request, scenario: { imagez: {} } });
  assert.equal(invalid.result.verdict, 'invalid');
});

test('an in-memory workspace only simulates', async () => {
  const request = {
    target: 'web',
    templateBody: JSON.stringify(createRequest('good:1').templateBody),
  };
  const automatic = await runDeploy(createWorkspace(), request);
  assert.equal(automatic.result.verdict, 'stable');
  assert.equal(automatic.result.runtime.kind, 'simulation');
  const { result } = await runDeploy(createWorkspace(), { ...request, runtime: 'docker' });
  assert.equal(result.verdict, 'invalid');
  assert.match(result.diagnosis[0]?.title ?? '', /docker runtime is not enabled/);
});

test('an operation starts before it finishes, and the next one waits for it', async () => {
  const { workspace, release } = createPausedWorkspace();
  const first = startDeploy(workspace);
  const second = startDeploy(workspace, { stackName: 'other' });
  await first.started;
  const statuses = first.events.flatMap((event) => (event.type === 'stack' ? [event.status] : []));
  assert.deepEqual(statuses, ['CREATE_IN_PROGRESS']);
  assert.deepEqual(second.events, []);
  release();
  await Promise.all([first.outcome, second.outcome]);
  assert.deepEqual(listStatuses(workspace), ['CREATE_COMPLETE', 'CREATE_COMPLETE']);
});

test('an interrupt rolls back a running operation and cancels a waiting one', async () => {
  const { workspace, release } = createPausedWorkspace();
  const running = startDeploy(workspace);
  const waiting = startDeploy(workspace, { stackName: 'other' });
  await running.started;
  running.interrupt();
  waiting.interrupt();
  release();
  assert.equal((await running.outcome).interrupted, true);
  assert.equal((await waiting.outcome).interrupted, true);
  assert.deepEqual(listStatuses(workspace), ['ROLLBACK_COMPLETE']);
});

test('an invalid option rejects the outcome but not the start', async () => {
  const { started, outcome } = startDeploy(createWorkspace(), { runtime: 'docker' });
  await started;
  await assert.rejects(outcome, { code: 'InvalidOption' });
});
