/** The inventories of the Copilot service in `migration.ts`, before and after the handoff. */
import type { JsonObject } from '../../src/base/common/index.ts';
import type {
  AppRunnerService,
  Handoff,
  Inventory,
  InventoryStack,
  RebuildFacts,
  StackResource,
} from '../../src/features/migrate/index.ts';
import {
  createAppRunnerService,
  createMigration,
  IMAGE,
  LOCATION,
  NOW,
  ROLE_ARN,
  SERVICE_ARN,
  toArn,
} from './migration.ts';

export const CONNECTOR_ARN = toArn('apprunner', `vpcconnector/shop-test-api/1/${'3'.repeat(32)}`);
const TARGET = 'abcdefghij.us-east-1.awsapprunner.com';
const ZONE = { id: 'Z0123456789', name: 'example.com' };

export function createInventoryService(changes: Partial<AppRunnerService> = {}): AppRunnerService {
  const tags = {
    'copilot-application': 'shop',
    'copilot-environment': 'test',
    'copilot-service': 'api',
  };
  return {
    Service: createAppRunnerService(),
    VpcConnector: {
      VpcConnectorName: 'shop-test-api',
      VpcConnectorArn: CONNECTOR_ARN,
      VpcConnectorRevision: 1,
      Subnets: ['subnet-03', 'subnet-04'],
      SecurityGroups: ['sg-01', 'sg-02'],
      Status: 'ACTIVE',
    },
    VpcIngressConnections: [],
    AutoScalingConfiguration: { MinSize: 2, MaxSize: 10, MaxConcurrency: 100 },
    DNSTarget: TARGET,
    domains: [
      {
        name: 'api.example.com',
        hasWwwSubdomain: true,
        zone: ZONE,
        record: { name: 'api.example.com', type: 'CNAME', value: TARGET, ttl: 60 },
        validationRecords: createMigration().domain?.validationRecords ?? [],
      },
    ],
    tags: { [SERVICE_ARN]: tags, [CONNECTOR_ARN]: tags },
    workload: 'api',
    logRetentionDays: 30,
    blockers: [],
    ...changes,
  };
}

export function createResource(
  logicalId: string,
  type: string,
  physicalId: string,
  properties: JsonObject = {},
): StackResource {
  return { logicalId, type, physicalId, properties };
}

export function createStack(
  name: string,
  kind: InventoryStack['kind'],
  resources: readonly StackResource[],
  others: Partial<InventoryStack> = {},
): InventoryStack {
  const id = toArn('cloudformation', `stack/${name}/00000000-0000-4000-8000-000000000000`);
  return { name, id, kind, status: 'UPDATE_COMPLETE', resources, ...others };
}

function createStacks(): readonly InventoryStack[] {
  const getArn = (logicalId: string) => ({ 'Fn::GetAtt': [logicalId, 'Arn'] });
  const subnets = ['PublicSubnet1', 'PublicSubnet2', 'PrivateSubnet1', 'PrivateSubnet2'];
  const addons = createStack(
    'shop-test-api-AddonsStack',
    'addons',
    [createResource('Table', 'AWS::DynamoDB::Table', 'shop-test-api-orders')],
    { parent: 'shop-test-api', workload: 'api' },
  );
  const workload = [
    createResource('AccessRole', 'AWS::IAM::Role', 'shop-test-api-AccessRole'),
    createResource('InstanceRole', 'AWS::IAM::Role', 'shop-test-api-InstanceRole'),
    createResource('Service', 'AWS::AppRunner::Service', SERVICE_ARN),
    createResource('VpcConnector', 'AWS::AppRunner::VpcConnector', CONNECTOR_ARN),
    createResource('ServiceSecurityGroup', 'AWS::EC2::SecurityGroup', 'sg-01'),
    createResource('OrdersSNSTopic', 'AWS::SNS::Topic', toArn('sns', 'orders')),
    createResource('AddonsStack', 'AWS::CloudFormation::Stack', addons.id),
    createResource('EnvControllerRole', 'AWS::IAM::Role', 'shop-test-api-EnvControllerRole'),
    createResource('EnvControllerFunction', 'AWS::Lambda::Function', 'shop-test-api-Controller', {
      Role: getArn('EnvControllerRole'),
    }),
    createResource('EnvControllerAction', 'Custom::EnvControllerFunction', 'envcontoller/api', {
      ServiceToken: getArn('EnvControllerFunction'),
    }),
  ];
  return [
    createStack('shop-test-api', 'workload', workload, { workload: 'api' }),
    addons,
    createStack('shop-test', 'environment', [
      createResource('VPC', 'AWS::EC2::VPC', 'vpc-01'),
      ...subnets.map((name, index) =>
        createResource(name, 'AWS::EC2::Subnet', `subnet-0${index + 1}`, { VpcId: 'vpc-01' }),
      ),
      createResource('Cluster', 'AWS::ECS::Cluster', 'shop-test-Cluster'),
      createResource('EnvironmentSecurityGroup', 'AWS::EC2::SecurityGroup', 'sg-02'),
    ]),
    createStack('shop-infrastructure-roles', 'app', [
      createResource('AdministrationRole', 'AWS::IAM::Role', 'shop-adminrole'),
    ]),
  ];
}

