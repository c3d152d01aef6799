/** Roles and policies. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import {
  allow,
  assertTasks,
  deny,
  READ,
  toDocument,
  toInline,
  toReader,
  toRole,
  toSecret,
  toTaskStack,
  toTrust,
} from '../../support/execution-roles.ts';
import {
  listFailures,
  NAMED_IAM,
  toResource,
  verifyRejection,
} from '../../support/resource-rejections.ts';
import { assertIncludes, toOutputs, verify } from '../../support/stepped-stacks.ts';

const STACKS = 'cloudformation__iam';
const SYNTAX_ERROR = 'Syntax errors in policy.';
const READ_ONLY = 'arn:aws:iam::aws:policy/ReadOnlyAccess';
const RESERVED = 'arn:aws:iam::aws:policy/aws-service-role/AmazonECSServiceRolePolicy';
const GRANT = toDocument(allow());
const ROLES = [{ Ref: 'Role' }];

const cite = (names: string) => names.replace(/\w+/g, 'iam/$&');
const toManaged = (PolicyDocument: unknown = GRANT, more = {}) =>
  toResource('IAM::ManagedPolicy', { PolicyDocument, ...more });
const toPolicy = (more = {}) =>
  toResource('IAM::Policy', { PolicyName: 'read', PolicyDocument: GRANT, Roles: ROLES, ...more });
const toRolePolicy = (more = {}) =>
  toResource('IAM::RolePolicy', {
    PolicyName: 'own',
    PolicyDocument: GRANT,
    RoleName: ROLES[0],
    ...more,
  });
const toProfile = (Roles: unknown[] = ROLES, more = {}) =>
  toResource('IAM::InstanceProfile', { Roles, ...more });

/** Returns a document of that many characters, not counting the spaces in its resource. */
function toSized(size: number) {
  const build = (key: string) => toDocument(allow({ Resource: `arn:aws:s3:::files/${key}` }));
  return build(`   ${'x'.repeat(size - JSON.stringify(build('')).length)}`);
}
const withSize = (size: number) => ({ PolicyDocument: toSized(size) });
const INLINE_SIZE = 'iam_bound_deep_iam_3_role_inline_policy_over_10240_significant_chars_rejected';
const TOO_LARGE = 'Maximum policy size of 10240 bytes exceeded for role reader';
const BAD_NAME =
  'The specified value for policyName is invalid. It must contain only alphanumeric characters and/or the following: +=,.@_-';
const PROTECTED =
  "Cannot perform the operation on the protected role 'AWSServiceRoleForECS' - this role is only modifiable by AWS";
const BOUNDS = 'role_session_duration_and_description_bounds_rejected';

