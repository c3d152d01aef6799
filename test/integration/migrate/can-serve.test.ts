import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { checkCanServe } from '../../../src/features/migrate/commands/verify/can-serve.ts';
import type { Migration } from '../../../src/features/migrate/index.ts';
import {
  createLiveAccount,
  createLiveResponses,
  createRule,
  type LiveAccount,
  minutesAgo,
  startService,
} from '../../support/live-account.ts';
import { createMigration, createTableReader, NOW, STAGED, toArn } from '../../support/migration.ts';

type Cases = { readonly [condition: string]: readonly [Partial<LiveAccount>, RegExp] };

const migration = createMigration();
const { host } = migration;
const SERVES = /^$/;
const EXPIRED = { Status: 'EXPIRED', DomainName: host };
const OTHER = toArn('acm', 'certificate/other');
const withDomain = (Status: string, DomainName = host) => ({ domains: [{ DomainName, Status }] });
const withRule = (Field: string, value: string) => ({
  rules: [createRule('1', [{ Field, Values: [value] }], 'other'), createRule('default', [])],
});

const CASES: { readonly appRunner: Cases; readonly ecs: Cases } = {
  appRunner: {
    'its domain in uppercase': [withDomain('ACTIVE', host.toUpperCase()), SERVES],
    'only another domain': [withDomain('active', `www.${host}`), /^domain_not_associated/],
    'a domain that is being deleted': [withDomain('deleting'), /^domain_not_active: Wait/],
    'a failed domain': [withDomain('create_failed'), /^domain_not_active.* disassociate-custom/],
  },
  ecs: {
    'a path that goes elsewhere': [withRule('path-pattern', '/admin'), SERVES],
    'a host that goes elsewhere': [withRule('host-header', '*.example.com'), /^host_not_forwarded/],
    'no load balancer': [
      { errors: { 'elasticloadbalancing:DescribeLoadBalancers': 'LoadBalancerNotFound' } },
      /^host_not_forwarded/,
    ],
    'an expired certificate': [{ certificate: EXPIRED }, /^certificate_not_issued.*add another/],
    'another certificate in place of an expired one': [
      { certificate: EXPIRED, listenerCertificates: [{ CertificateArn: OTHER }] },
      SERVES,
    ],
    'a deleted certificate': [
      { errors: { 'acm:DescribeCertificate': 'ResourceNotFoundException' } },
      /^certificate_not_issued/,
    ],
  },
};

for (const side of ['appRunner', 'ecs'] as const) {
  for (const [condition, [changes, expected]] of Object.entries(CASES[side])) {
    test(`${side} ${expected === SERVES ? 'can' : 'cannot'} serve with ${condition}`, async () => {
      const account = { ...createLiveAccount(migration), ...changes };
      startService(account);
      const responses = createLiveResponses(account);
      const reader = createTableReader({
        ...responses,
        'acm:DescribeCertificate': (input: JsonObject) =>
          input['CertificateArn'] === OTHER
            ? { Certificate: { Status: 'ISSUED', DomainName: '*.example.com' } }
            : (responses['acm:DescribeCertificate']?.(input) ?? {}),
      });
      const live = { reader, migration, staged: STAGED, nowMs: Date.parse(NOW) };
      const { blockers } = await checkCanServe(live, side);
      assert.match(blockers.map(({ key, hint }) => `${key}: ${hint}`).join(), expected);
    });
  }
}

type Responses = Parameters<typeof createTableReader>[0];

interface Situation {
  readonly account?: Partial<LiveAccount>;
  readonly responses?: Responses;
  readonly migration?: Migration;
  readonly side?: 'appRunner' | 'ecs';
}

/** Returns the keys of the blockers, and then the summary and the hints. */
async function describeSide({ side = 'ecs', ...situation }: Situation): Promise<string> {
  const subject = situation.migration ?? migration;
  const account = { ...createLiveAccount(subject), ...situation.account };
  startService(account);
  const reader = createTableReader({ ...createLiveResponses(account), ...situation.responses });
  const live = { reader, migration: subject, staged: STAGED, nowMs: Date.parse(NOW) };
  const { blockers, summary = [] } = await checkCanServe(live, side);
  const keys = blockers.map(({ key }) => key).join() || 'serves';
  return `${keys}: ${[...summary, ...blockers.map(({ hint }) => hint)].join(' ')}`;
}

