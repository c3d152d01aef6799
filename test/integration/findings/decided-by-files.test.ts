import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { toFiles } from '../../support/guessed-stacks.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from '../check/sample-project.ts';

function deploy(t: TestContext, files: Record<string, object>, ...args: string[]) {
  const directory = writeFiles(createTempDir(t), toFiles(files));
  const { result } = overcastJson(
    ['deploy', 'root.json', '--invent', '--ephemeral', '--runtime', 'simulation', ...args],
    directory,
  );
  return result.diagnosis
    .filter(({ severity }) => severity !== 'note')
    .map(({ severity, code, logicalId }) => `${severity} ${code} ${logicalId}`);
}

const toRole = (Service: string, Statement: object[]) => ({
  Type: 'AWS::IAM::Role',
  Properties: {
    AssumeRolePolicyDocument: {
      Statement: [{ Effect: 'Allow', Principal: { Service }, Action: 'sts:AssumeRole' }],
    },
    Policies: [
      {
        PolicyName: 'own',
        PolicyDocument: { Statement: Statement.map((one) => ({ Effect: 'Allow', ...one })) },
      },
    ],
  },
});

function findResource(resources, type: string) {
  const id = Object.keys(resources).find((one) => resources[one].Type === type) ?? '';
  return [id, resources[id]];
}

function withRole(Statement: object[], container: object = {}) {
  const resources = createServiceResources();
  const [id, task] = findResource(resources, 'AWS::ECS::TaskDefinition');
  task.Properties.ExecutionRoleArn = { 'Fn::GetAtt': ['Role', 'Arn'] };
  Object.assign(task.Properties.ContainerDefinitions[0], container);
  return { id, resources: { ...resources, Role: toRole('ecs-tasks.amazonaws.com', Statement) } };
}

test('user data is limited to 16,384 bytes before it is encoded', (t) => {
  for (const size of [16_384, 16_385]) {
    const data = {
      ImageId: 'ami-0aa10aa1',
      InstanceType: 't3.micro',
      UserData: { 'Fn::Base64': '#'.repeat(size) },
    };
    for (const [Type, Properties] of [
      ['AWS::EC2::Instance', data],
      ['AWS::EC2::LaunchTemplate', { LaunchTemplateData: data }],
    ]) {
      const found = deploy(t, { 'root.json': { Resources: { Host: { Type, Properties } } } });
      assert.deepEqual(found, size > 16_384 ? ['error SERVICE-REQUEST Host'] : []);
    }
  }
});

test('a secret in user data counts as empty', (t) => {
  for (const size of [16_384, 16_385]) {
    const UserData = { 'Fn::Base64': { 'Fn::Sub': `${'#'.repeat(size)}\${Password}` } };
    const Host = {
      Type: 'AWS::EC2::LaunchTemplate',
      Properties: { LaunchTemplateData: { ImageId: 'ami-0aa10aa1', UserData } },
    };
    const Parameters = { Password: { Type: 'String', NoEcho: true, Default: 'Zq9-secret' } };
    const found = deploy(t, { 'root.json': { Parameters, Resources: { Host } } });
    assert.deepEqual(found, size > 16_384 ? ['error SERVICE-REQUEST Host'] : []);
  }
});

describe('nested stacks', () => {
  const nest = (file: string, more = {}) => ({
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL: `https://templates.s3.amazonaws.com/${file}` },
    ...more,
  });
  const toParameter = (Name: string, Value: unknown) => ({
    Resources: {
      Stored: { Type: 'AWS::SSM::Parameter', Properties: { Name, Type: 'String', Value } },
    },
  });
  const run = (t: TestContext, Data: object, App: object, app: object) =>
    deploy(t, {
      'root.json': { Resources: { Data, App } },
      'rds.json': toParameter('/host', 'db'),
      'app.json': app,
    });

  test('a URL that nearly names a file beside its sibling is a warning', (t) => {
    const app = toParameter('/other', 'a');
    assert.deepEqual(run(t, nest('rds.yml'), nest('app.json'), app), [
      'warning OUTSIDE-DEPENDENCY Data',
    ]);
    assert.deepEqual(run(t, nest('vendor/rds.yml'), nest('app.json'), app), []);
  });

  test("a sibling's parameter needs an order, however it is read", (t) => {
    const Parameters = { Host: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/host' } };
    for (const app of [
      toParameter('/other', '{{resolve:ssm:/host}}'),
      { Parameters, ...toParameter('/other', { Ref: 'Host' }) },
    ]) {
      assert.deepEqual(run(t, nest('rds.json'), nest('app.json'), app), [
        'warning CREATED-TOO-EARLY App',
      ]);
      assert.deepEqual(run(t, nest('rds.json'), nest('app.json', { DependsOn: 'Data' }), app), []);
    }
  });
});

