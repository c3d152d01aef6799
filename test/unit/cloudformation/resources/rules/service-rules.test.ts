import type { JsonObject, JsonValue } from '../../../../../src/base/common/index.ts';
import { type Row, testRows } from '../../../../support/request-rows.ts';

const UNRESOLVED = { 'Fn::GetAtt': ['Other', 'Arn'] };
const redirect = (to: JsonObject): JsonObject => ({
  DefaultActions: [{ Type: 'redirect', RedirectConfig: { StatusCode: 'HTTP_301', ...to } }],
});
const HTTP = { Protocol: 'HTTP', Port: 80 };
const HTTPS = { Protocol: 'HTTPS', Port: 443, Certificates: [{ CertificateArn: UNRESOLVED }] };
const REDIRECT = 'DefaultActions/0/RedirectConfig';
const LOOP = 'The redirect configuration is not valid because it creates a loop.';
const listeners: readonly Row[] = [
  ['a redirect from HTTP to HTTPS', { ...HTTP, ...redirect({ Protocol: 'HTTPS', Port: '443' }) }],
  ['to another host', { ...HTTP, ...redirect({ Host: 'shop.example.com' }) }],
  ['an unresolved port', { ...HTTP, ...redirect({ Port: UNRESOLVED }) }],
  ['a redirect loop', { ...HTTP, ...redirect({ Query: 'a=b' }) }, LOOP, REDIRECT],
  ['its own port', { ...HTTP, ...redirect({ Protocol: 'HTTP', Port: '80' }) }, LOOP, REDIRECT],
  [
    'a redirect from HTTPS to HTTP',
    { ...HTTPS, ...redirect({ Protocol: 'HTTP', Port: '80' }) },
    'You cannot redirect HTTPS to HTTP.',
    `${REDIRECT}/Protocol`,
  ],
  [
    'an empty parameter for a certificate',
    { ...HTTPS, Certificates: [{ CertificateArn: '' }] },
    "Certificate ARN '' is not valid",
    'Certificates/0/CertificateArn',
  ],
];
const paths = (...values: readonly string[]): JsonObject => ({
  Field: 'path-pattern',
  Values: [...values],
});
const host = { Field: 'host-header', HostHeaderConfig: { Values: ['a.example', 'b.example'] } };
const listenerRules: readonly Row[] = [
  ['five values', { Conditions: [paths('/a', '/b', '/c'), host] }],
  [
    'six values, over all conditions',
    { Conditions: [paths('/a', '/b', '/c', '/d'), host] },
    "A rule can only have '5' condition values and regex values",
    'Conditions',
  ],
];

