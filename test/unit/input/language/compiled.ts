import assert from 'node:assert/strict';
import {
  assertDefined,
  type JsonObject,
  type JsonValue,
  UserError,
} from '../../../../src/base/common/index.ts';
import {
  type CompiledTemplate,
  type CompileInputs,
  compile,
  type ParameterModel,
  type ResourceModel,
  type TemplateLookups,
} from '../../../../src/input/language/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

export const INPUTS: CompileInputs = {
  accountId: '123456789012',
  region: 'us-east-1',
  stackName: 'demo',
  stackId: 'arn:aws:cloudformation:us-east-1:123456789012:stack/demo/0a1b2c3d',
  parameters: {},
  invent: false,
};

export const LOOKUPS: TemplateLookups = {
  ssmParameter: () => undefined,
  exportValue: (name) => (name === 'net-vpc' ? 'vpc-1' : undefined),
  stackOutput: ({ accountId, region, stackName, outputName }) => {
    if (stackName !== 'net') return 'no-stack';
    return outputName === 'VpcId' ? { value: `vpc of ${accountId}/${region}` } : 'no-output';
  },
  availabilityZones: (region) => ['a', 'b', 'c'].map((letter) => `${region}${letter}`),
  listAttributes: (type) => (type === 'AWS::SSM::Parameter' ? ['Type', 'Value'] : undefined),
  includedFile: () => 'unknown',
  isKnownType: (type) => type.startsWith('AWS::') && !type.endsWith('::Unknown'),
  suggestType: () => undefined,
  findPropertySchemas: () => [],
};

export interface CompileOverrides {
  readonly inputs?: Partial<CompileInputs>;
  readonly lookups?: Partial<TemplateLookups>;
}

/** Compiles YAML text or a template body. Resources is optional in a body. */
export function compiled(
  template: string | JsonObject,
  overrides: CompileOverrides = {},
): CompiledTemplate {
  const text = typeof template === 'string' ? template : JSON.stringify(withResources(template));
  return compile(
    parseTemplate(text, 't.yml'),
    { ...INPUTS, ...overrides.inputs },
    { ...LOOKUPS, ...overrides.lookups },
  );
}

function withResources(body: JsonObject): JsonObject {
  return { ...body, Resources: body['Resources'] ?? { Topic: { Type: 'AWS::SNS::Topic' } } };
}

export function getResource({ model }: CompiledTemplate, logicalId: string): ResourceModel {
  return assertDefined(model.resources[logicalId], 'the resource is kept');
}

export function getParameter({ model }: CompiledTemplate, name: string): ParameterModel {
  return assertDefined(model.parameters[name], 'the parameter is declared');
}

/** Evaluates a property value that may reference the resources `A` and `B`. */
export function evaluateProperty(
  value: JsonValue,
  overrides: CompileOverrides & { body?: JsonObject } = {},
): JsonValue {
  const resources = {
    A: { Type: 'AWS::SNS::Topic' },
    B: { Type: 'AWS::SNS::Topic' },
    X: { Type: 'AWS::SNS::Topic', Properties: { V: value } },
  };
  const result = compiled({ ...overrides.body, Resources: resources }, overrides);
  return getResource(result, 'X').properties['V'] ?? null;
}

/** Asserts that compilation fails with a hint, and returns the error. */
export function getCompileError(
  template: string | JsonObject,
  overrides: CompileOverrides = {},
): {
  readonly message: string;
  readonly hint: string;
  readonly line?: number;
  readonly code: string;
} {
  try {
    compiled(template, overrides);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    assert.notEqual(error.hint, '');
    const { message, hint, code } = error;
    return { message, hint, code, ...(error.span === undefined ? {} : { line: error.span.line }) };
  }
  throw new Error('the template was accepted');
}

/** Returns every validation error as `line message`. */
export function listErrors(
  template: string | JsonObject,
  overrides: CompileOverrides = {},
): readonly string[] {
  try {
    compiled(template, overrides);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return [error, ...error.others].map(({ span, message }) => `${span?.line} ${message}`);
  }
  return [];
}

/** Returns the error message for an invalid property value. */
export function getValueError(value: JsonValue, body: JsonObject = {}): string {
  const resources = {
    A: { Type: 'AWS::SNS::Topic' },
    X: { Type: 'AWS::SNS::Topic', Properties: { V: value } },
  };
  return getCompileError({ ...body, Resources: resources }).message;
}
