import { defineFailure } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { uniqueBy } from '../generic/rules.ts';
import { INVALID_USER_DATA, USER_DATA_TOO_LONG, validateUserData } from './launch.ts';
import { validateBlockDevices } from './volume.ts';

const DUPLICATE_NAME = defineFailure('duplicate-resource', 'Launch template name already in use.');

export const ec2LaunchTemplate: ResourceDefinition = {
  type: 'AWS::EC2::LaunchTemplate',
  idPrefix: 'lt',
  attributes: () => ({ DefaultVersionNumber: '1', LatestVersionNumber: '1' }),
  versionAttribute: 'LatestVersionNumber',
  requestRules: [
    (properties) => validateBlockDevices(properties, ['LaunchTemplateData']),
    (properties) => validateUserData(properties['LaunchTemplateData'], ['LaunchTemplateData']),
  ],
  unique: { ...uniqueBy('region', 'LaunchTemplateName'), failure: () => DUPLICATE_NAME.create() },
  failures: [INVALID_USER_DATA, USER_DATA_TOO_LONG, DUPLICATE_NAME],
};
