import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ResourceSnapshot } from '../../../../../src/analysis/diagnosis/ecs/service-snapshot.ts';
import { findQuotedProperty } from '../../../../../src/analysis/diagnosis/stack/quoted-value.ts';

const group: ResourceSnapshot = {
  logicalId: 'Group' as ResourceSnapshot['logicalId'],
  type: 'AWS::AutoScaling::AutoScalingGroup',
  physicalId: 'web-Group',
  properties: { LaunchTemplate: { LaunchTemplateId: 'lt-0a1' } },
};
const template: ResourceSnapshot = {
  logicalId: 'Launch' as ResourceSnapshot['logicalId'],
  type: 'AWS::EC2::LaunchTemplate',
  physicalId: 'lt-0a1',
  properties: { LaunchTemplateData: { InstanceType: 'm5.micro', VolumeSize: 8 } },
};

const rows = [
  ['a value of the resource', 'there is no lt-0a1', 'Group/LaunchTemplate/LaunchTemplateId'],
  [
    'a value of its launch template',
    "a launch template with the value 'm5.micro'",
    'Launch/LaunchTemplateData/InstanceType',
  ],
  [
    'the size of a volume',
    'a launch template: Volume of size 8GB is smaller',
    'Launch/LaunchTemplateData/VolumeSize',
  ],
  ['a launch template value without mentioning the template', "the value 'm5.micro'", undefined],
  ['nothing', 'a launch template is needed', undefined],
] as const;

for (const [what, reason, path] of rows) {
  test(`a reason that quotes ${what} leads to ${path ?? 'no property'}`, () => {
    const found = findQuotedProperty(reason, group, [group, template]);
    assert.equal(found && [found.resource.logicalId, ...found.path].join('/'), path);
  });
}
