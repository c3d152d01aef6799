import assert from 'node:assert/strict';
import { isObject, type JsonObject, type JsonValue } from '../../../../../src/base/common/index.ts';
import type { CompiledTemplate } from '../../../../../src/input/language/index.ts';
import { type CompileOverrides, compiled, getResource } from '../compiled.ts';

/** Compiles a body with AWS::LanguageExtensions. Resources is optional. */
export function extended(body: JsonObject, overrides: CompileOverrides = {}): CompiledTemplate {
  const result = compiled({ Transform: 'AWS::LanguageExtensions', ...body }, overrides);
  assert.equal(result.preflightFailure, undefined);
  return result;
}

/** Returns the preflight failure of a transform (CloudFormation rule F39). */
export function getPreflightFailure(
  template: string | JsonObject,
  overrides: CompileOverrides = {},
): { readonly message: string; readonly line: number | undefined } {
  const body = isObject(template)
    ? { Transform: 'AWS::LanguageExtensions', ...template }
    : template;
  const { model, preflightFailure, preflightError } = compiled(body, overrides);
  assert.deepEqual(model.resources, {});
  assert.equal(preflightError?.message, preflightFailure);
  assert.notEqual(preflightError?.hint, '');
  return { message: preflightFailure ?? '', line: preflightError?.span?.line };
}

/** Evaluates a property value that may reference the resources `A` and `B`. */
export function extendedValue(value: JsonValue, body: JsonObject = {}): JsonValue {
  const result = extended({ ...body, Resources: buildResources(value) });
  return getResource(result, 'X').properties['V'] ?? null;
}

export function getValueFailure(value: JsonValue, body: JsonObject = {}): string {
  return getPreflightFailure({ ...body, Resources: buildResources(value) }).message;
}

function buildResources(value: JsonValue): JsonObject {
  return {
    A: { Type: 'AWS::SNS::Topic' },
    B: { Type: 'AWS::SNS::Topic' },
    X: { Type: 'AWS::SNS::Topic', Properties: { V: value } },
  };
}
