export interface SdkService {
  /** The suffix of the `@aws-sdk/client-*` package. */
  readonly package: string;
  readonly client: string;
  /** The operations that may be sent to an AWS account. The SDK bundle contains no other command. */
  readonly reads: readonly string[];
  /**
   * Whether `serve` answers for this service, which puts its schemas in the bundle. A list limits
   * the schemas of a large service to those operations.
   */
  readonly served: boolean | readonly string[];
}

/**
 * The parts of the AWS SDK that the package contains, by IAM service prefix. The build reads this
 * file, so it must not import anything.
 */
export const SDK_SERVICES = {
  acm: {
    package: 'acm',
    client: 'ACMClient',
    reads: ['DescribeCertificate', 'ListCertificates'],
    served: false,
  },
  'application-autoscaling': {
    package: 'application-auto-scaling',
    client: 'ApplicationAutoScalingClient',
    reads: ['DescribeScalableTargets'],
    served: false,
  },
  apprunner: {
    package: 'apprunner',
    client: 'AppRunnerClient',
    reads: [
      'DescribeAutoScalingConfiguration',
      'DescribeCustomDomains',
      'DescribeService',
      'DescribeVpcConnector',
      'DescribeVpcIngressConnection',
      'ListOperations',
      'ListServices',
      'ListTagsForResource',
      'ListVpcIngressConnections',
    ],
    served: true,
  },
  cloudcontrol: {
    package: 'cloudcontrol',
    client: 'CloudControlClient',
    reads: ['GetResource'],
    served: false,
  },
  cloudformation: {
    package: 'cloudformation',
    client: 'CloudFormationClient',
    reads: [
      'DescribeEvents',
      'DescribeStackEvents',
      'DescribeStacks',
      'GetTemplate',
      'ListExports',
      'ListImports',
      'ListStackInstances',
      'ListStackResources',
      'ListStackSetOperations',
    ],
    served: true,
  },
  cloudtrail: {
    package: 'cloudtrail',
    client: 'CloudTrailClient',
    reads: ['LookupEvents'],
    served: false,
  },
  cloudwatch: {
    package: 'cloudwatch',
    client: 'CloudWatchClient',
    reads: ['DescribeAlarms', 'GetMetricStatistics'],
    served: false,
  },
  ec2: {
    package: 'ec2',
    client: 'EC2Client',
    reads: [
      'DescribeDhcpOptions',
      'DescribeInternetGateways',
      'DescribeNatGateways',
      'DescribeRouteTables',
      'DescribeSecurityGroupVpcAssociations',
      'DescribeSecurityGroups',
      'DescribeSubnets',
      'DescribeVpcAttribute',
      'DescribeVpcEndpoints',
      'DescribeVpcs',
    ],
    served: [
      'DescribeAvailabilityZones',
      'DescribeRouteTables',
      'DescribeSecurityGroups',
      'DescribeSubnets',
      'DescribeVpcs',
      'DescribeVpnGateways',
    ],
  },
  ecr: {
    package: 'ecr',
    client: 'ECRClient',
    reads: [
      'BatchGetImage',
      'DescribeImages',
      'DescribePullThroughCacheRules',
      'GetRegistryPolicy',
      'GetRepositoryPolicy',
    ],
    served: true,
  },
  'ecr-public': {
    package: 'ecr-public',
    client: 'ECRPUBLICClient',
    reads: ['DescribeImages'],
    served: false,
  },
  ecs: {
    package: 'ecs',
    client: 'ECSClient',
    reads: [
      'DescribeCapacityProviders',
      'DescribeClusters',
      'DescribeContainerInstances',
      'DescribeGateway',
      'DescribeServiceDeployments',
      'DescribeServiceRevisions',
      'DescribeServices',
      'DescribeTaskDefinition',
      'DescribeTasks',
      'ListClusters',
      'ListContainerInstances',
      'ListServiceDeployments',
      'ListServices',
      'ListTasks',
    ],
    served: true,
  },
  elasticloadbalancing: {
    package: 'elastic-load-balancing-v2',
    client: 'ElasticLoadBalancingV2Client',
    reads: [
      'DescribeListenerCertificates',
      'DescribeListeners',
      'DescribeLoadBalancerAttributes',
      'DescribeLoadBalancers',
      'DescribeRules',
      'DescribeTargetGroups',
      'DescribeTargetHealth',
    ],
    served: true,
  },
  iam: {
    package: 'iam',
    client: 'IAMClient',
    reads: [
      'GetPolicy',
      'GetPolicyVersion',
      'GetRole',
      'GetRolePolicy',
      'ListAttachedRolePolicies',
      'ListRolePolicies',
      'SimulatePrincipalPolicy',
    ],
    served: false,
  },
  kms: {
    package: 'kms',
    client: 'KMSClient',
    reads: ['DescribeKey', 'GetKeyPolicy', 'ListGrants'],
    served: false,
  },
  logs: {
    package: 'cloudwatch-logs',
    client: 'CloudWatchLogsClient',
    reads: [
      'DescribeDeliveries',
      'DescribeDeliveryDestinations',
      'DescribeDeliverySources',
      'DescribeLogGroups',
      'DescribeLogStreams',
      'GetLogEvents',
    ],
    served: true,
  },
  route53: {
    package: 'route-53',
    client: 'Route53Client',
    reads: [
      'GetChange',
      'GetHostedZone',
      'ListHostedZones',
      'ListHostedZonesByName',
      'ListResourceRecordSets',
    ],
    served: false,
  },
  s3: { package: 's3', client: 'S3Client', reads: ['GetBucketLocation'], served: true },
  secretsmanager: {
    package: 'secrets-manager',
    client: 'SecretsManagerClient',
    reads: ['DescribeSecret', 'GetResourcePolicy'],
    served: false,
  },
  servicediscovery: {
    package: 'servicediscovery',
    client: 'ServiceDiscoveryClient',
    reads: ['ListNamespaces', 'ListServices'],
    served: false,
  },
  ssm: {
    package: 'ssm',
    client: 'SSMClient',
    reads: ['DescribeParameters', 'GetParameter'],
    served: true,
  },
  sts: { package: 'sts', client: 'STSClient', reads: ['GetCallerIdentity'], served: true },
  wafv2: {
    package: 'wafv2',
    client: 'WAFV2Client',
    reads: ['GetWebACLForResource'],
    served: false,
  },
} as const satisfies { readonly [prefix: string]: SdkService };

export type ServiceName = keyof typeof SDK_SERVICES;

export type ReadOperation<Service extends ServiceName> =
  (typeof SDK_SERVICES)[Service]['reads'][number];

/** For example, `ecs:DescribeTasks`. */
export type ReadAction = {
  [Service in ServiceName]: `${Service}:${ReadOperation<Service>}`;
}[ServiceName];
