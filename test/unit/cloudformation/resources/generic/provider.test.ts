import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listResourcesOfType } from '../../../../../src/aws/resources/index.ts';
import { getSecretString } from '../../../../../src/aws/secretsmanager/index.ts';
import type { JsonObject, StackId } from '../../../../../src/base/common/index.ts';
import {
  assertDefined,
  isObject,
  SIMULATION_START_MS,
} from '../../../../../src/base/common/index.ts';
import type { GenericContext } from '../../../../../src/cloudformation/resources/generic/provider.ts';
import { createGenericProvider } from '../../../../../src/cloudformation/resources/generic/provider.ts';
import { parseResourceFailure } from '../../../../../src/cloudformation/resources/index.ts';
import { withManagedPassword } from '../../../../../src/cloudformation/resources/rds/managed-password.ts';
import type {
  HandlerRequest,
  ProgressEvent,
} from '../../../../../src/cloudformation/schemas/index.ts';
import { getAtDottedPath, openRegistry } from '../../../../../src/cloudformation/schemas/index.ts';
import { createGenericContexts, GENERIC_ENV } from '../../../../support/generic-resources.ts';
import { ROOT } from '../../../../support/root.ts';

const registry = openRegistry(ROOT);

function createContext(region = GENERIC_ENV.region): GenericContext {
  return createGenericContexts()({ ...GENERIC_ENV, region });
}

function request(desired: JsonObject, given: Partial<HandlerRequest> = {}): HandlerRequest {
  return {
    logicalId: 'Thing',
    stackId: 'arn:aws:cloudformation:us-east-1:123456789012:stack/demo/0' as StackId,
    stackName: 'demo',
    clientRequestToken: 'token-1',
    desired,
    startedAtMs: SIMULATION_START_MS,
    nowMs: SIMULATION_START_MS,
    ...given,
  };
}

function getFacts(typeName: string) {
  return assertDefined(registry.facts(typeName), `${typeName} is known`);
}

function getModel(event: ProgressEvent): JsonObject {
  assert.equal(event.status, 'SUCCESS', JSON.stringify(event));
  return assertDefined('model' in event ? event.model : undefined, 'a success has a model');
}

function create(typeName: string, desired: JsonObject = {}, context = createContext()): JsonObject {
  return getModel(createGenericProvider(getFacts(typeName), context).create(request(desired)));
}

test('attributes have the types in their schema', () => {
  const policy = create('AWS::IAM::ManagedPolicy');
  assert.equal(policy['AttachmentCount'], 0);
  assert.equal(policy['IsAttachable'], true);
  assert(Array.isArray(create('AWS::EC2::VPC')['CidrBlockAssociations']));
  assert(isObject(create('AWS::RDS::DBInstance')['Endpoint']));
});

test('a new VPC has no IPv6 block, and a subnet has the one that it was given', () => {
  assert.deepEqual(create('AWS::EC2::VPC')['Ipv6CidrBlocks'], []);
  const Ipv6CidrBlock = '2001:db8:1234:1a01::/64';
  const subnet = create('AWS::EC2::Subnet', { Ipv6CidrBlock });
  assert.deepEqual(subnet['Ipv6CidrBlocks'], [Ipv6CidrBlock]);
});

test('an omitted configuration has no attributes', () => {
  const bucket = create('AWS::S3::Bucket');
  assert.equal(bucket['MetadataTableConfiguration'], undefined);
});

test('partitions and domains match the region', () => {
  const context = createContext('cn-north-1');
  const model = create('AWS::S3::Bucket', { BucketName: 'b' }, context);
  assert.equal(model['Arn'], 'arn:aws-cn:s3:::b');
  assert.equal(model['DomainName'], 'b.s3.amazonaws.com.cn');
});

test('the same random state produces identical resources', () => {
  assert.deepEqual(create('AWS::EC2::VPC'), create('AWS::EC2::VPC'));
});

