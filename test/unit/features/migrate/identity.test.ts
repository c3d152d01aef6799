import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { hasImportId } from '../../../../src/features/migrate/gates/import-ids.ts';
import { flatten } from '../../../../src/features/migrate/gates/values.ts';
import {
  type AdoptionManifest,
  type Blocker,
  checkPlanIdentity,
  checkStateIdentity,
  listGates,
  parsePlan,
  parseState,
  type RebuildManifest,
} from '../../../../src/features/migrate/index.ts';
import { loadPhase } from '../../../support/recorded-plans.ts';
import { ROOT } from '../../../support/root.ts';

const listKeys = (blockers: readonly Blocker[]) => [...new Set(blockers.map(({ key }) => key))];

for (const name of ['weighted', 'switch', 'new-host']) {
  test(`each plan and state of the ${name} run belongs only to its service, account and Region`, () => {
    const bytes = readFileSync(join(ROOT, `test/fixtures/plans/${name}.json.br`));
    const { migration, staged, plans } = JSON.parse(`${brotliDecompressSync(bytes)}`);
    const manifest = { kind: 'rebuild', migration } as RebuildManifest;
    const gates = listGates(migration, staged);
    for (const [id, plan] of Object.entries<JsonObject>(plans)) {
      const gate = gates[id] ?? assert.fail(id);
      const check = (from = '', to = '') => {
        const parsed = parsePlan(JSON.stringify(plan).replaceAll(from, to), id);
        return [
          checkPlanIdentity(parsed, manifest, gate),
          checkStateIdentity({ resources: parsed.prior }, manifest, gate),
        ].map((blockers) => listKeys(blockers).join());
      };
      // Before the first apply, only the host name identifies the root, and the gate compares it.
      const hasState = id !== 'cert-request';
      const location = ['wrong_location', hasState ? 'wrong_location' : ''];
      assert.deepEqual(check(), ['', ''], id);
      assert.deepEqual(check(migration.account, '210987654321'), location, id);
      assert.deepEqual(check(migration.region, 'eu-west-1'), location, id);
      if (!hasState) continue;
      const identity = ['wrong_identity', id === 'rebuild' ? '' : 'wrong_identity'];
      assert.deepEqual(check(migration.appRunner.name, 'shop-test-web'), identity, id);
    }
  });
}

test('in the adopted root, the operator may use an address of the rebuild root', () => {
  const role = { address: 'aws_iam_role.execution', mode: 'managed', type: 'aws_iam_role' };
  const state = { resources: [{ ...role, values: { name: 'own' }, isDamaged: false }] };
  const results = ['convert-rollback', 'rollback-rebuild'].map((id) => {
    const { migration, gate } = loadPhase(id);
    const manifest = { kind: 'rebuild', migration } as RebuildManifest;
    return listKeys(checkStateIdentity(state, manifest, gate));
  });
  assert.deepEqual(results, [[], ['wrong_identity']]);
});

const HERE = 'eu-west-1:111122223333';
const TOPIC = 'arn:aws:sns:us-east-2:444455556666:orders';
const ACL = `arn:aws:wafv2:${HERE}:regional/webacl/acl/KEY`;
const BUS = `arn:aws:events:${HERE}:event-bus/KEY`;
const CERTIFICATE = 'arn:aws:acm:us-east-1:111122223333:certificate/KEY';
const TARGET = { service_namespace: 'ecs', resource_id: 'service/c/KEY', scalable_dimension: 'd' };

/**
 * The type, import ID and attributes of resources, in the forms that the AWS provider's importers
 * accept and store. `KEY` is the part that identifies each.
 */
