import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AccessDecision,
  type ApiCall,
  authorizeCall,
  getIamSnapshot,
} from '../../../../src/aws/iam/index.ts';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  createIamSnapshot,
  createPolicyDocument,
  type Resources,
  ROLE,
  statement,
} from '../../../support/iam-account.ts';
import { createSession, deployText, ENV_KEY, TEST_ENV as HOME } from '../../../support/world.ts';

const REPOSITORY = 'arn:aws:ecr:eu-west-1:111122223333:repository/shop/web';
const STREAM = 'arn:aws:logs:eu-west-1:111122223333:log-group:/shop/web:log-stream:web/1';
const SECRET = 'arn:aws:secretsmanager:eu-west-1:111122223333:secret:shop/db-AbCdEf';
const PULL: ApiCall = { action: 'ecr:BatchGetImage', resource: REPOSITORY };
const TOKEN: ApiCall = { action: 'ecr:GetAuthorizationToken', resource: '*' };
const LOG: ApiCall = { action: 'logs:CreateLogStream', resource: STREAM };
const READ: ApiCall = { action: 'secretsmanager:GetSecretValue', resource: SECRET };

const DECRYPT: ApiCall = {
  action: 'kms:Decrypt',
  resource: 'arn:aws:kms:eu-west-1:111122223333:key/k',
  context: { 'kms:ViaService': 'secretsmanager.eu-west-1.amazonaws.com' },
};

/** `yes`, `no`, or `assumed` if the result depends on an assumption. */
type Outcome = 'yes' | 'no' | 'assumed';

function outcome(decision: AccessDecision): Outcome {
  if (!decision.allowed) return 'no';
  return decision.assumed === undefined ? 'yes' : 'assumed';
}

interface Row {
  readonly rule: string;
  readonly policy: readonly JsonObject[];
  readonly call: ApiCall;
  readonly expected: Outcome;
}

const when = (condition: JsonObject) => ({ Condition: condition });
const TAGGED = { 'secretsmanager:ResourceTag/app': 'shop' };

