/** The responses of an account with the Copilot environment of `copilot.ts`. */
import type { JsonObject } from '../../src/base/common/index.ts';
import { createCopilotAddons, createCopilotEnvironment, createCopilotService } from './copilot.ts';
import { CONNECTOR_ARN, createInventoryService } from './inventory.ts';
import { createMigration, ROLE_ARN, SERVICE_ARN, toArn } from './migration.ts';

export const NAME_SERVERS = ['ns-1.awsdns-01.org'];
const INGRESS_ARN = toArn('apprunner', 'vpcingressconnection/api/1');
const IDS: { readonly [logicalId: string]: string } = {
  Service: SERVICE_ARN,
  VpcConnector: CONNECTOR_ARN,
  AppRunnerVpcIngressConnection: INGRESS_ARN,
  AddonsStack: toArn('cloudformation', 'stack/addons/1'),
  InstanceRole: 'shop-test-api-InstanceRole',
  ServiceSecurityGroup: 'sg-01',
  EnvironmentSecurityGroup: 'sg-02',
  NatGateway1Attachment: '192.0.2.1',
  NatGateway2Attachment: '192.0.2.2',
};

export const toTags = (tags: { readonly [name: string]: string }) =>
  Object.entries(tags).map(([name, Value]) => ({ Key: `copilot-${name}`, Value }));

export function describeStack(StackName: string, tags: JsonObject[], others: JsonObject = {}) {
  const StackId = toArn('cloudformation', `stack/${StackName}/1`);
  return { StackName, StackId, StackStatus: 'UPDATE_COMPLETE', Tags: tags, ...others };
}

function createStacks() {
  const tags = { application: 'shop', environment: 'test' };
  const workloadTags = toTags({ ...tags, service: 'api' });
  const exports = { VpcId: 'VPC-id', PrivateSubnets: 'a,b', EnvironmentSecurityGroup: 'sg-02' };
  const workload = describeStack('shop-test-api', workloadTags);
  const options = { alias: 'api.example.com', isPrivate: true, addons: 'https://example.com/a' };
  return [
    { description: workload, template: createCopilotService(options) },
    {
      description: describeStack('addons', workloadTags, { ParentId: workload.StackId }),
      template: createCopilotAddons(),
    },
    {
      description: describeStack('shop-test', toTags(tags), {
        Parameters: ['NATWorkloads', 'AppRunnerPrivateWorkloads', 'Aliases'].map((key) => ({
          ParameterKey: key,
          ParameterValue: 'api',
        })),
        Outputs: Object.entries(exports).map(([OutputKey, OutputValue]) => ({
          ...{ OutputKey, OutputValue },
          ExportName: `shop-test-${OutputKey}`,
        })),
      }),
      template: createCopilotEnvironment(),
    },
    ...[
      describeStack('shop-infrastructure-roles', toTags({ application: 'shop' })),
      describeStack('shop-prod', toTags({ ...tags, environment: 'prod' })),
      describeStack('blog-test', toTags({ ...tags, application: 'blog' })),
    ].map((description) => ({ description, template: { Resources: {} } })),
  ];
}

export function createAccountResponses() {
  const stacks = createStacks();
  const findTemplate = ({ StackName }: JsonObject) =>
    stacks.find(({ description }) => description.StackId === StackName)?.template;
  const { Service, VpcConnector = {}, DNSTarget, domains } = createInventoryService();
  const records = domains.flatMap((one) => [one.record ?? [], ...one.validationRecords].flat());
  const trust = JSON.stringify(createMigration().instanceRole?.trustBefore);
  return {
    'apprunner:ListServices': { ServiceSummaryList: [Service] },
    'apprunner:DescribeService': { Service },
    'apprunner:DescribeVpcConnector': { VpcConnector },
    'apprunner:DescribeAutoScalingConfiguration': { AutoScalingConfiguration: { MinSize: 2 } },
    'apprunner:ListTagsForResource': {
      Tags: toTags({ application: 'shop', environment: 'test', service: 'api' }),
    },
    'apprunner:ListVpcIngressConnections': {
      VpcIngressConnectionSummaryList: [{ VpcIngressConnectionArn: INGRESS_ARN }],
    },
    'apprunner:DescribeVpcIngressConnection': {
      VpcIngressConnection: { VpcIngressConnectionArn: INGRESS_ARN, Status: 'AVAILABLE' },
    },
    'apprunner:DescribeCustomDomains': {
      DNSTarget,
      CustomDomains: domains.map(({ name, validationRecords }) => ({
        DomainName: name,
        Status: 'active',
        EnableWWWSubdomain: true,
        CertificateValidationRecords: validationRecords.map((one) => ({
          Name: `${one.name}.`,
          Value: one.value,
        })),
      })),
    },
    'wafv2:GetWebACLForResource': {},
    'logs:DescribeLogGroups': ({ logGroupNamePrefix = '' }: JsonObject) => ({
      logGroups: [{ logGroupName: logGroupNamePrefix }],
    }),
    'acm:ListCertificates': {},
    'route53:ListHostedZones': { HostedZones: [{ Id: '/hostedzone/Z1', Name: 'example.com.' }] },
    'route53:GetHostedZone': { DelegationSet: { NameServers: NAME_SERVERS } },
    'route53:ListResourceRecordSets': {
      ResourceRecordSets: records.map(({ name, type, value, ttl }) => ({
        ...{ Name: `${name}.`, Type: type, TTL: ttl },
        ResourceRecords: [{ Value: value }],
      })),
    },
    'cloudformation:DescribeStacks': { Stacks: stacks.map(({ description }) => description) },
    'cloudformation:GetTemplate': (input: JsonObject) => ({
      TemplateBody: JSON.stringify(findTemplate(input)),
    }),
    'cloudformation:ListStackResources': (input: JsonObject) => ({
      StackResourceSummaries: Object.entries(findTemplate(input)?.Resources ?? {}).map(
        ([id, resource]) => ({
          LogicalResourceId: id,
          ResourceType: (resource as { Type: string }).Type,
          PhysicalResourceId: IDS[id] ?? `${id}-id`,
        }),
      ),
    }),
    'ec2:DescribeNatGateways': {
      NatGateways: [1, 2].map((n) => ({
        NatGatewayAddresses: [{ PublicIp: `192.0.2.${n}`, AllocationId: `eipalloc-${n}` }],
      })),
    },
    'ec2:DescribeVpcs': { Vpcs: [{}] },
    'ec2:DescribeSecurityGroups': { SecurityGroups: [{ GroupId: 'sg-01' }] },
    'ecr:BatchGetImage': { images: [{ imageManifest: '{"layers":[]}' }] },
    'iam:GetRole': {
      Role: {
        Arn: ROLE_ARN,
        AssumeRolePolicyDocument: encodeURIComponent(trust),
        PermissionsBoundary: { PermissionsBoundaryArn: 'arn:aws:iam::aws:policy/PowerUserAccess' },
      },
    },
    'iam:ListRolePolicies': { PolicyNames: ['inline'] },
    'iam:GetRolePolicy': { PolicyDocument: encodeURIComponent('{"Id":"inline"}') },
    'iam:ListAttachedRolePolicies': { AttachedPolicies: [{ PolicyArn: 'arn' }] },
    'iam:GetPolicy': { Policy: { DefaultVersionId: 'v2' } },
    'iam:GetPolicyVersion': {
      PolicyVersion: { Document: encodeURIComponent('{"Id":"attached"}') },
    },
  };
}
