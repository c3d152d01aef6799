import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCOUNT, allow, type Item, SECRET, toArn, toPolicy, trust } from './account-state.ts';
import { checkSetup, createSetup, type Setup, summarize, testScenarios } from './scenarios.ts';

const KEY = toArn('kms', 'key/1234abcd-12ab-34cd-56ef-1234567890ab');
const ROLE = toArn('iam', 'role/execution');
const BOOTSTRAP = '/cdk-bootstrap/hnb659fds/version';
const START = ['ecr:*', 'logs:*', 'ssm:*', 'secretsmanager:*'];

const permit = (AWS: string) => ({ ...allow('kms:*'), Principal: { AWS } });
const useSecret = ({ container }: Setup, ValueFrom: string) => {
  container.Secrets = [{ Name: 'DB', ValueFrom }];
};
const editSecret = ({ account }: Setup, changes: Item) =>
  Object.assign(account.secrets[0] ?? {}, changes);
const editRole = ({ account }: Setup, changes: Item) =>
  Object.assign(account.roles[0] ?? {}, changes);
const grant = (setup: Setup, ...statements: Item[]) =>
  editRole(setup, { policies: { start: toPolicy(...statements) } });

function addKey(
  { account: { handlers } }: Setup,
  { metadata = {}, principal = toArn('iam', 'root'), grants = [] as Item[] } = {},
): void {
  const KeyMetadata = { KeyId: KEY.split('/')[1], Arn: KEY, KeyManager: 'CUSTOMER', Enabled: true };
  handlers['kms:DescribeKey'] = () => ({ KeyMetadata: { ...KeyMetadata, ...metadata } });
  handlers['kms:GetKeyPolicy'] = () => ({ Policy: JSON.stringify(toPolicy(permit(principal))) });
  handlers['kms:ListGrants'] = () => ({ Grants: grants });
}

function useEncryptedSecret(setup: Setup, key?: Parameters<typeof addKey>[1]): void {
  useSecret(setup, SECRET);
  editSecret(setup, { KmsKeyId: KEY });
  addKey(setup, key);
}

function resolveParameter({ template, container }: Setup, name: string): void {
  template.Parameters = { Size: { Type: 'AWS::SSM::Parameter::Value<String>', Default: name } };
  container.Environment = [{ Name: 'SIZE', Value: { Ref: 'Size' } }];
}

function requireBootstrap({ template, account }: Setup, version: string | undefined): void {
  const Type = 'AWS::SSM::Parameter::Value<String>';
  template.Parameters = { BootstrapVersion: { Type, Default: BOOTSTRAP } };
  const isOld = { 'Fn::Contains': [['1', '2', '3', '4', '5'], { Ref: 'BootstrapVersion' }] };
  const AssertDescription = 'CDK bootstrap stack version 6 required.';
  const Assertions = [{ Assert: { 'Fn::Not': [isOld] }, AssertDescription }];
  template.Rules = { CheckBootstrapVersion: { Assertions } };
  if (version) account.parameters.push({ Name: BOOTSTRAP, Type: 'String', Value: version });
}

const DECRYPT_DENIED = { result: 'fails', says: /TASK-NOT-ALLOWED: .*kms:Decrypt/ } as const;
const lacks = (text: string) => ({ result: 'fails', says: RegExp(`TASK-LACKS: ${text}`) }) as const;