const statements: readonly Row[] = [
  {
    rule: 'an allowed action',
    policy: [statement('Allow ecr:BatchGetImage on *')],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'an unmentioned action',
    policy: [statement('Allow logs:* on *')],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'a deny overrides an allow',
    policy: [statement('Allow * on *'), statement('Deny ecr:* on *')],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'a deny for another resource does not apply',
    policy: [
      statement('Allow * on *'),
      statement('Deny ecr:* on arn:aws:ecr:*:*:repository/other'),
    ],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'actions are case-insensitive',
    policy: [statement('Allow ECR:batchgetimage on *')],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'a wildcard in an action',
    policy: [statement('Allow ecr:Batch*Image on *')],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'a wildcard for one character',
    policy: [statement('Allow ecr:BatchGetImag? on *')],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'a wildcard in a resource',
    policy: [statement('Allow ecr:* on arn:aws:ecr:*:111122223333:repository/shop/*')],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'resources are case-sensitive',
    policy: [statement(`Allow ecr:* on ${REPOSITORY.replace('shop', 'Shop')}`)],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'an action without a resource requires Resource *',
    policy: [statement(`Allow ecr:* on ${REPOSITORY}`)],
    call: TOKEN,
    expected: 'no',
  },
  {
    rule: 'a partial ARN does not match an action without a resource',
    policy: [statement('Allow ecr:* on arn:aws:ecr:*')],
    call: TOKEN,
    expected: 'no',
  },
  {
    rule: 'the ARN of a log group does not cover its streams',
    policy: [statement('Allow logs:* on arn:aws:logs:eu-west-1:111122223333:log-group:/shop/web')],
    call: LOG,
    expected: 'no',
  },
  {
    rule: 'the ARN of a log group with :* covers its streams',
    policy: [
      statement('Allow logs:* on arn:aws:logs:eu-west-1:111122223333:log-group:/shop/web:*'),
    ],
    call: LOG,
    expected: 'yes',
  },
  {
    rule: 'NotAction allows the others',
    policy: [{ Effect: 'Allow', NotAction: 'iam:*', Resource: '*' }],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'NotAction excludes its actions',
    policy: [{ Effect: 'Allow', NotAction: ['ecr:*'], Resource: '*' }],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'NotResource excludes its resources',
    policy: [{ Effect: 'Allow', Action: '*', NotResource: REPOSITORY }],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'NotResource exempts resources from a deny',
    policy: [statement('Allow * on *'), { Effect: 'Deny', Action: '*', NotResource: REPOSITORY }],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'a policy variable is assumed to match',
    policy: [
      statement(
        `Allow ecr:* on arn:aws:ecr:eu-west-1:111122223333:repository/\${aws:PrincipalTag/app}/web`,
      ),
    ],
    call: PULL,
    expected: 'assumed',
  },
  {
    rule: 'a partial secret ARN in the request',
    policy: [
      statement('Allow secretsmanager:* on arn:aws:secretsmanager:*:*:secret:shop/db-??????'),
    ],
    call: { ...READ, resource: SECRET.slice(0, -7) },
    expected: 'yes',
  },
  {
    rule: 'a full secret ARN in the policy and a partial one in the request',
    policy: [statement(`Allow secretsmanager:* on ${SECRET}`)],
    call: { ...READ, resource: SECRET.slice(0, -7) },
    expected: 'assumed',
  },
  {
    rule: 'a partial secret ARN in both the policy and the request',
    policy: [statement(`Allow secretsmanager:* on ${SECRET.slice(0, -7)}`)],
    call: { ...READ, resource: SECRET.slice(0, -7) },
    expected: 'no',
  },

  {
    rule: 'a condition that holds',
    policy: [
      statement(
        'Allow ecr:* on *',
        when({ StringEquals: { 'aws:RequestedRegion': ['us-east-1', 'eu-west-1'] } }),
      ),
    ],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'a condition that does not hold',
    policy: [
      statement('Allow ecr:* on *', when({ StringEquals: { 'aws:RequestedRegion': 'us-east-1' } })),
    ],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'all conditions must match',
    policy: [
      statement(
        'Allow ecr:* on *',
        when({
          Bool: { 'aws:SecureTransport': 'true' },
          StringLike: { 'aws:RequestedRegion': 'us-*' },
        }),
      ),
    ],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'condition keys are case-insensitive',
    policy: [
      statement('Allow ecr:* on *', when({ StringLike: { 'AWS:requestedregion': 'eu-*' } })),
    ],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'StringEquals treats wildcards literally',
    policy: [
      statement('Allow ecr:* on *', when({ StringEquals: { 'aws:RequestedRegion': 'eu-*' } })),
    ],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'a negated operator',
    policy: [
      statement('Allow * on *'),
      statement(
        'Deny * on *',
        when({ StringNotEquals: { 'aws:RequestedRegion': ['us-east-1', 'us-west-2'] } }),
      ),
    ],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'a deny of plain HTTP',
    policy: [
      statement('Allow * on *'),
      statement('Deny * on *', when({ Bool: { 'aws:SecureTransport': false } })),
    ],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'a deny for all but one role',
    policy: [
      statement('Allow * on *'),
      statement(
        'Deny * on *',
        when({ ArnNotLike: { 'aws:PrincipalArn': 'arn:aws:iam::*:role/exec' } }),
      ),
    ],
    call: PULL,
    expected: 'yes',
  },
  {
    rule: 'Null tests for a key',
    policy: [statement('Allow ecr:* on *', when({ Null: { 'aws:PrincipalArn': 'true' } }))],
    call: PULL,
    expected: 'no',
  },
  {
    rule: 'a request-specific key',
    policy: [statement('Allow secretsmanager:* on *', when({ StringEqualsIfExists: TAGGED }))],
    call: { ...READ, context: TAGGED },
    expected: 'yes',
  },
  {
    rule: 'an unknown key, for an allow',
    policy: [statement('Allow secretsmanager:* on *', when({ StringEquals: TAGGED }))],
    call: READ,
    expected: 'assumed',
  },
  {
    rule: 'an unknown key, for a deny',
    policy: [statement('Allow * on *'), statement('Deny * on *', when({ StringEquals: TAGGED }))],
    call: READ,
    expected: 'assumed',
  },
  {
    rule: 'an unknown operator',
    policy: [statement('Allow ecr:* on *', when({ DateLessThan: { 'aws:RequestedRegion': 'x' } }))],
    call: PULL,
    expected: 'assumed',
  },
];

