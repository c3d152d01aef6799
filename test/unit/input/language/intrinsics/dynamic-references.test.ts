import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonValue } from '../../../../../src/base/common/index.ts';
import type { TemplateLookups } from '../../../../../src/input/language/index.ts';
import { compiled, evaluateProperty, getCompileError, getResource } from '../compiled.ts';

const PARAMETERS: Readonly<Record<string, { type: string; value: string }>> = {
  '/app/image': { type: 'String', value: 'web:7' },
  '/app/image:2': { type: 'String', value: 'web:2' },
  names: { type: 'StringList', value: 'a, b ,c' },
  password: { type: 'SecureString', value: 'hunter2' },
};
const lookups: Partial<TemplateLookups> = { ssmParameter: (name) => PARAMETERS[name] };

const LATE = `{{resolve:ssm:/app/image}}-\${A}`;
const secretReference = '{{resolve:secretsmanager:shop:SecretString:password::}}';
const rows: readonly { rule: string; of: JsonValue; is: JsonValue }[] = [
  { rule: 'D1', of: '{{resolve:ssm:/app/image}}', is: 'web:7' },
  { rule: 'D1', of: '{{resolve:ssm:/app/image:2}}', is: 'web:2' },
  {
    rule: 'D2',
    of: 'at {{resolve:ssm:/app/image}} and {{resolve:ssm:/app/image:2}}',
    is: 'at web:7 and web:2',
  },
  { rule: 'D2', of: [{ Image: '{{resolve:ssm:/app/image}}' }], is: [{ Image: 'web:7' }] },
  {
    rule: 'D2',
    of: { 'Fn::Join': ['', ['{{resolve:ssm:', 'names', '}}']] },
    is: 'a, b ,c',
  },
  { rule: 'D4', of: '{{resolve:ssm:names}}', is: 'a, b ,c' },
  { rule: 'D1', of: secretReference, is: secretReference },
  { rule: 'D1', of: '{{resolve:other:x}}', is: '{{resolve:other:x}}' },
  {
    rule: 'D2',
    of: { 'Fn::Sub': LATE },
    is: { 'Fn::Sub': LATE }, // Incomplete until A exists.
  },
];

for (const { rule, of, is } of rows) {
  test(`${rule}: ${JSON.stringify(of)} evaluates to ${JSON.stringify(is)}`, () => {
    assert.deepEqual(evaluateProperty(of, { lookups }), is);
  });
}

const rejected = [
  {
    rule: 'D1',
    of: '{{resolve:secretsmanager:db:SecretBinary}}',
    expected:
      'Incorrect format is used in the following Secrets Manager reference: [{{resolve:secretsmanager:db:SecretBinary}}]',
  },
  {
    rule: 'D5',
    of: '{{resolve:ssm:/app/image:latest}}',
    expected:
      'Incorrect format is used in the following SSM reference: [{{resolve:ssm:/app/image:latest}}]',
  },
  {
    rule: 'D5',
    of: '{{resolve:ssm:password}}',
    expected: 'Non-secure ssm prefix was used for secure parameter password',
  },
  {
    rule: 'D5',
    of: '{{resolve:ssm-secure:password:1}}',
    expected: 'SSM Secure reference is not supported in: [AWS::SNS::Topic/Properties/V]',
  },
  {
    rule: 'D5',
    of: '{{resolve:ssm:nowhere}}',
    expected: 'Unable to fetch parameters [nowhere] from parameter store for this account.',
  },
];

for (const { rule, of, expected } of rejected) {
  test(`${rule}: ${of} is rejected`, () => {
    const body = { Resources: { X: { Type: 'AWS::SNS::Topic', Properties: { V: [of] } } } };
    assert.equal(getCompileError(body, { lookups }).message, expected);
  });
}

test('D5: a misplaced secure reference without a version is a preflight failure', () => {
  const { preflightFailure } = compiled({
    Resources: {
      X: { Type: 'AWS::SNS::Topic', Properties: { V: '{{resolve:ssm-secure:password}}' } },
    },
  });
  assert.equal(
    preflightFailure,
    'SSM Secure reference is not supported in: [AWS::SNS::Topic/Properties/V]',
  );
});

const secureCases: readonly { type: string; properties: JsonValue; allowed: boolean }[] = [
  { type: 'AWS::RDS::DBInstance', properties: { MasterUserPassword: 'S' }, allowed: true },
  { type: 'AWS::RDS::DBInstance', properties: { MasterUsername: 'S' }, allowed: false },
  { type: 'AWS::IAM::User', properties: { LoginProfile: { Password: 'S' } }, allowed: true },
  {
    type: 'AWS::OpsWorks::Stack',
    properties: { RdsDbInstances: [{ DbPassword: 'S' }] },
    allowed: true,
  },
  { type: 'AWS::OpsWorks::Stack', properties: { RdsDbInstances: ['S'] }, allowed: false },
];

for (const { type, properties, allowed } of secureCases) {
  test(`D7: ${type} ${allowed ? 'takes' : 'rejects'} a secure string in ${JSON.stringify(properties)}`, () => {
    const text = JSON.stringify(properties).replace('"S"', '"{{resolve:ssm-secure:password}}"');
    const resource = { Type: type, Properties: JSON.parse(text) };
    const { preflightFailure } = compiled({ Resources: { X: resource } }, { lookups });
    assert.equal(preflightFailure === undefined, allowed);
  });
}

test('D2: a bare output keeps a reference as it is written', () => {
  const { model } = compiled(
    { Outputs: { O: { Value: '{{resolve:ssm:/app/image}}' } } },
    { lookups },
  );
  assert.deepEqual(model.outputs, { O: { value: '{{resolve:ssm:/app/image}}' } });
});

test('keeps the reference to an assumed parameter and records the assumption', () => {
  const body = {
    Resources: { X: { Type: 'AWS::SNS::Topic', Properties: { V: '{{resolve:ssm:n}}' } } },
  };
  const result = compiled(body, { lookups: { ssmParameter: () => 'assumed' } });
  assert.deepEqual(getResource(result, 'X').properties, { V: '{{resolve:ssm:n}}' });
  assert.deepEqual(result.assumptions, ['SSM parameter n exists and has a valid value']);
});
