// Creates resources in moto, and reads them as `--from-aws` does.

import assert from 'node:assert/strict';
import { ACM } from '@aws-sdk/client-acm';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { EC2 } from '@aws-sdk/client-ec2';
import { ECR } from '@aws-sdk/client-ecr';
import { ECS } from '@aws-sdk/client-ecs';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import { IAM } from '@aws-sdk/client-iam';
import { KMS } from '@aws-sdk/client-kms';
import { S3 } from '@aws-sdk/client-s3';
import { SecretsManager } from '@aws-sdk/client-secrets-manager';
import { SSM } from '@aws-sdk/client-ssm';
import { type AccountReader, openAccountReader } from '../../../src/base/sdk/index.ts';
import { type Item, REGION } from '../../integration/account/account-state.ts';
import { type Handlers, reject, toReadError } from '../../integration/account/fake-account.ts';
import type { Resources } from './project.ts';
import { mapReferences } from './split.ts';

const CLIENTS = {
  acm: ACM,
  cloudformation: CloudFormation,
  ec2: EC2,
  ecr: ECR,
  ecs: ECS,
  elb: ElasticLoadBalancingV2,
  iam: IAM,
  kms: KMS,
  logs: CloudWatchLogs,
  s3: S3,
  secrets: SecretsManager,
  ssm: SSM,
};

type Clients = Record<keyof typeof CLIENTS, Item>;

export interface MotoAccount {
  readonly url: string;
  readonly aws: Clients;
  /** Each resource as `<type> <physical ID>`, for Cloud Control. */
  readonly identifiers: Set<string>;
  /** The importing stacks by export. */
  readonly importers: Map<string, string[]>;
}

export function connectToMoto(url: string): MotoAccount {
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const config = { endpoint: url, region: REGION, credentials, forcePathStyle: true };
  const clients = Object.entries(CLIENTS).map(([name, Client]) => [
    name,
    new Client({ ...config, maxAttempts: 1 }),
  ]);
  return { url, aws: Object.fromEntries(clients), identifiers: new Set(), importers: new Map() };
}

const toPermission = ({ CidrIp, SourceSecurityGroupId: GroupId, GroupId: _, ...ports }: Item) => ({
  ...ports,
  ...(CidrIp ? { IpRanges: [{ CidrIp }] } : { UserIdGroupPairs: [{ GroupId }] }),
});

const putProviders = ({ ecs }: Clients, cluster: string, properties: Item) =>
  ecs.putClusterCapacityProviders({
    cluster,
    capacityProviders: properties.CapacityProviders ?? [],
    defaultCapacityProviderStrategy: (properties.DefaultCapacityProviderStrategy ?? []).map(
      (one: Item) => ({ capacityProvider: one.CapacityProvider, weight: one.Weight }),
    ),
  });

/** Returns the value of `Ref`, or the attributes with that value as `''`. */
type Creator = (aws: Clients, properties: Item, name: string) => Promise<string | Item>;