for (const { rule, policy, call, expected } of statements) {
  test(`permissions: ${rule}: ${expected}`, () => {
    const Policies = [{ PolicyName: 'own', PolicyDocument: createPolicyDocument(...policy) }];
    const facts = createIamSnapshot({ 'AWS::IAM::Role': { exec: { Arn: ROLE, Policies } } });
    assert.equal(outcome(authorizeCall(facts, ROLE, call)), expected);
  });
}

const PULLS = createPolicyDocument(statement('Allow ecr:* on *'));
const MINE = 'arn:aws:iam::111122223333:policy/mine';
const AWS_MANAGED = 'arn:aws:iam::aws:policy/';

interface PolicySourceRow {
  readonly rule: string;
  readonly role?: JsonObject;
  readonly others?: Resources;
  readonly call?: ApiCall;
  readonly expected: Outcome;
}

const policySources: readonly PolicySourceRow[] = [
  {
    rule: 'a document as a string',
    role: { Policies: [{ PolicyName: 'own', PolicyDocument: JSON.stringify(PULLS) }] },
    expected: 'yes',
  },
  {
    rule: 'a standalone inline policy',
    others: {
      'AWS::IAM::Policy': { p: { PolicyName: 'p', Roles: ['exec'], PolicyDocument: PULLS } },
    },
    expected: 'yes',
  },
  {
    rule: 'an inline policy of another role',
    others: {
      'AWS::IAM::Policy': { p: { PolicyName: 'p', Roles: ['task'], PolicyDocument: PULLS } },
    },
    expected: 'no',
  },
  {
    rule: 'a role policy',
    others: {
      'AWS::IAM::RolePolicy': {
        'p|exec': { PolicyName: 'p', RoleName: 'exec', PolicyDocument: PULLS },
      },
    },
    expected: 'yes',
  },
  {
    rule: 'a managed policy that names the role',
    others: { 'AWS::IAM::ManagedPolicy': { [MINE]: { Roles: ['exec'], PolicyDocument: PULLS } } },
    expected: 'yes',
  },
  {
    rule: 'a managed policy that the role names',
    role: { ManagedPolicyArns: [MINE] },
    others: { 'AWS::IAM::ManagedPolicy': { [MINE]: { PolicyDocument: PULLS } } },
    expected: 'yes',
  },
  {
    rule: 'an unattached managed policy',
    others: { 'AWS::IAM::ManagedPolicy': { [MINE]: { PolicyDocument: PULLS } } },
    expected: 'no',
  },
  {
    rule: 'a managed policy outside the stacks',
    role: { ManagedPolicyArns: [MINE] },
    expected: 'assumed',
  },
  {
    rule: 'an AWS managed policy',
    role: { ManagedPolicyArns: [`${AWS_MANAGED}AmazonEC2ContainerRegistryPullOnly`] },
    expected: 'yes',
  },
  {
    rule: 'an AWS managed policy for other actions',
    role: { ManagedPolicyArns: [`${AWS_MANAGED}AmazonS3FullAccess`] },
    expected: 'no',
  },
  {
    rule: 'an unknown AWS managed policy',
    role: { ManagedPolicyArns: [`${AWS_MANAGED}AmazonBraketFullAccess`] },
    expected: 'assumed',
  },
  {
    rule: 'an AWS managed policy and an untracked service',
    role: { ManagedPolicyArns: [`${AWS_MANAGED}AmazonS3FullAccess`] },
    call: { action: 'xray:PutTraceSegments', resource: '*' },
    expected: 'assumed',
  },

  {
    rule: 'a permissions boundary that allows the call',
    role: {
      PermissionsBoundary: `${AWS_MANAGED}PowerUserAccess`,
      ManagedPolicyArns: [`${AWS_MANAGED}AdministratorAccess`],
    },
    expected: 'yes',
  },
  {
    rule: 'a permissions boundary that does not allow the call',
    role: {
      PermissionsBoundary: `${AWS_MANAGED}AmazonS3FullAccess`,
      ManagedPolicyArns: [`${AWS_MANAGED}AdministratorAccess`],
    },
    expected: 'no',
  },
  {
    rule: 'a boundary allows nothing by itself',
    role: { PermissionsBoundary: `${AWS_MANAGED}PowerUserAccess` },
    expected: 'no',
  },
  {
    rule: 'an unknown boundary',
    role: { PermissionsBoundary: MINE, ManagedPolicyArns: [`${AWS_MANAGED}AdministratorAccess`] },
    expected: 'assumed',
  },

  {
    rule: 'the policy of a repository that names the role',
    others: {
      'AWS::ECR::Repository': {
        'shop/web': {
          Arn: REPOSITORY,
          RepositoryPolicyText: createPolicyDocument({
            Effect: 'Allow',
            Principal: { AWS: ROLE },
            Action: 'ecr:BatchGetImage',
          }),
        },
      },
    },
    expected: 'yes',
  },
  {
    rule: 'the policy of a repository that names the account',
    others: {
      'AWS::ECR::Repository': {
        'shop/web': {
          Arn: REPOSITORY,
          RepositoryPolicyText: createPolicyDocument({
            Effect: 'Allow',
            Principal: { AWS: 'arn:aws:iam::111122223333:root' },
            Action: 'ecr:*',
          }),
        },
      },
    },
    expected: 'no',
  },
  {
    rule: 'a secret policy that denies all principals',
    role: { ManagedPolicyArns: [`${AWS_MANAGED}AdministratorAccess`] },
    others: {
      'AWS::SecretsManager::ResourcePolicy': {
        p: {
          SecretId: SECRET,
          ResourcePolicy: createPolicyDocument({
            Effect: 'Deny',
            Principal: '*',
            Action: '*',
            Resource: '*',
          }),
        },
      },
    },
    call: READ,
    expected: 'no',
  },
  {
    rule: 'a secret policy that refers to its secret by name',
    others: {
      'AWS::SecretsManager::Secret': { [SECRET]: { Name: 'db' } },
      'AWS::SecretsManager::ResourcePolicy': {
        p: {
          SecretId: 'db',
          ResourcePolicy: createPolicyDocument({
            Effect: 'Allow',
            Principal: { AWS: '*' },
            Action: 'secretsmanager:GetSecretValue',
            Resource: '*',
          }),
        },
      },
    },
    call: READ,
    expected: 'yes',
  },
  {
    rule: 'the policy of a bucket for its objects',
    others: {
      'AWS::S3::BucketPolicy': {
        shop: {
          Bucket: 'shop',
          PolicyDocument: createPolicyDocument({
            Effect: 'Allow',
            Principal: { AWS: '*' },
            Action: 's3:GetObject',
            Resource: 'arn:aws:s3:::shop/*',
          }),
        },
      },
    },
    call: { action: 's3:GetObject', resource: 'arn:aws:s3:::shop/web.env' },
    expected: 'yes',
  },
  ...(
    [
      ['the permission of a function that names the role', { Principal: ROLE }, 'yes'],
      ['the permission of a function for a service', { Principal: 'ecs.amazonaws.com' }, 'no'],
      ['the permission of a function for the account', { Principal: '111122223333' }, 'no'],
      [
        'the permission of another function',
        { Principal: ROLE, FunctionName: 'other', Action: 'lambda:*' },
        'no',
      ],
    ] as const
  ).map(([rule, permission, expected]) => ({
    rule,
    expected,
    others: {
      'AWS::Lambda::Permission': {
        p: { FunctionName: 'smoke', Action: 'lambda:InvokeFunction', ...permission },
      },
    },
    call: {
      action: 'lambda:InvokeFunction',
      resource: 'arn:aws:lambda:eu-west-1:111122223333:function:smoke',
    },
  })),
  {
    rule: 'a file system without a policy allows every client',
    call: {
      action: 'elasticfilesystem:ClientMount',
      resource: 'arn:aws:elasticfilesystem:eu-west-1:111122223333:file-system/fs-1',
    },
    expected: 'yes',
  },
];