test('R17: a name conflict fails with the standard message', () => {
  const context = createContext();
  create('AWS::SSM::Parameter', { Name: '/web/url' }, context);
  const provider = createGenericProvider(getFacts('AWS::SSM::Parameter'), context);
  const second = request({ Name: '/web/url' }, { clientRequestToken: 'token-2' });
  assert.deepEqual(provider.create(second), {
    status: 'FAILED',
    errorCode: 'AlreadyExists',
    message: "Resource of type 'AWS::SSM::Parameter' with identifier '/web/url' already exists.",
    detail: { kind: 'name-conflict', values: { type: 'AWS::SSM::Parameter', name: '/web/url' } },
  });
});

test('0.6: a rejected request fails with the service’s message and creates nothing', () => {
  const context = createContext();
  const provider = createGenericProvider(getFacts('AWS::EC2::Volume'), context);
  const desired = { AvailabilityZone: 'us-east-1a', VolumeType: 'gp2', Iops: 300 };
  const rejected = {
    status: 'FAILED',
    errorCode: 'InvalidRequest',
    message: 'The parameter iops is not supported for gp2 volumes.',
    detail: {
      kind: 'invalid-request',
      path: ['Iops'],
      hint: 'Remove Iops, or set VolumeType to gp3, io1 or io2.',
    },
  };
  assert.deepEqual(provider.create(request(desired)), rejected);
  assert.deepEqual(provider.list(), []);

  const previous = getModel(
    provider.create(request({ ...desired, VolumeType: 'gp3', Iops: 3000 })),
  );
  assert.deepEqual(provider.update?.(request(desired, { previous })), rejected);
});

test('placeholders are never rejected', () => {
  const provider = createGenericProvider(getFacts('AWS::RDS::DBCluster'), createContext());
  const generated = provider.create(
    request({ Engine: 'engine-1' }, { placeholders: ['engine-1'] }),
  );
  assert.equal(generated.status, 'SUCCESS');
});

test('two inline policies with the same name are separate resources', () => {
  const context = createContext();
  const provider = createGenericProvider(getFacts('AWS::IAM::Policy'), context);
  for (const logicalId of ['A', 'B']) {
    const desired = { PolicyName: 'p', Roles: ['r'] };
    assert.equal(provider.create(request(desired, { logicalId })).status, 'SUCCESS');
  }
});

test('an update creates a new launch template version', () => {
  const context = createContext();
  const previous = create('AWS::EC2::LaunchTemplate', { VersionDescription: 'a' }, context);
  const provider = createGenericProvider(getFacts('AWS::EC2::LaunchTemplate'), context);
  const event = provider.update?.(request({ VersionDescription: 'b' }, { previous }));
  assert.equal(getModel(assertDefined(event, 'it can be updated'))['LatestVersionNumber'], '2');
});

test('the store is plain data', () => {
  const context = createContext();
  create('AWS::SQS::Queue', {}, context);
  assert.deepEqual(JSON.parse(JSON.stringify(context.store)), context.store);
});

test('versions are numbered per function', () => {
  const context = createContext();
  const versions = ['api', 'api', 'worker'].map(
    (FunctionName, index) =>
      getModel(
        createGenericProvider(getFacts('AWS::Lambda::Version'), context).create(
          request({ FunctionName }, { clientRequestToken: `token-${index}` }),
        ),
      )['Version'],
  );
  assert.deepEqual(versions, ['1', '2', '1']);
});

/** CIDR blocks of the VPC, an existing subnet and a new subnet, and the expected error. */
const subnets = [
  { network: '10.0.0.0/16', there: '10.0.0.0/24', wanted: '10.0.1.0/24' },
  { network: '10.0.0.0/16', there: '10.0.0.0/23', wanted: '10.0.1.0/24', says: /conflicts with/ },
  { network: '10.0.0.0/16', there: '10.0.0.0/24', wanted: '10.1.0.0/24', says: /is invalid/ },
  {
    network: '10.0.0.0/16',
    there: '10.0.0.0/24',
    wanted: '10.1.0.0/24',
    placeholders: '10.0.0.0/16',
  },
  {
    network: '10.0.0.0/16',
    there: '10.0.0.0/24',
    wanted: '10.0.0.0/24',
    placeholders: '10.0.0.0/24',
  },
] as const;
for (const { network, there, wanted, ...row } of subnets) {
  const { says, placeholders } = { says: undefined, placeholders: undefined, ...row };
  const generated = placeholders === undefined ? '' : `, ${placeholders} is a placeholder`;
  test(`EC2 InvalidSubnet: ${wanted} next to ${there} in ${network}${generated}`, () => {
    const context = createContext();
    const { VpcId } = create('AWS::EC2::VPC', { CidrBlock: network }, context) as { VpcId: string };
    create('AWS::EC2::Subnet', { VpcId, CidrBlock: there }, context);
    const event = createGenericProvider(getFacts('AWS::EC2::Subnet'), context).create(
      request(
        { VpcId, CidrBlock: wanted },
        {
          clientRequestToken: 'token-2',
          placeholders: placeholders === undefined ? [] : [placeholders],
        },
      ),
    );
    if (says === undefined) assert.equal(event.status, 'SUCCESS', JSON.stringify(event));
    else assert.match(event.status === 'FAILED' ? event.message : event.status, says);
  });
}

