/** Tags of EC2 resources. Each title cites the test that verifies what CreateTags rejects. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findDisputedValues } from '../../../src/cloudformation/resources/index.ts';

const LENGTHS =
  'ec2/create_tags_key_and_value_length_boundaries_rejected, ec2/create_tags_key_and_value_length_boundary';

for (const [source, what, Key, Value, member] of [
  [LENGTHS, 'the longest key and value', 'k'.repeat(128), 'v'.repeat(256), undefined],
  [LENGTHS, 'a longer key', 'k'.repeat(129), '', 'Key'],
  [LENGTHS, 'a longer value', 'team', 'v'.repeat(257), 'Value'],
  [LENGTHS, 'a long dynamic reference', 'team', `{{resolve:ssm:${'p'.repeat(257)}}}`, undefined],
  ['ec2/tags_validation_boundaries', 'a reserved key', 'aws:team', 'web', 'Key'],
] as const) {
  test(`${source}: ${what} gives ${member ? 'a' : 'no'} warning`, () => {
    const Tags = [
      { Key: 'Name', Value: 'web' },
      { Key, Value },
    ];
    const paths = findDisputedValues('AWS::EC2::RouteTable', { Tags }).map(({ path }) => path);
    assert.deepEqual(paths, member ? [['Tags', 1, member]] : []);
  });
}
