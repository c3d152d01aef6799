import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { HOUR_MS, type JsonObject } from '../../../src/base/common/index.ts';
import { formatDocument, readDocument } from '../../../src/features/migrate/commands/documents.ts';
import {
  type InventoryRequest,
  runInventory,
} from '../../../src/features/migrate/commands/inventory.ts';
import { runReport } from '../../../src/features/migrate/commands/report.ts';
import { readSource } from '../../../src/features/migrate/commands/translate-source.ts';
import {
  type Handoff,
  listFates,
  type MigrationReport,
  translateService,
} from '../../../src/features/migrate/index.ts';
import { createTempDir } from '../../support/command.ts';
import { startRegistry } from '../../support/image-registry.ts';
import { createHandoff, createInventory } from '../../support/inventory.ts';
import {
  createAccountResponses,
  describeStack,
  NAME_SERVERS,
  toTags,
} from '../../support/inventory-account.ts';
import {
  createAppRunnerService,
  createServiceError,
  createTableReader,
  IMAGE,
  NOW,
  SERVICE_ARN,
  toArn,
} from '../../support/migration.ts';
import { supports } from '../../support/platform.ts';

type Responses = Parameters<typeof createTableReader>[0];

const now = () => Date.parse(NOW);
const listKeys = ({ blockers }: MigrationReport) => blockers.map(({ key }) => key);
const deny = () => {
  throw createServiceError('AccessDeniedException');
};

function createProject(t: TestContext) {
  t.mock.method(Resolver.prototype, 'resolveNs', async () => NAME_SERVERS);
  const folder = createTempDir(t);
  const out = join(folder, 'inventory.json');
  const run = (changes: Responses = {}, request: Partial<InventoryRequest> = {}) =>
    runInventory({
      ...{ service: 'shop-test-api', mode: 'adopt', out, now },
      openReader: async () => createTableReader({ ...createAccountResponses(), ...changes }),
      ...request,
    });
  const rebuild = (changes: Responses = {}, handoff: Partial<Handoff> = {}) => {
    const file = join(folder, 'handoff.json');
    writeFileSync(file, formatDocument(createHandoff(handoff)));
    const app = describeStack('shop-infrastructure-roles', toTags({ application: 'shop' }));
    const describe = ({ StackName }: JsonObject) => {
      if (StackName === undefined) return { Stacks: [app] };
      throw createServiceError('ValidationError', `Stack with id ${StackName} does not exist`);
    };
    const responses = { 'cloudformation:DescribeStacks': describe, ...changes };
    return run(responses, { mode: 'rebuild', handoff: file, service: undefined });
  };
  return {
    ...{ folder, out, run, rebuild },
    read: () => readDocument(out, 'inventory'),
    report: (time = now) => runReport({ inventory: out, out: folder, now: time }),
    readFile: (name: string) => readFileSync(join(folder, name), 'utf8'),
  };
}

function withImage(ImageIdentifier: string, ImageConfiguration: JsonObject = {}): Responses {
  const ImageRepository = { ImageIdentifier, ImageRepositoryType: 'ECR', ImageConfiguration };
  const Service = { ...createAppRunnerService(), SourceConfiguration: { ImageRepository } };
  return { 'apprunner:DescribeService': { Service } };
}

