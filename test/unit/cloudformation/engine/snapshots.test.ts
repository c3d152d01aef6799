import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasFinalSnapshot } from '../../../../src/cloudformation/engine/index.ts';
import { createEngineRun, type TestResource } from '../../../support/engine-run.ts';

const DATABASE = { type: 'AWS::RDS::DBInstance', properties: { Fixed: 1 } };
const ON_DELETE: TestResource = { ...DATABASE, deletionPolicy: 'Snapshot' };
const ON_REPLACE: TestResource = { ...DATABASE, updateReplacePolicy: 'Snapshot' };

const ROWS: readonly [TestResource, 'deleted' | 'removed' | 'replaced', boolean][] = [
  [ON_DELETE, 'deleted', true],
  [ON_DELETE, 'removed', true],
  [ON_DELETE, 'replaced', false],
  [ON_REPLACE, 'replaced', true],
  [ON_REPLACE, 'deleted', false],
  [{ ...ON_DELETE, type: 'AWS::EFS::FileSystem' }, 'deleted', false],
];

for (const [resource, change, expected] of ROWS) {
  const policy = resource.deletionPolicy ? 'DeletionPolicy' : 'UpdateReplacePolicy';
  test(`a ${change} ${resource.type} with ${policy} Snapshot leaves ${expected ? 'a' : 'no'} snapshot`, () => {
    const run = createEngineRun({ resources: { Data: resource, Other: {} } });
    const stack = run.create();
    run.run();
    const id = stack.resources['Data']?.physicalId ?? '';
    const replacement = { Data: { ...resource, properties: { Fixed: 2 } } };
    if (change === 'deleted') run.delete(stack);
    else run.update(stack, { Other: {}, ...(change === 'replaced' && replacement) });
    run.run();
    assert.match(stack.status, /^(DELETE|UPDATE)_COMPLETE$/);
    assert.equal(hasFinalSnapshot(run.turn.state, stack.stackId, id), expected);
  });
}