const GROUP = { Protocol: 'HTTP', Port: 80, VpcId: UNRESOLVED };
const TCP = { ...GROUP, Protocol: 'TCP' };
const attribute = (Key: string, Value: string) => ({ TargetGroupAttributes: [{ Key, Value }] });
const groups: readonly Row[] = [
  ['for HTTP', GROUP],
  ['for a function', { TargetType: 'lambda' }],
  ['an unresolved type', { TargetType: UNRESOLVED }],
  [
    'without a protocol',
    { Port: 80, VpcId: UNRESOLVED },
    'A protocol must be specified',
    'Protocol',
  ],
  ['without a port', { Protocol: 'TCP', VpcId: UNRESOLVED }, 'A port must be specified', 'Port'],
  ['without a VPC', { ...HTTP }, 'A VPC ID must be specified', 'VpcId'],
  ['a path for checks by HTTP', { ...TCP, HealthCheckProtocol: 'HTTP', HealthCheckPath: '/' }],
  [
    'a path for checks by TCP',
    { ...TCP, HealthCheckPath: '/' },
    'Health check paths are not supported for TCP health checks',
    'HealthCheckPath',
  ],
  [
    'HTTP checked by TCP',
    { ...GROUP, HealthCheckProtocol: 'TCP' },
    "Health check protocol 'TCP' must be one of 'HTTP, HTTPS'",
    'HealthCheckProtocol',
  ],
  ['source IP stickiness for TCP', { ...TCP, ...attribute('stickiness.type', 'source_ip') }],
  [
    'cookies for TCP',
    { ...TCP, ...attribute('stickiness.type', 'lb_cookie') },
    "Stickiness type 'lb_cookie' is not supported for target groups with the TCP protocol",
    'TargetGroupAttributes/0/Value',
  ],
  [
    'targets drain too long',
    { ...GROUP, ...attribute('deregistration_delay.timeout_seconds', '3601') },
    "'deregistration_delay.timeout_seconds' value '3601' must be between '0-3600' inclusive",
    'TargetGroupAttributes/0/Value',
  ],
  ['a function', { TargetType: 'lambda' }],
  [
    'the port of a function',
    { TargetType: 'lambda', Port: 80, Protocol: 'HTTP' },
    "Port cannot be specified for target groups with target type 'lambda'",
    'Port',
  ],
  [
    'a matcher by TCP',
    { Protocol: 'TCP', Port: 80, VpcId: UNRESOLVED, Matcher: { HttpCode: '200' } },
    'Health check matchers are not supported for TCP health checks',
    'Matcher',
  ],
];
const idle = { LoadBalancerAttributes: [{ Key: 'idle_timeout.timeout_seconds', Value: '90' }] };
const balancers: readonly Row[] = [
  ['an idle timeout', { Subnets: UNRESOLVED, ...idle }],
  [
    'an idle timeout on a Network Load Balancer',
    { Type: 'network', Subnets: UNRESOLVED, ...idle },
    "Load balancer attribute key 'idle_timeout.timeout_seconds' is not recognized",
    'LoadBalancerAttributes/0/Key',
  ],
];