for (const [sources, reason, bad, good] of [
  ['policy_empty_statement_array', SYNTAX_ERROR, toManaged(toDocument()), toManaged()],
  ['policy_missing_statement', SYNTAX_ERROR, toManaged({ Version: '2012-10-17' }), toManaged()],
  [
    'policy_invalid_effect',
    SYNTAX_ERROR,
    toManaged(toDocument(allow({ Effect: 'Permit' }))),
    toManaged(),
  ],
  [
    'policy_missing_action',
    'Policy statement must contain actions.',
    toManaged(toDocument(allow({ Action: undefined }))),
    toManaged(),
  ],
  [
    'reject_identity_policy_containing_principal',
    'Policy document should not specify a principal.',
    toManaged(toDocument(allow({ Principal: { AWS: '*' } }))),
    toManaged(),
  ],
  [
    'inline_policy_put_preserves_document_bytes_and_rejects_malformed_shapes',
    SYNTAX_ERROR,
    toPolicy({ PolicyDocument: { Statement: READ } }),
    toPolicy(),
  ],
  [
    'malformed_json_policy',
    SYNTAX_ERROR,
    toManaged(JSON.stringify(GRANT).slice(0, -1)),
    toManaged(JSON.stringify(GRANT)),
  ],
  [
    'malformed_policy_document_rejected',
    'This policy contains invalid Json',
    toRole({ AssumeRolePolicyDocument: JSON.stringify(toTrust()).slice(0, -1) }),
    toRole({ AssumeRolePolicyDocument: JSON.stringify(toTrust()) }),
  ],
  [
    'trust_policy_validation',
    'Policy has no statements',
    toRole({ AssumeRolePolicyDocument: { Version: '2012-10-17' } }),
    toRole(),
  ],
  [
    'reject_trust_policy_without_principal',
    'Missing required field Principal',
    toRole({ AssumeRolePolicyDocument: toTrust({ Principal: undefined }) }),
    toRole(),
  ],
  [
    'iam_bound_deep_iam_3_managed_policy_create_over_6144_significant_chars_rejected, iam_bound_deep_iam_3_policy_size_whitespace_inside_strings_excluded_filled_rejected',
    'Cannot exceed quota for PolicySize: 6144',
    toManaged(toSized(6145)),
    toManaged(toSized(6144)),
  ],
  [INLINE_SIZE, TOO_LARGE, toPolicy(withSize(10_241)), toPolicy(withSize(10_240))],
  [INLINE_SIZE, TOO_LARGE, toRolePolicy(withSize(10_241)), toRolePolicy(withSize(10_240))],
  [
    'percent_escape_in_policy_value_kept_and_in_policy_name_rejected',
    BAD_NAME,
    toRole({ Policies: [{ PolicyName: 'read%20all', PolicyDocument: GRANT }] }),
    toRole({ Policies: [{ PolicyName: 'read+all', PolicyDocument: GRANT }] }),
  ],
  // The schema refuses the next two and the role's bounds before IAM is called.
  [
    'instance_profile_single_role_constraint, limit_exceeded_on_add_and_attach_operations',
    '#/Roles: expected maximum item count: 1, found: 2',
    toProfile([...ROLES, 'other']),
    toProfile(),
  ],
  [
    'invalid_policy_arn_on_attach_detach_rejected',
    '#/ManagedPolicyArns/0: failed validation constraint for keyword [pattern]',
    toRole({ ManagedPolicyArns: ['AmazonECSTaskExecutionRolePolicy'] }),
    toRole({ ManagedPolicyArns: [READ_ONLY] }),
  ],
  [
    'non_attachable_policy_boundary_rejected, put_role_permissions_boundary_with_service_role_policy_rejected, put_role_permissions_boundary_non_attachable_rejected, permissions_boundary_non_attachable_policy_rejected',
    'Cannot attach AWS reserved policy to an IAM role.',
    toRole({ PermissionsBoundary: RESERVED }),
    toRole({ PermissionsBoundary: READ_ONLY }),
  ],
  [
    'service_linked_role_attach_policy_rejected',
    PROTECTED,
    toPolicy({ Roles: ['AWSServiceRoleForECS'] }),
    toPolicy(),
  ],
  [
    'service_linked_role_attach_policy_rejected',
    PROTECTED,
    toManaged(GRANT, { Roles: ['AWSServiceRoleForECS'] }),
    toManaged(GRANT, { Roles: ROLES }),
  ],
  [
    BOUNDS,
    '#/MaxSessionDuration: failed validation constraint for keyword [minimum]',
    toRole({ MaxSessionDuration: 3599 }),
    toRole({ MaxSessionDuration: 3600 }),
  ],
  [
    BOUNDS,
    '#/MaxSessionDuration: failed validation constraint for keyword [maximum]',
    toRole({ MaxSessionDuration: 43_201 }),
    toRole({ MaxSessionDuration: 43_200 }),
  ],
  [
    BOUNDS,
    '#/Description: expected maxLength: 1000, actual: 1001',
    toRole({ Description: 'x'.repeat(1001) }),
    toRole({ Description: 'x'.repeat(1000) }),
  ],
] as const) {
  const Role = toReader();
  verifyRejection(cite(sources), reason, { Role, Item: bad }, { Role, Item: good });
}

verifyRejection(
  'aws/aws-cdk#6131',
  'Cannot attach a Service Role Policy to a Customer Role.',
  { Item: toRole({ ManagedPolicyArns: [RESERVED] }) },
  { Item: toRole({ ManagedPolicyArns: [READ_ONLY] }) },
);

