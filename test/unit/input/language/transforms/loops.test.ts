// biome-ignore-all lint/suspicious/noTemplateCurlyInString: CloudFormation syntax
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../../src/base/common/index.ts';
import { compiled, getCompileError, getResource } from '../compiled.ts';
import { extended, getPreflightFailure } from './extended.ts';

const TOPIC = { Type: 'AWS::SNS::Topic' };
const PREFIX = 'Transform AWS::LanguageExtensions failed with: ';

function expandTopics(loop: JsonValue, body: JsonObject = {}): string {
  const resources = { T: TOPIC, 'Fn::ForEach::Loop': loop };
  const { model } = extended({ ...body, Resources: resources });
  return Object.keys(model.resources).slice(1).join(' ');
}

const PARAMETERS = {
  Names: { Type: 'CommaDelimitedList', Default: 'a, b' },
  Stage: { Type: 'String', Default: 'prod' },
};
const BODY = {
  Parameters: PARAMETERS,
  Mappings: { Buckets: { prod: { Names: ['p', 'q'] } } },
  Conditions: { Never: { 'Fn::Equals': ['a', 'b'] } },
};

const COLLECTIONS: readonly (readonly [string, JsonValue, string])[] = [
  ['a list', ['x', 1, true], 'Tx T1 Ttrue'],
  ['an empty list', [], ''],
  ['a list parameter', { Ref: 'Names' }, 'Ta Tb'],
  ['a list with a parameter in it', [{ Ref: 'Stage' }, 'x'], 'Tprod Tx'],
  ['a mapping', { 'Fn::FindInMap': ['Buckets', { Ref: 'Stage' }, 'Names'] }, 'Tp Tq'],
  ['a string that is split', { 'Fn::Split': ['|', 'x|y'] }, 'Tx Ty'],
  ['a choice', { 'Fn::If': ['Never', { Ref: 'Names' }, []] }, ''],
];

for (const [what, collection, expanded] of COLLECTIONS) {
  test(`F37 Fn::ForEach iterates over ${what}`, () => {
    assert.equal(expandTopics(['Id', collection, { 'T${Id}': TOPIC }], BODY), expanded);
  });
}

test('F37 Fn::ForEach iterates over an SSM list parameter', () => {
  const stored = { Type: 'AWS::SSM::Parameter::Value<List<String>>', Default: '/names' };
  const loop = ['Id', { Ref: 'Stored' }, { 'T${Id}': TOPIC }];
  const lookups = { ssmParameter: () => ({ type: 'StringList', value: 'm,n' }) };
  const body = { Parameters: { Stored: stored }, Resources: { 'Fn::ForEach::Loop': loop } };
  assert.deepEqual(Object.keys(extended(body, { lookups }).model.resources), ['Tm', 'Tn']);
});

test('F37 ${Id} is the item in keys, &{Id} its letters and digits', () => {
  assert.equal(expandTopics(['Id', ['a-1', '10.0'], { 'T&{Id}x': TOPIC }]), 'Ta1x T100x');
  assert.equal(expandTopics(['Id', ['a'], { 'T${Id}${Id}': TOPIC, 'U${Id}': TOPIC }]), 'Taa Ua');
});

test('F37 supports nested loops and multiple identifiers', () => {
  const inner = { 'Fn::ForEach::Inner': ['B', ['x', 'y'], { '${A}${B}': TOPIC }] };
  assert.equal(expandTopics(['A', ['a', 'b'], { '${A}': TOPIC, ...inner }]), 'a ax ay b bx by');
  const pairs = [['x', 1], { Ref: 'Names' }];
  const body = { 'T${K}': { ...TOPIC, Properties: { V: { Ref: 'V' } } } };
  const resources = { 'Fn::ForEach::L': [['K', 'V'], pairs, body] };
  const expanded = extended({ Parameters: PARAMETERS, Resources: resources });
  assert.equal(getResource(expanded, 'Tx').properties['V'], '1');
  assert.equal(getResource(expanded, 'Ta').properties['V'], 'b');
});

const VALUES: readonly (readonly [JsonValue, JsonValue])[] = [
  [{ Ref: 'Id' }, 'a.b'],
  [{ 'Fn::Sub': 'x-${Id}' }, 'x-a.b'],
  [{ 'Fn::Sub': 'x-${Id}-${AWS::Region}' }, 'x-a.b-us-east-1'],
  [{ 'Fn::Sub': ['${Id}-${Own}', { Own: { Ref: 'Id' } }] }, 'a.b-a.b'],
  [{ 'Fn::Sub': ['${Id}', { Id: 'shadow' }] }, 'shadow'],
  [{ 'Fn::Sub': '&{Id} ${!Id}' }, '&{Id} ${Id}'],
  [{ 'Fn::Join': ['.', [{ Ref: 'Id' }, 'fifo']] }, 'a.b.fifo'],
  ['${Id}', '${Id}'],
  [{ '${Id}': 1 }, { '${Id}': 1 }],
];

