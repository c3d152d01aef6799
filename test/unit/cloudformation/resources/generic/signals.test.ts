import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined, type JsonObject } from '../../../../../src/base/common/index.ts';
import { withDurations } from '../../../../../src/cloudformation/resources/generic/durations.ts';
import { createGenericProvider } from '../../../../../src/cloudformation/resources/generic/provider.ts';
import { withSignalWait } from '../../../../../src/cloudformation/resources/generic/signals.ts';
import type { ProgressEvent } from '../../../../../src/cloudformation/schemas/index.ts';
import { createGenericContexts } from '../../../../support/generic-resources.ts';
import { assertSuccess, createProviderDriver } from '../../../../support/provider-contract.ts';
import { REGISTRY } from '../../../../support/world.ts';

const GROUP = 'AWS::AutoScaling::AutoScalingGroup';
const INSTANCE = 'AWS::EC2::Instance';
const CONDITION = 'AWS::CloudFormation::WaitCondition';

const NEEDED: { readonly [type: string]: JsonObject } = {
  [GROUP]: { LaunchConfigurationName: 'a', AvailabilityZones: ['us-east-1a'] },
  [INSTANCE]: { ImageId: 'ami-1' },
};

/** Creates a resource that receives the given number of signals. */
function createSubject(
  type: string,
  signals: number,
  policies: JsonObject,
  desired: JsonObject = {},
  updateSeconds = 0,
) {
  const facts = assertDefined(REGISTRY.facts(type), `${type} is known`);
  const context = createGenericContexts(type)();
  const port = { received: () => signals, getPolicies: () => policies };
  const times = { createSeconds: () => 0, updateSeconds, deleteSeconds: 0, runsUntilDeleted: true };
  const provider = withDurations(createGenericProvider(facts, context), times);
  return createProviderDriver(
    { facts, provider: withSignalWait(provider, port) },
    { ...NEEDED[type], ...desired },
  );
}

/** Returns the duration and outcome. */
function poll(expected: readonly ProgressEvent[]) {
  const delays = expected.map((one) =>
    one.status === 'IN_PROGRESS' ? one.callbackDelaySeconds : 0,
  );
  const last = expected.at(-1);
  const limit = last?.status === 'FAILED' ? last.cause?.limit : undefined;
  const message = last?.status === 'FAILED' ? last.message : undefined;
  return { seconds: delays.reduce((sum, delay) => sum + delay, 0), message, limit };
}

const COMPLETE = { seconds: 0, message: undefined, limit: undefined };
const signal = (given: JsonObject) => ({ creationPolicy: { ResourceSignal: given } });

const creates: readonly {
  what: string;
  type: string;
  signals: number;
  policies?: JsonObject;
  desired?: JsonObject;
  ends: ReturnType<typeof poll>;
}[] = [
  {
    what: 'C29: all signals arrive',
    type: CONDITION,
    signals: 2,
    desired: { Handle: 'https://h', Count: 2, Timeout: '600' },
    ends: COMPLETE,
  },
  {
    what: 'C29: one signal is missing',
    type: CONDITION,
    signals: 1,
    desired: { Handle: 'https://h', Count: 2, Timeout: '600' },
    ends: {
      seconds: 600,
      message: 'WaitCondition timed out. Received 1 conditions when expecting 2',
      limit: 'set',
    },
  },
  {
    what: 'C29: no timeout is set',
    type: CONDITION,
    signals: 0,
    desired: { Handle: 'https://h' },
    ends: {
      seconds: 43_200,
      message: 'WaitCondition timed out. Received 0 conditions when expecting 1',
      limit: 'default',
    },
  },
  { what: 'C29: without a handle', type: CONDITION, signals: 0, ends: COMPLETE },
  { what: 'A7: without a policy', type: INSTANCE, signals: 0, ends: COMPLETE },
  {
    what: 'A7: an instance sends no signal',
    type: INSTANCE,
    signals: 0,
    policies: signal({ Timeout: 'PT15M' }),
    ends: {
      seconds: 900,
      message: 'Failed to receive 1 resource signal(s) within the specified duration',
      limit: 'set',
    },
  },
  {
    what: 'A7: a group waits for five minutes',
    type: GROUP,
    signals: 1,
    policies: signal({ Count: 3 }),
    ends: {
      seconds: 300,
      message:
        'Received 1 SUCCESS signal(s) out of 3.  Unable to satisfy 100% MinSuccessfulInstancesPercent requirement',
      limit: 'default',
    },
  },
  {
    what: 'A7: a percentage of the group is enough',
    type: GROUP,
    signals: 1,
    policies: {
      creationPolicy: {
        ResourceSignal: { Count: 2 },
        AutoScalingCreationPolicy: { MinSuccessfulInstancesPercent: 50 },
      },
    },
    ends: COMPLETE,
  },
];