for (const build of [
  (RoleName: string) => toRole({ RoleName }),
  (ManagedPolicyName: string) => toManaged(GRANT, { ManagedPolicyName }),
  (InstanceProfileName: string) => toProfile(['external'], { InstanceProfileName }),
]) {
  verify(
    `the name of an ${build('').Type} is taken in any case until it is deleted`,
    cite(
      'iam_entity_names_case_insensitive_unique, create_duplicate_role, duplicate_create_returns_entityalreadyexists',
    ),
    async (cfn) => {
      const create = async (StackName: string, name: string) =>
        (await cfn.create({ Resources: { Item: build(name) } }, { ...NAMED_IAM, StackName }))
          .StackStatus;
      await create('app', 'Shop');
      assert.equal(await create('same', 'Shop'), 'ROLLBACK_COMPLETE');
      assert.equal(await create('upper', 'SHOP'), 'ROLLBACK_COMPLETE');
      await cfn.run('DeleteStack');
      assert.equal(await create('later', 'Shop'), 'CREATE_COMPLETE');
    },
  );
}

verify(
  'R42: the name of a managed policy in another stack fails validation',
  `${STACKS}/cfn_iam_managed_policy_duplicate_name_rejected_leaving_the_original`,
  async (cfn) => {
    const template = { Resources: { Item: toManaged(GRANT, { ManagedPolicyName: 'read' }) } };
    await cfn.create(template, { ...NAMED_IAM, StackName: 'first' });
    assert.equal((await cfn.create(template, NAMED_IAM)).StackStatus, 'ROLLBACK_COMPLETE');
    assertIncludes(
      await cfn.listHistory(),
      'CREATE_FAILED: Validation failed with 1 error(s). Call DescribeEvents to retrieve the full list of issues with resource and property details, resolve each error, then retry the operation.',
    );
    assert.deepEqual(await cfn.listIds(), {});
  },
);

const SHARED = 'arn:aws:iam::123456789012:policy/shared';
const ATTACHED = 'Cannot delete a policy attached to entities.';
const SHARED_POLICY = toManaged(GRANT, { ManagedPolicyName: 'shared' });

for (const [source, Item, User, reason] of [
  [
    'delete_policy_while_attached, delete_policy_conflict_while_attached_rejected',
    SHARED_POLICY,
    toRole({ ManagedPolicyArns: [SHARED] }),
    ATTACHED,
  ],
  [
    'delete_policy_refused_while_it_bounds_a_role_until_the_boundary_is_removed',
    SHARED_POLICY,
    toRole({ PermissionsBoundary: SHARED }),
    ATTACHED,
  ],
  [
    'reject_delete_role_still_in_instance_profile',
    toReader(),
    toProfile(['reader']),
    'Cannot delete entity, must remove roles from instance profile first.',
  ],
] as const) {
  verify(
    `an ${Item.Type} is not deleted while another stack uses it`,
    cite(source),
    async (cfn) => {
      await cfn.create({ Resources: { Item } }, NAMED_IAM);
      await cfn.create({ Resources: { User } }, { ...NAMED_IAM, StackName: 'user' });
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
      assert.ok((await listFailures(cfn))[0]?.includes(reason));
      await cfn.run('DeleteStack', { StackName: 'user' });
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
    },
  );
}

const MINTED = cite('minted_identifier_prefixes_and_arn_paths');

