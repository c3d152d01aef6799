/** Parameters in templates and in the API. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { listFailures, toResource, verifyRejection } from '../../support/resource-rejections.ts';
import { assertMembers, pluck } from '../../support/service-account.ts';
import { assertIncludes, type SteppedStacks, verify } from '../../support/stepped-stacks.ts';

const NOT_FOUND = { code: 'ParameterNotFound', message: '' };
const EXPIRY =
  '[{"Type":"Expiration","Version":"1.0","Attributes":{"Timestamp":"2099-01-01T00:00:00.000Z"}}]';
const NOTICE =
  '{"Type":"ExpirationNotification","Version":"1.0","Attributes":{"Before":"2","Unit":"Days"}}';

const toParameter = (more = {}, attributes = {}) =>
  toResource('SSM::Parameter', { Name: '/url', Type: 'String', Value: 'a', ...more }, attributes);
const only = (more = {}, attributes = {}) => ({
  Resources: { Item: toParameter(more, attributes) },
});
const toList = (Value: string) => ({ Type: 'StringList', AllowedPattern: '^[a-z]+$', Value });
const toPath = (segments: number) => ({ Name: '/a'.repeat(segments) });
const toSized = (length: number, Tier: string) => ({ Value: 'v'.repeat(length), Tier });
const call = (cfn: SteppedStacks, action: string, input: JsonObject) =>
  cfn.account.call('ssm', action, input);
const get = async (cfn: SteppedStacks, Name: string) =>
  (await call(cfn, 'GetParameter', { Name })).Parameter;
const list = async (cfn: SteppedStacks, ...filters: [string, string, string][]) => {
  const ParameterFilters = filters.map(([Key, Option, value]) => ({
    Key,
    Option,
    Values: [value],
  }));
  return (await call(cfn, 'DescribeParameters', { ParameterFilters })).Parameters;
};
const withAll = (...parameters: object[]) => ({
  Resources: Object.fromEntries(parameters.map((more, index) => [`P${index}`, toParameter(more)])),
});

const NAMES = 'ssm/parameter_hierarchy_depth_and_prefix_conflict_rejected';
const TIERS = 'ssm/parameter_tier_upgrade_is_one_way_and_intelligent_tiering_derives_the_tier';

for (const [source, reason, bad, good] of [
  [NAMES, 'Depth of the tree cannot exceed 15', toPath(17), toPath(16)],
  [NAMES, 'Parameter name must not end with slash.', { Name: '/shop/' }, {}],
  [NAMES, 'Parameter name must be a fully qualified name.', { Name: 'shop/url' }, {}],
  [NAMES, 'No access to reserved parameter name: aws/url.', { Name: '/aws/url' }, {}],
  [
    TIERS,
    'Standard tier parameters support a maximum parameter value of 4096 characters.',
    toSized(4097, 'Standard'),
    toSized(4097, 'Advanced'),
  ],
  [
    TIERS,
    'The specified parameter value is too large. Advanced-tier parameters support a maximum parameter value of 8192 characters.',
    toSized(8193, 'Advanced'),
    toSized(8192, 'Advanced'),
  ],
  [
    'ssm/put_parameter_policies_without_advanced_tier_rejected',
    "You can't assign parameter policies to a standard-parameter tier.",
    { Policies: EXPIRY },
    { Policies: EXPIRY, Tier: 'Advanced' },
  ],
  [
    'ssm/put_parameter_rejects_pattern_mismatch',
    'Parameter value, cannot be validated against allowedPattern: ^https',
    { AllowedPattern: '^https' },
    { AllowedPattern: '^https', Value: 'https' },
  ],
  [
    'ssm/string_list_allowed_pattern_applies_per_element',
    'Parameter value, cannot be validated against allowedPattern: ^[a-z]+$',
    toList('web,2,api'),
    toList('web,api'),
  ],
] as const) {
  verifyRejection(source, reason, only(bad).Resources, only(good).Resources);
}

verify('a name can also be a path, and /aws/ cannot be read', NAMES, async (cfn) => {
  await cfn.create(withAll({ Name: '/shop/url' }, { Name: '/shop', Value: 'b' }));
  assert.deepEqual(
    [await cfn.readParameter('/shop/url'), await cfn.readParameter('/shop')],
    ['a', 'b'],
  );
  await assert.rejects(get(cfn, '/aws/url'), {
    code: 'AccessDeniedException',
    message: 'No access to reserved parameter name: aws/url.',
  });
});

verify('an advanced parameter cannot become a standard one', TIERS, async (cfn) => {
  await cfn.create(only({ Tier: 'Advanced' }));
  const { StackStatus } = await cfn.update(only({ Tier: 'Standard', Value: 'b' }));
  assert.equal(StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
  assert.match((await listFailures(cfn))[0] ?? '', /You can't downgrade a parameter from the adv/);
  await cfn.update(only({ Tier: 'Advanced', Value: 'b' }));
  assertMembers((await list(cfn))[0], { Tier: 'Advanced', Version: 2 });
});

verify(
  'a notification of expiry needs an expiry',
  'ssm/expiration_notification_requires_expiration_policy',
  async (cfn) => {
    const build = (Value: string, Policies: string) => only({ Tier: 'Advanced', Value, Policies });
    const reason = /Expiration notification policies are missing expiration policy/;
    assert.equal((await cfn.create(build('a', `[${NOTICE}]`))).StackStatus, 'ROLLBACK_COMPLETE');
    assert.match((await listFailures(cfn))[0] ?? '', reason);
    await assert.rejects(get(cfn, '/url'), NOT_FOUND);
    await cfn.run('DeleteStack');
    await cfn.create(build('a', EXPIRY.replace(']', `,${NOTICE}]`)));
    await cfn.update(build('b', EXPIRY.replace(']', `,${NOTICE},${NOTICE.replace('2', '1')}]`)));
    const { StackStatus } = await cfn.update(build('c', `[${NOTICE}]`));
    assert.equal(StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    assertMembers(await get(cfn, '/url'), { Value: 'b', Version: 2 });
  },
);

verify(
  'each value is the next version, and a deleted name is free again',
  'ssm/put_parameter_overwrite_increments_version, ssm/delete_parameter_then_get_fails, ssm/get_nonexistent_parameter_fails',
  async (cfn) => {
    for (const [index, Value] of ['a', 'b', 'c'].entries()) {
      await (index === 0 ? cfn.create(only({ Value })) : cfn.update(only({ Value })));
      assertMembers(await get(cfn, '/url'), { Value, Version: index + 1 });
    }
    await cfn.run('DeleteStack');
    await assert.rejects(get(cfn, '/url'), NOT_FOUND);
    const ParameterFilters = [{ Key: 'Name', Values: ['/url'] }];
    assert.deepEqual((await call(cfn, 'DescribeParameters', { ParameterFilters })).Parameters, []);
    await cfn.create(only({ Value: 'd' }));
    assert.equal(await cfn.readParameter('/url'), 'd');
  },
);

verify('Intelligent-Tiering chooses the tier by size', TIERS, async (cfn) => {
  const sized = (length: number) => ({
    Name: `/p${length}`,
    ...toSized(length, 'Intelligent-Tiering'),
  });
  await cfn.create(withAll(sized(4096), sized(4097)));
  assert.deepEqual(pluck(await list(cfn), 'Tier'), ['Standard', 'Advanced']);
});

verify(
  "a stack's parameter can be read until the stack is deleted",
  'ssm/deploy_ssm_parameter_stack_lifecycle, ssm/put_get_parameter_roundtrip',
  async (cfn) => {
    await cfn.create(only({ Name: 'url' }));
    assertMembers(await get(cfn, 'url'), { Type: 'String', Value: 'a', Version: 1 });
    await cfn.run('DeleteStack');
    await assert.rejects(get(cfn, 'url'), NOT_FOUND);
  },
);

verify(
  'a name that is taken fails a create, and keeps its value',
  'ssm/put_parameter_without_overwrite_fails',
  async (cfn) => {
    await cfn.create(only({}, { DeletionPolicy: 'Retain' }));
    await cfn.run('DeleteStack');
    const { StackStatus } = await cfn.create(only({ Value: 'b' }), { DisableValidation: true });
    assert.equal(StackStatus, 'ROLLBACK_COMPLETE');
    assert.match((await listFailures(cfn))[0] ?? '', /already exists/);
    assert.equal(await cfn.readParameter('/url'), 'a');
  },
);

verify(
  'a new value is a new version, and a new name is a new parameter',
  'cloudformation__ssm/cfn_ssm_parameter_create_update_in_place_replace_retained_then_delete',
  async (cfn) => {
    const build = (more: object) => only(more, { UpdateReplacePolicy: 'Retain' });
    await cfn.create(build({ Description: 'Old' }));
    await cfn.update(build({ Description: 'New', Value: 'b' }));
    assertMembers((await list(cfn))[0], { Description: 'New', Version: 2 });
    await cfn.update(build({ Name: '/link', Value: 'b' }));
    assertIncludes(await cfn.listHistory('Item'), 'DELETE_SKIPPED');
    assertMembers(await get(cfn, '/link'), { Value: 'b', Version: 1 });
    await cfn.run('DeleteStack');
    await assert.rejects(get(cfn, '/link'), NOT_FOUND);
    assertMembers(await get(cfn, '/url'), { Value: 'b', Version: 2 });
  },
);

verify(
  'an unknown version has its own error',
  'ssm/get_parameter_rejects_unknown_version',
  async (cfn) => {
    await cfn.create(only());
    assertMembers(await get(cfn, '/url:1'), { Value: 'a', Version: 1 });
    await assert.rejects(get(cfn, '/link'), NOT_FOUND);
    await assert.rejects(get(cfn, '/url:7'), {
      code: 'ParameterVersionNotFound',
      message: 'Systems Manager could not find version 7 of url. Verify the version and try again.',
    });
  },
);

verify(
  'GetParameters sorts by name, and lists what it cannot resolve',
  'ssm/get_parameters_batch_orders_alphabetically_and_buckets_unresolvable_selectors',
  async (cfn) => {
    await cfn.create(withAll({}, { Name: '/db' }));
    await cfn.update(withAll({ Value: 'b' }, { Name: '/db' }));
    const invalid = ['/link', '/url:7', '/url:live', '/u rl'];
    const Names = ['/url', '/url:1', ...invalid, '/db', ' /db '];
    const { Parameters, InvalidParameters } = await call(cfn, 'GetParameters', { Names });
    assert.deepEqual(InvalidParameters, invalid);
    assert.deepEqual(pluck(Parameters, 'Name'), [' /db ', '/db', '/url', '/url']);
    assertMembers(Parameters[2], { Selector: undefined, Version: 2, Value: 'b' });
    assertMembers(Parameters[3], { Selector: ':1', Version: 1, Value: 'a' });
  },
);

verify(
  'DescribeParameters combines filters on the type and the tier',
  'ssm/describe_parameters_filters_by_type_and_tier',
  async (cfn) => {
    await cfn.create(
      withAll({}, { Name: '/big', Tier: 'Advanced' }, { Name: '/ids', Type: 'StringList' }),
    );
    assert.deepEqual(pluck(await list(cfn, ['Tier', 'Equals', 'Advanced']), 'Name'), ['/big']);
    const plain = await list(cfn, ['Tier', 'Equals', 'Standard'], ['Type', 'Equals', 'String']);
    assert.deepEqual(pluck(plain, 'Name'), ['/url']);
  },
);

verify(
  'a path filter compares whole segments',
  'ssm/describe_parameters_path_filter_one_level_and_recursive_resolve_by_segment',
  async (cfn) => {
    const names = ['/shop/db/host', '/shop/url', '/shopping/url', '/shops'];
    await cfn.create(withAll(...names.map((Name) => ({ Name }))));
    const find = async (option: string) =>
      pluck(await list(cfn, ['Path', option, '/shop']), 'Name');
    assert.deepEqual(await find('OneLevel'), ['/shop/url']);
    assert.deepEqual(await find('Recursive'), names.slice(0, 2));
  },
);

verify('a label is not a filter key', 'ssm/describe_parameters_label_filter_rejected', (cfn) =>
  assert.rejects(list(cfn, ['Label', 'Equals', 'live']), {
    code: 'InvalidFilterKey',
    message:
      'The following filter key is not valid: Label. Valid filter keys include: [Path, Name, Type, KeyId, Tier, DataType].',
  }),
);
