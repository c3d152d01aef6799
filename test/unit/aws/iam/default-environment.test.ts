import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AccessDecision,
  authorizeAssumeRole,
  authorizeCall,
} from '../../../../src/aws/iam/index.ts';
import {
  DEFAULT_ACCOUNT,
  DEFAULT_REGION,
  type Environment,
  type JsonObject,
} from '../../../../src/base/common/index.ts';
import {
  createIamSnapshot,
  createPolicyDocument,
  statement,
} from '../../../support/iam-account.ts';

// Policies often hardcode an account and region, which the default environment may stand for.

const DEFAULT_ENV: Environment = { accountId: DEFAULT_ACCOUNT, region: DEFAULT_REGION };
const EXPLICIT_ENV: Environment = { accountId: '111122223333', region: 'eu-west-1' };
const EXPLICIT_ACCOUNT_ENV: Environment = { ...EXPLICIT_ENV, region: DEFAULT_REGION };
const TASKS = 'ecs-tasks.amazonaws.com';

const outcome = (decision: AccessDecision) =>
  decision.allowed ? (decision.assumed === undefined ? 'yes' : 'assumed') : 'no';

const createRole = ({ accountId }: Environment, properties: JsonObject) => ({
  exec: { Arn: `arn:aws:iam::${accountId}:role/exec`, ...properties },
});

const repositories: readonly (readonly [resource: string, env: Environment, expected: string])[] = [
  ['arn:aws:ecr:eu-west-1:444455556666:repository/shop', DEFAULT_ENV, 'assumed'],
  ['arn:aws:ecr:eu-west-1:444455556666:repository/other', DEFAULT_ENV, 'no'],
  ['arn:aws:ecr:*:444455556666:repository/*', DEFAULT_ENV, 'assumed'],
  [`arn:aws:ecr:us-east-1:${DEFAULT_ACCOUNT}:repository/*`, DEFAULT_ENV, 'yes'],
  ['arn:aws:ecr:eu-west-1:444455556666:repository/shop', EXPLICIT_ENV, 'no'],
  ['arn:aws:ecr:eu-west-1:111122223333:repository/shop', EXPLICIT_ACCOUNT_ENV, 'no'],
];

for (const [resource, env, expected] of repositories) {
  test(`permissions in ${env.region} of ${env.accountId}, on ${resource}: ${expected}`, () => {
    const PolicyDocument = createPolicyDocument(statement(`Allow ecr:* on ${resource}`));
    const role = createRole(env, { Policies: [{ PolicyName: 'p', PolicyDocument }] });
    const { region, accountId } = env;
    const call = {
      action: 'ecr:BatchGetImage',
      resource: `arn:aws:ecr:${region}:${accountId}:repository/shop`,
    };
    assert.equal(
      outcome(authorizeCall(createIamSnapshot({ 'AWS::IAM::Role': role }, env), 'exec', call)),
      expected,
    );
  });
}

const conditions: readonly (readonly [
  condition: JsonObject,
  env: Environment,
  expected: string,
])[] = [
  [{ StringEquals: { 'aws:SourceAccount': '444455556666' } }, DEFAULT_ENV, 'assumed'],
  [
    { ArnLike: { 'aws:SourceArn': 'arn:aws:ecs:eu-west-1:444455556666:*' } },
    DEFAULT_ENV,
    'assumed',
  ],
  [{ ArnLike: { 'aws:SourceArn': 'arn:aws:s3:::shop' } }, DEFAULT_ENV, 'no'],
  [{ StringEquals: { 'aws:SourceAccount': '444455556666' } }, EXPLICIT_ENV, 'no'],
];

for (const [condition, env, expected] of conditions) {
  test(`trust in ${env.accountId}, where ${JSON.stringify(condition)}: ${expected}`, () => {
    const trust = {
      Effect: 'Allow',
      Action: 'sts:AssumeRole',
      Principal: { Service: TASKS },
      Condition: condition,
    };
    const role = createRole(env, { AssumeRolePolicyDocument: createPolicyDocument(trust) });
    const iam = createIamSnapshot({ 'AWS::IAM::Role': role }, env);
    assert.equal(outcome(authorizeAssumeRole(iam, 'exec', TASKS)), expected);
  });
}

for (const [env, expected] of [
  [DEFAULT_ENV, 'assumed'],
  [EXPLICIT_ENV, 'no'],
] as const) {
  test(`a key in ${env.accountId} whose policy names the account 444455556666: ${expected}`, () => {
    const own = {
      PolicyName: 'p',
      PolicyDocument: createPolicyDocument(statement('Allow kms:* on *')),
    };
    const Principal = { AWS: 'arn:aws:iam::444455556666:root' };
    const KeyPolicy = createPolicyDocument({
      Effect: 'Allow',
      Action: 'kms:*',
      Resource: '*',
      Principal,
    });
    const key = `arn:aws:kms:${env.region}:${env.accountId}:key/k`;
    const resources = {
      'AWS::IAM::Role': createRole(env, { Policies: [own] }),
      'AWS::KMS::Key': { k: { Arn: key, KeyPolicy } },
    };
    const call = { action: 'kms:Decrypt', resource: key };
    assert.equal(outcome(authorizeCall(createIamSnapshot(resources, env), 'exec', call)), expected);
  });
}
