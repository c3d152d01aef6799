/** Whether clients reach ECS over each IP version that App Runner has, or the load balancer publishes. */
import { quoteShellWord } from '../../../../base/common/index.ts';
import { type Aws, readAll } from '../../../../base/sdk/index.ts';
import { ADDRESSES, type Migration, PATHS } from '../../index.ts';
import { readRecords } from '../zones.ts';
import { type LiveMigration, readAppRunnerService, readLoadBalancer } from './live.ts';
import { blockUnless, type StepBlocker } from './step.ts';

type Version = 'IPv4' | 'IPv6';

const KEY = 'ip_version_not_served';
const HTTPS_PORT = 443;
const ANYWHERE = { IPv4: '0.0.0.0/0', IPv6: '::/0' };

export async function checkIpVersions(live: LiveMigration): Promise<StepBlocker[]> {
  const { migration } = live;
  const [source, balancer] = await Promise.all([
    readAppRunnerService(live),
    readLoadBalancer(live),
  ]);
  // Once App Runner is deleted, ECS serves more clients with one version than no side does.
  if (!balancer || source.Status === 'DELETED') return [];
  const isDualStack = source.NetworkConfiguration?.IpAddressType === 'DUAL_STACK';
  const { IpAddressType: type = 'ipv4' } = balancer;
  const checkAddress = (version: Version, hasAddress: boolean) =>
    blockUnless(
      hasAddress,
      KEY,
      `App Runner serves ${version} clients, but the IP address type of the load balancer is ${type}.`,
      adviseAddressType(migration, balancer, version),
    );
  if (type === 'ipv4') return checkAddress('IPv6', !isDualStack);
  if (type !== 'dualstack') return checkAddress('IPv4', false);
  return [
    ...(await checkIngress(live, balancer)),
    ...(isDualStack ? await checkNewHostRecord(live, balancer) : []),
  ];
}

function adviseAddressType(
  { region, service, shared }: Migration,
  { LoadBalancerArn = '' }: Aws.LoadBalancer,
  version: Version,
): string {
  if (!shared && (service.loadBalancer.isDualStack || version === 'IPv4'))
    return `To restore the load balancer, run "terraform apply -target=${ADDRESSES.loadBalancer}" in ${PATHS.rebuild}.`;
  if (version === 'IPv4')
    return `To give the load balancer public IPv4 addresses, run "aws elbv2 set-ip-address-type --region ${quoteShellWord(region)} --load-balancer-arn ${quoteShellWord(LoadBalancerArn)} --ip-address-type dualstack".`;
  return 'The migration was generated for IPv4 only. Set the IP address type of App Runner back to IPV4, or roll back and migrate again from a new inventory.';
}

/** A dual-stack load balancer publishes addresses of both versions, even if it admits only one. */
async function checkIngress(
  { reader, migration: { shared, ingressSources } }: LiveMigration,
  { SecurityGroups: ids = [] }: Aws.LoadBalancer,
): Promise<StepBlocker[]> {
  const Filters = [{ Name: 'group-id', Values: [...ids] }];
  const { SecurityGroups = [] } = await readAll(reader, 'ec2', 'DescribeSecurityGroups', {
    Filters,
  });
  const rules = SecurityGroups.flatMap(({ IpPermissions = [] }) => IpPermissions).filter(
    ({ IpProtocol = '', FromPort = 0, ToPort = 0 }) =>
      IpProtocol === '-1' ||
      (['tcp', '6'].includes(IpProtocol) && FromPort <= HTTPS_PORT && HTTPS_PORT <= ToPort),
  );
  return (['IPv4', 'IPv6'] as const).flatMap((version) => {
    const isDecided = ingressSources.some((it) => it.includes(':') === (version === 'IPv6'));
    const hint = shared
      ? `Allow ${version} clients on port ${HTTPS_PORT} in a security group of the shared load balancer.`
      : isDecided
        ? `Run the amend step if "migrate status" names it. Otherwise, run "terraform apply -target=${ADDRESSES.balancerGroup}" in ${PATHS.rebuild}.`
        : `Add an ${version} block, such as ${ANYWHERE[version]}, to ingress_sources in the decisions file. Then repeat "migrate generate --mode rebuild" for the same directory, and follow "migrate status". If ECS already has traffic or background work, return that to App Runner first.`;
    return blockUnless(
      // The version of a prefix list is unknown.
      rules.some(
        (rule) =>
          rule.PrefixListIds?.length ||
          (version === 'IPv4' ? rule.IpRanges : rule.Ipv6Ranges)?.length,
      ),
      KEY,
      `The load balancer has ${version} addresses, but its security groups (${ids.join(', ')}) allow no ${version} client on port ${HTTPS_PORT}.`,
      hint,
    );
  });
}

/** A CNAME has both versions, whereas the generated alias record of a new host has only IPv4. */
async function checkNewHostRecord(
  { reader, migration: { domain, zone, host } }: LiveMigration,
  { DNSName, CanonicalHostedZoneId: HostedZoneId }: Aws.LoadBalancer,
): Promise<StepBlocker[]> {
  if (domain || !zone) return [];
  const sets = await readRecords(reader, zone, host);
  const AliasTarget = { DNSName, HostedZoneId, EvaluateTargetHealth: false };
  const ResourceRecordSet = { Name: host, Type: 'AAAA', AliasTarget };
  const batch = JSON.stringify({ Changes: [{ Action: 'CREATE', ResourceRecordSet }] });
  return blockUnless(
    sets.some(({ type }) => type === 'AAAA' || type === 'CNAME'),
    KEY,
    `App Runner serves IPv6 clients, but ${host} has no AAAA record.`,
    `Create the record. No root owns it, so delete it yourself before rollback-rebuild: aws route53 change-resource-record-sets --hosted-zone-id ${quoteShellWord(zone.id)} --change-batch ${quoteShellWord(batch)}`,
  );
}
