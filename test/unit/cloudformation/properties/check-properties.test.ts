import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../src/base/common/index.ts';
import {
  checkProperties,
  checkStatic,
  formatPropertyFailure,
  formatPropertyWarning,
} from '../../../../src/cloudformation/properties/index.ts';
import type { TypeFacts } from '../../../../src/cloudformation/schemas/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

const text = { type: 'string' };
const definitions = {
  Tag: {
    type: 'object',
    additionalProperties: false,
    required: ['Key', 'Value'],
    properties: { Key: text, Value: text },
  },
  Source: {
    type: 'object',
    additionalProperties: false,
    oneOf: [{ required: ['Cidr'] }, { required: ['Group'] }],
    anyOf: [{ required: ['From'] }, { required: ['To'] }],
    dependencies: {
      Group: { required: ['Owner'] },
      From: { properties: { Any: false, None: false } },
    },
    properties: { Cidr: text, Group: text, Owner: text, From: text, To: text, Any: text, None: {} },
  },
  Tree: {
    type: 'object',
    additionalProperties: false,
    properties: {
      Size: { type: 'integer' },
      Children: { type: 'array', items: { $ref: '#/definitions/Tree' } },
    },
  },
};
const facts: TypeFacts = {
  typeName: 'AWS::Test::Thing',
  schema: {
    type: 'object',
    additionalProperties: false,
    required: ['Name'],
    properties: {
      Name: { type: 'string', minLength: 2, maxLength: 5, pattern: '^[a-z]' },
      Count: { type: 'integer', minimum: 1, maximum: 9 },
      Ratio: { type: 'number' },
      On: { type: 'boolean' },
      Kind: { type: 'string', enum: ['A', 'B'] },
      Policy: {},
      Document: { anyOf: [{}, text] },
      Either: { anyOf: [text, { $ref: '#/definitions/Tag' }] },
      Mixed: { anyOf: [{ type: 'boolean' }, { type: 'integer' }] },
      Names: { type: 'array', items: text, minItems: 1, maxItems: 2, uniqueItems: true },
      Source: { $ref: '#/definitions/Source' },
      Labels: { type: 'object', additionalProperties: text },
      Tags: { type: 'array', items: { $ref: '#/definitions/Tag' } },
      Tree: { $ref: '#/definitions/Tree' },
      Arn: text,
      Nested: { type: 'object', additionalProperties: false, properties: { Id: text, Own: text } },
    },
    definitions,
  },
  primaryIdentifier: ['Name'],
  ref: ['Name'],
  attributes: ['Arn', 'Nested.Id'],
  readOnly: ['Arn', 'Nested.Id'],
  createOnly: ['/Name'],
  conditionalCreateOnly: [],
};
const valid = { Name: 'web' };

function messages(properties: JsonObject, type = facts): readonly string[] {
  return checkProperties(type, properties).violations.map(({ message }) => message);
}

const coercions: { property: string; given: JsonValue; becomes: JsonValue }[] = [
  { property: 'On', given: 'true', becomes: true },
  { property: 'On', given: 'False', becomes: false },
  { property: 'Count', given: '5', becomes: 5 },
  { property: 'Ratio', given: '1.5', becomes: 1.5 },
  { property: 'Kind', given: 'A', becomes: 'A' },
  { property: 'Labels', given: { a: true, b: 5 }, becomes: { a: 'true', b: '5' } },
  { property: 'Names', given: [1, true], becomes: ['1', 'true'] },
  { property: 'Policy', given: '{"a": [1]}', becomes: { a: [1] } },
  { property: 'Policy', given: { a: '1' }, becomes: { a: '1' } },
  { property: 'Policy', given: '{not json', becomes: '{not json' },
  { property: 'Document', given: '{"a": 1}', becomes: '{"a": 1}' },
  { property: 'Either', given: 7, becomes: '7' },
  { property: 'Either', given: { Key: 1, Value: 2 }, becomes: { Key: '1', Value: '2' } },
  { property: 'Mixed', given: 'true', becomes: true },
  { property: 'Mixed', given: '12', becomes: 12 },
  { property: 'Source', given: { Cidr: 5, To: 6 }, becomes: { Cidr: '5', To: '6' } },
  { property: 'Tree', given: { Children: [{ Size: '3' }] }, becomes: { Children: [{ Size: 3 }] } },
];
for (const { property, given, becomes } of coercions) {
  test(`F29: ${property} ${JSON.stringify(given)} becomes ${JSON.stringify(becomes)}`, () => {
    const checked = checkProperties(facts, { ...valid, [property]: given });
    assert.deepEqual(checked.properties[property], becomes);
    assert.deepEqual(checked.violations, []);
  });
}