test('ELB PriorityInUse: a rule may not change to the priority of another, and may keep its own', () => {
  const context = createContext();
  const provider = createGenericProvider(
    getFacts('AWS::ElasticLoadBalancingV2::ListenerRule'),
    context,
  );
  const rule = (Priority: number) => ({
    ListenerArn: 'arn:l',
    Priority,
    Actions: [],
    Conditions: [{}],
  });
  provider.create(request(rule(1)));
  const previous = getModel(provider.create(request(rule(2), { clientRequestToken: 'token-2' })));
  const change = (priority: number) => provider.update?.(request(rule(priority), { previous }));
  assert.equal(change(2)?.status, 'SUCCESS');
  assert.deepEqual(change(1), {
    status: 'FAILED',
    errorCode: 'AlreadyExists',
    message: "Priority '1' is currently in use",
    detail: parseResourceFailure("Priority '1' is currently in use"),
  });
});

test('a managed password secret is created and deleted with its database', () => {
  const context = createContext();
  const secrets = () => listResourcesOfType(context.store, 'AWS::SecretsManager::Secret');
  const database = createGenericProvider(getFacts('AWS::RDS::DBInstance'), context);
  const provider = withManagedPassword(database, context.store);
  const desired = { Engine: 'postgres', ManageMasterUserPassword: true, MasterUsername: 'shop' };
  const previous = getModel(provider.create(request(desired)));
  const arn = String(getAtDottedPath(previous, 'MasterUserSecret.SecretArn'));
  assert.deepEqual(
    secrets().map(([identifier]) => identifier),
    [arn],
  );
  assert.match(
    getSecretString(context.store, arn) ?? '',
    /^{"username":"shop","password":"\w{32}"}$/,
  );
  assert.equal(provider.delete(request(desired, { previous })).status, 'SUCCESS');
  assert.deepEqual(secrets(), []);
});

const parts: readonly [typeName: string, name: string, owner: string][] = [
  ['AWS::Amplify::Branch', 'BranchName', 'AppId'],
  ['AWS::ApiGateway::Model', 'Name', 'RestApiId'],
  ['AWS::AppSync::DataSource', 'Name', 'ApiId'],
  ['AWS::CodeArtifact::Repository', 'RepositoryName', 'DomainName'],
  ['AWS::Kinesis::StreamConsumer', 'ConsumerName', 'StreamARN'],
  ['AWS::RDS::DBProxyTargetGroup', 'TargetGroupName', 'DBProxyName'],
  ['AWS::Transfer::User', 'UserName', 'ServerId'],
  ['AWS::VpcLattice::Listener', 'Name', 'ServiceIdentifier'],
];

for (const [typeName, name, owner] of parts) {
  test(`the name of an ${typeName} is unique only within its ${owner}`, () => {
    const provider = createGenericProvider(getFacts(typeName), createContext());
    const answers = ['test', 'live', 'live'].map((within, index) =>
      provider.create(
        request({ [name]: 'default', [owner]: within }, { logicalId: `Part${index}` }),
      ),
    );
    assert.deepEqual(
      answers.map(({ status }) => status),
      ['SUCCESS', 'SUCCESS', 'FAILED'],
    );
  });
}