for (const { rule, role, others, call = PULL, expected } of policySources) {
  test(`permissions: ${rule}: ${expected}`, () => {
    const facts = createIamSnapshot({
      'AWS::IAM::Role': { exec: { Arn: ROLE, ...role } },
      ...others,
    });
    assert.equal(outcome(authorizeCall(facts, 'exec', call)), expected);
  });
}

const ACCOUNT = 'arn:aws:iam::111122223333:root';
const viaService = (service: string) => ({
  Condition: { StringEquals: { 'kms:ViaService': `${service}.eu-west-1.amazonaws.com` } },
});

/** The principal that the key policy allows, and whether the role's policy allows the call. */
const keys: readonly (readonly [
  rule: string,
  principal: string | null,
  own: 'allows' | 'silent',
  expected: Outcome,
  more?: JsonObject,
])[] = [
  ['a key without a policy delegates to the role', null, 'allows', 'yes'],
  ['a key without a policy allows nothing by itself', null, 'silent', 'no'],
  ['a key that names the account delegates to the role', ACCOUNT, 'allows', 'yes'],
  ['a key that names the role', ROLE, 'silent', 'yes'],
  ['a key for another principal ignores the role’s policy', `${ROLE}-2`, 'allows', 'no'],
  ['a key for the calling service', ROLE, 'silent', 'yes', viaService('secretsmanager')],
  ['a key for another service', ACCOUNT, 'allows', 'no', viaService('s3')],
];

