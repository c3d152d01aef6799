import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR_MS } from '../../../../src/base/common/index.ts';
import { createStack, type Stack } from '../../../../src/cloudformation/engine/index.ts';
import { createEngineContext } from '../../../../src/deploy/execution/controllers.ts';
import { createRunner, isAborted } from '../../../../src/deploy/execution/run-operation.ts';
import { planTarget } from '../../../../src/deploy/planning/plan-stacks.ts';
import type { Session } from '../../../../src/deploy/workspace/transaction.ts';
import { createStackTarget, createTestDeployContext } from '../../../support/deploy-context.ts';
import {
  createSession,
  createTestTransaction,
  deployText,
  TEST_ENV,
} from '../../../support/world.ts';

const TOPIC = 'Resources: { Topic: { Type: AWS::SNS::Topic } }';

/** Starts creating a stack and abandons the operation. */
function startCreate(session: Session, stackName: string): Stack {
  const { world, registry } = session;
  const { stackId, compiled } = planTarget(
    createTestDeployContext(session),
    createStackTarget(stackName, TOPIC),
  );
  const stabilizing = { limitMs: HOUR_MS, isSet: false, giveUpOn: 'nothing' } as const;
  const context = createEngineContext(world, {
    registry,
    stabilizing: { ...stabilizing, pollIntervalSeconds: 5 },
  });
  const request = { stackId, stackName, place: TEST_ENV, tags: {}, model: compiled.model };
  return createStack(context, { ...request, onFailure: 'ROLLBACK' });
}

async function resumeAll(session: Session, rollBack = false) {
  const runner = createRunner(createTestTransaction(session), {}, { hidden: {}, secrets: {} }, {});
  const ended = await runner.resume(session, () => rollBack);
  await runner.close();
  assert.equal(isAborted(runner), false);
  return ended.map(({ result }) => [result.stackName, result.status]);
}

test('resumes an interrupted operation and reports its result', async () => {
  const session = createSession();
  const stack = startCreate(session, 'web');
  assert.deepEqual(await resumeAll(session), [['web', 'CREATE_COMPLETE']]);
  assert.deepEqual(Object.keys(session.records), [stack.operations[0]?.id]);
  const other = startCreate(session, 'other');
  assert.deepEqual(await resumeAll(session, true), [['other', 'ROLLBACK_COMPLETE']]);
  assert.deepEqual([other.operation, session.world.engine.active], [null, []]);
});

test('repairs duplicate and stale entries in the list of active stacks', async () => {
  const session = createSession();
  const { stack: done } = await deployText(session, TOPIC, { stackName: 'done' });
  const { stackId } = startCreate(session, 'web');
  session.world.engine.active.push(stackId, done.stackId);
  assert.deepEqual(await resumeAll(session), [['web', 'CREATE_COMPLETE']]);
  assert.deepEqual(session.world.engine.active, []);
});

test('resumes several interrupted operations concurrently', async () => {
  const session = createSession();
  startCreate(session, 'a');
  startCreate(session, 'b');
  assert.deepEqual(await resumeAll(session), [
    ['a', 'CREATE_COMPLETE'],
    ['b', 'CREATE_COMPLETE'],
  ]);
});
