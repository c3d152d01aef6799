import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import {
  assertDefined,
  HOUR_MS,
  type JsonObject,
  MINUTE_MS,
} from '../../../src/base/common/index.ts';
import { runRetireEvidence } from '../../../src/features/migrate/commands/retire-evidence.ts';
import type { Migration } from '../../../src/features/migrate/index.ts';
import {
  BALANCER,
  createPair,
  createRecord,
  HOST,
  listKeys,
  listRecordSets,
  writeManifest,
} from '../../support/dns-account.ts';
import { createServingResponses } from '../../support/live-account.ts';
import { createMigration, createTableReader, NOW } from '../../support/migration.ts';

interface Setup {
  readonly sets?: readonly JsonObject[];
  /** Newest first. */
  readonly events?: readonly JsonObject[];
  readonly status?: string;
  readonly cutover?: 'switch' | 'none';
  /** The metrics of the period that started two hours ago. The others have only instances. */
  readonly period?: JsonObject;
  readonly responses?: { readonly [action: string]: JsonObject };
  readonly maxRequests?: number;
}

const toTime = (hours: number) => new Date(Date.parse(NOW) - hours * HOUR_MS).toISOString();

function createEvent(
  hours: number,
  set: JsonObject,
  others: JsonObject = {},
  zone = 'Z0123456789',
) {
  const changes = [
    { action: 'UPSERT', resourceRecordSet: { name: `${HOST}.`, type: 'CNAME', ...set } },
  ];
  const event = {
    requestParameters: { hostedZoneId: zone, changeBatch: { changes } },
    responseElements: { changeInfo: { id: '/change/C1' } },
    ...others,
  };
  return { EventTime: toTime(hours), CloudTrailEvent: JSON.stringify(event) };
}

const weigh = (weight: number, setIdentifier = 'apprunner') => ({ setIdentifier, weight });
const CUTOVER = [createEvent(240, weigh(0)), createEvent(241, weigh(10))];

async function run(t: TestContext, setup: Setup) {
  const {
    sets = createPair(0, 100),
    events = CUTOVER,
    status = 'INSYNC',
    cutover = 'weighted',
  } = setup;
  const { domain, ...rest } = createMigration();
  const migration: Migration = {
    ...rest,
    region: 'eu-west-1',
    ...(cutover !== 'none' && {
      domain: { ...assertDefined(domain, 'the default has one'), cutover },
    }),
  };
  const getStatistics = ({ MetricName, StartTime, EndTime }: JsonObject) => {
    const Datapoints = [];
    for (let ms = Number(StartTime); ms < Number(EndTime); ms += 5 * MINUTE_MS) {
      const Timestamp = new Date(ms).toISOString();
      const metrics = (Timestamp === toTime(2) && setup.period) || { ActiveInstances: 0 };
      const Sum = (metrics as JsonObject)[String(MetricName)];
      if (Sum !== undefined) Datapoints.push({ Timestamp, Sum });
    }
    assert.ok(Datapoints.length <= 1440);
    return { Datapoints };
  };
  const global = {
    'route53:ListResourceRecordSets': (input: JsonObject) => listRecordSets(sets, input),
    'route53:GetChange': { ChangeInfo: { Status: status } },
    'cloudtrail:LookupEvents': { Events: [...events] },
  };
  const { directory, manifest } = writeManifest(t, migration);
  const report = await runRetireEvidence({
    manifest,
    maxRequests: setup.maxRequests,
    now: () => Date.parse(NOW),
    openReader: async ({ region }) =>
      createTableReader(
        region === 'us-east-1'
          ? global
          : {
              ...createServingResponses(),
              'apprunner:DescribeService': { Service: { Status: 'RUNNING' } },
              'route53:ListResourceRecordSets': global['route53:ListResourceRecordSets'],
              ...setup.responses,
              'cloudwatch:GetMetricStatistics': getStatistics,
            },
      ),
  });
  assert.deepEqual(readdirSync(directory), ['manifest.json']);
  assert.match(report.summary.join(), /attestation.*advisory/);
  return report;
}

test('retire-evidence blocks if ECS cannot serve the host', async (t) => {
  const { blockers } = await run(t, { responses: { 'elasticloadbalancing:DescribeRules': {} } });
  assert.equal(blockers[0]?.key, 'host_not_forwarded');
});

test('retire-evidence measures from one TTL after the cutover until 15 minutes ago', async (t) => {
  const { blockers, details } = await run(t, {
    period: { '2xxStatusResponses': 3 },
    maxRequests: 3,
  });
  assert.deepEqual(blockers, []);
  assert.deepEqual(details, {
    advisory: true,
    from: '2026-02-20T12:05:00.000Z',
    to: '2026-03-02T11:45:00.000Z',
    requests: 3,
    periodsWithoutData: 0,
  });
});

const SWITCHED = { cutover: 'switch', sets: [createRecord(HOST, BALANCER.dnsName)] } as const;
const pointTo = (value: string) => [createEvent(48, { resourceRecords: [{ value }] })];

const CASES: { readonly [title: string]: readonly [Setup, ...keys: string[]] } = {
  'a weight on App Runner': [{ sets: createPair(10, 90) }, 'cutover_incomplete'],
  'two weights of 0': [{ sets: createPair(0, 0) }, 'cutover_incomplete'],
  'no event': [{ events: [createEvent(240, weigh(100, 'ecs'))] }, 'no_change_event'],
  'a later event with another weight': [
    { events: [createEvent(48, weigh(10)), ...CUTOVER] },
    'change_event_mismatch',
  ],
  'events of one second that disagree': [
    { events: [createEvent(48, weigh(0)), createEvent(48, weigh(10))] },
    'change_event_mismatch',
  ],
  'a later event without parameters': [
    { events: [createEvent(48, {}, { requestParameters: null }), ...CUTOVER] },
    'change_event_mismatch',
  ],
  'a recent change of the other record': [
    { events: [createEvent(3, weigh(100, 'ecs')), ...CUTOVER] },
    'window_too_short',
  ],
  'failed requests, and events of other zones and names': [
    {
      events: [
        createEvent(1, weigh(10), { errorCode: 'InvalidChangeBatch' }),
        createEvent(2, weigh(10), {}, 'Z2'),
        createEvent(3, { ...weigh(10), name: 'www.example.com' }),
        createEvent(48, weigh(0), {}, '/hostedzone/Z0123456789'),
      ],
    },
  ],
  'a pending change': [{ status: 'PENDING' }, 'change_pending'],
  '24 hours without the TTL': [{ events: [createEvent(24, weigh(0))] }, 'window_too_short'],
  'one response': [{ period: { '2xxStatusResponses': 1 } }, 'residual_traffic'],
  'a period without any metric': [{ period: {} }, 'metrics_missing'],
  'a switch to the load balancer': [{ ...SWITCHED, events: pointTo(BALANCER.dnsName) }],
  'a switch whose event has another target': [
    { ...SWITCHED, events: pointTo('x') },
    'change_event_mismatch',
  ],
  'a quiet day without a custom domain': [{ cutover: 'none', events: [] }],
  'traffic without a custom domain': [
    { cutover: 'none', period: { '2xxStatusResponses': 1 } },
    'residual_traffic',
  ],
};

for (const [title, [setup, ...keys]] of Object.entries(CASES)) {
  test(`retire-evidence ${keys.length > 0 ? 'rejects' : 'accepts'} ${title}`, async (t) => {
    assert.deepEqual(listKeys(await run(t, setup)), keys);
  });
}