for (const [rule, principal, own, expected, more] of keys) {
  test(`permissions: ${rule}: ${expected}`, () => {
    const allows = { Effect: 'Allow', Action: 'kms:*', Resource: '*', ...more };
    const KeyPolicy = createPolicyDocument({ ...allows, Principal: { AWS: principal } });
    const policy = {
      PolicyName: 'p',
      PolicyDocument: createPolicyDocument(statement('Allow kms:* on *')),
    };
    const facts = createIamSnapshot({
      'AWS::IAM::Role': { exec: { Arn: ROLE, Policies: own === 'allows' ? [policy] : [] } },
      'AWS::KMS::Key': {
        k: { Arn: DECRYPT.resource, ...(principal === null ? {} : { KeyPolicy }) },
      },
    });
    assert.equal(outcome(authorizeCall(facts, 'exec', DECRYPT)), expected);
  });
}

test('an external role is allowed everything, with an assumption', () => {
  const role = 'arn:aws:iam::111122223333:role/ecsTaskExecutionRole';
  const assumed = `Role ${role} exists and has the permissions that ECS needs`;
  assert.deepEqual(authorizeCall(createIamSnapshot({}), role, PULL), { allowed: true, assumed });
});

test('a deleted role produces no assumption', () => {
  const gone = { ...createIamSnapshot({}), deletedRoles: ['exec'] };
  assert.deepEqual(authorizeCall(gone, 'exec', PULL), { allowed: true });
});

