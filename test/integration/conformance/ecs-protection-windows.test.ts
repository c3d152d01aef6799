/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { MINUTE_MS } from '../../../src/base/common/index.ts';
import {
  ARN,
  type EcsClient,
  FARGATE_SIZE,
  INVALID,
  ON_FARGATE,
  verified,
} from '../../support/ecs-api.ts';

const OFF = { protectionEnabled: false, expirationDate: undefined };
const toShortArn = (arn: string) => `${ARN}:task/${arn.split('/').at(-1)}`;

async function openService({ account, call, register, wait }: EcsClient, desiredCount = 1) {
  await register(FARGATE_SIZE);
  const service = { serviceName: 'web', taskDefinition: 'web', desiredCount, ...ON_FARGATE };
  await call('CreateService', service);
  await wait();
  const [task, other] = (await call('ListTasks')).taskArns;
  const toResponse = (taskArn: string, state: object) => ({
    protectedTasks: [{ taskArn, ...state }],
    failures: [],
  });
  const update = (input: object, state: object) =>
    call('UpdateTaskProtection', { tasks: [task], ...input }, toResponse(toShortArn(task), state));
  return {
    task,
    other,
    /** Returns the state that the task then has. */
    async protect(expiresInMinutes: number) {
      const expirationDate = (account.world.nowMs + expiresInMinutes * MINUTE_MS) / 1000;
      const state = { protectionEnabled: true, expirationDate };
      await update({ protectionEnabled: true, expiresInMinutes }, state);
      return state;
    },
    release: () => update({ protectionEnabled: false }, OFF),
    expect: (state: object) =>
      call('GetTaskProtection', { tasks: [task] }, { protectedTasks: [state], failures: [] }),
  };
}

verified(
  '7.41 GetTaskProtection returns the ARN with its cluster',
  [
    'ecs/task_protection_default_state_is_disabled',
    'ecs/update_task_protection_extends_existing_window',
  ],
  async (ecs) => {
    const { task, protect, expect } = await openService(ecs);
    await expect({ taskArn: task, ...OFF });
    await protect(3);
    await expect({ taskArn: task, ...(await protect(90)) });
  },
);

verified(
  '7.40 protection can be ended at once',
  [
    'ecs/task_protection_enable_and_get_roundtrip',
    'ecs/task_protection_enable_disable_on_service_task',
    'ecs/task_protection_get_reflects_update',
    'ecs/update_task_protection_disable_clears_immediately',
    'ecs/update_task_protection_disable_mid_window_removes_protection',
  ],
  async (ecs) => {
    const { protect, release, expect } = await openService(ecs);
    await expect(await protect(45));
    await release();
    await expect(OFF);
  },
);

verified(
  '7.40 protection expires',
  [
    'ecs/task_protection_expires_after_ttl',
    'ecs/task_protection_ttl_expires_and_clears',
    'ecs/task_protection_ttl_expiry',
  ],
  async (ecs) => {
    const { protect, expect } = await openService(ecs);
    await expect(await protect(1));
    await ecs.wait(MINUTE_MS);
    await expect(OFF);
  },
);

verified(
  '7.40 each request counts the duration from its own time',
  [
    'ecs/task_protection_ttl_renewal_resets_timer',
    'ecs/update_task_protection_extends_existing_expiration',
    'ecs/update_task_protection_idempotent_reapply_same_window',
    'ecs/update_task_protection_overwrite_extends_expiry',
    'ecs/update_task_protection_reapply_extends_expiration',
  ],
  async (ecs) => {
    const { protect, expect } = await openService(ecs);
    for (const minutes of [8, 8, 25]) {
      const state = await protect(minutes);
      await ecs.wait(MINUTE_MS);
      await expect(state);
    }
  },
);

verified(
  '7.41 a rejected request leaves the protection as it was',
  ['ecs/task_protection_expires_range_validation', 'ecs/task_protection_ttl_expiry'],
  async (ecs) => {
    const { task, protect, expect } = await openService(ecs);
    const state = await protect(8);
    for (const [input, message] of [
      [{ expiresInMinutes: 0 }, 'expiresInMinutes must be at least 1'],
      [{ expiresInMinutes: 4000 }, 'expiresInMinutes must be at most 2880'],
      [{ cluster: 'unknown' }, 'Invalid identifier: cluster identifiers mismatch'],
    ] as const) {
      const request = { tasks: [task], protectionEnabled: true, ...input };
      await ecs.rejects('UpdateTaskProtection', request, `${INVALID}: ${message}`);
    }
    await expect(state);
  },
);

verified(
  '7.41 a standalone task is not valid, even before it runs',
  [
    'ecs/task_protection_get_reflects_update',
    'ecs/task_protection_requires_service_membership_rejected',
    'ecs/task_protection_ttl_expiry',
  ],
  async (ecs) => {
    const { task, expect } = await openService(ecs);
    await ecs.call('UpdateTaskProtection', { tasks: [task], protectionEnabled: true });
    await expect({ protectionEnabled: true });
    const standalone = await ecs.run();
    const arn = new RegExp(`/${standalone.split('/').at(-1)}$`);
    const expected = { protectedTasks: [], failures: [{ arn, reason: 'TASK_NOT_VALID' }] };
    const tasks = [standalone];
    await ecs.call('UpdateTaskProtection', { tasks, protectionEnabled: true }, expected);
    await ecs.call('GetTaskProtection', { tasks }, expected);
  },
);

verified(
  '7.40 scale-in stops a task once its protection is ended',
  ['ecs/update_task_protection_disable_allows_immediate_scale_in'],
  async (ecs) => {
    const { task, other, protect, release } = await openService(ecs, 2);
    const scaleIn = async (desiredCount: number) => {
      await ecs.call('UpdateService', { service: 'web', desiredCount });
      await ecs.wait();
      return Promise.all(
        [task, other].map(async (arn) => (await ecs.describeTask(arn)).lastStatus),
      );
    };
    await protect(20);
    assert.deepEqual(await scaleIn(1), ['RUNNING', 'STOPPED']);
    await release();
    assert.deepEqual(await scaleIn(0), ['STOPPED', 'STOPPED']);
  },
);