const RESOURCES: readonly (readonly [string, string, JsonObject])[] = [
  ['vpc', 'vpc-KEY', { id: 'vpc-KEY', arn: `arn:aws:ec2:${HERE}:vpc/vpc-KEY` }],
  ['iam_role', 'KEY', { id: 'KEY', arn: 'arn:aws:iam::111122223333:role/KEY' }],
  ['s3_bucket', 'KEY', { id: 'KEY', arn: 'arn:aws:s3:::KEY', region: 'eu-west-1' }],
  ['sns_topic_subscription', `${TOPIC}:KEY`, { id: `${TOPIC}:KEY`, arn: `${TOPIC}:KEY` }],
  ['appautoscaling_target', 'ecs/service/c/KEY/d', { id: 'service/c/KEY', ...TARGET }],
  ['appautoscaling_policy', 'ecs/service/c/KEY/d/cpu', { id: 'cpu', name: 'cpu', ...TARGET }],
  ['cloudwatch_event_rule', 'default/KEY', { id: 'KEY', name: 'KEY', event_bus_name: 'default' }],
  [
    'cloudwatch_event_target',
    'bus/KEY/job',
    { id: 'bus-KEY-job', event_bus_name: 'bus', rule: 'KEY', target_id: 'job', arn: TOPIC },
  ],
  [
    'cloudwatch_event_rule',
    `${BUS}/r`,
    { id: `${BUS}/r`, arn: `arn:aws:events:${HERE}:rule/KEY/r`, event_bus_name: BUS, name: 'r' },
  ],
  [
    'cloudwatch_event_target',
    `${BUS}/r/job`,
    { id: `${BUS}-r-job`, event_bus_name: BUS, rule: 'r', target_id: 'job', arn: TOPIC },
  ],
  ['acm_certificate', CERTIFICATE, { id: CERTIFICATE, arn: CERTIFICATE, region: 'us-east-1' }],
  [
    'cloudfront_function',
    'KEY',
    { id: 'KEY', arn: 'arn:aws:cloudfront::111122223333:function/KEY' },
  ],
  ['route53_zone', 'ZKEY', { id: 'ZKEY', arn: 'arn:aws:route53:::hostedzone/ZKEY' }],
  ['db_instance', 'Main-KEY', { id: 'db-ABC', identifier: 'main-KEY' }],
  ['ecs_cluster', 'KEY', { id: `arn:aws:ecs:${HERE}:cluster/KEY`, name: 'KEY' }],
  [
    'ecs_service',
    'KEY/web',
    { id: 'arn', cluster: `arn:aws:ecs:${HERE}:cluster/KEY`, name: 'web' },
  ],
  [
    'ecs_task_definition',
    `arn:aws:ecs:${HERE}:task-definition/KEY:3`,
    { id: 'KEY', arn: `arn:aws:ecs:${HERE}:task-definition/KEY:4` },
  ],
  [
    'iam_role_policy_attachment',
    'KEY/arn:aws:iam::aws:policy/Read',
    { id: 'KEY-2026', role: 'KEY', policy_arn: 'arn:aws:iam::aws:policy/Read' },
  ],
  [
    'lambda_permission',
    'KEY/sid',
    { id: 'sid', statement_id: 'sid', function_name: `arn:aws:lambda:${HERE}:function:KEY` },
  ],
  [
    'route',
    'rtb-KEY_::/0',
    { id: 'r-rtb-KEY1', route_table_id: 'rtb-KEY', destination_ipv6_cidr_block: '::/0' },
  ],
  [
    'route',
    'rtb-KEY_2001:0DB8:0::/56',
    { id: 'r-rtb-KEY2', route_table_id: 'rtb-KEY', destination_ipv6_cidr_block: '2001:db8::/56' },
  ],
  [
    'route53_record',
    'ZKEY_*.example.com_A_blue',
    { id: 'other', zone_id: 'ZKEY', name: '\\052.example.com.', type: 'A', set_identifier: 'blue' },
  ],
  [
    'route_table_association',
    'subnet-KEY/rtb-1',
    { id: 'rtbassoc-1', subnet_id: 'subnet-KEY', route_table_id: 'rtb-1' },
  ],
  [
    'security_group_rule',
    'sg-KEY_ingress_all_0_0_self',
    { id: 'sgrule-1', security_group_id: 'sg-KEY', type: 'ingress' },
  ],
  ['service_discovery_private_dns_namespace', 'ns-KEY:vpc-1', { id: 'ns-KEY', vpc: 'vpc-1' }],
  [
    'sqs_queue',
    'https://eu-west-1.queue.amazonaws.com/111122223333/KEY',
    { id: 'https://sqs.eu-west-1.amazonaws.com/111122223333/KEY' },
  ],
  ['wafv2_web_acl', 'KEY/acl/REGIONAL', { id: 'KEY', arn: ACL, name: 'acl', scope: 'REGIONAL' }],
];

