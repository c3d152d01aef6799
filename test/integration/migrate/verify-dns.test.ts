import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { readDocument } from '../../../src/features/migrate/commands/documents.ts';
import type { StepOptions } from '../../../src/features/migrate/commands/verify/step.ts';
import { runVerifyCutover } from '../../../src/features/migrate/commands/verify-cutover.ts';
import { readRecords } from '../../../src/features/migrate/commands/zones.ts';
import type { Migration, Staged } from '../../../src/features/migrate/index.ts';
import {
  BALANCER,
  createPair,
  createRecord,
  DNS_TARGET,
  HOST,
  listKeys,
  listRecordSets,
  writeManifest,
} from '../../support/dns-account.ts';
import { createNetworkResponses } from '../../support/live-account.ts';
import {
  createAppRunnerService,
  createMigration,
  createServiceError,
  createTableReader,
  IMAGE,
  NOW,
  STAGED,
  toArn,
} from '../../support/migration.ts';
import { type Answer, startDnsServer } from '../../support/probe-servers.ts';

interface Setup extends StepOptions {
  readonly sets?: readonly JsonObject[];
  /** Added to the delegation and the load balancer's address. */
  readonly dns?: readonly Answer[];
  readonly failingName?: string;
  readonly responses?: Parameters<typeof createTableReader>[0];
  readonly certificate?: JsonObject;
  readonly migration?: Partial<Migration>;
  readonly isNewHost?: boolean;
  readonly staged?: Staged;
  /** The attributes in the state, by address. */
  readonly resources?: { readonly [address: string]: JsonObject };
}

type Cases = { readonly [title: string]: readonly [Setup, ...keys: string[]] };

const { arn: ARN, record: NEW } = STAGED['cert-requested'];
const OLD = { name: '_1.api.example.com', value: '_2.acm-validations.aws.' };
const SIMPLE = createRecord(HOST, DNS_TARGET);
const RENEWAL = createRecord(OLD.name, OLD.value);
const ZONE = {
  Id: '/hostedzone/Z0123456789',
  Name: 'example.com.',
  Config: { PrivateZone: false },
};
const CERTIFICATE_STATE = { 'aws_acm_certificate.host': { arn: ARN } };

const createAlias = (target: JsonObject = {}, Type = 'A') => ({
  Name: `${HOST}.`,
  Type,
  AliasTarget: { DNSName: `${BALANCER.dnsName}.`, HostedZoneId: BALANCER.hostedZoneId, ...target },
});
const withZones = (...HostedZones: JsonObject[]) => ({
  responses: { 'route53:ListHostedZones': { HostedZones } },
});
const withOption = ({ name, value }: typeof OLD, DomainName = HOST) => ({
  DomainName,
  SubjectAlternativeNames: [DomainName],
  DomainValidationOptions: [
    { DomainName, ResourceRecord: { Name: `${name}.`, Type: 'CNAME', Value: value } },
  ],
});
const withService = (from: string, to: string) => ({
  responses: {
    'apprunner:DescribeService': {
      Service: JSON.parse(JSON.stringify(createAppRunnerService()).replace(from, to)),
    },
  },
});
const withLogGroup = (suffix: string) => ({
  responses: {
    'logs:DescribeLogGroups': {
      logGroups: [{ logGroupName: createMigration().names.logGroup + suffix }],
    },
  },
});
const toTargets = (...states: string[]) => ({
  'elasticloadbalancing:DescribeTargetHealth': {
    TargetHealthDescriptions: states.map((State) => ({ TargetHealth: { State } })),
  },
});
const toAlarms = (...states: string[]) => ({
  'cloudwatch:DescribeAlarms': ({ AlarmNames }: JsonObject) => ({
    MetricAlarms: states.map((StateValue, index) => ({
      AlarmName: String((AlarmNames as string[])[index]),
      StateValue,
    })),
  }),
});
/** The name of each revision is its value of the switch. */
const toEcsService = (taskDefinition: string, ...deployments: JsonObject[]) => ({
  'ecs:DescribeServices': { services: [{ status: 'ACTIVE', taskDefinition, deployments }] },
});
const caa = (name: string, value: string, tag = 'issue', flags = 0) =>
  ({ name, type: 'CAA', data: { tag, value, flags } }) as Answer;