const WWW = `www.${host}`;
const { dnsName } = STAGED['alb-created'];
const cname = (Name: string, Value: string) => ({
  Name,
  Type: 'CNAME',
  ResourceRecords: [{ Value }],
});
const alias = (Name: string, Type: string, DNSName: string) => ({
  Name,
  Type,
  AliasTarget: { DNSName },
});
const associate = (...others: string[]) =>
  [host, ...others].map((DomainName) => ({ DomainName, Status: 'active' }));
const following = (changes: Partial<LiveAccount> = {}) => ({
  records: [cname(WWW, host)],
  ...changes,
});
const certify = (name: string, Status = 'ISSUED'): Situation => ({
  account: following({
    listenerCertificates: [STAGED['cert-requested'].arn, OTHER].map((CertificateArn) => ({
      CertificateArn,
    })),
  }),
  responses: {
    'acm:DescribeCertificate': ({ CertificateArn }) => ({
      Certificate:
        CertificateArn === OTHER
          ? { Status, DomainName: 'example.org', SubjectAlternativeNames: [name] }
          : { Status: 'ISSUED', DomainName: host },
    }),
  },
});

function withVersions(source: string, IpAddressType: string, ...ranges: JsonObject[]): Situation {
  const { balancer } = createLiveAccount(migration);
  const Service = { Status: 'RUNNING', NetworkConfiguration: { IpAddressType: source } };
  const IpPermissions = ranges.map((it) => ({
    IpProtocol: 'tcp',
    FromPort: 443,
    ToPort: 443,
    ...it,
  }));
  return {
    responses: {
      'apprunner:DescribeService': { Service },
      'elasticloadbalancing:DescribeLoadBalancers': {
        LoadBalancers: [{ ...balancer, IpAddressType }],
      },
      'ec2:DescribeSecurityGroups': { SecurityGroups: [{ IpPermissions }] },
    },
  };
}

const V4 = { IpRanges: [{ CidrIp: '0.0.0.0/0' }] };
const V6 = { Ipv6Ranges: [{ CidrIpv6: '::/0' }] };
const DUAL_STACK = withVersions('DUAL_STACK', 'dualstack', V4, V6);
const { domain, ...newHost } = migration;
const withNewHost = (...types: string[]): Situation => ({
  ...DUAL_STACK,
  migration: newHost,
  account: { records: types.map((type) => alias(host, type, dnsName)) },
});

/** @param appRunner - The requests in each period of five minutes, newest first. */
function withRequests(weight: number, appRunner: number[], ecs: number[]): Situation {
  const weigh = (SetIdentifier: string, target: string, Weight: number) => ({
    ...cname(host, target),
    TTL: 60,
    SetIdentifier,
    Weight,
  });
  const records = [
    weigh('apprunner', domain?.record.value ?? '', 100 - weight),
    weigh('ecs', dnsName, weight),
  ];
  const metrics: { [name: string]: number[] } = { Requests: appRunner, RequestCount: ecs };
  return {
    account: { records },
    responses: {
      'cloudwatch:GetMetricStatistics': ({ MetricName }) => ({
        Datapoints: (metrics[String(MetricName)] ?? []).map((Sum, index) => ({
          Sum,
          Timestamp: minutesAgo(5 * index + 5),
        })),
      }),
    },
  };
}

const hourly = (count: number): number[] => Array(12).fill(count);