test('F35: a number keeps its source text unless the schema requires a number', () => {
  const given = '"Names": [1.10, 12345678901234567890], "Ratio": 1.10, "Count": 1.0';
  for (const text of [
    `{"Name": "web", ${given}}`,
    `"Name": web\n${given.replace(/, "/g, '\n"')}`,
  ]) {
    const { properties, violations } = checkStatic(facts, parseTemplate(text, 't').body);
    assert.deepEqual(violations, []);
    assert.deepEqual(properties, {
      Name: 'web',
      Ratio: 1.1,
      Count: 1,
      Names: ['1.10', '12345678901234567890'],
    });
  }
});

test('does not mutate its input', () => {
  const given = { Name: 'web', Count: '5', Arn: 'arn:x' };
  checkProperties(facts, given);
  assert.deepEqual(given, { Name: 'web', Count: '5', Arn: 'arn:x' });
});

const lines: { when: string; given: JsonObject; expected: string[] }[] = [
  { when: 'a required key is missing', given: {}, expected: ['#: required key [Name] not found'] },
  {
    when: 'a key is unknown',
    given: { Nmae: 'web', ...valid },
    expected: ['#: extraneous key [Nmae] is not permitted'],
  },
  {
    when: 'a nested key is unknown and one is missing',
    given: {
      ...valid,
      Tags: [
        { Key: 'a', Value: 'b' },
        { Key: 'a', value: 'b' },
      ],
    },
    expected: [
      '#/Tags/1: required key [Value] not found',
      '#/Tags/1: extraneous key [value] is not permitted',
    ],
  },
  {
    when: 'a list instead of a string',
    given: { Name: ['web'] },
    expected: ['#/Name: expected type: String, found: JSONArray'],
  },
  {
    when: 'a scalar instead of a list (F29 does not wrap it)',
    given: { ...valid, Names: 'a' },
    expected: ['#/Names: expected type: JSONArray, found: String'],
  },
  {
    when: 'values that cannot be coerced',
    given: { ...valid, Count: 'many', Ratio: {}, On: 'yes' },
    expected: [
      '#/Count: expected type: Integer, found: String',
      '#/Ratio: expected type: Number, found: JSONObject',
      '#/On: expected type: Boolean, found: String',
    ],
  },
  {
    when: 'a fraction instead of an integer',
    given: { ...valid, Count: 1.5, Tree: true },
    expected: [
      '#/Count: expected type: Integer, found: Number',
      '#/Tree: expected type: JSONObject, found: Boolean',
    ],
  },
  {
    when: 'a string is too short',
    given: { Name: 'w' },
    expected: ['#/Name: expected minLength: 2, actual: 1'],
  },
  {
    when: 'a string is too long',
    given: { Name: 'website' },
    expected: ['#/Name: expected maxLength: 5, actual: 7'],
  },
  {
    when: 'a list is too short',
    given: { ...valid, Names: [] },
    expected: ['#/Names: expected minimum item count: 1, found: 0'],
  },
  {
    when: 'a list is too long',
    given: { ...valid, Names: ['a', 'b', 'c'] },
    expected: ['#/Names: expected maximum item count: 2, found: 3'],
  },
  {
    when: 'constraints that AWS reports by keyword only',
    given: { Name: 'Web', Count: 10, Kind: 'C' },
    expected: [
      '#/Name: failed validation constraint for keyword [pattern]',
      '#/Count: failed validation constraint for keyword [maximum]',
      '#/Kind: failed validation constraint for keyword [enum]',
    ],
  },
  {
    when: 'no alternative matches',
    given: { ...valid, Either: { Key: 'a' } },
    expected: ['#/Either: #: no subschema matched out of the total 2 subschemas'],
  },
  {
    when: 'items of a list are equal',
    given: { ...valid, Names: ['a', 'a'] },
    expected: ['#/Names: array items are not unique'],
  },
  {
    when: 'missing alternatives do not hide other errors',
    given: { Name: ['web'], Source: { Owner: {} } },
    expected: [
      '#/Name: expected type: String, found: JSONArray',
      '#/Source: #: no subschema matched out of the total 2 subschemas',
      '#/Source: 0 subschemas matched instead of one',
      '#/Source/Owner: expected type: String, found: JSONObject',
    ],
  },
  {
    when: 'conflicting keys and a missing dependency',
    given: { ...valid, Source: { Cidr: 'a', Group: 'b', To: 'c' } },
    expected: [
      '#/Source: 2 subschemas matched instead of one',
      '#/Source: required key [Owner] not found',
    ],
  },
  {
    when: 'mutually exclusive keys',
    given: { ...valid, Source: { Cidr: 'a', From: 'b', Any: 'c' } },
    expected: ['#/Source: extraneous key [Any] is not permitted'],
  },
  {
    when: 'an excluded empty list counts as absent',
    given: { ...valid, Source: { Cidr: 'a', From: 'b', None: [] } },
    expected: [],
  },
  {
    when: 'a key has a slash in it',
    given: { ...valid, Labels: { 'a/b': ['x'] } },
    expected: ['#/Labels/a~1b: expected type: String, found: JSONArray'],
  },
];
for (const { when, given, expected } of lines) {
  test(`R21: ${when}`, () => assert.deepEqual(messages(given), expected));
}