test('a custom resource that runs a task must pass its roles', (t) => {
  const { id, resources } = withRole([{ Action: 'logs:*', Resource: '*' }]);
  const run = (Action: string[]) => {
    const Caller = {
      Type: 'AWS::Lambda::Function',
      Properties: {
        Code: { S3Bucket: 'code', S3Key: 'a.zip' },
        Handler: 'index.handler',
        Runtime: 'nodejs24.x',
        Role: { 'Fn::GetAtt': ['CallerRole', 'Arn'] },
      },
    };
    const Create = {
      'Fn::Sub': `{"service":"ECS","action":"runTask","parameters":{"taskDefinition":"\${${id}}","launchType":"FARGATE","networkConfiguration":{"awsvpcConfiguration":{"subnets":["subnet-0aa1"]}}}}`,
    };
    const Migrate = {
      Type: 'Custom::AWS',
      Properties: { ServiceToken: { 'Fn::GetAtt': ['Caller', 'Arn'] }, Create },
    };
    const CallerRole = toRole('lambda.amazonaws.com', [{ Action, Resource: '*' }]);
    return deploy(t, { 'root.json': { Resources: { ...resources, Caller, CallerRole, Migrate } } });
  };
  assert.deepEqual(run(['ecs:RunTask']), ['warning JOB-FAILED Migrate']);
  assert.deepEqual(run(['ecs:RunTask', 'iam:PassRole']), []);
});

test('a replacement must start with the minimum of its scaling', (t) => {
  const toVersion = (ServiceName: string, DesiredCount?: number) => {
    const resources = createServiceResources();
    const [id, service] = findResource(resources, 'AWS::ECS::Service');
    Object.assign(service.Properties, { ServiceName, DesiredCount });
    const ResourceId = { 'Fn::Sub': `service/\${Cluster}/\${${id}.Name}` };
    const Properties = {
      MinCapacity: 3,
      MaxCapacity: 9,
      ServiceNamespace: 'ecs',
      ScalableDimension: 'ecs:service:DesiredCount',
      ResourceId,
    };
    return {
      Resources: {
        ...resources,
        Scaling: { Type: 'AWS::ApplicationAutoScaling::ScalableTarget', Properties },
      },
    };
  };
  const run = (count?: number) =>
    deploy(
      t,
      { 'root.json': toVersion('new', count), 'old.json': toVersion('old') },
      '--base',
      'old.json',
    );
  assert.match(`${run()}`, /^warning DOWNTIME \w+$/);
  assert.deepEqual(run(3), []);
});

describe('the placeholders of imports agree with the template', () => {
  const toImport = (name: string) => ({ 'Fn::ImportValue': name });

  for (const [arn, name] of [
    [
      'Base:ExportsOutputFnGetAttLogs0A1B2C3DArn4E5F6A7B',
      'Base:ExportsOutputRefLogs0A1B2C3D8C9D0E1F',
    ],
    ['shop-logs-arn', 'shop-logs-name'],
  ] as const)
    test(`for the log group ${name}`, (t) => {
      const Options = {
        'awslogs-group': toImport(name),
        'awslogs-region': 'us-east-1',
        'awslogs-stream-prefix': 'web',
      };
      const { resources } = withRole(
        [{ Action: ['logs:CreateLogStream', 'logs:PutLogEvents'], Resource: toImport(arn) }],
        {
          LogConfiguration: { LogDriver: 'awslogs', Options },
        },
      );
      assert.deepEqual(deploy(t, { 'root.json': { Resources: resources } }), []);
    });

  test('for a secret, unless the role may not read it at all', (t) => {
    const run = (Action: string) => {
      const Resource = {
        'Fn::Sub': `arn:aws:secretsmanager:\${AWS::Region}:\${AWS::AccountId}:secret:/shop/\${Stage}/*`,
      };
      const { resources } = withRole([{ Action, Resource }], {
        Secrets: [{ Name: 'KEY', ValueFrom: toImport('key-arn') }],
      });
      return deploy(t, {
        'root.json': {
          Parameters: { Stage: { Type: 'String', Default: 'prod' } },
          Resources: resources,
        },
      });
    };
    assert.deepEqual(run('secretsmanager:GetSecretValue'), []);
    assert.match(`${run('secretsmanager:DescribeSecret')}`, /TASK-NOT-ALLOWED/);
  });
});