for (const [sources, Item, value, expected] of [
  [
    `${MINTED}, iam/role_with_path, ${STACKS}/cdk_deploy_role_with_attached_managed_policy_read_back_then_destroyed`,
    toRole({ RoleName: 'web', Path: '/a/b/', ManagedPolicyArns: [READ_ONLY] }),
    `\${Item.Arn} \${Item.RoleId}`,
    /^arn:aws:iam::123456789012:role\/a\/b\/web AROA[A-Z\d]{17}$/,
  ],
  [
    `${MINTED}, iam/deploy_iam_managed_policy_cloudformation_stack_delete_cascades`,
    toManaged(GRANT, { ManagedPolicyName: 'web', Path: '/a/', Roles: ROLES }),
    `\${Item} \${Item.PolicyId} \${Item.DefaultVersionId}`,
    /^arn:aws:iam::123456789012:policy\/a\/web ANPA[A-Z\d]{17} v1$/,
  ],
  [
    `${MINTED}, ${STACKS}/cfn_iam_managed_policy_instance_profile_and_inline_policies_read_back_then_removed_on_delete`,
    toProfile(),
    `\${Item} \${Item.Arn}`,
    /^(\S+) arn:aws:iam::123456789012:instance-profile\/\1$/,
  ],
  [
    `${STACKS}/cfn_iam_service_linked_role_autoscaling_suffix_read_back_then_deleted`,
    toResource('IAM::ServiceLinkedRole', {
      AWSServiceName: 'autoscaling.amazonaws.com',
      CustomSuffix: 'shop',
    }),
    `\${Item}`,
    /^AWSServiceRoleForAutoScaling_shop$/,
  ],
] as const) {
  verify(`an ${Item.Type} has AWS's identifiers and is deleted`, sources, async (cfn) => {
    const Resources = { Role: toReader(), Inline: toPolicy(), Own: toRolePolicy(), Item };
    const Outputs = toOutputs({ value: { 'Fn::Sub': value } });
    assert.match((await cfn.create({ Resources, Outputs }, NAMED_IAM)).outputs.value, expected);
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
  });
}

const RUNNING = 'RUNNING';
const IMPLICIT = `because no identity-based policy allows the ${READ} action`;
const EXPLICIT = 'with an explicit deny in an identity-based policy';
const toArn = (name: string) => `arn:aws:secretsmanager:*:*:secret:${name}`;
const granting = (...statements: object[]) =>
  toTaskStack({ Role: toReader(toInline(...statements)) });
const attaching = (Item: object) => toTaskStack({ Role: toReader(), Item });
const bounding = (statement: object, ...boundary: object[]) =>
  toTaskStack({
    Limit: toManaged(toDocument(...boundary), { ManagedPolicyName: 'shared' }),
    Role: toReader({ ...toInline(statement), PermissionsBoundary: { Ref: 'Limit' } }),
  });
const withoutTag = (operator: string, value = 'shop') =>
  granting(allow({ Condition: { [operator]: { 'aws:ResourceTag/team': value } } }));
const tagging = (Value: string) =>
  toTaskStack({
    Secret: toSecret({ Tags: [{ Key: 'team', Value: 'shop' }] }),
    Role: toReader({
      Tags: [{ Key: 'team', Value }],
      ...toInline(
        allow({
          Condition: {
            StringEquals: { 'secretsmanager:ResourceTag/team': `\${aws:PrincipalTag/team}` },
          },
        }),
      ),
    }),
  });
const trusting = (Service: string) =>
  toTaskStack({
    Role: toReader({
      ...toInline(allow()),
      AssumeRolePolicyDocument: toTrust({ Principal: { Service } }),
    }),
  });
const requiringTeam = (Value: string) =>
  toTaskStack({
    Role: toReader({
      Tags: [{ Key: 'team', Value }],
      ...toInline(allow({ Condition: { StringEquals: { 'aws:PrincipalTag/team': 'shop' } } })),
    }),
  });
const combining = (more = {}) =>
  toTaskStack({ Role: toReader(more), Item: toManaged(GRANT, { Roles: ROLES }) });
const scoping = (Ref: string) =>
  toTaskStack({
    Other: toSecret({ Name: 'api' }),
    Role: toReader(toInline(allow({ Resource: { Ref } }))),
  });
const DENY_ALL = 'arn:aws:iam::aws:policy/AWSDenyAll';
const PLAINTEXT = { Condition: { Bool: { 'aws:SecureTransport': 'false' } } };
const OTHER = { Action: 'secretsmanager:PutSecretValue' };

