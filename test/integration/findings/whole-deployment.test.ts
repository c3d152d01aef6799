import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { deployInTurn, toFargateService } from '../../support/deployed-text.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';

const nest = (file: string, parameters = '') =>
  `{ Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: ${file}.yml, Parameters: { ${parameters} } } }`;
const toTask = (container: string) => `
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Memory: 64, ${container} }] } }`;
const toService = (container: string, cluster = 'shared') => `${toTask(container)}
  Web: { Type: AWS::ECS::Service, Properties: { Cluster: ${cluster}, TaskDefinition: !Ref Task } }`;
const INPUT = 'Parameters: { Value: { Type: String } }\nResources:';

const summarize = (findings: readonly { severity: string; code: string }[]) =>
  findings
    .filter((one) => one.severity !== 'note' || one.code === 'DOCUMENTATION-DIFFERS')
    .map((one) => `${one.severity} ${one.code}`);

async function deployTree(t: TestContext, files: Record<string, string>) {
  const folder = writeProjectFolder(t, files);
  const { result } = await deploy({
    target: join(folder, 'root.yml'),
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
    capabilities: ['CAPABILITY_NAMED_IAM'],
  });
  return summarize(result.diagnosis);
}

describe('a new repository under the root stack of its service', () => {
  const registry = `Registry: ${nest('registry')}`;
  const uri = '!GetAtt Registry.Outputs.Uri';
  const PUSH = (to: string) =>
    `\n  Push: { Type: Custom::Push, Properties: { ServiceToken: push, To: ${to} } }`;
  const ROOTS = {
    'a sibling': `Resources:\n  ${registry}\n  App: ${nest('app', `Value: ${uri}`)}`,
    'a child': `Resources:\n  ${registry}${toService(`Image: ${uri}`)}`,
    'a deeper stack': `Resources:\n  ${registry}\n  Group: ${nest('group', `Value: ${uri}`)}`,
  };
  const toFiles = (root: string, name: string, more = '') => ({
    'root.yml': root,
    'registry.yml': `Outputs: { Uri: { Value: !GetAtt Images.RepositoryUri } }
Resources:
  Images: { Type: AWS::ECR::Repository, Properties: { ${name} } }${more}`,
    'group.yml': `${INPUT}\n  App: ${nest('app', 'Value: !Ref Value')}`,
    'app.yml': `${INPUT}${toService('Image: !Ref Value')}`,
  });

  for (const [place, root] of Object.entries(ROOTS)) {
    test(`is empty in ${place}, as in one stack`, async (t) => {
      assert.deepEqual(await deployTree(t, toFiles(root, '')), ['error IMAGE-NOT-PULLED']);
      assert.deepEqual(await deployTree(t, toFiles(root, 'RepositoryName: shop')), [
        'warning IMAGE-NOT-PULLED',
      ]);
    });
  }

  test('may be filled by a custom resource of its stack', async (t) => {
    assert.deepEqual(await deployTree(t, toFiles(ROOTS['a sibling'], '', PUSH('!Ref Images'))), []);
  });
});

describe('a hard-coded log group that no stack creates', () => {
  const toLogs = (group: string) =>
    `, LogConfiguration: { LogDriver: awslogs, Options: { awslogs-group: ${group}, awslogs-region: us-east-1 } }`;
  const toTemplate = (container: string) => `Resources:
  Cluster: { Type: AWS::ECS::Cluster, Properties: { ClusterName: shop } }
  Hosts: { Type: Custom::Hosts, Properties: { ServiceToken: hosts, Cluster: !Ref Cluster } }${toService(container, '!Ref Cluster')}`;

  test('gets a warning in the update that adds it, and not in the next', async (t) => {
    const [first, second] = [1, 2].map((tag) => `Image: app:${tag}${toLogs('/shop/proxy')}`);
    const update = async (...containers: string[]) =>
      summarize((await deployInTurn(t, containers.map(toTemplate))).findings);
    assert.deepEqual(await update('Image: app:1', `${first}`), ['warning TASK-LACKS']);
    assert.deepEqual(await update(`${first}`, `${second}`), []);
  });
});

