import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { checkRetainChangeSets } from '../../../../src/features/migrate/index.ts';

function buildChange(target: JsonObject = {}, more: JsonObject = {}): JsonObject {
  const Target = { Attribute: 'DeletionPolicy', RequiresRecreation: 'Never', ...target };
  const change = { Action: 'Modify', LogicalResourceId: 'A', ResourceType: 'AWS::SQS::Queue' };
  const effect = { Replacement: 'False', Scope: [Target.Attribute], Details: [{ Target }] };
  return { Type: 'Resource', ResourceChange: { ...change, ...effect, ...more } };
}

function buildSet(Changes: JsonObject[], more: JsonObject = {}): JsonObject {
  return {
    ChangeSetId: 'root',
    Status: 'CREATE_COMPLETE',
    ExecutionStatus: 'AVAILABLE',
    Changes,
    ...more,
  };
}

const URL = { Attribute: 'Properties', Name: 'TemplateURL', AfterValue: 'https://new' };
const STACK = { ResourceType: 'AWS::CloudFormation::Stack', ChangeSetId: 'child' };
const CHILD = { ChangeSetId: 'child', ParentChangeSetId: 'root', ExecutionStatus: 'UNAVAILABLE' };
const EMPTY = {
  Status: 'FAILED',
  StatusReason: "The submitted information didn't contain changes.",
};
const parent = buildSet([buildChange(URL, STACK)]);
const child = buildSet([buildChange()], CHILD);
const one = (target: JsonObject, more?: JsonObject) => [buildSet([buildChange(target, more)])];

const CASES: readonly (readonly [name: string, sets: JsonObject[], key?: string])[] = [
  ['a policy change', one({ AfterValue: 'Retain' })],
  ['a patched child, in any order', [child, parent]],
  ['a repeated file', [parent, child, parent, child]],
  [
    'an unchanged child',
    [buildSet([buildChange({}, STACK)]), buildSet([], { ...CHILD, ...EMPTY })],
  ],
  ['another policy value', one({ AfterValue: 'Delete' }), 'not_policy_only'],
  ['a removed policy', one({ AttributeChangeType: 'Remove' }), 'not_policy_only'],
  ['a property', one({ Attribute: 'Properties', Name: 'DelaySeconds' }), 'not_policy_only'],
  ['the TemplateURL of another type', one(URL), 'not_policy_only'],
  ['a removal', one({}, { Action: 'Remove' }), 'not_policy_only'],
  ['a possible replacement', one({}, { Replacement: 'Conditional' }), 'not_policy_only'],
  ['a wider scope', one({}, { Scope: ['DeletionPolicy', 'Tags'] }), 'not_policy_only'],
  ['no details', one({}, { Details: [] }), 'not_policy_only'],
  ['an unknown entry', [buildSet([buildChange(), { Type: 'Other' }])], 'not_policy_only'],
  [
    'a change in the child',
    [parent, buildSet([buildChange({ Attribute: 'Tags' })], CHILD)],
    'not_policy_only',
  ],
  ['a missing child', [parent], 'missing_change_set'],
  ['a missing root', [child], 'missing_change_set'],
  ['no nested change set', one({}, { ResourceType: STACK.ResourceType }), 'missing_change_set'],
  [
    'another URL',
    [buildSet([buildChange({ ...URL, AfterValue: 'https://old' }, STACK)]), child],
    'template_url',
  ],
  ['a page', [buildSet([buildChange()], { NextToken: 'more' })], 'paged_change_set'],
  ['no changes', [buildSet([])], 'empty_change_set'],
  ['a failure without changes', [buildSet([], EMPTY)], 'empty_change_set'],
  [
    'an obsolete set',
    [buildSet([buildChange()], { ExecutionStatus: 'OBSOLETE' })],
    'change_set_status',
  ],
  [
    'an unfinished child',
    [parent, buildSet([], { ...CHILD, Status: 'CREATE_PENDING' })],
    'change_set_status',
  ],
];

for (const [name, sets, key] of CASES) {
  test(`${key === undefined ? 'accepts' : 'blocks'} ${name}`, () => {
    const { blockers } = checkRetainChangeSets(sets, { A: 'https://new' });
    assert.deepEqual(
      blockers.map((blocker) => blocker.key),
      key === undefined ? [] : [key],
    );
  });
}

test('the hint names GetTemplate only if a character became a question mark', () => {
  const getHint = (BeforeValue: string, AfterValue: string) =>
    checkRetainChangeSets(one({ Attribute: 'Properties', Name: 'Text', BeforeValue, AfterValue }))
      .blockers[0]?.hint ?? '';
  assert.match(getHint('café', 'caf?'), /GetTemplate returns for each character outside ASCII/);
  assert.match(getHint('a?', 'b?'), /Patch the template that is deployed/);
});
