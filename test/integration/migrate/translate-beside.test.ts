// Law: `translate` agrees with a deployment of the source and the translation, or says why it could not check.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { createTempDir, overcast } from '../../support/command.ts';
import { ANSWERS, IMAGE, SWITCH } from '../../support/translation.ts';

const PLACE = ['--account', '111122223333', '--region', 'eu-west-1'];
const ref = (Ref: string) => ({ Ref });
const declare = (type: string, Properties: object = {}, rest = {}) => ({
  Type: `AWS::${type}`,
  Properties,
  ...rest,
});

interface Shape {
  hasNat?: boolean;
  hasGateway?: boolean;
  hasKey?: boolean;
  isRetired?: boolean;
  isSplit?: boolean;
}

function createNetwork({ hasNat = true, hasGateway = true }: Shape) {
  const VpcId = ref('Vpc');
  const resources: Record<string, object> = {
    Vpc: declare('EC2::VPC', { CidrBlock: '10.2.0.0/16', EnableDnsHostnames: true }),
  };
  for (const [at, id] of ['InnerA', 'InnerB', 'OuterA', 'OuterB'].entries()) {
    const table = `${id.slice(0, -1)}Table`;
    resources[id] = declare('EC2::Subnet', {
      VpcId,
      CidrBlock: `10.2.${at}.0/24`,
      AvailabilityZone: `eu-west-1${'ab'[at % 2]}`,
    });
    resources[table] = declare('EC2::RouteTable', { VpcId });
    resources[`${id}Link`] = declare('EC2::SubnetRouteTableAssociation', {
      SubnetId: ref(id),
      RouteTableId: ref(table),
    });
  }
  if (!hasGateway) return resources;
  const later = { DependsOn: 'Attachment' };
  const route = (table: string, target: object) =>
    declare(
      'EC2::Route',
      { RouteTableId: ref(table), DestinationCidrBlock: '0.0.0.0/0', ...target },
      later,
    );
  return {
    ...resources,
    Gateway: declare('EC2::InternetGateway'),
    Attachment: declare('EC2::VPCGatewayAttachment', { VpcId, InternetGatewayId: ref('Gateway') }),
    Out: route('OuterTable', { GatewayId: ref('Gateway') }),
    Ip: declare('EC2::EIP'),
    Nat: declare(
      'EC2::NatGateway',
      { SubnetId: ref('OuterA'), AllocationId: { 'Fn::GetAtt': ['Ip', 'AllocationId'] } },
      later,
    ),
    ...(hasNat && { Through: route('InnerTable', { NatGatewayId: ref('Nat') }) }),
  };
}

const ALARM = {
  Namespace: 'AWS/AppRunner',
  MetricName: '5xxStatusResponses',
  Statistic: 'Sum',
  Period: 60,
  EvaluationPeriods: 1,
  Threshold: 1,
  ComparisonOperator: 'GreaterThanThreshold',
};