testScenarios({
  'an SSM parameter that a template parameter resolves': {
    arrange(setup, isFaulty) {
      resolveParameter(setup, '/shop/size');
      const Name = isFaulty ? '/shop/other' : '/shop/size';
      setup.account.parameters.push({ Name, Type: 'String', Value: '2' });
    },
    fault: { result: 'fails', says: /Unable to fetch parameters \[\/shop\/size\]/ },
  },
  'an SSM parameter that another stack of the project creates first': {
    arrange(setup, isFaulty) {
      resolveParameter(setup, '/shop/size');
      const Name = { 'Fn::Sub': `/\${Team}/${isFaulty ? 'other' : 'size'}` };
      setup.files['settings.json'] = JSON.stringify({
        Parameters: { Team: { Type: 'String', Default: 'shop' } },
        Resources: {
          Size: { Type: 'AWS::SSM::Parameter', Properties: { Name, Type: 'String', Value: '2' } },
        },
      });
      setup.files['overcast-cfn.yml'] =
        'stacks:\n  settings: { template: settings.json }\n  web: { template: web.json }\n';
    },
    fault: { result: 'fails', says: /Unable to fetch parameters/ },
  },
  'an SSM parameter that the deploy script stores first': {
    arrange(setup, isFaulty) {
      resolveParameter(setup, '/shop/size');
      const put = 'aws ssm put-parameter --name /shop/size --value 2 --overwrite\n';
      const deploy = 'aws cloudformation deploy --stack-name web --template-file web.json\n';
      setup.files['deploy.sh'] = `#!/bin/sh\n${isFaulty ? '' : put}${deploy}`;
      setup.files['once.sh'] = `#!/bin/sh\n${put}`;
    },
    fault: { result: 'fails', says: /Unable to fetch parameters/ },
  },
  'a missing default name that the deploy script replaces, with and without a deployed value': {
    arrange(setup, isFaulty) {
      const { account, files, template } = setup;
      resolveParameter(setup, '/shop/dev/size');
      delete files['overcast-cfn.yml'];
      files['deploy.sh'] =
        'aws cloudformation deploy --stack-name web --template-file web.json --parameter-overrides Size=$1\n';
      if (isFaulty) return;
      const Parameters = [{ ParameterKey: 'Size', ParameterValue: '/shop/size' }];
      account.stacks['web'] = { template, description: { Parameters } };
      account.services.push({ serviceName: 'Service' });
      account.parameters.push({ Name: '/shop/size', Type: 'String', Value: '2' });
    },
    fault: { result: 'undetermined', says: /VALUE-INVENTED: .*parameter Size/ },
  },
  'an account without the CDK bootstrap': {
    arrange: (setup, isFaulty) => requireBootstrap(setup, isFaulty ? undefined : '21'),
    fault: { result: 'fails', says: /Unable to fetch parameters \[\/cdk-bootstrap/ },
  },
  'an old CDK bootstrap': {
    arrange: (setup, isFaulty) => requireBootstrap(setup, isFaulty ? '5' : '6'),
    fault: { result: 'fails', says: /version 6 required/ },
  },
  "an SSM parameter that is a container's secret": {
    arrange: (setup, isFaulty) => useSecret(setup, isFaulty ? '/shop/none' : '/shop/key'),
    fault: lacks('SSM parameter /shop/none does not exist'),
  },
  'a SecureString with a customer managed key': {
    arrange(setup, isFaulty) {
      useSecret(setup, toArn('ssm', 'parameter/shop/key'));
      Object.assign(setup.account.parameters[0] ?? {}, { KeyId: 'alias/shop' });
      addKey(setup);
      const name = isFaulty ? 'other' : 'key';
      const StringEquals = {
        'kms:EncryptionContext:PARAMETER_ARN': toArn('ssm', `parameter/shop/${name}`),
      };
      const decrypt = { ...allow('kms:Decrypt'), Resource: KEY, Condition: { StringEquals } };
      grant(setup, allow(...START), decrypt);
    },
    fault: DECRYPT_DENIED,
  },
  'a secret that does not exist': {
    arrange: (setup, isFaulty) => useSecret(setup, isFaulty ? SECRET.replace('db', 'no') : SECRET),
    fault: lacks('Secret shop/no-a1B2c3 does not exist'),
  },
  'the ARN of an earlier secret of the same name': {
    arrange: (setup, isFaulty) => useSecret(setup, isFaulty ? SECRET.replace('a1', 'Z9') : SECRET),
    fault: lacks('Secret shop/db-Z9B2c3 does not exist'),
  },
  'a secret that is scheduled for deletion': {
    arrange(setup, isFaulty) {
      useSecret(setup, SECRET);
      if (isFaulty) editSecret(setup, { DeletedDate: new Date(0) });
    },
    fault: lacks('Secret .* does not exist'),
  },
  'a secret without a value': {
    arrange(setup, isFaulty) {
      useSecret(setup, SECRET);
      if (isFaulty) editSecret(setup, { VersionIdsToStages: undefined });
    },
    fault: lacks('Secret .* has no value'),
  },
  'a staging label of a secret': {
    arrange(setup, isFaulty) {
      useSecret(setup, `${SECRET}::AWSPREVIOUS:`);
      const VersionIdsToStages = { v1: ['AWSPREVIOUS'], v2: ['AWSCURRENT'] };
      if (!isFaulty) editSecret(setup, { VersionIdsToStages });
    },
    fault: lacks('Secret .* has no version with the staging label AWSPREVIOUS'),
  },
  'a dynamic reference to a staging label': {
    arrange(setup, isFaulty) {
      const Value = `{{resolve:secretsmanager:shop/db:SecretString:user${isFaulty ? '' : ':BLUE'}}}`;
      setup.container.Environment = [{ Name: 'USER', Value }];
      editSecret(setup, { VersionIdsToStages: { v1: ['BLUE'] } });
    },
    fault: { result: 'fails', says: /Secret shop\/db has no value/ },
  },
  'a version of a secret that has no staging label': {
    arrange(setup) {
      useSecret(setup, `${SECRET}:::${'1'.repeat(32)}`);
      editSecret(setup, { VersionIdsToStages: {} });
    },
  },
  'a JSON key of a secret': {
    arrange: (setup, isFaulty) => useSecret(setup, isFaulty ? `${SECRET}:pasword::` : SECRET),
    fault: { result: 'not checked', says: /has the JSON key pasword \(not checked/ },
  },
  'a secret with a customer managed key': {
    arrange(setup, isFaulty) {
      useEncryptedSecret(setup);
      if (!isFaulty) grant(setup, allow(...START), { ...allow('kms:Decrypt'), Resource: KEY });
    },
    fault: DECRYPT_DENIED,
  },
  'a key policy that names the role': {
    arrange: (setup, isFaulty) =>
      useEncryptedSecret(setup, { principal: isFaulty ? toArn('iam', 'role/admin') : ROLE }),
    fault: DECRYPT_DENIED,
  },
  'a grant of the key to the role': {
    arrange(setup, isFaulty) {
      const Operations = [isFaulty ? 'Encrypt' : 'Decrypt'];
      useEncryptedSecret(setup, { grants: [{ GranteePrincipal: ROLE, Operations }] });
    },
    fault: DECRYPT_DENIED,
  },
  'a disabled key': {
    arrange: (setup, isFaulty) =>
      useEncryptedSecret(setup, { principal: ROLE, metadata: { Enabled: !isFaulty } }),
    fault: lacks('KMS key .* is disabled'),
  },
  'an AWS managed key that a secret names by its ARN': {
    arrange: (setup) => useEncryptedSecret(setup, { metadata: { KeyManager: 'AWS' } }),
  },
  'a key whose grants cannot be read': {
    arrange(setup, isFaulty) {
      useEncryptedSecret(setup, isFaulty ? {} : { principal: ROLE });
      if (isFaulty) delete setup.account.handlers['kms:ListGrants'];
    },
    fault: { result: 'not checked', says: /kms:ListGrants/ },
  },
  'a key of another account': {
    arrange(setup, isFaulty) {
      useSecret(setup, SECRET);
      if (isFaulty) editSecret(setup, { KmsKeyId: KEY.replace(ACCOUNT, '444455556666') });
    },
    fault: { result: 'not checked', says: /KMS key arn:aws:kms:eu-west-1:444455556666/ },
  },
  'a partial secret ARN, with a grant for the complete one': {
    arrange(setup) {
      useSecret(setup, SECRET.slice(0, -7));
      grant(setup, allow('ecr:*', 'logs:*'), { ...allow('secretsmanager:*'), Resource: SECRET });
    },
  },
  'a role that cannot read its secret': {
    arrange(setup, isFaulty) {
      useSecret(setup, SECRET);
      if (isFaulty) grant(setup, allow('ecr:*', 'logs:*'));
    },
    fault: { result: 'fails', says: /TASK-NOT-ALLOWED: .*secretsmanager:GetSecretValue/ },
  },
  'a role that gets its access to ECR from the template': {
    arrange(setup, isFaulty) {
      grant(setup, allow('logs:*'));
      if (isFaulty) return;
      const PolicyDocument = toPolicy(allow('ecr:*'));
      const Properties = { PolicyName: 'pull', Roles: ['execution'], PolicyDocument };
      setup.template.Resources.Pull = { Type: 'AWS::IAM::Policy', Properties };
      setup.template.Resources.Service.DependsOn = 'Pull';
    },
    fault: { result: 'fails', says: /TASK-NOT-ALLOWED: .*ecr:GetAuthorizationToken/ },
  },
  'the trust policy of a role': {
    arrange: (setup, isFaulty) =>
      editRole(setup, { trust: trust(`${isFaulty ? 'ec2' : 'ecs-tasks'}.amazonaws.com`) }),
    fault: { result: 'fails', says: /TASK-NOT-ALLOWED: ECS cannot assume the role/ },
  },
  'a role that does not exist': {
    arrange: (setup, isFaulty) => editRole(setup, isFaulty ? { RoleName: 'other' } : {}),
    fault: { result: 'fails', says: /TASK-NOT-ALLOWED: ECS cannot assume the role/ },
  },
  'a role with a path and a condition': {
    arrange(setup) {
      const { handlers } = setup.account;
      const [Arn, getRole] = [toArn('iam', 'role/shop/execution'), handlers['iam:GetRole']];
      handlers['iam:GetRole'] = async (input) => ({
        Role: { ...(await getRole?.(input))?.Role, Arn, Path: '/shop/' },
      });
      setup.template.Resources.Task.Properties.ExecutionRoleArn = Arn;
      const Condition = { StringEquals: { 'aws:PrincipalOrgID': 'o-a1b2c3d4e5' } };
      grant(setup, { ...allow(...START), Condition });
    },
  },
});

test('a missing or old CDK bootstrap has the command that installs it as its hint', async (t) => {
  for (const version of [undefined, '5']) {
    const setup = createSetup();
    requireBootstrap(setup, version);
    const { diagnosis } = await checkSetup(t, setup);
    assert.match(diagnosis.map(({ hint }) => hint).join('\n'), /Run `cdk bootstrap`/);
  }
});

test('a task starts if and only if a readable key allows its role, or the key is not read', async (t) => {
  const calls = ['kms:DescribeKey', 'kms:GetKeyPolicy', 'kms:ListGrants'];
  for (let seed = 0; seed < Number(process.env['SEEDS'] ?? 6); seed++) {
    const has = (bit: number) => ((seed * 11) & (1 << bit)) !== 0;
    const [delegates, isInRole, hasGrant, isUnread] = [!has(0), has(1), has(2), has(4)];
    const setup = createSetup();
    useEncryptedSecret(setup, {
      principal: toArn('iam', delegates ? 'root' : 'role/admin'),
      grants: hasGrant ? [{ GranteePrincipal: ROLE, Operations: ['Decrypt'] }] : [],
    });
    if (isInRole) grant(setup, allow(...START, 'kms:Decrypt'));
    if (isUnread) delete setup.account.handlers[calls[seed % calls.length] ?? ''];
    const starts = isUnread || hasGrant || (delegates && isInRole);
    const { verdict } = summarize(await checkSetup(t, setup));
    assert.equal(verdict, starts ? 'stable' : 'failed', `seed ${seed}`);
  }
});
