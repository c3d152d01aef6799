// biome-ignore-all lint/suspicious/noTemplateCurlyInString: CloudFormation syntax
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonValue } from '../../../../../src/base/common/index.ts';
import type { IncludedFile } from '../../../../../src/input/language/index.ts';
import { type CompileOverrides, compiled, getCompileError, getResource } from '../compiled.ts';
import { getPreflightFailure } from './extended.ts';

const FILES: { readonly [location: string]: IncludedFile } = {
  's3://b/type.yml': { text: 'Type: AWS::SNS::Topic', file: 'type.yml' },
  's3://b/value.json': { text: '{"Value": "included", "Type": "StringList"}', file: 'value.json' },
  's3://b/more.yml': { text: '\nMore:\n  Type: AWS::SNS::Topic\n', file: 'more.yml' },
  's3://b/short.yml': { text: 'V: !Sub "${Stage}"', file: 'short.yml' },
  's3://b/whole.yml': {
    text: 'Outputs: {O: {Value: {Ref: Stage}}}\nResources:\n  More: {Type: AWS::SNS::Topic}',
    file: 'whole.yml',
  },
  's3://b/broken.yml': { text: 'A: [', file: 'broken.yml' },
  's3://b/nested.yml': { text: 'Fn::Transform: {Name: AWS::Include}', file: 'nested.yml' },
  's3://none/key.yml': 'no-bucket',
  's3://b/none.yml': 'no-object',
  'none.yml': 'no-address',
  's3://b/unknown.yml': 'unknown',
};
const OVERRIDES: CompileOverrides = {
  lookups: { includedFile: (location) => FILES[location] ?? 'no-address' },
};

function include(location: JsonValue): string {
  return `Fn::Transform: {Name: AWS::Include, Parameters: {Location: ${JSON.stringify(location)}}}`;
}

const PARAMETERS = 'Parameters: {Stage: {Type: String, Default: b}}';

test('F42 includes a whole resource from a parameterized location', () => {
  const location = { 'Fn::Sub': 's3://${Stage}/type.yml' };
  const result = compiled(`${PARAMETERS}\nResources:\n  T:\n    ${include(location)}`, OVERRIDES);
  assert.equal(getResource(result, 'T').type, 'AWS::SNS::Topic');
  assert.equal(result.template.locate(['Resources', 'T', 'Type']).file, 'type.yml');
  assert.deepEqual(result.model.capabilities, ['CAPABILITY_AUTO_EXPAND']);
});

test('F42 included keys merge with and override those of the template', () => {
  const yaml = `Resources:
  P:
    Type: AWS::SSM::Parameter
    Properties:
      Type: String
      ${include('s3://b/value.json')}
  ${include('s3://b/more.yml')}`;
  const result = compiled(yaml, OVERRIDES);
  assert.deepEqual(getResource(result, 'P').properties, { Type: 'StringList', Value: 'included' });
  const { file, line } = getResource(result, 'More').source;
  assert.deepEqual([file, line], ['more.yml', 2]);
});

test('F36 top-level transforms run in list order', () => {
  const yaml = `${PARAMETERS}
Transform:
  - {Name: AWS::Include, Parameters: {Location: s3://b/whole.yml}}
  - AWS::LanguageExtensions
Resources:
  Fn::ForEach::L: [Id, [A], {'T\${Id}': {Type: AWS::SNS::Topic}}]`;
  const { model, template } = compiled(yaml, OVERRIDES);
  assert.deepEqual(Object.keys(model.resources), ['TA', 'More']);
  assert.deepEqual(model.outputs, { O: { value: 'b' } });
  assert.equal(template.locate(['Outputs', 'O', 'Value']).file, 'whole.yml');
  assert.equal(template.locate(['Resources', 'TA']).line, 6);
});

test('accepts short forms in an included file and records an assumption', () => {
  const yaml = `${PARAMETERS}\nResources:\n  T:\n    Type: AWS::SNS::Topic\n    Properties:\n      ${include('s3://b/short.yml')}`;
  const result = compiled(yaml, OVERRIDES);
  assert.deepEqual(getResource(result, 'T').properties, { V: 'b' });
  assert.match(result.assumptions.join(), /short forms in short\.yml/);
  const long = compiled(yaml.replace('short', 'value').replace('.yml"', '.json"'), OVERRIDES);
  assert.deepEqual(long.assumptions, []);
});

const CONTENT = "The specified S3 object's content should be valid Yaml/JSON";
const FAILURES: readonly (readonly [JsonValue, string])[] = [
  ['s3://none/key.yml', 'S3 bucket [none] does not exist.'],
  ['s3://b/none.yml', 'S3 key [none.yml] does not exist.'],
  ['none.yml', 'The location parameter is not a valid S3 uri.'],
  [{ Ref: 'T' }, 'The location parameter is not a valid S3 uri.'],
  ['s3://b/broken.yml', CONTENT],
  ['s3://b/nested.yml', CONTENT],
];

for (const [location, message] of FAILURES) {
  test(`F42 ${JSON.stringify(location)}: ${message}`, () => {
    const failure = getPreflightFailure(`Resources:\n  T:\n    ${include(location)}`, OVERRIDES);
    assert.equal(failure.message, `Transform AWS::Include failed with: ${message}`);
  });
}

test('an unknown file must be added to the scenario', () => {
  const rejected = getCompileError(
    `Resources:\n  T:\n    ${include('s3://b/unknown.yml')}`,
    OVERRIDES,
  );
  assert.equal(rejected.code, 'NotAvailable');
  assert.match(rejected.hint, /world\.artifacts: \{'s3:\/\/b\/unknown\.yml': file}/);
});