test('the inventory has the stacks of the environment, with their properties resolved', async (t) => {
  const { run, read, out, readFile, report, folder } = createProject(t);
  assert.deepEqual((await run()).blockers, []);
  const fates = listFates(read());
  assert.deepEqual(
    fates.map(({ stack, isHandedOff }) => [stack.name, stack.kind, isHandedOff]),
    [
      ['shop-test-api', 'workload', true],
      ['shop-test', 'environment', true],
      ['addons', 'addons', true],
      ['shop-infrastructure-roles', 'app', false],
    ],
  );
  const resources = fates.flatMap((one) => one.resources);
  const find = (id: string) => resources.find(({ resource }) => resource.logicalId === id);
  assert.deepEqual(find('VpcConnector')?.resource.properties, {
    Subnets: ['a', 'b'],
    SecurityGroups: ['sg-01', 'sg-02'],
  });
  assert.equal(find('PublicSubnet1')?.resource.properties['AvailabilityZone'], null);
  assert.deepEqual(find('NatGateway2Attachment')?.imports, [{ type: 'aws_eip', id: 'eipalloc-2' }]);
  assert.deepEqual(
    resources.flatMap(({ fate, resource }) =>
      fate === 'manual-cleanup' ? resource.logicalId : [],
    ),
    ['EnvControllerRole', 'EnvControllerFunction', 'EnvControllerAction'].concat([
      'CustomResourceRole',
      'CustomDomainFunction',
      'CustomDomainAction',
    ]),
  );
  const [{ domains, logRetentionDays, tags }] = read().services;
  assert.deepEqual([domains[0]?.zone?.id, domains[0]?.validationRecords.length], ['Z1', 1]);
  assert.deepEqual([logRetentionDays, Object.keys(tags).length], ['forever', 3]);
  if (supports('fileModes')) assert.equal(statSync(out).mode & 0o777, 0o600);
  assert.equal(readFile('.gitignore'), '/inventory.json\n');
  assert.deepEqual(report().blockers, []);
  assert.match(readFile('REPORT.md'), /can be adopted.*covers www\.api\.example\.com/s);
  assert.doesNotMatch(readFile('REPORT.md'), /hello/);
  assert.ok(!existsSync(join(folder, 'decisions.template.yml')));
});

test('every failed read blocks', async (t) => {
  const { run, rebuild } = createProject(t);
  for (const action of Object.keys(createAccountResponses())) {
    const read = /^(iam|ecr):|Vpcs|SecurityGroups/.test(action) ? rebuild : run;
    assert.ok(listKeys(await read({ [action]: deny })).includes('read_failed'), action);
  }
});

test('a service that cannot be adopted keeps its stack and its environment', async (t) => {
  const { run, read } = createProject(t);
  const zone = { Id: 'Z1', Name: 'example.com.' };
  const change = (fields: JsonObject) => ({
    'apprunner:DescribeService': { Service: { ...createAppRunnerService(), ...fields } },
  });
  const cases: readonly (readonly [string, Responses])[] = [
    ['zone_not_found', { 'route53:ListHostedZones': {} }],
    ['zone_ambiguous', { 'route53:ListHostedZones': { HostedZones: [zone, zone] } }],
    ['zone_not_delegated', { 'route53:GetHostedZone': {} }],
    ['domain_record,validation_record_missing', { 'route53:ListResourceRecordSets': {} }],
    ['web_acl_owner', { 'wafv2:GetWebACLForResource': { WebACL: { ARN: 'arn:acl' } } }],
    ['Service.Sidecar', change({ Sidecar: true })],
    ['CodeRepository', change({ SourceConfiguration: { CodeRepository: {} } })],
    ['service_status', change({ Status: 'PAUSED' })],
  ];
  for (const [keys, responses] of cases) {
    assert.equal(listKeys(await run(responses)).join(), keys);
    assert.ok(listFates(read()).every(({ isHandedOff }) => !isHandedOff));
  }
  assert.deepEqual(listKeys(await run({ 'cloudformation:DescribeStacks': {} })), ['no_stack']);
});

