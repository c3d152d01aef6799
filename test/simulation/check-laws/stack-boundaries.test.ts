// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import {
  type Edit,
  getAtt,
  getFault,
  type Resource,
  ref,
  set,
  TIERS,
} from '../../support/generated-application.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  type Files,
  generateProject,
  type Layout,
  LINKS,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const CONTAINER = 'Task/ContainerDefinitions/0';
const RULE = 'TaskGroup/SecurityGroupIngress/0';

const add =
  (id: string, tier: Resource['tier'], type: string, Properties: JsonObject): Edit =>
  ({ resources }) => {
    resources[id] = { tier, Type: `AWS::${type}`, Properties };
  };
const editDockerfile =
  (from: string, to: string): Edit =>
  (application) => {
    application.dockerfile = application.dockerfile.replace(from, to);
  };
const setVariable = (Name: string, Value: string | JsonObject) =>
  set({ [`${CONTAINER}/Environment`]: [{ Name, Value }] });
const usePort80 = set({
  [`${CONTAINER}/PortMappings/0/ContainerPort`]: 80,
  'Service/LoadBalancers/0/ContainerPort': 80,
  [`${RULE}/FromPort`]: 80,
});
const checkUnmappedPort = set({ 'Targets/HealthCheckPort': '9000', [`${RULE}/ToPort`]: 9000 });
const checkSecondPort = set({
  'Targets/HealthCheckPort': '8081',
  [`${CONTAINER}/PortMappings/1`]: { ContainerPort: 8081 },
  [`${RULE}/ToPort`]: 8081,
});
const blockTraffic = set({ [`${RULE}/FromPort`]: 8081 });

const FAULTS = Object.entries<readonly Edit[]>({
  ...Object.fromEntries(
    [
      'no route',
      'closed port',
      'lost permission',
      'container name',
      'no curl',
      'other exposed port',
    ].map((name) => [name, [getFault(name).apply]]),
  ),
  'unmapped health check port': [checkUnmappedPort],
  'closed health check port': [set({ 'Targets/HealthCheckPort': '9000' })],
  'blocked traffic port': [checkSecondPort, blockTraffic],
  'large heap': [setVariable('NODE_OPTIONS', '--max-old-space-size=4096')],
  'allowed hosts': [
    editDockerfile('node:22-alpine', 'python:3.13'),
    editDockerfile('"node", "server.js"', '"gunicorn", "-b", "0.0.0.0:8080", "shop.wsgi"'),
    setVariable('DJANGO_ALLOWED_HOSTS', getAtt('Balancer', 'DNSName')),
  ],
  'privileged port': [usePort80, editDockerfile('EXPOSE 8080', 'USER node\nEXPOSE 80')],
  'volume of root': [
    editDockerfile('EXPOSE', 'USER node\nEXPOSE'),
    set({
      'Task/Volumes': [{ Name: 'data' }],
      [`${CONTAINER}/MountPoints`]: [{ SourceVolume: 'data', ContainerPath: '/data' }],
    }),
  ],
  'finishing command': [set({ [`${CONTAINER}/Command`]: ['echo', 'ready'] })],
  'missing shell': [set({ [`${CONTAINER}/EntryPoint`]: ['bash', '-c', 'node server.js'] })],
  'unserved path': [
    usePort80,
    set({
      [`${CONTAINER}/Name`]: 'proxy',
      [`${CONTAINER}/Image`]: 'nginx:1.27',
      'Service/LoadBalancers/0/ContainerName': 'proxy',
      'Targets/HealthCheckPath': '/ready',
    }),
  ],
  'missing log group': [
    set({ [`${CONTAINER}/LogConfiguration/Options/awslogs-group`]: '/ecs/orders' }),
  ],
  'table without a grant': [setVariable('ORDERS', ref('Orders'))],
  'named table without a grant': [
    setVariable('ORDERS', ref('Orders')),
    set({ 'Orders/TableName': 'orders' }),
  ],
  'private load balancer': [
    set({
      'PublicBLink/RouteTableId': ref('PrivateRoutes'),
      'Balancer/Subnets/0': ref('PrivateA'),
    }),
  ],
  'no DNS host names': [
    set({ 'Vpc/EnableDnsHostnames': false }),
    add('Names', 'access', 'ServiceDiscovery::PrivateDnsNamespace', {
      Name: 'shop.internal',
      Vpc: ref('Vpc'),
    }),
    add('Name', 'service', 'ServiceDiscovery::Service', {
      Name: 'web',
      NamespaceId: ref('Names'),
      DnsConfig: { DnsRecords: [{ Type: 'A', TTL: 10 }] },
    }),
  ],
  'closed database': [
    add('Placement', 'network', 'RDS::DBSubnetGroup', {
      DBSubnetGroupDescription: 'shop',
      SubnetIds: [ref('PublicA'), ref('PublicB')],
    }),
    add('Database', 'access', 'RDS::DBInstance', {
      Engine: 'postgres',
      DBInstanceClass: 'db.t4g.micro',
      AllocatedStorage: '20',
      MasterUsername: 'shop',
      ManageMasterUserPassword: true,
      DBSubnetGroupName: ref('Placement'),
      VPCSecurityGroups: [ref('BalancerGroup')],
    }),
    setVariable('DB_HOST', getAtt('Database', 'Endpoint.Address')),
  ],
});