const HOSTS = {
  LaunchTemplate: UNRESOLVED,
  MinSize: '1',
  MaxSize: '3',
  VPCZoneIdentifier: UNRESOLVED,
};
const scaling: readonly Row[] = [
  ['without a desired capacity', HOSTS],
  ['desired capacity at the maximum', { ...HOSTS, DesiredCapacity: '3' }],
  [
    'desired capacity above the maximum',
    { ...HOSTS, DesiredCapacity: '4' },
    'Desired capacity:4 must be between the specified min size:1 and max size:3',
    'DesiredCapacity',
  ],
  [
    'minimum above maximum',
    { ...HOSTS, MinSize: '4', DesiredCapacity: '4' },
    'Max bound, 3, must be greater than or equal to min bound, 4',
    'MaxSize',
  ],
  [
    'zones in place of subnets',
    { LaunchTemplate: UNRESOLVED, MinSize: '0', MaxSize: '1', AvailabilityZones: ['eu-west-1a'] },
  ],
  [
    'neither',
    { LaunchTemplate: UNRESOLVED, MinSize: '0', MaxSize: '1', VPCZoneIdentifier: [] },
    'At least one Availability Zone or VPC Subnet is required.',
    'VPCZoneIdentifier',
  ],
];
const NIC = {
  ImageId: UNRESOLVED,
  NetworkInterfaces: [{ DeviceIndex: '0', SubnetId: UNRESOLVED, GroupSet: [UNRESOLVED] }],
};
const AMI = { ImageId: UNRESOLVED };
const instances: readonly Row[] = [
  ['groups by id', { ...AMI, SubnetId: UNRESOLVED, SecurityGroupIds: [UNRESOLVED] }],
  ['groups at the interface', NIC],
  [
    'groups twice',
    { ...NIC, SecurityGroupIds: [UNRESOLVED] },
    'Network interfaces and an instance-level security groups may not be specified on the same request',
    'SecurityGroupIds',
  ],
  [
    'the subnet twice',
    { ...NIC, SubnetId: UNRESOLVED },
    'Network interfaces and an instance-level subnet ID may not be specified on the same request',
    'SubnetId',
  ],
  [
    'groups by name in a subnet',
    { ...AMI, SubnetId: UNRESOLVED, SecurityGroups: [UNRESOLVED] },
    'The parameter groupName cannot be used with the parameter subnet',
    'SecurityGroups',
  ],
  [
    'user data in plain text',
    { ...AMI, UserData: '#!/bin/bash' },
    'Invalid BASE64 encoding of user data.',
    'UserData',
  ],
  ['settings from a launch template', { LaunchTemplate: UNRESOLVED }],
  ['a future instance type', { ...AMI, InstanceType: 'r9gd-flex.metal-48xl' }],
  ['no image', {}, 'The request must contain the parameter ImageId', 'ImageId'],
  [
    'the class of a database',
    { ...AMI, InstanceType: 'db.t3.micro' },
    "Invalid value 'db.t3.micro' for InstanceType.",
    'InstanceType',
  ],
];
const rule = (more: JsonObject): JsonObject => ({
  SecurityGroupIngress: [{ IpProtocol: 'tcp', FromPort: 80, ToPort: 90, ...more }],
});
const IN = 'SecurityGroupIngress/0';
const firewalls: readonly Row[] = [
  ['a range', rule({ Description: 'web: 80-90 (HTTP)' })],
  ['all traffic', { SecurityGroupIngress: [{ IpProtocol: '-1', CidrIp: '10.0.0.0/8' }] }],
  [
    'no ports',
    { SecurityGroupIngress: [{ IpProtocol: 'tcp', CidrIp: '10.0.0.0/8' }] },
    'Invalid value for portRange. Must specify both from and to ports with TCP/UDP.',
    IN,
  ],
  ['downwards', rule({ FromPort: 91 }), 'Invalid TCP/UDP port range(91:90)', `${IN}/FromPort`],
  [
    'an apostrophe',
    rule({ Description: "the shop's" }),
    'Invalid rule description. Valid descriptions are strings less than 256 characters from the following set:  a-zA-Z0-9. _-:/()#,@[]+=&;{}!$*',
    `${IN}/Description`,
  ],
  ['an address', rule({ CidrIp: '10.0.0.4' }), 'CIDR block 10.0.0.4 is malformed', `${IN}/CidrIp`],
  [
    'an unknown protocol',
    rule({ IpProtocol: 'http', CidrIp: '10.0.0.0/8' }),
    "Invalid value 'http' for IP protocol. Unknown protocol.",
    `${IN}/IpProtocol`,
  ],
  ['IPv6', rule({ CidrIp: '::/0' }), 'CIDR block ::/0 is malformed', `${IN}/CidrIp`],
];

const PACKAGE = { Runtime: 'nodejs22.x', Handler: 'index.handler', Role: UNRESOLVED, Code: {} };
const IMAGE = { PackageType: 'Image', Role: UNRESOLVED, Code: { ImageUri: UNRESOLVED } };
const functions: readonly Row[] = [
  ['a package', PACKAGE],
  ['an image', IMAGE],
  [
    'a retired runtime',
    { ...PACKAGE, Runtime: 'nodejs14.x' },
    'The runtime parameter of nodejs14.x is no longer supported for creating or updating AWS Lambda functions.',
    'Runtime',
  ],
  [
    'without a handler',
    { Runtime: 'python3.13', Role: UNRESOLVED, Code: {} },
    'Runtime and Handler are mandatory parameters for functions created with deployment packages.',
    'Handler',
  ],
  [
    'an image with a handler',
    { ...IMAGE, Handler: 'index.handler' },
    "Please don't provide Handler or Runtime or Layer when the intended function PackageType is Image.",
    'Handler',
  ],
  [
    'an hour',
    { ...PACKAGE, Timeout: 3600 },
    "1 validation error detected: Value '3600' at 'timeout' failed to satisfy constraint: Member must have value less than or equal to 900",
    'Timeout',
  ],
];

