import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochMs } from '../../../../src/base/common/index.ts';
import { keepsFailing } from '../../../../src/deploy/outcomes/watched-services.ts';

const failed = {
  deployment: 'd',
  createdAtMs: 1,
  stopCode: 'ServiceSchedulerInitiated',
  stoppedReason: 'Task failed ELB health checks in (target-group web)',
};

test('repeated failures of a health check count whether or not the newest task has stopped yet', () => {
  for (const desiredCount of [1, 2, 3])
    for (const alike of [2 * desiredCount, 2 * desiredCount + 1])
      for (const stopping of [[], [{ ...failed, alike: 1 }]]) {
        const tasks = [...stopping, { ...failed, alike }, { ...failed, alike }];
        const view = { deployments: [{ id: 'd' }], desiredCount, tasks };
        assert.equal(keepsFailing(view as never, 0 as EpochMs), alike > 2 * desiredCount);
      }
});