const forms: { rule: string; refusal: 'listed' | 'plain' | 'model'; expected: string }[] = [
  {
    rule: 'R24',
    refusal: 'listed',
    expected:
      'Property validation failure: [The property {/Name} is required, ' +
      'Encountered unsupported properties in {/}: [Extra], ' +
      '#/Kind: failed validation constraint for keyword [enum], ' +
      'Value of property {/Names} does not match type {JSONArray}, ' +
      'Encountered unsupported properties in {/Tags/0}: [value]]',
  },
  {
    rule: 'R25',
    refusal: 'plain',
    expected:
      '#: required key [Name] not found\nEncountered unsupported property Extra\n' +
      '#/Kind: failed validation constraint for keyword [enum]\n' +
      'Value of property Names must be of type List of String\n' +
      'Encountered unsupported property value',
  },
  {
    rule: 'R26',
    refusal: 'model',
    expected:
      'Model validation failed (#: required key [Name] not found\n' +
      '#: extraneous key [Extra] is not permitted\n' +
      '#/Kind: failed validation constraint for keyword [enum]\n' +
      '#/Names: expected type: JSONArray, found: String\n' +
      '#/Tags/0: extraneous key [value] is not permitted)',
  },
];
for (const { rule, refusal, expected } of forms) {
  test(`${rule}: uses the type's own error format`, () => {
    const own: TypeFacts = { ...facts, refusal };
    const tag = { Key: 'a', Value: 'b', value: 'c' };
    const given = { Extra: 1, Names: 'a', Tags: [tag], Kind: 'C' };
    assert.equal(
      formatPropertyFailure('Web', own, checkProperties(own, given).violations),
      expected,
    );
  });
}

test('checks only the type of a function result', () => {
  const written = {
    Name: { Ref: 'Other' },
    Kind: { Ref: 'Other' },
    Names: ['a', { Ref: 'Other' }],
  };
  const resolved = { Name: 'Other-1', Kind: 'D', Names: ['a', 'a'] };
  assert.deepEqual(checkProperties(facts, resolved, { written }).violations, []);
  const { violations } = checkProperties(facts, { ...resolved, Name: ['x'] }, { written });
  assert.deepEqual(
    violations.map(({ keyword }) => keyword),
    ['type'],
  );
});