test('a service-linked role has the permissions of its service', () => {
  const role =
    'arn:aws:iam::111122223333:role/aws-service-role/ecs.amazonaws.com/AWSServiceRoleForECS';
  assert.deepEqual(authorizeCall(createIamSnapshot({}), role, PULL), { allowed: true });
});

const USER = 'User: arn:aws:sts::111122223333:assumed-role/exec/0a1b is not authorized to perform:';
const PULLING = `${USER} ecr:BatchGetImage on resource: ${REPOSITORY}`;

const denials: readonly {
  readonly with: string;
  readonly role: JsonObject;
  readonly message: string;
  readonly text: string;
}[] = [
  {
    with: 'a role without a matching policy',
    role: {},
    message: `${PULLING} because no identity-based policy allows the ecr:BatchGetImage action`,
    text: 'role exec has no policy that allows ecr:BatchGetImage',
  },
  {
    with: 'a policy for another resource',
    role: {
      Policies: [
        { PolicyName: 'p', PolicyDocument: createPolicyDocument(statement('Allow ecr:* on x')) },
      ],
    },
    message: `${PULLING} because no identity-based policy allows the ecr:BatchGetImage action`,
    text: `policy p of role exec allows ecr:BatchGetImage only on other resources, not on ${REPOSITORY}`,
  },
  {
    with: 'an explicit deny',
    role: {
      Policies: [
        { PolicyName: 'p', PolicyDocument: createPolicyDocument(statement('Deny * on *')) },
      ],
    },
    message: `${PULLING} with an explicit deny in an identity-based policy`,
    text: 'policy p denies ecr:BatchGetImage to role exec',
  },
  {
    with: 'a boundary',
    role: {
      PermissionsBoundary: `${AWS_MANAGED}AmazonS3FullAccess`,
      ManagedPolicyArns: [`${AWS_MANAGED}AdministratorAccess`],
    },
    message: `${PULLING} because no permissions boundary allows the ecr:BatchGetImage action`,
    text: 'the permissions boundary AmazonS3FullAccess of role exec does not allow ecr:BatchGetImage',
  },
];

for (const { with: cause, role, message, text } of denials) {
  test(`a denial for ${cause} has the AWS message and the deciding policy`, () => {
    const facts = createIamSnapshot({ 'AWS::IAM::Role': { exec: { Arn: ROLE, ...role } } });
    const decision = authorizeCall(facts, ROLE, { ...PULL, session: '0a1b' });
    assert(!decision.allowed);
    assert.equal(decision.denial.message, message);
    assert.equal(decision.denial.text, text);
    assert.deepEqual(decision.denial.role, { type: 'AWS::IAM::Role', id: 'exec' });
  });
}

test('a denial by S3 has the resource in quotation marks', () => {
  const facts = createIamSnapshot({ 'AWS::IAM::Role': { exec: { Arn: ROLE } } });
  const decision = authorizeCall(facts, ROLE, {
    action: 's3:GetObject',
    resource: 'arn:aws:s3:::shop/a',
  });
  assert(!decision.allowed);
  assert.match(decision.denial.message, / on resource: "arn:aws:s3:::shop\/a" because no /);
});

test('a denial names the resource whose policy is insufficient', () => {
  const PolicyDocument = createPolicyDocument(statement('Allow ecr:* on x'));
  const facts = createIamSnapshot({
    'AWS::IAM::Role': { exec: { Arn: ROLE } },
    'AWS::IAM::Policy': { id: { PolicyName: 'p', Roles: ['exec'], PolicyDocument } },
  });
  const decision = authorizeCall(facts, ROLE, PULL);
  assert(!decision.allowed);
  assert.deepEqual(decision.denial.policy, {
    type: 'AWS::IAM::Policy',
    id: 'id',
    path: ['PolicyDocument', 'Statement', 0],
  });
});

