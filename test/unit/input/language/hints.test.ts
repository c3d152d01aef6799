import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../src/base/common/index.ts';
import { compiled, getCompileError } from './compiled.ts';

const SECTIONS: JsonObject = {
  Parameters: {
    Stage: { Type: 'String', Default: 'test' },
    Names: { Type: 'CommaDelimitedList', Default: 'a,b-c' },
  },
  Mappings: { Sizes: { test: { Cpu: '256' } } },
  Conditions: { IsLive: { 'Fn::Equals': [{ Ref: 'Stage' }, 'live'] } },
};
const isLive = { 'Fn::Equals': [{ Ref: 'Stage' }, 'live'] };

const values: readonly (readonly [what: string, JsonValue, message: RegExp, hint: RegExp])[] = [
  [
    'a condition in place of its name',
    { 'Fn::If': [isLive, 'a', 'b'] },
    /with the first element being a condition$/,
    /^Declare the condition under Conditions/,
  ],
  [
    'a missing false branch',
    { 'Fn::If': ['IsLive', 'a'] },
    /a list argument with three elements$/,
    /!Ref AWS::NoValue to omit a value\.$/,
  ],
  [
    'missing brackets',
    { 'Fn::FindInMap': 'Sizes, test, Cpu' },
    /requires three parameters/,
    /^Specify a list of three/,
  ],
  [
    'a parameter name without Ref',
    { 'Fn::FindInMap': ['Sizes', 'Stage', 'Cpu'] },
    /Unable to get mapping for Sizes::Stage::Cpu$/,
    /^Available keys in Sizes: test\. Use !Ref Stage to look up the parameter's value\.$/,
  ],
];

for (const [what, value, message, hint] of values) {
  test(`a hint for ${what}`, () => {
    const topic = { Type: 'AWS::SNS::Topic', Properties: { DisplayName: value } };
    const rejected = getCompileError({ ...SECTIONS, Resources: { Topic: topic } });
    assert.match(rejected.message, message);
    assert.match(rejected.hint, hint);
  });
}

const TOPIC = { Type: 'AWS::SNS::Topic' };
const loops: readonly (readonly [what: string, loop: JsonValue, hint: RegExp])[] = [
  ['a key without its identifier', ['Id', ['a', 'b'], { Topic: TOPIC }], /^Include the identifier/],
  [
    'a duplicate item',
    ['Id', ['a', 'a'], { 'Topic${Id}': TOPIC }],
    /^The collection has duplicate/,
  ],
  [
    'another identifier',
    ['Id', ['a', 'b'], { 'Topic${Name}': TOPIC }],
    /^\$\{Name\} is not an identifier/,
  ],
];

for (const [what, loop, hint] of loops) {
  test(`F38: a hint for a loop with ${what}`, () => {
    const body = { Transform: 'AWS::LanguageExtensions', Resources: { 'Fn::ForEach::L': loop } };
    assert.match(compiled(body).preflightError?.hint ?? '', hint);
  });
}

test('suggests the name of a misspelled AWS transform', () => {
  const rejected = getCompileError({
    Transform: 'AWS::LanguageExtension',
    Resources: { Topic: TOPIC },
  });
  assert.equal(rejected.hint, 'Did you mean "AWS::LanguageExtensions"?');
});
