import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addMs, assertDefined } from '../../../../src/base/common/index.ts';
import { isStackSettled } from '../../../../src/deploy/execution/run-world.ts';
import type { ContainerTask } from '../../../../src/runtime/containers/index.ts';
import { createSession, deployText, ENV_KEY } from '../../../support/world.ts';

const rows: readonly {
  when: string;
  /** Seconds since the operation ended. Absent while it is in progress. */
  elapsed?: number;
  phase?: ContainerTask['phase'];
  isInterrupted?: boolean;
  expected: boolean;
}[] = [
  { when: 'its operation is in progress', expected: false },
  { when: 'its operation is in progress after Ctrl-C', isInterrupted: true, expected: false },
  { when: 'its containers are running', elapsed: 0, phase: 'up', expected: true },
  { when: 'a task is still starting', elapsed: 9, phase: 'preparing', expected: false },
  { when: 'a task is still stopping', elapsed: 9, phase: 'ending', expected: false },
  { when: 'a task takes too long to start', elapsed: 10, phase: 'preparing', expected: true },
  {
    when: 'the wait is interrupted',
    elapsed: 0,
    phase: 'ending',
    isInterrupted: true,
    expected: true,
  },
];

for (const { when, elapsed, phase = 'up', isInterrupted = false, expected } of rows) {
  test(`a stack is ${expected ? '' : 'not '}settled when ${when}`, async () => {
    const { world } = createSession();
    const { stack } = await deployText({ ...createSession(), world }, TOPIC);
    const task = {
      owner: { stackName: 'demo' },
      phase,
      containers: {},
    } as unknown as ContainerTask;
    const docker = { [ENV_KEY]: { tasks: { t: task } } } as unknown as typeof world.docker;
    const nowMs = addMs(world.nowMs, (elapsed ?? 0) * 1000);
    const operation =
      elapsed === undefined ? assertDefined(createActiveOperation(stack), 'one') : null;
    assert.equal(
      isStackSettled(
        { ...world, kind: 'docker', docker, nowMs },
        { ...stack, operation },
        isInterrupted,
      ),
      expected,
    );
  });
}

const TOPIC = 'Resources: { Topic: { Type: AWS::SNS::Topic } }';

function createActiveOperation(stack: Awaited<ReturnType<typeof deployText>>['stack']) {
  return { id: stack.operations[0]?.id } as unknown as typeof stack.operation;
}
