import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deleteStacks, deploy } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const BUCKET = 'Data: { Type: AWS::S3::Bucket, Properties: { BucketName: data-1 } }';
const topic = (name: string) =>
  `Topic: { Type: AWS::SNS::Topic, Properties: { DisplayName: ${name} } }`;
const exporting = (name: string) =>
  `Outputs: { Name: { Value: exported, Export: { Name: ${name} } } }`;

type Stacks = { readonly [name: string]: string };

/** Deploys the stacks in order, then deletes them in one command. */
async function deployAndDelete(t: TestContext, stacks: Stacks, scenario = '{}') {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const scenarioFile = join(folder, 'scenario.yml');
  writeFileSync(scenarioFile, scenario);
  for (const [key, text] of Object.entries(stacks)) {
    const stackName = key.split(' ')[0] ?? '';
    const target = join(folder, `${stackName}.yml`);
    writeFileSync(target, text);
    const common = { target, stackName, stateDir, scenario: scenarioFile, predict: false };
    assert.equal((await deploy(common)).result.verdict, 'stable', key);
  }
  const notes: string[] = [];
  const stackNames = [...new Set(Object.keys(stacks).map((key) => key.split(' ')[0] ?? ''))];
  const { result } = await deleteStacks({ stateDir, stackNames, note: (text) => notes.push(text) });
  const statuses = result.stacks.map(({ stackName, status }) => `${stackName} ${status}`);
  const at = (name: string) => result.stacks.find(({ stackName }) => stackName === name);
  return { result, statuses, at, notes, stateDir };
}

test('independent stacks are deleted concurrently', async (t) => {
  const { at, result } = await deployAndDelete(t, {
    first: `Resources: { ${topic('first')} }`,
    second: `Resources: { ${topic('second')} }`,
  });
  assert.equal(result.verdict, 'stable');
  assert.equal(at('first')?.startedAt, at('second')?.startedAt);
});

test('a cluster cannot be deleted while a standalone Fargate task runs', async (t) => {
  const { result, statuses } = await deployAndDelete(
    t,
    {
      jobs: `Resources:
        Cluster: { Type: AWS::ECS::Cluster }
        Job: { Type: AWS::ECS::TaskDefinition, Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512', ContainerDefinitions: [{ Name: job, Image: job }] } }`,
    },
    'world: { running_tasks: [{ cluster: Cluster, task_definition: Job }] }',
  );
  assert.deepEqual(statuses, ['jobs DELETE_FAILED']);
  assert.match(JSON.stringify(result), /The Cluster cannot be deleted while Tasks are active/);
});

test('a subnet and a security group cannot be deleted while tasks of another stack use them', async (t) => {
  const folder = createTempDir(t);
  const common = { stateDir: join(folder, 'state'), predict: false };
  const create = async (stackName: string, text: string) => {
    const target = join(folder, `${stackName}.yml`);
    writeFileSync(target, text);
    assert.equal((await deploy({ ...common, target })).result.verdict, 'stable');
  };
  await create(
    'net',
    `Resources:
      Network: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
      Gateway: { Type: AWS::EC2::InternetGateway }
      Attached: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Network, InternetGatewayId: !Ref Gateway } }
      Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Network } }
      Out: { Type: AWS::EC2::Route, DependsOn: Attached, Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway } }
      Of: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { RouteTableId: !Ref Table, SubnetId: !Ref Used } }
      Free: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Network, CidrBlock: 10.0.0.0/24 } }
      Used: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Network, CidrBlock: 10.0.1.0/24 } }
      Group: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: web, VpcId: !Ref Network } }
      S: { Type: AWS::SSM::Parameter, Properties: { Name: /subnet, Type: String, Value: !Ref Used } }
      G: { Type: AWS::SSM::Parameter, Properties: { Name: /group, Type: String, Value: !Ref Group } }`,
  );
  await create(
    'web',
    `Resources:
      Task: { Type: AWS::ECS::TaskDefinition, Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512', ContainerDefinitions: [{ Name: web, Image: web }] } }
      Service: { Type: AWS::ECS::Service, Properties: { LaunchType: FARGATE, TaskDefinition: !Ref Task, NetworkConfiguration: { AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: ['{{resolve:ssm:/subnet}}'], SecurityGroups: ['{{resolve:ssm:/group}}'] } } } }`,
  );
  const remove = async (...stackNames: readonly string[]) =>
    (await deleteStacks({ ...common, stackNames })).result;
  const { stacks, diagnosis } = await remove('net');
  assert.equal(stacks[0]?.status, 'DELETE_FAILED');
  assert.deepEqual(diagnosis.map(({ logicalId }) => logicalId).sort(), ['Group', 'Used']);
  const rest = await remove('web', 'net');
  assert.deepEqual(
    rest.stacks.map(({ status }) => status),
    ['DELETE_COMPLETE', 'DELETE_COMPLETE'],
  );
});