const statement = (more: JsonObject): JsonObject => ({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Action: 's3:GetObject', Resource: UNRESOLVED, ...more }],
});
const FIRST = 'PolicyDocument/Statement/0';
const identities: readonly Row[] = [
  ['everything', { PolicyDocument: statement({ Action: '*', Resource: '*' }) }],
  ['an ARN', { PolicyDocument: statement({ Resource: 'arn:aws:s3:::files/*' }) }],
  [
    'the name of a bucket',
    { PolicyDocument: statement({ Resource: ['files/*'] }) },
    'Resource files/* must be in ARN format or "*".',
    `${FIRST}/Resource/0`,
  ],
  [
    'an action without a service prefix',
    { PolicyDocument: statement({ Action: 'GetObject' }) },
    'Actions/Conditions must be prefaced by a vendor, e.g., iam, sdb, ec2, etc.',
    `${FIRST}/Action`,
  ],
];
const ofBucket = (Action: JsonValue, Resource: JsonValue): JsonObject => ({
  Bucket: 'files',
  PolicyDocument: statement({ Principal: { Service: 'x.amazonaws.com' }, Action, Resource }),
});
const [BUCKET, OBJECTS] = ['arn:aws:s3:::files', 'arn:aws:s3:::files/*'];
const IDLE = 'Action does not apply to any resource(s) in statement';
const buckets: readonly Row[] = [
  ['objects', ofBucket(['s3:GetObject', 's3:PutObjectAcl'], OBJECTS)],
  ['the bucket', ofBucket(['s3:ListBucket', 's3:GetBucketLocation'], BUCKET)],
  ['both', ofBucket(['s3:ListBucket', 's3:GetObject'], [BUCKET, OBJECTS])],
  ['by wildcard', ofBucket(['s3:*', 's3:Get*'], BUCKET)],
  ['an unresolved resource', ofBucket('s3:GetObject', [BUCKET, UNRESOLVED])],
  ['an object action on the bucket', ofBucket('s3:GetObject', BUCKET), IDLE, `${FIRST}/Action`],
  ['a bucket action on objects', ofBucket(['s3:ListBucket'], OBJECTS), IDLE, `${FIRST}/Action/0`],
  [
    'another bucket',
    ofBucket('s3:GetObject', 'arn:aws:s3:::old-files/*'),
    'Policy has invalid resource',
    `${FIRST}/Resource`,
  ],
];
const keyFor = (Principal: JsonValue, Action: JsonValue = 'kms:*'): JsonObject => ({
  KeyPolicy: { Statement: [{ Effect: 'Allow', Principal, Action, Resource: '*' }] },
});
const LOCKED = 'The new key policy will not allow you to update the key policy in the future.';
const keys: readonly Row[] = [
  ['without a policy', {}],
  ['for the account', keyFor({ AWS: UNRESOLVED })],
  ['for its administrators', keyFor({ AWS: UNRESOLVED }, ['kms:Describe*', 'kms:Put*'])],
  ['a wildcard for policy actions', keyFor({ AWS: UNRESOLVED }, 'kms:*Policy*')],
  ['for a service alone', keyFor({ Service: 'sns.amazonaws.com' }), LOCKED, 'KeyPolicy'],
  ['usage permissions only', keyFor({ AWS: UNRESOLVED }, 'kms:Decrypt'), LOCKED, 'KeyPolicy'],
  [
    'with the lockout check bypassed',
    { ...keyFor({ Service: 'sns.amazonaws.com' }), BypassPolicyLockoutSafetyCheck: true },
  ],
];
const topicPolicies: readonly Row[] = [
  ['actions by name', { PolicyDocument: statement({ Action: ['sns:Publish', 'SNS:Subscribe'] }) }],
  [
    'all actions',
    { PolicyDocument: statement({ Action: 'SNS:*' }) },
    'Invalid parameter: Policy statement action out of service scope!',
    `${FIRST}/Action`,
  ],
];
const TOPIC = 'arn:aws:sns:eu-west-1:111122223333:news';
const QUEUE = 'arn:aws:sqs:eu-west-1:111122223333:jobs.fifo';
const subscriptions: readonly Row[] = [
  ['FIFO to FIFO', { Protocol: 'sqs', TopicArn: `${TOPIC}.fifo`, Endpoint: QUEUE }],
  [
    'a FIFO queue on a standard topic',
    { Protocol: 'sqs', TopicArn: TOPIC, Endpoint: QUEUE },
    'Invalid parameter: Invalid parameter: Endpoint Reason: FIFO SQS Queues can not be subscribed to standard SNS topics',
    'Endpoint',
  ],
];

