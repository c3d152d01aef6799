import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../src/base/common/index.ts';
import { deployFargateStack, type FargateStack } from '../../support/fargate-stack.ts';

const SECRETS = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:';
const TEAM = [{ Key: 'team', Value: 'shop' }];
const TRUST = {
  Effect: 'Allow',
  Principal: { Service: 'ecs-tasks.amazonaws.com' },
  Action: 'sts:AssumeRole',
};

interface Access {
  readonly statement?: JsonObject;
  readonly valueFrom?: JsonValue;
  readonly secret?: JsonObject;
  readonly role?: JsonObject;
}

/** A task that reads one secret with a role that has one statement. */
function read({ statement, valueFrom = { Ref: 'Secret' }, secret, role }: Access): FargateStack {
  const Statement = [{ Effect: 'Allow', Action: '*', Resource: '*', ...statement }];
  return {
    task: { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
    container: { Secrets: [{ Name: 'KEY', ValueFrom: valueFrom }] },
    resources: {
      Secret: { Type: 'AWS::SecretsManager::Secret', Properties: { SecretString: 'a', ...secret } },
      Setting: {
        Type: 'AWS::SSM::Parameter',
        Properties: { Type: 'String', Value: 'a', Tags: { team: 'shop' } },
      },
      Role: {
        Type: 'AWS::IAM::Role',
        Properties: {
          AssumeRolePolicyDocument: { Statement: [TRUST] },
          Policies: [{ PolicyName: 'read', PolicyDocument: { Version: '2012-10-17', Statement } }],
          ...role,
        },
      },
    },
  };
}

const when = (operator: string, key: string, value: JsonValue, more: Access = {}) =>
  read({ statement: { Condition: { [operator]: { [key]: value } } }, ...more });
const TAGGED = { secret: { Tags: TEAM } };
const SETTING = { valueFrom: { Ref: 'Setting' } };
const KEY = 'aws:ResourceTag/team';
const OWN_TEAM = `\${aws:PrincipalTag/team}`;
const byName = (name: string) => ({
  statement: { Resource: `${SECRETS}${name}-??????` },
  valueFrom: `${SECRETS}${name}`,
});
const INVENTED = {
  sections: { Parameters: { Team: { Type: 'String' }, SecretArn: { Type: 'String' } } },
};

const denied: readonly [title: string, stack: FargateStack, expected: RegExp][] = [
  [
    'a missing tag',
    when('StringEquals', KEY, 'shop'),
    /team StringEquals shop, and the key is not set.*--tags/,
  ],
  [
    'another tag value',
    when('StringLike', 'secretsmanager:ResourceTag/team', 'ops*', TAGGED),
    /the value is shop/,
  ],
  [
    'another parameter tag',
    when('StringEquals', 'ssm:resourceTag/team', 'ops', SETTING),
    /ssm:GetParameters/,
  ],
  [
    'the key of another service',
    when('StringEquals', 'ssm:ResourceTag/team', 'shop', TAGGED),
    /never has the key/,
  ],
  [
    'a missing role tag',
    when('StringEquals', 'aws:PrincipalTag/team', 'shop'),
    /Set the tag team on role/,
  ],
  [
    'a variable for a missing role tag',
    when('StringEquals', KEY, OWN_TEAM, TAGGED),
    /PrincipalTag/,
  ],
  ['a required tag', when('Null', KEY, 'false'), /the key is not set/],
  [
    'a resource tag that overrides the stack tag',
    { ...when('StringEquals', KEY, 'ops', TAGGED), tags: { team: 'ops' } },
    /the value is shop/,
  ],
  [
    'a tag condition on the registry login',
    {
      ...when('StringEquals', 'ecr:ResourceTag/team', 'shop'),
      container: { Image: '000000000000.dkr.ecr.us-east-1.amazonaws.com/web:1' },
    },
    /GetAuthorizationToken never has/,
  ],
  [
    'a name that ends like a suffix',
    read(byName('shop-db2024')),
    /"-db2024" in shop-db2024.*complete ARN/,
  ],
  [
    'such a name of a deployed secret',
    read({ valueFrom: `${SECRETS}shop-db2024`, secret: { Name: 'shop-db2024' } }),
    /finds no secret/,
  ],
  [
    'such a name in the scenario',
    {
      ...read({ valueFrom: `${SECRETS}shop-mailer` }),
      scenario: { world: { secrets: { 'shop-mailer': 'a' } } },
    },
    /finds no secret/,
  ],
];

const allowed: readonly [title: string, stack: FargateStack][] = [
  ['a matching tag, in any case', when('StringEquals', 'AWS:resourcetag/Team', 'shop', TAGGED)],
  ['a matching parameter tag', when('StringEquals', 'ssm:ResourceTag/team', 'shop', SETTING)],
  ['a stack tag', { ...when('StringEquals', KEY, 'shop'), tags: { team: 'shop' } }],
  [
    'equal tags on role and secret',
    when('StringEquals', KEY, OWN_TEAM, { ...TAGGED, role: { Tags: TEAM } }),
  ],
  ['IfExists without the tag', when('StringEqualsIfExists', KEY, 'shop')],
  ['a negated operator without the tag', when('StringNotEquals', KEY, 'ops')],
  [
    'a tag that CloudFormation adds',
    when('StringEquals', 'aws:ResourceTag/aws:cloudformation:stack-name', 'web'),
  ],
  [
    'the unknown tags of an external secret',
    when('StringEquals', KEY, 'shop', { valueFrom: `${SECRETS}other` }),
  ],
  ['an invented tag value', { ...when('StringEquals', KEY, { Ref: 'Team' }, TAGGED), ...INVENTED }],
  [
    'an invented partial ARN',
    {
      ...read({
        statement: { Resource: { 'Fn::Sub': `\${SecretArn}-??????` } },
        valueFrom: { Ref: 'SecretArn' },
      }),
      ...INVENTED,
    },
  ],
  ['a name that ends in five characters', read(byName('shop-creds'))],
  [
    'the complete ARN',
    read({ ...byName('shop-config'), valueFrom: `${SECRETS}shop-config-r4Tz9K` }),
  ],
  ['a reference to a secret with such a name', read({ secret: { Name: 'shop-config' } })],
  [
    'registry credentials by such a name',
    {
      ...read(byName('shop-docker')),
      container: { RepositoryCredentials: { CredentialsParameter: 'shop-docker' } },
    },
  ],
];

for (const [title, stack, expected] of denied) {
  test(`6.132: tasks cannot start with ${title}`, async (t) => {
    const { verdict, findings } = await deployFargateStack(t, stack);
    assert.match(findings, expected);
    assert.equal(verdict, 'would-hang');
  });
}

for (const [title, stack] of allowed) {
  test(`6.132: tasks start with ${title}`, async (t) => {
    assert.deepEqual(await deployFargateStack(t, stack), { verdict: 'stable', findings: '' });
  });
}

test('an ambiguous ARN is a warning only if it does not already cause an error', async (t) => {
  const likely = await deployFargateStack(t, read({ valueFrom: `${SECRETS}shop-config` }));
  assert.equal(likely.verdict, 'stable');
  assert.match(likely.findings, /^warning TASK-LACKS .*probably incomplete/);
  const proven = await deployFargateStack(t, read(byName('shop-config')));
  assert.match(proven.findings, /^error TASK-LACKS [^\n]*$/);
});
