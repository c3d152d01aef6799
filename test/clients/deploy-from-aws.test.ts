import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { EC2 } from '@aws-sdk/client-ec2';
import { ECR } from '@aws-sdk/client-ecr';
import { ECS } from '@aws-sdk/client-ecs';
import { IAM } from '@aws-sdk/client-iam';
import { SecretsManager } from '@aws-sdk/client-secrets-manager';
import { SSM } from '@aws-sdk/client-ssm';
import { parse } from 'yaml';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createDependentStack, REGION, TRUST, toPolicy } from '../support/account-facts.ts';
import { ROOT } from '../support/root.ts';
import { createClients, startMoto } from './support.ts';

test('deploy --from-aws reads an account from moto', async (t) => {
  const moto = await startMoto();
  t.after(() => moto.close());
  const clients = createClients(moto.url, REGION);
  t.after(() => clients.close());
  const config = {
    endpoint: moto.url,
    region: REGION,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  };
  const [ec2, ecr, iam, ssm] = [
    new EC2(config),
    new ECR(config),
    new IAM(config),
    new SSM(config),
  ] as const;

  const VpcId = (await ec2.createVpc({ CidrBlock: '10.0.0.0/16' })).Vpc?.VpcId;
  const SubnetId = (await ec2.createSubnet({ VpcId, CidrBlock: '10.0.0.0/24' })).Subnet?.SubnetId;
  const RouteTableId = (await ec2.createRouteTable({ VpcId })).RouteTable?.RouteTableId;
  await ec2.associateRouteTable({ RouteTableId, SubnetId });
  const { Subnet: publicSubnet } = await ec2.createSubnet({ VpcId, CidrBlock: '10.0.1.0/24' });
  const { RouteTable: publicTable } = await ec2.createRouteTable({ VpcId });
  const GatewayId = (await ec2.createInternetGateway({})).InternetGateway?.InternetGatewayId;
  const inPublicTable = { RouteTableId: publicTable?.RouteTableId };
  await ec2.attachInternetGateway({ VpcId, InternetGatewayId: GatewayId });
  await ec2.associateRouteTable({ ...inPublicTable, SubnetId: publicSubnet?.SubnetId });
  await ec2.createRoute({ ...inPublicTable, DestinationCidrBlock: '0.0.0.0/0', GatewayId });
  const { NatGateway } = await ec2.createNatGateway({ SubnetId: publicSubnet?.SubnetId });
  const route = { RouteTableId, DestinationCidrBlock: '0.0.0.0/0' };
  await ec2.createRoute({ ...route, NatGatewayId: NatGateway?.NatGatewayId });
  await ec2.createVpcEndpoint({
    VpcId,
    VpcEndpointType: 'Gateway',
    ServiceName: `com.amazonaws.${REGION}.s3`,
    RouteTableIds: [String(RouteTableId)],
  });
  const { GroupId } = await ec2.createSecurityGroup({
    VpcId,
    GroupName: 'web',
    Description: 'web',
  });

  const RoleName = 'execution';
  const allow = (...Action: string[]) => toPolicy({ Effect: 'Allow', Action, Resource: '*' });
  await iam.createRole({ RoleName, AssumeRolePolicyDocument: TRUST });
  await iam.putRolePolicy({
    RoleName,
    PolicyName: 'start',
    PolicyDocument: allow('ecr:*', 'logs:*'),
  });
  const { Policy } = await iam.createPolicy({
    PolicyName: 'read',
    PolicyDocument: allow('ssm:*', 'secretsmanager:*'),
  });
  await iam.attachRolePolicy({ RoleName, PolicyArn: Policy?.Arn });

  await ssm.putParameter({ Name: '/shop/tag', Type: 'String', Value: '1' });
  await ssm.putParameter({ Name: '/shop/key', Type: 'SecureString', Value: 'hidden-key' });
  await new SecretsManager(config).createSecret({
    Name: 'shop/db',
    SecretString: '{"password":"hidden"}',
  });
  await new CloudWatchLogs(config).createLogGroup({ logGroupName: '/shop/web' });
  await new ECS(config).createCluster({ clusterName: 'shared' });
  await ecr.createRepository({ repositoryName: 'shop' });
  const mediaType = 'application/vnd.docker.distribution.manifest.v2+json';
  const imageManifest = JSON.stringify({ schemaVersion: 2, mediaType, layers: [] });
  await ecr.putImage({ repositoryName: 'shop', imageTag: '1', imageManifest });

  const createStack = (StackName: string, template: object, Parameters: object[] = []) =>
    new CloudFormation(config).createStack({
      StackName,
      TemplateBody: JSON.stringify(template),
      Parameters,
    });
  const Queue = { Type: 'AWS::SQS::Queue', Properties: {} };
  await createStack('network', {
    Resources: { Queue },
    Outputs: { Id: { Value: SubnetId, Export: { Name: 'subnet' } } },
  });
  const template = createDependentStack(String(GroupId));
  await createStack(
    'web',
    { Parameters: { Count: template.Parameters.Count }, Resources: { Queue } },
    [{ ParameterKey: 'Count', ParameterValue: '3' }],
  );
  writeFileSync(join(clients.home, 'web.json'), JSON.stringify(template));

  const deploy = async (...options: string[]): Promise<ResultDocument> => {
    const args = [
      join(ROOT, 'bin/overcast-cfn.js'),
      'deploy',
      'web.json',
      '--output',
      'json',
      ...options,
    ];
    const { stdout, stderr } = await clients.run(process.execPath, args);
    assert.notEqual(stdout, '', stderr);
    return JSON.parse(stdout);
  };
  const listTitles = ({ diagnosis }: ResultDocument) =>
    diagnosis.map(({ title }) => title).join('\n');

  const stable = await deploy(
    '--from-aws',
    '--endpoint-url',
    moto.url,
    '--save-scenario',
    'account.yml',
  );
  assert.deepEqual(
    [stable.verdict, stable.stacks[0]?.operation],
    ['stable', 'UPDATE'],
    JSON.stringify(stable.diagnosis),
  );
  assert.match(stable.assumptions.join('\n'), /Count keeps its previous value "3"/);
  assert.doesNotMatch(stable.assumptions.join('\n'), /Subnet|Security group|Role|Log group|SSM/);
  const saved = readFileSync(join(clients.home, 'account.yml'), 'utf8');
  assert.doesNotMatch(saved, /hidden/);
  assert.equal(Object.keys(parse(saved).world.resources).length, 9);

  await ssm.putParameter({ Name: '/shop/tag', Type: 'String', Value: '2', Overwrite: true });
  assert.match(listTitles(await deploy('--from-aws')), /shop:2/);
  await ec2.deleteRoute(route);
  assert.match(
    JSON.stringify((await deploy('--from-aws')).diagnosis),
    new RegExp(`${RouteTableId}.+has no route`),
  );

  await moto.close();
  assert.equal((await deploy('--scenario', 'account.yml')).verdict, 'stable');
});