const address = (name: string, data: string): Answer => ({ name, type: 'A', data });
const CNAME: Answer = { name: HOST, type: 'CNAME', data: DNS_TARGET };

let current: Setup = {};
let dns: Awaited<ReturnType<typeof startDnsServer>>;

async function startServer() {
  dns = await startDnsServer((name) =>
    name === current.failingName
      ? 'SERVFAIL'
      : [
          { name: 'example.com', type: 'NS', data: 'ns-2.awsdns-02.org' },
          { name: 'example.com', type: 'NS', data: 'NS-1.awsdns-01.com' },
          address(BALANCER.dnsName, '127.0.0.1'),
          ...(current.dns ?? (current.isNewHost ? [] : [CNAME])),
        ],
  );
}

function createReader({ isNewHost, sets = isNewHost ? [] : [SIMPLE, RENEWAL], ...setup }: Setup) {
  const validation = [{ Name: `${OLD.name}.`, Type: 'CNAME', Value: OLD.value }];
  return createTableReader({
    'route53:ListHostedZones': { HostedZones: [ZONE] },
    'route53:GetHostedZone': {
      DelegationSet: { NameServers: ['ns-1.awsdns-01.com', 'ns-2.awsdns-02.org'] },
    },
    'route53:ListResourceRecordSets': (input) =>
      listRecordSets([...sets, createRecord('www.example.com', HOST)], input),
    'apprunner:DescribeService': { Service: createAppRunnerService() },
    'apprunner:DescribeCustomDomains': {
      DNSTarget: DNS_TARGET,
      CustomDomains: [
        { DomainName: HOST, Status: 'active', CertificateValidationRecords: validation },
      ],
    },
    'acm:ListCertificates': {
      CertificateSummaryList: setup.certificate ? [{ CertificateArn: ARN }] : [],
    },
    'acm:DescribeCertificate': {
      Certificate: {
        Status: 'PENDING_VALIDATION',
        CreatedAt: NOW,
        ...withOption(NEW),
        ...setup.certificate,
      },
    },
    'elasticloadbalancing:DescribeLoadBalancers': {
      LoadBalancers: [
        {
          LoadBalancerArn: BALANCER.arn,
          DNSName: BALANCER.dnsName,
          CanonicalHostedZoneId: BALANCER.hostedZoneId,
        },
      ],
    },
    'elasticloadbalancing:DescribeTargetGroups': {
      TargetGroups: [{ TargetGroupArn: toArn('elasticloadbalancing', 'targetgroup/api/1') }],
    },
    'ecs:DescribeTaskDefinition': ({ taskDefinition: value = '' }) => ({
      taskDefinition: {
        containerDefinitions: [
          { name: 'shop-test-api', environment: [{ name: 'RUN_JOBS', value }] },
        ],
      },
    }),
    'cloudwatch:GetMetricStatistics': { Datapoints: [] },
    'logs:DescribeLogGroups': { logGroups: [] },
    ...toTargets('healthy', 'healthy', 'draining'),
    ...toAlarms('OK', 'OK'),
    ...toEcsService('0'),
    ...createNetworkResponses(),
    ...setup.responses,
  });
}

