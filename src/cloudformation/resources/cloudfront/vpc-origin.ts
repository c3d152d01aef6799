import { defineFailure, jsonEquals } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { listReferrers } from '../generic/rules.ts';

const USERS = {
  'AWS::CloudFront::Distribution': ['DistributionConfig.Origins.VpcOriginConfig.VpcOriginId'],
};

const IN_USE = defineFailure(
  'vpc-origin-in-use',
  'Invalid request provided: AWS::CloudFront::VpcOrigin: The specified VPC origin is currently associated with one or more distributions. Please disassociate the VPC origin from all distributions before updating or deleting',
  {
    variants: /The specified VPC origin is currently associated with one or more distributions/,
    hint: 'A VPC origin and its tags cannot change while a distribution uses it. Keep it as it is, or first move each distribution to another origin in a separate deployment.',
  },
);

/**
 * Source: observed on AWS, for tags in https://github.com/aws/aws-cdk/issues/35765 and for the
 * endpoint in https://github.com/hashicorp/terraform-provider-aws/issues/40905
 */
export const cloudfrontVpcOrigin: ResourceDefinition = {
  type: 'AWS::CloudFront::VpcOrigin',
  updateRule(before, desired, store) {
    const isChanged = ['VpcOriginEndpointConfig', 'Tags'].some(
      (name) => !jsonEquals(before[name] ?? [], desired[name] ?? []),
    );
    const isUsed = listReferrers(USERS, String(before['Id']), store).length > 0;
    return isChanged && isUsed ? IN_USE.create() : undefined;
  },
  dependents: { by: USERS, failure: () => IN_USE.create() },
  failures: [IN_USE],
};