const DB = { Engine: 'postgres', EngineVersion: '16', AllocatedStorage: '20' };
const databases: readonly Row[] = [
  ['20 GiB', DB],
  [
    'a snapshot, which has its own size',
    { ...DB, AllocatedStorage: '5', DBSnapshotIdentifier: 'x' },
  ],
  [
    'too small',
    { ...DB, AllocatedStorage: '5', StorageType: 'gp3' },
    'Invalid storage size for engine name postgres and storage type gp3: 5',
    'AllocatedStorage',
  ],
  [
    'a retired version',
    { ...DB, EngineVersion: '9.6.22' },
    'Cannot find version 9.6.22 for postgres',
    'EngineVersion',
  ],
  [
    'Multi-AZ with an explicit zone',
    { ...DB, MultiAZ: true, AvailabilityZone: 'eu-west-1a' },
    'Requesting a specific availability zone is not valid for Multi-AZ instances.',
    'AvailabilityZone',
  ],
  [
    'monitoring without a role',
    { ...DB, MonitoringInterval: 60 },
    'A MonitoringRoleARN value is required if you specify a MonitoringInterval value other than 0.',
    'MonitoringRoleArn',
  ],
  [
    'excessive backup retention',
    { ...DB, BackupRetentionPeriod: 36 },
    'Invalid backup retention period: 36. Retention period must be between 0 and 35.',
    'BackupRetentionPeriod',
  ],
  [
    'maximum below allocated storage',
    { ...DB, MaxAllocatedStorage: 19 },
    'Max storage size must be greater than storage size',
    'MaxAllocatedStorage',
  ],
  [
    'an EC2 instance type',
    { ...DB, DBInstanceClass: 't4g.micro' },
    'Invalid DB Instance class: t4g.micro',
    'DBInstanceClass',
  ],
];
const clusters: readonly Row[] = [
  [
    'Serverless v1',
    { Engine: 'aurora-mysql', EngineMode: 'serverless' },
    'The engine mode serverless you requested is currently unavailable.',
    'EngineMode',
  ],
];

