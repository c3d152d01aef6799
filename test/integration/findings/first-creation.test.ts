import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy, validate } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';
import {
  CLUSTER,
  deployInTurn,
  toFargateService,
  toTaskRole,
} from '../../support/deployed-text.ts';

const toFunction = (runtime: string) => `
  Worker: { Type: AWS::Lambda::Function, Properties: { Runtime: ${runtime}, Handler: index.run, Role: 'arn:aws:iam::000000000000:role/worker', Code: { ZipFile: x } } }`;

const readSecret = (secret: string) =>
  toTaskRole("Action: 'secretsmanager:GetSecretValue', Resource: '*'") +
  toFargateService({
    task: 'ExecutionRoleArn: !GetAtt Role.Arn',
    container: `Image: app:1, Secrets: [{ Name: TOKEN, ValueFrom: ${secret} }]`,
  });

const FAULTS = {
  'a retired runtime': toFunction('nodejs12.x'),
  'a retired engine version': `
  Data: { Type: AWS::RDS::DBInstance, Properties: { Engine: mysql, EngineVersion: '5.6', AllocatedStorage: '20', DBInstanceClass: db.t3.micro, MasterUsername: shop, ManageMasterUserPassword: true } }`,
  'a bucket ACL': `
  Files: { Type: AWS::S3::Bucket, Properties: { AccessControl: PublicRead } }`,
  'a public bucket policy': `
  Site: { Type: AWS::S3::Bucket }
  Open: { Type: AWS::S3::BucketPolicy, Properties: { Bucket: !Ref Site, PolicyDocument: { Statement: [{ Effect: Allow, Principal: '*', Action: 's3:GetObject', Resource: !Sub '\${Site.Arn}/*' }] } } }`,
  'an empty secret': `${readSecret('!Ref Token')}
  Token: { Type: AWS::SecretsManager::Secret }`,
  'an empty repository': `${toFargateService({
    task: "ExecutionRoleArn: 'arn:aws:iam::000000000000:role/start'",
    container: 'Image: !GetAtt Images.RepositoryUri',
  })}
  Images: { Type: AWS::ECR::Repository }`,
  'a service without room to deploy': toFargateService({
    service: 'DeploymentConfiguration: { MaximumPercent: 100, MinimumHealthyPercent: 100 }',
  }),
  'a deployment before its methods': `
  Api: { Type: AWS::ApiGateway::RestApi, Properties: { Name: shop } }
  Path: { Type: AWS::ApiGateway::Resource, Properties: { RestApiId: !Ref Api, ParentId: !GetAtt Api.RootResourceId, PathPart: a } }
  Get: { Type: AWS::ApiGateway::Method, Properties: { RestApiId: !Ref Api, ResourceId: !Ref Path, HttpMethod: GET, AuthorizationType: NONE } }
  Release: { Type: AWS::ApiGateway::Deployment, Properties: { RestApiId: !Ref Api } }`,
};

for (const [what, resources] of Object.entries(FAULTS)) {
  test(`${what} is said to concern the first creation, unless an update has the fault`, async (t) => {
    const [created] = (await deployInTurn(t, [CLUSTER + resources])).findings;
    assert.equal(created?.firstCreationOnly, true);
    assert.match(created.hint ?? '', /only the first creation/);
    const [updated] = (await deployInTurn(t, [CLUSTER, CLUSTER + resources])).findings;
    assert.equal(updated?.code, created.code);
    assert.equal(updated.firstCreationOnly, undefined);
    assert.doesNotMatch(updated.hint ?? '', /first creation/);
  });
}

test('a pull that fails from a new repository concerns the first creation', async (t) => {
  const scenario = "images: { '*/*': { pull: not-found } }";
  const { findings } = await deployInTurn(t, [CLUSTER + FAULTS['an empty repository']], scenario);
  assert.deepEqual(
    findings.map(({ severity, code, firstCreationOnly }) => [severity, code, firstCreationOnly]),
    [['error', 'IMAGE-NOT-PULLED', true]],
  );
});

test('a runtime that never existed is not limited to the first creation', async (t) => {
  const { findings } = await deployInTurn(t, [CLUSTER + toFunction('nodejs22')]);
  assert.deepEqual(
    findings.map(({ severity, firstCreationOnly }) => [severity, firstCreationOnly]),
    [['error', undefined]],
  );
});

