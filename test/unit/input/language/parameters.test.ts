import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { compiled, getCompileError, getParameter } from './compiled.ts';

const buildRequest = (declaration: JsonObject, value?: string, type = 'String') => {
  const body = { Parameters: { P: { Type: type, ...declaration } } };
  return { body, inputs: value === undefined ? {} : { parameters: { P: value } } };
};

function compileParameter(declaration: JsonObject, value?: string, type?: string) {
  const { body, inputs } = buildRequest(declaration, value, type);
  return getParameter(compiled(body, { inputs }), 'P');
}

test('P1 an explicit value overrides the default', () => {
  const parameter = { type: 'String', shown: 'b', value: 'b', noEcho: false };
  assert.deepEqual(compileParameter({ Default: 'a' }, 'b'), parameter);
  assert.equal(compileParameter({ Default: 'a' }).value, 'a');
  assert.equal(compileParameter({ Default: '' }).value, '');
});

test('P1 lists are split and trimmed', () => {
  assert.deepEqual(compileParameter({}, 'a, b ,c', 'List<AWS::EC2::Subnet::Id>').value, [
    'a',
    'b',
    'c',
  ]);
  assert.deepEqual(compileParameter({}, 'a,b', 'List <AWS::EC2::Subnet::Id>').value, ['a', 'b']);
  assert.deepEqual(compileParameter({}, '1,2', 'List<Number>').value, ['1', '2']);
  assert.deepEqual(compileParameter({}, '', 'CommaDelimitedList').value, ['']);
});

test('P11 an AWS-specific parameter cannot be empty', () => {
  const getPreflightFailure = (type: string, inputs = {}) =>
    compiled({ Parameters: { P: { Type: type, Default: '' } } }, { inputs }).preflightFailure;
  const message =
    'Parameter validation failed: parameter value  for parameter name P does not exist';
  assert.equal(getPreflightFailure('AWS::EC2::KeyPair::KeyName'), message);
  assert.equal(
    getPreflightFailure('AWS::EC2::KeyPair::KeyName', { parameters: { P: 'deploy' } }),
    undefined,
  );
  assert.equal(getPreflightFailure('AWS::EC2::KeyPair::KeyName', { invent: true }), undefined);
  assert.equal(getPreflightFailure('String'), undefined);
});

test('P11 rejects AMI metadata as an image ID', () => {
  const getPreflightFailure = (name: string) => {
    const Type = 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>';
    const assumed = { lookups: { ssmParameter: () => 'assumed' as const } };
    return compiled({ Parameters: { P: { Type, Default: name } } }, assumed).preflightFailure;
  };
  const recommended = '/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended';
  const message =
    'Parameter validation failed: parameter value {"image_id":"ami-…",…} for parameter name P does not exist';
  assert.equal(getPreflightFailure(recommended), message);
  assert.equal(getPreflightFailure(`${recommended}/image_id`), undefined);
});

test('P17 NoEcho shows asterisks and keeps a placeholder', () => {
  const value = '{{resolve:noecho:demo/P}}';
  const parameter = { type: 'String', shown: '****', value, noEcho: true };
  assert.deepEqual(compileParameter({ NoEcho: true }, 'secret'), parameter);
});

const BROKEN = [
  {
    rule: 'P5',
    type: 'Number',
    declaration: {},
    value: 'x',
    message: "Parameter 'P' must be a number.",
  },
  {
    rule: 'P5',
    type: 'List<Number>',
    declaration: {},
    value: '1,x',
    message: "Parameter 'P' must be a number.",
  },
  {
    rule: 'P6',
    declaration: { AllowedValues: ['a', 'b'] },
    value: 'c',
    message: "Parameter 'P' must be one of AllowedValues",
  },
  {
    rule: 'P6',
    type: 'CommaDelimitedList',
    declaration: { AllowedValues: ['a', 'b'] },
    value: 'a,c',
    message: "Parameter 'P' must be one of AllowedValues",
  },
  {
    rule: 'P7',
    declaration: { AllowedPattern: '[a-z]+' },
    value: 'ab1',
    message: "Parameter 'P' must match pattern [a-z]+",
  },
  {
    rule: 'P8',
    declaration: { MaxLength: '2' },
    value: 'abc',
    message: "Parameter 'P' must contain at most 2 characters",
  },
  {
    rule: 'P8',
    declaration: { MinLength: 2 },
    value: 'a',
    message: "Parameter 'P' must contain at least 2 characters",
  },
  {
    rule: 'P9',
    type: 'Number',
    declaration: { MinValue: 2 },
    value: '1',
    message: "Parameter 'P' must be a number not less than 2",
  },
  {
    rule: 'P9',
    type: 'Number',
    declaration: { MaxValue: 2 },
    value: '3',
    message: "Parameter 'P' must be a number not greater than 2",
  },
  {
    rule: 'P10',
    declaration: { MinLength: 2, ConstraintDescription: 'two or more' },
    value: 'a',
    message: 'Parameter P failed to satisfy constraint: two or more',
  },
];

for (const { rule, type, declaration, value, message } of BROKEN) {
  test(`${rule} ${message}`, () => {
    const { body, inputs } = buildRequest(declaration, value, type);
    assert.equal(getCompileError(body, { inputs }).message, message);
  });
}

const HINTS: readonly { declaration: JsonObject; hint: string }[] = [
  {
    declaration: { AllowedValues: ['a', 'b'] },
    hint: 'The value "x" is not allowed. Use one of a, b.',
  },
  { declaration: { MinLength: 2 }, hint: 'The value is "x".' },
  {
    declaration: { MinLength: 2, ConstraintDescription: 'longer' },
    hint: `Parameter 'P' must contain at least 2 characters. The value is "x".`,
  },
  {
    declaration: { AllowedValues: ['a', 'b'], NoEcho: true },
    hint: 'The value is hidden because the parameter is NoEcho. Provide a different value.',
  },
];
for (const { declaration, hint } of HINTS) {
  test(`P17 hint for an invalid value: ${hint}`, () => {
    const { body, inputs } = buildRequest(declaration, 'x');
    assert.equal(getCompileError(body, { inputs }).hint, hint);
  });
}

