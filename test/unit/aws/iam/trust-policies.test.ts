import assert from 'node:assert/strict';
import { test } from 'node:test';
import { authorizeAssumeRole, findProfileRole } from '../../../../src/aws/iam/index.ts';
import type { JsonObject, JsonValue } from '../../../../src/base/common/index.ts';
import { createIamSnapshot, createPolicyDocument, ROLE } from '../../../support/iam-account.ts';

const TASKS = 'ecs-tasks.amazonaws.com';

interface Row {
  readonly rule: string;
  readonly principal: JsonValue;
  readonly more?: JsonObject;
  readonly service?: string;
  readonly expected: 'yes' | 'no' | 'assumed';
}

const condition = (operator: string, key: string, value: string) => ({
  Condition: { [operator]: { [key]: value } },
});

const rows: readonly Row[] = [
  { rule: 'the matching service principal', principal: { Service: TASKS }, expected: 'yes' },
  {
    rule: 'one of several service principals',
    principal: { Service: ['ec2.amazonaws.com', TASKS] },
    expected: 'yes',
  },
  { rule: 'another service', principal: { Service: 'ecs.amazonaws.com' }, expected: 'no' },
  {
    rule: 'the EC2 service principal',
    principal: { Service: 'ec2.amazonaws.com' },
    service: 'ec2.amazonaws.com',
    expected: 'yes',
  },
  {
    rule: 'a regional service principal',
    principal: { Service: 'ecs-tasks.eu-west-1.amazonaws.com' },
    expected: 'yes',
  },
  {
    rule: 'the service in China',
    principal: { Service: 'ec2.amazonaws.com.cn' },
    service: 'ec2.amazonaws.com',
    expected: 'yes',
  },
  {
    rule: 'the service of a sovereign region',
    principal: { Service: 'ecs-tasks.eusc-de-east-1.amazonaws.eu' },
    expected: 'yes',
  },
  {
    rule: 'the Application Auto Scaling principal does not match ECS',
    principal: { Service: 'ecs.application-autoscaling.amazonaws.com' },
    service: 'ecs.amazonaws.com',
    expected: 'no',
  },
  { rule: 'a wildcard principal', principal: '*', expected: 'yes' },
  { rule: 'an account', principal: { AWS: '111122223333' }, expected: 'no' },
  {
    rule: 'a wildcard AWS principal, which may include services',
    principal: { AWS: '*' },
    expected: 'assumed',
  },
  {
    rule: 'another action',
    principal: { Service: TASKS },
    more: { Action: 'sts:TagSession' },
    expected: 'no',
  },
  { rule: 'a deny', principal: { Service: TASKS }, more: { Effect: 'Deny' }, expected: 'no' },
  {
    rule: 'aws:SourceAccount is its own account',
    principal: { Service: TASKS },
    more: condition('StringEquals', 'aws:SourceAccount', '111122223333'),
    expected: 'yes',
  },
  {
    rule: 'aws:SourceAccount is another account',
    principal: { Service: TASKS },
    more: condition('StringEquals', 'aws:SourceAccount', '444455556666'),
    expected: 'no',
  },
  {
    rule: 'aws:SourceArn is in its region',
    principal: { Service: TASKS },
    more: condition('ArnLike', 'aws:SourceArn', 'arn:aws:ecs:eu-west-1:111122223333:*'),
    expected: 'yes',
  },
  {
    rule: 'aws:SourceArn is in another region',
    principal: { Service: TASKS },
    more: condition('ArnLike', 'aws:SourceArn', 'arn:aws:ecs:us-east-1:111122223333:*'),
    expected: 'no',
  },
  {
    rule: 'aws:SourceArn names a specific cluster',
    principal: { Service: TASKS },
    more: condition('ArnLike', 'aws:SourceArn', 'arn:aws:ecs:eu-west-1:111122223333:task/shop/*'),
    expected: 'assumed',
  },
];

for (const { rule, principal, more, service = TASKS, expected } of rows) {
  test(`trust: ${rule}: ${expected}`, () => {
    const own = { Effect: 'Allow', Action: 'sts:AssumeRole', Principal: principal, ...more };
    const model = { Arn: ROLE, AssumeRolePolicyDocument: createPolicyDocument(own) };
    const decision = authorizeAssumeRole(
      createIamSnapshot({ 'AWS::IAM::Role': { exec: model } }),
      ROLE,
      service,
    );
    const isAssumed = decision.allowed && decision.assumed !== undefined;
    assert.equal(isAssumed ? 'assumed' : decision.allowed ? 'yes' : 'no', expected);
  });
}

const TRUST = createPolicyDocument({
  Effect: 'Allow',
  Action: 'sts:AssumeRole',
  Principal: { Service: 'ecs.amazonaws.com' },
});

test('a denial names the service that the role trusts', () => {
  const facts = createIamSnapshot({
    'AWS::IAM::Role': { exec: { Arn: ROLE, AssumeRolePolicyDocument: TRUST } },
  });
  const decision = authorizeAssumeRole(facts, ROLE, TASKS);
  assert(!decision.allowed);
  const { text, message, policy } = decision.denial;
  assert.equal(text, `role exec does not trust ${TASKS} (it trusts ecs.amazonaws.com)`);
  assert.equal(
    message,
    `User: ${TASKS} is not authorized to perform: sts:AssumeRole on resource: ${ROLE} because no role trust policy allows the sts:AssumeRole action`,
  );
  assert.deepEqual(policy, {
    type: 'AWS::IAM::Role',
    id: 'exec',
    path: ['AssumeRolePolicyDocument'],
  });
});

test('an ARN without the role’s path does not match it', () => {
  const Arn = ROLE.replace('role/', 'role/shop/');
  const facts = createIamSnapshot({
    'AWS::IAM::Role': { exec: { Arn, AssumeRolePolicyDocument: TRUST } },
  });
  assert.equal(authorizeAssumeRole(facts, Arn, 'ecs.amazonaws.com').allowed, true);
  assert.equal(authorizeAssumeRole(facts, 'exec', 'ecs.amazonaws.com').allowed, true);
  const decision = authorizeAssumeRole(facts, ROLE, 'ecs.amazonaws.com');
  assert(!decision.allowed);
  assert.equal(
    decision.denial.text,
    `role ${ROLE} does not exist; the ARN of exec, including its path, is ${Arn}`,
  );
});

test('an instance acts as the role of its profile, by name or ARN', () => {
  const facts = createIamSnapshot({ 'AWS::IAM::InstanceProfile': { node: { Roles: ['exec'] } } });
  assert.equal(findProfileRole(facts, 'node'), 'exec');
  assert.equal(findProfileRole(facts, 'arn:aws:iam::111122223333:instance-profile/node'), 'exec');
  assert.equal(findProfileRole(facts, 'other'), undefined);
});