/** A service with a connector, a custom domain and add-ons, which Copilot still owns. */
export function createInventory(changes: Partial<Inventory> = {}): Inventory {
  return {
    kind: 'inventory',
    ...LOCATION,
    capturedAt: NOW,
    copilot: { app: 'shop', env: 'test' },
    services: [createInventoryService()],
    stacks: createStacks(),
    Certificates: [],
    gaps: [],
    ...changes,
  };
}

export function createHandoff(changes: Partial<Handoff> = {}): Handoff {
  return {
    kind: 'handoff',
    ...LOCATION,
    checkedAt: NOW,
    app: 'shop',
    env: 'test',
    serviceArn: SERVICE_ARN,
    imageIdentifier: IMAGE,
    planHash: '0'.repeat(64),
    stacks: ['shop-test-api', 'shop-test'],
    environment: {
      vpcId: 'vpc-01',
      cluster: 'shop-test-Cluster',
      publicSubnets: ['subnet-01', 'subnet-02'],
    },
    serviceSecurityGroup: 'sg-01',
    root: 'adopt/infra',
    addresses: {
      [SERVICE_ARN]: 'aws_apprunner_service.api',
      'shop-test-api-InstanceRole': 'aws_iam_role.api_instance_role',
      [`${ZONE.id}_api.example.com_CNAME`]: 'aws_route53_record.api_example_com',
      [`${ZONE.id}__1.api.example.com_CNAME`]: 'aws_route53_record._1_api_example_com',
    },
    ...changes,
  };
}

/** The same service after the handoff. */
export function createRebuildInventory(
  changes: Partial<Inventory> = {},
  facts: Partial<RebuildFacts> = {},
): Inventory {
  const publish = { Effect: 'Allow', Action: 'sns:Publish', Resource: toArn('sns', 'orders') };
  const fromGroups = ['sg-01', 'sg-02'].map((GroupId) => ({ GroupId }));
  const rebuild = {
    handoff: createHandoff(),
    image: IMAGE,
    instanceRole: {
      arn: ROLE_ARN,
      trustPolicy: createMigration().instanceRole?.trustBefore ?? {},
      policies: [{ Version: '2012-10-17', Statement: [publish] }],
    },
    secretKeys: [],
    vpcHasIpv6: false,
    SecurityGroups: [
      { GroupId: 'sg-01', IpPermissions: [] },
      { GroupId: 'sg-02', IpPermissions: [{ IpProtocol: '-1', UserIdGroupPairs: fromGroups }] },
    ],
    zones: [ZONE],
    ...facts,
  };
  return createInventory({ stacks: [], rebuild, ...changes });
}

/** Removes the VPC connector, so that the subnets are a decision. */
export function withDefaultEgress(inventory: Inventory): Inventory {
  const { VpcConnector: _, Service, ...service } = inventory.services[0];
  const NetworkConfiguration = {
    ...Service.NetworkConfiguration,
    EgressConfiguration: { EgressType: 'DEFAULT' as const },
  };
  return {
    ...inventory,
    services: [{ ...service, Service: { ...Service, NetworkConfiguration } }],
  };
}
