// @slow
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import type { SchemaValidator } from '@aws/cloudformation-validate';
import { findDifferences, readReasons } from '../../../../scripts/compare-differences.ts';
import {
  collectOwnFindings,
  convertAwsDiagnostics,
  type Resources,
  toValidatorInput,
} from '../../../../scripts/compare-findings.ts';
import { compareTemplate } from '../../../../scripts/compare-template.ts';
import { assertDefined, isObject, type JsonObject } from '../../../../src/base/common/index.ts';
import { openRegistry, PACK_FILES } from '../../../../src/cloudformation/schemas/index.ts';
import { ROOT } from '../../../support/root.ts';

/** The reference implementation. It is large, so only this file loads it. */
let validator: SchemaValidator;

const registry = openRegistry(ROOT);
const findReason = readReasons(ROOT);

const TEMPLATES = readdirSync(join(ROOT, 'templates')).filter(
  (name) => /\.ya?ml$/.test(name) && !name.includes('.scenario.'),
);

/** One error of each kind, and some valid values. */
const RESOURCES: Resources = {
  Service: {
    type: 'AWS::ECS::Service',
    properties: {
      DesiredCount: 'two',
      LaunchType: 'FARGAT',
      LaunchTyp: 'EC2',
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: 'true' } },
      Tags: [{ Key: 'without-value' }],
    },
  },
  Tasks: {
    type: 'AWS::ECS::TaskDefinition',
    properties: { ContainerDefinitions: [{ Name: 'app', Entrypoint: ['sh'] }] },
  },
  Database: { type: 'AWS::RDS::DBInstance', properties: { AllocatedStorage: 'ten', Port: 5432 } },
  Queue: { type: 'AWS::SQS::Queue', properties: { VisibilityTimeout: '50000', QueueName: 7 } },
  Group: {
    type: 'AWS::EC2::SecurityGroup',
    properties: {
      GroupDescription: 'x'.repeat(300),
      VpcId: 'vpc-0aa1',
      SecurityGroupEgress: [{ IpProtocol: 'tcp', CidrIp: '10.0.0.0/8', CidrIpv6: '::/0' }],
    },
  },
  Machine: {
    type: 'AWS::EC2::Instance',
    properties: { SubnetId: { Ref: 'Subnet' }, NetworkInterfaces: [{ DeviceIndex: '0' }] },
  },
  Subnet: { type: 'AWS::EC2::Subnet', properties: { VpcId: 'vpc-0aa1' } },
  User: { type: 'AWS::IAM::User', properties: { Groups: Array.from({ length: 11 }, () => 'a') } },
  Role: {
    type: 'AWS::IAM::Role',
    properties: {
      AssumeRolePolicyDocument: '{}',
      ManagedPolicyArns: ['arn:aws:iam::aws:policy/A', 'arn:aws:iam::aws:policy/A'],
    },
  },
  Policy: { type: 'AWS::IAM::Policy', properties: { PolicyName: 'a', PolicyDocument: {} } },
  Pipeline: {
    type: 'AWS::CodePipeline::Pipeline',
    properties: { RoleArn: 'arn:aws:iam::123456789012:role/a/b', Stages: [] },
  },
};

/** Common types, whose validators are precompiled. */
const MAIN_TYPES = readdirSync(join(ROOT, 'dist/schema-pack', PACK_FILES.validators)).map((file) =>
  file.replace(/\.cjs$/, '').replaceAll('-', '::'),
);

describe('comparison with the AWS validator', () => {
  before(async () => {
    const { default: loaded } = await import('@aws/cloudformation-validate');
    validator = new loaded.SchemaValidator();
  });

  for (const name of TEMPLATES) {
    test(`agrees with the AWS validator on ${name}`, () => {
      const comparison = compareTemplate(join(ROOT, 'templates', name), registry, validator);
      const open = comparison?.differences.filter((found) => findReason(found) === undefined);
      assert.deepEqual(open, []);
    });
  }

  test('F29, R21: finds the same errors as the AWS validator', () => {
    const own = collectOwnFindings(registry, RESOURCES);
    const theirs = convertAwsDiagnostics(
      validator.validate(toValidatorInput(RESOURCES)),
      RESOURCES,
    );
    const open = findDifferences(own, theirs).filter((found) => findReason(found) === undefined);
    assert.deepEqual(open, []);
    assert.deepEqual(
      new Set(own.map(({ kind }) => kind)),
      new Set([
        ...['unknown-key', 'missing-key', 'members', 'type', 'enum', 'pattern', 'length', 'range'],
        ...['item-count', 'duplicates'],
      ]),
    );
  });

  test('R13: agrees with the AWS validator on create-only properties', () => {
    const resources: Resources = Object.fromEntries(
      MAIN_TYPES.map((type, index) => [
        `R${index}`,
        { type, properties: populateProperties(type) },
      ]),
    );
    const theirs = new Map<string, string[]>();
    for (const { ruleId, message, entity, propertyPath } of validator.validate(
      toValidatorInput(resources),
    )) {
      const type = resources[entity?.logicalId ?? '']?.type;
      if (ruleId !== 'I9001' || type === undefined) continue;
      const when = message.includes('conditionally') ? 'perhaps' : 'always';
      const [, ...steps] = (propertyPath ?? '').split('.');
      theirs.set(type, [...(theirs.get(type) ?? []), `${when} /${steps.join('/')}`]);
    }
    for (const type of MAIN_TYPES) {
      const { createOnly, conditionalCreateOnly } = assertDefined(
        registry.facts(type),
        'a known type',
      );
      const ours = [
        // The validator's schema does not have this property yet.
        ...createOnly
          .filter((pointer) => pointer !== '/TrustedExecutionConfiguration')
          .map((pointer) => `always ${pointer}`),
        ...conditionalCreateOnly.map((pointer) => `perhaps ${pointer}`),
      ];
      assert.deepEqual(new Set(theirs.get(type)), new Set(ours), type);
    }
  });
});

/** Sets every property, because rule I9001 reports only those that are present. */
function populateProperties(type: string): JsonObject {
  const { schema, readOnly, createOnly, conditionalCreateOnly } = assertDefined(
    registry.facts(type),
    'a known type',
  );
  const names = isObject(schema['properties']) ? Object.keys(schema['properties']) : [];
  const properties: JsonObject = {};
  for (const pointer of [...createOnly, ...conditionalCreateOnly]) {
    set(properties, pointer.split('/').slice(1));
  }
  for (const name of names) if (!readOnly.includes(name)) properties[name] ??= 'x';
  return properties;
}

function set(owner: JsonObject, [step = '', ...rest]: readonly string[]): void {
  if (rest.length === 0) {
    owner[step] ??= 'x';
    return;
  }
  const child = owner[step];
  const inner: JsonObject = isObject(child) ? child : {};
  owner[step] = inner;
  set(inner, rest);
}