for (const [value, is] of VALUES) {
  test(`F37 ${JSON.stringify(value)} in a loop`, () => {
    const body = { 'T&{Id}': { ...TOPIC, Properties: { V: value } } };
    const result = extended({ Resources: { 'Fn::ForEach::L': ['Id', ['a.b'], body] } });
    assert.deepEqual(getResource(result, 'Tab').properties['V'], is);
  });
}

test('F37 loops in properties, conditions and outputs', () => {
  const result = extended({
    Parameters: { ParamA: { Type: 'String', Default: 'yes' }, ParamB: PARAMETERS.Stage },
    Conditions: {
      'Fn::ForEach::Checks': [
        'Id',
        ['A', 'B'],
        { 'Is${Id}': { 'Fn::Equals': [{ Ref: { 'Fn::Sub': 'Param${Id}' } }, 'yes'] } },
      ],
    },
    Resources: {
      'Fn::ForEach::Topics': [
        'Id',
        ['A', 'B'],
        {
          'T${Id}': {
            ...TOPIC,
            Condition: { 'Fn::Sub': 'Is${Id}' },
            Properties: {
              'Fn::ForEach::Keys': ['Key', ['P', 'Q'], { '${Key}': { 'Fn::Sub': '${Id}${Key}' } }],
              R: { 'Fn::If': ['Is${Id}', 1, 2] },
            },
          },
        },
      ],
    },
    Outputs: {
      'Fn::ForEach::Names': [
        'Id',
        ['A'],
        { 'Out${Id}': { Value: { 'Fn::GetAtt': [{ 'Fn::Sub': 'T${Id}' }, 'TopicName'] } } },
      ],
    },
  });
  assert.deepEqual(result.model.conditions, { IsA: true, IsB: false });
  assert.deepEqual(Object.keys(result.model.resources), ['TA']);
  assert.deepEqual(getResource(result, 'TA').properties, { P: 'AP', Q: 'AQ', R: 1 });
  const value = { 'Fn::GetAtt': ['TA', 'TopicName'] };
  assert.deepEqual(result.model.outputs, { OutA: { value } });
});

const LAYOUT = `${PREFIX}Fn::ForEach layout is incorrect`;
const NO_COLLECTION = `${PREFIX}Could not find a collection or could not be resolved for Fn::ForEach`;
const FAILURES: readonly (readonly [string, JsonValue, string])[] = [
  ['no list', 'x', LAYOUT],
  ['two parts', ['Id', ['a']], LAYOUT],
  ['a function as identifier', [{ Ref: 'Id' }, ['a'], {}], LAYOUT],
  ['a string as its collection', ['Id', 'a', {}], LAYOUT],
  ['a list as its body', ['Id', ['a'], []], LAYOUT],
  ['a resource as its collection', ['Id', { Ref: 'T' }, {}], NO_COLLECTION],
  ['Fn::GetAZs as its collection', ['Id', { 'Fn::GetAZs': '' }, {}], NO_COLLECTION],
  ['objects in its collection', ['Id', [{ a: 1 }], {}], NO_COLLECTION],
  [
    'a key without its identifier',
    ['Id', ['a', 'b'], { X: TOPIC }],
    `${PREFIX}Duplicate key 'X' when merging keys to parent object in Fn::ForEach`,
  ],
  [
    'a name with a hyphen',
    ['Id', ['a-b'], { 'X${Id}': TOPIC }],
    `${PREFIX}OutputKey 'Xa-b' should be alphanumeric`,
  ],
  [
    'an identifier in a literal condition name',
    ['Id', ['a'], { 'X${Id}': { ...TOPIC, Condition: 'Is${Id}' } }],
    `${PREFIX}Key Is\${Id} is missing in the map.`,
  ],
  [
    'a function as the name of a condition',
    [
      'Id',
      ['a'],
      { 'X${Id}': { ...TOPIC, Properties: { V: { 'Fn::If': [{ Ref: 'Id' }, 1, 2] } } } },
    ],
    `${PREFIX}Fn::If layout is incorrect`,
  ],
];