async function verify(t: TestContext, step: string, setup: Setup) {
  current = setup;
  const full = createMigration(setup.migration);
  const { domain: _, ...withoutDomain } = full;
  const { directory, manifest } = writeManifest(
    t,
    setup.isNewHost ? withoutDomain : full,
    setup.staged,
  );
  const state = step === 'cert-requested' ? join(directory, 'state.json') : undefined;
  const resources = Object.entries(setup.resources ?? CERTIFICATE_STATE).map(
    ([key, attributes]) => {
      const [type, name] = key.split('.');
      return { mode: 'managed', type, name, instances: [{ attributes }] };
    },
  );
  if (state) writeFileSync(state, JSON.stringify({ version: 4, lineage: 'a', resources }));
  const report = await runVerifyCutover({
    ...setup,
    manifest,
    step,
    state,
    resolver: dns.resolver,
    openReader: async () => createReader(setup),
    now: () => Date.parse(NOW) + 60_000,
  });
  return { ...report, evidence: join(directory, 'evidence', 'cert-requested.json') };
}

function testStep(step: string, defaults: Setup, cases: Cases): void {
  for (const [title, [setup, ...keys]] of Object.entries(cases)) {
    test(`${step} ${keys.length > 0 ? 'rejects' : 'accepts'} ${title}`, async (t) => {
      const report = await verify(t, step, { ...defaults, ...setup });
      assert.deepEqual(listKeys(report), keys);
      assert.equal(existsSync(report.evidence), step === 'cert-requested' && keys.length === 0);
    });
  }
}

const ZONE_CASES: Cases = {
  'a zone whose name has only the same suffix': [
    withZones({ ...ZONE, Name: 'ample.com.' }),
    'zone_not_found',
  ],
  'a private zone': [withZones({ ...ZONE, Config: { PrivateZone: true } }), 'zone_not_found'],
  'a zone in another account': [withZones(), 'zone_not_found'],
  'two public zones': [withZones(ZONE, { ...ZONE, Id: 'Z2' }), 'zone_ambiguous'],
  'a private zone beside the public one': [
    withZones({ ...ZONE, Id: 'Z2', Config: { PrivateZone: true } }, ZONE),
  ],
  'a replaced zone': [withZones({ ...ZONE, Id: 'Z2' }), 'zone_changed'],
  'another delegation': [
    { dns: [{ name: 'example.com', type: 'NS', data: 'ns.example.net' }] },
    'zone_not_delegated',
  ],
  'a closer zone that is not delegated': [
    { ...withZones(ZONE, { Id: 'Z2', Name: `${HOST}.` }), dns: [] },
    'zone_not_delegated',
  ],
  'CAA records without Amazon': [
    { dns: [caa('example.com', 'letsencrypt.org')] },
    'caa_forbids_amazon',
  ],
};