// biome-ignore format: one case to a line
const SITUATIONS: { readonly [title: string]: readonly [Situation, RegExp] } = {
  'www as a CNAME to the host blocks': [{ account: following() }, /^alias_not_covered:.*add-listener-certificates/],
  'www as an alias AAAA record of a name that leads to the host blocks': [{ account: { records: [alias(WWW, 'AAAA', 'a.example.com.'), cname('a.example.com', host)] } }, /^alias_not_covered:/],
  'a wildcard record that answers for www blocks': [{ account: { records: [cname(`\\052.${host}.`, host)] } }, /^alias_not_covered:/],
  'a record under a wildcard domain blocks': [{ account: { domains: associate('*.example.com'), records: [cname('shop.example.com', host)] } }, /^alias_not_covered:/],
  'www on a later page of the zone blocks': [{ responses: { 'route53:ListResourceRecordSets': ({ StartRecordName }): JsonObject => StartRecordName ? { ResourceRecordSets: [cname(WWW, host)] } : { IsTruncated: true, NextRecordName: WWW } } }, /^alias_not_covered:/],
  'a custom domain in another zone that leads to the host blocks': [{
    account: { domains: associate('shop.example.org') },
    responses: {
      'route53:ListHostedZones': { HostedZones: [{ Id: 'ORG', Name: 'example.org.' }] },
      'route53:ListResourceRecordSets': ({ HostedZoneId }) => ({ ResourceRecordSets: HostedZoneId === 'ORG' ? [cname('shop.example.org', host)] : [] }),
    },
  }, /^alias_not_covered:/],
  'a denied list of the other zones is reported': [{ account: { domains: associate('shop.example.org') } }, /^serves:.*ListHostedZones/],
  'a denied read of the custom domains blocks': [{ account: { errors: { 'apprunner:DescribeCustomDomains': 'AccessDeniedException' } } }, /^read_failed:/],
  'www that points to App Runner passes': [{ account: { records: [cname(WWW, domain?.record.value ?? '')] } }, /^serves:/],
  'a name that App Runner does not serve is reported': [{ account: following({ domains: [{ DomainName: host, Status: 'active', EnableWWWSubdomain: false }] }) }, /^serves: These names.*www\./],
  'www with its own certificate passes': [certify(WWW), /^serves:/],
  'www with a wildcard certificate passes': [certify(`*.${host}`), /^serves:/],
  'www with a wildcard certificate of a higher level blocks': [certify('*.example.com'), /^alias_not_covered:/],
  'www with a pending certificate blocks': [certify(WWW, 'PENDING_VALIDATION'), /^alias_not_covered:/],
  'www that no rule forwards blocks': [{ ...certify(WWW), account: { ...certify(WWW).account, ...withRule('host-header', 'www.*') } }, /^alias_not_forwarded:/],
  'www passes once App Runner is deleted': [{ account: following({ appRunner: { Status: 'DELETED', jobs: '0' } }) }, /^serves:/],
  'a denied read of the zone leaves the way back open': [{ side: 'appRunner', account: { errors: { 'route53:ListResourceRecordSets': 'AccessDenied' } } }, /^serves:.*ListResourceRecordSets/],
  'two dual-stack sides pass': [DUAL_STACK, /^serves:/],
  'a dual-stack service with an IPv4 load balancer blocks': [withVersions('DUAL_STACK', 'ipv4', V4, V6), /^ip_version_not_served:/],
  'a load balancer without public IPv4 blocks': [withVersions('IPV4', 'dualstack-without-public-ipv4', V4, V6), /^ip_version_not_served:/],
  'a dual-stack load balancer that admits only IPv4 blocks': [withVersions('DUAL_STACK', 'dualstack', V4, { ...V6, ToPort: 80, FromPort: 80 }), /^ip_version_not_served:.*Add an IPv6 block/],
  'a dual-stack load balancer that admits only IPv6 blocks': [withVersions('DUAL_STACK', 'dualstack', V6), /^ip_version_not_served:.*terraform apply/],
  'a prefix list passes': [withVersions('DUAL_STACK', 'dualstack', V4, { PrefixListIds: [{ PrefixListId: 'pl-1' }] }), /^serves:/],
  'a dual-stack new host without an AAAA record blocks': [withNewHost('A'), /^ip_version_not_served:.*"AAAA"/],
  'a dual-stack new host with an AAAA record passes': [withNewHost('A', 'AAAA'), /^serves:/],
  'weight without requests blocks': [withRequests(90, hourly(600), []), /^no_requests:/],
  'weight with only probes blocks': [withRequests(90, hourly(600), hourly(1)), /^no_requests:/],
  'requests that have stopped block': [withRequests(50, hourly(600), [0, 0, 0, 600, 600]), /^no_requests:/],
  'a quiet hour without requests blocks': [withRequests(50, hourly(10), []), /^no_requests:/],
  'the number of requests that the hint names passes': [withRequests(90, hourly(1e6), [20]), /^serves:/],
  'the first requests after a shift pass': [withRequests(10, hourly(600), [5]), /^serves:/],
  'an idle service passes': [withRequests(90, [], []), /^serves:/],
  'a service that has become idle passes': [withRequests(90, [0, 0, 0, 600], []), /^serves:/],
  'a low weight with little traffic passes': [withRequests(10, hourly(20), []), /^serves:/],
  'no weight passes': [withRequests(0, hourly(600), []), /^serves:/],
  'denied metrics are reported': [{ ...withRequests(90, [], []), responses: {} }, /^serves:.*requests of each side/],
  'App Runner without requests leaves the way forward open': [withRequests(50, [], hourly(600)), /^serves:/],
  'App Runner without requests leaves the way back open, with a warning': [{ ...withRequests(50, [], hourly(600)), side: 'appRunner' }, /^serves:.*Warning: App Runner/],
};

for (const [title, [situation, expected]] of Object.entries(SITUATIONS))
  test(title, async () => assert.match(await describeSide(situation), expected));