test('validate names the first creation only while the stack does not exist', async (t) => {
  const folder = createTempDir(t);
  const options = { target: join(folder, 'web.yml'), stateDir: join(folder, 'state') };
  const isMarked = async () => {
    writeFileSync(options.target, CLUSTER + FAULTS['a retired runtime']);
    const { result } = await validate(options);
    assert.equal(result.verdict, 'failed');
    return result.diagnosis.some(({ firstCreationOnly }) => firstCreationOnly);
  };
  assert.equal(await isMarked(), true);
  writeFileSync(options.target, CLUSTER);
  await deploy({ ...options, runtime: 'simulation' });
  assert.equal(await isMarked(), false);
});

function createDeployer(t) {
  const folder = createTempDir(t);
  const options = { target: join(folder, 'web.yml'), stateDir: join(folder, 'state') };
  return async (text: string, more = {}) => {
    writeFileSync(options.target, text);
    const { result } = await deploy({ ...options, runtime: 'simulation', ...more });
    const list = (severity: string) => result.diagnosis.filter((one) => one.severity === severity);
    return { verdict: result.verdict, errors: list('error'), warnings: list('warning') };
  };
}

const EXISTS = { assumeExisting: true };

for (const [what, resources] of Object.entries(FAULTS)) {
  test(`${what} is waived with the offered --assume-existing, but an error if an update adds it`, async (t) => {
    const run = createDeployer(t);
    assert.match(
      (await createDeployer(t)(CLUSTER + resources)).errors[0].hint,
      /--assume-existing/,
    );
    const existing = await run(CLUSTER + resources, EXISTS);
    assert.deepEqual([existing.verdict, existing.errors], ['stable', []]);
    // A service without room cannot replace its tasks, so that edit must still hang.
    const edited = await run(CLUSTER + resources.replace("'512'", "'1024'"), {
      tags: { team: 'shop' },
    });
    assert.equal(edited.verdict === 'stable', !what.includes('without room'));
    assert.notDeepEqual([...existing.warnings, ...edited.errors], []);
    const update = createDeployer(t);
    await update(CLUSTER, EXISTS);
    assert.notEqual((await update(CLUSTER + resources)).verdict, 'stable');
  });
}

test('--assume-existing hides no other fault, and is kept until it is withdrawn', async (t) => {
  const run = createDeployer(t);
  const old = CLUSTER + FAULTS['a retired engine version'] + FAULTS['a bucket ACL'];
  for (const faulty of [
    old + toFunction('nodejs22'),
    old.replace("'20'", "'20', BackupRetentionPeriod: 99"),
    old.replace(
      'PublicRead',
      '$&, OwnershipControls: { Rules: [{ ObjectOwnership: BucketOwnerEnforced }] }',
    ),
  ])
    assert.notEqual((await run(faulty, EXISTS)).verdict, 'stable');
  assert.equal((await run(old)).verdict, 'stable');
  assert.equal(
    (await run(old, { assumeExisting: false, tags: { team: 'shop' } })).verdict,
    'failed',
  );
});

const RETAINED = `
  Orders: { Type: AWS::Kinesis::Stream, DeletionPolicy: Retain, Properties: { Name: orders, ShardCount: 1 } }
  Logs: { Type: AWS::Logs::LogGroup, DeletionPolicy: Retain, Properties: { LogGroupName: !Sub '/\${AWS::StackName}/app' } }
  Jobs: { Type: AWS::SQS::Queue, DeletionPolicy: Retain, Properties: { QueueName: jobs } }
  Key: { Type: AWS::SecretsManager::Secret, DeletionPolicy: Retain, Properties: { Name: shop/key, SecretString: x } }
  Unnamed: { Type: AWS::SNS::Topic, DeletionPolicy: Retain }`;
const AFTER_RETAINED = toFunction('nodejs12.x').replace(
  'Properties',
  'DependsOn: [Orders, Logs, Jobs, Key, Unnamed], Properties',
);

for (const attempts of [1, 2])
  test(`--assume-existing adopts what the rollback has retained (attempts: ${attempts})`, async (t) => {
    const run = createDeployer(t);
    const text = CLUSTER + RETAINED + AFTER_RETAINED;
    for (let attempt = 0; attempt < attempts; attempt += 1)
      assert.equal((await run(text)).verdict, 'failed');
    const { verdict, errors } = await run(text, EXISTS);
    assert.deepEqual([verdict, errors], ['stable', []]);
  });

test('--assume-existing adopts nothing of another stack, or of a deleted one', async (t) => {
  const other = createDeployer(t);
  await other(CLUSTER + RETAINED + AFTER_RETAINED, { stackName: 'other' });
  assert.equal((await other(CLUSTER + RETAINED, EXISTS)).verdict, 'failed');

  const deleted = createDeployer(t);
  assert.equal((await deleted(CLUSTER + RETAINED, { remove: true })).verdict, 'stable');
  assert.equal((await deleted(CLUSTER + RETAINED, EXISTS)).verdict, 'failed');
});