const STACK = `
Resources:
  Execution:
    Type: AWS::IAM::Role
    Properties:
      Path: /shop/
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }] }
  Pull:
    Type: AWS::IAM::Policy
    Properties:
      PolicyName: pull
      Roles: [!Ref Execution]
      PolicyDocument: { Statement: [{ Effect: Allow, Action: 'ecr:*', Resource: '*' }] }
  Log:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles: [!Ref Execution]
      PolicyDocument: { Statement: [{ Effect: Allow, Action: 'logs:*', Resource: '*' }] }
`;

test('roles and policies are found in the form that a stack stores', async () => {
  const session = createSession();
  await deployText(session, STACK);
  const account = session.world.accounts[ENV_KEY];
  assert(account);
  const facts = getIamSnapshot(account, HOME);
  const [role = ''] = facts.roles.keys();
  const outcomes = [PULL, LOG, READ].map((call) => outcome(authorizeCall(facts, role, call)));
  assert.deepEqual(outcomes, ['yes', 'yes', 'no']);
});

test('a policy that is attached later takes effect', () => {
  const store = createResourceStore();
  putResource(store, 'AWS::IAM::Role', 'exec', { Arn: ROLE });
  const isAllowed = () =>
    authorizeCall(getIamSnapshot({ other: store }, HOME), 'exec', PULL).allowed;
  assert.equal(isAllowed(), false);
  assert.equal(
    getIamSnapshot({ other: store }, HOME),
    getIamSnapshot({ other: store }, HOME),
    'read once while nothing changes',
  );
  putResource(store, 'AWS::IAM::Policy', 'p', { Roles: ['exec'], PolicyDocument: PULLS });
  assert.equal(isAllowed(), true);
});

const OTHERS = 'arn:aws:ecr:eu-west-1:444455556666:repository/shop/web';
const openTo = (principal: JsonObject | string, more: JsonObject = {}): JsonObject => ({
  Statement: [{ Effect: 'Allow', Action: 'ecr:BatchGetImage', Principal: principal, ...more }],
});

const crossAccount: readonly {
  readonly policy: string;
  readonly content?: JsonObject;
  readonly isKnown?: false;
  readonly access: Outcome;
}[] = [
  { policy: 'no policy', access: 'no' },
  {
    policy: 'a policy for another account',
    content: openTo({ AWS: '777788889999' }),
    access: 'no',
  },
  {
    policy: 'a policy for the account of the role',
    content: openTo({ AWS: 'arn:aws:iam::111122223333:root' }),
    access: 'yes',
  },
  { policy: 'a policy for the role', content: openTo({ AWS: ROLE }), access: 'yes' },
  { policy: 'a policy for all principals', content: openTo('*'), access: 'yes' },
  {
    policy: 'a policy for an organization',
    content: openTo('*', { Condition: { StringEquals: { 'aws:PrincipalOrgID': 'o-1' } } }),
    access: 'assumed',
  },
  { policy: 'an unknown policy', isKnown: false, access: 'yes' },
];

for (const { policy, content, isKnown = true, access } of crossAccount) {
  test(`a repository of another account with ${policy}: a pull is allowed: ${access}`, () => {
    const [own, other] = [createResourceStore(), createResourceStore()];
    putResource(own, 'AWS::IAM::Role', 'exec', { Arn: ROLE });
    putResource(own, 'AWS::IAM::Policy', 'p', { Roles: ['exec'], PolicyDocument: PULLS });
    const repository = { Arn: OTHERS, ...(content && { RepositoryPolicyText: content }) };
    if (isKnown) putResource(other, 'AWS::ECR::Repository', 'shop/web', repository);
    const place = { accountId: '444455556666', region: 'eu-west-1' };
    const facts = getIamSnapshot(
      { other: own, otherAccounts: () => [{ place, store: other }] },
      HOME,
    );
    assert.equal(outcome(authorizeCall(facts, 'exec', { ...PULL, resource: OTHERS })), access);
  });
}
