import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  DEFINITIONS,
  getResourceDefinition,
} from '../../../../src/cloudformation/resources/registry.ts';
import { openRegistry } from '../../../../src/cloudformation/schemas/index.ts';
import { ROOT } from '../../../support/root.ts';

const TYPES = DEFINITIONS.map(({ type }) => type);

test('no resource type is defined twice', () => {
  assert.deepEqual(
    TYPES.filter((type, index) => TYPES.indexOf(type) !== index),
    [],
  );
});

test('every defined type has a registry schema', () => {
  const registry = openRegistry(ROOT);
  const types = TYPES.filter((type) => !type.endsWith('::*'));
  assert.ok(types.length > 100);
  assert.deepEqual(
    types.filter((type) => registry.facts(type) === undefined),
    [],
  );
});

test('a type inherits the defaults of its service and can override them', () => {
  const inherited = getResourceDefinition('AWS::ApiGateway::Model');
  assert.equal(inherited.type, 'AWS::ApiGateway::Model');
  assert.ok(inherited.generateId);
  assert.notEqual(
    getResourceDefinition('AWS::ApiGateway::RestApi').generateId,
    inherited.generateId,
  );
  assert.equal(getResourceDefinition('AWS::RDS::DBInstance').lowercaseName, true);
});

test('a type without a definition has no rules', () => {
  assert.deepEqual(getResourceDefinition('Acme::Shop::Thing'), { type: 'Acme::Shop::Thing' });
});