describe('a dynamic reference to a secret whose name ends like a suffix', () => {
  const toReference = (id: string) => `'{{resolve:secretsmanager:${id}:SecretString:key}}'`;
  const ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:shop/origin-secret';
  const use = (value: string) => toTask(`Image: app, Environment: [{ Name: A, Value: ${value} }]`);
  const PROJECTS: Record<string, (id: string) => Record<string, string>> = {
    'a literal': (id) => ({ 'root.yml': `Resources:${use(toReference(id))}` }),
    'a parameter': (id) => ({
      'root.yml': `Resources:\n  App: ${nest('app', `Value: ${toReference(id)}`)}`,
      'app.yml': `${INPUT}${use('!Ref Value')}`,
    }),
    'a parameter with the ID': (id) => ({
      'root.yml': `Resources:\n  App: ${nest('app', `Value: '${id}'`)}`,
      'app.yml': `${INPUT}${use(`!Sub ${toReference(`\${Value}`)}`)}`,
    }),
  };

  for (const [form, toFiles] of Object.entries(PROJECTS)) {
    test(`gets one warning in ${form}, unless the ARN is complete or a name`, async (t) => {
      assert.deepEqual(await deployTree(t, toFiles(ARN)), ['warning MAY-BE-REJECTED']);
      for (const id of [`${ARN}-Ab12Cd`, 'shop/origin-secret'])
        assert.deepEqual(await deployTree(t, toFiles(id)), []);
    });
  }
});

describe('the inline policies of a role', () => {
  const toDocument = (size: number, filler = '') => {
    const write = (name: string) =>
      `{"Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::${name}"}]}`;
    return write('a'.repeat(size - write('').length) + filler);
  };
  const toRole = (size: number) => `Resources:
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }] }
      Policies: [{ PolicyName: own, PolicyDocument: ${toDocument(size)} }]`;
  const toPolicy = (name: string, document: string, role = '!Ref Role') => `
  ${name}: { Type: AWS::IAM::Policy, Properties: { PolicyName: ${name}, Roles: [${role}], PolicyDocument: ${document} } }`;
  const toFiles = (document: string, name = 'third') => ({
    'root.yml': `${toRole(4000)}${toPolicy('second', toDocument(4000))}\n  App: ${nest('app', 'Value: !Ref Role')}`,
    'app.yml': `${INPUT}
  Third: { Type: AWS::IAM::RolePolicy, Properties: { PolicyName: ${name}, RoleName: !Ref Value, PolicyDocument: ${document} } }`,
  });

  test('may have 10,240 characters in all resources and stacks, without white space', async (t) => {
    assert.deepEqual(await deployTree(t, toFiles(toDocument(2240, '   '))), []);
    assert.deepEqual(await deployTree(t, toFiles(toDocument(2241))), ['error RESOURCE-FAILED']);
  });

  test('do not count an unknown value, or a policy that is overwritten', async (t) => {
    const unknown = toDocument(3000, '{{resolve:secretsmanager:bucket}}');
    assert.deepEqual(await deployTree(t, toFiles(unknown)), []);
    assert.deepEqual(await deployTree(t, toFiles(toDocument(3000), 'own')), []);
  });

  test('count neither a stack name nor an unknown value of another policy', async (t) => {
    const lookup = `\n  Lookup: { Type: Custom::Lookup, Properties: { ServiceToken: lookup } }`;
    for (const name of ['AWS::StackName', 'Lookup', 'Lookup.Bucket']) {
      const document = toDocument(4000, `\${${name}}`).replace('"arn:', '!Sub "arn:');
      const root = `${toRole(4000)}${lookup}${toPolicy('second', document)}${toPolicy('third', toDocument(2240))}`;
      const ordered = root.replace('third: {', 'third: { DependsOn: second,');
      assert.deepEqual(await deployTree(t, { 'root.yml': ordered }), [], name);
    }
  });

  test('can exchange statements in an update, but cannot grow past the limit', async (t) => {
    const write = (own: number, first: number, second: number) =>
      toRole(own) + toPolicy('first', toDocument(first)) + toPolicy('second', toDocument(second));
    const update = async (next: string) =>
      (await deployInTurn(t, [write(200, 2000, 8000), next])).result.verdict;
    assert.equal(await update(write(200, 8000, 2000)), 'stable');
    assert.notEqual(await update(write(300, 2000, 8000)), 'stable');
  });
});

