import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Path } from '../../../../src/base/common/index.ts';
import { findPropertySchemas } from '../../../../src/cloudformation/properties/index.ts';

const TAG = { properties: { Key: { type: 'string' } } };
const FACTS = {
  typeName: 'Test::Type',
  schema: {
    properties: {
      Arn: {},
      Tags: { items: { $ref: '#/definitions/Tag' } },
      Labels: { additionalProperties: { enum: ['a', 'b'] } },
      Size: { anyOf: [{ type: 'integer' }, { enum: ['all'] }] },
    },
    definitions: { Tag: TAG },
  },
  primaryIdentifier: [],
  ref: [],
  attributes: [],
  readOnly: ['Arn'],
  createOnly: [],
  conditionalCreateOnly: [],
};

const rows: readonly [path: Path, found: readonly object[]][] = [
  [['Tags', 0], [TAG]],
  [['Tags', 0, 'Key'], [{ type: 'string' }]],
  [['Labels', 'any'], [{ enum: ['a', 'b'] }]],
  [['Size'], [FACTS.schema.properties.Size, { type: 'integer' }, { enum: ['all'] }]],
  [['Nothing'], []],
  [['Arn'], []],
];
for (const [path, found] of rows) {
  test(`finds the schemas of ${path.join('/')}`, () => {
    assert.deepEqual(findPropertySchemas(FACTS, path), found);
  });
}