const generate = (layout: Layout, ...edits: readonly Edit[]) =>
  generateProject({ name: 'shop', layout, edits });
const listProblems = ({ diagnosis }: ResultDocument) =>
  diagnosis.filter(({ severity }) => severity !== 'note');
const summarize = (result: ResultDocument) =>
  listProblems(result)
    .map(({ severity, code }) => `${severity} ${code}`)
    .sort();

function replace(files: Files, path: string, from: string, to: string): Files {
  assert.ok(files[path]?.includes(from), from);
  return { ...files, [path]: String(files[path]).replace(from, to) };
}

describe('moving resources to other stacks', () => {
  for (const seed of listSeeds(Math.ceil((SEEDS / 200) * FAULTS.length))) {
    const [name, edits = []] = FAULTS[seed % FAULTS.length] ?? [];
    const layout = createChooser(seed).layout();
    test(`keeps the findings of "${name}" (SEED=${seed}: ${layout.link} at ${layout.cuts})`, (t) => {
      const whole = checkProject(t, generate(ONE_TEMPLATE, ...edits)).result;
      const files = generate(layout, ...edits);
      const { result } = checkProject(t, files);
      assert.notDeepEqual(summarize(whole), []);
      assert.deepEqual([result.verdict, summarize(result)], [whole.verdict, summarize(whole)]);
      for (const { code, where, locatedIn, fix, suggestedFix } of listProblems(result)) {
        const { Resources } = JSON.parse(files[where?.file ?? ''] ?? '{}');
        assert.ok(Resources[where?.path.split('/')[1] ?? ''], `${where?.file} has ${where?.path}`);
        if (locatedIn === undefined || code === 'CONNECTION-BLOCKED') continue;
        // Only one template shows that nothing else uses a rule's port.
        assert.equal(
          where?.path,
          listProblems(whole)
            .find((one) => one.code === code)
            ?.where?.path.replace(/\/\d+\/FromPort$/, ''),
        );
        assert.equal(fix ?? suggestedFix, undefined);
      }
    });
  }
});