for (const { what, type, signals, policies = {}, desired, ends } of creates) {
  test(`create, ${what}`, () => {
    assert.deepEqual(poll(createSubject(type, signals, policies, desired).all('create')), ends);
  });
}

const ROLLING = { WaitOnResourceSignals: 'true', PauseTime: 'PT10M' };
const updates: readonly {
  what: string;
  policy: JsonObject;
  desired: JsonObject;
  ends: ReturnType<typeof poll>;
}[] = [
  {
    what: 'new instances send no signal',
    policy: { AutoScalingRollingUpdate: ROLLING },
    desired: { LaunchConfigurationName: 'b', MinSize: '2' },
    ends: {
      seconds: 600,
      message:
        'Received 0 SUCCESS signal(s) out of 2.  Unable to satisfy 100% MinSuccessfulInstancesPercent requirement',
      limit: 'set',
    },
  },
  {
    what: 'the same instances',
    policy: { AutoScalingRollingUpdate: ROLLING },
    desired: { LaunchConfigurationName: 'a', MinSize: '2' },
    ends: COMPLETE,
  },
  {
    what: 'new instances without a signal wait',
    policy: { AutoScalingRollingUpdate: { PauseTime: 'PT10M' } },
    desired: { LaunchConfigurationName: 'b', MinSize: '2' },
    ends: COMPLETE,
  },
  {
    what: 'no capacity for a rolling update',
    policy: { AutoScalingRollingUpdate: { MinInstancesInService: '1' } },
    desired: { LaunchConfigurationName: 'b', MaxSize: '1' },
    ends: {
      ...COMPLETE,
      message: "MinInstancesInService must be less than the autoscaling group's MaxSize",
    },
  },
  {
    what: 'a replacing update',
    policy: { AutoScalingReplacingUpdate: { WillReplace: true } },
    desired: { LaunchConfigurationName: 'b' },
    ends: { ...COMPLETE, message: 'The UpdatePolicy of Thing requires replacement' },
  },
];

for (const { what, policy, desired, ends } of updates) {
  test(`A8: update, ${what}`, () => {
    const before = { LaunchConfigurationName: 'a', MinSize: '1' };
    const { last, all } = createSubject(GROUP, 0, { updatePolicy: policy }, before);
    const previous = assertSuccess(last('create'));
    assert.deepEqual(
      poll(all('update', { previous, desired: { ...NEEDED[GROUP], ...desired } })),
      ends,
    );
  });
}

for (const [what, launch, policy, seconds] of [
  ['one by one', 'b', { PauseTime: 'PT5M' }, 5 + 3 * 300],
  ['two at once', 'b', { PauseTime: 'PT5M', MaxBatchSize: '2' }, 5 + 2 * 300],
  ['without a pause', 'b', {}, 5],
  ['the same instances', 'a', { PauseTime: 'PT5M' }, 5],
] as const) {
  test(`A8: an update pauses after each batch: ${what}`, () => {
    const policies = { updatePolicy: { AutoScalingRollingUpdate: policy } };
    const before = { LaunchConfigurationName: 'a', MinSize: '3' };
    const { last, all } = createSubject(GROUP, 0, policies, before, 5);
    const previous = assertSuccess(last('create'));
    const desired = { ...NEEDED[GROUP], ...before, LaunchConfigurationName: launch, MaxSize: '4' };
    assert.equal(poll(all('update', { previous, desired })).seconds, seconds);
  });
}