const site = (target: string, origin: JsonObject, more: JsonObject = {}): JsonObject => ({
  DistributionConfig: {
    Origins: [{ Id: 'files', DomainName: UNRESOLVED, ...origin }],
    DefaultCacheBehavior: { TargetOriginId: target, CachePolicyId: UNRESOLVED },
    ...more,
  },
});
const OF_BUCKET = { S3OriginConfig: {} };
const sites: readonly Row[] = [
  ['a bucket', site('files', OF_BUCKET)],
  [
    'an unknown origin',
    site('bucket', OF_BUCKET),
    'One or more of your origins or origin groups do not exist.',
    'DistributionConfig/DefaultCacheBehavior/TargetOriginId',
  ],
  [
    'an origin without a configuration',
    site('files', {}),
    'Invalid request provided: Exactly one of CustomOriginConfig, VpcOriginConfig and S3OriginConfig must be specified',
    'DistributionConfig/Origins/0',
  ],
  [
    'no cache policy',
    site('files', OF_BUCKET, { DefaultCacheBehavior: { TargetOriginId: 'files' } }),
    'The parameter ForwardedValues is required.',
    'DistributionConfig/DefaultCacheBehavior',
  ],
  [
    'a name with a certificate',
    site('files', OF_BUCKET, {
      Aliases: ['a.example'],
      ViewerCertificate: { AcmCertificateArn: UNRESOLVED },
    }),
  ],
  ['unresolved aliases', site('files', OF_BUCKET, { Aliases: [UNRESOLVED] })],
  [
    'a name without a certificate',
    site('files', OF_BUCKET, { Aliases: ['a.example'] }),
    'Invalid request provided: To add an alternate domain name (CNAME) to a CloudFront distribution, you must attach a trusted certificate that validates your authorization to use the domain name. For more details, see: https://docs.aws.amazon.com/AmazonCloudFront/latest/DeveloperGuide/CNAMEs.html#alternate-domain-names-requirements',
    'DistributionConfig/Aliases',
  ],
];
const images = (...selections: readonly JsonObject[]): JsonObject => {
  const rules = selections.map(({ rulePriority = 0, ...selection }, index) => {
    return { rulePriority: Number(rulePriority) || index + 1, selection, action: EXPIRE };
  });
  return { LifecyclePolicy: { LifecyclePolicyText: JSON.stringify({ rules }) } };
};
const EXPIRE = { type: 'expire' };
const ofImages = (expected: string): readonly [string, string] => [
  `Invalid parameter at 'LifecyclePolicyText' failed to satisfy constraint: 'Lifecycle policy validation failure: ${expected}'`,
  'LifecyclePolicy/LifecyclePolicyText',
];
const ANY = { tagStatus: 'any' };
const OLD = { tagStatus: 'untagged' };
const repositories: readonly Row[] = [
  ['old images first', images(OLD, { tagStatus: 'tagged', tagPrefixList: ['v'] }, ANY)],
  ['the last rule first', images({ ...ANY, rulePriority: 9 }, { ...OLD, rulePriority: 1 })],
  ['any image, archived or not', images(ANY, { ...ANY, storageClass: 'archive' })],
  ['an unresolved policy', { LifecyclePolicy: { LifecyclePolicyText: UNRESOLVED } }],
  [
    'tagged images without a tag list',
    images({ tagStatus: 'tagged' }),
    ...ofImages('Must specify tagPrefixList or tagPatternList when tagStatus=TAGGED.'),
  ],
  [
    'any image first',
    images(ANY, OLD),
    ...ofImages('Rule for tagStatus=ANY must have the lowest priority per storage class'),
  ],
  [
    'a duplicate priority',
    images(OLD, { ...ANY, rulePriority: 1 }),
    ...ofImages('Duplicate priority in multiple rules'),
  ],
];
const LOGIN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret';
const caches: readonly Row[] = [
  ['a registry without authentication', { UpstreamRegistryUrl: 'public.ecr.aws' }],
  [
    'with credentials',
    { UpstreamRegistryUrl: 'ghcr.io', CredentialArn: `${LOGIN}:ecr-pullthroughcache/a-AbCdEf` },
  ],
  ['with unresolved credentials', { UpstreamRegistryUrl: 'ghcr.io', CredentialArn: UNRESOLVED }],
  [
    'without credentials',
    { UpstreamRegistryUrl: 'registry-1.docker.io' },
    'The specified upstream registry requires authentication. Specify a valid Secrets Manager ARN.',
    'UpstreamRegistryUrl',
  ],
  [
    'with a secret of another name',
    { UpstreamRegistryUrl: 'ghcr.io', CredentialArn: `${LOGIN}:hub-AbCdEf` },
    `The secret ${LOGIN}:hub-AbCdEf is not valid for a pull through cache rule: its name must begin with ecr-pullthroughcache/`,
    'CredentialArn',
  ],
];
const alarms: readonly Row[] = [
  ['over a day', { Period: 300, EvaluationPeriods: 288 }],
  ['over a week of hours', { Period: 3600, EvaluationPeriods: 168 }],
  [
    'over more than a day',
    { Period: 300, EvaluationPeriods: 289 },
    'Metrics cannot be checked across more than a day (EvaluationPeriods * Period must be <= 86400) for alarms using period < 3600',
    'EvaluationPeriods',
  ],
  ['seconds', { Period: 10, EvaluationPeriods: 1 }],
  [
    'less than a minute',
    { Period: 45, EvaluationPeriods: 1 },
    'Period must be 10, 20, 30 or a multiple of 60',
    'Period',
  ],
];
const integration = (Uri: JsonValue, more: JsonObject = { IntegrationHttpMethod: 'POST' }) => ({
  Integration: { Type: 'AWS_PROXY', Uri, ...more },
});
const CALL =
  'arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:111122223333:function:f/invocations';