describe('a fault in another stack than its service', () => {
  const split: Layout = { link: 'exports', cuts: TIERS };

  for (const link of LINKS) {
    test(`is new if only that stack changes, and old afterward, with ${link}`, (t) => {
      const layout: Layout = { link, cuts: ['task'] };
      const faulty = generate(layout, checkUnmappedPort);
      const moved = replace(faulty, 'shop/network.json', '{', '{\n\n');
      for (const [base, isNew] of [
        [generate(layout), true],
        [faulty, false],
      ] as const) {
        const found = listProblems(checkPullRequest(t, base, moved).result);
        assert.deepEqual(
          found.map((one) => [one.code, one.logicalId, one.where?.file, one.introduced]),
          [['PORT-NOT-EXPOSED', 'Service', 'shop/network.json', isNew]],
        );
        assert.match(`${found[0]?.stackName} ${found[0]?.locatedIn}`, /^shop-task\S* shop-network/);
        assert.match(
          `${moved['shop/network.json']?.split('\n')[Number(found[0]?.where?.line) - 1]}`,
          /HealthCheckPort/,
        );
      }
    });
  }

  for (const [tier, id] of [
    ['balancer', 'Targets'],
    ['service', 'Service'],
  ]) {
    test(`is suppressed by the Metadata of ${id}`, (t) => {
      const metadata = '"Metadata": { "overcast-cfn": { "ignore": ["PORT-NOT-EXPOSED"] } },';
      const files = replace(
        generate(split, checkUnmappedPort),
        `shop/${tier}.json`,
        `"${id}": {`,
        `"${id}": { ${metadata}`,
      );
      assert.deepEqual(summarize(checkProject(t, files).result), []);
    });
  }

  test('is reported once for two stacks that use the resource', (t) => {
    const files = replace(
      generate(split, checkUnmappedPort),
      'overcast-cfn.yml',
      '"stacks": {',
      '"stacks": { "copy": { "template": "shop/service.json" },',
    );
    assert.deepEqual(summarize(checkProject(t, files).result), ['warning PORT-NOT-EXPOSED']);
  });

  test('rests on the parameters of that stack', (t) => {
    const files = generate(
      split,
      checkUnmappedPort,
      set({ 'Targets/HealthCheckPort': ref('Port') }),
    );
    const parameters = '{ "Parameters": { "Port": { "Type": "String", "Default": "9000" } },';
    const [finding] = listProblems(
      checkProject(t, replace(files, 'shop/balancer.json', '{', parameters)).result,
    );
    assert.equal(finding?.restsOn?.find(({ name }) => name === 'Port')?.stackName, 'shop-balancer');
  });

  test('is found with a Dockerfile that was discovered for that stack', (t) => {
    const { 'overcast-cfn.yml': _, ...files } = generate(split, getFault('no curl').apply);
    assert.deepEqual(summarize(checkProject(t, files).result), ['error CHECK-FAILS']);
    // Without the container's port, the Dockerfile is only a guess.
    const guessed = replace(files, 'shop/Dockerfile', 'EXPOSE 8080\n', '');
    const found = listProblems(checkProject(t, guessed).result);
    assert.deepEqual(
      found.map(({ code, where }) => [code, where?.file]),
      [['CHECK-FAILS', 'shop/task.json']],
    );
    assert.ok(found[0]?.restsOn?.some(({ input }) => input === 'dockerfile'));
  });
});

describe('a traffic port that differs from the health check port', () => {
  test('gets a warning with a verified fix if a change blocks it', (t) => {
    const { result } = checkPullRequest(
      t,
      generate(ONE_TEMPLATE, checkSecondPort),
      generate(ONE_TEMPLATE, checkSecondPort, blockTraffic),
    );
    assert.deepEqual([result.verdict, listNewCodes(result)], ['stable', ['TRAFFIC-BLOCKED']]);
    assert.match(String(listProblems(result)[0]?.fix?.diff), /^\+.*8080/m);
  });

  for (const [Protocol, CidrIp] of [
    ['TCP', '203.0.113.0/24'],
    ['UDP', '10.0.0.0/16'],
  ] as const) {
    test(`may be open only to ${Protocol} from ${CidrIp} behind a Network Load Balancer`, (t) => {
      const IpProtocol = Protocol.toLowerCase();
      const network = set({
        'Balancer/Type': 'network',
        'Listener/Protocol': Protocol,
        'Targets/Protocol': Protocol,
        'Targets/TargetGroupAttributes': [{ Key: 'preserve_client_ip.enabled', Value: 'true' }],
        [`${CONTAINER}/PortMappings/0/Protocol`]: IpProtocol,
        'TaskGroup/SecurityGroupIngress/1': { IpProtocol, FromPort: 8080, ToPort: 8080, CidrIp },
      });
      const { result } = checkProject(
        t,
        generate(ONE_TEMPLATE, checkSecondPort, blockTraffic, network),
      );
      assert.deepEqual(summarize(result), []);
    });
  }
});
