import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listUnknownHosts } from '../../../../../src/aws/ecs/connections/configured-hosts.ts';
import {
  findTaskConnections,
  indexEndpoints,
  listConnectRoutes,
  listDiscoveryNames,
  listTaskNames,
} from '../../../../../src/aws/ecs/index.ts';
import { putResource } from '../../../../../src/aws/resources/index.ts';
import {
  assertDefined,
  type JsonObject,
  type ServiceArn,
} from '../../../../../src/base/common/index.ts';
import type { World } from '../../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcsContext,
  getTestAccount,
  listServiceTasks,
  register,
} from '../../../../support/ecs-world.ts';

const connect = (services: JsonObject[] = [], namespace = 'shop') => ({
  serviceConnectConfiguration: { enabled: true, namespace, services },
});
const SERVER = {
  serviceName: 'api',
  ...connect([{ portName: 'http', clientAliases: [{ port: 80, dnsName: 'api' }] }]),
};

function createWorld(url = 'http://api'): World {
  const world = createEcsWorld();
  const portMappings = [{ name: 'http', containerPort: 3000 }];
  const environment = [{ name: 'API_URL', value: url }];
  register(world, 'web:1', {
    containerDefinitions: [{ name: 'app', image: 'web:1', portMappings, environment }],
  });
  return world;
}

function getTask(world: World, service: ServiceArn) {
  return assertDefined(listServiceTasks(world, service)[0], 'the service has a task').id;
}

for (const { what, client, delayMs = 0, names = [], problem } of [
  { what: 'a client in its namespace', client: connect(), names: ['api:80'] },
  { what: 'a client created just before it', client: connect(), delayMs: 50, names: ['api:80'] },
  { what: 'an earlier deployment', client: connect(), delayMs: 5_000, problem: 'late-endpoint' },
  { what: 'a client in another namespace', client: connect([], 'billing') },
  { what: 'a service without Service Connect', client: {}, problem: 'service-connect' },
]) {
  test(`a Service Connect name ${names.length > 0 ? 'resolves' : 'does not resolve'} for ${what}`, () => {
    const world = createWorld();
    const web = createWeb(world, client);
    advanceTime(world, delayMs);
    createWeb(world, SERVER);
    advanceTime(world, 0);
    const [ecs, task] = [getEcsContext(world), getTask(world, web)];
    const found = listTaskNames(ecs, indexEndpoints(ecs), task);
    assert.deepEqual(
      found.map(({ host, ports }) => `${host}:${ports}`),
      names,
    );
    assert.equal(findTaskConnections(ecs, task)[0]?.blocked?.problem.type, problem);
  });
}

test('the scheme of a URL within a URL is not reported as an unknown host', () => {
  const listHosts = (url: string) => {
    const world = createWorld(url);
    const web = createWeb(world, {});
    const ecs = getEcsContext(world);
    const service = ecs.state.services[web];
    const [definition] = Object.values(ecs.state.taskDefinitions);
    return listUnknownHosts(ecs, indexEndpoints(ecs), definition, service).map(({ host }) => host);
  };
  assert.deepEqual(listHosts('jdbc:mysql://db:3306/shop'), ['db']);
  assert.deepEqual(listHosts('jdbc:mysql://https://example.com:3306/shop'), []);
});

test('a client alias routes to the container port of running tasks', () => {
  const world = createWorld();
  const api = createWeb(world, SERVER);
  const listTargets = () =>
    listConnectRoutes(getEcsContext(world), 'shop', 'api').map(({ port, targets }) => [
      port,
      targets.map((target) => `${target.task}:${target.port}`),
    ]);
  assert.deepEqual(listTargets(), [[80, []]]);
  advanceTime(world, 1_000);
  assert.deepEqual(listTargets(), [[80, [`${getTask(world, api)}:3000`]]]);
});

for (const { what, type = 'PrivateDns', hostnames = true, vpc = 'vpc-1', names = [], problem } of [
  { what: 'resolves in its VPC', names: ['api.shop.local'] },
  {
    what: 'is blocked in another VPC',
    vpc: 'vpc-2',
    names: ['api.shop.local'],
    problem: 'private-dns',
  },
  { what: 'needs DNS hostnames', hostnames: false },
  { what: 'does not exist in an HTTP namespace', type: 'Http' },
]) {
  test(`a Cloud Map name ${what}`, () => {
    const world = createWorld('http://api.shop.local:3000');
    const { other } = getTestAccount(world);
    putResource(other, 'AWS::EC2::VPC', 'vpc-1', { EnableDnsHostnames: hostnames });
    putResource(other, 'AWS::EC2::VPC', 'vpc-2', { EnableDnsHostnames: true });
    putResource(other, 'AWS::EC2::Subnet', 'subnet-web', { VpcId: vpc, CidrBlock: '10.0.0.0/24' });
    putResource(other, `AWS::ServiceDiscovery::${type}Namespace`, 'ns-1', {
      Name: 'shop.local',
      Vpc: 'vpc-1',
    });
    putResource(other, 'AWS::ServiceDiscovery::Service', 'srv-1', {
      Name: 'api',
      DnsConfig: { NamespaceId: 'ns-1', DnsRecords: [{ Type: 'A' }] },
    });
    const registryArn = 'arn:aws:servicediscovery:us-east-1:000000000000:service/srv-1';
    const api = createWeb(world, { serviceName: 'api', serviceRegistries: [{ registryArn }] });
    const web = createWeb(world, {
      networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-web'] } },
    });
    advanceTime(world, 0);
    const ecs = getEcsContext(world);
    assert.deepEqual(listDiscoveryNames(ecs, getTask(world, api)), names);
    const found = findTaskConnections(ecs, getTask(world, web))[0]?.blocked?.problem.type;
    assert.equal(found === 'private-dns', problem !== undefined);
  });
}