test('checks only the type of a placeholder, and the text around it', () => {
  const given = { Name: 'INVENTEDweb', Kind: 'INVENTED' };
  const invented = ['INVENTED'];
  assert.deepEqual(checkProperties(facts, given, { invented }).violations, []);
  assert.deepEqual(checkStatic(facts, given, invented).violations, []);
  assert.equal(checkStatic(facts, given).violations.length, 3);
  const { violations } = checkStatic(facts, { Name: 'W-INVENTED' }, invented);
  assert.deepEqual(
    violations.map(({ keyword }) => keyword),
    ['pattern'],
  );
});

test('a violation points to the unknown key or the parent of a missing key', () => {
  const { violations } = checkProperties(facts, { Tags: [{ Key: 'a', value: 'b' }] });
  assert.deepEqual(
    violations.map(({ path, keyword }) => [path, keyword]),
    [
      [[], 'required'],
      [['Tags', 0], 'required'],
      [['Tags', 0, 'value'], 'additionalProperties'],
    ],
  );
});

test('R20, R22: one reason lists all violations in schema order', () => {
  const { violations } = checkProperties(facts, { Kind: 'C', Count: 'x', Extra: 1 });
  assert.equal(
    formatPropertyFailure('Web', facts, violations),
    'Properties validation failed for resource Web with message:\n' +
      '#: required key [Name] not found\n' +
      '#: extraneous key [Extra] is not permitted\n' +
      '#/Count: expected type: Integer, found: String\n' +
      '#/Kind: #: only 1 subschema matches out of 2\n' +
      '#/Kind: failed validation constraint for keyword [enum]',
  );
  assert.equal(formatPropertyFailure('Web', facts, []), undefined);
});

test('R13: silently drops read-only properties', () => {
  const given = { ...valid, Arn: 'arn:x', Nested: { Id: 'i', Own: 'o' } };
  assert.deepEqual(checkProperties(facts, given), {
    properties: { Name: 'web', Nested: { Own: 'o' } },
    violations: [],
    omittedPaths: [],
  });
});

test('R23: a lenient type warns of unknown keys and drops them, and fails for wrong types', () => {
  const lenient: TypeFacts = { ...facts, lenient: true };
  const given = { ...valid, Extra: 1, Tags: [{ Key: 'a', Value: 'b', Entrypoint: 'x' }] };
  const { properties, violations } = checkProperties(lenient, given);
  assert.deepEqual(properties, { ...valid, Tags: [{ Key: 'a', Value: 'b' }] });
  assert.equal(formatPropertyFailure('Task', lenient, violations), undefined);
  assert.equal(
    formatPropertyWarning('Task', lenient, violations),
    'Resource template validation failed for resource Task as the template has invalid properties. ' +
      'Please refer to the resource documentation to fix the template.\n' +
      'Properties validation failed for resource Task with message:\n' +
      '#: extraneous key [Extra] is not permitted\n' +
      '#/Tags/0: extraneous key [Entrypoint] is not permitted',
  );
  const wrong = checkProperties(lenient, { ...valid, Extra: 1, Count: 'x' });
  assert.equal(
    formatPropertyFailure('Task', lenient, wrong.violations),
    'Properties validation failed for resource Task with message:\n' +
      '#/Count: expected type: Integer, found: String',
  );
});

test('only a lenient type has a warning', () => {
  const { violations } = checkProperties(facts, { ...valid, Extra: 1 });
  assert.equal(formatPropertyWarning('Thing', facts, violations), undefined);
});

