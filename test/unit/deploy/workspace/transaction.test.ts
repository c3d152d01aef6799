import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { OperationId } from '../../../../src/base/common/index.ts';
import { createRecord } from '../../../../src/base/events/index.ts';
import { DEFAULTS } from '../../../../src/deploy/requests/index.ts';
import { runTransaction } from '../../../../src/deploy/workspace/transaction.ts';
import { openWorkspace } from '../../../../src/deploy/workspace/workspace.ts';
import { createTempFiles } from '../../runtime/docker/fake-daemon.ts';

const [A, B] = ['op-a', 'op-b'] as OperationId[];

test('a save during a command writes each finished record once, and the commit writes all of them', async (t) => {
  const stateDir = createTempFiles(t);
  const records = join(stateDir, 'records');
  await runTransaction(openWorkspace({ stateDir }), DEFAULTS.common, 'deploy', async (tx) => {
    const session = tx.session('docker');
    session.records[A as OperationId] = createRecord();
    session.save();
    assert.deepEqual(readdirSync(records), ['op-a.json']);
    rmSync(join(records, 'op-a.json'));
    session.records[B as OperationId] = createRecord();
    session.save();
    assert.deepEqual(readdirSync(records), ['op-b.json']);
    session.commit();
    assert.deepEqual(readdirSync(records).sort(), ['op-a.json', 'op-b.json']);
  });
});