for (const [what, loop, message] of FAILURES) {
  test(`F38 a loop with ${what}`, () => {
    const resources = { T: TOPIC, 'Fn::ForEach::L': loop };
    assert.equal(getPreflightFailure({ Resources: resources }).message, message);
  });
}

test('F38 loop names must be unique, and loops nest at most five deep', () => {
  const loop = (key: string): JsonValue => ['Id', ['a'], { [key]: TOPIC }];
  for (const other of [{ L: TOPIC }, { 'Fn::ForEach::M': ['Id', [], { 'Fn::ForEach::L': [] }] }]) {
    const resources = { 'Fn::ForEach::L': loop('X${Id}'), ...other };
    assert.equal(getPreflightFailure({ Resources: resources }).message, LAYOUT);
  }
  const nested = (depth: number): JsonObject => {
    const body = depth === 1 ? { X: TOPIC } : nested(depth - 1);
    return { [`Fn::ForEach::L${depth}`]: [`Id${depth}`, ['a'], body] };
  };
  assert.deepEqual(Object.keys(extended({ Resources: nested(5) }).model.resources), ['X']);
  assert.equal(getPreflightFailure({ Resources: nested(6) }).message, LAYOUT);
});

test('F37 loops are allowed only in resources, conditions and outputs', () => {
  const loop = { 'Fn::ForEach::L': ['Id', ['a'], { '${Id}': { k: { v: 1 } } }] };
  const message = `${PREFIX}Error parsing the template`;
  assert.equal(getPreflightFailure({ Resources: { T: TOPIC }, Mappings: loop }).message, message);
  const body = { Transform: 'AWS::LanguageExtensions', Parameters: loop };
  const rejected = 'Template format error: Parameter name Fn::ForEach::L is non alphanumeric.';
  assert.equal(getCompileError(body).message, rejected);
});

test('iterating over a NoEcho parameter is not supported', () => {
  const parameters = { Names: { ...PARAMETERS.Names, NoEcho: true } };
  const resources = { 'Fn::ForEach::L': ['Id', { Ref: 'Names' }, { 'T${Id}': TOPIC }] };
  const body = { Transform: 'AWS::LanguageExtensions', Parameters: parameters };
  assert.equal(getCompileError({ ...body, Resources: resources }).code, 'NotAvailable');
});

const YAML = `Transform: AWS::LanguageExtensions
Resources:
  Fn::ForEach::Topics:
    - Id
    - [A, B]
    - T\${Id}:
        Type: AWS::SNS::Topic
        Metadata: {aws:cdk:path: !Sub 'App/\${Id}'}
        Properties:
          Fn::ForEach::Keys:
            - Key
            - [P, Q]
            - \${Key}: 1
`;

test('a resource and its properties are found in the body of their loop', () => {
  const result = compiled(YAML);
  const { source, constructPath } = getResource(result, 'TB');
  assert.deepEqual([source.line, source.column, constructPath], [6, 7, 'App/B']);
  const lineOf = (...path: string[]) => result.template.locate(['Resources', ...path]).line;
  assert.equal(lineOf('TB', 'Type'), 7);
  assert.equal(lineOf('TB', 'Properties', 'Q'), 13);
  assert.equal(lineOf('TB', 'Properties', 'None'), 9);
});

test('F39 an invalid copy is a preflight failure located in the loop body', () => {
  const failure = getPreflightFailure(`${YAML}          Other: !Ref Nope\n`);
  assert.match(failure.message, /^Template format error: Unresolved resource dependencies \[Nope]/);
  assert.equal(failure.line, 14);
});

test('F40, T33 limits count the copies', () => {
  const items = Array.from({ length: 501 }, (_, index) => index);
  const loop = (list: JsonValue): JsonObject => ({
    Resources: { 'Fn::ForEach::L': ['Id', list, { 'T${Id}': TOPIC }] },
  });
  assert.equal(
    getPreflightFailure(loop(items)).message,
    'Template format error: Number of resources, 501, is greater than maximum allowed, 500',
  );
  assert.equal(Object.keys(extended(loop(items.slice(1))).model.resources).length, 500);
});

test('F40 a billion iterations stop at the size limit', () => {
  const items = Array.from({ length: 1000 }, (_, index) => index);
  const nested = ['A', 'B', 'C'].reduce<JsonObject>(
    (body, name) => ({ [`Fn::ForEach::${name}`]: [`Id${name}`, items, body] }),
    {},
  );
  const message = 'Template may not exceed 1000000 bytes in size.';
  assert.equal(getPreflightFailure({ Resources: { T: TOPIC, ...nested } }).message, message);
});
