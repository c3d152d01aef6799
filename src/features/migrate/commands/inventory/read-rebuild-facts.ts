import { type JsonObject, mapPairs } from '../../../../base/common/index.ts';
import { type Aws, readAll, tryRead } from '../../../../base/sdk/index.ts';
import { decodePolicy, readManagedPolicy } from '../../../internal/index.ts';
import type { AppRunnerService, Handoff, RebuildFacts } from '../../index.ts';
import { readClaims } from '../shared-claims.ts';
import { readHttpsListener } from '../verify/live.ts';
import { readPublicZones } from '../zones.ts';
import { readBaseline } from './read-baseline.ts';
import { readImage } from './read-image.ts';
import type { InventoryContext } from './reading.ts';

const ELB = 'elasticloadbalancing';

/** Reads what ECS needs beyond the configuration of the service. */
export async function readRebuildFacts(
  reading: InventoryContext,
  { Service, VpcConnector }: AppRunnerService,
  handoff: Handoff,
): Promise<RebuildFacts> {
  const attempt = <T>(subject: string, read: () => Promise<T>) =>
    tryRead(subject, reading.gaps, read);
  const {
    ImageIdentifier = '',
    ImageRepositoryType: type,
    ImageConfiguration,
  } = Service.SourceConfiguration?.ImageRepository ?? {};
  const secrets = Object.values(ImageConfiguration?.RuntimeEnvironmentSecrets ?? {});
  const roleArn = Service.InstanceConfiguration?.InstanceRoleArn;
  const [image, instanceRole, secretKeys, vpc, zones, sharedLoadBalancer] = await Promise.all([
    attempt('the image', () => readImage(reading, ImageIdentifier, type === 'ECR_PUBLIC')),
    roleArn ? attempt('the instance role', () => readRole(reading, roleArn)) : undefined,
    attempt('the keys of the secrets', () => readSecretKeys(reading, secrets)),
    attempt('the VPC', () => readVpc(reading, handoff, VpcConnector)),
    attempt('the hosted zones', () => readPublicZones(reading.reader)),
    attempt('the load balancer of the environment', () => readLoadBalancer(reading, handoff)),
  ]);
  return {
    handoff,
    ...image,
    ...(instanceRole && { instanceRole }),
    ...(secretKeys && { secretKeys }),
    ...(vpc?.facts ?? { vpcHasIpv6: false, SecurityGroups: [] }),
    ...(await readBaseline(reading, Service, vpc?.vpcId)),
    zones: zones ?? [],
    ...(sharedLoadBalancer && { sharedLoadBalancer, claims: readClaims(handoff.root) }),
  };
}

async function readRole({ reader, gaps }: InventoryContext, arn: string) {
  const RoleName = arn.slice(arn.lastIndexOf('/') + 1);
  const parse = (text: string | undefined): JsonObject => {
    const document = decodePolicy(text);
    if (document === undefined) gaps.push(`Cannot parse a policy of ${RoleName}.`);
    return document ?? {};
  };
  const { Role } = await reader.read('iam', 'GetRole', { RoleName });
  const policies: JsonObject[] = [];
  const { PolicyNames = [] } = await readAll(reader, 'iam', 'ListRolePolicies', { RoleName });
  for (const PolicyName of PolicyNames) {
    const response = await reader.read('iam', 'GetRolePolicy', { RoleName, PolicyName });
    policies.push(parse(response.PolicyDocument));
  }
  const attached = await readAll(reader, 'iam', 'ListAttachedRolePolicies', { RoleName });
  for (const { PolicyArn = '' } of attached.AttachedPolicies ?? [])
    policies.push(parse(await readManagedPolicy(reader, PolicyArn)));
  const boundary = Role?.PermissionsBoundary?.PermissionsBoundaryArn;
  const trustPolicy = parse(Role?.AssumeRolePolicyDocument);
  return {
    arn,
    trustPolicy,
    policies,
    ...(boundary ? { boundary } : { hasNoBoundary: true as const }),
  };
}