test('C12: an importing stack is deleted before the exporting stack, regardless of creation order', async (t) => {
  const { at, statuses } = await deployAndDelete(t, {
    imports: `Resources: { ${topic('first')} }`,
    exports: `Resources: { ${topic('second')} }\n${exporting('name')}`,
    'imports again': `Resources: { ${topic('!ImportValue name')} }`,
  });
  assert.deepEqual(statuses, ['imports DELETE_COMPLETE', 'exports DELETE_COMPLETE']);
  assert.equal(at('exports')?.startedAt, at('imports')?.finishedAt);
});

test('C12: an exporting stack is not deleted if its importer fails to delete', async (t) => {
  const { result, statuses, notes } = await deployAndDelete(
    t,
    {
      exports: `Resources: { ${topic('second')} }\n${exporting('name')}`,
      imports: `Resources: { ${topic('!ImportValue name')}, ${BUCKET} }`,
    },
    'world: { not_empty: [Data] }',
  );
  assert.equal(result.verdict, 'failed');
  assert.deepEqual(statuses, ['imports DELETE_FAILED']);
  const why = 'Delete canceled. Cannot delete export name as it is in use by imports.';
  assert.deepEqual(notes, [`Stack exports was not deleted: ${why}`]);
  assert.deepEqual(result.skippedStacks, [
    { stackName: 'exports', reason: 'importer', blockedBy: 'imports' },
  ]);
});

test('C12: deleting stacks that import from each other is rejected', async (t) => {
  const { result } = await deployAndDelete(t, {
    one: `Resources: { ${topic('first')} }\n${exporting('a')}`,
    two: `Resources: { ${topic('!ImportValue a')} }\n${exporting('b')}`,
    'one again': `Resources: { ${topic('!ImportValue b')} }\n${exporting('a')}`,
  });
  assert.equal(result.verdict, 'invalid');
  assert.match(result.stacks[0]?.failure?.reason ?? '', /^Delete canceled\. Cannot delete export /);
});

test('L46: `retainResources` accepts only resources that failed to delete', async (t) => {
  const scenario = 'world: { not_empty: [Data] }';
  const { stateDir } = await deployAndDelete(t, { web: `Resources: { ${BUCKET} }` }, scenario);
  const remove = async (...retainResources: readonly string[]) =>
    (await deleteStacks({ stateDir, stackNames: ['web'], retainResources })).result.stacks[0];
  assert.match(
    (await remove('Data', 'Other'))?.failure?.reason ?? '',
    /^The specified resources to retain must be in a valid state\./,
  );
  assert.equal((await remove('Data'))?.status, 'DELETE_COMPLETE');
});

const CLUSTER = 'Cluster: { Type: AWS::ECS::Cluster, Properties: { ClusterName: web } }';
const HOST =
  'Host: { Type: AWS::EC2::Instance, Properties: { ImageId: ami-1, InstanceType: t3.small, SubnetId: subnet-1, IamInstanceProfile: host, UserData: { Fn::Base64: "#!/bin/sh\\necho ECS_CLUSTER=web >> /etc/ecs/ecs.config" } } }';

test('L44: a cluster with container instances cannot be deleted unless they depend on it', async (t) => {
  const { at, result } = await deployAndDelete(t, { web: `Resources: { ${CLUSTER}, ${HOST} }` });
  const why = 'The Cluster cannot be deleted while Container Instances are active or draining.';
  assert.equal(at('web')?.failure?.reason, why);
  const [fix] = result.diagnosis.flatMap((finding) => finding.fix ?? []);
  assert.equal(fix?.patch?.[0]?.path, '/Resources/Host/DependsOn/-');
  const waiting = HOST.replace('Properties', 'DependsOn: Cluster, Properties');
  const after = await deployAndDelete(t, { web: `Resources: { ${CLUSTER}, ${waiting} }` });
  assert.equal(after.result.verdict, 'stable');
});