describe('verification of DNS and certificate steps', () => {
  before(startServer);
  after(() => dns.close());

  testStep(
    'pre-create',
    {},
    {
      'an adopted domain': [{}],
      'the log group of an earlier attempt': [withLogGroup(''), 'log_group_exists'],
      'a log group with a longer name': [withLogGroup('-2')],
      ...ZONE_CASES,
      'an image tag': [withService(IMAGE, 'shop/api:latest'), 'image_not_pinned', 'image_changed'],
      'a deployment since the inventory': [withService(':aaaa', ':bbbb'), 'image_changed'],
      'a missing record': [{ sets: [RENEWAL] }, 'record_mismatch'],
      'an alias record': [{ sets: [RENEWAL, createAlias()] }, 'record_mismatch'],
      'a CNAME to another target': [
        { sets: [RENEWAL, createRecord(HOST, 'cdn.example.net')] },
        'record_mismatch',
      ],
      'a target in another case': [
        { sets: [RENEWAL, createRecord(HOST, `${DNS_TARGET.toUpperCase()}.`)] },
      ],
      'a weighted set': [
        { sets: [RENEWAL, ...createPair(100, 0).slice(0, 1)] },
        'weighted_records',
      ],
      "a missing validation record of App Runner's": [
        { sets: [SIMPLE] },
        'validation_records_missing',
      ],
      'a domain that is no longer associated': [
        { responses: { 'apprunner:DescribeCustomDomains': { DNSTarget: DNS_TARGET } } },
        'validation_records_missing',
      ],
      'a predicted record that is absent': [{ certificate: {} }],
      'a predicted record that is imported': [{ certificate: withOption(OLD) }],
      'a prediction that conflicts with an imported record': [
        { certificate: withOption({ ...OLD, value: '_9.acm-validations.aws.' }) },
        'validation_conflict',
      ],
      "a conflict with the record of the host's wildcard": [
        {
          certificate: withOption(NEW, `*.${HOST}`),
          sets: [SIMPLE, RENEWAL, createRecord(NEW.name, 'x')],
        },
        'validation_conflict',
      ],
      "a conflict of the parent's wildcard, which has another record": [
        {
          certificate: withOption(NEW, '*.example.com'),
          sets: [SIMPLE, RENEWAL, createRecord(NEW.name, 'x')],
        },
      ],
      'CAA records that include Amazon': [
        {
          dns: [
            CNAME,
            caa('example.com', ';'),
            caa('example.com', 'AmazonTrust.com; a=b'),
            caa('com', ';'),
          ],
        },
      ],
      'CAA records that restrict only wildcards': [{ dns: [caa('example.com', ';', 'issuewild')] }],
      'a critical CAA record with an unknown tag': [
        { dns: [caa('example.com', 'amazon.com'), caa('example.com', 'x', 'future', 128)] },
        'caa_forbids_amazon',
      ],
      "CAA records of the CNAME's target": [
        { dns: [CNAME, caa(DNS_TARGET, ';')] },
        'caa_forbids_amazon',
      ],
      "CAA records of the target's parent": [{ dns: [CNAME, caa('awsapprunner.com', ';')] }],
      'CAA records that apply after the cutover': [
        { dns: [CNAME, caa(DNS_TARGET, 'amazon.com'), caa('example.com', ';')] },
        'caa_forbids_amazon',
      ],
      'a failed CAA query': [{ failingName: HOST }, 'dns_failed'],
      'a failed read, and still reports the other reasons': [
        {
          sets: [RENEWAL],
          responses: {
            'acm:ListCertificates': () => {
              throw createServiceError('AccessDeniedException');
            },
          },
        },
        'record_mismatch',
        'read_failed',
      ],
    },
  );

  testStep(
    'pre-create',
    { isNewHost: true },
    {
      'an unused new host': [{}],
      ...Object.fromEntries(
        Object.entries(ZONE_CASES).map(([title, row]) => [`${title}, for a new host`, row]),
      ),
      'a record of any type at a new host': [
        { sets: [createRecord(HOST, '"a"', { Type: 'TXT' })] },
        'new_host_taken',
      ],
      'a new host below a delegation': [
        {
          migration: { host: `v2.${HOST}` },
          sets: [createRecord(HOST, 'ns.example.net', { Type: 'NS' })],
        },
        'zone_not_found',
      ],
    },
  );

  testStep(
    'cert-requested',
    {},
    {
      'a pending certificate': [{}],
      'the state of another root': [{ resources: {} }, 'certificate_missing'],
      'a certificate in another Region': [
        {
          resources: { 'aws_acm_certificate.host': { arn: ARN.replace('us-east-1', 'eu-west-1') } },
        },
        'certificate_missing',
      ],
      'another name': [
        { certificate: { SubjectAlternativeNames: [HOST, 'example.com'] } },
        'certificate_wrong_host',
      ],
      'a failed certificate': [{ certificate: { Status: 'FAILED' } }, 'certificate_status'],
      'a request of 72 hours ago': [
        { certificate: { CreatedAt: '2026-02-27T12:00:00Z' } },
        'certificate_age',
      ],
      'a certificate without a record yet': [
        { certificate: { DomainValidationOptions: [{ DomainName: HOST }] } },
        'validation_pending',
      ],
      'another value': [
        { sets: [createRecord(NEW.name, '_9.acm-validations.aws.')] },
        'validation_conflict',
      ],
      'another type': [
        { sets: [createRecord(NEW.name, NEW.value, { Type: 'TXT' })] },
        'validation_conflict',
      ],
      'an unowned record whose decision the stage takes': [
        { sets: [createRecord(NEW.name, NEW.value)] },
      ],
      'an imported record that was deleted': [
        { certificate: withOption(OLD), sets: [] },
        'validation_records_missing',
      ],
    },
  );

  test('cert-requested records who owns the validation record', async (t) => {
    const read = async (setup: Setup) => {
      const { evidence, summary } = await verify(t, 'cert-requested', setup);
      const { arn, outcome, record } = readDocument(evidence, 'cert-requested');
      assert.equal(arn, ARN);
      assert.equal(/owner is unknown.*renewed/.test(summary.join()), outcome === 'unowned');
      return [outcome, record];
    };
    const sets = [createRecord(NEW.name, NEW.value, { TTL: 300 })];
    assert.deepEqual(await read({}), ['absent', NEW]);
    assert.deepEqual(await read({ certificate: withOption(OLD) }), ['owned', { ...NEW, ...OLD }]);
    // A rollback leaves its record for the next attempt.
    for (const unownedValidationRecord of ['import', 'reference'] as const)
      assert.deepEqual(await read({ sets, migration: { unownedValidationRecord } }), [
        'unowned',
        { ...NEW, ttl: 300 },
      ]);
    // After the rebuild, another outcome would remove the record from the configuration.
    const resources = { ...CERTIFICATE_STATE, 'aws_route53_record.validation': { name: NEW.name } };
    assert.equal((await read({ sets, resources }))[0], 'absent');
  });

  testStep(
    'new-host',
    { isNewHost: true, sets: [createAlias()], dns: [address(HOST, '127.0.0.1')] },
    {
      'the alias': [{}],
      'the dualstack name': [
        { sets: [createAlias({ DNSName: `dualstack.${BALANCER.dnsName}.` })] },
      ],
      'no record': [{ sets: [], dns: [] }, 'record_mismatch', 'host_not_resolved'],
      'an alias for each IP version': [{ sets: [createAlias(), createAlias({}, 'AAAA')] }],
      'a second record with another target': [
        { sets: [createAlias(), createAlias({ DNSName: 'other.example.net.' }, 'AAAA')] },
        'record_mismatch',
      ],
      'another type': [{ sets: [createAlias({}, 'AAAA')] }, 'record_mismatch'],
      'another target': [
        { sets: [createAlias({ DNSName: 'other.example.net.' })] },
        'record_mismatch',
      ],
      'another target zone': [{ sets: [createAlias({ HostedZoneId: 'Z2' })] }, 'record_mismatch'],
      'another public address': [
        { dns: [address(HOST, '127.0.0.1'), address(HOST, '127.0.0.2')] },
        'host_not_resolved',
      ],
      'a failed query': [{ failingName: HOST }, 'dns_failed'],
      'a replaced load balancer': [
        { staged: { 'alb-created': { ...BALANCER, dnsName: 'old.example.net' } } },
        'load_balancer_changed',
      ],
      'a migration with a custom domain': [{ isNewHost: false }, 'step_not_applicable'],
    },
  );

  testStep(
    'converted',
    { sets: createPair(100, 0) },
    {
      'the initial pair': [{}],
      'the simple record': [{ sets: [SIMPLE] }, 'not_converted'],
      'shifted weights': [{ sets: createPair(90, 10) }, 'weights_mismatch'],
      'another target': [
        { sets: createPair(100, 0, { ResourceRecords: [{ Value: 'x' }] }) },
        'record_mismatch',
      ],
      'a longer TTL': [{ sets: createPair(100, 0, { TTL: 300 }) }, 'record_mismatch'],
      'a health check': [{ sets: createPair(100, 0, { HealthCheckId: '1' }) }, 'record_mismatch'],
      'a third record': [
        { sets: [...createPair(100, 0), { ...SIMPLE, SetIdentifier: 'z', Weight: 1 }] },
        'record_mismatch',
      ],
      'the pair in a rollback': [{ rollback: true }, 'record_mismatch'],
      'the simple record in a rollback': [{ rollback: true, sets: [SIMPLE] }],
    },
  );

  testStep(
    'shift',
    { sets: createPair(90, 10), weights: [90, 10] },
    {
      'the expected weights': [{}],
      'other weights': [{ weights: [10, 90] }, 'weights_mismatch'],
      'two weights of 0': [{ sets: createPair(0, 0), weights: [0, 0] }, 'weights_mismatch'],
      'no targets': [{ responses: toTargets() }, 'targets_unhealthy'],
      'fewer targets than the minimum': [
        { responses: toTargets('healthy', 'initial') },
        'targets_unhealthy',
      ],
      'an unhealthy target': [
        { responses: toTargets('healthy', 'healthy', 'unhealthy') },
        'targets_unhealthy',
      ],
      "the load balancer's alarm": [{ responses: toAlarms('ALARM', 'OK') }, 'alarm_not_ok'],
      "App Runner's alarm without data": [
        { responses: toAlarms('OK', 'INSUFFICIENT_DATA') },
        'alarm_not_ok',
      ],
      'a missing alarm': [{ responses: toAlarms('OK') }, 'alarm_missing'],
    },
  );

  testStep(
    'rolled-back',
    {},
    {
      'work and traffic on App Runner': [{}],
      'a service that was never created': [
        { responses: { 'ecs:DescribeServices': { services: [] } } },
      ],
      'the weighted pair': [{ sets: createPair(100, 0) }, 'record_mismatch'],
      'a record that was switched': [
        { sets: [createRecord(HOST, BALANCER.dnsName)] },
        'record_mismatch',
      ],
      'a paused App Runner service': [withService('RUNNING', 'PAUSED'), 'app_runner_not_running'],
      'work off on App Runner': [
        withService('"RUN_JOBS":"1"', '"RUN_JOBS":"0"'),
        'app_runner_work_not_on',
      ],
      'work on in ECS': [{ responses: toEcsService('1') }, 'ecs_work_not_off'],
      'old tasks that still run work': [
        { responses: toEcsService('0', { taskDefinition: '1', runningCount: 1, pendingCount: 0 }) },
        'ecs_work_not_off',
      ],
      'a new host without an answer': [{ isNewHost: true }, 'url_loss_not_confirmed'],
      'a new host with an answer': [{ isNewHost: true, confirmUrlLoss: true }],
    },
  );

  test('rolled-back prints the number of requests to a new host', async (t) => {
    const getStatistics = ({ MetricName, Dimensions }: JsonObject) => {
      if (MetricName === 'ActiveInstances') return { Datapoints: [] };
      const Value = 'app/shop-test-api/50dc6c495c0c9188';
      assert.deepEqual(
        [MetricName, Dimensions],
        ['RequestCount', [{ Name: 'LoadBalancer', Value }]],
      );
      return { Datapoints: [{ Timestamp: NOW, Sum: 42 }] };
    };
    const responses = { 'cloudwatch:GetMetricStatistics': getStatistics };
    const { summary } = await verify(t, 'rolled-back', { isNewHost: true, responses });
    assert.match(summary.join(), /since 2026-03-02T12:00.*: 42\./);
  });

  test('record sets are read across pages, and with escaped names', async () => {
    const { zone } = createMigration();
    const sets = [createRecord('\\052.example.com', HOST), ...createPair(90, 10), RENEWAL];
    const read = async (name: string) =>
      (await readRecords(createReader({ sets }), zone, name)).map((set) => [set.name, set.weight]);
    assert.deepEqual(await read('*.example.com'), [['*.example.com', undefined]]);
    assert.deepEqual(await read('API.example.com.'), [
      [HOST, 90],
      [HOST, 10],
    ]);
    for (const page of [{}, { NextRecordName: HOST }]) {
      const reader = createTableReader({
        'route53:ListResourceRecordSets': { IsTruncated: true, ...page },
      });
      await assert.rejects(readRecords(reader, zone, HOST), /truncated/);
    }
  });
});