const ADOPTION = {
  kind: 'adoption',
  ...{ partition: 'aws', account: '111122223333', region: 'eu-west-1', app: 'shop', env: 'test' },
  imports: RESOURCES.map(([type, id], index) => ({ address: `aws_${type}.r${index}`, id })),
} as unknown as AdoptionManifest;

const toPulled = (resources: typeof RESOURCES) => ({
  version: 4,
  lineage: 'a',
  resources: resources.map(([type, , attributes], index) => ({
    ...{ mode: 'managed', type: `aws_${type}`, name: `r${index}` },
    instances: [{ attributes }],
  })),
});

const toShown = (resources: typeof RESOURCES) => ({
  format_version: '1.0',
  values: {
    root_module: {
      resources: resources.map(([type, , values], index) => ({
        ...{ address: `aws_${type}.r${index}`, mode: 'managed', type: `aws_${type}`, values },
      })),
    },
  },
});

test('a resource matches only its own import ID, whatever form its id has', () => {
  for (const [type, id, values] of RESOURCES) {
    assert(hasImportId(`aws_${type}`, values, id), type);
    assert(!hasImportId(`aws_${type}`, values, id.replace('KEY', 'KEY2')), type);
  }
});

test('in both state formats, another environment blocks and a resource of the operator does not', () => {
  const added = ['acm_certificate', '', { arn: 'arn:aws:acm:us-east-1:444455556666:a' }] as const;
  for (const format of [toPulled, toShown]) {
    const text = JSON.stringify(format([...RESOURCES, added]));
    const check = (from = '', to = '') =>
      checkStateIdentity(parseState(text.replaceAll(from, to), 'state.json'), ADOPTION);
    assert.deepEqual(check(), []);
    const blockers = check('KEY', 'other');
    assert.equal(blockers.length, 5);
    assert.equal(blockers[0]?.message, 'aws_vpc.r0 has ID "vpc-other" instead of "vpc-KEY".');
    assert.match(`${blockers[4]?.message}`, new RegExp(` ${RESOURCES.length - 5} more differ.$`));
    assert.deepEqual(
      check('iam::111122223333', 'iam::444455556666').map(({ message }) => message),
      ['aws_iam_role.r1 is in account 444455556666 instead of 111122223333.'],
    );
    assert.deepEqual(listKeys(check('"eu-west-1"', '"eu-west-2"')), ['wrong_location']);
  }
});

test('the mismatch of a DB instance names its identifier', () => {
  const state = JSON.stringify(toPulled(RESOURCES)).replace('"identifier":"', '$&staging-');
  const [blocker] = checkStateIdentity(parseState(state, 'state.json'), ADOPTION);
  assert.match(`${blocker?.message}`, /^aws_db_instance\.r\d+ has ID "staging-/);
});

test('a plan or state that is nested too deeply is refused, but brackets in strings do not count', () => {
  const nest = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);
  const withMember = (value: string) => `{"format_version":"1.0","a":"\\\\","b":${value}}`;
  for (const parse of [parsePlan, parseState])
    assert.throws(() => parse(withMember(nest(128)), 'f.json'), /f.json is nested more than 128/);
  for (const value of [nest(127), JSON.stringify(`"${nest(500)}`)])
    assert.deepEqual(parseState(withMember(value), 'f.json'), { resources: [] });
  const policy = nest(100_000);
  const leaves = flatten('aws_iam_role', { assume_role_policy: policy });
  assert.equal(leaves.get('assume_role_policy'), JSON.stringify(policy));
});
