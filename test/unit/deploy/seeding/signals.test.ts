import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText } from '../../../support/world.ts';

const CONDITION = `
Resources:
  Handle: { Type: AWS::CloudFormation::WaitConditionHandle }
  Ready:
    Type: AWS::CloudFormation::WaitCondition
    Properties: { Handle: !Ref Handle, Count: 2, Timeout: "36000" }
`;
const INSTANCE = `
Resources:
  Ready:
    Type: AWS::EC2::Instance
    CreationPolicy: { ResourceSignal: { Timeout: PT3H } }
    Properties: { ImageId: ami-1 }
`;

const deploys: readonly {
  when: string;
  template: string;
  signals?: string;
  outcome: [status: string, verdict: string, hours: number];
  assumes?: string;
}[] = [
  {
    when: 'the scenario omits a wait condition (C29)',
    template: CONDITION,
    outcome: ['CREATE_COMPLETE', 'stable', 0],
    assumes: 'Resource Ready receives its signals (no scenario defines signals for Handle)',
  },
  {
    when: 'all signals arrive (C29)',
    template: CONDITION,
    signals: '{ Handle: 2 }',
    outcome: ['CREATE_COMPLETE', 'stable', 0],
  },
  {
    when: 'a signal is missing for longer than the handler timeout (C29, R5)',
    template: CONDITION,
    signals: '{ Handle: 1 }',
    outcome: ['ROLLBACK_COMPLETE', 'failed', 10],
  },
  {
    when: 'Timeout is not a number (C29)',
    template: CONDITION.replace('"36000"', 'PT10H'),
    outcome: ['ROLLBACK_COMPLETE', 'failed', 0],
  },
  {
    when: 'Timeout is an unresolved dynamic reference (C29)',
    template: CONDITION.replace('36000', '{{resolve:ssm:/time}}'),
    signals: '{ Handle: 1 }',
    outcome: ['ROLLBACK_COMPLETE', 'failed', 12],
  },
  {
    when: 'the scenario omits an instance (A7)',
    template: INSTANCE,
    outcome: ['CREATE_COMPLETE', 'stable', 0],
    assumes: 'Resource Ready receives its signals (no scenario defines signals for it)',
  },
  {
    when: 'an instance sends no signal (A7)',
    template: INSTANCE,
    signals: '{ Ready: 0 }',
    outcome: ['ROLLBACK_COMPLETE', 'failed', 3],
  },
];

for (const { when, template, signals, outcome, assumes } of deploys) {
  test(`a stack that waits for signals ends in ${outcome[0]} when ${when}`, async () => {
    const scenario = signals === undefined ? '{}' : `world: { signals: ${signals} }`;
    const { result, assumptions } = await deployText(createSession(), template, { scenario });
    const hours = (Date.parse(result.finishedAt ?? '') - Date.parse(result.startedAt ?? '')) / 36e5;
    assert.deepEqual([result.status, result.verdict, Math.round(hours)], outcome);
    const matching = assumptions.filter((text) => text.includes('receives its signals'));
    assert.deepEqual(matching, assumes === undefined ? [] : [assumes]);
  });
}

const launched = (script: string, { image = IMAGE, size = 2, more = '' } = {}) => `
Parameters: { Image: { Type: 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>', Default: ${image} } }
Resources:
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties: { LaunchTemplateData: { ImageId: !Ref Image, InstanceType: t3.small, UserData: !Base64 "${script}" } }
  Hosts:
    Type: AWS::AutoScaling::AutoScalingGroup
    CreationPolicy: { ResourceSignal: { Count: 2, Timeout: PT10M } }
    Properties:
      AvailabilityZones: [us-east-1a]
      MinSize: '${size}'
      MaxSize: '4'
      LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: !GetAtt Launch.LatestVersionNumber }
  ${more}
`;
const IMAGE = '/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id';
const SIGNALS = '#!/bin/bash\\n/opt/aws/bin/cfn-signal -e $? --stack web --resource Hosts';
const FUNCTION =
  "Caller: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: 'client.signal_resource()' } }";

const sent: readonly { when: string; template: string; received?: string }[] = [
  { when: 'user data runs cfn-signal', template: launched(SIGNALS) },
  {
    when: 'user data does not run cfn-signal',
    template: launched('#!/bin/bash'),
    received: '0 SUCCESS',
  },
  {
    when: 'user data signals another resource',
    template: launched(SIGNALS.replace('Hosts', 'Group')),
    received: '0 SUCCESS',
  },
  {
    when: 'user data lacks a shebang',
    template: launched(SIGNALS.replace('#!/bin/bash', '')),
    received: '0 SUCCESS',
  },
  {
    when: 'there are fewer instances than signals',
    template: launched(SIGNALS, { size: 1 }),
    received: '1 SUCCESS',
  },
  {
    when: 'user data runs an unknown script',
    template: launched('#!/bin/bash\\ncurl https://example.com/start | sh'),
  },
  {
    when: 'the AMI is a custom one',
    template: launched('#!/bin/bash', { image: '/shop/image' }),
  },
  {
    when: 'another resource may send the signals',
    template: launched('#!/bin/bash', { more: FUNCTION }),
  },
];

for (const { when, template, received } of sent) {
  test(`A7: a group receives ${received ?? 'all'} signals when ${when}`, async () => {
    const { result } = await deployText(createSession(), template);
    assert.equal(result.verdict, received === undefined ? 'stable' : 'failed');
    assert.ok(result.failure?.reason.startsWith(`Received ${received}`) ?? received === undefined);
  });
}