for (const [title, sources, ...steps] of [
  [
    'each kind of policy resource grants access',
    `${STACKS}/cfn_iam_managed_policy_instance_profile_and_inline_policies_read_back_then_removed_on_delete`,
    [attaching(toManaged(GRANT, { Roles: ROLES })), RUNNING],
    [toTaskStack({ Role: toReader(), Inline: toPolicy() }), RUNNING],
    [toTaskStack({ Role: toReader(), Own: toRolePolicy() }), RUNNING],
    [toTaskStack({ Role: toReader() }), IMPLICIT],
  ],
  [
    'a deny overrides an allow for its action only',
    cite(
      'simulate_explicit_deny_overrides_allow, op_contract_simulate_custom_policy, simulate_custom_policy, simulate_allow_agrees_with_a_real_signed_call, policy_simulation_explicit_deny_overrides_allow',
    ),
    [granting(allow(OTHER)), IMPLICIT],
    [granting(allow({ Action: 'secretsmanager:*' }), deny()), EXPLICIT],
    [granting(allow({ Action: 'secretsmanager:*' }), deny(OTHER)), RUNNING],
  ],
  [
    'NotAction and NotResource match the complement',
    cite(
      'simulate_notaction_and_wildcard_matching, deny_notaction_complement_enforced_on_a_real_signed_call, sep_policy_composition_allow_notaction_grants_complement_on_named_resource_only_denied_elsewhere',
    ),
    [granting(allow({ Action: undefined, NotAction: 'iam:*' })), RUNNING],
    [granting(allow({ Action: undefined, NotAction: 'secretsmanager:*' })), IMPLICIT],
    [
      granting(allow({ Action: undefined, NotAction: 'iam:*', Resource: toArn('api-*') })),
      IMPLICIT,
    ],
    [granting(allow(), deny({ Action: undefined, NotAction: READ })), RUNNING],
    [granting(allow(), deny({ Action: undefined, NotAction: 'iam:*' })), EXPLICIT],
    [granting(allow(), deny({ Resource: undefined, NotResource: toArn('db-*') })), RUNNING],
    [granting(allow(), deny({ Resource: undefined, NotResource: toArn('api-*') })), EXPLICIT],
  ],
  [
    'wildcards match actions in any case, and resources',
    cite(
      'sep_policy_composition_action_wildcards_match_exactly_the_documented_set_denied_outside, simulate_notaction_and_wildcard_matching, op_contract_simulate_principal_policy, action_wildcard_prefix_match_enforced_on_a_real_signed_call',
    ),
    [granting(allow({ Action: 'secretsmanager:GetSecretValu?' })), RUNNING],
    [granting(allow({ Action: 'secretsmanager:GetSecret?' })), IMPLICIT],
    [granting(allow({ Action: 'secretsmanager:Get*Value', Resource: toArn('db-*') })), RUNNING],
    [granting(allow({ Action: 'secretsmanager:Get*' })), RUNNING],
    [granting(allow({ Action: 'secretsmanager:Put*' })), IMPLICIT],
    [granting(allow({ Action: READ.toUpperCase() })), RUNNING],
    [granting(allow({ Resource: toArn('api-*') })), IMPLICIT],
  ],
  [
    'a permissions boundary limits access and grants none',
    cite(
      'simulate_custom_policy_permissions_boundary_intersection, simulate_principal_policy_attached_boundary_caps_allow, permissions_boundary_alone_never_grants_a_real_signed_call, permissions_boundary_caps_a_real_signed_call, sep_policy_composition_boundary_caps_identity_allow_denied_by_simulator_and_real_call',
    ),
    [bounding(allow(), allow()), RUNNING],
    [bounding(allow(), allow(OTHER)), `because no permissions boundary allows the ${READ} action`],
    [granting(allow()), RUNNING],
    [bounding(allow(OTHER), allow()), IMPLICIT],
  ],
  [
    'a denial names its cause',
    cite('iam_eval_deep_iam_1_denial_reason_messages_are_distinct'),
    [bounding(allow(OTHER), allow()), IMPLICIT],
    [bounding(deny(), allow()), EXPLICIT],
    [
      bounding(allow(), allow(), deny()),
      `with an explicit deny in a permissions boundary: ${SHARED}`,
    ],
  ],
  [
    'the operator decides a condition on an absent key',
    cite('absent_condition_key_denied_unless_ifexists_forallvalues_or_null'),
    [withoutTag('StringEquals'), IMPLICIT],
    [withoutTag('StringEqualsIfExists'), RUNNING],
    [withoutTag('ForAnyValue:StringEquals'), IMPLICIT],
    [withoutTag('ForAllValues:StringEquals'), RUNNING],
    [withoutTag('Null', 'false'), IMPLICIT],
    [withoutTag('Null', 'true'), RUNNING],
  ],
  [
    'a condition compares the tags of the role and the resource',
    cite('abac_resource_tag_must_match_principal_tag_on_a_real_signed_call'),
    [tagging('shop'), RUNNING],
    [tagging('billing'), IMPLICIT],
  ],
  [
    'a managed policy grants only its actions',
    cite('deploy_iam_managed_policy_via_cloudformation_attaches_and_enforces'),
    [attaching(toManaged(GRANT, { Roles: ROLES })), RUNNING],
    [attaching(toManaged(toDocument(allow(OTHER)), { Roles: ROLES })), IMPLICIT],
  ],
  [
    'calls use TLS',
    cite('sep_policy_composition_securetransport_condition_denied_when_policy_requires_plaintext'),
    [granting(allow(PLAINTEXT)), IMPLICIT],
    [granting(allow(), deny(PLAINTEXT)), RUNNING],
  ],
  [
    'a new trust policy applies to the same role',
    cite(
      'deploy_iam_role_cloudformation_stack_update_changes_trust_policy, trust_policy_denies_assume_role_for_an_unnamed_principal',
    ),
    [trusting('ec2.amazonaws.com'), 'unable to assume the role'],
    [trusting('ecs-tasks.amazonaws.com'), RUNNING],
  ],
  [
    'an inline deny overrides a managed policy until it is removed',
    cite('iam_simulate_principal_policy, explicit_deny_blocks_a_real_signed_call_and_is_scoped'),
    [combining(toInline(deny(OTHER))), RUNNING],
    [combining(toInline(deny())), EXPLICIT],
    [combining(), RUNNING],
    [toTaskStack({ Role: toReader() }), IMPLICIT],
  ],
  [
    'a denial names the managed policy that causes it',
    cite('assumed_role_session_is_authorized_by_the_role_policy'),
    [granting(allow()), RUNNING],
    [combining({ ManagedPolicyArns: [DENY_ALL] }), `${EXPLICIT}: ${DENY_ALL}`],
  ],
  [
    'an ARN without wildcards grants access to one resource',
    cite('resource_level_arn_scoping_enforced_on_a_real_call'),
    [scoping('Secret'), RUNNING],
    [scoping('Other'), IMPLICIT],
  ],
  [
    'a condition tests the current tags of the role',
    cite(
      'sep_policy_composition_principal_tag_condition_simulated_with_real_tags_denied_on_mismatch',
    ),
    [requiringTeam('shop'), RUNNING],
    [requiringTeam('billing'), IMPLICIT],
    [requiringTeam('shop'), RUNNING],
  ],
] as const) {
  verify(title, sources, (cfn) => assertTasks(cfn, ...steps));
}

verify(
  'a document that is too large rolls back the update of a managed policy',
  cite('iam_bound_deep_iam_3_managed_policy_version_over_6144_significant_chars_rejected'),
  async (cfn) => {
    const build = (size: number) => ({ Resources: { Item: toManaged(toSized(size)) } });
    await cfn.create(build(200), NAMED_IAM);
    assert.equal((await cfn.update(build(6144), NAMED_IAM)).StackStatus, 'UPDATE_COMPLETE');
    assert.equal(
      (await cfn.update(build(6145), NAMED_IAM)).StackStatus,
      'UPDATE_ROLLBACK_COMPLETE',
    );
    assert.match((await listFailures(cfn))[0] ?? '', /Cannot exceed quota for PolicySize: 6144/);
  },
);