/** moto's CloudFormation lacks some of these types, and ignores properties of others. */
const CREATORS: Record<string, Creator> = {
  async VPC({ ec2 }, { CidrBlock }) {
    const { VpcId } = (await ec2.createVpc({ CidrBlock })).Vpc;
    await ec2.modifyVpcAttribute({ VpcId, EnableDnsHostnames: { Value: true } });
    return VpcId;
  },
  InternetGateway: async ({ ec2 }) =>
    (await ec2.createInternetGateway({})).InternetGateway.InternetGatewayId,
  VPCGatewayAttachment: ({ ec2 }, input) => ec2.attachInternetGateway(input),
  RouteTable: async ({ ec2 }, input) => (await ec2.createRouteTable(input)).RouteTable.RouteTableId,
  Route: ({ ec2 }, input) => ec2.createRoute(input),
  Subnet: async ({ ec2 }, input) => (await ec2.createSubnet(input)).Subnet.SubnetId,
  SubnetRouteTableAssociation: ({ ec2 }, input) => ec2.associateRouteTable(input),
  EIP: ({ ec2 }, input) => ec2.allocateAddress(input),
  NatGateway: async ({ ec2 }, input) => (await ec2.createNatGateway(input)).NatGateway.NatGatewayId,
  VPCEndpoint: ({ ec2 }, input) => ec2.createVpcEndpoint(input),
  async SecurityGroup({ ec2 }, input, name) {
    const { VpcId, GroupName = name, GroupDescription: Description } = input;
    const { GroupId } = await ec2.createSecurityGroup({ VpcId, GroupName, Description });
    const toInput = (rules: Item[]) => ({ GroupId, IpPermissions: rules.map(toPermission) });
    const { SecurityGroupIngress: ingress, SecurityGroupEgress: egress } = input;
    if (ingress) await ec2.authorizeSecurityGroupIngress(toInput(ingress));
    if (egress) {
      await ec2.revokeSecurityGroupEgress(toInput([{ IpProtocol: '-1', CidrIp: '0.0.0.0/0' }]));
      await ec2.authorizeSecurityGroupEgress(toInput(egress));
    }
    return GroupId;
  },
  SecurityGroupIngress: ({ ec2 }, rule) =>
    ec2.authorizeSecurityGroupIngress({
      GroupId: rule.GroupId,
      IpPermissions: [toPermission(rule)],
    }),
  Certificate: async ({ acm }, { DomainName, ValidationMethod }) =>
    (await acm.requestCertificate({ DomainName, ValidationMethod })).CertificateArn,
  LoadBalancer: async ({ elb }, input, Name) =>
    (await elb.createLoadBalancer({ Name, ...input })).LoadBalancers[0].LoadBalancerArn,
  Listener: async ({ elb }, input) => (await elb.createListener(input)).Listeners[0].ListenerArn,
  ListenerRule: ({ elb }, input) => elb.createRule(input),
  TargetGroup: async ({ elb }, input, Name) =>
    (await elb.createTargetGroup({ Name, ...input })).TargetGroups[0].TargetGroupArn,
  async Key({ kms }, { KeyPolicy }) {
    const { KeyId, Arn } = (await kms.createKey({ Policy: JSON.stringify(KeyPolicy) })).KeyMetadata;
    return { '': KeyId, Arn };
  },
  Secret: async ({ secrets }, { Name, KmsKeyId }, name) =>
    (await secrets.createSecret({ Name: Name ?? name, KmsKeyId, SecretString: 'hidden' })).ARN,
  async Parameter({ ssm }, input) {
    await ssm.putParameter(input);
    return input.Name;
  },
  async LogGroup({ logs }, { LogGroupName }, name) {
    await logs.createLogGroup({ logGroupName: LogGroupName ?? name });
    return LogGroupName ?? name;
  },
  async Role({ iam }, input, name) {
    const { RoleName = name, Policies } = input;
    const AssumeRolePolicyDocument = JSON.stringify(input.AssumeRolePolicyDocument);
    const { Arn } = (await iam.createRole({ RoleName, AssumeRolePolicyDocument })).Role;
    for (const { PolicyName, PolicyDocument: policy } of Policies) {
      await iam.putRolePolicy({ RoleName, PolicyName, PolicyDocument: JSON.stringify(policy) });
    }
    return { '': RoleName, Arn };
  },
  async Cluster(aws, input, name) {
    const { ClusterName: clusterName = name } = input;
    await aws.ecs.createCluster({ clusterName });
    await putProviders(aws, clusterName, input);
    return clusterName;
  },
};

/** Creates the resources outside any stack. Returns their values by the `key` of a reference. */
export async function createResources(account: MotoAccount, prefix: string, resources: Resources) {
  const values: Record<string, string> = {};
  for (const [id, { Type, Properties }] of Object.entries(resources)) {
    const create = CREATORS[Type.split('::')[2]] ?? assert.fail(`Cannot create ${Type}`);
    const input = mapReferences(Properties, ({ key }) => values[key]);
    const result = await create(account.aws, input, `${prefix}-${id}`);
    const attributes = typeof result === 'string' ? { '': result } : result;
    for (const [name, value] of Object.entries(attributes)) values[id + name] = value;
    account.identifiers.add(`${Type} ${values[id]}`);
  }
  return values;
}