test('P2 a pattern has to match the whole value; numbers compare as numbers', () => {
  assert.equal(compileParameter({ AllowedPattern: 'a|b' }, 'b').value, 'b');
  assert.equal(compileParameter({ AllowedValues: [1, 2] }, '2.0', 'Number').value, '2.0');
});

test('P2 assumes that an unsupported pattern matches', () => {
  const { body, inputs } = buildRequest({ AllowedPattern: '(?<!a)++b' }, 'b');
  assert.equal(compiled(body, { inputs }).assumptions.length, 1);
});

test('P3 all missing values are named together', () => {
  const body = {
    Parameters: {
      A: { Type: 'String' },
      B: { Type: 'String', Default: 'x' },
      C: { Type: 'Number' },
    },
  };
  assert.equal(getCompileError(body).message, 'Parameters: [A, C] must have values');
});

test('P4 values for parameters that do not exist', () => {
  const inputs = { parameters: { Q: '1', Rr: '2' } };
  const { message, hint } = getCompileError({ Parameters: { R: { Type: 'String' } } }, { inputs });
  assert.equal(message, 'Parameters: [Q, Rr] do not exist in the template');
  assert.equal(hint, 'Did you mean "R"?');
});

test('P18 a default with an SSM reference names its version', () => {
  const { body } = buildRequest({ Default: '{{resolve:ssm:name}}' });
  const message = 'Template error: parameter P should not contain ssm versionless resolver';
  assert.equal(getCompileError(body).message, message);
  assert.equal(
    compileParameter({ Default: '{{resolve:ssm:name:2}}' }).value,
    '{{resolve:ssm:name:2}}',
  );
});

const DECLARATIONS = [
  {
    declaration: { Type: 1 },
    message: 'Template format error: Every Parameters object must contain a Type member.',
  },
  {
    declaration: { Type: 'Text' },
    message: 'Template format error: Unrecognized parameter type: Text',
  },
  {
    declaration: { Default: ['a'] },
    message: 'Template format error: Every Default member must be a string.',
  },
  {
    declaration: { AllowedValues: 'a' },
    message: 'Template format error: Every AllowedValues member must be a list of strings.',
  },
  {
    declaration: { MinLength: 'a' },
    message: 'Template format error: Every MinLength member must be a number.',
  },
  { declaration: { Value: 'a' }, message: "Invalid template parameter property 'Value'" },
];

for (const { declaration, message } of DECLARATIONS) {
  test(`P1 ${message}`, () =>
    assert.equal(getCompileError(buildRequest(declaration).body).message, message));
}

const STORE: Readonly<Record<string, { type: string; value: string }>> = {
  '/ami': { type: 'String', value: 'ami-1' },
  '/ami:3': { type: 'String', value: 'ami-3' },
  '/list': { type: 'StringList', value: 'a,b, c ,d' },
  '/secret': { type: 'SecureString', value: 'x' },
};
const lookups = { ssmParameter: (name: string) => STORE[name] };
const ssm = (inner: string) => `AWS::SSM::Parameter::Value<${inner}>`;

test('P13, P14, P15 SSM parameters give their value and show their name', () => {
  const valueIn = (inner: string, name: string) => {
    const { body, inputs } = buildRequest({}, name, ssm(inner));
    return getParameter(compiled(body, { inputs, lookups }), 'P');
  };
  assert.deepEqual(valueIn('String', '/ami'), {
    type: ssm('String'),
    shown: '/ami',
    value: 'ami-1',
    noEcho: false,
  });
  assert.equal(valueIn('AWS::EC2::Image::Id', '/ami:3').value, 'ami-3');
  assert.deepEqual(valueIn('List<String>', '/list').value, ['a', 'b', 'c', 'd']);
});

test('P12 constraints apply to the name of an SSM parameter', () => {
  const { body, inputs } = buildRequest({ AllowedPattern: '/a.*' }, '/ami', ssm('String'));
  assert.equal(getParameter(compiled(body, { inputs, lookups }), 'P').value, 'ami-1');
});

const SSM_REJECTED = [
  {
    inner: 'String',
    name: '/none',
    message: 'Unable to fetch parameters [/none] from parameter store for this account.',
  },
  {
    inner: 'String',
    name: '/list',
    message: 'Types for SSM parameters [/list] defined in CFN template and SSM are incompatible',
  },
  {
    inner: 'List<String>',
    name: '/ami',
    message: 'Types for SSM parameters [/ami] defined in CFN template and SSM are incompatible',
  },
  {
    inner: 'String',
    name: '/secret',
    message:
      'Parameters [/secret] referenced by template have types not supported by CloudFormation.',
  },
];

for (const { inner, name, message } of SSM_REJECTED) {
  test(`P13 ${message}`, () => {
    const { body, inputs } = buildRequest({ Default: '/ami' }, name, ssm(inner));
    assert.equal(getCompileError(body, { inputs, lookups }).message, message);
  });
}

for (const [declaration, name] of [[{}, '/none'], [{ Default: '' }]] as const) {
  test(`P13 rejects the missing SSM parameter "${name ?? ''}" without a default`, () => {
    const { body, inputs } = buildRequest(declaration, name, ssm('String'));
    const message = 'Parameter P should either have input value or default value';
    assert.equal(getCompileError(body, { inputs, lookups }).message, message);
  });
}