const methods: readonly Row[] = [
  ['a Lambda integration', integration(CALL)],
  ['a mock integration', { Integration: { Type: 'MOCK' } }],
  [
    'a function ARN as the URI',
    integration('arn:aws:lambda:eu-west-1:111122223333:function:f'),
    'AWS ARN for integration must contain path or action',
    'Integration/Uri',
  ],
  [
    'without a method',
    integration(CALL, {}),
    'Enumeration value for HttpMethod must be non-empty',
    'Integration/IntegrationHttpMethod',
  ],
];
const NAMED = { Name: 'a.example.com', Type: 'A' };
const lacking = (found: string) =>
  `Invalid request: Expected exactly one of [AliasTarget, all of [TTL, and ResourceRecords], or TrafficPolicyInstanceId], but found ${found} in Change with [Action=CREATE, Name=a.example.com, Type=A, SetIdentifier=null]`;
const records: readonly Row[] = [
  ['an alias', { ...NAMED, AliasTarget: {} }],
  ['values', { ...NAMED, TTL: 60, ResourceRecords: ['192.0.2.1'] }],
  ['values without a TTL', { ...NAMED, ResourceRecords: ['192.0.2.1'] }, lacking('none'), ''],
  [
    'both',
    { ...NAMED, AliasTarget: {}, ResourceRecords: ['192.0.2.1'] },
    lacking('more than one'),
    '',
  ],
  ['an alias with a TTL', { ...NAMED, AliasTarget: {}, TTL: 60 }, lacking('more than one'), ''],
];
const API = 'com.amazonaws.eu-west-1.ecr.api';
const endpoints: readonly Row[] = [
  ['an interface', { ServiceName: API, VpcEndpointType: 'Interface', SubnetIds: [UNRESOLVED] }],
  ['a gateway', { ServiceName: 'com.amazonaws.eu-west-1.s3', RouteTableIds: [UNRESOLVED] }],
  ['a third-party service', { ServiceName: 'com.amazonaws.vpce.eu-west-1.vpce-svc-1' }],
  [
    'an interface service without the endpoint type',
    { ServiceName: API, SubnetIds: [UNRESOLVED] },
    'Endpoint type (Gateway) does not match available service types ([Interface]).',
    'VpcEndpointType',
  ],
  [
    'a gateway with subnets',
    { ServiceName: 'com.amazonaws.eu-west-1.s3', SubnetIds: [UNRESOLVED] },
    'Subnet IDs are only supported for Interface and GatewayLoadBalancer type VPC Endpoints.',
    'SubnetIds',
  ],
];
const OAUTH = { AllowedOAuthFlowsUserPoolClient: true, AllowedOAuthFlows: ['code'] };
const clients: readonly Row[] = [
  ['a localhost callback', { CallbackURLs: ['http://localhost:3000/', 'https://a.example'] }],
  ['with a scope', { ...OAUTH, AllowedOAuthScopes: ['openid'] }],
  [
    'without a scope',
    OAUTH,
    'AllowedOAuthFlows and AllowedOAuthScopes are required if user pool client is allowed to use OAuth flows.',
    'AllowedOAuthScopes',
  ],
  [
    'an HTTP callback',
    { CallbackURLs: ['http://localhost.example/'] },
    'http://localhost.example/ cannot use the HTTP protocol.',
    'CallbackURLs/0',
  ],
];
const others: { readonly [typeName: string]: readonly Row[] } = {
  'AWS::Cognito::UserPool': [
    ['a required address', { Schema: [{ Name: 'email', Required: true }] }],
    [
      'a required custom attribute',
      { Schema: [{ Name: 'shop', Required: true }] },
      'Required custom attributes are not supported currently.',
      'Schema/0/Required',
    ],
  ],
  'AWS::EC2::NatGateway': [
    ['a private one', { SubnetId: UNRESOLVED, ConnectivityType: 'private' }],
    [
      'a public one without an address',
      { SubnetId: UNRESOLVED },
      'AllocationId is required for a NAT Gateway with Connectivity Type public. Please provide the AllocationId and retry the request.',
      'AllocationId',
    ],
  ],
  'AWS::Events::Rule': [
    ['on the default bus', { ScheduleExpression: 'rate(1 day)', EventBusName: 'default' }],
    [
      'a schedule on another bus',
      { ScheduleExpression: 'rate(1 day)', EventBusName: 'shop' },
      'ScheduleExpression is supported only on the default event bus.',
      'EventBusName',
    ],
  ],
  'AWS::SQS::Queue': [
    [
      'deduplication without FIFO',
      { ContentBasedDeduplication: true },
      'You can specify the ContentBasedDeduplication only when FifoQueue is set to true.',
      'ContentBasedDeduplication',
    ],
  ],
  'AWS::SecretsManager::Secret': [
    ['given', { SecretString: 'x' }],
    [
      'both explicit and generated values',
      { SecretString: 'x', GenerateSecretString: {} },
      'Can only specify either SecretString or GenerateSecretString.',
      'GenerateSecretString',
    ],
  ],
};