export async function pushImage({ aws }: MotoAccount, repositoryName: string, imageTag: string) {
  const mediaType = 'application/vnd.docker.distribution.manifest.v2+json';
  const imageManifest = JSON.stringify({ schemaVersion: 2, mediaType, layers: [] });
  await aws.ecr.putImage({ repositoryName, imageTag, imageManifest });
}

/** Returns the URL of the template, as `aws cloudformation package` does. */
export async function uploadTemplate({ aws }: MotoAccount, Bucket: string, template: Item) {
  await aws.s3.createBucket({ Bucket, CreateBucketConfiguration: { LocationConstraint: REGION } });
  await aws.s3.putObject({ Bucket, Key: 'nested.json', Body: JSON.stringify(template) });
  return `https://${Bucket}.s3.amazonaws.com/nested.json`;
}

export async function createStack(
  account: MotoAccount,
  StackName: string,
  template: Item,
  parameters: Record<string, string> = {},
): Promise<void> {
  const { cloudformation } = account.aws;
  const TemplateBody = JSON.stringify(template);
  const Parameters = Object.entries(parameters).map(([ParameterKey, ParameterValue]) => ({
    ParameterKey,
    ParameterValue,
  }));
  await cloudformation.createStack({ StackName, TemplateBody, Parameters });
  for (const [, name = ''] of TemplateBody.matchAll(/"Fn::ImportValue":"(.+?)"/g)) {
    account.importers.set(name, [...new Set(account.importers.get(name)).add(StackName)]);
  }
  const { StackResourceSummaries } = await cloudformation.listStackResources({ StackName });
  for (const { ResourceType, PhysicalResourceId, LogicalResourceId } of StackResourceSummaries) {
    account.identifiers.add(`${ResourceType} ${PhysicalResourceId}`);
    if (ResourceType !== 'AWS::ECS::Cluster') continue;
    await putProviders(
      account.aws,
      PhysicalResourceId,
      template.Resources[LogicalResourceId].Properties,
    );
  }
}

/** The calls that moto lacks. */
function createMocks({ identifiers, importers }: MotoAccount): Handlers {
  return {
    'cloudcontrol:GetResource': ({ TypeName, Identifier }) =>
      identifiers.has(`${TypeName} ${Identifier}`)
        ? { TypeName, ResourceDescription: { Identifier, Properties: '{}' } }
        : reject('ResourceNotFoundException'),
    'cloudformation:ListImports': ({ ExportName }) => ({
      Imports:
        importers.get(ExportName) ??
        reject('ValidationError', `Export '${ExportName}' is not imported by any stack.`),
    }),
  };
}

/** Changes the responses in which moto differs from AWS. */
const CORRECTIONS: Handlers = {
  // AWS returns a question mark for each character outside ASCII.
  'cloudformation:GetTemplate': (output) => ({
    ...output,
    TemplateBody: output.TemplateBody.replace(/\P{ASCII}/gu, '?'),
  }),
};

/** Reads moto with the product's reader. Without `allowed`, each action is allowed. */
export async function openMotoReader(
  account: MotoAccount,
  allowed?: readonly string[],
): Promise<AccountReader> {
  const moto: Item = await openAccountReader({ endpointUrl: account.url, region: REGION });
  const mocks = createMocks(account);
  const deny = () => reject('AccessDenied');
  async function* send(method: 'read' | 'readPages', ...call: [string, string, Item]) {
    const action = `${call[0]}:${call[1]}`;
    const mock = allowed?.includes(action) === false ? deny : mocks[action];
    if (mock === undefined) {
      const pages = method === 'read' ? [moto.read(...call)] : moto.readPages(...call);
      for await (const page of pages) yield CORRECTIONS[action]?.(page) ?? page;
      return;
    }
    try {
      yield mock(call[2]);
    } catch (error) {
      throw toReadError(action, error);
    }
  }
  return {
    ...moto,
    read: async (...call: [string, string, Item]) => (await send('read', ...call).next()).value,
    readPages: (...call: [string, string, Item]) => send('readPages', ...call),
  } as unknown as AccountReader;
}