/** Returns undefined if a key is named by an alias or cannot be looked up, which needs a decision. */
export async function readSecretKeys(
  { reader, location }: Pick<InventoryContext, 'reader' | 'location'>,
  references: readonly string[],
) {
  const { partition, region, account } = location;
  const readKey = async (reference: string): Promise<string | undefined> => {
    if (reference.startsWith('arn:') && !reference.includes(`:${region}:${account}:`))
      return undefined;
    const [SecretId] = /^arn:[^:]+:secretsmanager:(?:[^:]+:){3}[^:]+/.exec(reference) ?? [];
    if (SecretId !== undefined)
      return (await reader.read('secretsmanager', 'DescribeSecret', { SecretId })).KmsKeyId ?? '';
    const name = reference.replace(/^arn:.*?:parameter/, '');
    const Values = [...new Set([name, name.replace(/^\/(?!.*\/)/, '')])];
    const { Parameters: [parameter] = [] } = await readAll(reader, 'ssm', 'DescribeParameters', {
      ParameterFilters: [{ Key: 'Name', Option: 'Equals', Values }],
    });
    return parameter && (parameter.KeyId ?? '');
  };
  const keys = new Set<string>();
  for (const key of await Promise.all(references.map(readKey))) {
    if (key === '' || key?.includes('alias/aws/')) continue;
    if (key === undefined || key.includes('alias/')) return undefined;
    keys.add(key.startsWith('arn:') ? key : `arn:${partition}:kms:${region}:${account}:key/${key}`);
  }
  return [...keys];
}

/** An environment with an imported VPC has none in its stack, so the connector names it. */
async function readVpc(
  { reader }: InventoryContext,
  { environment }: Handoff,
  connector?: Aws.VpcConnector,
) {
  let { vpcId } = environment;
  if (vpcId === undefined && connector !== undefined) {
    const { Subnets: SubnetIds = [] } = connector;
    vpcId = (await reader.read('ec2', 'DescribeSubnets', { SubnetIds })).Subnets?.[0]?.VpcId;
  }
  if (!vpcId) return undefined;
  const { Vpcs = [] } = await reader.read('ec2', 'DescribeVpcs', { VpcIds: [vpcId] });
  const blocks = Vpcs.flatMap((vpc) => vpc.Ipv6CidrBlockAssociationSet ?? []);
  const Filters = [{ Name: 'vpc-id', Values: [vpcId] }];
  const { SecurityGroups = [] } = await readAll(reader, 'ec2', 'DescribeSecurityGroups', {
    Filters,
  });
  const vpcHasIpv6 = blocks.some((block) => block.Ipv6CidrBlockState?.State === 'associated');
  return { vpcId, facts: { vpcHasIpv6, SecurityGroups } };
}

/** Only a load balancer in the state of the adopted root can be shared. */
async function readLoadBalancer({ reader }: InventoryContext, { environment, addresses }: Handoff) {
  const { loadBalancerArn: arn } = environment;
  const address = arn && addresses[arn];
  if (!arn || !address) return undefined;
  const [{ LoadBalancers }, { Attributes }, listener, { WebACL }] = await Promise.all([
    reader.read(ELB, 'DescribeLoadBalancers', { LoadBalancerArns: [arn] }),
    reader.read(ELB, 'DescribeLoadBalancerAttributes', { LoadBalancerArn: arn }),
    readHttpsListener(reader, arn),
    reader.read('wafv2', 'GetWebACLForResource', { ResourceArn: arn }),
  ]);
  const listenerArn = listener?.ListenerArn;
  const { Rules = [] } = listener
    ? await readAll(reader, ELB, 'DescribeRules', { ListenerArn: listenerArn })
    : {};
  const { DNSName = '', SecurityGroups = [] } = LoadBalancers?.[0] ?? {};
  const settings = mapPairs(Attributes, 'Key', 'Value');
  const webAcl = WebACL?.ARN;
  return {
    arn,
    address,
    dnsName: DNSName,
    securityGroups: SecurityGroups,
    idleTimeoutSeconds: Number(settings['idle_timeout.timeout_seconds'] ?? 60),
    ...(webAcl && { webAcl }),
    ...(listenerArn && { listenerArn }),
    rules: Rules.filter(({ IsDefault }) => IsDefault !== true).map((rule) => ({
      priority: Number(rule.Priority),
      hosts: listHosts(rule),
    })),
  };
}

function listHosts({ Conditions = [] }: Aws.Rule): readonly string[] {
  const hosts = Conditions.filter(({ Field }) => Field === 'host-header').flatMap((condition) =>
    [condition, condition.HostHeaderConfig ?? {}].flatMap(({ Values = [], RegexValues = [] }) =>
      // A regular expression might match any host.
      RegexValues.length > 0 ? [...Values, '*'] : Values,
    ),
  );
  return [...new Set(hosts)];
}