test('L45: a retained subnet blocks the deletion of its VPC, and the fix changes its DeletionPolicy', async (t) => {
  const vpc = 'Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }';
  const subnet =
    'Subnet: { Type: AWS::EC2::Subnet, DeletionPolicy: Retain, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24 } }';
  const { at, result } = await deployAndDelete(t, { web: `Resources: { ${vpc}, ${subnet} }` });
  assert.match(
    at('web')?.failure?.reason ?? '',
    /^The vpc 'vpc-\w+' has dependencies and cannot be/,
  );
  const [fix] = result.diagnosis.flatMap((finding) => finding.fix ?? []);
  assert.equal(fix?.tried.verdict, 'stable');
  assert.equal(fix?.patch?.[0]?.path, '/Resources/Subnet/DeletionPolicy');
});

test('L45: the fix for a retained database retains its dependencies instead of deleting it', async (t) => {
  const template = `Resources:
    Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
    Group: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: data, VpcId: !Ref Vpc } }
    Db: { Type: AWS::RDS::DBInstance, DeletionPolicy: Retain, Properties: { Engine: postgres, DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: app, ManageMasterUserPassword: true, VPCSecurityGroups: [!Ref Group] } }`;
  const { statuses, result } = await deployAndDelete(t, { web: template });
  assert.deepEqual(statuses, ['web DELETE_FAILED']);
  const [fix] = result.diagnosis.flatMap((finding) => finding.fix ?? []);
  assert.equal(fix?.tried.verdict, 'stable');
  const kept = fix?.patch?.map(({ path, value }) => `${path} ${value}`);
  assert.deepEqual(kept, [
    '/Resources/Group/DeletionPolicy Retain',
    '/Resources/Vpc/DeletionPolicy Retain',
  ]);
});

test('L44: a role cannot be deleted before an instance profile that names it literally, and the fix adds DependsOn', async (t) => {
  const trust = `{ Statement: [{ Effect: Allow, Principal: { Service: ec2.amazonaws.com }, Action: 'sts:AssumeRole' }] }`;
  const template = `Resources:
    Profile: { Type: AWS::IAM::InstanceProfile, Properties: { Roles: [host] } }
    Role: { Type: AWS::IAM::Role, Properties: { RoleName: host, AssumeRolePolicyDocument: ${trust} } }
    Host: { Type: AWS::EC2::Instance, Properties: { ImageId: ami-1, InstanceType: t3.small, IamInstanceProfile: !Ref Profile } }`;
  const { at, result } = await deployAndDelete(t, { web: template });
  assert.match(at('web')?.failure?.reason ?? '', /must remove roles from instance profile first/);
  const [fix] = result.diagnosis.flatMap((finding) => finding.fix ?? []);
  assert.equal(fix?.tried.verdict, 'stable');
  assert.equal(fix?.patch?.[0]?.path, '/Resources/Profile/DependsOn/-');
});

const PROTECTED: readonly (readonly [type: string, properties: string, at: string])[] = [
  [
    'AWS::DynamoDB::Table',
    'DeletionProtectionEnabled: true, BillingMode: PAY_PER_REQUEST, AttributeDefinitions: [{ AttributeName: id, AttributeType: S }], KeySchema: [{ AttributeName: id, KeyType: HASH }]',
    'DeletionProtectionEnabled',
  ],
  [
    'AWS::RDS::DBCluster',
    'DeletionProtection: true, Engine: aurora-mysql, MasterUsername: shop, ManageMasterUserPassword: true',
    'DeletionProtection',
  ],
  [
    'AWS::ElasticLoadBalancingV2::LoadBalancer',
    "Subnets: [subnet-1, subnet-2], LoadBalancerAttributes: [{ Key: idle_timeout.timeout_seconds, Value: '60' }, { Key: deletion_protection.enabled, Value: 'true' }]",
    'LoadBalancerAttributes/1/Value',
  ],
];

for (const [type, properties, at] of PROTECTED) {
  test(`L45: deletion protection blocks the deletion of ${type}, and the verified fix disables it`, async (t) => {
    const text = `Resources: { It: { Type: ${type}, Properties: { ${properties} } } }`;
    const { at: end, result } = await deployAndDelete(t, { web: text });
    assert.match(end('web')?.failure?.reason ?? '', /protect/);
    const [fix] = result.diagnosis.flatMap((finding) => finding.fix ?? []);
    assert.equal(fix?.tried.verdict, 'stable');
    assert.equal(fix?.patch?.[0]?.path, `/Resources/It/Properties/${at}`);
  });
}