test('a standalone service gets a report and a translation', async (t) => {
  const { run, report, readFile, out, folder } = createProject(t);
  writeFileSync(join(folder, '.gitignore'), 'dist\n');
  const responses = { 'apprunner:ListTagsForResource': {}, 'route53:ListHostedZones': {} };
  const { blockers, summary } = await run(responses, { service: SERVICE_ARN });
  assert.deepEqual(blockers, []);
  assert.match(summary.join('\n'), /can be translated.*Added \/inventory\.json to /s);
  assert.equal(readFile('.gitignore'), 'dist\n/inventory.json\n');
  assert.match(report().summary.join('\n'), /migrate translate/);
  assert.match(readFile('decisions.template.yml'), /# idle_timeout: 120/);
  assert.doesNotMatch(
    readFile('decisions.template.yml'),
    /(web_acl|log_retention_days).*- Optional/s,
  );
  const source = readSource({ target: out, related: [] });
  assert.deepEqual(source.VpcConnector?.Subnets, ['subnet-03', 'subnet-04']);
  const { blockers: found, missingDecisions } = translateService(source, {});
  assert.equal(found[0]?.key, 'stale_inventory');
  assert.ok(missingDecisions.every(({ key }) => key !== 'web_acl'));
});

test('invalid arguments and another account write nothing', async (t) => {
  const { run, out } = createProject(t);
  await assert.rejects(run({}, { service: 'api' }), { hint: 'Did you mean "shop-test-api"?' });
  await assert.rejects(run({}, { service: 'arn:aws:ecs' }), { code: 'InvalidTarget' });
  await assert.rejects(run({}, { mode: 'rebuild' }), { code: 'InvalidOption' });
  await assert.rejects(run({}, { service: SERVICE_ARN, region: 'eu-west-1' }), /contradict/);
  const other = { 'sts:GetCallerIdentity': { Account: '999999999999' } };
  assert.deepEqual(listKeys(await run(other)), ['wrong_account']);
  assert.ok(!existsSync(out));
});

test('the report refuses an inventory after 24 hours', (t) => {
  const { report, out } = createProject(t);
  writeFileSync(out, formatDocument(createInventory()));
  const check = (hours: number) => listKeys(report(() => now() + hours * HOUR_MS)).join();
  assert.deepEqual([24, 24.1, -2].map(check), ['', 'stale_inventory', 'stale_inventory']);
});

test('a rebuild needs a recent handoff that still holds', async (t) => {
  const { rebuild, out } = createProject(t);
  assert.deepEqual(listKeys(await rebuild({}, { checkedAt: '2026-03-01T11:00:00Z' })), [
    'stale_handoff',
  ]);
  const stacks = createAccountResponses()['cloudformation:DescribeStacks'];
  const remaining = await rebuild({ 'cloudformation:DescribeStacks': stacks });
  assert.match(remaining.blockers[0]?.message ?? '', /shop-test/);
  assert.match((await rebuild(withImage('other:v2'))).blockers[0]?.message ?? '', /image/i);
  assert.ok(!existsSync(out));
});

test('a rebuild reads the role and the keys, and asks only the open questions', async (t) => {
  const { rebuild, read, report, readFile } = createProject(t);
  const secret = toArn('secretsmanager', 'secret:db-AbCdEf');
  const RuntimeEnvironmentSecrets = { A: `${secret}:password::`, B: toArn('ssm', 'parameter/a/b') };
  const responses = (KeyId: string) => ({
    ...withImage(IMAGE, { RuntimeEnvironmentSecrets }),
    'secretsmanager:DescribeSecret': ({ SecretId }: JsonObject) =>
      SecretId === secret ? { KmsKeyId: 'k1' } : deny(),
    'ssm:DescribeParameters': { Parameters: [{ KeyId }] },
  });
  assert.deepEqual((await rebuild(responses('alias/aws/ssm'))).blockers, []);
  const { rebuild: facts, stacks } = read();
  assert.deepEqual(facts?.secretKeys, [toArn('kms', 'key/k1')]);
  assert.deepEqual(facts?.instanceRole?.policies, [{ Id: 'inline' }, { Id: 'attached' }]);
  assert.deepEqual([facts?.image, stacks], [IMAGE, []]);
  report();
  assert.match(readFile('REPORT.md'), /remain: shop-infrastructure-roles/);
  assert.match(readFile('REPORT.md'), /gets the permissions boundary .*PowerUserAccess/);
  assert.match(readFile('decisions.template.yml'), /# safe_path:/);
  assert.doesNotMatch(readFile('decisions.template.yml'), /secrets_kms_keys|log_retention_days/);
  await rebuild(responses('alias/mine'));
  report();
  assert.match(readFile('decisions.template.yml'), /secrets_kms_keys/);
});

test('the report of an adoption is replaced only by one of the same stacks', async (t) => {
  const { run, rebuild, report, readFile, folder } = createProject(t);
  const [first, second] = ['REPORT.md', 'REPORT-shop-test-api.md'];
  await run();
  report();
  await run({}, { now: () => now() - 1000 });
  assert.deepEqual(report().details['files'], [join(folder, first)]);
  const adoption = `${readFile(first)}Our notes.\n`.replaceAll('\n', '\r\n');
  writeFileSync(join(folder, first), adoption);
  await rebuild();
  for (const { blockers, summary } of [report(), report()]) {
    assert.deepEqual(blockers, []);
    assert.ok(summary.includes(`Wrote ${join(folder, second)}`));
  }
  assert.equal(readFile(first), adoption);
  assert.match(readFile(second), /can be rebuilt.*\[REPORT\.md]\(REPORT\.md\)/s);

  writeFileSync(join(folder, first), adoption.replace(/account \d+/, 'account 999999999999'));
  await run();
  const third = 'REPORT-shop-test-api-2.md';
  assert.deepEqual(report().details['files'], [join(folder, third)]);
  await rebuild();
  report();
  assert.match(readFile(second), /can be rebuilt/);
  assert.match(readFile(third), /can be adopted.*\(REPORT-shop-test-api\.md\)/s);
});

test('a manifest list is pinned to linux/amd64, and a tag blocks with its digest', async (t) => {
  const { rebuild, read } = createProject(t);
  const list = (...architectures: readonly string[]) => {
    const manifests = architectures.map((architecture) => ({
      digest: `sha256:${architecture}`,
      platform: { os: 'linux', architecture },
    }));
    return { 'ecr:BatchGetImage': { images: [{ imageManifest: JSON.stringify({ manifests }) }] } };
  };
  await rebuild(list('arm64', 'amd64'));
  assert.equal(read().rebuild?.image, IMAGE.replace(/@.*/, '@sha256:amd64'));
  assert.deepEqual(listKeys(await rebuild(list('arm64'))), ['read_failed']);
  const tags = { ecr: IMAGE.replace(/@.*/, ':v1'), 'ecr-public': 'public.ecr.aws/shop/api:v1' };
  for (const [service, imageIdentifier] of Object.entries(tags)) {
    const details = {
      [`${service}:DescribeImages`]: { imageDetails: [{ imageDigest: 'sha256:b' }] },
    };
    const { blockers } = await rebuild(
      { ...withImage(imageIdentifier), ...details },
      { imageIdentifier },
    );
    assert.match(blockers[0]?.message ?? '', /now resolves to \S+shop\/api@sha256:b\./);
  }
});

test('a public manifest list is pinned to linux/amd64 through its registry', async (t) => {
  const { rebuild, read } = createProject(t);
  let isDenied = false;
  const { host, push } = await startRegistry(
    t,
    (_, reply) => isDenied && reply.writeHead(403).end(),
  );
  const toImage = (digest: string) => `${host}/shop/api@${digest}`;
  const pin = async (digest: string) => {
    const imageIdentifier = toImage(digest);
    const ImageRepository = { ImageIdentifier: imageIdentifier, ImageRepositoryType: 'ECR_PUBLIC' };
    const Service = { ...createAppRunnerService(), SourceConfiguration: { ImageRepository } };
    const report = await rebuild({ 'apprunner:DescribeService': { Service } }, { imageIdentifier });
    return [read().rebuild?.image, listKeys(report), /is assumed/.test(report.summary.join())];
  };
  const amd64 = push('one', ['linux/amd64']);
  const list = push('both', ['linux/arm64', 'linux/amd64']);
  for (const digest of [list, amd64])
    assert.deepEqual(await pin(digest), [toImage(amd64), [], false]);
  for (const digest of [push('others', ['linux/arm64', 'linux/s390x']), `sha256:${'0'.repeat(64)}`])
    assert.deepEqual(await pin(digest), [undefined, ['read_failed'], false]);
  isDenied = true;
  assert.deepEqual(await pin(list), [toImage(list), [], true]);
});

test('a load balancer in the adopted root is read for sharing', async (t) => {
  const { rebuild, read } = createProject(t);
  const Conditions = [{ Field: 'host-header', HostHeaderConfig: { Values: ['a.example.com'] } }];
  const responses = {
    'elasticloadbalancing:DescribeLoadBalancers': {
      LoadBalancers: [{ DNSName: 'lb.example.com', SecurityGroups: ['sg-03'] }],
    },
    'elasticloadbalancing:DescribeLoadBalancerAttributes': {
      Attributes: [{ Key: 'idle_timeout.timeout_seconds', Value: '90' }],
    },
    'elasticloadbalancing:DescribeListeners': {
      Listeners: [{ Port: 80 }, { Port: 443, Protocol: 'HTTPS', ListenerArn: 'https' }],
    },
    'elasticloadbalancing:DescribeRules': {
      Rules: [{ Priority: '5', Conditions }, { IsDefault: true }],
    },
  };
  const { environment, addresses } = createHandoff();
  await rebuild(responses, {
    environment: { ...environment, loadBalancerArn: 'lb' },
    addresses: { ...addresses, lb: 'aws_lb.public' },
  });
  assert.deepEqual(read().rebuild?.sharedLoadBalancer, {
    ...{ arn: 'lb', address: 'aws_lb.public', dnsName: 'lb.example.com', listenerArn: 'https' },
    securityGroups: ['sg-03'],
    idleTimeoutSeconds: 90,
    rules: [{ priority: 5, hosts: ['a.example.com'] }],
  });
});

test("an alias record takes its zone and name from the environment's controller", async (t) => {
  const { run, read } = createProject(t);
  const get = (name: string) => ({ 'Fn::GetAtt': ['Controller', name] });
  const Name = { 'Fn::Join': ['.', ['jobs', get('ZoneName')]] };
  const Resources = {
    Controller: { Type: 'Custom::EnvControllerFunction', Properties: { ServiceToken: 'arn' } },
    Alias: {
      Type: 'AWS::Route53::RecordSetGroup',
      Properties: { HostedZoneId: get('Zone'), RecordSets: [{ Name, Type: 'A' }] },
    },
  };
  const tags = toTags({ application: 'shop', environment: 'test' });
  const Outputs = [
    { OutputKey: 'Zone', OutputValue: 'Z9' },
    { OutputKey: 'ZoneName', OutputValue: 'test.shop.internal' },
  ];
  await run({
    'cloudformation:DescribeStacks': {
      Stacks: [
        describeStack('shop-test-jobs', tags),
        describeStack('shop-test', tags, { Outputs }),
      ],
    },
    'cloudformation:GetTemplate': { TemplateBody: JSON.stringify({ Resources }) },
    'cloudformation:ListStackResources': {
      StackResourceSummaries: Object.entries(Resources).map(([id, { Type }]) => ({
        LogicalResourceId: id,
        ResourceType: Type,
        PhysicalResourceId: id,
      })),
    },
  });
  assert.deepEqual(
    listFates(read())[0]?.resources.flatMap(({ imports }) => imports),
    [{ type: 'aws_route53_record', id: 'Z9_jobs.test.shop.internal_A' }],
  );
});
