/** Secrets that templates create and tasks read. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { getSecretString } from '../../../src/aws/secretsmanager/index.ts';
import {
  allow,
  assertTasks,
  deny,
  READ,
  ROLE_ARN,
  runTask,
  toDocument,
  toInline,
  toReader,
  toSecret,
  toTaskStack,
} from '../../support/execution-roles.ts';
import { NAMED_IAM, toResource, verifyRejection } from '../../support/resource-rejections.ts';
import { type SteppedStacks, toOutputs, verify } from '../../support/stepped-stacks.ts';

const STACKS = 'cloudformation__secretsmanager';
const ROOT = { AWS: 'arn:aws:iam::123456789012:root' };
const TYPE_EXCLUDED = 'All characters of the desired type have been excluded.';
const PUNCTUATION = '!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~';
const LETTERS = 'abcdefghijklmnopqrstuvwxyz';

const cite = (names: string) => names.replace(/\w+/g, 'secretsmanager/$&');
const only = (Item: object) => ({ Resources: { Item } });
const toGenerated = (GenerateSecretString: object, more = {}) =>
  toSecret({ SecretString: undefined, GenerateSecretString, ...more });
const toPolicy = (statement: object, BlockPublicPolicy = true) =>
  toResource('SecretsManager::ResourcePolicy', {
    SecretId: { Ref: 'Secret' },
    BlockPublicPolicy,
    ResourcePolicy: toDocument(statement),
  });
const REFERRED = allow({ Principal: '*', Condition: { StringEquals: { 'aws:Referer': 'shop' } } });
const NO_ALPHANUMERICS = { ExcludeUppercase: true, ExcludeLowercase: true, ExcludeNumbers: true };

for (const [sources, reason, bad, good] of [
  [
    'get_random_password_exclude_all_characters_rejected',
    'All characters have been excluded from selection.',
    toGenerated({ ...NO_ALPHANUMERICS, ExcludePunctuation: true }),
    toGenerated(NO_ALPHANUMERICS),
  ],
  [
    'get_random_password_excluded_chars_conflict_rejected',
    TYPE_EXCLUDED,
    toGenerated({ ExcludeCharacters: '9876543210' }),
    toGenerated({ ExcludeCharacters: '9876543210', RequireEachIncludedType: false }),
  ],
  [
    'get_random_password_exclude_include_conflict_rejected',
    TYPE_EXCLUDED,
    toGenerated({
      ExcludeCharacters: `${PUNCTUATION}${LETTERS}${LETTERS.toUpperCase()}0123456789`,
    }),
    toGenerated({ ExcludeCharacters: PUNCTUATION, ExcludePunctuation: true }),
  ],
  [
    'put_resource_policy_public_policy_rejected, resource_policy_public_policy_blocked',
    'You can not attach a resource policy that grants Public access to your secret.',
    toPolicy(allow({ Principal: '*' })),
    toPolicy(allow({ Principal: ROOT })),
  ],
  [
    'block_public_policy_false_attaches_the_policy_that_true_refuses',
    'You can not attach a resource policy that grants Public access to your secret.',
    toPolicy(REFERRED),
    toPolicy(REFERRED, false),
  ],
] as const) {
  const Secret = toSecret({ Name: 'other' });
  verifyRejection(cite(sources), reason, { Secret, Item: bad }, { Secret, Item: good });
}

verify(
  'a name of 513 characters fails a create',
  cite('create_secret_name_exceeds_max_length_rejected'),
  async (cfn) => {
    const stack = await cfn.create(only(toSecret({ Name: 'x'.repeat(513) })));
    assert.equal(stack.StackStatus, 'ROLLBACK_COMPLETE');
  },
);

function readValue({ account }: SteppedStacks, id = 'db') {
  const [environment] = Object.values(account.world.accounts);
  assert.ok(environment);
  return getSecretString(environment.other, id);
}

verify(
  'a secret is updated in place, and only a new name replaces it',
  `${STACKS}/cfn_secretsmanager_secret_in_place_update_retained_replacement_then_not_found, ${STACKS}/cfn_secretsmanager_secret_tag_update_in_place_preserves_the_secret, secretsmanager/deploy_cfn_delete_stack_schedules_deletion`,
  async (cfn) => {
    const build = (more = {}) => only(toSecret(more, { UpdateReplacePolicy: 'Retain' }));
    await cfn.create(build());
    const ids = await cfn.listIds();
    await cfn.update(build({ Tags: [{ Key: 'team', Value: 'shop' }] }));
    assert.deepEqual([await cfn.listIds(), readValue(cfn)], [ids, 'one']);
    await cfn.update(build({ SecretString: 'two' }));
    assert.deepEqual([await cfn.listIds(), readValue(cfn)], [ids, 'two']);
    await cfn.update(build({ Name: 'next' }));
    assert.equal((await cfn.listHistory('Item')).at(-1), 'DELETE_SKIPPED');
    await cfn.run('DeleteStack');
    assert.deepEqual([readValue(cfn), readValue(cfn, 'next')], ['two', undefined]);
    assert.equal((await cfn.create(build({ Name: 'next' }))).StackStatus, 'CREATE_COMPLETE');
  },
);

verify(
  'a retained secret keeps its value and its name',
  `${STACKS}/cfn_secretsmanager_secret_deletionpolicy_retain_survives_stack_delete, secretsmanager/create_duplicate_secret_name_fails`,
  async (cfn) => {
    await cfn.create(only(toSecret({}, { DeletionPolicy: 'Retain' })));
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
    await cfn.create(only(toSecret({ SecretString: 'two' })));
    const history = (await cfn.listHistory('Item')).join('\n');
    assert.match(history, /The operation failed because the secret db already exists\./);
    assert.equal(readValue(cfn), 'one');
  },
);

verify(
  'a generated value follows its options, and changes only with them',
  cite(
    'deploy_cfn_secret_generate_secret_string_matches_template, deploy_cfn_secret_generates_and_serves_value, deploy_cfn_description_update_keeps_the_generated_value_and_a_generator_change_regenerates',
  ),
  async (cfn) => {
    const options = {
      SecretStringTemplate: '{"user":"shop"}',
      GenerateStringKey: 'key',
      ExcludeCharacters: 'abcdef',
      ExcludePunctuation: true,
    };
    const build = (PasswordLength: number, more = {}) =>
      only(toGenerated({ ...options, PasswordLength }, more));
    await cfn.create(build(30));
    const first = readValue(cfn);
    assert.match(first ?? '', /^\{"user":"shop","key":"[g-zA-Z\d]{30}"\}$/);
    await cfn.update(build(30, { Description: 'Login' }));
    assert.equal(readValue(cfn), first);
    await cfn.update(build(40));
    assert.match(readValue(cfn) ?? '', /"key":"[g-zA-Z\d]{40}"/);
  },
);

verify(
  'the Ref of a resource policy is the ARN of its secret',
  `${STACKS}/deploy_secretsmanager_resourcepolicy_attached_then_removed_by_stack_update`,
  async (cfn) => {
    const { outputs } = await cfn.create({
      Resources: { Secret: toSecret(), Item: toPolicy(deny({ Principal: ROOT })) },
      Outputs: toOutputs({ secret: { Ref: 'Secret' }, policy: { Ref: 'Item' } }),
    });
    assert.equal(outputs.policy, outputs.secret);
  },
);

const RUNNING = 'RUNNING';
const IMPLICIT = `because no identity-based policy allows the ${READ} action`;
const RESOURCE_DENY = 'with an explicit deny in a resource-based policy';
const NOT_FOUND = "ResourceNotFoundException: Secrets Manager can't find the specified secret";
const guarding = (statement: object, more = {}, reference?: string) =>
  toTaskStack({ Policy: { ...toPolicy(statement), DependsOn: 'Role' }, ...more }, reference);
const exempting = (arn: string) =>
  guarding(deny({ Principal: '*', Condition: { StringNotEquals: { 'aws:PrincipalArn': arn } } }));
const tagging = (...Tags: object[]) =>
  toTaskStack({
    Secret: toSecret({ Tags }),
    Role: toReader(
      toInline(allow({ Condition: { StringEquals: { 'aws:ResourceTag/team': 'shop' } } })),
    ),
  });
const encrypting = (Enabled: boolean, ...statements: object[]) =>
  toTaskStack({
    Key: {
      ...toResource('KMS::Key', {
        Enabled,
        KeyPolicy: toDocument(allow({ Principal: ROOT, Action: 'kms:*' }), ...statements),
      }),
      DependsOn: 'Role',
    },
    Secret: toSecret({ KmsKeyId: { Ref: 'Key' } }),
  });
const rekeying = (used: string, disabled: string) =>
  toTaskStack({
    ...Object.fromEntries(
      ['Old', 'New'].map((id) => [id, toResource('KMS::Key', { Enabled: id !== disabled })]),
    ),
    Role: toReader(toInline(allow({ Action: [READ, 'kms:Decrypt'] }))),
    Secret: toSecret({ KmsKeyId: { Ref: used } }),
  });
const FOR_ROLE = { Principal: { AWS: ROLE_ARN } };
const DECRYPT = allow({ ...FOR_ROLE, Action: 'kms:Decrypt' });
const IN_ACCOUNT = { StringEquals: { 'aws:PrincipalAccount': '123456789012' } };

for (const [title, sources, ...steps] of [
  [
    'a resource policy denies the account until an update removes it',
    `${cite('deploy_cfn_resource_policy_attached_enforced, get_secret_value_access_denied_by_resource_policy, server_side_resource_policy_enforced_on_access')}, ${STACKS}/deploy_secretsmanager_resourcepolicy_attached_then_removed_by_stack_update`,
    [guarding(deny({ Principal: ROOT })), RESOURCE_DENY],
    [
      guarding(deny({ Principal: ROOT }), { Other: toSecret({ Name: 'api' }) }, `\${Other}`),
      RUNNING,
    ],
    [toTaskStack({}), RUNNING],
  ],
  [
    'a resource policy grants access unless the role denies it',
    cite('identity_policy_deny_overrides_a_resource_policy_allow_for_the_same_role'),
    [guarding(allow(FOR_ROLE), { Role: toReader() }), RUNNING],
    [
      guarding(allow(FOR_ROLE), { Role: toReader(toInline(deny())) }),
      'with an explicit deny in an identity-based policy',
    ],
  ],
  [
    'a resource policy grants access to every role of the account',
    cite(
      'wildcard_principal_scoped_by_principal_account_is_not_public_and_admits_a_same_account_role',
    ),
    [guarding(allow({ Principal: '*', Condition: IN_ACCOUNT }), { Role: toReader() }), RUNNING],
    [toTaskStack({ Role: toReader() }), IMPLICIT],
  ],
  [
    'a resource policy denies all roles but one',
    cite('resource_policy_deny_unless_principal_arn_locks_reads_to_one_role'),
    [exempting(ROLE_ARN), RUNNING],
    [exempting(`${ROLE_ARN}2`), RESOURCE_DENY],
  ],
  [
    'a condition tests the current tags of a secret',
    cite('resource_tag_condition_grants_get_secret_value_only_while_the_tag_matches'),
    [tagging({ Key: 'team', Value: 'shop' }), RUNNING],
    [tagging(), IMPLICIT],
    [tagging({ Key: 'team', Value: 'billing' }), IMPLICIT],
  ],
  [
    'the key policy alone lets a role decrypt a secret',
    cite('cmk_key_policy_granting_only_decrypt_lets_a_role_read_but_refuses_its_write'),
    [encrypting(true, DECRYPT), RUNNING],
    [encrypting(true), 'Access to KMS is not allowed'],
  ],
  [
    'a disabled key stops a task',
    cite('server_side_kms_encryption_transparent_decryption'),
    [encrypting(true, DECRYPT), RUNNING],
    [
      encrypting(false, DECRYPT),
      "DecryptionFailure: Secrets Manager can't decrypt the secret value: arn:aws:kms:us-east-1:123456789012:key/",
    ],
  ],
  [
    'a secret needs only its current key',
    cite('update_secret_kms_key_change_re_encrypts_so_the_old_key_is_no_longer_needed'),
    [rekeying('Old', ''), RUNNING],
    [rekeying('New', ''), RUNNING],
    [rekeying('New', 'Old'), RUNNING],
    [rekeying('New', 'New'), 'DecryptionFailure'],
  ],
  [
    'a resource policy denies everyone one action',
    cite('resource_policy_deny_blocks_get_secret_value'),
    [guarding(deny({ Principal: '*', Resource: { Ref: 'Secret' } })), RESOURCE_DENY],
    [guarding(deny({ Principal: '*', Action: 'secretsmanager:DescribeSecret' })), RUNNING],
  ],
  [
    'a secret without a value stops a task',
    cite('get_secret_value_on_secret_created_without_value_rejected_until_first_put'),
    [
      toTaskStack({ Secret: toSecret({ SecretString: undefined }) }),
      `${NOT_FOUND} value for staging label: AWSCURRENT`,
    ],
    [toTaskStack({}), RUNNING],
  ],
  [
    'a staging label without a version stops a task',
    cite('get_secret_value_missing_stage_rejected'),
    [toTaskStack({}, `\${Secret}::AWSCURRENT:`), RUNNING],
    [
      toTaskStack({}, `\${Secret}::AWSPENDING:`),
      `${NOT_FOUND} value for staging label: AWSPENDING`,
    ],
    [toTaskStack({}, `\${Secret}::password:`), `${NOT_FOUND} value for staging label: password`],
  ],
  [
    'a short version ID stops a task',
    cite('get_secret_value_malformed_version_id_rejected_by_length'),
    [
      toTaskStack({}, `\${Secret}:::AWSCURRENT`),
      "ValidationException: 1 validation error detected: Value 'AWSCURRENT' at 'versionId' failed to satisfy constraint: Member must have length greater than or equal to 32",
    ],
  ],
  [
    'a role loses access with the resource policy that granted it',
    cite('e2e_resource_policy_attach_detach_consequence'),
    [guarding(allow(FOR_ROLE), { Role: toReader() }), RUNNING],
    [toTaskStack({ Role: toReader() }), IMPLICIT],
  ],
  [
    'a resource policy denies one role',
    cite('server_side_resource_policy_blocks_get_secret_value'),
    [guarding(deny({ ...FOR_ROLE, Resource: { Ref: 'Secret' } })), RESOURCE_DENY],
    [toTaskStack({}), RUNNING],
  ],
] as const) {
  verify(title, sources, (cfn) => assertTasks(cfn, ...steps));
}

verify(
  'a tag key of more than 128 characters fails a create',
  cite('tag_resource_invalid_tag_key_format_rejected'),
  async (cfn) => {
    const create = async (StackName: string, length: number) => {
      const Tags = [{ Key: 'x'.repeat(length), Value: 'shop' }];
      return (await cfn.create(only(toSecret({ Tags })), { StackName })).StackStatus;
    };
    assert.equal(await create('long', 129), 'ROLLBACK_COMPLETE');
    assert.equal(await create('short', 128), 'CREATE_COMPLETE');
  },
);

verify(
  'the ARN of a deleted secret does not find a new one of the same name',
  cite(
    'deep_secrets_and_params_force_deleted_secret_old_arn_and_version_ids_rejected_after_name_reuse, get_secret_value_nonexistent_fails',
  ),
  async (cfn) => {
    await cfn.create(only(toSecret()));
    const { Item: arn } = await cfn.listIds();
    await cfn.run('DeleteStack');
    await cfn.create(toTaskStack({}, arn), NAMED_IAM);
    assert.notEqual((await cfn.listIds())['Secret'], arn);
    assert.ok((await runTask(cfn)).endsWith(`${NOT_FOUND}.`));
  },
);
