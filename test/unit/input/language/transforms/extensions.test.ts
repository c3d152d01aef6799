// biome-ignore-all lint/suspicious/noTemplateCurlyInString: CloudFormation syntax
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../../src/base/common/index.ts';
import { getResource, getValueError } from '../compiled.ts';
import { extended, extendedValue, getPreflightFailure, getValueFailure } from './extended.ts';

const PREFIX = 'Transform AWS::LanguageExtensions failed with: ';
const BODY: JsonObject = {
  Parameters: {
    Names: { Type: 'CommaDelimitedList', Default: 'a, b' },
    Stage: { Type: 'String', Default: 'prod' },
    Plain: { Type: 'String', Default: 'secret', NoEcho: true },
    Quoted: { Type: 'String', Default: 'a"b', NoEcho: true },
  },
  Mappings: { Sizes: { prod: { Cpu: 512, Zones: ['x', 'y'] } } },
  Conditions: { Prod: { 'Fn::Equals': [{ Ref: 'Stage' }, 'prod'] } },
};
const ARN = { 'Fn::GetAtt': ['A', 'Arn'] };

const VALUES: readonly (readonly [string, JsonValue, JsonValue])[] = [
  ['F40', { 'Fn::Length': ['a', ARN, 'c'] }, 3],
  ['F40', { 'Fn::Length': { Ref: 'Names' } }, 2],
  ['F40', { 'Fn::Length': { 'Fn::Split': ['|', 'a|b|c'] } }, 3],
  ['F40', { 'Fn::Length': { 'Fn::FindInMap': ['Sizes', 'prod', 'Zones'] } }, 2],
  ['F40', { 'Fn::ToJsonString': { a: 'x', b: [1, true, {}] } }, '{"a":"x","b":[1,true,{}]}'],
  ['F40', { 'Fn::ToJsonString': ['a', { Ref: 'Names' }] }, '["a",["a","b"]]'],
  ['F40', { 'Fn::ToJsonString': { a: { Ref: 'AWS::NoValue' }, b: 1 } }, '{"b":1}'],
  ['F40', { 'Fn::ToJsonString': { a: { 'Fn::If': ['Prod', { b: 1 }, 2] } } }, '{"a":{"b":1}}'],
  ['F40', { 'Fn::ToJsonString': { a: { 'Fn::ToJsonString': ['"'] } } }, '{"a":"[\\"\\\\\\"\\"]"}'],
  ['F40', { 'Fn::ToJsonString': { 'Fn::Split': ['/', 'a/b'] } }, '["a","b"]'],
  ['F40', { 'Fn::ToJsonString': { a: '${A}' } }, '{"a":"${A}"}'],
  [
    'F40',
    { 'Fn::ToJsonString': { a: ARN, b: 'x' } },
    { 'Fn::Sub': ['{"a":"${Part1}","b":"x"}', { Part1: ARN }] },
  ],
  [
    'F40',
    { 'Fn::ToJsonString': ['x', { 'Fn::Sub': '${A.Arn}-${Stage}' }] },
    { 'Fn::Sub': ['["x","${Part1}"]', { Part1: { 'Fn::Sub': '${A.Arn}-prod' } }] },
  ],
  [
    'P17',
    { 'Fn::ToJsonString': [{ Ref: 'Plain' }, { Ref: 'Quoted' }] },
    '["{{resolve:noecho:demo/Plain}}","{{resolve:noecho:made of demo/Quoted}}"]',
  ],
  ['F18', { 'Fn::FindInMap': ['Sizes', 'prod', 'Cpu', { DefaultValue: 1 }] }, 512],
  ['F18', { 'Fn::FindInMap': ['Sizes', 'test', 'Cpu', { DefaultValue: 1 }] }, 1],
  ['F18', { 'Fn::FindInMap': ['None', 'test', 'Cpu', { DefaultValue: ARN }] }, ARN],
  ['F18', { 'Fn::FindInMap': ['Sizes', { 'Fn::Sub': '${Stage}' }, 'Cpu'] }, 512],
  ['F5', { Ref: { 'Fn::Sub': 'A' } }, { Ref: 'A' }],
  ['F5', { Ref: { 'Fn::If': ['Prod', 'A', 'B'] } }, { Ref: 'A' }],
  ['F5', { 'Fn::GetAtt': [{ 'Fn::Join': ['', ['A']] }, { 'Fn::Sub': 'Arn' }] }, ARN],
  ['F4', { 'Fn::Join': ['', ['n', { 'Fn::Length': ['a'] }]] }, 'n1'],
];

for (const [rule, value, is] of VALUES) {
  test(`${rule} ${JSON.stringify(value)}`, () => {
    assert.deepEqual(extendedValue(value, BODY), is);
  });
}

