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