describe('a resource in a sibling of the stack that uses it', () => {
  const deploySiblings = (t: TestContext, used: string, user: string, outputs = '') =>
    deployTree(t, {
      'root.yml': `Resources:\n  Base: ${nest('base')}\n  App: ${nest('app', 'Value: !GetAtt Base.Outputs.Id')}`,
      'base.yml': `Outputs: { Id: { Value: !Ref Used }, ${outputs} }\nResources:\n  Used: ${used}`,
      'app.yml': `${INPUT}${user}`,
    });
  const CLUSTER = '{ Type: AWS::ECS::Cluster, Properties: { ClusterName: shop } }';

  test('is a new cluster without instances, unless a custom resource may launch them', async (t) => {
    const service = toService('Image: app', '!Ref Value');
    const hosts = '\n  Hosts: { Type: Custom::Hosts, Properties: { ServiceToken: hosts } }';
    assert.deepEqual(await deploySiblings(t, CLUSTER, service), ['warning NO-INSTANCES']);
    assert.deepEqual(await deploySiblings(t, CLUSTER + hosts, service), []);
  });

  test('is a cluster that does not list a Fargate provider, unless either stack associates it', async (t) => {
    const service = toFargateService({})
      .replace('!Ref Cluster', '!Ref Value')
      .replace(
        'LaunchType: FARGATE',
        'CapacityProviderStrategy: [{ CapacityProvider: FARGATE, Weight: 1 }]',
      );
    const associate = (cluster: string) => `
  Providers: { Type: AWS::ECS::ClusterCapacityProviderAssociations, Properties: { Cluster: !Ref ${cluster}, CapacityProviders: [FARGATE], DefaultCapacityProviderStrategy: [] } }`;
    const isNoted = async (used: string, user: string) =>
      (await deploySiblings(t, used, user)).includes('note DOCUMENTATION-DIFFERS');
    assert.equal(await isNoted(CLUSTER, service), true);
    assert.equal(await isNoted(CLUSTER + associate('Used'), service), false);
    assert.equal(await isNoted(CLUSTER, service + associate('Value')), false);
  });

  test('is a new zone that cannot validate a certificate, unless its name servers are used', async (t) => {
    const zone = '{ Type: AWS::Route53::HostedZone, Properties: { Name: shop.example.com } }';
    const certificate = `
  Certificate: { Type: AWS::CertificateManager::Certificate, Properties: { DomainName: shop.example.com, ValidationMethod: DNS, DomainValidationOptions: [{ DomainName: shop.example.com, HostedZoneId: !Ref Value }] } }`;
    const servers = "Servers: { Value: !Join [',', !GetAtt Used.NameServers] }";
    assert.deepEqual(await deploySiblings(t, zone, certificate), ['warning CERTIFICATE-WAITS']);
    assert.deepEqual(await deploySiblings(t, zone, certificate, servers), []);
  });
});

describe('the role of a lifecycle hook, with a separate policy as the CDK writes it', () => {
  for (const stage of ['PRE_SCALE_UP', 'POST_SCALE_UP']) {
    test(`needs no DependsOn at ${stage}`, async (t) => {
      const trust = (service: string) =>
        `{ Type: AWS::IAM::Role, Properties: { AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ${service}.amazonaws.com }, Action: 'sts:AssumeRole' }] } } }`;
      const service = `DeploymentConfiguration: { Strategy: BLUE_GREEN, BakeTimeInMinutes: 0, LifecycleHooks: [{ HookTargetArn: !GetAtt Smoke.Arn, RoleArn: !GetAtt Invoker.Arn, LifecycleStages: [${stage}] }] }`;
      const template = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Runner: ${trust('lambda')}
  Invoker: ${trust('ecs')}
  Smoke: { Type: AWS::Lambda::Function, Properties: { Role: !GetAtt Runner.Arn, Runtime: nodejs22.x, Handler: index.handler, Code: { ZipFile: "exports.handler = async () => ({ hookStatus: 'SUCCEEDED' });" } } }
  Invoke: { Type: AWS::IAM::Policy, Properties: { PolicyName: invoke, Roles: [!Ref Invoker], PolicyDocument: { Statement: [{ Effect: Allow, Action: 'lambda:InvokeFunction', Resource: !GetAtt Smoke.Arn }] } } }${toFargateService({ service })}`;
      assert.deepEqual(await deployTree(t, { 'root.yml': template }), []);
    });
  }
});