const JOBS = 'arn:aws:sqs:eu-west-1:111122223333:jobs';
const mappings: readonly Row[] = [
  ['a stream', { EventSourceArn: 'arn:aws:kinesis:x', StartingPosition: 'LATEST', BatchSize: 100 }],
  ['a queue', { EventSourceArn: JOBS, BatchSize: 100, MaximumBatchingWindowInSeconds: 5 }],
  [
    'a queue with a starting position',
    { EventSourceArn: JOBS, StartingPosition: 'LATEST' },
    'StartingPosition is not valid for SQS event sources.',
    'StartingPosition',
  ],
  [
    'a large batch',
    { EventSourceArn: JOBS, BatchSize: 100 },
    'Maximum batch window in seconds must be greater than 0 if maximum batch size is greater than 10',
    'BatchSize',
  ],
];
const nodes: readonly Row[] = [
  ['a node', { CacheNodeType: 'cache.t4g.micro' }],
  [
    'an EC2 instance type',
    { CacheNodeType: 't4g.micro' },
    'Invalid Cache Node Type: t4g.micro',
    'CacheNodeType',
  ],
];

testRows({
  'AWS::ApiGateway::Method': methods,
  'AWS::AutoScaling::AutoScalingGroup': scaling,
  'AWS::CloudFront::Distribution': sites,
  'AWS::CloudWatch::Alarm': alarms,
  'AWS::Cognito::UserPoolClient': clients,
  'AWS::EC2::Instance': instances,
  'AWS::EC2::VPCEndpoint': endpoints,
  'AWS::EC2::SecurityGroup': firewalls,
  'AWS::ECR::PullThroughCacheRule': caches,
  'AWS::ECR::Repository': repositories,
  'AWS::ElasticLoadBalancingV2::Listener': listeners,
  'AWS::ElasticLoadBalancingV2::ListenerRule': listenerRules,
  'AWS::ElasticLoadBalancingV2::LoadBalancer': balancers,
  'AWS::ElasticLoadBalancingV2::TargetGroup': groups,
  'AWS::ElastiCache::CacheCluster': nodes,
  'AWS::IAM::ManagedPolicy': identities,
  'AWS::KMS::Key': keys,
  'AWS::Lambda::EventSourceMapping': mappings,
  'AWS::Lambda::Function': functions,
  'AWS::RDS::DBCluster': clusters,
  'AWS::RDS::DBInstance': databases,
  'AWS::Route53::RecordSet': records,
  'AWS::S3::BucketPolicy': buckets,
  'AWS::SNS::Subscription': subscriptions,
  'AWS::SNS::TopicPolicy': topicPolicies,
  ...others,
});