function createService({ hasKey, isRetired, isSplit }: Shape) {
  const get = (id: string) => (isSplit ? { 'Fn::ImportValue': id } : ref(id));
  const trust = (...Service: string[]) => ({
    Statement: [{ Effect: 'Allow', Action: 'sts:AssumeRole', Principal: { Service } }],
  });
  const inside = (path: string) => ({ Metadata: { 'aws:cdk:path': `App/Web/${path}` } });
  const egress = { IpProtocol: 'tcp', FromPort: 5432, ToPort: 5432, CidrIp: '10.2.0.0/16' };
  return {
    Key: declare('KMS::Key'),
    Secret: declare('SecretsManager::Secret', {
      GenerateSecretString: {},
      ...(hasKey && { KmsKeyId: ref('Key') }),
    }),
    Clients: declare('EC2::SecurityGroup', {
      GroupDescription: 'Clients',
      VpcId: get('Vpc'),
      SecurityGroupEgress: [egress],
    }),
    Link: declare('AppRunner::VpcConnector', {
      Subnets: [get('InnerA'), get('InnerB')],
      SecurityGroups: [ref('Clients')],
    }),
    Role: declare(
      'IAM::Role',
      {
        AssumeRolePolicyDocument: trust('tasks.apprunner.amazonaws.com', 'ecs-tasks.amazonaws.com'),
        Policies: [
          {
            PolicyName: 'read',
            PolicyDocument: {
              Statement: [
                { Effect: 'Allow', Action: ['secretsmanager:*', 'kms:*'], Resource: '*' },
              ],
            },
          },
        ],
      },
      inside('InstanceRole/Resource'),
    ),
    ...(isRetired && {
      Old: declare('RDS::DBInstance', {
        Engine: 'postgres',
        EngineVersion: '11.5',
        DBInstanceClass: 'db.t3.micro',
        AllocatedStorage: '20',
        MasterUsername: 'shop',
        ManageMasterUserPassword: true,
      }),
    }),
    Errors: declare('CloudWatch::Alarm', ALARM),
    Web: declare(
      'AppRunner::Service',
      {
        InstanceConfiguration: { InstanceRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
        HealthCheckConfiguration: { Protocol: 'HTTP', HealthyThreshold: 2 },
        NetworkConfiguration: {
          EgressConfiguration: { EgressType: 'VPC', VpcConnectorArn: ref('Link') },
        },
        SourceConfiguration: {
          ImageRepository: {
            ImageIdentifier: `public.ecr.aws/shop/web@${IMAGE.split('@')[1]}`,
            ImageRepositoryType: 'ECR_PUBLIC',
            ImageConfiguration: {
              RuntimeEnvironmentSecrets: [{ Name: 'TOKEN', Value: ref('Secret') }],
            },
          },
        },
      },
      inside('Resource'),
    ),
  };
}

function openProject(t: TestContext, shape: Shape, decisions: object = {}) {
  const folder = createTempDir(t);
  const write = (name: string, content: object) =>
    writeFileSync(join(folder, name), JSON.stringify(content));
  const [network, service] = [createNetwork(shape), createService(shape)];
  const Outputs = Object.fromEntries(
    ['Vpc', 'InnerA', 'InnerB'].map((id) => [id, { Value: ref(id), Export: { Name: id } }]),
  );
  if (shape.isSplit) write('network.json', { Resources: network, Outputs });
  write('source.json', { Resources: { ...(!shape.isSplit && network), ...service } });
  write('decisions.yml', {
    ...ANSWERS,
    subnets: null,
    env_sg: 'join',
    secrets_kms_keys: [],
    ...decisions,
  });
  const run = (...args: string[]) => overcast([...args, ...PLACE], folder);
  const deploy = (file: string, ...rest: string[]) =>
    JSON.parse(
      run('deploy', file, '--runtime', 'simulation', '--invent', '--output', 'json', ...rest)
        .stdout,
    );
  return {
    write,
    deploy,
    translate: (...rest: string[]) =>
      run('migrate', 'translate', 'source.json', '--out', 'out', ...rest),
    readReport: () => readFileSync(join(folder, 'out/REPORT.md'), 'utf8'),
    /** Deploys the source, and returns the parameters that place the translation in it. */
    deploySource() {
      const files = [...(shape.isSplit ? ['network.json'] : []), 'source.json'];
      const all = files.flatMap((file) => deploy(file, '--assume-existing').stacks[0].resources);
      const find = (...ids: string[]) =>
        ids.map((id) => all.find(({ logicalId }) => logicalId === id).physicalId).join();
      return [
        '--parameter-overrides',
        `VpcId=${find('Vpc')}`,
        `TaskSubnetIds=${find('InnerA', 'InnerB')}`,
        `LoadBalancerSubnetIds=${find('OuterA', 'OuterB')}`,
        `JoinedClientsId=${find('Clients')}`,
        `SecretTokenArn=${find('Secret')}`,
        `TaskRoleArn=arn:aws:iam::111122223333:role/${find('Role')}`,
      ];
    },
  };
}

function runsTasks({ deploy }: ReturnType<typeof openProject>, values: string[]): boolean {
  if (deploy('out/template.yml', ...values).verdict !== 'stable') return false;
  const { verdict, diagnosis } = deploy('out/template.yml', ...values, 'StartTasks=true');
  return (
    verdict === 'stable' && !diagnosis.some(({ code }: { code: string }) => /^TASK-/.test(code))
  );
}

const FAULTS = [{}, { hasNat: false }, { hasGateway: false }, { hasKey: true }];
const LAYOUTS = await fc.sample(fc.record({ isRetired: fc.boolean(), isSplit: fc.boolean() }), {
  seed: 4,
  numRuns: FAULTS.length,
});

for (const [at, fault] of FAULTS.entries()) {
  const shape = { ...LAYOUTS[at], ...fault };
  test(`the proof agrees with a deployment beside ${JSON.stringify(shape)}`, (t) => {
    const project = openProject(t, shape);
    const { code, stdout } = project.translate('--output', 'json');
    assert.deepEqual(
      [code, JSON.parse(stdout).routes],
      [at === 0 ? 0 : 1, { checked: true }],
      stdout,
    );
    assert.equal(runsTasks(project, project.deploySource()), code === 0);
  });
}

test('routes that were not checked are named last, and change no exit code', (t) => {
  const { translate } = openProject(t, { hasNat: false }, { subnets: ANSWERS['subnets'] });
  const { code, stdout } = translate();
  assert.equal(code, 0);
  assert.match(stdout, /were not checked, because the decisions name other subnets[^\n]*\n$/);
  assert.equal(JSON.parse(translate('--output', 'json').stdout).routes.checked, false);
});

test('the report leaves out the alarm of another service', (t) => {
  const project = openProject(t, {});
  const service = createService({});
  const Admin = { ...service.Web, Metadata: undefined };
  const Dimensions = [{ Name: 'ServiceName', Value: 'admin' }];
  project.write('source.json', {
    Resources: {
      ...createNetwork({}),
      ...service,
      Admin: { ...Admin, Properties: { ...Admin.Properties, ServiceName: 'admin' } },
      AdminErrors: declare('CloudWatch::Alarm', { ...ALARM, Dimensions }),
    },
  });
  project.translate('--service', 'Web');
  assert.match(project.readReport(), /will not cover the ECS service: Errors \([\w:]+\)\./);
});

test('the report names what is tied to the service, and its removal step keeps ECS working', (t) => {
  const project = openProject(t, { isSplit: true, isRetired: true }, { background_work: SWITCH });
  assert.equal(project.translate().code, 0);
  const report = project.readReport();
  for (const expected of [
    /Remove only the resource Web/,
    /construct App\/Web: it owns App\/Web\/InstanceRole/,
    /will not cover the ECS service: Errors/,
    /Clients limits the outbound traffic/,
    /## Cutover.*trust policy.*RunBackgroundWork=true/s,
  ])
    assert.match(report, expected);
  const values = project.deploySource();
  const { Web: _removed, ...Resources } = createService({ isSplit: true, isRetired: true });
  project.write('source.json', { Resources });
  assert.equal(project.deploy('source.json').verdict, 'stable');
  assert.ok(runsTasks(project, values));
});
