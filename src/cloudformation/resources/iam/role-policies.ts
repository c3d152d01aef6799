/** Limits on the policies of a role, whichever resource declares them. Verified on AWS. */
import { listEntries, toKnownString } from '../../../aws/resources/index.ts';
import { getMember, type JsonObject, toArray } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';
import { measurePolicy } from './identity.ts';

const INLINE_MAX = 10_240;

/** Sums the policies of one resource. Those that other resources add to the role are not counted. */
export function validateInlinePolicySize(properties: JsonObject): readonly RuleViolation[] {
  const { Policies: inline, RoleName, Roles } = properties;
  const name = toKnownString(RoleName ?? toArray(Roles)[0]) ?? 'of this name';
  const policies = inline === undefined ? [properties] : toArray(inline);
  const sizes = policies.map((policy) => measurePolicy(getMember(policy, 'PolicyDocument')));
  return rejectIf(
    sizes.reduce((sum, size) => sum + size, 0) > INLINE_MAX,
    `Maximum policy size of ${INLINE_MAX} bytes exceeded for role ${name}`,
    [inline === undefined ? 'PolicyDocument' : 'Policies'],
    `A role's inline policies are limited to ${INLINE_MAX} characters in total. Use * in resource ARNs, or move statements to managed policies.`,
  );
}

export function validateModifiableRoles({ Roles }: JsonObject): readonly RuleViolation[] {
  return listEntries(Roles).flatMap(([index, role]) =>
    rejectIf(
      /^AWSServiceRoleFor(ECS|AutoScaling)(_|$)/.test(toKnownString(role) ?? ''),
      `Cannot perform the operation on the protected role '${String(role)}' - this role is only modifiable by AWS`,
      ['Roles', index],
      "A service-linked role takes no policies. Grant a task's permissions to its task role or execution role.",
    ),
  );
}
