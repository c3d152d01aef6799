import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findLaunchFailure, LAUNCH_FAILURES } from '../../../../src/aws/autoscaling/index.ts';
import { resolveInstanceLaunchSource } from '../../../../src/aws/autoscaling/launch.ts';
import {
  isSameRegistration,
  resolveRegistration,
} from '../../../../src/aws/autoscaling/registration.ts';
import { createResourceStore } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';

const imageParameters = {
  'ami-1': '/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id',
};
const SET_CLUSTER = 'echo ECS_CLUSTER=web >> /etc/ecs/ecs.config';

function register(UserData: string) {
  const source = resolveInstanceLaunchSource(createResourceStore(), {
    ImageId: 'ami-1',
    IamInstanceProfile: 'hosts',
    UserData,
  });
  const registration = resolveRegistration(source, { imageParameters, metadata: '' });
  assert.ok(registration?.type === 'joins');
  return registration;
}

test('a registration saved with different wording is unchanged', () => {
  const current = register(SET_CLUSTER);
  const lack = { property: 'UserData', why: 'old cause', hint: 'old hint' } as const;
  assert.equal(isSameRegistration({ ...current, lack }, current), true);
  assert.equal(isSameRegistration({ ...current, lack }, register('#!/bin/bash')), false);
});

test('a different problem in the same property changes the registration', () => {
  const overwritten = register(
    `#!/bin/bash\n${SET_CLUSTER}\necho ECS_LOGLEVEL=info > /etc/ecs/ecs.config`,
  );
  assert.equal(overwritten.lack?.property, 'UserData');
  assert.equal(isSameRegistration(register(SET_CLUSTER), overwritten), false);
});

const failures: readonly [kind: string, type: string, properties: JsonObject][] = [
  ['invalid-instance-type', 'AWS::EC2::Instance', { InstanceType: 'm5.micro' }],
  ['ami-architecture-mismatch', 'AWS::EC2::Instance', { InstanceType: 't4g.small' }],
  [
    'unsupported-instance-type',
    'AWS::AutoScaling::LaunchConfiguration',
    { InstanceType: 'm7i.large' },
  ],
  [
    'root-volume-too-small',
    'AWS::EC2::Instance',
    { BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: 8 } }] },
  ],
];

for (const [kind, type, properties] of failures) {
  test(`the detail of ${kind} can be parsed from its message`, () => {
    const desired = { ImageId: 'ami-1', ...properties };
    const failure = findLaunchFailure(createResourceStore(), type, { desired }, imageParameters);
    assert.ok(failure);
    assert.equal(failure.detail.kind, kind);
    const parsed = LAUNCH_FAILURES.flatMap((format) => format.parse(failure.message) ?? []);
    assert.deepEqual(parsed, [failure.detail]);
  });
}
