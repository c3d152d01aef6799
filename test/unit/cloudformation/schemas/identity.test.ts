import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TypeFacts } from '../../../../src/cloudformation/schemas/index.ts';
import {
  getPhysicalId,
  getPrimaryIdentifier,
  getResourceAttribute,
} from '../../../../src/cloudformation/schemas/index.ts';

function facts(given: Partial<TypeFacts>): TypeFacts {
  return {
    typeName: 'AWS::Test::Thing',
    schema: { type: 'object' },
    primaryIdentifier: ['Id'],
    ref: ['Id'],
    attributes: [],
    readOnly: [],
    createOnly: [],
    conditionalCreateOnly: [],
    ...given,
  };
}

test('R13: the parts of an identifier are joined with |', () => {
  const service = facts({ primaryIdentifier: ['ServiceArn', 'Cluster'], ref: ['ServiceArn'] });
  const model = { ServiceArn: 'arn:service', Cluster: 'web' };
  assert.equal(getPrimaryIdentifier(service, model), 'arn:service|web');
  assert.equal(getPhysicalId(service, model), 'arn:service');
});

test('omits missing identifier parts and stringifies numbers', () => {
  const rule = facts({ ref: ['EventBusName', 'Name'] });
  assert.equal(getPhysicalId(rule, { Name: 'nightly' }), 'nightly');
  assert.equal(getPhysicalId(facts({ ref: ['Version'] }), { Version: 3 }), '3');
});

test('throws for a model without an identifier', () => {
  assert.throws(() => getPhysicalId(facts({}), {}), /Assertion failed/);
});

test('Fn::GetAtt reads nested and writable properties', () => {
  const db = facts({ attributes: ['Endpoint.Address'] });
  const model = { Endpoint: { Address: 'db.local' }, Engine: 'postgres' };
  assert.equal(getResourceAttribute(db, model, 'Endpoint.Address'), 'db.local');
  assert.equal(getResourceAttribute(db, model, 'Engine'), 'postgres');
  assert.equal(getResourceAttribute(db, model, 'Endpoint.Port'), undefined);
  assert.equal(getResourceAttribute(db, model, 'constructor'), undefined);
});

test('C16: outputs of a nested stack', () => {
  const stack = facts({ attributes: ['Outputs.*'] });
  assert.equal(
    getResourceAttribute(stack, { Outputs: { Url: 'http://a' } }, 'Outputs.Url'),
    'http://a',
  );
  assert.equal(getResourceAttribute(stack, { Outputs: {} }, 'Outputs.Url'), undefined);
  const notRun = { StackId: 'arn:aws:cloudformation:us-east-1:1:stack/demo-Inner-x/uuid' };
  assert.equal(getResourceAttribute(stack, notRun, 'Outputs.Url'), 'demo-Inner-x-Url', 'made up');
  assert.match(String(getResourceAttribute(stack, notRun, 'Outputs.Port')), /^\d+$/);
});

test('C23: custom resource attributes come from Data, including dotted keys', () => {
  const custom = facts({ typeName: 'Custom::Thing', attributes: ['*'] });
  const model = { Name: 'property', Data: { Name: 'answer', 'a.b': 1, c: { d: 2 } } };
  assert.equal(getResourceAttribute(custom, model, 'Name'), 'answer');
  assert.equal(getResourceAttribute(custom, model, 'a.b'), 1);
  assert.equal(getResourceAttribute(custom, model, 'c.d'), 2);
  assert.equal(getResourceAttribute(custom, model, 'Missing'), undefined);
});

test('generates custom resource attributes if the response is unknown', () => {
  const custom = facts({ typeName: 'Custom::Thing', attributes: ['*'] });
  const model = { LogicalResourceId: 'Thing' };
  assert.equal(getResourceAttribute(custom, model, 'Url'), 'Thing-Url');
  assert.equal(getResourceAttribute(custom, model, 'DesiredCount'), '1');
  const priority = Number(getResourceAttribute(custom, model, 'Priority'));
  assert(priority >= 1024 && priority < 50_000);
  assert.equal(getResourceAttribute(custom, model, 'Priority'), String(priority));
});
