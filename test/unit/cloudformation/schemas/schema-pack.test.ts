import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildGroupConstraints } from '../../../../scripts/schemas/groups.ts';
import {
  applyLimits,
  convertJavaPattern,
  getElementNode,
  getPropertyNode,
  toRegistryNode,
} from '../../../../scripts/schemas/limits.ts';
import { applyOverrides } from '../../../../scripts/schemas/overrides.ts';
import { isObject, type JsonObject } from '../../../../src/base/common/index.ts';
import { openRegistry } from '../../../../src/cloudformation/schemas/index.ts';
import { ROOT } from '../../../support/root.ts';

const patterns: [string, string | undefined][] = [
  ['^[a-z]+$', '^[a-z]+$'],
  ['\\A[a-z]+\\Z', '^[a-z]+$'],
  ['^[\\w\\-:/@]+$', '^[\\w\\-:/@]+$'],
  ['^a\\_b\\:c$', '^a\\_b:c$'.replace('\\_', '_')],
  ['(?i)abc', undefined], // no counterpart
  ['[a-z&&[^b]]', undefined], // another meaning here
  ['[a-', undefined], // does not compile
];
for (const [java, expected] of patterns) {
  test(`the pattern ${java} becomes ${expected ?? 'nothing'}`, () => {
    assert.equal(convertJavaPattern(java), expected);
  });
}

const base = {
  typeName: 'AWS::Test::Thing',
  schema: { type: 'object', properties: { Name: { type: 'string' } } },
  primaryIdentifier: ['Name'],
  ref: ['Name'],
  attributes: ['Arn'],
  readOnly: ['Arn'],
  createOnly: ['/Name', '/Kind'],
  conditionalCreateOnly: [],
};

test('an override can merge, remove and add', () => {
  const override = {
    type: base.typeName,
    reason: 'test',
    merge: { lenient: true, schema: { properties: { Name: null, Size: { type: 'integer' } } } },
    remove: { createOnly: ['/Kind'] },
    add: { conditionalCreateOnly: ['/Kind'] },
  };
  assert.deepEqual(applyOverrides([base], [override]), [
    {
      ...base,
      schema: { type: 'object', properties: { Size: { type: 'integer' } } },
      createOnly: ['/Name'],
      conditionalCreateOnly: ['/Kind'],
      lenient: true,
    },
  ]);
});

test('rejects an obsolete override', () => {
  const override = { type: base.typeName, reason: 'test', remove: { createOnly: ['/Gone'] } };
  assert.throws(() => applyOverrides([base], [override]), /createOnly must contain \/Gone/);
});

test('rejects an override without a reason', () => {
  assert.throws(
    () => applyOverrides([base], [{ type: base.typeName }]),
    /must have a type and a reason/,
  );
});

const limits: { when: string; ours: JsonObject; registry: JsonObject; becomes: JsonObject }[] = [
  {
    when: 'string lengths, except a minimum of 0',
    ours: { type: 'string' },
    registry: { type: 'string', min_length: 0, max_length: 9 },
    becomes: { type: 'string', maxLength: 9 },
  },
  {
    when: 'list constraints',
    ours: { type: 'array', items: {} },
    registry: { type: 'array', min_items: 1, max_items: 2, unique_items: true },
    becomes: { type: 'array', items: {}, minItems: 1, maxItems: 2, uniqueItems: true },
  },
  {
    when: 'nothing where the types differ',
    ours: { type: 'integer' },
    registry: { type: 'string', minimum: 1 },
    becomes: { type: 'integer' },
  },
  {
    when: 'a map that may be given as text becomes free-form',
    ours: { type: 'object', additionalProperties: { type: 'string' } },
    registry: { type: ['object', 'string'] },
    becomes: {},
  },
  {
    when: 'merges enums',
    ours: { type: 'string', enum: ['A', 'B'] },
    registry: { type: 'string', enum: ['B', 'C'] },
    becomes: { type: 'string', enum: ['A', 'B', 'C'] },
  },
  {
    when: 'ignores a registry-only enum',
    ours: { type: 'string' },
    registry: { type: 'string', enum: ['A'] },
    becomes: { type: 'string' },
  },
  {
    when: 'drops a case-insensitive enum',
    ours: { type: 'string', enum: ['A'] },
    registry: { type: 'string', enum_case_insensitive: ['a'] },
    becomes: { type: 'string' },
  },
];
for (const { when, ours, registry, becomes } of limits) {
  test(`limits of the registry: ${when}`, () => {
    assert.deepEqual(applyLimits(ours, toRegistryNode(registry)), becomes);
  });
}

test('resolves property schemas through definitions', () => {
  const schema = toRegistryNode({
    properties: { Names: { ref_name: 'Names' }, Labels: { pattern_properties: { '.*': {} } } },
    definitions: { Names: { items: { ref_name: 'Name' } }, Name: { min_length: 2 } },
  });
  assert.deepEqual(getElementNode(getPropertyNode(schema, 'Names'))?.schema, { min_length: 2 });
  assert.deepEqual(getElementNode(getPropertyNode(schema, 'Labels'))?.schema, {});
  assert.equal(getPropertyNode(schema, 'Other'), undefined);
});

const groups: { when: string; registry: JsonObject; becomes: JsonObject }[] = [
  {
    when: 'exactly one of some',
    registry: { required_xor: ['A', 'B'] },
    becomes: {
      oneOf: [{ required: ['A'] }, { required: ['B'] }],
      unconfirmed: { oneOfNone: true, oneOfSeveral: true },
    },
  },
  {
    when: 'at least one combination',
    registry: { any_of: [{ required: ['A', 'B'], description: 'x' }, { required: ['C'] }] },
    becomes: { anyOf: [{ required: ['A', 'B'] }, { required: ['C'] }] },
  },
  {
    when: 'ignores value-dependent alternatives',
    registry: { one_of: [{ required: ['A'] }, { properties: { B: {} } }] },
    becomes: {},
  },
  {
    when: 'dependent and mutually exclusive properties',
    registry: {
      dependent_required: { A: ['B'] },
      dependent_excluded: { A: ['C'], C: ['A', 'D'] },
    },
    becomes: {
      unconfirmed: { required: true, excluded: true },
      dependencies: {
        A: { required: ['B'], properties: { C: false } },
        C: { properties: { D: false } },
      },
    },
  },
];
for (const { when, registry, becomes } of groups) {
  test(`property combinations: ${when}`, () =>
    assert.deepEqual(buildGroupConstraints(registry), becomes));
}

test('patterns, lengths and ranges of the registry are in the pack', () => {
  const facts = openRegistry(ROOT).facts('AWS::Lambda::Function');
  const properties = facts?.schema['properties'];
  assert(isObject(properties) && isObject(properties['Role']) && isObject(properties['Layers']));
  assert.match(String(properties['Role']['pattern']), /^\^arn:/);
  assert.equal(properties['Layers']['maxItems'], 5);
  assert(isObject(properties['Layers']['items']));
  assert.match(String(properties['Layers']['items']['pattern']), /:layer:/);
});
