import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isObject } from '../../../../src/base/common/index.ts';
import type { HandlerOperation } from '../../../../src/cloudformation/schemas/index.ts';
import { listAttributeNames, openRegistry } from '../../../../src/cloudformation/schemas/index.ts';
import { ROOT } from '../../../support/root.ts';

const registry = openRegistry(ROOT);

function getMetadata(typeName: string) {
  const facts = registry.facts(typeName);
  assert(facts !== undefined, `${typeName} is known`);
  return facts;
}

test('I5: create-only properties of an ECS service', () => {
  const { createOnly, conditionalCreateOnly } = getMetadata('AWS::ECS::Service');
  const replacing = ['/Cluster', '/Role', '/SchedulingStrategy', '/ServiceName'];
  assert.deepEqual(new Set(createOnly), new Set(replacing));
  assert.deepEqual(conditionalCreateOnly, ['/LaunchType']);
});

test('I5: every property of a task definition but its tags replaces it', () => {
  const { schema, createOnly, readOnly } = getMetadata('AWS::ECS::TaskDefinition');
  const properties = isObject(schema['properties']) ? Object.keys(schema['properties']) : [];
  const settable = properties.filter((name) => !readOnly.includes(name) && name !== 'Tags');
  assert.deepEqual(
    settable.filter((name) => !createOnly.includes(`/${name}`)),
    [],
  );
});

const references = [
  { type: 'AWS::ECS::Service', id: 'ServiceArn|Cluster', ref: 'ServiceArn' },
  { type: 'AWS::EC2::EIP', id: 'PublicIp|AllocationId', ref: 'PublicIp' },
  { type: 'AWS::SQS::Queue', id: 'QueueUrl', ref: 'QueueUrl' },
  { type: 'AWS::ApplicationAutoScaling::ScalingPolicy', id: 'Arn|ScalableDimension', ref: 'Arn' },
  { type: 'AWS::IAM::Role', id: 'RoleName', ref: 'RoleName' },
];
for (const { type, id, ref } of references) {
  test(`I-table: ${type} has identifier ${id}, and Ref returns ${ref}`, () => {
    const facts = getMetadata(type);
    assert.deepEqual([facts.primaryIdentifier.join('|'), facts.ref.join('|')], [id, ref]);
  });
}

test('R13: only attributes that cannot be set are read-only', () => {
  const { readOnly, attributes } = getMetadata('AWS::EC2::Subnet');
  assert(readOnly.includes('SubnetId') && attributes.includes('SubnetId'));
  assert(!readOnly.includes('AvailabilityZone') && attributes.includes('AvailabilityZone'));
});

test('a nested create-only property has a pointer, with * for the items of a list', () => {
  const { createOnly } = getMetadata('AWS::EFS::AccessPoint');
  assert(createOnly.includes('/RootDirectory/CreationInfo/OwnerUid'));
  const { createOnly: ofTeam } = getMetadata('AWS::MPA::ApprovalTeam');
  assert(ofTeam.includes('/Policies/*/PolicyArn'));
});

test('R23: the types that only warn of unknown keys', () => {
  const lenient = ['AWS::ECS::TaskDefinition', 'AWS::Timestream::Table'];
  for (const type of lenient) assert.equal(getMetadata(type).lenient, true);
  assert.equal(getMetadata('AWS::ECS::Service').lenient, undefined);
});

test('T32: recognizes Custom::* but not types that need a transform', () => {
  assert.equal(getMetadata('Custom::Anything').typeName, 'Custom::Anything');
  assert.deepEqual(getMetadata('Custom::Anything').ref, ['PhysicalResourceId']);
  assert.equal(registry.facts('AWS::Serverless::Function'), undefined);
  assert.equal(registry.facts('AWS::ECS::Servcie'), undefined);
  assert.equal(registry.facts('toString'), undefined);
});

test('K11: types of CloudFormation itself are known', () => {
  const names = ['Stack', 'WaitCondition', 'WaitConditionHandle', 'CustomResource', 'Macro'];
  for (const name of names) getMetadata(`AWS::CloudFormation::${name}`);
  getMetadata('AWS::CDK::Metadata');
});

test('custom resources and nested stacks allow any attribute', () => {
  assert.equal(listAttributeNames(getMetadata('Custom::Thing')), undefined);
  assert.equal(listAttributeNames(getMetadata('AWS::CloudFormation::Stack')), undefined);
  const names = listAttributeNames(getMetadata('AWS::ECS::Cluster'));
  const allowed = ['Arn', 'ClusterName', 'Invalid'].map((name) => names?.includes(name));
  assert.deepEqual(allowed, [true, true, false], 'attributes and properties, nothing else');
});

test('R12: a type has properties and an identifier, and forbids unknown keys', () => {
  // The CDK's metadata has no schema in the registry, and accepts any key.
  const names = registry.typeNames().filter((name) => name !== 'AWS::CDK::Metadata');
  const some = names.filter((_, index) => index % 20 === 0);
  for (const { typeName, schema, primaryIdentifier } of some.map(getMetadata)) {
    assert(isObject(schema['properties']), typeName);
    assert.equal(schema['additionalProperties'], false, typeName);
    assert(primaryIdentifier.length > 0, typeName);
  }
});

test('type names are sorted and resolve to their metadata', () => {
  const names = registry.typeNames();
  assert(names.length > 1_800);
  assert(names.every((name, index) => index === 0 || (names[index - 1] ?? '') < name));
  for (const name of names.filter((_, index) => index % 50 === 0)) {
    assert.equal(getMetadata(name).typeName, name);
  }
});

test('caches type metadata', () => {
  assert.equal(registry.facts('AWS::SNS::Topic'), registry.facts('AWS::SNS::Topic'));
});

const durations: [string, HandlerOperation, number, number][] = [
  ['AWS::EC2::VPC', 'create', 13, 120],
  ['AWS::EC2::VPC', 'delete', 2, 120],
  ['AWS::ECS::Service', 'create', 0, 2160], // The scheduler determines the duration (CloudFormation rule E2).
  ['AWS::ECS::Service', 'delete', 0, 30],
  ['AWS::QuickSight::Theme', 'create', 2, 120], // Uses the default.
  ['Custom::Anything', 'create', 10, 120],
];
for (const [type, operation, seconds, minutes] of durations) {
  test(`R1: ${operation} of ${type} takes ${seconds} s and times out after ${minutes} min`, () => {
    assert.equal(registry.typicalSeconds(type, operation), seconds);
    assert.equal(registry.handlerTimeoutMinutes(type, operation), minutes);
  });
}
