// @slow
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { loadSdk } from '../../../../src/base/sdk/index.ts';
import { toIamAction } from '../../../../src/features/account/facts/policy.ts';
import { READERS } from '../../../../src/features/account/facts/readers.ts';
import { NAMED_KINDS } from '../../../../src/features/account/named/kinds.ts';
import { createTempDir } from '../../../support/command.ts';
import { ROOT } from '../../../support/root.ts';
import { spawnCli } from '../../../support/spawn-cli.ts';

/** Before adding an operation, check that it changes nothing and returns no secret value. */
const OPERATIONS = {
  acm: 'DescribeCertificate ListCertificates',
  'application-autoscaling': 'DescribeScalableTargets',
  apprunner:
    'DescribeAutoScalingConfiguration DescribeCustomDomains DescribeService DescribeVpcConnector DescribeVpcIngressConnection ListOperations ListServices ListTagsForResource ListVpcIngressConnections',
  cloudcontrol: 'GetResource',
  cloudformation:
    'DescribeEvents DescribeStackEvents DescribeStacks GetTemplate ListExports ListImports ListStackInstances ListStackResources ListStackSetOperations',
  cloudtrail: 'LookupEvents',
  cloudwatch: 'DescribeAlarms GetMetricStatistics',
  ec2: 'DescribeDhcpOptions DescribeInternetGateways DescribeNatGateways DescribeRouteTables DescribeSecurityGroups DescribeSecurityGroupVpcAssociations DescribeSubnets DescribeVpcAttribute DescribeVpcEndpoints DescribeVpcs',
  ecr: 'BatchGetImage DescribeImages DescribePullThroughCacheRules GetRegistryPolicy GetRepositoryPolicy',
  'ecr-public': 'DescribeImages',
  ecs: 'DescribeCapacityProviders DescribeClusters DescribeContainerInstances DescribeGateway DescribeServiceDeployments DescribeServiceRevisions DescribeServices DescribeTaskDefinition DescribeTasks ListClusters ListContainerInstances ListServiceDeployments ListServices ListTasks',
  elasticloadbalancing:
    'DescribeListenerCertificates DescribeListeners DescribeLoadBalancerAttributes DescribeLoadBalancers DescribeRules DescribeTargetGroups DescribeTargetHealth',
  iam: 'GetPolicy GetPolicyVersion GetRole GetRolePolicy ListAttachedRolePolicies ListRolePolicies SimulatePrincipalPolicy',
  kms: 'DescribeKey GetKeyPolicy ListGrants',
  logs: 'DescribeDeliveries DescribeDeliveryDestinations DescribeDeliverySources DescribeLogGroups DescribeLogStreams GetLogEvents',
  route53: 'GetChange GetHostedZone ListHostedZones ListHostedZonesByName ListResourceRecordSets',
  s3: 'GetBucketLocation',
  secretsmanager: 'DescribeSecret GetResourcePolicy',
  servicediscovery: 'ListNamespaces ListServices',
  ssm: 'DescribeParameters GetParameter',
  sts: 'GetCallerIdentity',
  wafv2: 'GetWebACLForResource',
};
const ACTIONS = Object.entries(OPERATIONS)
  .flatMap(([service, names]) => names.split(' ').map((name) => `${service}:${name}`))
  .sort();
/** IAM also requires these, although no request names them. */
const DEPENDENT_ACTIONS = [
  // For DescribeStacks without a stack name.
  'cloudformation:ListStacks',
  // For GetWebACLForResource.
  'apprunner:DescribeWebAclForService',
  'elasticloadbalancing:GetLoadBalancerWebACL',
  'wafv2:GetWebACL',
];

describe('access to AWS', () => {
  it('is limited to the listed read operations, because the package has no other command', () => {
    const bundled = Object.entries(loadSdk().clients).flatMap(([service, load]) =>
      Object.keys(load().commands).map((name) => `${service}:${name}`),
    );
    assert.deepEqual(bundled.sort(), ACTIONS);
  });

  it('matches the IAM policies in the guide', () => {
    const guide = readFileSync(join(ROOT, 'docs/reference/account.md'), 'utf8');
    const blocks = guide.slice(guide.indexOf('## Permissions')).matchAll(/^```json$(.*?)^```$/gms);
    const granted = [...blocks]
      .flatMap(([, json = '']): { Action: string[] }[] => JSON.parse(json).Statement)
      .flatMap(({ Action }) => Action);
    const implied = READERS.flatMap(({ impliedActions = [] }) => impliedActions);
    assert.deepEqual(
      new Set(granted),
      new Set([...ACTIONS.map(toIamAction), ...DEPENDENT_ACTIONS, ...implied]),
    );
  });

  it('grants explain the reads of what a failure names', () => {
    const guide = readFileSync(join(ROOT, 'docs/reference/account.md'), 'utf8');
    const [statement = ''] = /"Sid": "Explain"[^\]]+/.exec(guide) ?? [];
    const actions = NAMED_KINDS.flatMap(({ reader }) => reader.actions);
    assert.deepEqual(
      actions.filter((action) => !statement.includes(`"${action}"`)),
      [],
    );
  });

  it('loads the SDK, which finds the credentials, only with --from-aws', (t) => {
    const directory = createTempDir(t);
    const probe = join(directory, 'probe.cjs');
    const isLoaded = 'Object.keys(require.cache).some((file) => /dist.sdk|@aws-sdk/.test(file))';
    writeFileSync(probe, `process.on('exit', () => console.log('loaded:', ${isLoaded}));`);
    writeFileSync(join(directory, 'web.yml'), 'Resources: {Cluster: {Type: AWS::ECS::Cluster}}');
    const env = {
      ...Object.fromEntries(
        Object.keys(process.env)
          .filter((name) => name.startsWith('AWS_'))
          .map((name) => [name, undefined]),
      ),
      NODE_OPTIONS: `--require ${JSON.stringify(probe)}`,
      AWS_CONFIG_FILE: '/dev/null',
      AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
      AWS_EC2_METADATA_DISABLED: 'true',
    };
    const run = (line: string) => spawnCli(line.split(' '), directory, env);
    assert.match(run('deploy web.yml --runtime simulation').stdout, /STABLE.*loaded: false/s);
    assert.match(run('explain web').stdout, /STABLE.*loaded: false/s);
    const remote = run('explain web --from-aws --endpoint-url http://127.0.0.1:0');
    assert.match(remote.stderr + remote.stdout, /Cannot determine the AWS Region.*loaded: true/s);
  });
});
