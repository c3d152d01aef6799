import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeOutcomeOnAws } from '../../../src/output/render/prediction-text.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';

for (const [after, isOpen] of [
  ['1s', false],
  ['20s', true],
]) {
  test(`10.35: a stack whose tasks exit after ${after} fails, and ${isOpen ? 'may also' : 'cannot'} complete on AWS`, async (t) => {
    const { deploy, write } = createStackFolder(t);
    const scenario = write('scenario.yml', { images: { '*': { exits: { after, code: 1 } } } });
    const { verdict, stacks } = await deploy({ Resources: createServiceResources() }, { scenario });
    assert.equal(verdict, 'would-hang');
    assert.equal(describeOutcomeOnAws(stacks[0], []).includes('may also complete'), isOpen);
  });
}

test('only a failure of tasks that have started is put down to local timing', async (t) => {
  const { deploy, write } = createStackFolder(t);
  const scenario = write('scenario.yml', { images: { '*': { exits: { after: '1s', code: 1 } } } });
  const [stack] = (await deploy({ Resources: createServiceResources() }, { scenario })).stacks;
  const describe = (stopCode: string) =>
    describeOutcomeOnAws(
      {
        ...stack,
        onAws: { ...stack.onAws, verdict: 'stable' },
        services: stack.services.map((one) => ({ ...one, tasks: [{ ...one.tasks[0], stopCode }] })),
      },
      [],
    );
  assert.match(describe('EssentialContainerExited'), /local timing/);
  assert.match(describe('TaskFailedToStart'), /fails on AWS too, unless its tasks get/);
});
