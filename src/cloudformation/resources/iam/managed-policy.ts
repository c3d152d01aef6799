import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { randomUppercase } from '../generic/random-values.ts';
import { rejectIf } from '../generic/rules.ts';
import { IDENTITY, measurePolicy, uniqueIamName } from './identity.ts';
import { validateModifiableRoles } from './role-policies.ts';

const MANAGED_MAX = 6144;

const POLICY_ATTACHED = defineFailure(
  'policy-attached',
  'Cannot delete a policy attached to entities.',
);

/**
 * Whitespace does not count, and policies with unresolved values are skipped.
 * Source: IAM user guide, "IAM and AWS STS quotas". These limits cannot be raised.
 */
function validateManagedPolicySize(properties: JsonObject): readonly RuleViolation[] {
  return rejectIf(
    measurePolicy(properties['PolicyDocument']) > MANAGED_MAX,
    `Cannot exceed quota for PolicySize: ${MANAGED_MAX}`,
    ['PolicyDocument'],
    `A managed policy is limited to ${MANAGED_MAX} characters. Use * in resource ARNs, or split the policy.`,
  );
}

export const iamManagedPolicy: ResourceDefinition = {
  type: 'AWS::IAM::ManagedPolicy',
  maxNameLength: 128,
  attributes: ({ random }) => ({
    PolicyId: `ANPA${randomUppercase(random, 17)}`,
    DefaultVersionId: 'v1',
    IsAttachable: true,
  }),
  requestRules: [...IDENTITY.requestRules, validateManagedPolicySize, validateModifiableRoles],
  preconditions: IDENTITY.preconditions,
  unique: uniqueIamName('ManagedPolicyName'),
  dependents: {
    by: {
      'AWS::IAM::Group': ['ManagedPolicyArns'],
      'AWS::IAM::Role': ['ManagedPolicyArns', 'PermissionsBoundary'],
      'AWS::IAM::User': ['ManagedPolicyArns'],
    },
    failure: () => POLICY_ATTACHED.create(),
  },
  failures: [...IDENTITY.failures, POLICY_ATTACHED],
};
