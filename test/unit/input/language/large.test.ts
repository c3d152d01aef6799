// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../src/base/common/index.ts';
import { assertCpuTimeBelow } from '../../../support/time-limits.ts';
import { compiled, getCompileError, listErrors } from './compiled.ts';

const COUNT = 20_000;

function many<Item>(item: (index: number) => Item, count = COUNT): Item[] {
  return Array.from({ length: count }, (_, index) => item(index));
}

function topic(value: JsonValue): JsonObject {
  return { Topic: { Type: 'AWS::SNS::Topic', Properties: { Value: value } } };
}

const chain = Object.fromEntries(
  many((index) => [`C${index}`, { 'Fn::Not': [{ Condition: `C${index + 1}` }] }]),
);
const last = { 'Fn::Equals': ['a', 'a'] };

/** These would take minutes or overflow the stack if compilation did not scale linearly. */
const LARGE: Readonly<Record<string, JsonObject>> = {
  'F12: a string with many open braces': {
    Resources: topic({ 'Fn::Sub': `\${AWS::Region}${'${'.repeat(10 * COUNT)}` }),
  },
  'F23: a chain of conditions': { Conditions: { ...chain, [`C${COUNT}`]: last } },
  'P2: a pattern with catastrophic backtracking': {
    Parameters: { P: { Type: 'String', AllowedPattern: '(a+)+b?', Default: 'a'.repeat(60) } },
  },
  'F36: many uses of a parameter before the transform': {
    Transform: 'AWS::LanguageExtensions',
    Parameters: { P: { Type: 'String', Default: 'x' } },
    Resources: topic(many(() => ({ Ref: 'P' }))),
  },
};

/** Generous enough for a slow machine. */
const LIMIT_MS = 20_000;

const assertFast = (work: () => void) => assertCpuTimeBelow(LIMIT_MS, work);

for (const [name, body] of Object.entries(LARGE)) {
  test(name, () => assertFast(() => assert.equal(compiled(body).preflightFailure, undefined)));
}

test('T24: many nulls', () => {
  const body = { Resources: topic(many(() => null)) };
  assertFast(() => assert.equal(listErrors(body).length, COUNT));
});

test('P2: a value that fails a backtracking pattern', () => {
  const declaration = { Type: 'String', AllowedPattern: '(a+)+b', Default: 'a'.repeat(60) };
  assertFast(() => {
    const { message } = getCompileError({ Parameters: { P: declaration } });
    assert.equal(message, "Parameter 'P' must match pattern (a+)+b");
  });
});

test('F24: a cycle at the end of a chain of conditions', () => {
  const Conditions = { ...chain, [`C${COUNT}`]: { Condition: `C${COUNT - 1}` } };
  assert.match(getCompileError({ Conditions }).message, /between conditions: \[C19999, C20000\]$/);
});