const FAILURES: readonly (readonly [string, JsonValue, string])[] = [
  ['F38', { 'Fn::Length': 'a' }, 'The Fn::Length value could not be resolved for properties'],
  [
    'F38',
    { 'Fn::Length': { Ref: 'A' } },
    'The Fn::Length value could not be resolved for properties',
  ],
  ['F38', { 'Fn::ToJsonString': 'a' }, 'Fn::ToJsonString resolve value type mismatch'],
  ['F18', { 'Fn::FindInMap': ['Sizes', ARN, 'Cpu'] }, 'Fn::FindInMap layout is incorrect'],
];

for (const [rule, value, message] of FAILURES) {
  test(`${rule} ${JSON.stringify(value)} fails`, () => {
    assert.equal(getValueFailure(value, BODY), PREFIX + message);
  });
}

test('F40 Fn::ToJsonString rejects notification ARNs', () => {
  const value = { 'Fn::ToJsonString': { a: { Ref: 'AWS::NotificationARNs' } } };
  assert.match(getValueFailure(value), /every value of the context object of every Fn::Sub/);
});

test('F39 ordinary template errors have no transform prefix', () => {
  const notFound = { 'Fn::FindInMap': ['Sizes', { 'Fn::Sub': 'test' }, 'Cpu'] };
  const message = 'Template error: Unable to get mapping for Sizes::test::Cpu';
  assert.equal(getValueFailure(notFound, BODY), message);
  const malformed = { 'Fn::FindInMap': ['Sizes', 'prod', 'Cpu', { Default: 1 }] };
  assert.match(getValueFailure(malformed, BODY), /^Template error: every Fn::FindInMap object/);
  const select = { 'Fn::Select': [2, { Ref: 'Names' }] };
  assert.match(getValueFailure(select, BODY), /^Template error: Fn::Select cannot select nonexist/);
});

test('F41 attributes that must be plain text may be functions', () => {
  const topic = (attributes: JsonObject) => ({ Type: 'AWS::SNS::Topic', ...attributes });
  const retained = { 'Fn::If': ['Prod', 'Retain', 'Delete'] };
  const result = extended({
    ...BODY,
    Resources: {
      A: topic({ DeletionPolicy: retained, UpdateReplacePolicy: { 'Fn::Sub': 'Snapshot' } }),
      B: topic({ DependsOn: { 'Fn::Sub': 'A' }, Condition: { Ref: 'AWS::NoValue' } }),
    },
  });
  assert.equal(getResource(result, 'A').deletionPolicy, 'Retain');
  assert.equal(getResource(result, 'A').updateReplacePolicy, 'Snapshot');
  assert.deepEqual(getResource(result, 'B').dependsOn, ['A']);
  const wrong = { ...BODY, Resources: { A: topic({ DeletionPolicy: { Ref: 'Stage' } }) } };
  assert.match(
    getPreflightFailure(wrong).message,
    /Unrecognized DeletionPolicy prod for resource A$/,
  );
});

test('notes a known AWS issue with container dependencies', () => {
  const dependsOn = [{ ContainerName: 'db', Condition: 'HEALTHY' }];
  const task = (containers: JsonValue): JsonObject => ({
    T: { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions: containers } },
  });
  const result = extended({ Resources: task([{ Name: 'app', DependsOn: dependsOn }]) });
  assert.match(result.assumptions.join(), /container dependencies of T/);
  assert.deepEqual(extended({ Resources: task([{ Name: 'app' }]) }).assumptions, []);
});

test('F4 without the transform its functions do not exist', () => {
  for (const name of ['Fn::Length', 'Fn::ToJsonString']) {
    assert.match(getValueError({ [name]: ['a'] }), /^Template Error: Encountered unsupported fun/);
  }
});

test('F40 stops exponential string growth at the size limit', () => {
  let value: JsonValue = 1;
  for (let depth = 0; depth < 60; depth += 1) value = { 'Fn::ToJsonString': { a: value } };
  assert.equal(getValueFailure(value), 'Template may not exceed 1000000 bytes in size.');
});

test('generates placeholders that are valid after the transform', () => {
  const result = extended(
    {
      Parameters: {
        Arns: { Type: 'CommaDelimitedList' },
        Policy: { Type: 'String' },
      },
      Resources: {
        'Fn::ForEach::L': [
          'Id',
          { Ref: 'Arns' },
          { 'T${Id}': { Type: 'AWS::SNS::Topic', DeletionPolicy: { Ref: 'Policy' } } },
        ],
      },
    },
    { inputs: { invent: true } },
  );
  assert.deepEqual(Object.keys(result.model.resources), ['TInvented']);
  assert.equal(result.inventions.length, 2);
});