const late: { when: string; given: JsonObject; expected: string[] }[] = [
  { when: 'a function satisfies required', given: { Name: { Ref: 'P' } }, expected: [] },
  {
    when: 'its result may have any type',
    given: { ...valid, Names: { 'Fn::Split': [',', 'a'] } },
    expected: [],
  },
  {
    when: 'validates sibling properties',
    given: { Name: { Ref: 'P' }, Count: 'x' },
    expected: ['#/Count: expected type: Integer, found: String'],
  },
  {
    when: 'it counts as one item of a list',
    given: { ...valid, Names: ['a', 'b', { Ref: 'P' }] },
    expected: ['#/Names: expected maximum item count: 2, found: 3'],
  },
  {
    when: 'rejects a forbidden key whose value is a function',
    given: { ...valid, Extra: { Ref: 'P' }, Source: { Cidr: 'a', From: 'b', Any: { Ref: 'P' } } },
    expected: [
      '#: extraneous key [Extra] is not permitted',
      '#/Source: extraneous key [Any] is not permitted',
    ],
  },
  {
    when: 'skips alternatives that contain a function',
    given: { ...valid, Either: { Key: { Ref: 'P' } } },
    expected: [],
  },
  {
    when: 'validates sibling list items',
    given: { ...valid, Tags: [{ Ref: 'P' }, { Key: 'a' }] },
    expected: ['#/Tags/1: required key [Value] not found'],
  },
  {
    when: 'a dynamic reference (D1) has no pattern yet',
    given: { Name: '{{resolve:ssm:name}}', Count: '{{resolve:ssm:count}}' },
    expected: [],
  },
  {
    when: 'a loop may add any key',
    given: { ...valid, Tree: { 'Fn::ForEach::Size': ['S', ['Size'], { '${S}': 1 }], Size: 1 } },
    expected: [],
  },
  {
    when: 'a function with a second key is a plain object',
    given: { Name: { Ref: 'P', Other: 1 }, 'Fn::If': ['C', 1, 2] },
    expected: [
      '#: extraneous key [Fn::If] is not permitted',
      '#/Name: expected type: String, found: JSONObject',
    ],
  },
];
for (const { when, given, expected } of late) {
  test(`checkStatic: ${when}`, () => {
    const { violations } = checkStatic(facts, given);
    assert.deepEqual(
      violations.map(({ message }) => message),
      expected,
    );
  });
}

const REFERENCE = '{{resolve:noecho:P}}';
const unresolved: { when: string; given: JsonObject; expected: string[]; leaves: JsonObject }[] = [
  {
    when: 'skips a NoEcho string',
    given: { Name: `${REFERENCE}:1`, Kind: REFERENCE, Labels: { a: REFERENCE } },
    expected: [],
    leaves: { Name: `${REFERENCE}:1`, Kind: REFERENCE, Labels: { a: REFERENCE } },
  },
  {
    when: 'skips a dynamic reference (D1)',
    given: { Name: '{{resolve:ssm:name}}' },
    expected: [],
    leaves: { Name: '{{resolve:ssm:name}}' },
  },
  {
    when: 'omits unknown non-string values',
    given: { Name: 'web', Count: REFERENCE, On: REFERENCE, Names: REFERENCE, Tree: REFERENCE },
    expected: [],
    leaves: { Name: 'web' },
  },
  {
    when: 'omits unknown values in alternatives and lists',
    given: {
      Name: 'web',
      Mixed: REFERENCE,
      Tags: [REFERENCE, { Key: 'a', Value: 'b' }, REFERENCE],
    },
    expected: [],
    leaves: { Name: 'web', Tags: [{ Key: 'a', Value: 'b' }] },
  },
  {
    when: 'it counts as one item of a list, equal to none',
    given: { Name: 'web', Names: ['a', REFERENCE, REFERENCE] },
    expected: ['#/Names: expected maximum item count: 2, found: 3'],
    leaves: { Name: 'web', Names: ['a', REFERENCE, REFERENCE] },
  },
  {
    when: 'validates sibling properties',
    given: { Name: 'w', Count: REFERENCE },
    expected: ['#/Name: expected minLength: 2, actual: 1'],
    leaves: { Name: 'w' },
  },
];
test('checkProperties, P17: returns the omitted paths', () => {
  const given = { Name: 'web', Count: REFERENCE, Tags: [REFERENCE, { Key: 'a', Value: 'b' }] };
  assert.deepEqual(checkProperties(facts, given).omittedPaths, [['Count'], ['Tags', 0]]);
});

for (const { when, given, expected, leaves } of unresolved) {
  test(`checkProperties, P17: ${when}`, () => {
    const { properties, violations } = checkProperties(facts, given);
    assert.deepEqual(
      violations.map(({ message }) => message),
      expected,
    );
    assert.deepEqual(properties, leaves);
  });
}

test('checkStatic leaves functions in place', () => {
  const given = { Name: { Ref: 'P' }, Count: '5' };
  assert.deepEqual(checkStatic(facts, given).properties, { Name: { Ref: 'P' }, Count: 5 });
});
